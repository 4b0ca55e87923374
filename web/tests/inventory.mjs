// A small venue with a standing floor, a wheelchair place and its companion seat, and a performance in it.

import { randomUUID } from "node:crypto";

/** The second performance for which `openHouse` opens browser sessions. */
export const PERFORMANCE = "performances/matinee";
/** Stalls A 1 to 10 and B 1 to 10 come first. */
export const [WHEELCHAIR, COMPANION, FLOOR] = [20, 21, 22];
const PRICES = { R: 50_000n, Wheelchair: 30_000n, Companion: 30_000n, Standing: 40_000n };

export const range = (first, count) => Array.from({ length: count }, (_, at) => first + at);
export const fromNow = seconds => ({ seconds: BigInt(Math.floor(Date.now() / 1000) + seconds), nanos: 0 });

const row = (label, y, categories) => ({
  row_number: label, position: { x: 0, y },
  seats: categories.map((category, at) => ({ seat_guid: `${label}-${at}`, seat_number: String(at + 1), category, position: { x: 30 * at, y: 0 } })),
});
const PLAN = {
  name: "Annex", size: { width: 400, height: 400 }, categories: ["R", "Wheelchair", "Companion"].map(name => ({ name })),
  zones: [{ name: "Stalls", position: { x: 0, y: 220 }, rows: [row("A", 0, Array(10).fill("R")), row("B", 40, Array(10).fill("R")), row("C", 80, ["Wheelchair", "Companion"])] }],
};

/**
 * Without `hasSeats`, the venue is only the floor and has no plan. `id` names both the venue and the performance.
 * `terms` are further fields of the performance.
 */
export async function sellInventory({ catalog }, { id, capacity = 200, hasSeats = true, ...terms } = {}) {
  const [venueId, performanceId] = [id ?? "annex", id ?? "matinee"];
  const floor = { zone: "Floor", category: "Standing", capacity, corners: hasSeats ? [0, 0, 270, 0, 270, 160, 0, 160] : [] };
  const seatingPlan = new TextEncoder().encode(hasSeats ? JSON.stringify(PLAN) : "");
  const venue = await catalog.importVenue({ venueId, seatingPlan, standingAreas: [floor], requestId: randomUUID() });
  const performance = {
    displayName: "Neon Tide", venue: venue.name, currencyCode: "KRW", prices: venue.categories.map(category => ({ category, amountMinor: PRICES[category] })),
    phases: [{ kind: 2, openTime: fromNow(-60), closeTime: fromNow(3_600), waitlistOpen: true }], ...terms,
  };
  await catalog.createPerformance({ performanceId, performance, requestId: randomUUID() });
}

/** Keeps a picture of the page if `SCREENSHOTS` names a folder. */
export async function photograph(page, name) {
  if (process.env.SCREENSHOTS) await page.screenshot({ path: `${process.env.SCREENSHOTS}/${name}.png`, fullPage: true });
}
