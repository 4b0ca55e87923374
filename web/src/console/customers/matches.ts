// The people whom a text finds, over all dates.

import { type UseQueryResult, useQuery } from "@tanstack/preact-query";
import type { Contact } from "../../../api/earlybird/v1/contacts_pb.js";
import type { Order } from "../../../api/earlybird/v1/orders_pb.js";
import { toSearchKey } from "../../names";
import { api } from "../api/client";
import { readList } from "../api/reads";

export interface Match {
  /** The address of the customer's page. */
  path: string;
  name: string;
  details: string;
}

type OrderFilter = { parent?: string; text?: string; buyerId?: string };

export const ALL_DATES = "performances/-";

/** `hold` is that of the order which was looked for. */
export const customerPath = (buyerId: string, hold = ""): string =>
  `/customers/${encodeURIComponent(buyerId)}${hold && `?${new URLSearchParams({ hold })}`}`;

export const searchContacts = (text: string, pageSize: number, signal?: AbortSignal): Promise<Contact[]> =>
  readList(api.contacts.searchContacts, { text, pageSize }, "contacts", { wanted: pageSize, signal });

export function searchOrders(filter: OrderFilter, pageSize: number, signal?: AbortSignal): Promise<Order[]> {
  const request = { parent: ALL_DATES, ...filter, pageSize, withNames: true };
  return readList(api.orders.listOrders, request, "orders", { wanted: pageSize, signal });
}

function toMatch(buyerId: string, hold: string | undefined, labels: (string | undefined)[]): Match {
  const [name = buyerId, ...details] = labels.filter(Boolean);
  return { path: customerPath(buyerId, hold), name, details: details.join(" · ") };
}

/** Each guest and each sale at the counter has an id of its own, and a family may share an address. */
function isSamePerson(a: Contact, b: Contact): boolean {
  if (a.email.toLowerCase() !== b.email.toLowerCase()) return false;
  if (!a.email) return a.buyerId === b.buyerId && a.name === b.name;
  return a.buyerId === b.buyerId || toSearchKey(a.name) === toSearchKey(b.name);
}

function listPeople(contacts: Contact[], orders: Order[]): Match[] {
  const people = new Map<Contact | string, Match>();
  const sorted = contacts.toSorted((a, b) => Number(!!a.orderContact) - Number(!!b.orderContact));
  for (const contact of sorted.filter(each => each === sorted.find(other => isSamePerson(each, other)))) {
    const { buyerId, name, email, phone, orderContact } = contact;
    const own = orders.filter(order => order.buyerId === buyerId);
    const order = own.find(each => each.hold === orderContact) ?? (own.length === 1 ? own[0] : undefined);
    const labels = [name, email, phone, email ? "" : order?.bookingReference];
    people.set(contact, toMatch(buyerId, orderContact || order?.hold, labels));
  }
  // A buyer may have no contact, and an order is also found by the reference of its payment.
  for (const { buyerId, hold, buyerName, bookingReference } of orders) {
    if (people.has(buyerId) || contacts.some(contact => contact.buyerId === buyerId)) continue;
    people.set(buyerId, toMatch(buyerId, hold, [buyerName, bookingReference]));
  }
  return [...people.values()].sort((a, b) => a.name.localeCompare(b.name));
}

/** A regular has many contacts and orders, so more rows are read than people are shown. */
const ROWS_MAX = 100;

export const useMatches = (text: string): UseQueryResult<{ people: Match[]; isPartial: boolean }> =>
  useQuery({
    queryKey: ["customer-matches", text],
    queryFn: async ({ signal }) => {
      const [contacts, orders] = await Promise.all([
        searchContacts(text, ROWS_MAX, signal),
        searchOrders({ text }, ROWS_MAX, signal),
      ]);
      return { people: listPeople(contacts, orders), isPartial: Math.max(contacts.length, orders.length) >= ROWS_MAX };
    },
    enabled: text !== "",
    placeholderData: previous => (text ? previous : undefined),
  });
