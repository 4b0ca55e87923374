// Ports for servers that restart, or whose address has to be known before they listen.

import { randomInt } from "node:crypto";
import { createServer } from "node:net";

const BLOCK = 50;

/** Returns null if the port is taken. */
const listen = port => new Promise(resolve => {
  const server = createServer().unref();
  server.once("error", () => resolve(null)).listen(port, "127.0.0.1", () => resolve(server));
});

/** A process owns a block by listening on its first port, so no other test takes a port while its server is down. */
async function* listFreePorts() {
  for (;;) {
    // The blocks are below the ephemeral ports, which the system may give to another test meanwhile.
    const first = randomInt(12_000 / BLOCK, 32_000 / BLOCK) * BLOCK;
    if (!(await listen(first))) continue;
    for (let port = first + 1; port < first + BLOCK; port++) {
      const probe = await listen(port);
      if (!probe) continue;
      await new Promise(resolve => probe.close(resolve));
      yield port;
    }
  }
}

const ports = listFreePorts();

export const findFreePort = async () => (await ports.next()).value;

export const findFreeAddress = async () => `127.0.0.1:${await findFreePort()}`;
