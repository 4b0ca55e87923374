// Reads venues, performances and orders in the form that the pages need.

import { Code, EarlybirdError } from "@earlybird/sdk";

/**
 * @import { Seat, Shop, Visit } from "./visit.mjs"
 * @typedef {Awaited<ReturnType<typeof readOrder>>} FoundOrder
 */

/** The currencies that Toss Payments takes. Others are paid by `BeginPayment` and `SettlePayment`. */
export const TOSS_CURRENCIES = ["KRW", "USD", "JPY"];

/**
 * The seats of a venue, by index.
 * @type {(api: Shop["api"], parent: string) => Promise<Seat[]>}
 */
async function readSeats({ catalog }, parent) {
  const seats = await catalog.listSeats.all({ parent, pageSize: 10_000 }).toArray();
  // "Lower 106" is "106" on a ticket, if no other block is.
  const blocks = [...new Set(seats.map(seat => seat.zone))];
  const short = blocks.map(block => block.match(/ (\S*\d\S*|[A-Z]{1,2})$/)?.[1] ?? block);
  const names = new Map(blocks.map((block, index) => [block, short.indexOf(short[index]) === short.lastIndexOf(short[index]) ? short[index] : block]));
  return seats.map(({ zone, row, number, category, standing, companionOf }) =>
    ({ block: (!standing && names.get(zone)) || zone, row, number, category, standing, isCompanion: companionOf !== undefined }));
}

/**
 * The seats of a venue never change, unlike its name and its time zone.
 * @type {(shop: Shop, name: string) => Promise<Seat[]>}
 */
export function readCachedSeats({ api, seats }, name) {
  const reading = seats.get(name) ?? readSeats(api, name).catch(error => {
    seats.delete(name);
    throw error;
  });
  seats.set(name, reading);
  return reading;
}

/**
 * A performance, with its venue and the rank of each category's price, by which tickets have their colour.
 * @param {Shop} shop
 * @param {string} name
 */
export async function readPerformance(shop, name) {
  const performance = await shop.api.catalog.getPerformance({ name });
  if (!TOSS_CURRENCIES.includes(performance.currencyCode)) shop.bank?.watch(name);
  const amounts = [...new Set(performance.prices.map(price => price.amountMinor))].sort((a, b) => Number(b - a));
  const ranks = new Map(performance.prices.map(({ category, amountMinor }) => [category, amounts.indexOf(amountMinor) % 4]));
  const [{ displayName, timeZone }, seats] = await Promise.all([shop.api.catalog.getVenue({ name: performance.venue }), readCachedSeats(shop, performance.venue)]);
  return { performance, ranks, venue: { displayName, timeZone, seats } };
}

/**
 * An order of this buyer, with its performance.
 * @param {Visit} visit
 * @param {string} name
 */
export async function readOrder({ shop, buyer }, name) {
  const order = await shop.api.orders.getOrder({ name });
  // The node trusts its caller to say who buys, so it is for the shop to look.
  if (order.buyerId !== buyer) throw new EarlybirdError("the order is of somebody else", { code: Code.NotFound });
  return { order, ...(await readPerformance(shop, name.replace(/\/orders.*/, ""))) };
}
