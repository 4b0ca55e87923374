// The shop in a real browser, with a node and a payment provider: from the list of performances to the refund.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { sell } from "./sales.mjs";
import { openBrowser, openPage } from "./browser.mjs";
import { checkPage, eventually, openShopHouse, PLANS } from "./house.mjs";

let browser;
let house;

before(async () => {
  browser = await openBrowser();
  house = await openShopHouse();
});
after(async () => {
  await browser?.close();
  await house?.close();
});

/** Goes from the list of performances to the page on which two seats are paid for. */
async function holdTwoSeats(page) {
  await page.getByRole("link", { name: /Late set/ }).click();
  await page.getByText("Prices include a booking fee of ₩2,000").waitFor();
  await page.getByRole("button", { name: "Find the best 2 seats" }).click();
  await page.getByRole("button", { name: /^Pay ₩/ }).click();
  await page.waitForURL(/\/pay\//);
}

test("two seats are bought with a coupon, after a declined card, and one is given back", async () => {
  const page = await openPage(browser, house.url);
  await checkPage(page);
  await holdTwoSeats(page);
  await checkPage(page);
  await page.getByRole("button", { name: "Apply Welcome: 10% off" }).click();
  await page.getByText("discount of ₩39,600").waitFor();
  await page.getByLabel(/Card is declined/).check();
  await page.getByRole("button", { name: "Pay ₩360,400" }).click();
  await page.getByText("Your payment was declined.").waitFor();
  await page.getByRole("button", { name: "Pay ₩360,400" }).click();
  await page.getByRole("heading", { name: "Booking confirmed" }).waitFor();
  await checkPage(page);
  await page.getByText("Change or return tickets").click();
  await page.getByRole("button", { name: "Request a refund" }).click();
  await page.getByRole("alert").getByText("Select the tickets").waitFor();
  await page.getByLabel("Refund this ticket").first().check();
  await page.getByRole("button", { name: "Request a refund" }).click();
  await page.getByRole("heading", { name: "Your refund: ₩180,200" }).waitFor();
  await page.getByText("discount of ₩19,800").waitFor();
  await checkPage(page);
  await page.getByRole("button", { name: "Confirm refund" }).click();
  await page.getByRole("heading", { name: "Partially refunded" }).waitFor();
  await page.getByRole("link", { name: "My tickets" }).click();
  await page.getByRole("link", { name: /Late set.*1 seat / }).waitFor();
  await checkPage(page);
  assert.deepEqual(page.faults, []);
  await page.context().close();
});

// Its prices are those of VIP seats, so it runs before other tests hold the best of them.
test("a child's ticket is chosen after the seats, and costs half", async () => {
  const page = await openPage(browser, house.url);
  await holdTwoSeats(page);
  await page.getByLabel("Ticket").first().selectOption("Child: ₩101,000");
  await page.getByRole("button", { name: "Pay ₩301,000" }).waitFor();
  await page.getByText("₩101,000", { exact: true }).waitFor();
  await page.getByText("Cancellation fees").click();
  await page.getByText("Until 7 days before").waitFor();
  await checkPage(page);
  await page.getByRole("button", { name: "Pay ₩301,000" }).click();
  await page.getByRole("heading", { name: "Booking confirmed" }).waitFor();
  await page.getByText(/, Child$/).waitFor();
  assert.deepEqual(page.faults, []);
  await page.context().close();
});

test("the pages may call no other host than the node, and axe finds nothing on them in the dark", async () => {
  const page = await openPage(browser, house.url, { colorScheme: "dark" });
  await checkPage(page);
  await holdTwoSeats(page);
  await checkPage(page);
  for (const url of [house.url, page.url()]) {
    const policy = (await page.request.get(url)).headers()["content-security-policy"];
    assert.match(policy, /^default-src 'none';/);
    assert.doesNotMatch(policy.replace(/connect-src 'self' http:\/\/127\.0\.0\.1:\d+/, ""), /http|\*|unsafe/);
  }
  await page.context().close();
});

test("another site can neither act for a buyer nor replace their cookie", async () => {
  const page = await openPage(browser, house.url);
  await holdTwoSeats(page);
  const paying = page.url();
  const amount = await page.locator("[name=amount]").inputValue();
  const cookies = await page.context().cookies();
  await page.goto(`data:text/html,<form method="post" action="${paying.replace("/pay/", "/choice/")}"><button>Win</button></form>`);
  const [posted] = await Promise.all([page.waitForResponse(/choice/), page.getByRole("button").click()]);
  assert.equal(posted.status(), 403);
  assert.deepEqual(await page.context().cookies(), cookies);
  const paid = await page.request.get(`${paying.replace("/pay/", "/paid/")}?paymentKey=forged&amount=${amount}`);
  assert.equal(paid.status(), 403);
  assert.equal((await fetch(paying)).status, 404, "the hold is nobody else's business");
  await page.context().close();
});

test("Pay applies a coupon first, also behind a proxy that forbids referrers", async () => {
  const page = await openPage(browser, house.url);
  await holdTwoSeats(page);
  await page.route(page.url(), async route => {
    const response = await route.fetch();
    await route.fulfill({ response, headers: { ...response.headers(), "referrer-policy": "no-referrer" } });
  }, { times: 1 });
  await page.reload();
  // As a browser restores it: without an event.
  await page.locator("[name=coupon]").evaluate(list => list.add(new Option("", document.querySelector("[name=use]").value, false, true)));
  await page.getByRole("button", { name: /^Pay ₩/ }).click();
  await page.getByText(/discount of ₩/).waitFor();
  await page.context().close();
});

test("no coupon is taken without a hold", async () => {
  const count = async () => (await house.api.coupons.getCampaign({ name: "campaigns/welcome" })).issued;
  const before = await count();
  assert.equal(typeof before, "bigint");
  const body = new URLSearchParams({ coupon: "campaigns/welcome" });
  await fetch(`${house.url}/choice/performances/late-set/holds/999`, { method: "POST", headers: { origin: house.url }, body });
  assert.equal(await count(), before);
});

test("each page tells the date by the clocks of the venue", async () => {
  const { catalog } = house.api;
  const [timeZone, requestId] = ["Pacific/Auckland", randomUUID()];
  await catalog.updateVenue({ venue: { name: "venues/club", timeZone }, updateMask: { paths: ["time_zone"] }, requestId });
  const { startTime } = await catalog.getPerformance({ name: "performances/late-set" });
  const time = new Date(Number(startTime.seconds) * 1000).toLocaleString("en-GB", { dateStyle: "full", timeStyle: "short", timeZone });
  const page = await openPage(browser, house.url);
  // Browsers write a comma behind the day of the week, or none.
  const tellsTime = () => page.getByText(time.split(/day,? /).at(-1)).first().waitFor();
  await tellsTime();
  await page.getByRole("link", { name: /Late set/ }).click();
  await tellsTime();
  assert.ok(await page.evaluate(() => document.documentElement.scrollHeight <= innerHeight), "the page of the map does not scroll");
  await page.getByRole("button", { name: "Find the best 2 seats" }).click();
  await page.getByRole("button", { name: /^Pay ₩/ }).click();
  await page.waitForURL(/\/pay\//);
  await tellsTime();
  await page.getByRole("button", { name: /^Pay ₩/ }).click();
  await page.getByRole("heading", { name: "Booking confirmed" }).waitFor();
  await tellsTime();
  await page.context().close();
});

test("a payment whose answer is lost is found again", async () => {
  const page = await openPage(browser, house.url);
  await holdTwoSeats(page);
  await page.getByLabel(/response is lost/).check();
  await page.getByRole("button", { name: /^Pay ₩/ }).click();
  await page.getByRole("heading", { name: /Booking confirmed|My tickets/ }).waitFor();
  await page.getByText("Booking confirmed").first().waitFor();
  await page.context().close();
});

test("a performance without a date is listed last, and can be bought", async () => {
  const seconds = at => ({ seconds: BigInt(Date.parse(at) / 1000), nanos: 0 });
  const create = (performanceId, displayName, closes) => house.api.catalog.createPerformance({
    performanceId, requestId: randomUUID(),
    performance: {
      displayName, venue: "venues/club", currencyCode: "KRW",
      prices: ["VIP", "R", "S", "A"].map((category, rank) => ({ category, amountMinor: BigInt(90_000 - 10_000 * rank) })),
      phases: [{ kind: 2, openTime: seconds("2020-01-01"), closeTime: seconds(closes), waitlistOpen: true }],
    },
  });
  await create("carmen", "Carmen", "2036-01-01");
  await create("aida", "Aida", "2020-01-02");
  const page = await openPage(browser, house.url);
  assert.deepEqual(await page.locator(".shows h2").allTextContents(), ["Late set at the club", "Carmen"]);
  await checkPage(page);
  await page.getByRole("link", { name: /Carmen/ }).click();
  await page.getByRole("button", { name: "Find the best 2 seats" }).click();
  await page.getByRole("button", { name: /^Pay ₩/ }).click();
  await page.waitForURL(/\/pay\//);
  await page.getByRole("button", { name: /^Pay ₩/ }).click();
  await page.getByRole("heading", { name: "Booking confirmed" }).waitFor();
  await page.getByRole("link", { name: "My tickets" }).click();
  await page.getByRole("link", { name: /Carmen.*2 seats/ }).waitFor();
  assert.deepEqual(page.faults, []);
  await page.context().close();
});

test("the dates of a show stand together", async () => {
  const { catalog, shows } = house.api;
  const { prices, phases } = await catalog.getPerformance({ name: "performances/late-set" });
  const dates = await Promise.all([1, 2].map(async night => {
    const startTime = { seconds: BigInt(Date.parse(`2035-05-0${night}T10:00:00Z`) / 1000), nanos: 0 };
    const performance = { displayName: `Tosca, night ${night}`, venue: "venues/club", currencyCode: "KRW", prices, phases, startTime };
    return { performance: (await catalog.createPerformance({ performanceId: `tosca-${night}`, performance, requestId: randomUUID() })).name };
  }));
  const show = { title: "Tosca", artist: "Ensemble", genre: "Opera", runningTime: { seconds: 9_000n, nanos: 0 }, ageMin: 12, dates };
  await shows.createShow({ showId: "tosca", show, requestId: randomUUID() });
  const page = await openPage(browser, house.url);
  // Other nodes, and the search, are some seconds behind.
  const listed = page.locator(".show", { hasText: "Ensemble · Opera · 150 minutes · Ages 12+" });
  await eventually("show", async () => (await listed.count()) || page.reload().then(() => false));
  assert.equal(await listed.getByRole("link").count(), 2);
  await checkPage(page);
  await listed.getByRole("link").last().click();
  await page.getByRole("heading", { name: "Tosca, night 2" }).first().waitFor();
  assert.deepEqual(page.faults, []);
  await page.context().close();
});

test("what is long is sent packed", async () => {
  for (const path of ["/earlybird-seat-map.js", "/shop.css"]) {
    assert.equal((await fetch(house.url + path)).headers.get("content-encoding"), "gzip", path);
  }
});

test("what is no page is not found", async () => {
  for (const path of ["//", "/%", "/%ff", "/performances/none", "/performances/none/orders/1"]) {
    const answer = await fetch(house.url + path);
    assert.equal(answer.status, 404, path);
    assert.match(await answer.text(), /<a class="button" href="\/">Events</, path);
  }
});

test("an order is shown to nobody else", async () => {
  const page = await openPage(browser, house.url);
  const answer = await page.goto(`${house.url}/performances/late-set/orders/1`);
  assert.equal(answer.status(), 404);
  await page.context().close();
});

test("the shop speaks Korean", async () => {
  const page = await openPage(browser, house.url);
  await page.getByRole("link", { name: "한국어" }).click();
  await page.getByRole("heading", { name: "공연 목록" }).waitFor();
  await page.getByRole("link", { name: /Late set/ }).click();
  await page.getByRole("button", { name: "2석 자동 배정" }).waitFor();
  await page.context().close();
});

test("seats that a coupon pays for are taken for nothing", async () => {
  await house.api.coupons.createCampaign({
    campaignId: "guests", requestId: randomUUID(),
    campaign: { displayName: "Guest list", discount: { case: "percentBasisPoints", value: 10_000 }, currencyCode: "KRW", perMemberMax: 1, validDays: 1, claimable: true, performances: ["performances/free"] },
  });
  await sell(house.api, join(PLANS, "club.json"), "free", "For friends");
  const page = await openPage(browser, `${house.url}/performances/free`);
  await page.getByRole("button", { name: "Find the best 2 seats" }).click();
  await page.getByRole("button", { name: /^Pay ₩/ }).click();
  await page.getByRole("button", { name: "Apply Guest list" }).click();
  await page.getByRole("button", { name: "Confirm free booking" }).click();
  await page.getByRole("heading", { name: "Booking confirmed" }).waitFor();
  await page.context().close();
});
