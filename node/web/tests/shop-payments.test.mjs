// The shop in other currencies than won, and orders that await a deposit.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { Order_State } from "../api/earlybird/v1/orders_pb.js";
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

/** Opens a performance in which every seat costs `amountMinor`. */
const open = (id, currencyCode, amountMinor, settings = {}) =>
  sell(house.api, join(PLANS, "club.json"), id, id, prices => ({ currencyCode, prices: prices.map(price => ({ ...price, amountMinor })), ...settings }));

const press = (page, name) => page.getByRole("button", { name }).click();
const reads = (page, name) => page.getByRole("heading", { name }).waitFor();
const readLedger = async () => (await (await fetch(`${house.provider}/sim/ledger`)).json()).totals;
const readOrders = async parent => (await house.api.orders.listOrders({ parent })).orders;

async function holdTwoSeats(performance, sum) {
  const page = await openPage(browser, `${house.url}/${performance}`);
  await press(page, "Find the best 2 seats");
  await press(page, `Pay ${sum}`);
  await page.waitForURL(/\/pay\//);
  return page;
}

for (const [currency, amountMinor, one, two, isProviders] of [
  ["USD", 2_555n, "$25.55", "$51.10", true],
  ["JPY", 3_000n, "¥3,000", "¥6,000", true],
  ["IDR", 50_000_000n, "Rp 500,000", "Rp 1,000,000", false],
]) {
  test(`seats in ${currency} are declined, paid and refunded ${isProviders ? "by" : "without"} the provider`, async () => {
    const earlier = await readLedger();
    const page = await holdTwoSeats(await open(currency.toLowerCase(), currency, amountMinor), two);
    assert.equal(await page.locator("[name=use]").count(), 0, "the only campaign is in won");
    await page.getByLabel(/Card is declined/).check();
    await press(page, `Pay ${two}`);
    await page.getByText("Your payment was declined.").waitFor();
    await press(page, `Pay ${two}`);
    await reads(page, "Booking confirmed");
    await page.getByText("Change or return tickets").click();
    await page.getByLabel("Refund this ticket").first().check();
    await press(page, "Request a refund");
    await reads(page, `Your refund: ${one}`);
    await press(page, "Confirm refund");
    await reads(page, "Partially refunded");
    const ledger = await readLedger();
    const moved = isProviders ? Number(amountMinor) : 0;
    assert.deepEqual([ledger.captured_amount - earlier.captured_amount, ledger.refunded_amount - earlier.refunded_amount], [2 * moved, moved]);
    assert.deepEqual(page.faults, []);
    await page.context().close();
  });
}

test("a payment in euros whose answer is lost is settled later, and so is a refund by support", async () => {
  const performance = await open("eur", "EUR", 2_555n);
  const page = await holdTwoSeats(performance, "€51.10");
  await page.getByLabel(/response is lost/).check();
  await press(page, "Pay €51.10");
  await reads(page, "Booking confirmed");
  await page.context().close();
  const { name } = await eventually("order", async () => (await readOrders(performance))[0]);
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
  const page = await holdTwoSeats(await open("pair", "KRW", 1_000n, { refundPolicy: { remainingSeatsMustQualify: true } }), "₩2,000");
  const findHeld = async () => (await house.api.seating.getSeatMap({ performance: "performances/pair" })).states.indexOf(1);
  await eventually("the map shows the hold", async () => (await findHeld()) >= 0);
  const { changes } = await house.api.changes.listHistory({ parent: "performances/pair", seat: await findHeld() });
  const hold = { name: new URL(page.url()).pathname.replace("/pay/", ""), buyerId: changes[0].buyerId };
  const discount = { case: "percentBasisPoints", value: 10_000 };
  const terms = { displayName: "Two for one", discount, discountedSeatsMax: 1, spendMinMinor: 2_000n, currencyCode: "KRW", validDays: 1 };
  const campaign = await house.api.coupons.createCampaign({ campaignId: "pair", campaign: terms });
  const coupon = await house.api.coupons.issueCoupon({ campaign: campaign.name, memberId: hold.buyerId });
  const order = await house.api.orders.payHold({ hold: hold.name, buyerId: hold.buyerId, coupon: coupon.name, amountMinor: 1_000n, paymentKey: randomUUID() });
  await page.goto(`${house.url}/${order.name}`);
  await page.getByText("Change or return tickets").click();
  await page.getByLabel("Refund this ticket").last().check();
  await press(page, "Request a refund");
  await page.getByText("Return them together.").waitFor();
  await page.close();
});

for (const [language, cancel, question, cancelled] of [
  ["en", "Cancel order", "Cancel this order?", "Order cancelled"],
  ["ko", "예매 취소", "예매를 취소하시겠습니까?", "예매 취소 완료"],
]) {
  test(`a buyer cancels an order that awaits a deposit (${language})`, async () => {
    const performance = await open(`deposit-${language}`, "KRW", 1_000n, { depositTtl: { seconds: 3_600n, nanos: 0 } });
    const page = await holdTwoSeats(performance, "₩2,000");
    await page.getByLabel(/bank transfer/).check();
    await press(page, "Pay ₩2,000");
    await reads(page, "Awaiting your bank transfer");
    const name = new URL(page.url()).pathname.slice(1);
    await page.goto(`${page.url()}?language=${language}`);
    await page.getByRole("link", { name: cancel }).click();
    await reads(page, question);
    await checkPage(page);
    await press(page, cancel);
    await reads(page, cancelled);
    assert.equal((await house.api.orders.getOrder({ name })).state, Order_State.DECLINED);
    assert.equal((await readLedger()).waiting_for_deposit, 0);
    await eventually("free seats", async () => (await house.api.seating.getSeatMap({ performance })).counts.free === 60);
    assert.deepEqual(page.faults, []);
    await page.context().close();
  });
}

test("an order that awaited a deposit stays in the list when its event is cancelled", async () => {
  const performance = await open("called-off", "KRW", 1_000n, { depositTtl: { seconds: 3_600n, nanos: 0 } });
  const page = await holdTwoSeats(performance, "₩2,000");
  await page.getByLabel(/bank transfer/).check();
  await press(page, "Pay ₩2,000");
  await reads(page, "Awaiting your bank transfer");
  await house.api.admin.cancelPerformance({ name: performance, reason: "storm" });
  await reads(page, "Order cancelled");
  await page.getByRole("link", { name: "My tickets" }).click();
  await page.getByRole("link", { name: /Order cancelled.*Reason: storm/ }).waitFor();
  await page.context().close();
});
