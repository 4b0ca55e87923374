// Paying in the provider's own window, with a stand-in for its script.

import assert from "node:assert/strict";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { MoneyOutcome } from "../api/earlybird/v1/orders_pb.js";
import { HttpBrowser, openMailingShop } from "./http-browser.mjs";
import { sell } from "./sales.mjs";
import { openBrowser, openPage } from "./browser.mjs";
import { checkPage, openShopHouse, PLANS } from "./house.mjs";

const LATE_SET = "performances/late-set";

let browser;
let files;
let house;
let page;
/** The provider of the shop whose checkout is open. */
let provider;

before(async () => {
  browser = await openBrowser();
  files = await mkdtemp(join(tmpdir(), "earlybird-window-"));
  await writeFile(join(files, "en.toml"), 'words.how_to_pay = "Call 0117 496 0000 with your card."');
  house = await openShopHouse({
    tossClientKey: "test_gck_stand_in",
    config: `cache_ms = 0\nfiles_dir = "${files}"`,
    nodeSettings: () => ({ EARLYBIRD_PAYMENTS__OWN_SERVICE: "true" }),
  });
  page = await openWithWindow();
});
after(async () => {
  await browser?.close();
  await house?.close();
  await rm(files, { recursive: true });
});

// What a buyer does in the window is in `outcome`: pays, or ends it with one of the provider's codes.
const SCRIPT = `window.TossPayments = () => ({ widgets() {
  let amount;
  return {
    async setAmount(wanted) { amount = wanted; },
    async renderPaymentMethods({ selector }) { document.querySelector(selector).textContent = "By card"; },
    async renderAgreement() {},
    async requestPayment({ orderId, orderName, successUrl, failUrl }) {
      if (orderName.length > 100 || !orderName.isWellFormed()) throw new Error("orderName");
      const { outcome } = window;
      if (outcome === "BELOW_MINIMUM_AMOUNT") throw Object.assign(new Error("The amount is too small."), { code: outcome });
      const paymentKey = "window-" + crypto.randomUUID();
      if (!outcome) await openSession({ paymentKey, orderId, amount: amount.value, currency: amount.currency });
      const address = new URL(outcome ? failUrl : successUrl);
      for (const [name, value] of Object.entries(outcome ? { code: outcome, orderId } : { paymentKey, orderId, amount: amount.value })) address.searchParams.append(name, value);
      location.assign(address);
    },
  };
} });`;

async function openWithWindow() {
  const page = await openPage(browser, "about:blank");
  await page.route("https://js.tosspayments.com/**", route => route.fulfill({ contentType: "text/javascript", body: SCRIPT }));
  // The provider refuses payments that were opened for another order or amount.
  await page.exposeFunction("openSession", async session => {
    const opened = await fetch(`${provider}/sim/sessions`, { method: "POST", headers: { "content-type": "application/json" }, body: JSON.stringify(session) });
    assert.ok(opened.ok, await opened.text());
  });
  return page;
}

async function openCheckout(shop, performance, seats) {
  const buyer = new HttpBrowser(shop);
  provider = shop.provider;
  await buyer.showIn(page, `pay/${await buyer.hold(performance, seats)}`);
}

/** Opens the payment page for two seats of 25.55 each. */
async function holdTwoSeats(currencyCode) {
  const settings = prices => ({ currencyCode, prices: prices.map(price => ({ ...price, amountMinor: 2_555n })) });
  const performance = await sell(house.api, join(PLANS, "club.json"), currencyCode.toLowerCase(), `${"Gala, ".repeat(16)}🎻🎻🎻 ${currencyCode}`, settings);
  await openCheckout(house, performance, [0, 1]);
}

test("the provider's window charges dollars, not cents", async () => {
  await holdTwoSeats("USD");
  await page.getByText("By card").waitFor();
  await page.getByRole("button", { name: "Pay $51.10" }).click();
  await page.getByRole("heading", { name: "Booking confirmed" }).waitFor();
  assert.equal((await (await fetch(`${house.provider}/sim/ledger`)).json()).totals.captured_amount, 5_110);
});

test("in a shop that takes real money, an order in euros waits for a cashier", async () => {
  await holdTwoSeats("EUR");
  await page.getByRole("button", { name: "Reserve for €51.10" }).click();
  await page.getByRole("heading", { name: /^Pay the organiser by / }).waitFor();
  await page.getByText("Call 0117 496 0000 with your card.").waitFor();
  await house.api.orders.settlePayment({ name: new URL(page.url()).pathname.slice(1), outcome: MoneyOutcome.MOVED });
  await page.getByRole("heading", { name: "Booking confirmed" }).waitFor();
});

test("without the venue's instructions, a date in euros takes no order", async () => {
  const performance = await sell(house.api, join(PLANS, "club.json"), "unpayable", "Gala", { currencyCode: "EUR" });
  const buyer = new HttpBrowser(house);
  const checkout = await buyer.checkOut(performance, [0]);
  // The venue has given its instructions only in English.
  const refused = await buyer.prefer("ko").press(checkout, /^Reserve for/);
  assert.equal(refused.status, 503);
  assert.match(refused.words, /온라인으로 결제할 수 없습니다/);
  assert.deepEqual((await house.api.orders.listOrders({ parent: performance })).orders, []);
});

test("whoever does not pay in the provider's window hears why, and can try again", async () => {
  await openCheckout(house, LATE_SET, [0, 1]);
  const allowsProvider = async url => (await page.request.get(url)).headers()["content-security-policy"].includes("tosspayments.com");
  assert.deepEqual([await allowsProvider(page.url()), await allowsProvider(house.url)], [true, false]);
  const pay = async outcome => {
    await page.getByText("By card").waitFor();
    await page.evaluate(chosen => (window.outcome = chosen), outcome);
    await page.getByRole("button", { name: /^Pay ₩/ }).click();
  };
  const hears = text => page.getByRole("alert").getByText(text).waitFor();
  await pay("BELOW_MINIMUM_AMOUNT");
  await hears("The amount is too small.");
  await checkPage(page);
  await pay("PAY_PROCESS_CANCELED");
  await hears("The payment was cancelled.");
  await pay("REJECT_CARD_COMPANY");
  await hears("Your payment was declined.");
  // The window has to hear of the new price.
  await page.getByLabel("Ticket").first().selectOption("Child: ₩101,000");
  await page.getByRole("button", { name: "Pay ₩301,000" }).waitFor();
  await pay("");
  await page.getByRole("heading", { name: "Booking confirmed" }).waitFor();
  assert.deepEqual(page.faults, []);
});

test("a ticket type that is chosen before the page's script arrives gets its price", async () => {
  let holdBack;
  const script = new Promise(resolve => (holdBack = resolve));
  await page.route("**/pay.js", route => holdBack(route), { times: 1 });
  const loaded = openCheckout(house, LATE_SET, [2, 3]);
  await script;
  await page.getByLabel("Ticket").first().selectOption("Child: ₩101,000");
  await (await script).continue();
  await loaded;
  await page.getByRole("button", { name: "Pay ₩301,000" }).click();
  await page.getByRole("heading", { name: "Booking confirmed" }).waitFor();
});

test("the provider's window waits for the guest's address, and for a node that is down", async context => {
  const shop = await openMailingShop({ tossClientKey: "test_gck_stand_in" });
  context.after(() => shop.close());
  await openCheckout(shop, LATE_SET, [0, 1]);
  await page.getByLabel("Name", { exact: true }).fill("Ann");
  await page.getByLabel("E-mail for the tickets").fill("ann");
  await page.getByLabel("I accept the terms").check();
  await page.getByRole("link", { name: "한국어" }).click();
  await page.getByRole("link", { name: "English" }).click();
  await page.getByText("By card").waitFor();
  await page.getByRole("button", { name: /^Pay ₩/ }).click();
  await page.getByRole("alert").getByText("Please enter an e-mail address").waitFor();
  await page.locator("[name=email][aria-invalid]:focus").waitFor();
  await page.getByLabel("E-mail for the tickets").fill("ann@example.com");
  const duringOutage = act => shop.withoutNode(() => Promise.all([page.waitForResponse(answer => answer.status() === 503), act()]));
  await duringOutage(() => page.getByLabel("Ticket").first().selectOption("Child: ₩101,000"));
  const pay = page.getByRole("button", { name: "Pay ₩301,000" });
  await pay.waitFor();
  assert.equal(await page.getByLabel("Name", { exact: true }).inputValue(), "Ann");
  await duringOutage(() => pay.click());
  await page.getByRole("heading", { name: "Booking confirmed" }).waitFor();
  assert.equal((await shop.api.contacts.searchContacts({ text: "ann@example.com" })).contacts[0].name, "Ann");
});
