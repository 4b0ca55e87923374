// A real node on SQLite with a payment simulator, which a test can kill and start again.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { Earlybird, SalePhase_Kind, timestampFromDate } from "@earlybird/sdk";
import { findFreeAddress } from "./ports.mjs";

export const ROOT = fileURLToPath(new URL("../../../", import.meta.url));
const PROGRAMS = process.env.PROGRAMS ?? join(ROOT, "target/debug");
const PATIENCE_MS = 60_000;
export const PRICE = 50_000n;

export const range = count => [...Array(count).keys()];

/** Waits until `get` returns something. */
export async function eventually(what, get) {
  for (const deadline = Date.now() + PATIENCE_MS; Date.now() < deadline; await sleep(20)) {
    const found = await get();
    if (found) return found;
  }
  throw new Error(`no ${what} within ${PATIENCE_MS} ms`);
}

async function start(program, args, folder, env) {
  const readyFile = join(folder, `${program}.json`);
  await rm(readyFile, { force: true });
  const child = spawn(join(PROGRAMS, program), [...args, "--ready-file", readyFile], { stdio: ["ignore", "ignore", "inherit"], env: { ...process.env, ...env } });
  const kill = () => child.kill("SIGKILL");
  process.once("exit", kill);
  await once(child, "spawn");
  const exit = once(child, "exit").then(() => process.off("exit", kill));
  const ready = await eventually(`start of ${program}`, () => {
    if (child.exitCode !== null) throw new Error(`${program} ended with ${child.exitCode}`);
    return readFile(readyFile, "utf8").then(JSON.parse).catch(() => null);
  });
  const isStopped = async () => /^State:\s+T/m.test(await readFile(`/proc/${child.pid}/status`, "utf8"));
  const freeze = () => child.kill("SIGSTOP") && eventually(`stop of ${program}`, isStopped);
  return { ...ready, kill: () => kill() && exit, freeze, thaw: () => child.kill("SIGCONT") };
}

/** `settings` are environment variables of the node. `options` are those of `client`. */
export async function openNode({ settings = {}, options = {}, payments = true, provider: name = "toss" } = {}) {
  const folder = await mkdtemp(join(tmpdir(), "earlybird-sdk-"));
  const provider = payments && (await start(`${name}-sim`, ["--listen", "127.0.0.1:0", "--median", "20ms"], folder, { RUST_LOG: "error" }));
  const gateway = provider && {
    EARLYBIRD_PAYMENTS__GATEWAY: name,
    [`EARLYBIRD_PAYMENTS__${name.toUpperCase()}__BASE_URL`]: provider.url,
    [`EARLYBIRD_PAYMENTS__${name.toUpperCase()}__SECRET_KEY`]: name === "toss" ? "test_sk_simulator" : "sk_test_simulator",
  };
  const serve = address => {
    const args = ["serve", "--grpc-listen", address, "--http-listen", "127.0.0.1:0", "--store", `sqlite://${folder}/earlybird.db`];
    return start("earlybird", args, folder, { EARLYBIRD_LOG__LEVEL: "error", EARLYBIRD_WEBHOOKS__PRIVATE_ADDRESSES: "true", ...gateway, ...settings });
  };
  let running = await serve(await findFreeAddress());
  const url = `${options.tls ? "https" : "http"}://${running.grpc}`;
  const retries = [];
  const client = new Earlybird(url, { timeoutMs: PATIENCE_MS, onRetry: error => retries.push(error), ...options });
  const venues = new Map();
  return {
    url,
    client,
    retries,
    /** Opens the sale of a new performance, and returns its name. */
    async sell(performanceId, plan = "club", terms = {}) {
      if (!venues.has(plan)) venues.set(plan, await client.catalog.importVenue({ venueId: plan, seatingPlan: await readFile(join(ROOT, `venues/${plan}.json`)) }));
      const venue = venues.get(plan);
      const inDays = days => timestampFromDate(new Date(Date.now() + days * 86_400_000));
      const performance = {
        displayName: performanceId,
        venue: venue.name,
        currencyCode: "KRW",
        startTime: inDays(30),
        prices: venue.categories.map(category => ({ category, amountMinor: PRICE })),
        phases: [{ kind: SalePhase_Kind.GENERAL, openTime: inDays(-1), closeTime: inDays(29), waitlistOpen: true }],
        ...terms,
      };
      return (await client.catalog.createPerformance({ performanceId, performance })).name;
    },
    /** Waits until the node stands still, because it can answer for a moment after the signal. */
    freeze: () => running.freeze(),
    thaw: () => running.thaw(),
    /** kill -9, and a restart on the same file and port. */
    async crash() {
      await running.kill();
      running = await serve(running.grpc);
    },
    readPayments: async () => (await (await fetch(`${provider.url}/sim/ledger`)).json()).payments,
    async close() {
      client.close();
      await running.kill();
      if (provider) await provider.kill();
      await rm(folder, { recursive: true });
    },
  };
}

/** Holds and pays one seat, by unary calls or through `via`. */
export async function buy(client, performance, seat, via = { ...client.seating, ...client.orders }) {
  const buyerId = `buyer-${seat}`;
  const hold = await via.holdSeats({ performance, buyerId, seats: [seat] });
  return via.payHold({ hold: hold.name, buyerId, amountMinor: hold.amountMinor, paymentKey: `${performance.split("/")[1]}-${seat}` });
}

/** Runs `work` for each number below `count`, `concurrency` at a time. */
export async function runAll(count, concurrency, work) {
  const results = [];
  let next = 0;
  const run = async () => {
    while (next < count) {
      const index = next++;
      results[index] = await work(index);
    }
  };
  await Promise.all(range(concurrency).map(run));
  return results;
}
