// What has happened to a seat, an order or a buyer, the oldest first, as the journal has it.

import { Change_Type, type Change } from "../../api/earlybird/v1/changes_pb.js";
import { h, update } from "../element/dom";
import type { ConsoleApi } from "./api";
import { button } from "./controls";
import { clock, count, instant, money, shorten, words } from "./format";
import { nameOutcome, nameSource } from "./scan-text";
import type { SeatNames } from "./seat-names";

/** The largest page: for each one the node reads the journal from its beginning. */
const PAGE = 1000;
/** So many seats are named, and more are counted. */
const NAMED_MAX = 10;

/** The colour of each step that has one. */
const COLORS: { [type in Change_Type]?: string } = {
  [Change_Type.HELD]: "held", [Change_Type.OFFERED]: "held", [Change_Type.EXTENDED]: "held", [Change_Type.PAYING]: "paying", [Change_Type.AWAITING_DEPOSIT]: "paying",
  [Change_Type.PAID]: "sold", [Change_Type.DECLINED]: "danger", [Change_Type.REFUND_FAILED]: "danger", [Change_Type.CANCELLED]: "danger", [Change_Type.BLOCKED]: "taken",
  [Change_Type.TICKET_REISSUED]: "sold", [Change_Type.CHECKED_IN]: "good", [Change_Type.SCAN_REFUSED]: "taken", [Change_Type.SCAN_CONFLICT]: "danger",
};

/** Whose history it is: of the order `parent`, or of a seat or a buyer of the performance `parent`. */
export interface Subject {
  parent: string;
  seat?: number;
  buyerId?: string;
}

export class History {
  readonly element = h("section", { class: "history", "data-key": "history", "aria-live": "off" });
  private subject: Subject | null = null;
  private title = "";
  private changes: Change[] = [];
  private nextPageToken = "";

  constructor(private readonly api: ConsoleApi, private readonly currency: string) {}

  /** Reads the first page of another history. */
  async open(subject: Subject, title: string, seatNames: SeatNames) {
    this.close();
    Object.assign(this, { subject, title });
    await this.readOn(seatNames);
  }

  /** Reads the next page. */
  async readOn(seatNames: SeatNames) {
    const { subject, nextPageToken: pageToken } = this;
    const page = await this.api.changes.listHistory({ ...subject, pageSize: PAGE, pageToken });
    if (subject !== this.subject || pageToken !== this.nextPageToken) return;
    this.changes.push(...page.changes);
    this.nextPageToken = page.nextPageToken;
    update(this.element, [
      h("h3", {}, this.title),
      this.changes.length ? h("ol", {}, this.changes.map(change => this.describe(change, seatNames))) : h("p", {}, words.nothingYet),
      ...(this.nextPageToken ? [button("later", words.laterChanges)] : []),
    ]);
  }

  close() {
    Object.assign(this, { subject: null, changes: [], nextPageToken: "" });
    update(this.element, []);
  }

  private describe({ id, type, changeTime, causedBy, buyerId, order, seats, oldSeats, allotment, amountMinor, expireTime, reason, scan }: Change, seatNames: SeatNames) {
    const name = (all: number[]) => (all.length > NAMED_MAX ? words.countSeats(count(all.length)) : all.map(seat => seatNames.name(seat)).join(", "));
    const facts = [
      buyerId,
      oldSeats.length ? `${name(oldSeats)} → ${name(seats)}` : name(seats),
      allotment,
      order && words.order(shorten(order)),
      amountMinor > 0n && money(amountMinor, this.currency),
      expireTime && words.until(clock(expireTime)),
      reason,
      scan && nameSource(scan, []),
      scan && ![Change_Type.CHECKED_IN, Change_Type.CHECKED_OUT].includes(type) && nameOutcome(scan),
      // Others than the buyer and the server have a role and a name. A scan has named its scanner already.
      causedBy.includes(":") && causedBy !== `scanner:${scan?.scanner}` && words.by(causedBy),
    ];
    const [entry] = shorten(id).split("-");
    return h("li", { "data-key": id, "--color": `var(--${COLORS[type] ?? "free"})` },
      h("time", {}, instant(changeTime)), h("p", {}, h("b", {}, words.changes[Change_Type[type]] ?? ""), h("span", {}, facts.filter(Boolean).join(" · "))), h("small", {}, count(BigInt(entry))));
  }
}
