// The field that finds within one date, and what is open beside the hall: seats, matches, an order or all orders.

import type { JSX } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import type { ShowingDate } from "../api/queries";
import { navigate } from "../frame/route";
import { OrderList } from "../orders/order-list";
import { OrderPanel } from "../orders/order-panel";
import { shorten } from "../text/format";
import { CloseButton } from "../ui/button";
import { SearchForm } from "../ui/search";
import { addressOf } from "./address";
import type { LiveSale } from "./live-sale";
import { Matches } from "./matches";
import { OneSeat, SeveralSeats } from "./seats";
import { text } from "./words";

export function Finder({ date, typed }: { date: ShowingDate; typed: string }): JSX.Element {
  const find = (wanted: string): void => navigate(addressOf(date, wanted ? { text: wanted } : undefined));
  return (
    <SearchForm formClass="live-finder" type="search" spellcheck={false} label={text.find} text={typed} onFind={find} />
  );
}

interface Props {
  date: ShowingDate;
  live: LiveSale;
  seats: number[];
  query: URLSearchParams;
}

function describe({ date, live, seats, query }: Props): [title: string, content: JSX.Element] {
  const [order, typed] = [query.get("order"), query.get("text")];
  if (order)
    return [text.order(order), <OrderPanel name={`${date.performance.name}/orders/${order}`} {...{ date, seats }} />];
  if (seats.length === 1) return [live.hallData.nameSeats(seats), <OneSeat {...{ date, live }} seat={seats[0]} />];
  if (seats.length) return [live.hallData.nameSeats(seats), <SeveralSeats {...{ date, live, seats }} />];
  if (typed) return [text.results(typed), <Matches {...{ date, typed }} hall={live.hallData} />];
  return [
    text.orders,
    <OrderList date={date} onOpen={({ name }) => navigate(addressOf(date, { order: shorten(name) }))} />,
  ];
}

export function Desk(props: Props): JSX.Element {
  const root = useRef<HTMLElement>(null);
  // The pressed link is gone, and on a phone this part is below the map.
  useLayoutEffect(() => root.current?.focus(), []);
  const close = (): void => {
    root.current?.parentElement?.querySelector<HTMLElement>("a.button")?.focus();
    navigate(addressOf(props.date));
  };
  const [title, content] = describe(props);
  return (
    <section class="part live-desk" aria-label={title} tabIndex={-1} ref={root}>
      <div class="part-head">
        <h2>{title}</h2>
        <CloseButton aria-label={text.close} onPress={close} />
      </div>
      {content}
    </section>
  );
}
