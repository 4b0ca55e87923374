// The shop before a node that asks for tokens, started with its variables, as whoever copies it does.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { createHmac } from "node:crypto";
import { once } from "node:events";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { networkInterfaces, tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { after, test } from "node:test";
import { fileURLToPath } from "node:url";
import { Earlybird } from "@earlybird/sdk";
import { concert, payThrough, sell, start } from "../shop/local.mjs";
import { openBrowser, openPage } from "./browser.mjs";
import { findFreePort, PLANS, PROGRAMS } from "./house.mjs";

const SECRET = "a secret of more than thirty-two bytes";

/** A token as a login would sign it. */
function sign(subject, role) {
  const encode = value => Buffer.from(JSON.stringify(value)).toString("base64url");
  const claims = { sub: subject, iss: "login", aud: "seats", exp: Math.floor(Date.now() / 1000) + 600, roles: [role] };
  const signed = `${encode({ alg: "HS256" })}.${encode(claims)}`;
  return `${signed}.${createHmac("sha256", SECRET).update(signed).digest("base64url")}`;
}

/** What is closed after the test, the last first. */
const opened = [];
after(async () => {
  for (const close of opened.reverse()) await close();
});

async function openNode(shopUrl) {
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
async function openShop(settings, program = "main.mjs", ...args) {
  const shop = spawn(process.execPath, [fileURLToPath(new URL(`../shop/${program}`, import.meta.url)), ...args], { stdio: ["ignore", "pipe", "inherit"], env: { ...process.env, ...settings } });
  const exit = once(shop, "exit");
  opened.push(() => (shop.kill(), exit));
  const [said] = await Promise.race([once(createInterface(shop.stdout), "line"), exit.then(([code]) => [`ended with ${code}`])]);
  assert.match(said, /^The shop is open/);
}

test("the shop sells what a node of one's own has", async () => {
  const port = await findFreePort();
  const url = `http://127.0.0.1:${port}`;
  const node = await openNode(url);
  const { catalog } = new Earlybird(`http://${node.grpc}`, { token: sign("ops", "admin") });
  const name = await sell({ catalog }, join(PLANS, "club.json"), "late-set", "Late set at the club", concert);
  await openShop({
    NODE: `http://${node.grpc}`, BROWSERS: `http://${node.browsers}`, TOKEN: sign("web", "bff"), SHOP_URL: url,
    HOST: "0.0.0.0", PORT: String(port), TIME_ZONE: "Asia/Seoul", PICTURES: "https://pictures.example",
  });
  const [outside] = Object.values(networkInterfaces()).flat().filter(({ family, internal }) => family === "IPv4" && !internal);
  const answer = await fetch(`http://${outside?.address ?? "127.0.0.1"}:${port}/`);
  assert.match(answer.headers.get("content-security-policy"), /img-src 'self' https:\/\/pictures\.example;/);

  const browser = await openBrowser();
  opened.push(() => browser.close());
  const page = await openPage(browser, url);
  const { startTime } = await catalog.getPerformance({ name });
  const time = new Date(Number(startTime.seconds) * 1000).toLocaleString("en-GB", { dateStyle: "full", timeStyle: "short", timeZone: "Asia/Seoul" });
  await page.getByText(time).waitFor();
  await page.getByRole("link", { name: /Late set/ }).click();
  // Browsers write a comma behind the day of the week, or none.
  await page.getByText(time.split(/day,? /).at(-1)).first().waitFor();
  assert.ok(Math.abs((await page.locator("earlybird-seat-map").getAttribute("token-lasts")) - 120) < 2);
  // The first token came with the page. The next one has to be asked for.
  await page.locator("earlybird-seat-map").evaluate(map => map.setAttribute("token", "over"));
  await page.getByRole("button", { name: "Find the best 2 seats" }).click();
  await page.getByRole("button", { name: /^Pay ₩/ }).click();
  await page.waitForURL(/\/pay\//);
  await page.getByRole("button", { name: /^Pay ₩/ }).click();
  await page.getByRole("heading", { name: "Booking confirmed" }).waitFor();
  assert.deepEqual(page.faults, []);
});

test("the console asks who is there, and tells who did what", async () => {
  const node = await openNode("http://127.0.0.1:1");
  await sell(new Earlybird(`http://${node.grpc}`, { token: sign("kim", "admin") }), join(PLANS, "club.json"), "late-set", "Late set at the club", concert);
  const browser = await openBrowser();
  opened.push(() => browser.close());
  const page = await openPage(browser, `http://${node.console}`);
  await page.getByLabel("Access token").fill(sign("lee", "admin"));
  await page.getByRole("button", { name: "Sign in" }).click();
  await page.getByText("Late set at the club").first().waitFor();
  await page.getByRole("row", { name: /kim.*CreatePerformance/ }).waitFor();
});

test("make shop sells a hall of one's own", async () => {
  const port = await findFreePort();
  await openShop({ PROGRAMS, PORT: String(port) }, "local.mjs", join(PLANS, "club.json"));
  assert.match(await (await fetch(`http://127.0.0.1:${port}/`)).text(), /Opening night/);
});
