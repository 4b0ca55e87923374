// Ports for servers that restart, or whose address has to be known before they listen.

import { randomInt } from "node:crypto";
import { createServer } from "node:net";

/** It is below the ephemeral ports, which the system may give to another test meanwhile. */
export const findFreePort = () => new Promise(resolve => {
  const [probe, port] = [createServer(), randomInt(12_000, 32_000)];
  probe.once("error", () => resolve(findFreePort())).listen(port, "127.0.0.1", () => probe.close(() => resolve(port)));
});

export const findFreeAddress = async () => `127.0.0.1:${await findFreePort()}`;
