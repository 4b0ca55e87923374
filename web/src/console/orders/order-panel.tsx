// One order: its seats and money, its address and mail, and what the caller may do about them.

import { type UseQueryResult, useQuery } from "@tanstack/preact-query";
import type { ComponentChildren, JSX } from "preact";
import { useState } from "preact/hooks";
import type { Order } from "../../../api/earlybird/v1/orders_pb.js";
import { caller } from "../api/caller";
import { api } from "../api/client";
import type { ShowingDate } from "../api/queries";
import { customerPath } from "../customers/matches";
import { PrintTickets } from "../door/ticket-sheet";
import { useHall } from "../live/hall-data";
import { FoldedHistory } from "../live/history";
import { day, joinFacts, nameChannel } from "../text/format";
import { REASONS } from "../text/reasons";
import { Loaded } from "../ui/loaded";
import { CorrectChannel } from "./correct-channel";
import { OpenMoney, OpenMoneyActions } from "./open-money";
import { OrderAddress, useOrderContact } from "./order-contact";
import { OrderLines } from "./order-lines";
import { OrderMail } from "./order-mail";
import { isErased, isPaid, isPassing, OrderBadge } from "./order-state";
import { RefundAction } from "./refund";
import { words } from "./words";
import "./orders.css";

const PASSING_REFRESH_MS = 2_000;
const REFRESH_MS = 10_000;

interface Props {
  /** `performances/{performance}/orders/{order}`. */
  name: string;
  date: ShowingDate;
  /** Further buttons. */
  extra?: (order: Order) => ComponentChildren;
  /** The seats that are ticked for a refund at first. */
  seats?: number[];
  /** On the customer's page, which already names the order and its state. */
  isHeadless?: boolean;
}

export const useOrder = (name: string): UseQueryResult<Order> =>
  useQuery({
    queryKey: ["order-with-actions", name],
    queryFn: () => api.orders.getOrder({ name, withActions: true }),
    refetchInterval: ({ state }) => (state.data && isPassing(state.data) ? PASSING_REFRESH_MS : REFRESH_MS),
  });

/** What the customer could do in the shop. The terms do not bind an administrator. */
function describeTerms({ actions, seatsLeft }: Order, timeZone: string): string {
  const refunds = actions?.lines.filter(line => seatsLeft.includes(line.seat)).map(line => line.refund) ?? [];
  const refund = refunds.find(each => each?.allowed) ?? refunds[0];
  if (refund?.allowed)
    return refund.closeTime ? words.mayRefundUntil(day(refund.closeTime, timeZone)) : words.mayRefund;
  const cause = REASONS[refund?.reason ?? ""];
  return cause ? words.mayNotRefund(cause) : "";
}

function SeatsAndMoney({
  order,
  date,
  extra,
  seats = [],
  nameSeats,
}: Props & { order: Order; nameSeats: (seats: number[]) => string }): JSX.Element {
  const [wanted, setWanted] = useState(seats);
  const ticked = wanted.filter(seat => order.seatsLeft.includes(seat));
  const hasTickets = isPaid(order) && order.seatsLeft.length > 0;
  const mayRefund = caller.isAdmin && hasTickets;
  const mayTick = mayRefund && order.seatsLeft.length > 1;
  return (
    <div class="stack">
      <OrderLines {...{ order, nameSeats, ticked }} onTick={mayTick ? setWanted : undefined} />
      <OpenMoney order={order} date={date} />
      {hasTickets && (
        <p class="hint">
          {describeTerms(order, date.timeZone)} {mayTick && words.tickSeats}
        </p>
      )}
      <div class="acts">
        {hasTickets && <PrintTickets order={order.name} />}
        {extra?.(order)}
        <OpenMoneyActions order={order} />
        {mayRefund && <RefundAction {...{ order, date, nameSeats }} seats={ticked} />}
        {mayRefund && order.actions?.lines.some(line => line.refund?.allowed) && (
          <RefundAction {...{ order, date, nameSeats }} seats={ticked} isByTerms />
        )}
        {hasTickets && <CorrectChannel order={order} />}
      </div>
    </div>
  );
}

export function OrderPanel(props: Props): JSX.Element {
  const { name, date, isHeadless } = props;
  const [{ data: order, error }, contact, hall] = [
    useOrder(name),
    useOrderContact(name),
    useHall(date.performance.venue),
  ];
  // The heading waits for the contact, so that it does not change from the reference to the name.
  const data = order && hall.data && !contact.isPending ? { order, nameSeats: hall.data.nameSeats } : undefined;
  const person = contact.data?.details?.name;
  return (
    <div class="stack order-panel" key={name}>
      <Loaded query={{ data, error: error ?? hall.error }}>
        {({ order, nameSeats }) => (
          <>
            <div>
              {!isHeadless && (
                <div class="acts">
                  <h2 dir="auto">{person || order.bookingReference}</h2>
                  <OrderBadge order={order} />
                </div>
              )}
              <p class="hint">
                {joinFacts([
                  isHeadless ? person : person && order.bookingReference,
                  words.ordered(day(order.createTime, date.timeZone)),
                  nameChannel(order.channel),
                  order.reference,
                  order.note,
                ])}
              </p>
            </div>
            <div class="order-parts">
              <SeatsAndMoney key={props.seats?.join()} {...props} order={order} nameSeats={nameSeats} />
              <div class="stack">
                {!isErased(order.buyerId) && (
                  <Loaded query={contact}>
                    {contact => (
                      <>
                        <OrderAddress order={order} contact={contact} />
                        {caller.isAdmin && <OrderMail order={order} date={date} contact={contact} />}
                      </>
                    )}
                  </Loaded>
                )}
                {!isHeadless && (
                  <p>
                    {isErased(order.buyerId) ? (
                      words.erased
                    ) : (
                      <a href={`#${customerPath(order.buyerId, order.hold)}`}>{words.customer}</a>
                    )}
                  </p>
                )}
                {caller.isAdmin && <FoldedHistory title={words.history} date={date} order={name} />}
              </div>
            </div>
          </>
        )}
      </Loaded>
    </div>
  );
}
