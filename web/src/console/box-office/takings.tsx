// The money that a date has brought in. Each allotment and channel has its own lines, so no gift counts as a sale.

import type { JSX } from "preact";
import type { Performance } from "../../../api/earlybird/v1/catalog_pb.js";
import type { ReportLine } from "../../../api/earlybird/v1/payments_pb.js";
import { api } from "../api/client";
import { useRead } from "../api/reads";
import { nameAllotment, type TakingsRow, TakingsTable } from "../live/takings";
import { OwedNote } from "../reports/owed";
import { joinFacts, nameChannel } from "../text/format";
import { Loaded } from "../ui/loaded";
import { Section } from "../ui/page";
import { words } from "./words";

/** Each read goes through all orders of the date. */
const REFRESH_MS = 10_000;

export function Takings({ performance }: { performance: Performance }): JSX.Element {
  const { name, currencyCode } = performance;
  const query = useRead(api.payments.getReport, { performance: name }, { refetchInterval: REFRESH_MS });
  const toRow = (line: ReportLine): TakingsRow => ({
    source: joinFacts([nameAllotment(performance, line.allotment) || words.publicSale, line.category]),
    channel: nameChannel(line.channel),
    sums: line,
  });
  return (
    <Section title={words.takings}>
      <Loaded query={query}>
        {({ lines, totals }) =>
          lines.length ? (
            <TakingsTable
              currency={currencyCode}
              rows={lines
                .toSorted((a, b) => a.allotment.localeCompare(b.allotment) || a.channel - b.channel)
                .map(toRow)}
              totals={totals.map(({ sums }) => ({ source: words.total, sums }))}
            />
          ) : (
            <p class="hint">{words.nothingSold}</p>
          )
        }
      </Loaded>
      {query.data && <OwedNote owed={query.data.owed} />}
    </Section>
  );
}
