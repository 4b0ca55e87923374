// Starts a node that asks for tokens, and the shop as a program with its variables.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { createHmac } from "node:crypto";
import { once } from "node:events";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { after } from "node:test";
import { fileURLToPath } from "node:url";
import { payThrough, start } from "../shop/local.mjs";
import { PROGRAMS } from "./house.mjs";

const SECRET = "a secret of more than thirty-two bytes";

/** A token as a login would sign it. */
export function sign(subject, role) {
  const encode = value => Buffer.from(JSON.stringify(value)).toString("base64url");
  const claims = { sub: subject, iss: "login", aud: "seats", exp: Math.floor(Date.now() / 1000) + 600, roles: [role] };
  const signed = `${encode({ alg: "HS256" })}.${encode(claims)}`;
  return `${signed}.${createHmac("sha256", SECRET).update(signed).digest("base64url")}`;
}

/** What is closed after the test, the last first. */
export const opened = [];
after(async () => {
  for (const close of opened.reverse()) await close();
});

export async function openNode(shopUrl) {
  const folder = await mkdtemp(join(tmpdir(), "earlybird-own-"));
  opened.push(() => rm(folder, { recursive: true }));
  const secretFile = join(folder, "secret");
  await writeFile(secretFile, SECRET);
  const provider = await start(join(PROGRAMS, "toss-sim"), ["--listen", "127.0.0.1:0"], join(folder, "provider.json"), { RUST_LOG: "error" });
  opened.push(provider.stop);
  const args = ["serve", "--grpc-listen", "127.0.0.1:0", "--http-listen", "127.0.0.1:0", "--store", `sqlite://${folder}/earlybird.db`];
  const node = await start(join(PROGRAMS, "earlybird"), args, join(folder, "node.json"), {
    EARLYBIRD_LOG__LEVEL: "error",
    EARLYBIRD_AUTH__ENABLED: "true",
    EARLYBIRD_AUTH__ISSUER: "login",
    EARLYBIRD_AUTH__AUDIENCE: "seats",
    EARLYBIRD_AUTH__HS256_SECRET_FILE: secretFile,
    EARLYBIRD_CONSOLE__LISTEN: "127.0.0.1:0",
    EARLYBIRD_BROWSERS__SESSION_TTL: "2m",
    EARLYBIRD_BROWSERS__LISTEN: "127.0.0.1:0",
    EARLYBIRD_BROWSERS__ORIGINS: JSON.stringify([shopUrl]),
    ...payThrough(provider),
  });
  opened.push(node.stop);
  return node;
}

/** Starts the shop, and waits until it says that it is open. */
export async function openShop(settings, program = "main.mjs", ...args) {
  const shop = spawn(process.execPath, [fileURLToPath(new URL(`../shop/${program}`, import.meta.url)), ...args], { stdio: ["ignore", "pipe", "inherit"], env: { ...process.env, ...settings } });
  const exit = once(shop, "exit");
  opened.push(() => {
    shop.kill();
    return exit;
  });
  const [said] = await Promise.race([once(createInterface(shop.stdout), "line"), exit.then(([code]) => [`ended with ${code}`])]);
  assert.match(said, /^The shop is open/);
}
