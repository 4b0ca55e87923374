// The money that a date has brought in. Each allotment and channel has its own lines, so no gift counts as a sale.

import { useQuery } from "@tanstack/preact-query";
import type { JSX } from "preact";
import type { Performance } from "../../../api/earlybird/v1/catalog_pb.js";
import { api } from "../api/client";
import { alignedMoney, count, joinFacts, nameChannel } from "../text/format";
import { Loaded } from "../ui/loaded";
import { Section } from "../ui/page";
import { Table } from "../ui/table";
import { words } from "./words";

/** Each read goes through all orders of the date. */
const REFRESH_MS = 10_000;

interface Row {
  source: string;
  category?: string;
  way?: string;
  seatsSold: bigint;
  seatsReturned: bigint;
  keptMinor: bigint;
}

export function Takings({
  performance: { name, allotments, currencyCode },
}: {
  performance: Performance;
}): JSX.Element {
  const query = useQuery({
    queryKey: ["till-takings", name],
    queryFn: () =>
      Promise.all([api.payments.getReport({ performance: name }), api.payments.getSettlement({ performance: name })]),
    refetchInterval: REFRESH_MS,
  });
  const nameSource = (id: string): string =>
    id ? allotments.find(each => each.id === id)?.displayName || id : words.publicSale;
  return (
    <Section title={words.takings}>
      <Loaded query={query}>
        {([{ lines }, { total }]) =>
          lines.length ? (
            <Table<Row>
              label={words.takings}
              rows={lines
                .toSorted((a, b) => a.allotment.localeCompare(b.allotment) || a.channel - b.channel)
                .map(line => ({ ...line, source: nameSource(line.allotment), way: nameChannel(line.channel) }))}
              totals={total && [{ ...total, source: words.total }]}
              columns={[
                { head: words.source, cell: row => joinFacts([row.source, row.category]) },
                { head: words.channel, cell: row => row.way },
                { head: words.tickets, cell: row => count(row.seatsSold), isNumber: true },
                { head: words.returned, cell: row => count(row.seatsReturned), isNumber: true },
                { head: words.netSales, cell: row => alignedMoney(row.keptMinor, currencyCode), isNumber: true },
              ]}
            />
          ) : (
            <p class="hint">{words.nothingSold}</p>
          )
        }
      </Loaded>
    </Section>
  );
}
