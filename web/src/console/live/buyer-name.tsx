// A buyer by name, where the API gives only an id.

import { useQuery } from "@tanstack/preact-query";
import type { JSX } from "preact";
import { api } from "../api/client";
import { findContact } from "../api/queries";
import { text } from "./words";

/** The shop and the counter make such ids. Those of another frontend may be what its staff know people by. */
const MADE_ID = /^(buyer|counter|guest)-[0-9a-z-]{8,}$/;

async function readName(parent: string, buyerId: string): Promise<string> {
  const [order] = (await api.orders.listOrders({ parent, buyerId, pageSize: 1, withNames: true })).orders;
  if (order?.buyerName) return order.buyerName;
  const contact = await findContact(buyerId);
  return contact?.name || contact?.email || (MADE_ID.test(buyerId) ? order?.bookingReference || text.unnamed : buyerId);
}

/** Links to the customer's page. */
export function BuyerLink({ performance, buyerId }: { performance: string; buyerId: string }): JSX.Element {
  const { data, isError } = useQuery({
    queryKey: ["buyer-name", performance, buyerId],
    queryFn: () => readName(performance, buyerId),
    staleTime: 60_000,
  });
  return <a href={`#/customers/${encodeURIComponent(buyerId)}`}>{data ?? (isError ? text.unnamed : "…")}</a>;
}
