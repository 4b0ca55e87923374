// The seats of an order with their prices, and its sums.

import type { JSX } from "preact";
import { type Order, Refund_State, type SeatCharge } from "../../../api/earlybird/v1/orders_pb.js";
import { joinFacts, money } from "../text/format";
import { words } from "./words";

interface Props {
  order: Order;
  nameSeats: (seats: number[]) => string;
  ticked: number[];
  /** With it, each seat that is left has a box to tick. */
  onTick?: (ticked: number[]) => void;
}

function nameFate({ resales, transferredSeats, refunds, actions }: Order, seat: number): string {
  const resale = resales.find(each => each.seat === seat);
  if (resale) return resale.resold ? words.resold : words.listed;
  if (actions?.lines.some(line => line.seat === seat && line.entered)) return words.entered;
  if (transferredSeats.includes(seat)) return words.transferred;
  return refunds.some(({ state, seats }) => state === Refund_State.COMPLETED && seats.includes(seat))
    ? words.refunded
    : "";
}

export function OrderLines({ order, nameSeats, ticked, onTick }: Props): JSX.Element {
  const sum = (amountMinor: bigint): string => money(amountMinor, order.currencyCode);
  const describe = (seat: number, charge?: SeatCharge): JSX.Element => {
    const name = nameSeats([seat]);
    const notes = [
      charge?.category,
      charge?.ticketType,
      !!charge?.feeMinor && words.withFee(sum(charge.feeMinor)),
      !!charge?.discountMinor && words.discounted(sum(charge.discountMinor)),
    ];
    const toggle = (): void =>
      onTick?.(ticked.includes(seat) ? ticked.filter(each => each !== seat) : [...ticked, seat]);
    return (
      <li key={seat}>
        {onTick && order.seatsLeft.includes(seat) && (
          <input type="checkbox" aria-label={name} checked={ticked.includes(seat)} onChange={toggle} />
        )}
        <p>
          {name} <b>{nameFate(order, seat)}</b>
          <span>{joinFacts(notes)}</span>
        </p>
        {charge && sum(charge.priceMinor + charge.feeMinor - charge.discountMinor)}
      </li>
    );
  };
  const sums: [string, bigint][] = [
    [words.refunded, order.refundedMinor],
    [words.feeKept, order.feesMinor],
    [words.owed, order.owedMinor],
  ];
  return (
    <ul class="rows order-lines">
      {order.seats.map((seat, index) => describe(seat, order.charges[index]))}
      <li>
        <b>{words.total}</b> <b>{sum(order.amountMinor)}</b>
      </li>
      {sums
        .filter(([, amount]) => amount > 0)
        .map(([label, amount]) => (
          <li key={label}>
            <p>{label}</p> {sum(amount)}
          </li>
        ))}
    </ul>
  );
}
