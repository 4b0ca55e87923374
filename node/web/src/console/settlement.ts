// The settlement sheet of one date or of a whole show, and its orders as CSV.

import type { Performance } from "../../api/earlybird/v1/catalog_pb.js";
import type { ReportTax, SalesSums, Settlement } from "../../api/earlybird/v1/payments_pb.js";
import { readPages } from "../element/api";
import { h, update } from "../element/dom";
import { formatAmount } from "../money.mjs";
import { toLocal, toMs } from "../time";
import type { ConsoleApi } from "./api";
import { button, onPress } from "./controls";
import { downloadCsv } from "./download";
import { hint } from "./form";
import { counterWords, day, doorWords, nameChannel, officeWords as text, shorten, words } from "./format";
import { nameOrderState } from "./order-list";
import { brand, type Page } from "./sales";
import { Sender } from "./sender";
import { type Cell, describeSheet, downloadSheet, NO_SUMS, type SheetRow, type SheetTable } from "./sheet";
import { findShow } from "./show-of-date";
import { listVenues } from "./takings-of-days";

interface SettledDate {
  performance: Performance;
  timeZone: string;
  settlement: Settlement;
}

/** `name` is that of a performance or a show. */
export async function openSettlement(api: ConsoleApi, name: string, { head, main }: Page, signal: AbortSignal): Promise<void> {
  const [show, venues] = await Promise.all([name.startsWith("shows/") ? api.shows.getShow({ name }) : undefined, listVenues(api)]);
  const dates: SettledDate[] = [];
  const sheet = await api.payments.getSettlementSheet({ name });
  for (const settlement of sheet.dates) {
    const [performance, door] = await Promise.all([api.catalog.getPerformance({ name: settlement.performance }), api.checkIns.getDoorStatus({ performance: settlement.performance })]);
    if (signal.aborted) return;
    settlement.attendance = door.inside + door.exited;
    dates.push({ performance, settlement, timeZone: venues.find(venue => venue.name === performance.venue)?.timeZone ?? "" });
  }
  dates.sort((a, b) => toMs(a.performance.startTime) - toMs(b.performance.startTime));
  const title = `${text.settlement}: ${show?.title ?? dates[0].performance.displayName}`;
  const tables = [tabulateHouse(dates), tabulateTickets(sheet.totals), tabulateTax(sheet.totals.flatMap(total => total.taxes))].filter(table => table !== null);

  const tools = h("div", { class: "setting screen", "data-key": "tools", tabindex: -1 });
  const render = (): void => update(tools, [h("div", { class: "acts" }, button("print", doorWords.print), button("csv", text.csv), button("orders", text.ordersCsv)), sender.describe()]);
  const sender = new Sender(render);
  onPress(tools, does => {
    if (does === "print") print();
    if (does === "csv") downloadSheet(`settlement-${shorten(name)}.csv`, tables);
    if (does === "orders") void sender.run(() => downloadOrders(api, `orders-${shorten(name)}.csv`, dates));
    if (does === "retry") void sender.retry();
  });
  render();
  const links = h("div", { class: "links" }, !show && h("a", { class: "door", href: `#/${name}` }, counterWords.liveSale));
  update(head, [brand(), h("h1", {}, title), links]);
  update(main, [tools, h("div", { class: "paper" }, h("h2", {}, title), hint(text.settlementHint), describeSheet(tables, dates.flatMap(date => date.settlement.damagedOrders)))]);
  const own = show ? undefined : await findShow(api, dates[0].performance).catch(() => undefined);
  if (own) links.prepend(h("a", { class: "door", href: `#/${own.name}/settlement` }, text.wholeShow));
}

function tabulateHouse(dates: SettledDate[]): SheetTable {
  const counts = dates.map(({ settlement }) => [settlement.capacity, settlement.paidTickets, settlement.complimentaryTickets, settlement.attendance].map(Number));
  const nameDate = ({ performance: { name, startTime, cancellation }, timeZone }: SettledDate): string => `${day(startTime, timeZone) || shorten(name)}${cancellation ? ` (${words.cancelled})` : ""}`;
  return {
    title: text.house,
    heads: [text.date, text.capacity, text.paidTickets, counterWords.complimentary, text.attendance],
    rows: dates.map((date, index) => ({ currency: "", cells: [nameDate(date), ...counts[index]] })),
    totals: dates.length > 1 ? [{ currency: "", cells: [counterWords.total, ...counts[0].map((_, column) => counts.reduce((sum, row) => sum + row[column], 0))] }] : [],
  };
}

function tabulateTickets(totals: Settlement[]): SheetTable {
  const row = (names: Cell[], { currency, sums = NO_SUMS }: { currency: string; sums?: SalesSums }): SheetRow => {
    const amounts = [sums.priceMinor, sums.feeMinor, sums.discountMinor, sums.refundedMinor, sums.refundFeeMinor, sums.keptMinor];
    return { currency, cells: [...names, sums.seatsSold, sums.seatsReturned, ...amounts.map(minor => ({ minor }))] };
  };
  const groups = totals.flatMap(total => total.lines.map(line => ({ ...line, currency: total.currencyCode })));
  return {
    title: doorWords.tickets,
    heads: [words.price, text.ticketType, text.each, text.ticketsSold, counterWords.returned, text.faceValue, text.bookingFees, text.discounts, text.refunded, text.refundFees, text.net],
    rows: groups.map(line => row([line.category, line.complimentary ? counterWords.complimentary : line.ticketType || counterWords.standard, { minor: line.unitPriceMinor }], line)),
    totals: totals.map(all => row([counterWords.total, "", ""], { currency: all.currencyCode, sums: all.total })),
  };
}

/** Null if no order has recorded a tax. */
function tabulateTax(taxes: ReportTax[]): SheetTable | null {
  if (taxes.every(tax => tax.basisPoints === undefined)) return null;
  const kept = taxes.map(tax => ({ tax, gross: tax.soldMinor - tax.refundedMinor, included: (tax.soldTaxMinor ?? 0n) - (tax.refundedTaxMinor ?? 0n) }));
  const rows = kept.map(({ tax: { currencyCode: currency, rate, basisPoints, basisPointTenths }, gross, included }): SheetRow =>
    ({ currency, cells: basisPoints === undefined ? [text.noTaxRecorded, { minor: gross }, ""] : [`${rate} (${(basisPoints * 10 + basisPointTenths) / 1000}%)`, { minor: gross }, { minor: included }] }));
  return { title: text.tax, heads: [text.taxRate, text.withTax, text.taxIncluded], rows, totals: [] };
}

async function downloadOrders(api: ConsoleApi, file: string, dates: SettledDate[]): Promise<void> {
  const rows: unknown[][] = [text.orderColumns];
  for (const { performance: { name: parent, startTime }, timeZone } of dates) {
    const local = (ms: number): string => (ms ? toLocal(ms, timeZone || undefined).replace("T", " ") : "");
    const orders = await readPages(pageToken => api.orders.listOrders({ parent, pageSize: 1000, pageToken, oldestFirst: true, withNames: true }), page => page.orders);
    for (const order of orders) {
      const amounts = [order.amountMinor, order.refundedMinor].map(minor => formatAmount(minor, order.currencyCode));
      rows.push([
        shorten(parent), local(toMs(startTime)), shorten(order.name), order.bookingReference, order.buyerName || order.buyerId, local(toMs(order.createTime)),
        nameChannel(order.channel), nameOrderState(order), order.seats.length, order.seatsLeft.length, ...amounts, order.currencyCode, order.reference,
      ]);
    }
  }
  downloadCsv(file, rows);
}
