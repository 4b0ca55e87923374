// What has happened to a seat, an order or a buyer, the oldest first, as the journal has it. Only administrators may read it.

import "./history.css";
import type { UseQueryResult } from "@tanstack/preact-query";
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { type Change, Change_Type as Type } from "../../../api/earlybird/v1/changes_pb.js";
import { api } from "../api/client";
import { PAGE, type ShowingDate } from "../api/queries";
import { useList } from "../api/reads";
import { nameOutcome } from "../door/scan-text";
import { clock, count, instant, money, nameChannel, shorten } from "../text/format";
import { Button } from "../ui/button";
import { Loaded } from "../ui/loaded";
import { BuyerLink } from "./buyer-name";
import { type HallData, useHall } from "./hall-data";
import { nameAllotment } from "./takings";
import { CHANGES, text } from "./words";

const LAG_MS = 2_000;
const REFRESH_MS = 15_000;
const SHOWN = 30;
/** So many seats are named, and more are counted. */
const NAMED_MAX = 10;

const COLORS: { [type in Type]?: string } = {
  [Type.HELD]: "held",
  [Type.OFFERED]: "held",
  [Type.EXTENDED]: "held",
  [Type.PAYING]: "paying",
  [Type.AWAITING_DEPOSIT]: "paying",
  [Type.PAID]: "sold",
  [Type.TICKET_REISSUED]: "sold",
  [Type.CHECKED_IN]: "good",
  [Type.BLOCKED]: "taken",
  [Type.SCAN_REFUSED]: "taken",
  [Type.DECLINED]: "danger",
  [Type.REFUND_FAILED]: "danger",
  [Type.CANCELLED]: "danger",
  [Type.SCAN_CONFLICT]: "danger",
};

/** One of the three. `order` is `performances/{performance}/orders/{order}`. */
export interface Subject {
  order?: string;
  seat?: number;
  buyerId?: string;
}

/** The journal is a moment behind the seats, so the history is read again soon after `changedAt`. */
export const useHistory = (
  performance: string,
  { order, seat, buyerId }: Subject,
  changedAt = 0,
): UseQueryResult<Change[]> =>
  // For each page the node reads the journal from its beginning, so pages are large.
  useList(api.changes.listHistory, { parent: order ?? performance, seat, buyerId, pageSize: PAGE }, "changes", {
    refetchInterval: ({ state }) => (state.dataUpdatedAt < changedAt + LAG_MS ? LAG_MS / 2 : REFRESH_MS),
  });

/** Without `hall`, no seats are named. */
function listFacts(change: Change, { performance, timeZone }: ShowingDate, hall: HallData | undefined): string[] {
  const { type, seats, oldSeats, allotment, order, amountMinor, expireTime, reason, scan, causedBy } = change;
  const name = (all: number[]): string =>
    all.length > NAMED_MAX ? text.countSeats(count(all.length)) : (hall?.nameSeats(all) ?? "");
  // Others than the buyer and the server have a role and a name.
  const [role, ...subject] = causedBy.split(":");
  return [
    oldSeats.length ? `${name(oldSeats)} → ${name(seats)}` : name(seats),
    nameAllotment(performance, allotment),
    order && text.order(shorten(order)),
    amountMinor > 0n ? money(amountMinor, performance.currencyCode) : "",
    expireTime ? text.until(clock(expireTime, timeZone)) : "",
    type === Type.CHANNEL_CORRECTED ? nameChannel(change.channel) : "",
    reason,
    scan ? text.scannedBy(scan.byHand ? 0 : scan.scanner, scan.offlineVerdict > 0) : "",
    scan && type !== Type.CHECKED_IN && type !== Type.CHECKED_OUT ? nameOutcome(scan) : "",
    subject.length && role !== "scanner" && role !== "bff" ? text.by(shorten(subject.join(":"))) : "",
  ].filter(Boolean);
}

export function History({ date, ...subject }: Subject & { date: ShowingDate }): JSX.Element {
  const { name, venue } = date.performance;
  const query = useHistory(name, subject);
  const { data: hall } = useHall(venue);
  const [shown, setShown] = useState(SHOWN);
  const describe = (change: Change): JSX.Element => {
    const { id, type, changeTime, buyerId, seats, oldSeats } = change;
    const isOnlySubject = seats.length === 1 && seats[0] === subject.seat && !oldSeats.length;
    return (
      <li key={id} style={{ "--color": `var(--${COLORS[type] ?? "free"})` }}>
        <time>{instant(changeTime, date.timeZone)}</time>
        <p>
          <b class="dot">{CHANGES[Type[type]] ?? text.otherChange}</b>
          {buyerId && buyerId !== subject.buyerId && (
            <>
              {" "}
              · <BuyerLink performance={name} buyerId={buyerId} />
            </>
          )}
          <span>{listFacts(change, date, isOnlySubject ? undefined : hall).join(" · ")}</span>
        </p>
        <small title={text.journalEntry}>{count(Number.parseInt(shorten(id), 10))}</small>
      </li>
    );
  };
  return (
    <div class="history stack">
      <Loaded query={query}>
        {changes => (
          <>
            {changes.length > shown && <Button onPress={() => setShown(shown + SHOWN)}>{text.olderChanges}</Button>}
            {changes.length ? <ol>{changes.slice(-shown).map(describe)}</ol> : <p class="hint">{text.noChanges}</p>}
          </>
        )}
      </Loaded>
    </div>
  );
}

/** It reads the journal only while it is open. */
export function FoldedHistory({ title, ...props }: Subject & { title: string; date: ShowingDate }): JSX.Element {
  const [isOpen, setOpen] = useState(false);
  return (
    <details onToggle={event => setOpen(event.currentTarget.open)}>
      <summary>{title}</summary>
      {isOpen && <History {...props} />}
    </details>
  );
}
