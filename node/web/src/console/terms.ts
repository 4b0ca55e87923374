// Changes the terms of a performance while it is sold. What is changed can be changed back, so it is not asked once more.

import { timestampFromMs, type Timestamp } from "@bufbuild/protobuf/wkt";
import type { Performance, Price } from "../../api/earlybird/v1/catalog_pb.js";
import { send } from "../element/api";
import { h, update } from "../element/dom";
import type { Sale } from "../element/sale";
import { decimalsOf, formatAmount, parseAmount } from "../money.mjs";
import { fromLocal, toLocal, toMs } from "../time";
import type { ConsoleApi } from "./api";
import { button } from "./controls";
import { BROWSER_ZONE, explainFailure, officeWords, roomWords, shorten, words } from "./format";
import { listRooms } from "./room-list";

/** What the form has. All else is changed by `earlybirdctl apply`. */
const PATHS = ["display_name", "start_time", "phases", "prices", "ticket_types", "booking_fee_minor"];

export class Terms {
  readonly element = h("form", { class: "terms", "data-key": "terms" });
  /** As they were when the form was opened; none while it is closed. */
  private before: Performance | null = null;
  /** The names of all waiting rooms, as they were when the form was opened. */
  private rooms: string[] = [];
  private message = "";
  /** Of the venue; the browser's if it has none. */
  private readonly timeZone: string;

  constructor(private readonly api: ConsoleApi, sale: Sale) {
    this.timeZone = sale.venue.timeZone || BROWSER_ZONE;
    this.element.addEventListener("click", event => {
      const does = (event.target as HTMLElement).dataset.do;
      if (does === "open") void this.try(() => this.open(sale.performance.name));
      if (does === "keep") void this.try(async () => (this.before = null));
    });
    this.element.addEventListener("submit", event => {
      event.preventDefault();
      void this.try(() => this.save(this.before!));
    });
    this.render();
  }

  private async try(step: () => Promise<unknown>) {
    this.message = "";
    const isOpen = this.before !== null;
    try {
      await step();
    } catch (error) {
      this.message = explainFailure(error);
    }
    this.render();
    if (isOpen !== (this.before !== null)) this.element.querySelector<HTMLElement>("input, button")!.focus();
    if (!isOpen) this.element.scrollIntoView({ block: "nearest" });
  }

  private async open(name: string): Promise<void> {
    // Without the list, a phase can still keep or lose its room.
    const [before, rooms] = await Promise.all([this.api.catalog.getPerformance({ name }), listRooms(this.api).catch(() => [])]);
    this.rooms = [...new Set([...rooms.map(room => room.name), ...before.phases.map(phase => phase.waitingRoom)])].filter(Boolean);
    this.before = before;
  }

  private async save(before: Performance) {
    const find = (name: string) => this.element.querySelector<HTMLInputElement>(`[name="${name}"]`)!;
    const read = (name: string) => find(name).value;
    const refuse = (name: string, cause: string): never => {
      find(name).focus();
      throw new Error(`${find(name).parentElement!.textContent}: ${cause}`);
    };
    const parseTime = (name: string) => timestampFromMs(fromLocal(read(name), this.timeZone) ?? refuse(name, words.noSuchTime(read(name).replace("T", " "), this.timeZone)));
    // The field has no seconds, so a time that nobody has touched stays as it is.
    const readTime = (name: string, time?: Timestamp) => (read(name) === this.toField(time) ? time : read(name) ? parseTime(name) : undefined);
    const currency = before.currencyCode;
    const readAmount = (name: string) => parseAmount(read(name), currency) ?? refuse(name, words.noAmount(currency, decimalsOf(currency), formatAmount(125_050, currency)));
    const readPrices = (name: string, prices: Price[]) => prices.map((price, index) => ({ ...price, amountMinor: readAmount(`${name}-${index}`) }));
    const performance: Performance = {
      ...before,
      displayName: read("name").trim(),
      startTime: readTime("start", before.startTime),
      phases: before.phases.map((phase, index) => ({
        ...phase, openTime: readTime(`open-${index}`, phase.openTime), closeTime: readTime(`close-${index}`, phase.closeTime), waitingRoom: read(`room-${index}`),
      })),
      prices: readPrices("price", before.prices),
      ticketTypes: before.ticketTypes.map((type, index) => ({ ...type, prices: readPrices(`type-${index}`, type.prices) })),
      bookingFeeMinor: readAmount("fee"),
    };
    await send(requestId => this.api.admin.updatePerformance({ performance, updateMask: { paths: PATHS }, requestId }));
    this.before = null;
  }

  private toField(time?: Timestamp): string {
    return time ? toLocal(toMs(time), this.timeZone) : "";
  }

  private render() {
    const { before, message } = this;
    const alert = h("p", { "data-key": "message", role: "alert", hidden: !message }, message);
    if (!before) return update(this.element, [button("open", words.changeTerms), alert]);
    const field = (name: string, text: string, value: string, attributes = {}) =>
      h("label", { "data-key": name }, text, h("input", { name, value, required: true, autocomplete: "off", ...attributes }));
    const time = (name: string, text: string, value?: Timestamp, attributes = {}) => field(name, text, this.toField(value), { type: "datetime-local", ...attributes });
    // Not a number field: that drops the comma of a typed "25,50" without a word.
    const amount = (name: string, text: string, value: bigint) => field(name, text, formatAmount(value, before.currencyCode), { inputmode: "decimal" });
    const prices = (name: string, ticketType: string, list: Price[]) =>
      list.map(({ category, amountMinor }, index) => amount(`${name}-${index}`, words.priceOf(category, ticketType), amountMinor));
    const room = (name: string, text: string, value: string) => h("label", { "data-key": name, hidden: !this.rooms.length }, text,
      h("select", { name }, ["", ...this.rooms].map(each => h("option", { value: each, selected: each === value }, each ? shorten(each) : roomWords.none))));
    update(this.element, [
      h("h2", {}, words.terms), h("p", {}, `${words.termsNote(this.timeZone, before.currencyCode)} ${officeWords.usePostpone}`),
      h("div", { class: "fields", "data-key": "fields" },
        field("name", words.displayName, before.displayName, { maxlength: 200 }),
        time("start", words.begins, before.startTime, { required: false }),
        before.phases.flatMap(({ grades, openTime, closeTime, waitingRoom }, index) => {
          const phase = grades.length ? words.presaleFor(grades.join(", ")) : words.generalSale;
          return [time(`open-${index}`, words.phaseOpens(phase), openTime), time(`close-${index}`, words.phaseCloses(phase), closeTime), room(`room-${index}`, roomWords.ofPhase(phase), waitingRoom)];
        }),
        prices("price", "", before.prices),
        before.ticketTypes.flatMap((type, index) => prices(`type-${index}`, type.name, type.prices)),
        amount("fee", words.bookingFee, before.bookingFeeMinor)),
      alert,
      h("div", { class: "acts", "data-key": "acts" }, button("save", words.save, { type: "submit", class: "main" }), button("keep", words.keep)),
    ]);
  }
}
