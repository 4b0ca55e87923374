// What buyers have of a performance: their orders, their holds, and their places in line.

import type { Order } from "../../api/earlybird/v1/orders_pb.js";
import type { Hold } from "../../api/earlybird/v1/seating_pb.js";
import type { WaitlistEntry } from "../../api/earlybird/v1/waitlist_pb.js";
import { explain, readPages } from "../element/api";
import { toSearchKey } from "../names";
import type { ConsoleApi } from "./api";

/** Orders are looked through for the one of a seat, newest first, in pages of the largest size. */
const PAGES_MAX = 100;
const PAGE = 1000;

export interface Found {
  orders: Order[];
  holds: Hold[];
  waits: WaitlistEntry[];
}

export const NOTHING: Found = { orders: [], holds: [], waits: [] };

/** All that a buyer has. `parent` is the name of the performance, here and below. */
export async function findBuyer(api: ConsoleApi, parent: string, buyerId: string): Promise<Found> {
  const [{ orders }, { holds }, { entries }] = await Promise.all([
    api.orders.listOrders({ parent, buyerId, pageSize: PAGE }), api.seating.listHolds({ parent, buyerId }), api.waitlist.listWaitlistEntries({ parent, buyerId }),
  ]);
  return { orders, holds, waits: entries };
}

/** The ids of buyers with orders that differ from `typed` only in case, accents, width or normal form. */
export async function findSimilarBuyers(api: ConsoleApi, parent: string, typed: string): Promise<string[]> {
  const key = toSearchKey(typed);
  let pages = 0;
  const read = async (pageToken: string): Promise<{ orders: Order[]; nextPageToken: string }> =>
    pages++ < PAGES_MAX ? api.orders.listOrders({ parent, text: typed, pageSize: PAGE, pageToken }) : { orders: [], nextPageToken: "" };
  // The node also finds parts of ids, and payment keys.
  return [...new Set(await readPages(read, page => page.orders.map(order => order.buyerId).filter(id => toSearchKey(id) === key), 1))];
}

/** All that these buyers have. */
export async function findBuyers(api: ConsoleApi, parent: string, buyerIds: string[]): Promise<Found> {
  const all = await Promise.all(buyerIds.map(buyerId => findBuyer(api, parent, buyerId)));
  return { orders: all.flatMap(({ orders }) => orders), holds: all.flatMap(({ holds }) => holds), waits: all.flatMap(({ waits }) => waits) };
}

export async function findOrder(api: ConsoleApi, parent: string, number: string): Promise<Found> {
  try {
    return { ...NOTHING, orders: [await api.orders.getOrder({ name: `${parent}/orders/${number}` })] };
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
