// What a typed text finds in one date: orders, and the holds and waitlist places of a single buyer.

import type { Order } from "../../../api/earlybird/v1/orders_pb.js";
import type { Hold } from "../../../api/earlybird/v1/seating_pb.js";
import type { WaitlistEntry } from "../../../api/earlybird/v1/waitlist_pb.js";
import { api } from "../api/client";
import { unless } from "../api/problem";
import { searchOrders } from "../customers/matches";

export const MATCHES_MAX = 20;
/** A shorter number is that of an order, if there is one. A longer one may also be the end of a phone number. */
const PHONE_ENDING_DIGITS = 4;

export interface Found {
  /** The buyer whose id was typed, or who has all the orders; else empty. */
  buyerId: string;
  orders: Order[];
  holds: Hold[];
  waits: WaitlistEntry[];
}

const NOTHING: Found = { buyerId: "", orders: [], holds: [], waits: [] };

/** `parent` is the name of the performance, here and below. */
async function findBuyer(parent: string, buyerId: string): Promise<Found | null> {
  const [{ orders }, { holds }, { entries, groupEntries }] = await Promise.all([
    api.orders.listOrders({ parent, buyerId, pageSize: MATCHES_MAX, withNames: true }),
    api.seating.listHolds({ parent, buyerId }),
    api.waitlist.listWaitlistEntries({ parent, buyerId }),
  ]);
  const waits = [...groupEntries, ...entries];
  return orders.length + holds.length + waits.length ? { buyerId, orders, holds, waits } : null;
}

export async function find(parent: string, text: string): Promise<Found> {
  const [, word, number] = /^(order[s ]*\/?|주문|#)? *([1-9]\d{0,14})$/i.exec(text.normalize("NFKC")) ?? [];
  const [numbered, buyer] = await Promise.all([
    number ? unless(api.orders.getOrder({ name: `${parent}/orders/${number}` }), "ORDER_NOT_FOUND") : null,
    // A text that cannot be a buyer's id may still be a name.
    word ? null : unless(findBuyer(parent, text), "INVALID_FIELD"),
  ]);
  const isSettled = word || buyer || (numbered && number.length < PHONE_ENDING_DIGITS);
  const others = isSettled ? (buyer?.orders ?? []) : await searchOrders({ parent, text }, MATCHES_MAX);
  const orders = numbered && !others.some(({ name }) => name === numbered.name) ? [numbered, ...others] : others;
  const [buyerId, ...otherBuyers] = new Set([...(buyer ? [text] : []), ...orders.map(order => order.buyerId)]);
  const claims = buyer ?? (buyerId && !otherBuyers.length ? await findBuyer(parent, buyerId) : null);
  return { ...(claims ?? NOTHING), orders };
}
