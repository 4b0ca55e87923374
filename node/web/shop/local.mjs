// `make shop`: a node and a simulated payment provider, concerts to sell, and the shop before them, all on this machine.
//
//   node shop/local.mjs [seating plan]...

import { spawn } from "node:child_process";
import { mkdir, readFile, rm } from "node:fs/promises";
import { basename, extname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { Earlybird, fromJson, RefundPolicySchema } from "@earlybird/sdk";
import { applySamples, describeCodes } from "./samples.mjs";
import { openShop } from "./server.mjs";

const ROOT = fileURLToPath(new URL("../../../", import.meta.url));
const START_MS_MAX = 30_000;

/** Starts a program, and returns what it says when it is ready: its addresses. */
export async function start(program, args, readyFile, env = {}) {
  await rm(readyFile, { force: true });
  const child = spawn(program, [...args, "--ready-file", readyFile], { stdio: ["ignore", "ignore", "inherit"], env: { ...process.env, ...env } });
  // Whatever ends this program ends the others.
  process.once("exit", () => child.kill());
  let ended = null;
  const exit = new Promise(resolve => child.once("error", error => resolve((ended = error.message))).once("exit", code => resolve((ended = `ended with ${code}`))));
  for (const deadline = Date.now() + START_MS_MAX; ended === null && Date.now() < deadline; await sleep(20)) {
    const ready = await readFile(readyFile, "utf8").then(JSON.parse).catch(() => null);
    if (ready) return { ...ready, stop: () => (child.kill("SIGTERM"), exit) };
  }
  child.kill();
  throw new Error(`${program} did not start: ${ended ?? "it says nothing"}`);
}

const secondsFromNow = seconds => ({ seconds: BigInt(Math.floor(Date.now() / 1000) + seconds), nanos: 0 });
const DAY_S = 86_400;

/** Half past seven in the evening, so many days from today. */
function eveningIn(days) {
  const evening = new Date();
  evening.setDate(evening.getDate() + days);
  return { seconds: BigInt(evening.setHours(19, 30, 0, 0) / 1000), nanos: 0 };
}

/** How Korean concerts are sold: with cheaper tickets for children, a booking fee, and refund fees that grow until the day. */
export const concert = async prices => ({
  ticketTypes: [{ name: "child", prices: prices.map(({ category, amountMinor }) => ({ category, amountMinor: amountMinor / 2n })) }],
  bookingFeeMinor: 2000n,
  refundPolicy: fromJson(RefundPolicySchema, JSON.parse(await readFile(join(ROOT, "venues/refunds-korea.json"), "utf8"))),
});

/** The same where seats that come back rest for a moment and are then drawn for, so that nobody can hand one to a friend. */
const drawnConcert = async prices => ({ ...(await concert(prices)), returnPolicy: { restMin: { seconds: 10n, nanos: 0 }, restMax: { seconds: 120n, nanos: 0 }, draw: true } });

/** The id of a plan's venue: `my-hall` for `My Hall.json`. */
const nameVenue = plan => basename(plan, extname(plan)).toLowerCase().replace(/[^a-z0-9]+/g, "-").replace(/^[^a-z]+/, "").slice(0, 60).replace(/-$/, "") || "hall";

/** Imports a venue, if it is not there, and opens the sale of a performance in it. The first category is the dearest. `settings` may depend on the prices. */
export async function sell({ catalog }, plan, performanceId, displayName, settings = {}) {
  const venueId = nameVenue(plan);
  const venue = await catalog.importVenue({ venueId, seatingPlan: await readFile(plan) })
    .catch(error => (error.reason === "VENUE_EXISTS" ? catalog.getVenue({ name: `venues/${venueId}` }) : Promise.reject(error)));
  const prices = venue.categories.map((category, index) => ({ category, amountMinor: BigInt(Math.round(198 * 0.8 ** index) * 1000) }));
  const performance = {
    displayName, venue: venue.name, currencyCode: "KRW", startTime: eveningIn(90),
    prices,
    phases: [{ kind: 2, openTime: secondsFromNow(-60), closeTime: eveningIn(89), waitlistOpen: true }],
    ...(typeof settings === "function" ? await settings(prices) : settings),
  };
  return (await catalog.createPerformance({ performanceId, performance })).name;
}

/**
 * Sells two dates in the club through one waiting room. The sale opens with a draw in two minutes, so that a single visitor has to wait too.
 * @type {(api: Earlybird) => Promise<void>}
 */
export async function sellThroughRoom(api) {
  const openTime = secondsFromNow(120);
  const { name } = await api.waitingRooms.createWaitingRoom({ name: "waitingRooms/encore", waitingRoom: { displayName: "Encore", drawTime: openTime } });
  for (const [id, days] of [["encore-first-night", 92], ["encore-second-night", 93]]) {
    const phases = [{ kind: 2, openTime, closeTime: eveningIn(days - 1), waitlistOpen: true, waitingRoom: name }];
    await sell(api, join(ROOT, "venues/club.json"), id, "Encore (with a waiting room)", { startTime: eveningIn(days), phases });
  }
}

/** A campaign of which each buyer may take a coupon. */
export const giveCoupons = ({ coupons }) => coupons.createCampaign({
  campaignId: "welcome",
  campaign: { displayName: "Welcome: 10% off", discount: { case: "percentBasisPoints", value: 1000 }, currencyCode: "KRW", perMemberMax: 1, validDays: 30, claimable: true, stock: 1000n },
});

/** The settings of a node that is paid through a simulated provider. */
export const payThrough = provider => ({
  EARLYBIRD_PAYMENTS__GATEWAY: "toss",
  EARLYBIRD_PAYMENTS__TOSS__BASE_URL: provider.url,
  // The simulator can lose its answers, and people should not wait for that.
  EARLYBIRD_PAYMENTS__TOSS__READ_TIMEOUT: "5s",
  EARLYBIRD_PAYMENTS__TOSS__SECRET_KEY: "test_sk_simulator",
});

const payThroughStripe = provider => ({
  EARLYBIRD_PAYMENTS__GATEWAY: "stripe",
  EARLYBIRD_PAYMENTS__STRIPE__BASE_URL: provider.url,
  EARLYBIRD_PAYMENTS__STRIPE__SECRET_KEY: "sk_test_simulator",
  EARLYBIRD_PAYMENTS__STRIPE__WEBHOOK_SECRET: "whsec_simulator",
});

/** Starts node, provider and shop, with a folder for their files and another one for their programs. Pages of `origin` may call the node, too. */
export async function openHouse({ folder, programs, port, tossClientKey, stripe, origin }) {
  const provider = await start(join(programs, stripe ? "stripe-sim" : "toss-sim"), ["--listen", "127.0.0.1:0"], join(folder, "provider.json"), { RUST_LOG: "error" });
  const args = ["serve", "--grpc-listen", "127.0.0.1:0", "--http-listen", "127.0.0.1:0", "--store", `sqlite://${folder}/earlybird.db`];
  const node = await start(join(programs, "earlybird"), args, join(folder, "node.json"), {
    EARLYBIRD_LOG__LEVEL: "error",
    EARLYBIRD_BROWSERS__LISTEN: "127.0.0.1:0",
    EARLYBIRD_BROWSERS__ORIGINS: JSON.stringify([`http://127.0.0.1:${port}`, origin].filter(Boolean)),
    EARLYBIRD_CONSOLE__LISTEN: "127.0.0.1:0",
    ...(stripe ? payThroughStripe : payThrough)(provider),
  });
  const shop = await openShop({ node: `http://${node.grpc}`, browsers: `http://${node.browsers}`, tossClientKey, stripe, port });
  return {
    url: shop.url,
    node: `http://${node.grpc}`,
    browsers: `http://${node.browsers}`,
    console: `http://${node.console}`,
    webhooks: `http://${node.http}/webhooks/${stripe ? "stripe" : "toss"}`,
    provider: provider.url,
    api: new Earlybird(`http://${node.grpc}`),
    async close() {
      shop.close();
      await node.stop();
      await provider.stop();
    },
  };
}

async function main(plans) {
  const folder = join(ROOT, "target/shop");
  await rm(folder, { recursive: true, force: true });
  await mkdir(folder, { recursive: true });
  const programs = process.env.PROGRAMS ?? join(ROOT, "target/quick");
  const house = await openHouse({ folder, programs, port: Number(process.env.PORT ?? 8000), origin: process.env.ORIGIN, stripe: process.env.STRIPE ? { methods: "card" } : undefined });
  if (plans.length) await Promise.all(plans.map((plan, index) => sell(house.api, plan, `show-${index + 1}`, "Opening night", drawnConcert)));
  else {
    const arena = join(ROOT, "venues/arena.json");
    const first = await sell(house.api, arena, "first-light", "First Light", drawnConcert);
    const second = await sell(house.api, arena, "second-light", "First Light", async prices => ({ ...(await drawnConcert(prices)), startTime: eveningIn(91) }));
    await house.api.shows.createShow({
      showId: "first-light",
      show: { title: "First Light", genre: "Concert", posterUrl: `${house.url}/posters/first-light.svg`, runningTime: { seconds: 7_800n, nanos: 0 }, ageMin: 8, dates: [{ performance: first }, { performance: second }] },
    });
    await sell(house.api, join(ROOT, "venues/club.json"), "late-set", "Late set at the club", drawnConcert);
    await sellThroughRoom(house.api);
    await applySamples(house, folder, programs);
  }
  await giveCoupons(house.api);
  console.log(`The shop is open: ${house.url}`);
  console.log(`Watch its sales:  ${house.console}`);
  if (!plans.length) console.log((await describeCodes(house.api)).join("\n"));
  if (!plans.length) console.log("Waiting room:     Encore goes on sale in two minutes. Open it before then to take part in the draw.");
  console.log("To check tickets in, open a performance in the console, select “Door”, then “Pair a scanner”.");
  console.log("Open the pairing link in a browser on this machine, and show its camera a ticket: printed, or photographed with your phone.");
  console.log(`To build your own page, use ${house.browsers} from the browser and ${house.node} from your backend.`);
  console.log("The prices are examples, with the first category as the most expensive. You can change them in the console.");
  console.log(`${plans.length ? "A" : "In the arena and the club, a"} released seat goes back on sale after a resale delay of up to two minutes. Until then it is shown as on hold.`);
  console.log("Press Ctrl-C to stop.");
  await new Promise(resolve => process.once("SIGINT", resolve).once("SIGTERM", resolve));
  await house.close();
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  await main(process.argv.slice(2)).catch(error => {
    // Such as what is wrong with the seating plan.
    console.error(error.message);
    process.exit(1);
  });
}
