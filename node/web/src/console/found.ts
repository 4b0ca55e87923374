// What buyers have of a performance: their orders, their holds, and their places in line.

import type { Order } from "../../api/earlybird/v1/orders_pb.js";
import type { Hold } from "../../api/earlybird/v1/seating_pb.js";
import type { WaitlistEntry } from "../../api/earlybird/v1/waitlist_pb.js";
import { explain, readPages } from "../element/api";
import type { ConsoleApi } from "./api";
import { caller } from "./caller";

/** Orders are looked through for the one of a seat, newest first, in pages of the largest size. */
const PAGES_MAX = 100;
const PAGE = 1000;
/** A search shows so many orders at most. */
export const MATCHES_MAX = 20;

export interface Found {
  orders: Order[];
  holds: Hold[];
  waits: WaitlistEntry[];
}

export const NOTHING: Found = { orders: [], holds: [], waits: [] };

export const isEmpty = ({ orders, holds, waits }: Found): boolean => !orders.length && !holds.length && !waits.length;

/** All that a buyer has. `parent` is the name of the performance, here and below. */
export async function findBuyer(api: ConsoleApi, parent: string, buyerId: string): Promise<Found> {
  const [{ orders }, { holds }, { entries, groupEntries }] = await Promise.all([
    api.orders.listOrders({ parent, buyerId, pageSize: PAGE, withNames: true }), api.seating.listHolds({ parent, buyerId }),
    caller.isAdmin ? api.waitlist.listWaitlistEntries({ parent, buyerId }) : { entries: [], groupEntries: [] },
  ]);
  return { orders, holds, waits: [...groupEntries, ...entries] };
}

/** The newest orders that the node finds by a part of a name, an address, a phone number, a buyer id or a reference. */
async function searchOrders(api: ConsoleApi, parent: string, text: string): Promise<Order[]> {
  let pages = 0;
  const read = async (pageToken: string): Promise<{ orders: Order[]; nextPageToken: string }> =>
    pages++ < PAGES_MAX ? api.orders.listOrders({ parent, text, pageSize: MATCHES_MAX, pageToken, withNames: true }) : { orders: [], nextPageToken: "" };
  return (await readPages(read, page => page.orders, MATCHES_MAX)).slice(0, MATCHES_MAX);
}

/** The orders that a text finds. If they are all of one buyer, also that buyer's holds and places in line. */
export async function findMatches(api: ConsoleApi, parent: string, text: string): Promise<Found> {
  const orders = await searchOrders(api, parent, text);
  const [buyerId, ...others] = new Set(orders.map(order => order.buyerId));
  return { ...(buyerId && !others.length ? await findBuyer(api, parent, buyerId) : NOTHING), orders };
}

export async function findOrder(api: ConsoleApi, parent: string, number: string): Promise<Found> {
  try {
    const order = await api.orders.getOrder({ name: `${parent}/orders/${number}` });
    // Only lists have names.
    const { orders: [listed] } = await api.orders.listOrders({ parent, text: order.bookingReference, pageSize: 1, withNames: true });
    return { ...NOTHING, orders: [{ ...order, buyerName: listed?.name === order.name ? listed.buyerName : "" }] };
  } catch (error) {
    if (explain(error).reason === "ORDER_NOT_FOUND") return NOTHING;
    throw error;
  }
}

/** The number of the order that a sold seat belongs to. `isWanted` is asked before each page. */
export async function findOrderOfSeat(api: ConsoleApi, parent: string, seat: number, isWanted: () => boolean): Promise<string | undefined> {
  let pages = 0;
  const read = async (pageToken: string): Promise<{ orders: Order[]; nextPageToken: string }> =>
    pages++ < PAGES_MAX && isWanted() ? api.orders.listOrders({ parent, pageSize: PAGE, pageToken }) : { orders: [], nextPageToken: "" };
  const [order] = await readPages(read, page => page.orders.filter(each => each.seatsLeft.includes(seat)), 1);
  return order?.name.split("/").at(-1);
}
