// The telephone reservations of a performance. Releasing one is final, so it is confirmed first.

import type { LongHold } from "../../api/earlybird/v1/box_office_pb.js";
import type { Hold } from "../../api/earlybird/v1/seating_pb.js";
import { readPages, sleep } from "../element/api";
import { h, update } from "../element/dom";
import { toSearchKey } from "../names";
import type { ConsoleApi } from "./api";
import { button, onPress } from "./controls";
import { describeQuestion } from "./door-context";
import { clock, count, counterWords as text, officeWords, words } from "./format";
import type { SeatNames } from "./seat-names";
import { CALL, Sender } from "./sender";

const REFRESH_MS = 5_000;
const SHOWN_MAX = 10;

export const listReservations = (api: ConsoleApi, parent: string): Promise<LongHold[]> =>
  readPages(pageToken => api.boxOffice.listLongHolds({ parent, pageSize: 1000, pageToken }, CALL), page => page.longHolds);

/** Ignores case, accents, and the spaces and punctuation of a phone number. */
const squeeze = (typed: string): string => toSearchKey(typed).replace(/[\s\-.()/+]/g, "");

export class ReservationList {
  readonly element = h("section", { class: "part", "data-key": "reservations", tabindex: -1, hidden: true });
  private readonly search = h("input", { type: "search", "aria-label": text.findReservation, placeholder: text.findReservation, autocomplete: "off" }) as HTMLInputElement;
  private readonly filter = h("div", { class: "filter", "data-key": "filter" }, this.search);
  private reservations: LongHold[] = [];
  /** The name of the hold whose release waits for a second press. */
  private asked = "";
  /** Counts the reads, so that a late answer is ignored. */
  private reads = 0;
  private readonly sender = new Sender(() => this.render());

  constructor(private readonly api: ConsoleApi, private readonly performance: string, private readonly names: SeatNames, onPay: (reservation: LongHold) => void) {
    this.search.addEventListener("input", () => this.render());
    onPress(this.element, (does, id) => {
      const reservation = this.reservations.find(({ hold }) => hold?.name === (does === "confirm" ? this.asked : id));
      this.asked = does === "ask" ? id : "";
      this.sender.dismiss();
      if (reservation && does === "pay") onPay(reservation);
      if (reservation && does === "confirm") void this.sender.run(requestId => this.release(reservation.hold as Hold, requestId));
      if (does === "retry") void this.sender.retry();
      this.render();
    });
  }

  async follow(signal: AbortSignal): Promise<void> {
    for (; !signal.aborted; await sleep(REFRESH_MS)) await this.read();
  }

  /** Keeps the last list if the node does not answer. */
  async read(): Promise<void> {
    const turn = ++this.reads;
    const found = await listReservations(this.api, this.performance).catch(() => null);
    if (found && turn === this.reads) this.reservations = found;
    this.render();
  }

  private async release({ name, buyerId }: Hold, requestId: string): Promise<void> {
    await this.api.seating.releaseHold({ name, buyerId, requestId }, CALL);
    await this.read();
  }

  private render(): void {
    const wanted = squeeze(this.search.value);
    const found = this.reservations.filter(({ buyerName, buyerPhone, hold }) => [buyerName, buyerPhone, hold?.buyerId ?? ""].some(known => squeeze(known).includes(wanted)));
    this.element.hidden = !this.reservations.length;
    update(this.element, [
      h("h2", {}, `${text.reservations} (${count(this.reservations.length)})`), this.filter, this.sender.describe(),
      h("ul", { class: "rows" }, found.slice(0, SHOWN_MAX).map(each => this.describe(each)), found.length > SHOWN_MAX && h("li", {}, officeWords.andMore(count(found.length - SHOWN_MAX)))),
    ]);
  }

  private describe({ hold, buyerName, buyerPhone }: LongHold): HTMLElement {
    const { name, buyerId, seats, expireTime } = hold as Hold;
    const customer = buyerName || buyerId;
    const act = (does: string, label: string): HTMLElement => button(does, label, { "data-id": name, "aria-label": `${label}: ${customer}` });
    return h("li", { "data-key": name },
      h("p", {}, h("b", { dir: "auto" }, customer), h("span", {}, seats.map(seat => this.names.name(seat)).join(", ")), h("span", {}, [buyerPhone, words.until(clock(expireTime))].filter(Boolean).join(" · "))),
      name === this.asked ? describeQuestion(this.sender, text.askEndReservation(customer), text.endReservation) : h("div", { class: "acts", "data-key": "acts" }, act("pay", text.takePayment), act("ask", text.endReservation)));
  }
}
