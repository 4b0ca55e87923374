// Puts the sample sale files of venues/ on sale, with dates that follow today's.

import { execFile } from "node:child_process";
import { copyFile, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";

const VENUES = new URL("../../../venues/", import.meta.url);
const SAMPLES = ["pop-concert.toml", "theatre.toml"];
/** The files that the samples name. */
const NEEDED = ["pop-hall.json", "theatre.json", "refunds-korea.json"];
/** The samples' posters are at the shop's default address. */
const DEFAULT_SHOP = "http://127.0.0.1:8000";
const DATES = /\b\d{4}-\d\d-\d\d\b/g;
const DAY_MS = 86_400_000;
const WEEK_MS = 7 * DAY_MS;

/**
 * Moves every date of a sale file by whole weeks, which keeps the weekdays. The earliest date becomes one of the past week that is over in
 * the venue's time zone.
 * @type {(text: string, nowMs: number) => string}
 */
export function moveDates(text, nowMs) {
  const earliestMs = Math.min(...(text.match(DATES) ?? []).map(Date.parse));
  const shiftMs = Math.floor((nowMs - DAY_MS - earliestMs) / WEEK_MS) * WEEK_MS;
  return text.replace(DATES, date => new Date(Date.parse(date) + shiftMs).toISOString().slice(0, 10));
}

/**
 * Applies copies of the samples, which it writes to `folder`.
 * @type {(house: { url: string, node: string }, folder: string, programs: string) => Promise<void>}
 */
export async function applySamples(house, folder, programs) {
  await Promise.all(NEEDED.map(name => copyFile(new URL(name, VENUES), join(folder, name))));
  // The user's settings of earlybirdctl are for another node.
  const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith("EARLYBIRD_")));
  for (const name of SAMPLES) {
    const text = await readFile(new URL(name, VENUES), "utf8");
    await writeFile(join(folder, name), moveDates(text, Date.now()).replaceAll(DEFAULT_SHOP, house.url));
    await promisify(execFile)(join(programs, "earlybirdctl"), ["--endpoint", house.node, "--yes", "apply", join(folder, name)], { env });
  }
}

/**
 * The lines that tell the sample codes, as the node has them.
 * @type {(api: import("@earlybird/sdk").Earlybird) => Promise<string[]>}
 */
export async function describeCodes(api) {
  const { accessCodes } = await api.accessCodes.listAccessCodes({ parent: "accessCodeSets/fan-club" });
  const { promoCode } = await api.coupons.getCampaign({ name: "campaigns/neon-tide-offer" });
  return [
    `Access code:      ${accessCodes[0].code} opens the fan-club presale and the first entry numbers of Neon Tide`,
    `Promo code:       ${promoCode} gives a discount on Neon Tide at checkout`,
  ];
}
