// The shop before a node that asks for tokens, started with its variables, as `make own-shop` does.

import assert from "node:assert/strict";
import { networkInterfaces } from "node:os";
import { join } from "node:path";
import { before, test } from "node:test";
import { Earlybird } from "@earlybird/sdk";
import { concert, sell } from "./sales.mjs";
import { openBrowser, openPage } from "./browser.mjs";
import { findFreePort, PLANS } from "./house.mjs";
import { opened, openNode, openShop, sign } from "./own-node.mjs";

let port;
let url;
let node;
let catalog;
let name;
let browser;

before(async () => {
  port = await findFreePort();
  url = `http://127.0.0.1:${port}`;
  node = await openNode(url);
  ({ catalog } = new Earlybird(`http://${node.grpc}`, { token: sign("kim", "admin") }));
  name = await sell({ catalog }, join(PLANS, "club.json"), "late-set", "Late set at the club", concert);
  browser = await openBrowser();
  opened.push(() => browser.close());
});

test("the shop sells what a node of one's own has", async () => {
  await catalog.updateSeller({ seller: { timeZone: "Asia/Seoul" }, updateMask: { paths: ["time_zone"] } });
  await openShop({
    NODE: `http://${node.grpc}`, BROWSERS: `http://${node.browsers}`, TOKEN: sign("web", "bff"), SHOP_URL: url,
    HOST: "0.0.0.0", PORT: String(port), PICTURES: "https://pictures.example",
  }, "earlybird-shop", "--simulate-payments");
  const [outside] = Object.values(networkInterfaces()).flat().filter(({ family, internal }) => family === "IPv4" && !internal);
  const answer = await fetch(`http://${outside?.address ?? "127.0.0.1"}:${port}/`);
  assert.match(answer.headers.get("content-security-policy"), /img-src 'self' https:\/\/pictures\.example;/);

  const page = await openPage(browser, url);
  const { startTime } = await catalog.getPerformance({ name });
  const time = new Date(Number(startTime.seconds) * 1000).toLocaleString("en-GB", { dateStyle: "full", timeStyle: "short", timeZone: "Asia/Seoul" });
  await page.getByText(time).waitFor();
  await page.getByRole("link", { name: /^Book.*Late set/ }).click();
  // Browsers write a comma behind the day of the week, or none.
  await page.getByText(time.split(/day,? /).at(-1)).first().waitFor();
  const lastsSeconds = Number(await page.locator("earlybird-seat-map").getAttribute("token-lasts"));
  assert.equal(Math.round(lastsSeconds / 60), 2);
  // The first token came with the page. The next one has to be asked for.
  await page.locator("earlybird-seat-map").evaluate(map => map.setAttribute("token", "over"));
  await page.getByRole("button", { name: "Find the best 2 seats" }).click();
  await page.getByRole("button", { name: /^Pay ₩/ }).click();
  await page.waitForURL(/\/pay\//);
  await page.getByRole("button", { name: /^Pay ₩/ }).click();
  await page.getByRole("heading", { name: "Booking confirmed" }).waitFor();
  assert.deepEqual(page.faults, []);
  await page.context().close();
});

test("the console asks who is there, and tells who did what", async () => {
  const page = await openPage(browser, `http://${node.console}/#/activity`);
  await page.getByLabel("Access token").fill(sign("lee", "admin"));
  await page.getByRole("button", { name: "Sign in" }).click();
  await page.getByRole("row", { name: /kim.*Create performance/ }).waitFor();
});
