// How the sale of a date goes, second by second. Latency, refusals and nodes are shown on request.

import { useQuery } from "@tanstack/preact-query";
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { toMs } from "../../time";
import { caller } from "../api/caller";
import { api } from "../api/client";
import { toSentence } from "../api/problem";
import type { ShowingDate } from "../api/queries";
import { count, money, shorten } from "../text/format";
import { REASONS } from "../text/reasons";
import { Button } from "../ui/button";
import { Loaded } from "../ui/loaded";
import { Badge } from "../ui/page";
import { Table } from "../ui/table";
import type { LiveSale } from "./live-sale";
import { type Rates, useRates } from "./rates";
import { type Strip, Strips, toCountStrip } from "./strips";
import { Categories, Channels, useTakings } from "./takings";
import { text } from "./words";

const REASONS_SHOWN = 5;

const formatMs = (ms: number): string => (ms < 10 ? ms.toFixed(1) : count(ms));

function listStrips({ sold, refused, waiting, medianMs, p99Ms }: Rates, isHidden: boolean): Strip[] {
  const allRefused = refused.reduce((sum, [, each]) => sum + each, 0);
  return [
    toCountStrip(text.sold, sold, text.aSecond),
    { ...toCountStrip(text.refused, allRefused, text.aSecond), isHidden },
    { name: text.waitlist, values: [waiting], text: count(waiting), unit: text.people(waiting) },
    {
      name: text.latency,
      values: [medianMs, p99Ms],
      text: medianMs === null ? "–" : formatMs(medianMs),
      unit: p99Ms === null ? "" : `ms, p99 ${formatMs(p99Ms)} ms`,
      isRatio: true,
      isHidden,
    },
  ];
}

function Refusals({ refused }: Pick<Rates, "refused">): JSX.Element {
  const rows = refused
    .slice(0, REASONS_SHOWN)
    .map(([reason, rate]) => [REASONS[reason] ?? toSentence(reason.toLowerCase()), count(rate)]);
  return (
    <Table
      label={text.refused}
      rows={rows.length ? rows : [[text.nobodyRefused, ""]]}
      columns={[
        { head: text.refusedBecause, cell: ([reason]) => reason },
        { head: text.aSecond, isNumber: true, cell: ([, rate]) => rate },
      ]}
    />
  );
}

function Nodes({ performance }: { performance: string }): JSX.Element {
  const query = useQuery({
    queryKey: ["live-nodes", performance],
    queryFn: () => Promise.all([api.cluster.getCluster({}), api.cluster.getRouting({ performance })]),
    refetchInterval: 2_000,
  });
  return (
    <Loaded query={query}>
      {([{ nodes }, { node: owner }]) => (
        <Table
          label={text.nodes}
          rows={nodes}
          columns={[
            {
              head: text.node,
              cell: ({ name, suspected }) => (
                <>
                  <b>{shorten(name)}</b> {name === owner && text.owner}{" "}
                  {suspected && <Badge tone="danger">{text.silent}</Badge>}
                </>
              ),
            },
            { head: text.commands, isNumber: true, cell: node => count(node.commandsPerS) },
            { head: text.inMemory, isNumber: true, cell: node => count(node.performancesActive) },
            {
              head: text.leaseLeft,
              isNumber: true,
              cell: node => text.seconds(count(node.leaseRemaining?.seconds ?? 0)),
            },
          ]}
        />
      )}
    </Loaded>
  );
}

export function Figures({ date: { performance }, live }: { date: ShowingDate; live: LiveSale }): JSX.Element {
  const [isTechnical, setTechnical] = useState(false);
  const query = useRates(live);
  const report = useTakings(performance.name);
  const kept = report && (report.totals[0]?.sums?.keptMinor ?? 0n);
  const takings: Strip = {
    name: text.moneyKept,
    values: [kept === undefined ? null : Number(kept)],
    text: kept === undefined ? "–" : money(kept, performance.currencyCode),
    isFilled: true,
  };
  const marks = performance.phases.map(({ openTime, grades }) => ({
    at: toMs(openTime),
    name: grades.length ? text.presale : text.generalSale,
  }));
  return (
    <div class="live-figures stack">
      <Loaded query={query}>
        {rates => (
          <Strips strips={[...listStrips(rates, !isTechnical), takings]} at={query.dataUpdatedAt} marks={marks} />
        )}
      </Loaded>
      <Categories live={live} report={report} />
      {report && <Channels performance={performance} report={report} />}
      <Button kind="quiet" aria-expanded={isTechnical} onPress={() => setTechnical(!isTechnical)}>
        {text.technical(isTechnical, caller.isOperator)}
      </Button>
      {isTechnical && <Refusals refused={query.data?.refused ?? []} />}
      {isTechnical && caller.isOperator && <Nodes performance={performance.name} />}
    </div>
  );
}
