// A customer's orders over all dates. The next ones are open.

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { Order_State } from "../../../api/earlybird/v1/orders_pb.js";
import { startOf } from "../api/queries";
import { OrderPanel, useOrder } from "../orders/order-panel";
import { OrderBadge } from "../orders/order-state";
import { words as orderWords } from "../orders/words";
import { LinkButton } from "../ui/button";
import { DateBadge, nameStart } from "../ui/date-page";
import { Section } from "../ui/page";
import { type DatedOrder, ORDERS_MAX } from "./customer";
import { words } from "./words";

/** Each open order reads from the node again and again. */
const OPEN_MAX = 4;
/** People also call during a show. */
const RUNNING_MS = 6 * 3_600_000;

function FreshBadge({ order }: DatedOrder): JSX.Element {
  return <OrderBadge order={useOrder(order.name).data ?? order} />;
}

function FoldedOrder({ order, date, startsOpen }: DatedOrder & { startsOpen: boolean }): JSX.Element {
  const [isOpen, setOpen] = useState(startsOpen);
  const link = (): JSX.Element => <LinkButton href={`#/${order.name}`}>{words.openOrder}</LinkButton>;
  return (
    <details class="customer-order" open={isOpen} onToggle={event => setOpen(event.currentTarget.open)}>
      <summary>
        {date.performance.displayName}{" "}
        {isOpen ? <FreshBadge order={order} date={date} /> : <OrderBadge order={order} />}{" "}
        <DateBadge performance={date.performance} />{" "}
        <span class="hint">
          {[nameStart(date), order.bookingReference, orderWords.seats(order.seats.length)].join(" · ")}
        </span>
      </summary>
      {isOpen && <OrderPanel name={order.name} date={date} extra={link} isHeadless />}
    </details>
  );
}

/** The order of `hold` was looked for, so it is open too. Other declined payments come last. */
export function CustomerOrders({ orders, hold }: { orders: DatedOrder[]; hold: string }): JSX.Element {
  const byStart = orders.toSorted((a, b) => startOf(a.date) - startOf(b.date));
  const real = byStart.filter(({ order }) => order.state !== Order_State.DECLINED);
  const upcoming = real.filter(each => startOf(each.date) > Date.now() - RUNNING_MS);
  const next = upcoming.slice(0, OPEN_MAX);
  const wanted = [...real, ...byStart].find(each => each.order.hold === hold);
  const opened = wanted && !next.includes(wanted) ? [wanted, ...next] : next;
  const sorted = [...new Set([...opened, ...upcoming, ...real.toReversed(), ...byStart.toReversed()])];
  return (
    <Section title={orderWords.orders}>
      <div>
        {sorted.map(each => (
          <FoldedOrder key={each.order.name} {...each} startsOpen={opened.includes(each) || orders.length === 1} />
        ))}
        {!orders.length && <p class="empty">{orderWords.noOrders}</p>}
      </div>
      {orders.length >= ORDERS_MAX && <p class="hint">{words.newestOnly(orders.length)}</p>}
    </Section>
  );
}
