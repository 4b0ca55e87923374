// Exchanges seats of an order in three steps: the tickets to give up, the new seats on the map, and a confirmation.

import { EarlybirdError } from "@earlybird/sdk";
import { findAccess } from "./access-codes.mjs";
import * as pages from "./exchange-pages.mjs";
import { readOrder } from "./lookups.mjs";
import { countExchangesLeft } from "./pages.mjs";
import { createToken, createUuid, goTo } from "./visit.mjs";

/**
 * @import { FoundOrder } from "./lookups.mjs"
 * @import { Answer, Visit } from "./visit.mjs"
 */

/** @type {(form: URLSearchParams, field: string) => number[]} */
const readIndexes = (form, field) => [...new Set(form.getAll(field).flatMap(text => text.match(/\d+/g) ?? []).map(Number))];

/** @type {(order: string, oldSeats: number[], failure: string) => Answer} */
const pickAgain = (order, oldSeats, failure) => goTo(`/exchange/${order}?${new URLSearchParams({ old: oldSeats.join(" "), failure })}`);

/**
 * The price of a standard ticket for a seat.
 * @type {(found: FoundOrder, seat: number) => bigint}
 */
function findPrice({ performance, venue }, seat) {
  const own = performance.seatPrices.find(({ seats }) => seats.includes(seat))?.price;
  if (own?.case === "amountMinor") return own.value;
  const category = own?.value ?? venue.seats[seat].category;
  return performance.prices.find(price => price.category === category)?.amountMinor ?? 0n;
}

/** @type {(visit: Visit, name: string) => Promise<Answer>} */
export async function showExchange(visit, name) {
  const { form, shop, buyer } = visit;
  const found = await readOrder(visit, name);
  const { order, performance, venue } = found;
  if (!countExchangesLeft(order, performance)) return goTo(`/${name}`);
  const oldSeats = order.seatsLeft.length === 1 ? order.seatsLeft : readIndexes(form, "old").filter(seat => order.seatsLeft.includes(seat));
  if (!oldSeats.length) return { body: pages.chooseTickets(visit, found, form.has("chosen")) };
  if (!form.has("new")) {
    const [session, { code }] = await Promise.all([createToken(visit, performance.name), findAccess(visit, performance)]);
    return { body: pages.pickSeats(visit, found, oldSeats, { buyer, server: shop.browsers, code, ...session }) };
  }
  const newSeats = readIndexes(form, "new").filter(seat => seat < venue.seats.length);
  if (newSeats.length !== oldSeats.length) return pickAgain(name, oldSeats, "EXCHANGE_COUNT");
  // The node pairs seats by position, and the buyer may have picked them in any order.
  const sortByPrice = (/** @type {number[]} */ seats) => seats.toSorted((a, b) => Number(findPrice(found, b) - findPrice(found, a)) || a - b);
  return { body: pages.confirm(visit, found, sortByPrice(oldSeats), sortByPrice(newSeats)) };
}

/** @type {(visit: Visit, name: string) => Promise<Answer>} */
export async function exchange(visit, name) {
  const { shop, buyer, form } = visit;
  const { performance } = await readOrder(visit, name);
  const [oldSeats, newSeats] = [readIndexes(form, "old"), readIndexes(form, "new")];
  const { code: accessCode } = await findAccess(visit, performance);
  try {
    // A form that is sent twice exchanges once.
    const requestId = createUuid(buyer + name + form.get("request"));
    await shop.api.orders.exchangeSeats({ name, buyerId: buyer, oldSeats, newSeats, accessCode, requestId });
    return goTo(`/${name}`);
  } catch (error) {
    if (!(error instanceof EarlybirdError)) throw error;
    const failure = nameFailure(error);
    // Other seats would not help with these, or the order's page must say which seats the buyer has now.
    const isFinal = error.outcomeUnknown || ["ORDER_STATE", "EXCHANGE_NOT_ALLOWED", "SALE_NOT_OPEN", "TICKET_USED"].includes(failure);
    return isFinal ? goTo(`/${name}?failure=${failure}`) : pickAgain(name, oldSeats, failure);
  }
}

/** @type {(error: EarlybirdError) => string} */
function nameFailure({ reason, metadata, outcomeUnknown }) {
  if (outcomeUnknown) return "EXCHANGE_UNKNOWN";
  if (metadata.wheelchair_seats) return "COMPANION_SEAT";
  if (metadata.cause === "OTHER_PRICE") return "EXCHANGE_PRICE";
  return metadata.cause === "SEAT_REFUNDED" ? "SEAT_GIVEN_BACK" : reason;
}
