// The box office of one date: left the hall, right the counter, reservations, orders, allotments and takings.

import "./box-office.css";
import type { JSX } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import type { Order } from "../../../api/earlybird/v1/orders_pb.js";
import { caller } from "../api/caller";
import type { ShowingDate } from "../api/queries";
import { navigate, type PageProps } from "../frame/route";
import { HallMap } from "../live/hall-map";
import { type LiveSale, useLiveSale } from "../live/live-sale";
import { byPrice } from "../live/looks";
import { OrderList } from "../orders/order-list";
import { OrderPanel } from "../orders/order-panel";
import { isPaid } from "../orders/order-state";
import { shorten } from "../text/format";
import { Button, CloseButton } from "../ui/button";
import { DatePage } from "../ui/date-page";
import { Loaded } from "../ui/loaded";
import { Allotments } from "./allotments";
import { pressSeat, readAllotment } from "./choice";
import { CounterPanel } from "./counter";
import { type Counter, useCounter } from "./counter-state";
import { focusMain } from "./focus";
import { Reservations } from "./reservations";
import { Takings } from "./takings";
import { words } from "./words";

const addressOf = ({ performance }: ShowingDate): string => `/${performance.name}/box-office`;

function OpenOrder({ counter, number }: { counter: Counter; number: string }): JSX.Element {
  const { date } = counter;
  const root = useRef<HTMLElement>(null);
  useEffect(() => root.current?.focus(), []);
  const close = (): void => {
    navigate(addressOf(date));
    focusMain();
  };
  const offerExchange = (order: Order): JSX.Element | false =>
    isPaid(order) &&
    !date.performance.cancellation && (
      <Button onPress={() => counter.beginExchange(order) && navigate(addressOf(date))}>{words.exchange}</Button>
    );
  return (
    <section class="counter-order" aria-label={words.order} tabIndex={-1} ref={root}>
      <CloseButton aria-label={words.close} onPress={close} />
      <OrderPanel name={`${date.performance.name}/orders/${number}`} date={date} extra={offerExchange} />
    </section>
  );
}

function Orders({ date }: { date: ShowingDate }): JSX.Element {
  const [isOpen, setOpen] = useState(false);
  return (
    <details class="counter-orders" onToggle={event => setOpen(event.currentTarget.open)}>
      <summary class="caption">{words.orders}</summary>
      {isOpen && (
        <OrderList date={date} onOpen={order => navigate(`${addressOf(date)}?order=${shorten(order.name)}`)} />
      )}
    </details>
  );
}

function BoxOffice({ date, live, order }: { date: ShowingDate; live: LiveSale; order: string | null }): JSX.Element {
  const counter = useCounter(date, live);
  const { step, chosen } = counter.form.values;
  const { performance } = date;
  const isOpen = !performance.cancellation && !performance.draft;
  return (
    <div class="hall-page">
      <HallMap
        live={live}
        look={byPrice(step.is === "exchange" ? null : readAllotment(counter))}
        selected={step.is === "pay" ? step.seats : chosen}
        onPress={seat => isOpen && pressSeat(counter, seat)}
      />
      <div class="hall-side">
        {order && <OpenOrder key={order} counter={counter} number={order} />}
        <CounterPanel counter={counter} />
        <Reservations counter={counter} />
        <Orders date={date} />
        {counter.allotments.length > 0 && <Allotments date={date} allotments={counter.allotments} />}
        {caller.isAdmin && <Takings performance={performance} />}
      </div>
    </div>
  );
}

export function BoxOfficePage({ params: { id }, query }: PageProps): JSX.Element {
  const sale = useLiveSale(`performances/${id}`);
  return (
    <DatePage id={id} tab="/box-office" width="full">
      {date => <Loaded query={sale}>{live => <BoxOffice date={date} live={live} order={query.get("order")} />}</Loaded>}
    </DatePage>
  );
}
