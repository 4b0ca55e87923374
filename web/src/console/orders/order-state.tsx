// What the state of an order means for staff.

import type { JSX } from "preact";
import {
  type Order,
  Order_State,
  type Refund,
  Refund_State,
  SalesChannel,
} from "../../../api/earlybird/v1/orders_pb.js";
import { Badge } from "../ui/page";
import { ORDER_STATES, words } from "./words";

const AT_COUNTER = [SalesChannel.BOX_OFFICE_CASH, SalesChannel.BOX_OFFICE_CARD];

/** Whether it goes on by itself. */
export const isPassing = ({ state }: Order): boolean =>
  [Order_State.PAYING, Order_State.REFUNDING, Order_State.AWAITING_DEPOSIT].includes(state);

export const isPaid = ({ state }: Order): boolean => [Order_State.PAID, Order_State.PARTIALLY_REFUNDED].includes(state);

/** The refund of a counter sale whose money has yet to be handed back. */
export const findOwedRefund = ({ channel, refunds }: Order): Refund | undefined =>
  AT_COUNTER.includes(channel) ? refunds.find(refund => refund.state === Refund_State.PENDING) : undefined;

export const needsRefundAccount = ({ refunds }: Order): boolean =>
  refunds.some(refund => refund.state === Refund_State.AWAITING_ACCOUNT);

/** An erasure puts an alias in the place of the buyer id. */
export const isErased = (buyerId: string): boolean => /^erased-[0-9a-f]{64}$/.test(buyerId);

export const performanceOf = (name: string): string => name.split("/").slice(0, 2).join("/");

export const nameOrderState = (order: Order): string | undefined =>
  needsRefundAccount(order) ? words.needsAccount : ORDER_STATES[Order_State[order.state]];

export function OrderBadge({ order }: { order: Order }): JSX.Element {
  const tone = isPassing(order) ? "amber" : isPaid(order) ? "good" : undefined;
  return <Badge tone={tone}>{nameOrderState(order)}</Badge>;
}
