// The shop in other currencies than won, and orders that await a deposit.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { Order_State } from "../api/earlybird/v1/orders_pb.js";
import { sell } from "./sales.mjs";
import { eventually, openShopHouse, PLANS } from "./house.mjs";
import { HttpBrowser } from "./http-browser.mjs";

let house;

before(async () => (house = await openShopHouse()));
after(() => house?.close());

/** Opens a performance in which every seat costs `amountMinor`. */
const open = (id, currencyCode, amountMinor, settings = {}) =>
  sell(house.api, join(PLANS, "club.json"), id, id, prices => ({ currencyCode, prices: prices.map(price => ({ ...price, amountMinor })), ...settings }));

const readLedger = async () => (await (await fetch(`${house.provider}/sim/ledger`)).json()).totals;

/** Pays for two seats, in the way that has this label at the simulated bank. Returns the buyer and their next page. */
async function payTwoSeats(performance, way) {
  const buyer = new HttpBrowser(house);
  const checkout = await buyer.checkOut(performance, [0, 1]);
  return [buyer, await buyer.pressPay(checkout, { paymentKey: checkout.listChoices(way) })];
}

for (const [currency, amountMinor, one, two, isProviders] of [
  ["USD", 2_555n, "$25.55", "$51.10", true],
  ["JPY", 3_000n, "¥3,000", "¥6,000", true],
  ["IDR", 50_000_000n, "Rp 500,000", "Rp 1,000,000", false],
]) {
  test(`seats in ${currency} are declined, paid and refunded ${isProviders ? "by" : "without"} the provider`, async () => {
    const earlier = await readLedger();
    const performance = await open(currency.toLowerCase(), currency, amountMinor);
    const [buyer, declined] = await payTwoSeats(performance, "Card is declined");
    assert.match(declined.alert, /Your payment was declined/);
    assert.doesNotMatch(declined.text, /name="use"/, "the only campaign is in won");
    const order = await buyer.waitForPayment(await buyer.press(declined, `Pay ${two}`));
    assert.equal(order.heading, "Booking confirmed");
    const quote = await buyer.press(order, "Request a refund", { seat: order.listChoices("Refund this ticket")[0] });
    assert.equal(quote.heading, `Your refund: ${one}`);
    await buyer.waitForHeading(await buyer.press(quote, "Confirm refund"), "Partially refunded");
    const ledger = await readLedger();
    const moved = isProviders ? Number(amountMinor) : 0;
    assert.deepEqual([ledger.captured_amount - earlier.captured_amount, ledger.refunded_amount - earlier.refunded_amount], [2 * moved, moved]);
  });
}

test("a payment in euros whose answer is lost is settled later, and so is a refund by support", async () => {
  const performance = await open("eur", "EUR", 2_555n);
  const [buyer, page] = await payTwoSeats(performance, "response is lost");
  const { path: name } = await buyer.waitForHeading(page, "Booking confirmed");
  await house.api.orders.refundOrder({ name, requestId: randomUUID() });
  await eventually("refund", async () => (await house.api.orders.getOrder({ name })).refundedMinor === 5_110n);
});

test("a performance is listed from the lowest price that a seat has", async () => {
  const { seats } = await house.api.catalog.listSeats({ parent: "venues/club", pageSize: 1000 });
  const ofCategory = seats.flatMap(({ category }, seat) => (category === "A" ? [seat] : []));
  const prices = ["VIP", "R", "S", "A"].map(category => ({ category, amountMinor: category === "A" ? 0n : 5_000n }));
  const seatPrices = [{ seats: ofCategory, price: { case: "amountMinor", value: 1_250n } }];
  await open("lowest", "GBP", 0n, { prices, seatPrices });
  assert.match(await (await fetch(house.url)).text(), /from £12\.50/);
});

test("a free companion seat is not the price that a performance is listed from", async () => {
  const price = ({ category }) => ({ category, amountMinor: category === "Companion" ? 0n : 2_000n });
  await sell(house.api, join(PLANS, "theatre.json"), "access", "access", prices => ({ currencyCode: "GBP", prices: prices.map(price), bookingFeeMinor: 150n }));
  assert.match(await (await fetch(house.url)).text(), /from £21\.50/);
});

test("a buyer who would keep the free seat of a coupon is asked to return it too", async () => {
  const performance = await open("pair", "KRW", 1_000n, { refundPolicy: { remainingSeatsMustQualify: true } });
  const buyer = new HttpBrowser(house);
  const hold = { name: await buyer.hold(performance, [0, 1]), buyerId: await buyer.readBuyer(performance) };
  const discount = { case: "percentBasisPoints", value: 10_000 };
  const terms = { displayName: "Two for one", discount, discountedSeatsMax: 1, spendMinMinor: 2_000n, currencyCode: "KRW", validDays: 1 };
  const campaign = await house.api.coupons.createCampaign({ campaignId: "pair", campaign: terms });
  const coupon = await house.api.coupons.issueCoupon({ campaign: campaign.name, memberId: hold.buyerId });
  const order = await house.api.orders.payHold({ hold: hold.name, buyerId: hold.buyerId, coupon: coupon.name, amountMinor: 1_000n, paymentKey: randomUUID() });
  const page = await buyer.open(order.name);
  const seat = page.listChoices("Refund this ticket").at(-1);
  assert.match((await buyer.press(page, "Request a refund", { seat })).alert, /Return them together/);
});

for (const [language, cancel, question, cancelled] of [
  ["en", "Cancel order", "Cancel this order?", "Order cancelled"],
  ["ko", "예매 취소", "예매를 취소하시겠습니까?", "예매 취소 완료"],
]) {
  test(`a buyer cancels an order that awaits a deposit (${language})`, async () => {
    const performance = await open(`deposit-${language}`, "KRW", 1_000n, { depositTtl: { seconds: 3_600n, nanos: 0 } });
    const [buyer, { heading, path: name }] = await payTwoSeats(performance, "bank transfer");
    assert.equal(heading, "Awaiting your bank transfer");
    const asked = await buyer.follow(await buyer.open(`${name}?language=${language}`), cancel);
    assert.equal(asked.heading, question);
    await buyer.waitForHeading(await buyer.press(asked, cancel), cancelled);
    assert.equal((await house.api.orders.getOrder({ name })).state, Order_State.DECLINED);
    assert.equal((await readLedger()).waiting_for_deposit, 0);
    await eventually("free seats", async () => (await house.api.seating.getSeatMap({ performance })).counts.free === 60);
  });
}

test("an order that awaited a deposit stays in the list when its event is cancelled", async () => {
  const performance = await open("called-off", "KRW", 1_000n, { depositTtl: { seconds: 3_600n, nanos: 0 } });
  const [buyer, order] = await payTwoSeats(performance, "bank transfer");
  assert.equal(order.heading, "Awaiting your bank transfer");
  await house.api.admin.cancelPerformance({ name: performance, reason: "storm" });
  const cancelled = await buyer.waitForHeading(await buyer.open(order.url), "Order cancelled");
  assert.match((await buyer.follow(cancelled, "My tickets")).words, /Order cancelled.*Reason: storm/);
});
