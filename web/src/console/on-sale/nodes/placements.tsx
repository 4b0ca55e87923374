// Which node owns which date, and the move of one date.

import { keepPreviousData, useQuery } from "@tanstack/preact-query";
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import type { Placement } from "../../../../api/earlybird/v1/cluster_pb.js";
import { api } from "../../api/client";
import { readList } from "../../api/reads";
import { count, shorten } from "../../text/format";
import { Action } from "../../ui/action";
import { Button } from "../../ui/button";
import { nameShowing } from "../../ui/date-page";
import { Options } from "../../ui/fields";
import { Loaded } from "../../ui/loaded";
import { Section } from "../../ui/page";
import { Table } from "../../ui/table";
import { DateLink, useDatesByName } from "../date-link";
import { words } from "./words";

export const REFRESH_MS = 2_000;
/** So many dates are shown, and so many more with each press. */
const SHOWN = 200;

function Move({
  placement,
  dateName,
  active,
}: {
  placement: Placement;
  dateName: string;
  active: string[];
}): JSX.Element | null {
  const [chosen, setChosen] = useState("");
  const others = active.filter(name => name !== placement.node);
  if (!others.length) return null;
  const target = others.includes(chosen) ? chosen : others[0];
  return (
    <div class="acts node-move">
      <select
        aria-label={words.target(dateName)}
        value={target}
        onChange={event => setChosen(event.currentTarget.value)}
      >
        <Options options={others.map(name => [name, shorten(name)])} />
      </select>
      <Action
        label={words.move}
        review={() => target}
        run={(_, node) => api.cluster.movePerformance({ performance: placement.performance, node })}
      />
    </div>
  );
}

/** `active` names the nodes that can take a date. */
export function Placements({ active }: { active: string[] }): JSX.Element {
  const [shown, setShown] = useState(SHOWN);
  const dates = useDatesByName();
  const query = useQuery({
    queryKey: ["placements", shown],
    queryFn: () => readList(api.cluster.listPlacements, { pageSize: SHOWN }, "placements", { wanted: shown }),
    refetchInterval: REFRESH_MS,
    placeholderData: keepPreviousData,
  });
  const move = (placement: Placement): JSX.Element => {
    const date = dates.get(placement.performance);
    return <Move placement={placement} dateName={date ? nameShowing(date) : ""} active={active} />;
  };
  return (
    <Section title={words.placements}>
      <Loaded query={query}>
        {placements => (
          <>
            <Table
              label={words.placements}
              rows={placements}
              keyOf={each => each.performance}
              columns={[
                {
                  head: words.date,
                  cell: ({ performance }) =>
                    dates.has(performance) ? <DateLink date={dates.get(performance)} /> : shorten(performance),
                },
                {
                  head: words.node,
                  cell: ({ node, pinnedTo }) =>
                    node ? shorten(node) + (pinnedTo && words.pinned) : <span class="danger">{words.nobody}</span>,
                },
                { head: words.commands, cell: each => count(each.commandsPerS), isNumber: true },
                { head: words.waiters, cell: each => count(each.waiters), isNumber: true },
                { head: "", cell: move },
              ]}
            />
            {placements.length >= shown && <Button onPress={() => setShown(shown + SHOWN)}>{words.moreDates}</Button>}
          </>
        )}
      </Loaded>
    </Section>
  );
}
