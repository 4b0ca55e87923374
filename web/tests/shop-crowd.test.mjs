// The shop under a crowd: files that browsers keep, pages that retry, and sign-in before the opening.

import assert from "node:assert/strict";
import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { HttpBrowser, openMailingShop, readField } from "./http-browser.mjs";

let house;
before(async () => {
  house = await openMailingShop({ nodeSettings: { EARLYBIRD_MAIL__MESSAGES_PER_MINUTE_MAX: "6" } });
});
after(() => house?.close());

const open = (path, form) => new HttpBrowser(house).open(path, form);

test("a file's hashed address is kept for good, and changes with the venue's own file", async () => {
  const findStyle = async () => /"stylesheet" href="(.*?)"/.exec((await open("/")).text)[1];
  const first = await findStyle();
  await mkdir(join(house.folder, "public"));
  await writeFile(join(house.folder, "public/shop.css"), "a {}");
  await house.killAndRestartShop();
  const files = await Promise.all([await findStyle(), first, "/shop.css"].map(path => open(path)));
  assert.deepEqual(files.map(({ text, headers }) => `${text} ${headers.get("cache-control")}`), ["a {} public, max-age=31536000, immutable", "a {} no-cache", "a {} no-cache"]);
});

test("the seat page says that a buyer has nothing only while that is so", async () => {
  const [buyer, performance] = [new HttpBrowser(house), await house.sellDate()];
  assert.match((await buyer.open(performance)).text, /claims="none"/);
  await buyer.hold(performance, [0]);
  assert.doesNotMatch((await buyer.open(performance)).text, /claims=/);
});

test("a code's form signs in again if its answer was lost, but not after a sign-out", async () => {
  const buyer = new HttpBrowser(house);
  const request = readField(await buyer.open("sign-in", { email: "lost@example.com" }), "request");
  const form = { request, code: /\d{6}/.exec((await house.inbox.take("lost@example.com", /sign-in code/)).text)[0] };
  const cookies = Object.fromEntries(buyer.cookies);
  await new HttpBrowser(house, cookies).open("sign-in/code", form);
  await buyer.open("sign-in/code", form);
  assert.ok(buyer.cookies.has("session"));
  await buyer.open("sign-out", {});
  buyer.cookies.set("address", cookies.address);
  assert.match((await buyer.open("sign-in/code", form)).text, /wrong or has expired/);
});

test("reads, and the way out of a bank's step, retry while the node is down", async () => {
  const order = `${await house.sellDate()}/orders/1`;
  await house.withoutNode(async () => {
    const pages = await Promise.all([...["/", order, `tickets/${order}`].map(path => open(path)), open(`cancel-payment/${order}`, {})]);
    for (const { status, headers, path } of pages) assert.ok(status === 503 && headers.has("retry-after"), path);
  });
});

test("an event invites to sign in until it opens, and the page tells a code's wait", async () => {
  const inHours = hours => ({ seconds: BigInt(Math.floor(Date.now() / 1000) + 3_600 * hours) });
  for (const hours of [1, -1]) {
    const performance = await house.sellDate({ phases: [{ kind: 2, openTime: inHours(hours), closeTime: inHours(9) }] });
    assert.equal(/Sign in now/.test((await open(performance.replace("performances", "events"))).text), hours > 0);
  }
  assert.match((await open("sign-in", { email: "first@example.com" })).text, /A code is on its way/);
  await Promise.all(Array.from({ length: 40 }, (_, number) => open("sign-in", { email: `fan${number}@example.com` })));
  assert.match((await open("sign-in", { email: "last@example.com" })).text, /can take about \d+ minute/);
});
