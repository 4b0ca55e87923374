// Selected seats: their states, blocking them, and of a single seat who has it, who waits for it and its history.

import { useQuery } from "@tanstack/preact-query";
import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import { type Change, Change_Type as Type } from "../../../api/earlybird/v1/changes_pb.js";
import { SeatState } from "../../seat-state";
import { api } from "../api/client";
import { unless } from "../api/problem";
import type { ShowingDate } from "../api/queries";
import { count, money, shorten } from "../text/format";
import { Action } from "../ui/action";
import { LinkButton } from "../ui/button";
import { Figure } from "../ui/page";
import { ALLOTTED, STATES } from "../ui/seat-states";
import { addressOf } from "./address";
import { BuyerLink } from "./buyer-name";
import { History, useHistory } from "./history";
import { type LiveSale, useSeatChanges } from "./live-sale";
import { text } from "./words";

const WAITERS_SHOWN = 10;
/** The changes that give a seat to a buyer, or to nobody. The API has no other way from a seat to its buyer. */
const HANDOVERS = [Type.HELD, Type.OFFERED, Type.PAYING, Type.PAID, Type.EXCHANGED, Type.LISTING_ENDED, Type.RESTING];
const TAKEN: number[] = [SeatState.HELD, SeatState.PAYING, SeatState.SOLD];

interface Props {
  date: ShowingDate;
  live: LiveSale;
}

function Waitlist({
  performance,
  seat,
  changes,
}: {
  performance: string;
  seat: number;
  changes: Change[];
}): JSX.Element | null {
  const waiters = new Set<string>();
  for (const { type, buyerId } of changes) {
    if (type === Type.WAITING) waiters.add(buyerId);
    if (type === Type.LEFT || type === Type.OFFERED) waiters.delete(buyerId);
  }
  const first = [...waiters].slice(0, WAITERS_SHOWN);
  // The history names who may wait, and the node says who does.
  const { data: entries } = useQuery({
    queryKey: ["seat-waitlist", performance, seat, first],
    queryFn: async () => {
      const calls = first.map(buyerId =>
        unless(api.waitlist.getWaitlistEntry({ performance, seat, buyerId }), "NOT_WAITING"),
      );
      return (await Promise.all(calls)).filter(entry => entry !== null);
    },
    placeholderData: previous => previous,
  });
  if (!entries?.length) return null;
  return (
    <section class="live-waiters stack" aria-label={text.waitlist}>
      <h3>{text.waitlist}</h3>
      <ul>
        {entries.map(({ buyerId, position }) => (
          <li key={buyerId}>
            {count(position)}. <BuyerLink performance={performance} buyerId={buyerId} />
          </li>
        ))}
        {waiters.size > first.length && <li class="hint">{text.moreWaiting(count(waiters.size - first.length))}</li>}
      </ul>
    </section>
  );
}

function BlockActions({ date, live, seats }: Props & { seats: number[] }): JSX.Element {
  const performance = date.performance.name;
  const inState = (state: number): number[] => seats.filter(seat => live.sale.states[seat] === state);
  const [free, blocked] = [inState(SeatState.FREE), inState(SeatState.BLOCKED)];
  const change = (method: "blockSeats" | "unblockSeats", some: number[]): JSX.Element => (
    <Action
      label={text[method === "blockSeats" ? "block" : "unblock"](some.length, seats.length)}
      run={async requestId => {
        const request = { performance, seats: some, requestId };
        await (method === "blockSeats" ? api.admin.blockSeats(request) : api.admin.unblockSeats(request));
        await live.readAllotments();
      }}
    />
  );
  // The first button keeps its place, and with it the focus and its error, when it turns into its opposite.
  return (
    <div class="acts">
      {free.length > 0 ? change("blockSeats", free) : blocked.length > 0 && change("unblockSeats", blocked)}
      {free.length > 0 && blocked.length > 0 && change("unblockSeats", blocked)}
    </div>
  );
}

export function OneSeat({ date, live, seat }: Props & { seat: number }): JSX.Element {
  const { name, bookingFeeMinor, currencyCode, cancellation } = date.performance;
  const { sale } = live;
  useSeatChanges(live, [seat]);
  const state = live.stateOf(seat);
  const changedAt = useMemo(Date.now, [state]);
  const { data: changes = [], dataUpdatedAt } = useHistory(name, { seat }, changedAt);
  const holder =
    TAKEN.includes(state) && dataUpdatedAt >= changedAt
      ? changes.findLast(({ type, seats }) => HANDOVERS.includes(type) && seats.includes(seat))
      : undefined;
  return (
    <>
      <dl class="live-facts">
        <Figure name={text.status}>
          {(state === ALLOTTED && sale.allotmentOf(seat)?.displayName) ||
            STATES.find(each => each.state === state)?.name}
        </Figure>
        <Figure name={text.listPrice}>
          {money(sale.amountOf(seat) - Number(bookingFeeMinor), currencyCode)} ·{" "}
          {sale.hall.categories[sale.hall.category[seat]]}
        </Figure>
        {holder?.buyerId && (
          <Figure name={text.buyer}>
            <BuyerLink performance={name} buyerId={holder.buyerId} />
          </Figure>
        )}
      </dl>
      {holder?.order && (
        <LinkButton href={`#${addressOf(date, { order: shorten(holder.order), seat: String(seat) })}`}>
          {text.openOrder(shorten(holder.order))}
        </LinkButton>
      )}
      {!cancellation && <BlockActions date={date} live={live} seats={[seat]} />}
      <Waitlist performance={name} seat={seat} changes={changes} />
      <h3>{text.seatHistory}</h3>
      <History date={date} seat={seat} />
    </>
  );
}

export function SeveralSeats({ date, live, seats }: Props & { seats: number[] }): JSX.Element {
  useSeatChanges(live, seats);
  const facts = STATES.flatMap(({ state, name }) => {
    const some = seats.filter(seat => live.stateOf(seat) === state).length;
    return some ? text.inState(count(some), name) : [];
  });
  return (
    <>
      <p>{facts.join(", ")}</p>
      {!date.performance.cancellation && <BlockActions date={date} live={live} seats={seats} />}
    </>
  );
}
