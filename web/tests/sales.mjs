// Starts a node, a simulated payment provider and the shop, and puts concerts on sale.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFile, rm, writeFile } from "node:fs/promises";
import { basename, extname, join } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { Earlybird, fromJson, RefundPolicySchema } from "@earlybird/sdk";
import { findFreeAddress } from "../../sdk/typescript/tests/ports.mjs";

const ROOT = fileURLToPath(new URL("../../", import.meta.url));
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

/** The id of a plan's venue: `my-hall` for `My Hall.json`. */
const nameVenue = plan => basename(plan, extname(plan)).toLowerCase().replace(/[^a-z0-9-]+/g, "-").replace(/^[^a-z]+/, "").slice(0, 60).replace(/-$/, "") || "hall";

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
  EARLYBIRD_PAYMENTS__OWN_SERVICE: "true",
  EARLYBIRD_PAYMENTS__TOSS__BASE_URL: provider.url,
  // The simulator can lose its answers, and people should not wait for that.
  EARLYBIRD_PAYMENTS__TOSS__READ_TIMEOUT: "5s",
  EARLYBIRD_PAYMENTS__TOSS__SECRET_KEY: "test_sk_simulator",
});

export const payThroughStripe = provider => ({
  EARLYBIRD_PAYMENTS__GATEWAY: "stripe",
  EARLYBIRD_PAYMENTS__STRIPE__BASE_URL: provider.url,
  EARLYBIRD_PAYMENTS__STRIPE__SECRET_KEY: "sk_test_simulator",
  EARLYBIRD_PAYMENTS__STRIPE__WEBHOOK_SECRET: "whsec_simulator",
});

/** Starts a shop's program, and waits until it says that it is open. `lines` gets all that it prints. */
export async function startShop(program, args, env) {
  const child = spawn(program, args, { stdio: ["ignore", "pipe", "pipe"], env: { ...process.env, ...env }, cwd: "/" });
  process.once("exit", () => child.kill());
  const [exit, output, lines] = [once(child, "exit"), createInterface(child.stdout), []];
  output.on("line", line => lines.push(line));
  let log = "";
  child.stderr.on("data", text => {
    log += text;
    process.stderr.write(text);
  });
  const [said] = await Promise.race([once(output, "line"), exit.then(([code]) => [`ended with ${code}`])]);
  if (!said.startsWith("The shop is open")) throw new Error(`${program}: ${said}`);
  return { lines, readLog: () => log, stop: (signal = "SIGTERM") => (child.kill(signal), exit) };
}

/**
 * Starts node, provider and shop, with a folder for their files and another one for their programs. `config` is the shop's settings file.
 * By default the shop caches nothing, so that a test sees its changes at once. `nodeSettings` gives further variables of the node.
 * `url` and `browsersUrl` are the addresses of proxies. `reachNode` gives the address at which the shop calls the node.
 */
export async function openHouse({
  folder, programs, port, tossClientKey, stripe, store = `sqlite://${folder}/earlybird.db`, config = "cache_ms = 0",
  nodeSettings = () => ({}), url = `http://127.0.0.1:${port}`, browsersUrl, reachNode = address => address,
}) {
  const provider = await start(join(programs, stripe ? "stripe-sim" : "toss-sim"), ["--listen", "127.0.0.1:0"], join(folder, "provider.json"), { RUST_LOG: "error" });
  const startNode = ports =>
    start(join(programs, "earlybird"), ["serve", "--grpc-listen", ports.grpc, "--http-listen", "127.0.0.1:0", "--store", store], join(folder, "node.json"), {
      EARLYBIRD_LOG__LEVEL: "error",
      EARLYBIRD_BROWSERS__LISTEN: ports.browsers,
      EARLYBIRD_BROWSERS__ORIGINS: JSON.stringify([url]),
      EARLYBIRD_CONSOLE__LISTEN: "127.0.0.1:0",
      ...(stripe ? payThroughStripe : payThrough)(provider),
      ...nodeSettings(url),
    });
  let node = await startNode({ grpc: await findFreeAddress(), browsers: await findFreeAddress() });
  await writeFile(join(folder, "shop.toml"), config);
  const flags = ["--config", join(folder, "shop.toml"), ...(tossClientKey || stripe?.key ? [] : ["--simulate-payments", stripe ? "stripe" : "toss"])];
  const variables = {
    NODE: await reachNode(`http://${node.grpc}`),
    BROWSERS: browsersUrl ?? `http://${node.browsers}`,
    SHOP_URL: browsersUrl ? url : "",
    PORT: port,
    TOSS_CLIENT_KEY: tossClientKey ?? "",
    STRIPE_KEY: stripe?.key ?? "",
  };
  const openShop = () => startShop(join(programs, "earlybird-shop"), flags, variables);
  let shop = await openShop();
  return {
    url,
    node: `http://${node.grpc}`,
    browsers: `http://${node.browsers}`,
    console: `http://${node.console}`,
    webhooks: `http://${node.http}/webhooks/${stripe ? "stripe" : "toss"}`,
    provider: provider.url,
    api: new Earlybird(`http://${node.grpc}`),
    readShopLog: () => shop.readLog(),
    async killAndRestartShop(changeConfig = text => text) {
      await shop.stop("SIGKILL");
      await writeFile(join(folder, "shop.toml"), changeConfig(config));
      shop = await openShop();
    },
    async withoutNode(work) {
      await node.stop();
      await work().finally(async () => (node = await startNode(node)));
    },
    async close() {
      await shop.stop();
      await node.stop();
      await provider.stop();
    },
  };
}
