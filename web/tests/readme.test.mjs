// Runs the examples of the seat map and seating plan pages in a browser.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { readFile } from "node:fs/promises";
import { test } from "node:test";
import { createToken, element, findMap, house, open, page, press, sellDate, shows, visit } from "./seat-map.mjs";

const readPage = name => readFile(new URL(`../../docs/api/${name}.md`, import.meta.url), "utf8");
const README = await readPage("seat-map");
const PLANS = await readPage("seating-plans");
const example = language => (README + PLANS).match(new RegExp(`\`\`\`${language}\\n(.+?)\`\`\``, "s"))[1];

test("the plain page holds seats and pays for them", async () => {
  await sellDate();
  await visit("about:blank");
  const shop = new URL(house.page());
  const html = example("html")
    .replace("https://seats.example", shop.searchParams.get("server"))
    .replace("performances/carmen", house.performance);
  await page.route("**/seat-session/**", async route => route.fulfill({ body: await createToken() }));
  await page.exposeFunction("pay", async (hold, amountMinor) => {
    await house.orders.payHold({ hold, buyerId: "ann", amountMinor: BigInt(amountMinor), paymentKey: randomUUID(), requestId: randomUUID() });
  });
  await page.goto(house.serve(`<!doctype html><title>Seats</title>${html}`));
  await findMap();
  await press("Find the best 2 seats");
  await press(/^Pay ₩/);
  await shows("Your tickets");
});

test("the hall of one's own is shown whole, and the names of its prices fit on a phone", async () => {
  await open({ change: plan => Object.assign(plan, JSON.parse(example("json"))) });
  await shows("4 of 4 seats left");
  await page.setViewportSize({ width: 1200, height: 800 });
  await page.evaluate(() => new Promise(resolve => requestAnimationFrame(() => requestAnimationFrame(resolve))));
  assert.ok(await element().locator(".overview").isHidden(), "the small hall would only hide seats");
  await page.setViewportSize({ width: 360, height: 740 });
  const isCut = price => price.scrollWidth > price.clientWidth || price.getBoundingClientRect().right > innerWidth;
  for (const price of await element().locator(".price").all()) assert.equal(await price.evaluate(isCut), false, await price.textContent());
});

test("each part that is documented is open to the page's style", async () => {
  await open();
  await press("Find the best 2 seats");
  await shows("to pay");
  const documented = [...README.match(/^Parts: (.+?)\./m)[1].matchAll(/`(.+?)`/g)].map(([, name]) => name);
  const found = await element().evaluate(map => [...map.shadowRoot.querySelectorAll("[part]")].flatMap(each => [...each.part]));
  assert.deepEqual(new Set(found), new Set(documented));
});

test("frameworks set all that is documented as attributes", async () => {
  await open();
  const names = [...README.matchAll(/^\| `([a-z-]+)` \|/gm)].map(([, name]) => name);
  assert.ok(names.includes("performance") && names.includes("token-lasts"));
  // React 19 and Vue set a property instead, where the element has one of that name.
  assert.deepEqual(await page.evaluate(each => each.filter(name => name in document.querySelector("earlybird-seat-map")), names), ["lang"]);
});
