// Two nodes on one PostgreSQL, with a concert that they sell together.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { Earlybird } from "@earlybird/sdk";
import { concert, payThrough, sell, start } from "./sales.mjs";
import { findFreePort, PLANS, PROGRAMS } from "./house.mjs";

/** The tests in Rust are left out by the same variable. */
export const skip = process.env.EARLYBIRD_SKIP_POSTGRES === "1" && "it needs PostgreSQL";
if (skip && process.env.CI === "true") throw new Error("EARLYBIRD_SKIP_POSTGRES=1 is not accepted when CI=true");

export async function startPostgres() {
  const server = spawn(join(PROGRAMS, "temp-postgres"), { stdio: ["pipe", "pipe", "inherit"] });
  const exit = once(server, "exit");
  const fail = exit.then(() => Promise.reject(new Error("there is no PostgreSQL")));
  const [url] = await Promise.race([once(createInterface(server.stdout), "line"), fail]);
  // It ends with its input, so also with this program.
  return { url, stop: () => (server.stdin.end(), exit) };
}

/** Opens both nodes. The first one has everything, until somebody moves it. */
export async function openCluster() {
  const folder = await mkdtemp(join(tmpdir(), "earlybird-nodes-"));
  const postgres = await startPostgres();
  const provider = await start(join(PROGRAMS, "toss-sim"), ["--listen", "127.0.0.1:0"], join(folder, "provider.json"), { RUST_LOG: "error" });
  const keyFile = join(folder, "cluster.key");
  await writeFile(keyFile, "a key that both nodes know\n");
  const startNode = async id => {
    const address = `127.0.0.1:${await findFreePort()}`;
    const args = ["serve", "--grpc-listen", address, "--http-listen", "127.0.0.1:0", "--store", postgres.url];
    const node = await start(join(PROGRAMS, "earlybird"), args, join(folder, `${id}.json`), {
      EARLYBIRD_LOG__LEVEL: "error",
      EARLYBIRD_NODE__ID: id,
      EARLYBIRD_CLUSTER__ADDRESS: `http://${address}`,
      EARLYBIRD_CLUSTER__KEY_FILE: keyFile,
      EARLYBIRD_CLUSTER__REBALANCE: "manual",
      EARLYBIRD_CONSOLE__LISTEN: "127.0.0.1:0",
      ...payThrough(provider),
    });
    return { ...node, api: new Earlybird(`http://${address}`) };
  };
  const nodes = [await startNode("node-1"), await startNode("node-2")];
  await sell(nodes[0].api, join(PLANS, "club.json"), "late-set", "Late set at the club", concert);
  return {
    console: `http://${nodes[0].console}`,
    store: postgres.url,
    urls: nodes.map(node => `http://${node.grpc}`),
    apis: nodes.map(node => node.api),
    async close() {
      for (const node of nodes) await node.stop();
      await provider.stop();
      await postgres.stop();
      await rm(folder, { recursive: true });
    },
  };
}
