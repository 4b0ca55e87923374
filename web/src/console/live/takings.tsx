// The money that a date has brought in, after discounts and refunds: by category, and by where it was sold.

import type { ComponentChildren, JSX } from "preact";
import type { Performance } from "../../../api/earlybird/v1/catalog_pb.js";
import { SalesChannel } from "../../../api/earlybird/v1/orders_pb.js";
import type { ReportLine } from "../../../api/earlybird/v1/payments_pb.js";
import { SeatState } from "../../seat-state";
import { api } from "../api/client";
import { useRead } from "../api/reads";
import { alignedMoney, count, nameChannel } from "../text/format";
import { SeatBar } from "../ui/seat-states";
import { Table } from "../ui/table";
import { type LiveSale, useSeatChanges } from "./live-sale";
import { countByCategory } from "./places";
import { text } from "./words";

/** Each read goes through all orders of the date. */
const REFRESH_MS = 10_000;

export const useTakings = (performance: string): ReportLine[] | undefined =>
  useRead(api.payments.getReport, { performance }, { refetchInterval: REFRESH_MS }).data?.lines;

type Sums = Pick<ReportLine, "seatsSold" | "seatsReturned" | "keptMinor">;

export const sumOf = (lines: Sums[], field: keyof Sums): bigint => lines.reduce((sum, line) => sum + line[field], 0n);

const showKept = (lines: Sums[], currency: string): string => alignedMoney(sumOf(lines, "keptMinor"), currency);

export function Categories({ live, lines }: { live: LiveSale; lines: ReportLine[] | undefined }): JSX.Element {
  const { prices, performance } = live.sale;
  const { currencyCode } = performance;
  useSeatChanges(live);
  const rows = countByCategory(live).map((counts, index) => {
    const { category } = prices[index];
    return { category, counts, lines: lines?.filter(line => line.category === category) };
  });
  return (
    <Table
      label={text.categories}
      rows={rows}
      columns={[
        { head: text.category, cell: row => <b>{row.category}</b> },
        { head: "", cell: row => <SeatBar counts={row.counts} /> },
        { head: text.sold, isNumber: true, cell: row => count(row.counts[SeatState.SOLD]) },
        { head: text.available, isNumber: true, cell: row => count(row.counts[SeatState.FREE]) },
        { head: text.netSales, isNumber: true, cell: row => (row.lines ? showKept(row.lines, currencyCode) : "–") },
      ]}
    />
  );
}

export const nameAllotment = ({ allotments }: Performance, id: string): string =>
  allotments.find(each => each.id === id)?.displayName || id;

export type TakingsRow = { source: ComponentChildren; channel?: string; lines: Sums[] };

type Props = { currency: string; rows: TakingsRow[]; totals?: TakingsRow[] };

export const TakingsTable = ({ currency, ...table }: Props): JSX.Element => (
  <Table
    {...table}
    label={text.takings}
    columns={[
      { head: text.source, cell: row => row.source },
      { head: text.channel, cell: row => row.channel },
      { head: text.tickets, isNumber: true, cell: row => count(sumOf(row.lines, "seatsSold")) },
      { head: text.returned, isNumber: true, cell: row => count(sumOf(row.lines, "seatsReturned")) },
      { head: text.netSales, isNumber: true, cell: row => showKept(row.lines, currency) },
    ]}
  />
);

/** A row for each channel of the public sale and of each allotment, so that complimentary tickets never count as sales. */
export function Channels({
  performance,
  lines,
}: {
  performance: Performance;
  lines: ReportLine[];
}): JSX.Element | null {
  if (lines.every(({ channel, allotment }) => channel === SalesChannel.ONLINE && !allotment)) return null;
  const keyOf = ({ allotment, channel }: ReportLine): string => `${allotment} ${channel}`;
  const rows = [...new Set(lines.map(keyOf))].sort().map(key => {
    const group = lines.filter(line => keyOf(line) === key);
    const [{ allotment, channel }] = group;
    const source = <b>{nameAllotment(performance, allotment) || text.publicSale}</b>;
    return { source, channel: nameChannel(channel), lines: group };
  });
  const totals = [{ source: <b>{text.total}</b>, lines }];
  return <TakingsTable currency={performance.currencyCode} rows={rows} totals={totals} />;
}
