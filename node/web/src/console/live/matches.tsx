// What a typed text has found in one date.

import { useQuery } from "@tanstack/preact-query";
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { Hold_State } from "../../../api/earlybird/v1/seating_pb.js";
import type { ShowingDate } from "../api/queries";
import { OrderPanel } from "../orders/order-panel";
import { OrderBadge } from "../orders/order-state";
import { clock, count, shorten } from "../text/format";
import { Loaded } from "../ui/loaded";
import { addressOf } from "./address";
import { BuyerLink } from "./buyer-name";
import { type Found, find, MATCHES_MAX } from "./found";
import type { HallData } from "./hall-data";
import { History } from "./history";
import { text } from "./words";

/** Holds end, and places in line move up, while somebody looks at them. */
const REFRESH_MS = 2_000;

interface Props {
  date: ShowingDate;
  hall: HallData;
}

function Rows({ date, hall, holds, waits, orders }: Props & Omit<Found, "buyerId">): JSX.Element | null {
  if (!holds.length && !waits.length && !orders.length) return null;
  return (
    <ul class="rows">
      {holds.map(({ name, seats, state, offer, expireTime }) => (
        <li key={name}>
          <p>
            <b>{state === Hold_State.PAYING ? text.isPaying : offer ? text.isOffered : text.holds}</b>{" "}
            <span>{hall.nameSeats(seats)}</span>
          </p>
          {state !== Hold_State.PAYING && text.until(clock(expireTime, date.timeZone))}
        </li>
      ))}
      {waits.map(({ seat, position, category, count: size }) => (
        <li key={`${seat} ${category}`}>
          <p>
            <b>{text.waits(count(position))}</b> <span>{size ? `${size} × ${category}` : hall.nameSeats([seat])}</span>
          </p>
        </li>
      ))}
      {orders.map(order => (
        <li key={order.name}>
          <a href={`#${addressOf(date, { order: shorten(order.name) })}`}>
            <b dir="auto">{order.buyerName || order.bookingReference}</b>{" "}
            <span>
              {[text.order(shorten(order.name)), hall.nameSeats(order.seatsLeft)].filter(Boolean).join(" · ")}
            </span>
          </a>
          <OrderBadge order={order} />
        </li>
      ))}
    </ul>
  );
}

function BuyerHistory({ date, buyerId }: { date: ShowingDate; buyerId: string }): JSX.Element {
  const [isOpen, setOpen] = useState(false);
  return (
    <details onToggle={event => setOpen(event.currentTarget.open)}>
      <summary>{text.buyerHistory}</summary>
      {isOpen && <History date={date} buyerId={buyerId} />}
    </details>
  );
}

export function Matches({ date, hall, typed }: Props & { typed: string }): JSX.Element {
  const { name } = date.performance;
  const query = useQuery({
    queryKey: ["found-in-date", name, typed],
    queryFn: () => find(name, typed),
    refetchInterval: ({ state: { data } }) => !!(data?.holds.length || data?.waits.length) && REFRESH_MS,
    gcTime: 0,
  });
  return (
    <Loaded query={query}>
      {({ buyerId, orders, holds, waits }) => (
        <>
          {buyerId && (
            <p>
              {text.buyer}: <BuyerLink performance={name} buyerId={buyerId} />
            </p>
          )}
          {!buyerId && !orders.length && <p role="alert">{text.notFound(hall.names.name(0))}</p>}
          <Rows {...{ date, hall, holds, waits }} orders={orders.length > 1 ? orders : []} />
          {orders.length === 1 && <OrderPanel name={orders[0].name} date={date} />}
          {orders.length >= MATCHES_MAX && <p class="hint">{text.moreMatches}</p>}
          {/* A buyer who has nothing left still has a history. */}
          {(buyerId || !orders.length) && <BuyerHistory date={date} buyerId={buyerId || typed} />}
        </>
      )}
    </Loaded>
  );
}
