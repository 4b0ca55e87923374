// A buyer's access codes. The node checks a code, and a cookie keeps it for the seat map, the checkout and exchanges.

import { EarlybirdError } from "@earlybird/sdk";
import { goTo } from "./visit.mjs";

/**
 * @import { Performance } from "@earlybird/sdk"
 * @import { Answer, Visit } from "./visit.mjs"
 * @typedef {{ code: string, grade: string, failure?: string, cookies?: string[] }} Access
 */

/** The cookie keeps the codes of this many performances, which fits its 4 KB. */
const KEPT_MAX = 8;
const CODE_CHARS_MAX = 64;
/** After these reasons, a kept code is useless. After others, it may work again. */
const REFUSALS = ["ACCESS_CODE_INVALID", "ACCESS_CODE_USED", "INVALID_FIELD"];

/**
 * The code of each performance, the latest first. An empty code means that the buyer has none for that performance.
 * @type {(cookie: string | undefined) => Map<string, string>}
 */
export function readCodes(cookie = "") {
  const lines = Buffer.from(cookie, "base64url").toString().matchAll(/^(\S+) (.*)$/gm);
  return new Map([...lines].map(([, performance, code]) => [performance, code]));
}

/** @type {(codes: Visit["codes"], performance: string, code: string) => string[]} */
function keepCode(codes, performance, code) {
  const entries = [[performance, code], ...[...codes].filter(([name]) => name !== performance)].slice(0, KEPT_MAX);
  const value = Buffer.from(entries.map(entry => entry.join(" ")).join("\n")).toString("base64url");
  return [`codes=${value}; Path=/; HttpOnly; SameSite=Lax; Max-Age=31536000`];
}

/**
 * Whether a code can open a presale, an allotment or a ticket type of the performance.
 * @type {(performance: Performance) => boolean}
 */
export const takesCodes = ({ phases, allotments, ticketTypes }) => [...phases, ...allotments, ...ticketTypes].some(({ grades }) => grades.length > 0);

/** @type {(visit: Visit, performance: string, code: string) => Promise<Access>} */
async function redeem({ shop, buyer }, performance, code) {
  try {
    const { grade } = await shop.api.accessCodes.redeemAccessCode({ performance, buyerId: buyer, code });
    return { code, grade };
  } catch (error) {
    if (!(error instanceof EarlybirdError)) throw error;
    return { code: "", grade: "", failure: error.reason };
  }
}

/**
 * The buyer's code for a performance, checked again because it may have been revoked. A performance that has no entry gets one try with
 * the latest code, so the buyer types a code once for all dates of a show.
 * @type {(visit: Visit, performance: Performance) => Promise<Access>}
 */
export async function findAccess(visit, performance) {
  const { codes } = visit;
  const { name } = performance;
  const code = takesCodes(performance) && (codes.get(name) ?? [...codes.values()].find(Boolean));
  if (!code) return { code: "", grade: "" };
  const access = await redeem(visit, name, code);
  if (access.failure === undefined) return { ...access, cookies: keepCode(codes, name, code) };
  if (!REFUSALS.includes(access.failure)) return codes.has(name) ? { code, grade: "" } : { code: "", grade: "" };
  return { code: "", grade: "", failure: codes.has(name) ? "CODE_WITHDRAWN" : undefined, cookies: keepCode(codes, name, "") };
}

/**
 * Keeps the code of the form if the node accepts it. An empty code removes the kept one.
 * @type {(visit: Visit, performance: string) => Promise<Answer>}
 */
export async function enterCode(visit, performance) {
  const code = (visit.form.get("code") ?? "").replace(/\s+/g, " ").trim();
  const { failure } = code.length > CODE_CHARS_MAX ? { failure: "INVALID_FIELD" } : code ? await redeem(visit, performance, code) : {};
  if (failure === undefined) return { ...goTo(`/${performance}`), cookies: keepCode(visit.codes, performance, code) };
  /** @type {Record<string, string>} */
  const names = { INVALID_FIELD: "ACCESS_CODE_INVALID", LIMIT_REACHED: "TOO_MANY_CODES" };
  return goTo(`/${performance}?failure=${names[failure] ?? failure}`);
}
