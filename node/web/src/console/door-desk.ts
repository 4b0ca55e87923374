// Serves a buyer at the door: finds their tickets, checks them in or out by hand, and shows or reissues a ticket.

import { Scan_Direction, Scan_Verdict } from "../../api/earlybird/v1/check_ins_pb.js";
import { IssuedTicket_Presence as Presence, type IssuedTicket } from "../../api/earlybird/v1/tickets_pb.js";
import { h, update } from "../element/dom";
import { button, onPress } from "./controls";
import { describeQuestion, type DoorContext } from "./door-context";
import { counterWords, doorWords as text, explainFailure, shorten, words } from "./format";
import { ScanList } from "./scan-list";
import { explainScan, nameOutcome } from "./scan-text";
import { CALL, Sender } from "./sender";
import { findTickets, readOrder } from "./ticket-search";
import { showTickets } from "./ticket-sheet";

export const PRESENCE_COLORS: Partial<Record<Presence, string>> = { [Presence.INSIDE]: "sold", [Presence.EXITED]: "held", [Presence.NOT_ENTERED]: "free" };

export class DoorDesk {
  readonly element = h("section", { class: "part", "data-key": "desk", tabindex: -1 });
  private readonly input = h("input", { type: "search", "aria-label": text.find, placeholder: text.find, maxlength: 200, autocomplete: "off", autocapitalize: "off", spellcheck: "false" }) as HTMLInputElement;
  private readonly form = h("form", { class: "filter", role: "search", "data-key": "find" }, this.input, h("button", {}, counterWords.search));
  private tickets: IssuedTicket[] = [];
  /** About the search. */
  private message = "";
  /** The result of the last action, which stands with its ticket. */
  private result: { seat: number; text: string; isRefusal: boolean } | null = null;
  /** The seat whose reissue waits for a second press. */
  private asked = -1;
  /** The seat of the last request. */
  private sent = -1;
  private scans: { seat: number; list: ScanList } | null = null;
  /** Counts the searches, so that a late answer is ignored. */
  private searches = 0;
  private readonly sender = new Sender(() => this.render());

  constructor(private readonly door: DoorContext) {
    this.form.addEventListener("submit", event => {
      event.preventDefault();
      void this.search(this.input.value.trim());
    });
    onPress(this.element, (does, id) => this.run(does, does === "confirm" ? this.asked : Number(id)));
    this.render();
  }

  /** Reads the open list of a seat's scans again. */
  async readScans(): Promise<void> {
    await this.scans?.list.read();
  }

  /** Reads the ticket of a seat again, if it is shown. */
  async reread(seat?: number): Promise<void> {
    const { searches } = this;
    const order = this.tickets.find(ticket => ticket.seat === seat)?.order;
    // The row keeps its last known state if this fails. The node decides each scan anyway.
    const fresh = order ? await readOrder(this.door, order).catch(() => []) : [];
    if (searches !== this.searches) return;
    this.tickets = this.tickets.map(ticket => fresh.find(each => each.seat === ticket.seat) ?? ticket);
    this.render();
  }

  /** A scan of this seat was undone, so the result of the last action may be wrong. */
  showUndo(seat?: number): void {
    if (this.result?.seat === seat) this.result = null;
    void this.reread(seat);
  }

  private async search(typed: string): Promise<void> {
    const turn = ++this.searches;
    this.sender.dismiss();
    Object.assign(this, { tickets: [], result: null, asked: -1, scans: null, message: typed && counterWords.sending });
    this.render();
    if (!typed) return;
    const found = await findTickets(this.door, typed).then(
      ({ tickets, hasMore }) => ({ tickets, message: hasMore ? text.tooMany : tickets.length ? "" : `${text.notFound} ${words.seatExample(this.door.names.name(0))}` }),
      error => ({ message: explainFailure(error) }));
    if (turn !== this.searches) return;
    Object.assign(this, found);
    this.render();
  }

  private run(does: string, seat: number): void {
    const send = (request: (id: string) => Promise<void>): void => {
      if (this.sender.isLocked) return;
      this.sent = seat;
      void this.sender.run(request);
    };
    const steps: Record<string, () => unknown> = {
      "check-in": () => send(id => this.scan(seat, Scan_Direction.ENTRY, id)),
      "check-out": () => send(id => this.scan(seat, Scan_Direction.EXIT, id)),
      show: () => send(() => this.showTicket(seat)),
      reissue: () => (this.asked = seat),
      confirm: () => send(id => this.reissue(seat, id)),
      scans: () => {
        this.scans = this.scans?.seat === seat ? null : { seat, list: new ScanList(this.door, { seat }, undone => this.showUndo(undone)) };
        void this.door.refresh();
      },
      retry: () => this.sender.retry(),
    };
    Object.assign(this, { asked: -1, result: null });
    this.sender.dismiss();
    steps[does]?.();
    this.render();
  }

  private async scan(seat: number, direction: Scan_Direction, id: string): Promise<void> {
    const { api, sale, scanners } = this.door;
    const { scans: [scan] } = await api.checkIns.checkIn({ performance: sale.performance.name, scans: [{ id, direction, ticket: { case: "seat", value: seat } }] }, CALL);
    await Promise.all([this.reread(seat), this.door.refresh()]);
    this.result = { seat, text: `${this.door.names.name(seat)} · ${nameOutcome(scan)}. ${explainScan(scan, scanners)}`, isRefusal: scan.verdict !== Scan_Verdict.VALID };
  }

  private async showTicket(seat: number): Promise<void> {
    const parent = this.tickets.find(each => each.seat === seat)?.order;
    if (parent) await this.openSheet(parent, seat);
    else this.result = { seat, text: text.noTickets, isRefusal: true };
  }

  private async reissue(seat: number, requestId: string): Promise<void> {
    const { api, sale, names } = this.door;
    const ticket = await api.tickets.reissueTicket({ performance: sale.performance.name, seat, requestId }, CALL);
    await Promise.all([this.reread(seat), this.door.refresh()]);
    this.result = { seat, text: text.reissued(names.name(seat)), isRefusal: false };
    await this.openSheet(ticket.order, seat);
  }

  private async openSheet(order: string, seat: number): Promise<void> {
    // Another page may be open by now.
    if (this.element.isConnected) await showTickets(this.door.api, this.door.sale, order, seat);
  }

  private render(): void {
    const isShown = (seat?: number): boolean => this.tickets.some(ticket => ticket.seat === seat);
    const describeList = (key: string, tickets: IssuedTicket[]): HTMLElement => h("ul", { class: "rows", "data-key": key, hidden: !tickets.length }, tickets.map(ticket => this.describe(ticket)));
    const split = this.tickets.findIndex(({ seat }) => seat === this.scans?.seat) + 1 || this.tickets.length;
    update(this.element, [
      h("h2", {}, text.byHand), this.form,
      h("p", { "data-key": "message", role: "status", class: "hint", hidden: !this.message }, this.message),
      // A request outlives a new search.
      ...(isShown(this.sent) ? [] : [this.sender.describe()]),
      ...(isShown(this.result?.seat) ? [] : this.describeResult()),
      // The scans stand between two lists, because `update` keeps an element with listeners only as a direct child.
      describeList("tickets", this.tickets.slice(0, split)),
      ...(this.scans ? [this.scans.list.element] : []),
      describeList("further-tickets", this.tickets.slice(split)),
    ]);
  }

  private describeResult(): HTMLElement[] {
    const { result } = this;
    return result ? [h("p", { "data-key": "result", role: "alert", class: result.isRefusal ? "result danger" : "result" }, result.text)] : [];
  }

  private describe({ seat, presence, buyerId, buyerName, bookingReference, order, reference, ticketType }: IssuedTicket): HTMLElement {
    const name = this.door.names.name(seat);
    const isInside = presence === Presence.INSIDE;
    const act = (does: string, label: string, attributes: Record<string, string> = {}): HTMLElement =>
      button(does, label, { "data-id": seat, "aria-label": `${label}: ${name}`, disabled: this.sender.isLocked, ...attributes });
    return h("li", { "data-key": seat },
      h("p", {}, h("b", { class: "seat" }, name),
        h("span", { class: "plain dot", "--color": `var(--${PRESENCE_COLORS[presence]})` }, [text.presence[Presence[presence]], ticketType].filter(Boolean).join(" · ")),
        h("span", {}, [buyerName || buyerId, bookingReference, words.order(shorten(order)), reference].filter(Boolean).join(" · "))),
      // "Check out" stands elsewhere, so that a late second tap on "Check in" does not reverse it.
      !isInside && act("check-in", text.checkIn, { class: "main" }),
      seat === this.sent && this.sender.describe(),
      seat === this.result?.seat && this.describeResult()[0],
      seat === this.asked
        ? describeQuestion(this.sender, `${text.askReissue(name)} ${isInside ? text.reissueInside : ""}`, text.reissueNow)
        : h("div", { class: "acts quiet", "data-key": "acts" },
          act("show", text.showTicket), act("reissue", text.reissue), act("scans", text.scansOfSeat, { "aria-expanded": String(seat === this.scans?.seat) }), isInside && act("check-out", text.checkOut)));
  }
}
