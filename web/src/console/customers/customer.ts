// What is known of one customer. The node knows buyer ids, of which a person may have several.

import { type UseQueryResult, useQuery } from "@tanstack/preact-query";
import type { BuyerClaims, Contact } from "../../../api/earlybird/v1/contacts_pb.js";
import type { Order } from "../../../api/earlybird/v1/orders_pb.js";
import { api } from "../api/client";
import { unless } from "../api/problem";
import { fetchDate, findContact, type ShowingDate } from "../api/queries";
import { type Details, pickDetails } from "../orders/order-contact";
import { performanceOf } from "../orders/order-state";
import { searchContacts, searchOrders } from "./matches";
import { words } from "./words";

export const ORDERS_MAX = 200;

export interface Person {
  buyerId: string;
  /** Their name, or else their address or a booking reference. */
  title: string;
  details: Details;
  /** Null for most guests and sales at the counter, whose details are those of an order. */
  contact: Contact | null;
  /** The newest first. */
  orders: Order[];
  claims: BuyerClaims;
  /** Set if the order that was looked for has another name and address than the account, as a gift has. */
  recipient?: Details;
}

export interface DatedOrder {
  order: Order;
  date: ShowingDate;
}

/** Several people may have bought in one browser, so the order of `hold` names the person before any other. */
export async function readPerson(buyerId: string, hold = ""): Promise<Person> {
  const [contact, orders, claims] = await Promise.all([
    findContact(buyerId),
    searchOrders({ buyerId }, ORDERS_MAX),
    api.contacts.listBuyerClaims({ buyerId }),
  ]);
  const order = orders.find(each => each.hold === hold) ?? orders.at(0);
  const [received, wait] = [claims.receivedTickets.at(0), claims.waitlistEntries.at(0) ?? claims.groupEntries.at(0)];
  const own = order ?? claims.holds.at(0);
  const request = own ? { name: own.name } : { name: received?.order ?? wait?.performance, buyerId };
  const found =
    (!contact || order?.hold === hold) && request.name
      ? await unless(api.orderContacts.getOrderContact(request), "HOLD_NOT_FOUND", "TICKET_NOT_FOUND")
      : null;
  const details = pickDetails(contact ?? found?.payerDetails ?? found?.details);
  const title = details.name || details.email || order?.bookingReference || words.unnamed;
  const onOrder = pickDetails(found?.details);
  const differs = (field: keyof Details): boolean => onOrder[field].toLowerCase() !== details[field].toLowerCase();
  const isGift = !!found?.payerDetails || (differs("name") && differs("email"));
  const recipient = found && isGift && order?.hold === hold ? onOrder : undefined;
  return { buyerId, title, details, contact, orders, claims, recipient };
}

/** The orders with the person's address under other ids. A search also finds longer addresses, so the contacts decide. */
async function readOtherOrders({ buyerId, details: { email } }: Person): Promise<Order[]> {
  if (!email) return [];
  const [contacts, orders] = await Promise.all([
    searchContacts(email, ORDERS_MAX),
    searchOrders({ text: email }, ORDERS_MAX),
  ]);
  const ids = contacts
    .filter(contact => contact.email.toLowerCase() === email.toLowerCase())
    .map(contact => contact.buyerId);
  return orders.filter(order => order.buyerId !== buyerId && ids.includes(order.buyerId));
}

export const useCustomer = (buyerId: string, hold: string): UseQueryResult<{ person: Person; orders: DatedOrder[] }> =>
  useQuery({
    queryKey: ["customer", buyerId, hold],
    queryFn: async ({ client, queryKey }) => {
      const person = await readPerson(buyerId, hold);
      // An order whose address was just corrected stays on the page.
      const shown = client.getQueryData<{ orders: DatedOrder[] }>(queryKey)?.orders.map(each => each.order) ?? [];
      const all = [
        ...shown.filter(order => order.buyerId !== buyerId),
        ...person.orders,
        ...(await readOtherOrders(person)),
      ];
      const orders = [...new Map(all.map(order => [order.name, order])).values()];
      return {
        person,
        orders: await Promise.all(
          orders.map(async order => ({ order, date: await fetchDate(performanceOf(order.name)) })),
        ),
      };
    },
    gcTime: 0,
  });
