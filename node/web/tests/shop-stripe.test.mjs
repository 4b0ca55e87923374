// A buyer pays through Stripe: at the simulator's bank, and with a stand-in for Stripe.js.

import assert from "node:assert/strict";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { sell } from "./sales.mjs";
import { openBrowser, openPage } from "./browser.mjs";
import { checkPage, openShopHouse, PLANS } from "./house.mjs";
import { openMailingShop } from "./http-browser.mjs";
import { STRIPE_SCRIPT } from "./stripe-script.mjs";

let browser;
before(async () => {
  browser = await openBrowser();
});
after(() => browser?.close());

const press = (page, name) => page.getByRole("button", { name }).click();
const reads = (page, name) => page.getByRole("heading", { name }).waitFor();

/** Opens a shop, and in it the payment page for two seats of €100. */
async function holdTwoSeats(context, key, openHouse = openShopHouse) {
  const house = await openHouse({ stripe: { key, methods: "card" } });
  context.after(() => house.close());
  const cost = (prices, amountMinor) => prices.map(price => ({ ...price, amountMinor }));
  const performance = await sell(house.api, join(PLANS, "club.json"), "berlin", "Berlin", prices => ({
    currencyCode: "EUR", prices: cost(prices, 10_000n), ticketTypes: [{ name: "child", prices: cost(prices, 1_999n) }], taxRates: [{ name: "VAT <19%>", basisPoints: 1_900 }],
  }));
  const page = await openPage(browser, `${house.url}/${performance}`);
  await page.route("https://js.stripe.com/**", route => route.fulfill({ contentType: "text/javascript", body: STRIPE_SCRIPT }));
  await press(page, "Find the best 2 seats");
  await press(page, "Pay €200");
  await page.getByText("€31.94").waitFor();
  return { page, readLedger: async () => (await fetch(`${house.provider}/sim/ledger`)).json() };
}

test("a buyer abandons 3-D Secure, fails it, completes it, and gets a refund", async context => {
  const { page, readLedger } = await holdTwoSeats(context);
  const endAction = async end => {
    await page.getByLabel("Card needs 3-D Secure").check();
    await press(page, "Pay €200");
    await page.getByRole("link", { name: "Continue to your bank" }).click();
    await press(page, end);
  };
  await endAction("Abandon");
  await reads(page, "Confirm your payment");
  await checkPage(page);
  await press(page, "Pay in another way");
  await endAction("Fail");
  await page.getByRole("alert").getByText("not confirmed with your bank").waitFor();
  await endAction("Complete");
  await reads(page, "Booking confirmed");
  await page.getByText("Includes VAT <19%>").waitFor();
  await page.getByText("Change or return tickets").click();
  await page.getByLabel("Refund this ticket").first().check();
  await press(page, "Request a refund");
  await press(page, "Confirm refund");
  await reads(page, "Partially refunded");
  const { totals } = await readLedger();
  assert.deepEqual([totals.aborted, totals.captured_amount, totals.refunded_amount], [2, 20_000, 10_000]);
  assert.deepEqual(page.faults, []);
});

test("the Payment Element gets the present price, and its token pays", async context => {
  const { page, readLedger } = await holdTwoSeats(context, "pk_test_stand_in");
  await page.getByText("Card number").waitFor();
  await page.getByLabel("Ticket").first().selectOption("Child: €19.99");
  await press(page, "Pay €119.99");
  await page.getByRole("alert").getByText("Your card number is incomplete.").waitFor();
  await page.evaluate("window.isComplete = true");
  await press(page, "Pay €119.99");
  await reads(page, "Booking confirmed");
  assert.deepEqual((await readLedger()).payments.map(line => [line.payment_key, line.captured_amount]), [["ctoken_eur11999", 11_999]]);
  assert.deepEqual(page.faults, []);
});

test("Enter pays once, and Stripe gets the buyer's name, address and language", async context => {
  const { page } = await holdTwoSeats(context, "pk_test_stand_in", openMailingShop);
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
  await reads(page, "Booking confirmed");
});
