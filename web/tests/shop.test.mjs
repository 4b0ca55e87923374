// The shop with a node and a payment provider: from the list of performances to the refund.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { sell } from "./sales.mjs";
import { openBrowser, openPage } from "./browser.mjs";
import { checkPage, eventually, openShopHouse, PLANS } from "./house.mjs";
import { HttpBrowser } from "./http-browser.mjs";

const LATE_SET = "performances/late-set";
const TIME_ZONE = "Pacific/Auckland";

let browser;
let house;
let page;
/** The start of the late set by the clocks of its venue. */
let localStart;

before(async () => {
  [browser, house] = await Promise.all([openBrowser(), openShopHouse()]);
  const { catalog } = house.api;
  const venue = { name: "venues/club", timeZone: TIME_ZONE };
  await catalog.updateVenue({ venue, updateMask: { paths: ["time_zone"] } });
  const start = new Date(Number((await catalog.getPerformance({ name: LATE_SET })).startTime.seconds) * 1000);
  const time = start.toLocaleString("en-GB", { dateStyle: "full", timeStyle: "short", timeZone: TIME_ZONE });
  // Browsers write a comma behind the day of the week, or none.
  localStart = time.split(/day,? /).at(-1);
  page = await openPage(browser, "about:blank");
});
after(async () => {
  await browser?.close();
  await house?.close();
});

const click = name => page.getByRole("button", { name }).click();

/** Holds the best two seats of the late set that are still free, and returns the path of their checkout. */
async function holdTwoSeats(buyerId) {
  return `pay/${(await house.api.seating.holdBestAvailable({ performance: LATE_SET, buyerId, count: 2 })).name}`;
}

async function openCheckoutInBrowser() {
  await page.context().clearCookies();
  const { buyer } = await (await page.request.get(`${house.url}/session/${LATE_SET}`)).json();
  await page.goto(`${house.url}/${await holdTwoSeats(buyer)}`);
}

test("two seats are bought with a coupon, after a declined card, and one is given back", async () => {
  await page.goto(house.url);
  await checkPage(page);
  await page.getByRole("link", { name: /Book.*Late set/ }).click();
  await page.getByText("Prices include a booking fee of ₩2,000").waitFor();
  await page.getByText(localStart).first().waitFor();
  const isScrolling = await page.evaluate(() => document.documentElement.scrollHeight > innerHeight);
  assert.equal(isScrolling, false, "the page of the map does not scroll");
  await click("Find the best 2 seats");
  await page.getByText("left to pay").first().waitFor();
  const [readPrices, prices] = [() => page.locator(".ticket p b").allTextContents(), ["₩200,000", "₩200,000"]];
  assert.deepEqual(await readPrices(), prices);
  await click(/^Pay ₩/);
  await page.getByText("Prices include ₩4,000 in booking fees.").waitFor();
  assert.deepEqual(await readPrices(), prices, "the checkout has the prices of the seat map");
  await click("Apply Welcome: 10% off");
  await page.getByText("discount of ₩39,600").waitFor();
  await page.getByLabel(/Card is declined/).check();
  await click("Pay ₩360,400");
  await page.getByText("Your payment was declined.").waitFor();
  await click("Pay ₩360,400");
  await page.getByRole("heading", { name: "Booking confirmed" }).waitFor();
  await page.getByText("Change or return tickets").click();
  await click("Request a refund");
  await page.getByRole("alert").getByText("Select the tickets").waitFor();
  await page.getByLabel("Refund this ticket").first().check();
  await click("Request a refund");
  await page.getByRole("heading", { name: "Your refund: ₩180,200" }).waitFor();
  await page.getByText("discount of ₩19,800").waitFor();
  await checkPage(page);
  await click("Confirm refund");
  await page.getByRole("heading", { name: "Partially refunded" }).waitFor();
  await page.getByRole("link", { name: "My tickets" }).click();
  await page.getByRole("link", { name: /Late set.*1 seat / }).waitFor();
  assert.deepEqual(page.faults, []);
});

// Its prices are those of VIP seats, so it runs before other tests hold the best of them.
test("a child's ticket is chosen after the seats, and costs half", async () => {
  const buyer = new HttpBrowser(house);
  const checkout = await buyer.open(await holdTwoSeats(await buyer.readBuyer(LATE_SET)));
  assert.match(checkout.words, /Cancellation fees.*Until 7 days before/);
  const [first, second] = checkout.list("select");
  const ticket = [first.find("option", "Child: ₩101,000"), second.find("option", "Standard: ₩200,000")];
  const chosen = await buyer.press(checkout, /^Apply$/, { ticket: ticket.map(option => option.attributes.value) });
  assert.match(chosen.words, /, Child ₩101,000.*Pay ₩301,000/);
  assert.match((await buyer.pressPay(chosen)).words, /Booking confirmed.*, Child ₩101,000/);
});

test("the pages may call no other host than the node", async () => {
  const buyer = new HttpBrowser(house);
  for (const path of ["/", await holdTwoSeats(await buyer.readBuyer(LATE_SET))]) {
    const policy = (await buyer.open(path)).headers.get("content-security-policy");
    assert.match(policy, /^default-src 'none';/);
    assert.doesNotMatch(policy.replace(/connect-src 'self' http:\/\/127\.0\.0\.1:\d+/, ""), /http|\*|unsafe/);
  }
});

test("axe finds nothing on the list and the checkout in the dark", async context => {
  await page.emulateMedia({ colorScheme: "dark" });
  context.after(() => page.emulateMedia({ colorScheme: "light" }));
  await page.goto(house.url);
  await checkPage(page);
  await openCheckoutInBrowser();
  await checkPage(page);
});

test("another site can neither act for a buyer nor replace their cookie", async () => {
  await openCheckoutInBrowser();
  const paying = page.url();
  const amount = await page.locator("[name=amount]").inputValue();
  const cookies = await page.context().cookies();
  await page.goto(`data:text/html,<form method="post" action="${paying.replace("/pay/", "/choice/")}"><button>Win</button></form>`);
  const [posted] = await Promise.all([page.waitForResponse(/choice/), page.getByRole("button").click()]);
  assert.equal(posted.status(), 403);
  await page.waitForURL(/^http:/);
  assert.deepEqual(await page.context().cookies(), cookies);
  const paid = await page.request.get(`${paying.replace("/pay/", "/paid/")}?paymentKey=forged&amount=${amount}`);
  assert.equal(paid.status(), 403);
  assert.equal((await fetch(paying)).status, 404, "the hold is nobody else's business");
});

test("a coupon is applied also behind a proxy that forbids referrers", async () => {
  await page.route("**/pay/performances/**", async route => {
    const response = await route.fetch();
    await route.fulfill({ response, headers: { ...response.headers(), "referrer-policy": "no-referrer" } });
  }, { times: 1 });
  await openCheckoutInBrowser();
  await click("Apply Welcome: 10% off");
  await page.getByText(/discount of ₩/).waitFor();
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
  const buyer = new HttpBrowser(house);
  const checkout = await buyer.open(await holdTwoSeats(await buyer.readBuyer(LATE_SET)));
  const pages = [await buyer.open("/"), await buyer.open("events/late-set"), checkout, await buyer.pressPay(checkout)];
  for (const { words } of pages) assert.ok(words.includes(localStart), words);
});

test("a payment whose answer is lost is found again", async context => {
  const shop = await openShopHouse({ nodeSettings: () => ({ EARLYBIRD_PAYMENTS__TOSS__READ_TIMEOUT: "1s" }) });
  context.after(() => shop.close());
  const buyer = new HttpBrowser(shop);
  const checkout = await buyer.checkOut(LATE_SET, [0]);
  const { url } = await buyer.pressPay(checkout, { paymentKey: checkout.listChoices("response is lost") });
  await eventually("confirmation", async () => (await buyer.open(url)).words.includes("Booking confirmed"));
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
  const buyer = new HttpBrowser(house);
  const list = await buyer.open("/");
  assert.deepEqual(list.listWords("h2"), ["Late set at the club", "Carmen"]);
  await buyer.follow(list, "Book : Carmen");
  await buyer.showIn(page, "performances/carmen");
  await click("Find the best 2 seats");
  await click(/^Pay ₩/);
  await page.waitForURL(/\/pay\//);
  const order = await buyer.pressPay(await buyer.open(page.url()));
  assert.equal(order.heading, "Booking confirmed");
  assert.match((await buyer.follow(order, "My tickets")).words, /Carmen.*2 seats/);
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
  const guest = new HttpBrowser(house);
  // Other nodes, and the search, are some seconds behind.
  await eventually("show", async () => (await guest.open("/")).listWords("h2").includes("Tosca"));
  const list = await guest.open("/");
  assert.match(list.words, /Tosca Ensemble · Opera · 150 minutes · Ages 12\+ 1 May 2035 – 2 May 2035 2 dates/);
  const links = (await guest.follow(list, "Book : Tosca")).list("section", "dates")[0].list("a");
  assert.equal(links.length, 2);
  assert.equal((await guest.open(links[1].attributes.href)).heading, "Tosca, night 2");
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
  const order = await new HttpBrowser(house).buy(LATE_SET, [59], "ann@example.com");
  assert.equal((await new HttpBrowser(house).open(order)).status, 404);
});

test("the shop and its seat map speak Korean", async () => {
  const buyer = new HttpBrowser(house);
  assert.equal((await buyer.follow(await buyer.open("/"), "한국어")).heading, "공연 목록");
  await buyer.showIn(page, LATE_SET);
  await page.getByRole("button", { name: "2석 자동 배정" }).waitFor();
});

test("an account number is copied, its page follows the order, and axe finds nothing", async () => {
  const terms = { depositTtl: { seconds: 3_600n } };
  const performance = await sell(house.api, join(PLANS, "club.json"), "deposit", "Deposit", terms);
  const buyer = new HttpBrowser(house);
  const checkout = await buyer.checkOut(performance, [0]);
  const order = await buyer.pressPay(checkout, { paymentKey: checkout.listChoices("bank transfer") });
  await buyer.showIn(page, `cancel/${order.path}`);
  await page.getByRole("heading", { name: "Cancel this order?" }).waitFor();
  await checkPage(page);
  await page.context().grantPermissions(["clipboard-read", "clipboard-write"]);
  await page.getByRole("link", { name: "Keep order" }).click();
  await page.getByRole("button", { name: "Copy the account number" }).click();
  await page.getByRole("button", { name: "Copied" }).waitFor();
  const { virtualAccount } = await house.api.orders.getOrder({ name: order.path });
  assert.equal(await page.evaluate(() => navigator.clipboard.readText()), virtualAccount.accountNumber);
  await checkPage(page);
  await buyer.waitForHeading(await buyer.open(`cancel/${order.path}`, {}), "Order cancelled");
  await page.evaluate(() => document.dispatchEvent(new Event("visibilitychange")));
  await page.getByRole("heading", { name: "Order cancelled" }).waitFor();
});

test("seats that a coupon pays for are taken for nothing", async () => {
  await house.api.coupons.createCampaign({
    campaignId: "guests", requestId: randomUUID(),
    campaign: { displayName: "Guest list", discount: { case: "percentBasisPoints", value: 10_000 }, currencyCode: "KRW", perMemberMax: 1, validDays: 1, claimable: true, performances: ["performances/free"] },
  });
  await sell(house.api, join(PLANS, "club.json"), "free", "For friends");
  const buyer = new HttpBrowser(house);
  const checkout = await buyer.press(await buyer.checkOut("performances/free", [0, 1]), "Apply Guest list");
  const order = await buyer.waitForPayment(await buyer.press(checkout, "Confirm free booking"));
  assert.equal(order.heading, "Booking confirmed");
});
