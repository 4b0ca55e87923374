// A buyer pays through Stripe: at the simulator's bank, and with a stand-in for Stripe.js.

import assert from "node:assert/strict";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { sell } from "./sales.mjs";
import { openBrowser, openPage } from "./browser.mjs";
import { checkPage, openShopHouse, PLANS } from "./house.mjs";
import { HttpBrowser, openMailingShop } from "./http-browser.mjs";
import { STRIPE_SCRIPT } from "./stripe-script.mjs";

let browser;
let page;
before(async () => {
  browser = await openBrowser();
  page = await openPage(browser, "about:blank");
  const script = { contentType: "text/javascript", body: STRIPE_SCRIPT };
  await page.route("https://js.stripe.com/**", route => route.fulfill(script));
});
after(() => browser?.close());

const press = name => page.getByRole("button", { name }).click();
const reads = name => page.getByRole("heading", { name }).waitFor();

/** Opens a shop, and in it the payment page for two seats of €100. */
async function holdTwoSeats(context, key, openHouse = openShopHouse) {
  const house = await openHouse({ stripe: { key, methods: "card" } });
  context.after(() => house.close());
  const cost = (prices, amountMinor) => prices.map(price => ({ ...price, amountMinor }));
  const performance = await sell(house.api, join(PLANS, "club.json"), "berlin", "Berlin", prices => ({
    currencyCode: "EUR", prices: cost(prices, 10_000n), ticketTypes: [{ name: "child", prices: cost(prices, 1_999n) }], taxRates: [{ name: "VAT <19%>", basisPoints: 1_900 }],
  }));
  const buyer = new HttpBrowser(house);
  const checkout = await buyer.checkOut(performance, [0, 1]);
  assert.match(checkout.words, /€31\.94.*Pay €200/);
  return { buyer, checkout, readLedger: async () => (await fetch(`${house.provider}/sim/ledger`)).json() };
}

test("a buyer abandons 3-D Secure, fails it, completes it, and gets a refund", async context => {
  const { buyer, checkout, readLedger } = await holdTwoSeats(context);
  const visitBank = async form => {
    const waiting = await buyer.pressPay(form, { paymentKey: form.listChoices("Card needs 3-D Secure") });
    return buyer.follow(waiting, "Continue to your bank");
  };
  const abandoned = await buyer.press(await visitBank(checkout), "Abandon");
  await buyer.showIn(page, abandoned.url);
  await reads("Confirm your payment");
  await checkPage(page);
  await press("Pay in another way");
  await page.getByLabel("Card needs 3-D Secure").check();
  await press("Pay €200");
  await page.getByRole("link", { name: "Continue to your bank" }).click();
  await press("Fail");
  await page.getByRole("alert").getByText("not confirmed with your bank").waitFor();
  const bank = await visitBank(await buyer.open(page.url()));
  const order = await buyer.waitForPayment(await buyer.press(bank, "Complete"));
  assert.match(order.words, /Booking confirmed.*Includes VAT <19%>/);
  const quote = await buyer.press(order, "Request a refund", { seat: order.listChoices("Refund this ticket")[0] });
  await buyer.waitForHeading(await buyer.press(quote, "Confirm refund"), "Partially refunded");
  const { totals } = await readLedger();
  assert.deepEqual([totals.aborted, totals.captured_amount, totals.refunded_amount], [2, 20_000, 10_000]);
  assert.deepEqual(page.faults, []);
});

test("the Payment Element gets the present price, and its token pays", async context => {
  const { buyer, checkout, readLedger } = await holdTwoSeats(context, "pk_test_stand_in");
  await buyer.showIn(page, checkout.url);
  await page.getByText("Card number").waitFor();
  await page.getByLabel("Ticket").first().selectOption("Child: €19.99");
  await press("Pay €119.99");
  await page.getByRole("alert").getByText("Your card number is incomplete.").waitFor();
  await page.evaluate("window.isComplete = true");
  await press("Pay €119.99");
  await reads("Booking confirmed");
  assert.deepEqual((await readLedger()).payments.map(line => [line.payment_key, line.captured_amount]), [["ctoken_eur11999", 11_999]]);
  assert.deepEqual(page.faults, []);
});

test("Enter pays once, and Stripe gets the buyer's name, address and language", async context => {
  const { buyer, checkout } = await holdTwoSeats(context, "pk_test_stand_in", openMailingShop);
  await buyer.showIn(page, checkout.url);
  await page.getByLabel("Promo code").fill("NONE");
  await page.keyboard.press("Enter");
  await page.waitForURL(/PROMO_CODE_INVALID/);
  await page.getByText("Card number").waitFor();
  await page.evaluate("isComplete = true; asked = []; void (onToken = details => new Promise(resolve => { asked.push(details); goOn = resolve; }))");
  await page.getByRole("checkbox").check();
  await page.getByLabel("Name", { exact: true }).fill("Ann");
  await page.getByLabel("E-mail for the tickets").fill("ann@example.com");
  for (const key of ["Enter", "Enter"]) await page.keyboard.press(key);
  await page.getByRole("button", { name: "Pay €200", disabled: true }).waitFor();
  assert.deepEqual(await page.evaluate("asked"), [{ key: "pk_test_stand_in", locale: "en", billing_details: { name: "Ann", email: "ann@example.com" } }]);
  await page.evaluate("goOn()");
  await reads("Booking confirmed");
});
