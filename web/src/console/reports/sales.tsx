// The sales of a period by day, week, month, date or category, with the money that buyers are owed.

import type { JSX } from "preact";
import { type ReportGroup, ReportGrouping } from "../../../api/earlybird/v1/payments_pb.js";
import { toMs } from "../../time";
import { caller } from "../api/caller";
import { api } from "../api/client";
import { listPerformances } from "../api/queries";
import { day, joinFacts, shorten } from "../text/format";
import { Choice, type Option } from "../ui/fields";
import { useForm } from "../ui/form";
import { Loaded } from "../ui/loaded";
import { Page } from "../ui/page";
import { type Cell, NO_SUMS, type SheetRow, type SheetTable } from "./cells";
import { type Period, PeriodReport } from "./period-report";
import { type Days, findMonths, showDay, showMonth } from "./periods";
import type { Report } from "./sheet";
import { useShowOptions } from "./show-options";
import { words } from "./words";

type NamedGroup = [name: Cell, group: ReportGroup];

interface Grouping {
  key: ReportGrouping;
  head: string;
  /** The groups in the order of their rows. */
  nameGroups: (groups: ReportGroup[], timeZone: string) => NamedGroup[] | Promise<NamedGroup[]>;
}

const nameDays = (groups: ReportGroup[]): NamedGroup[] =>
  groups.map(group => [{ shown: showDay(group.firstDay), written: group.firstDay }, group]);

const nameMonths = (groups: ReportGroup[]): NamedGroup[] =>
  groups.map(group => [{ shown: showMonth(group.firstDay), written: group.firstDay.slice(0, 7) }, group]);

const nameCategories = (groups: ReportGroup[]): NamedGroup[] => groups.map(group => [group.category, group]);

async function nameDates(groups: ReportGroup[], timeZone: string): Promise<NamedGroup[]> {
  const dates = new Map((await listPerformances(0)).map(date => [date.name, date]));
  const startOf = (group: ReportGroup): number => toMs(dates.get(group.performance)?.startTime);
  return groups
    .toSorted((a, b) => startOf(a) - startOf(b))
    .map(group => {
      const date = dates.get(group.performance);
      return [date ? joinFacts([date.displayName, day(date.startTime, timeZone)]) : shorten(group.performance), group];
    });
}

const GROUPINGS: Record<string, Grouping> = {
  day: { key: ReportGrouping.BY_DAY, head: words.day, nameGroups: nameDays },
  week: { key: ReportGrouping.BY_WEEK, head: words.week, nameGroups: nameDays },
  month: { key: ReportGrouping.BY_MONTH, head: words.month, nameGroups: nameMonths },
  date: { key: ReportGrouping.BY_PERFORMANCE, head: words.performance, nameGroups: nameDates },
  category: { key: ReportGrouping.BY_CATEGORY, head: words.category, nameGroups: nameCategories },
};

function toRow([name, { currencyCode, sums = NO_SUMS }]: NamedGroup): SheetRow {
  const amounts = [sums.priceMinor, sums.feeMinor, sums.discountMinor, sums.refundedMinor, sums.keptMinor];
  return {
    currency: currencyCode,
    cells: [name, sums.seatsSold, sums.seatsReturned, ...amounts.map(minor => ({ minor }))],
  };
}

/** No table if nothing is owed. */
function tabulateOwed(totals: ReportGroup[]): SheetTable[] {
  const rows = totals.flatMap(({ currencyCode, owedMinor }) =>
    owedMinor ? [{ currency: currencyCode, cells: [words.total, { minor: owedMinor }] }] : [],
  );
  return rows.length ? [{ title: words.owed, names: [words.owed], figures: [words.owedAmount], rows }] : [];
}

async function readSales(period: Period, show: string, { key, head, nameGroups }: Grouping): Promise<Report> {
  const request = { ...period, show, groupBy: [key] };
  const { groups, totals, damagedOrders } = await api.payments.getReport(request, { timeoutMs: 60_000 });
  const sales: SheetTable = {
    title: words.tickets,
    names: [head],
    figures: [
      ...[words.ticketsSold, words.returned, words.faceValue, words.bookingFees],
      ...[words.discounts, words.refunded, words.net],
    ],
    rows: (await nameGroups(groups, period.timeZone)).map(toRow),
    totals: totals.map(total => toRow([words.total, total])),
  };
  return { tables: [sales, ...tabulateOwed(totals)], damagedOrders, timeZone: period.timeZone };
}

const listPeriods = (today: string): [string, Days][] => [
  [words.thisMonth, findMonths(today, 1, 0)],
  [words.lastMonth, findMonths(today, 1, 1)],
  [words.thisYear, findMonths(today, 12, 0)],
  [words.lastYear, findMonths(today, 12, 1)],
];

function ChosenSales({ shows }: { shows: Option[] }): JSX.Element {
  const form = useForm("sales-choices", { by: "day", show: shows[0][0] }, "page");
  const { by, show } = form.values;
  const keys = Object.entries(GROUPINGS).map(([name, { head }]): Option => [name, head]);
  const fields = (
    <>
      <Choice form={form} name="by" label={words.groupBy} options={keys} />
      <Choice form={form} name="show" label={words.ofShow} options={shows} />
    </>
  );
  const title = show && shows.find(([name]) => name === show)?.[1];
  return (
    <PeriodReport
      title={joinFacts([words.salesReport, title])}
      hint={words.salesHint}
      name="sales"
      listPeriods={listPeriods}
      read={period => readSales(period, show, GROUPINGS[by])}
      choices={{ fields, key: `${by} ${show}` }}
    />
  );
}

export function SalesPage(): JSX.Element {
  const query = useShowOptions();
  // The node gives an organiser the report of one show at a time.
  const all: Option[] = caller.organiser ? [] : [["", words.everyShow]];
  const shows = query.data ? [...all, ...query.data] : [];
  return shows.length ? (
    <ChosenSales shows={shows} />
  ) : (
    <Page title={words.salesReport}>
      <Loaded query={query}>{() => <p class="empty">{words.nothingSold}</p>}</Loaded>
    </Page>
  );
}
