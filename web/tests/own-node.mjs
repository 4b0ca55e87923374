// Starts a node that asks for tokens, and the shop as a program with its variables.

import { createHmac } from "node:crypto";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after } from "node:test";
import { payThrough, start, startShop } from "./sales.mjs";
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

export async function openNode(shopUrl, settings = {}) {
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
    ...settings,
  });
  opened.push(node.stop);
  return node;
}

export async function openShop(settings, program = "earlybird-shop", ...args) {
  const shop = await startShop(join(PROGRAMS, program), args, settings);
  opened.push(() => shop.stop());
  return shop;
}
