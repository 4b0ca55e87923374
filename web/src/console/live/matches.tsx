// What a typed text has found in one date.

import { useQuery } from "@tanstack/preact-query";
import type { JSX } from "preact";
import { Hold_State } from "../../../api/earlybird/v1/seating_pb.js";
import type { ShowingDate } from "../api/queries";
import { OrderPanel } from "../orders/order-panel";
import { OrderBadge } from "../orders/order-state";
import { clock, count, shorten } from "../text/format";
import { Item } from "../ui/list";
import { Loaded } from "../ui/loaded";
import { addressOf } from "./address";
import { BuyerLink } from "./buyer-name";
import { type Found, find, MATCHES_MAX } from "./found";
import type { HallData } from "./hall-data";
import { FoldedHistory } from "./history";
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
        <Item
          key={name}
          title={state === Hold_State.PAYING ? text.isPaying : offer ? text.isOffered : text.holds}
          facts={[hall.nameSeats(seats)]}
        >
          {state !== Hold_State.PAYING && text.until(clock(expireTime, date.timeZone))}
        </Item>
      ))}
      {waits.map(({ seat, position, category, count: size }) => (
        <Item
          key={`${seat} ${category}`}
          title={text.waits(count(position))}
          facts={[size ? `${size} × ${category}` : hall.nameSeats([seat])]}
        />
      ))}
      {orders.map(order => (
        <Item
          key={order.name}
          href={`#${addressOf(date, { order: shorten(order.name) })}`}
          title={order.buyerName || order.bookingReference}
          facts={[text.order(shorten(order.name)), hall.nameSeats(order.seatsLeft)]}
        >
          <OrderBadge order={order} />
        </Item>
      ))}
    </ul>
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
          {(buyerId || !orders.length) && (
            <FoldedHistory title={text.buyerHistory} date={date} buyerId={buyerId || typed} />
          )}
        </>
      )}
    </Loaded>
  );
}
