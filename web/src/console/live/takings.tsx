// The money that a date has brought in, after discounts and refunds: by category, and by where it was sold.

import type { ComponentChildren, JSX } from "preact";
import type { Performance } from "../../../api/earlybird/v1/catalog_pb.js";
import { SalesChannel } from "../../../api/earlybird/v1/orders_pb.js";
import { type Report, ReportGrouping, type SalesSums } from "../../../api/earlybird/v1/payments_pb.js";
import { SeatState } from "../../seat-state";
import { api } from "../api/client";
import { useRead } from "../api/reads";
import { NO_SUMS } from "../reports/cells";
import { alignedMoney, count, nameChannel } from "../text/format";
import { SeatBar } from "../ui/seat-states";
import { Table } from "../ui/table";
import { type LiveSale, useSeatChanges } from "./live-sale";
import { countByCategory } from "./places";
import { text } from "./words";

/** Each read goes through all orders of the date. */
const REFRESH_MS = 10_000;

export function useTakings(performance: string): Report | undefined {
  const request = { performance, groupBy: [ReportGrouping.BY_CATEGORY] };
  return useRead(api.payments.getReport, request, { refetchInterval: REFRESH_MS }).data;
}

export function Categories({ live, report }: { live: LiveSale; report: Report | undefined }): JSX.Element {
  const { prices, performance } = live.sale;
  const { currencyCode } = performance;
  useSeatChanges(live);
  const rows = countByCategory(live).map((counts, index) => {
    const { category } = prices[index];
    const kept = report?.groups.find(group => group.category === category)?.sums?.keptMinor ?? 0n;
    return { category, counts, kept: report ? alignedMoney(kept, currencyCode) : "–" };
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
        { head: text.netSales, isNumber: true, cell: row => row.kept },
      ]}
    />
  );
}

export const nameAllotment = ({ allotments }: Performance, id: string): string =>
  allotments.find(each => each.id === id)?.displayName || id;

export interface TakingsRow {
  source: ComponentChildren;
  channel?: string;
  sums?: Pick<SalesSums, "seatsSold" | "seatsReturned" | "keptMinor">;
}

type Props = { currency: string; rows: TakingsRow[]; totals?: TakingsRow[] };

export const TakingsTable = ({ currency, ...table }: Props): JSX.Element => (
  <Table
    {...table}
    label={text.takings}
    columns={[
      { head: text.source, cell: row => row.source },
      { head: text.channel, cell: row => row.channel },
      { head: text.tickets, isNumber: true, cell: ({ sums = NO_SUMS }) => count(sums.seatsSold) },
      { head: text.returned, isNumber: true, cell: ({ sums = NO_SUMS }) => count(sums.seatsReturned) },
      { head: text.netSales, isNumber: true, cell: ({ sums = NO_SUMS }) => alignedMoney(sums.keptMinor, currency) },
    ]}
  />
);

/** A row for each channel of the public sale and of each allotment, so that complimentary tickets never count as sales. */
export function Channels({ performance, report }: { performance: Performance; report: Report }): JSX.Element | null {
  if (report.channelTotals.every(({ channel, allotment }) => channel === SalesChannel.ONLINE && !allotment))
    return null;
  const rows = report.channelTotals
    .toSorted((a, b) => a.allotment.localeCompare(b.allotment) || a.channel - b.channel)
    .map(({ allotment, channel, sums }) => ({
      source: <b>{nameAllotment(performance, allotment) || text.publicSale}</b>,
      channel: nameChannel(channel),
      sums,
    }));
  const totals = report.totals.map(({ sums }) => ({ source: <b>{text.total}</b>, sums }));
  return <TakingsTable currency={performance.currencyCode} rows={rows} totals={totals} />;
}
