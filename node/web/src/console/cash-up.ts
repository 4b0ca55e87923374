// The takings of a period over all performances, by day, cashier and channel.

import type { CashUp, CashUpLine } from "../../api/earlybird/v1/box_office_pb.js";
import { h, update } from "../element/dom";
import { toLocal } from "../time";
import type { ConsoleApi } from "./api";
import { button, onPress } from "./controls";
import { choice, field, fields, FormReader, hint } from "./form";
import { counterWords, doorWords, explainFailure, nameChannel, officeWords as text } from "./format";
import { describeMenu, type Page } from "./sales";
import { describeSheet, downloadSheet, NO_SUMS, type SheetRow, type SheetTable } from "./sheet";
import { listTimeZones, listVenues } from "./takings-of-days";

export async function openCashUp(api: ConsoleApi, { head, main }: Page, signal: AbortSignal): Promise<void> {
  const timeZones = await listTimeZones(api, await listVenues(api));
  if (signal.aborted) return;
  const today = toLocal(Date.now(), timeZones[0]).slice(0, 10);
  const dayField = (name: string, label: string): HTMLElement => field(name, label, { type: "date", value: today, required: true, min: "2000-01-01", max: "2199-12-31" });
  const form = h("form", { class: "setting screen", "data-key": "period" },
    fields(dayField("from", text.firstDay), dayField("to", text.lastDay), choice("zone", text.timeZone, timeZones.map(zone => [zone, zone]))),
    h("div", { class: "acts" }, button("print", doorWords.print), button("csv", text.csv), button("read", text.refresh))) as HTMLFormElement;
  const sheet = h("div", { class: "paper", "data-key": "sheet", "aria-live": "polite" });
  const reader = new FormReader(form);
  let shown: { name: string; tables: SheetTable[] } | null = null;
  /** Counts the reads, so that a late answer is ignored. */
  let reads = 0;

  const read = async (): Promise<void> => {
    const [from, to, zone, turn] = [reader.text("from"), reader.text("to"), reader.text("zone"), ++reads];
    const refuse = (cause: string): void => update(sheet, [h("p", { class: "empty", role: "alert" }, cause)]);
    shown = null;
    if (!form.checkValidity() || from > to) return refuse(text.noPeriod);
    try {
      const cashUp = await api.boxOffice.getCashUp({ firstDay: from, lastDay: to, timeZone: zone });
      if (turn !== reads) return;
      shown = { name: `cash-up-${from}-${to}.csv`, tables: tabulate(cashUp) };
      update(sheet, [h("h2", {}, text.cashUpOf(from, to, zone)), hint(text.cashUpHint), ...describeSheet(shown.tables, cashUp.damagedOrders)]);
    } catch (error) {
      if (turn === reads) refuse(explainFailure(error));
    }
  };
  form.addEventListener("change", () => void read());
  form.addEventListener("submit", event => event.preventDefault());
  onPress(form, async does => {
    // Paper and files have the sales up to this moment.
    await read();
    if (shown && does === "print") print();
    if (shown && does === "csv") downloadSheet(shown.name, shown.tables);
  });
  update(head, describeMenu("cash-up"));
  update(main, [form, sheet]);
  await read();
}

function tabulate({ lines, channelTotals, totals }: CashUp): SheetTable[] {
  const row = (names: string[], { currencyCode: currency, sums = NO_SUMS }: CashUpLine): SheetRow =>
    ({ currency, cells: [...names, sums.seatsSold, sums.seatsReturned, { minor: sums.keptMinor + sums.refundedMinor }, { minor: sums.refundedMinor }, { minor: sums.keptMinor }] });
  const nameLine = (line: CashUpLine): string => (line.paidOutside ? text.paidOutside : nameChannel(line.channel));
  const figures = [text.ticketsSold, counterWords.returned, text.taken, text.refunded, text.net];
  return [{
    title: text.byChannel,
    heads: [counterWords.channel, ...figures],
    rows: channelTotals.map(line => row([nameLine(line)], line)),
    totals: totals.map(line => row([counterWords.total], line)),
  }, {
    title: text.byCashier,
    heads: [text.day, text.cashier, counterWords.channel, ...figures],
    rows: lines.map(line => row([line.day, line.cashierName || line.cashier, nameLine(line)], line)),
    totals: [],
  }];
}
