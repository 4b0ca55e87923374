// The arguments and answers of request handlers, and the helpers that all handlers share.

import { createHash } from "node:crypto";

/**
 * @typedef {typeof import("./words.mjs").WORDS["en"] & { timeZone: string }} Words
 * @typedef {{ block: string, row: string, number: string, category: string, standing: boolean, isCompanion: boolean }} Seat
 * @typedef {{ key?: string, methods: string }} StripeSettings Without a publishable key, the node pays through stripe-sim.
 * @typedef {{ api: import("@earlybird/sdk").Earlybird, url: string, browsers: string, seats: Map<string, Promise<Seat[]>>,
 *   bank: import("./simulated-bank.mjs").SimulatedBank | null }} Shop
 * @typedef {{ shop: Shop, buyer: string, words: Words, form: URLSearchParams, codes: Map<string, string> }} Visit
 * @typedef {{ status?: number, type?: string, headers?: Record<string, string>, cookies?: string[], body?: object | string }} Answer
 */

/** @type {(location: string) => Answer} */
export const goTo = location => ({ status: 303, headers: { location } });

/** @type {(text: string) => string} */
export const hash = text => createHash("sha256").update(text).digest("hex");

/** @type {(text: string) => string} */
export const createUuid = text => hash(text).replace(/^(.{8})(.{4})(.{4})(.{4})(.{12}).*/, "$1-$2-$3-$4-$5");

/**
 * With this token the page acts for its buyer, in this performance, for some minutes.
 * @param {Visit} visit
 * @param {string} performance
 */
export async function createToken({ shop, buyer }, performance) {
  const session = await shop.api.browsers.createBrowserSession({ performance, buyerId: buyer, origin: shop.url });
  return { token: session.token, lastsS: Number(session.remaining?.seconds) };
}
