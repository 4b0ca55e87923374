// Finds valid tickets by seat or order number, or by the node's search for orders.

import type { Contact } from "../../../api/earlybird/v1/contacts_pb.js";
import type { IssuedTicket } from "../../../api/earlybird/v1/tickets_pb.js";
import { api } from "../api/client";
import { unless } from "../api/problem";
import type { Door } from "./door";

/** The largest page of `ListTickets`. */
export const TICKETS_PAGE = 5_000;
const PHONE_ENDING_DIGITS = 4;
const TICKETS_MAX = 100;
const ORDERS_MAX = 20;
const LISTED = { withoutCodes: true, withNames: true };

export interface Matches {
  /** Without codes. */
  tickets: IssuedTicket[];
  hasMore: boolean;
}

/** Prefers exact matches. Without one, the text may be a part of a name, an address, a phone number, a buyer id or a reference. */
export async function findTickets(door: Door, typed: string): Promise<Matches> {
  const parent = door.performance.name;
  const [, word, number] = /^(order[s ]*\/?|주문|#)? *([1-9]\d{0,8})$/i.exec(typed.normalize("NFKC")) ?? [];
  const all = (tickets: IssuedTicket[]): Matches => ({ tickets, hasMore: false });
  // A number may be an order, a buyer id and a reference at once.
  const exact = merge(
    await Promise.all([
      findOfSeats(door, door.names.find(typed)).then(all),
      number ? readOrder(`${parent}/orders/${number}`).then(all) : all([]),
      api.tickets.listTickets({ parent, buyerId: typed, ...LISTED }).then(({ tickets }) => all(tickets)),
      findOfOrders(door, { reference: typed }),
    ]),
  );
  // The last four digits of a phone number may also be the number of another buyer's order.
  const isSettled = word || (exact.tickets.length > 0 && (number ?? "").length < PHONE_ENDING_DIGITS);
  return isSettled
    ? exact
    : merge([exact, ...(await Promise.all([findOfOrders(door, { text: typed }), findOfRecipients(door, typed)]))]);
}

/** The valid tickets of an order, without codes. None if there is no such order. */
const readOrder = async (order: string): Promise<IssuedTicket[]> =>
  (await unless(api.tickets.listTickets({ parent: order, ...LISTED }), "ORDER_NOT_FOUND"))?.tickets ?? [];

function merge(parts: Matches[]): Matches {
  const tickets = [...new Map(parts.flatMap(part => part.tickets).map(ticket => [ticket.seat, ticket])).values()];
  return {
    tickets: tickets.slice(0, TICKETS_MAX),
    hasMore: tickets.length > TICKETS_MAX || parts.some(part => part.hasMore),
  };
}

async function findOfOrders(door: Door, filter: { reference: string } | { text: string }): Promise<Matches> {
  const { orders, nextPageToken } = await api.orders.listOrders({
    parent: door.performance.name,
    pageSize: ORDERS_MAX,
    ...filter,
  });
  return {
    tickets: (await Promise.all(orders.map(({ name }) => readOrder(name)))).flat(),
    hasMore: nextPageToken !== "",
  };
}

/** The recipient of a transfer has a contact, but no order. */
async function findOfRecipients({ performance }: Door, text: string): Promise<Matches> {
  if (!performance.transferPolicy) return { tickets: [], hasMore: false };
  const { contacts, nextPageToken } = await api.contacts.searchContacts({ text, pageSize: ORDERS_MAX });
  const pages = await Promise.all(contacts.map(contact => readReceived(performance.name, contact)));
  return { tickets: pages.flat(), hasMore: nextPageToken !== "" };
}

/** The contact of one order, such as a gift, does not stand for its buyer's other tickets. */
async function readReceived(parent: string, { buyerId, orderContact }: Contact): Promise<IssuedTicket[]> {
  const { tickets } = await api.tickets.listTickets({ parent, buyerId, ...LISTED });
  const received = tickets.filter(ticket => ticket.transferred);
  if (!orderContact) return received;
  const orders = await Promise.all(received.map(({ order }) => api.orders.getOrder({ name: order })));
  return received.filter((_, index) => orders[index].hold === orderContact);
}

/** `ListTickets` is sorted by seat, so reading stops after the last wanted one. */
async function findOfSeats({ performance }: Door, seats: number[]): Promise<IssuedTicket[]> {
  const wanted = new Set(seats);
  const last = seats.reduce((a, b) => Math.max(a, b), -1);
  const found: IssuedTicket[] = [];
  for (let pageToken = "", isDone = !seats.length; !isDone;) {
    const { tickets, nextPageToken } = await api.tickets.listTickets({
      parent: performance.name,
      pageSize: TICKETS_PAGE,
      pageToken,
      ...LISTED,
    });
    found.push(...tickets.filter(({ seat }) => wanted.has(seat)));
    pageToken = nextPageToken;
    isDone = !pageToken || found.length > TICKETS_MAX || (tickets.at(-1)?.seat ?? -1) >= last;
  }
  return found;
}
