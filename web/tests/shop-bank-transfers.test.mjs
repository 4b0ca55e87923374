// A buyer pays by bank transfer and is repaid, without knowing a bank's code.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { after, before, test } from "node:test";
import { eventually } from "./house.mjs";
import { HttpBrowser, openMailingShop } from "./http-browser.mjs";

let house;
before(async () => (house = await openMailingShop()));
after(() => house?.close());

/** Returns the buyer, the page of their order, and functions that await its next state or cause it at the bank. */
async function orderByTransfer(depositWithinMs = 3_600_000) {
  const body = JSON.stringify({ webhooks: { url: house.webhooks }, deposit_within_ms: depositWithinMs });
  const headers = { "content-type": "application/json" };
  assert.ok((await fetch(`${house.provider}/sim/behaviour`, { method: "PATCH", headers, body })).ok);
  const performance = await house.sellDate({ depositTtl: { seconds: 3_600n } });
  const email = `${randomUUID()}@example.com`;
  const buyer = new HttpBrowser(house);
  const checkout = await buyer.checkOut(performance, [0]);
  const [paymentKey] = checkout.listChoices("bank transfer");
  const order = await buyer.pressPay(checkout, { paymentKey, buyerName: "Minji", email, terms: "on" });
  const waitFor = heading => eventually(heading, async () => {
    const page = await buyer.open(order.path);
    return page.heading === heading && page;
  });
  async function atBank(step, heading) {
    assert.ok((await fetch(`${house.provider}/sim/payments/${paymentKey}/${step}`, { method: "POST" })).ok);
    return waitFor(heading);
  }
  return { buyer, email, order, waitFor, atBank };
}

test("the account has its bank's name and a number to copy, on pages that stay still", async () => {
  const { buyer, email, order } = await orderByTransfer();
  assert.match((await house.inbox.take(email, /./)).text, /Woori Bank/);
  const { accountNumber } = (await house.api.orders.getOrder({ name: order.path })).virtualAccount;
  assert.deepEqual(order.list("section", "deposit")[0].listWords("dd"), ["Woori Bank", accountNumber, "₩198,000"]);
  const korean = await buyer.open(`${order.path}?language=ko`);
  assert.match(korean.words, /은행 우리은행 .*계좌번호 복사/);
  for (const { text } of [order, await buyer.open("orders")]) assert.doesNotMatch(text, /http-equiv="refresh"/);
});

test("a refund offers a list of banks, and an unknown bank is refused", async () => {
  const { buyer, order, atBank } = await orderByTransfer();
  await atBank("deposit", "Booking confirmed");
  const quote = await buyer.open(`refund/${order.path}?seat=0&language=ko`);
  const account = { account: "110-123-456789", holder: "김민지" };
  const refused = await buyer.press(quote, "환불", { ...account, bank: "999" });
  assert.match(refused.alert, /은행, 계좌번호/);
  const bank = refused.find("option", "신한은행").attributes.value;
  await buyer.waitForHeading(await buyer.press(refused, "환불", { bank }), "환불 완료");
});

test("an expired account is named on the order and under My tickets", async () => {
  const { buyer, waitFor } = await orderByTransfer(4_000);
  const expired = await waitFor("Transfer deadline passed");
  assert.match(expired.words, /Do not transfer any money to it/);
  assert.match((await buyer.open("orders")).words, /Transfer deadline passed/);
  assert.equal((await buyer.follow(expired, "Pay in another way")).heading, "Checkout");
  assert.doesNotMatch(expired.text, /account-number/);
});

test("a deposit that the bank takes back is no refund", async () => {
  const { buyer, atBank } = await orderByTransfer();
  await atBank("deposit", "Booking confirmed");
  for (const page of [await atBank("revert", "Transfer reversed by your bank"), await buyer.open("orders")]) {
    assert.match(page.words, /Transfer reversed by your bank/);
    assert.doesNotMatch(page.words, /refunded|fees kept/i);
  }
});
