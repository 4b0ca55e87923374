// The orders of one date, newest first.

import { useInfiniteQuery } from "@tanstack/preact-query";
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { type Order, SalesChannel } from "../../../api/earlybird/v1/orders_pb.js";
import { api } from "../api/client";
import type { ShowingDate } from "../api/queries";
import { clock, joinFacts, money, nameChannel } from "../text/format";
import { Button } from "../ui/button";
import { Options } from "../ui/fields";
import { Loaded } from "../ui/loaded";
import { Status } from "../ui/notices";
import { FilterField } from "../ui/search";
import { OrderBadge } from "./order-state";
import { TEXT_CHARS_MAX, useSearchText } from "./search-text";
import { words } from "./words";
import "./orders.css";

const PAGE_SIZE = 20;
const REFRESH_MS = 5_000;
const CHANNELS = [
  SalesChannel.ONLINE,
  SalesChannel.BOX_OFFICE_CASH,
  SalesChannel.BOX_OFFICE_CARD,
  SalesChannel.COMPLIMENTARY,
];

export function OrderList({ date, onOpen }: { date: ShowingDate; onOpen: (order: Order) => void }): JSX.Element {
  const [[typed, setTyped], [channel, setChannel]] = [useState(""), useState("")];
  const filter = {
    parent: date.performance.name,
    text: useSearchText(typed),
    channels: channel ? [Number(channel)] : [],
  };
  const query = useInfiniteQuery({
    queryKey: ["orders-of-date", filter],
    queryFn: ({ pageParam }) =>
      api.orders.listOrders({ ...filter, pageSize: PAGE_SIZE, pageToken: pageParam, withNames: true }),
    initialPageParam: "",
    getNextPageParam: page => page.nextPageToken || undefined,
    select: ({ pages }) => pages.flatMap(page => page.orders),
    placeholderData: previous => previous,
    refetchInterval: REFRESH_MS,
  });
  const describe = (order: Order): JSX.Element => (
    <li key={order.name}>
      <p>
        <Button kind="quiet" dir="auto" onPress={() => onOpen(order)}>
          {order.buyerName || order.bookingReference}
        </Button>
        <span>
          {joinFacts([
            order.buyerName && order.bookingReference,
            words.seats(order.seats.length),
            clock(order.createTime, date.timeZone),
            nameChannel(order.channel),
          ])}
        </span>
      </p>
      <OrderBadge order={order} />
      <b class="number">{money(order.amountMinor, order.currencyCode)}</b>
    </li>
  );
  return (
    <div class="stack order-list">
      <div class="acts">
        <FilterField
          type="text"
          label={words.search}
          maxLength={TEXT_CHARS_MAX}
          autocomplete="off"
          value={typed}
          onText={setTyped}
        />
        <select aria-label={words.channel} value={channel} onChange={event => setChannel(event.currentTarget.value)}>
          <option value="">{words.allChannels}</option>
          <Options options={CHANNELS.map(each => [String(each), nameChannel(each)])} />
        </select>
      </div>
      <Loaded query={query}>
        {orders =>
          orders.length ? (
            <ul class="rows" aria-label={words.orders}>
              {orders.map(describe)}
            </ul>
          ) : (
            <Status class="empty">{filter.text || channel ? words.noMatches : words.noOrders}</Status>
          )
        }
      </Loaded>
      {query.hasNextPage && <Button onPress={() => void query.fetchNextPage()}>{words.older}</Button>}
    </div>
  );
}
