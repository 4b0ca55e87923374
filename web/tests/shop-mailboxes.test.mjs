// A mailbox counts once: for queue numbers, applications, seats and promo codes.

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { promisify } from "node:util";
import { eventually, PROGRAMS } from "./house.mjs";
import { HttpBrowser, importMember, openMailingShop, readField } from "./http-browser.mjs";

const TWO_SEATS = { limits: { seatsPerBuyerMax: 2 } };
let [house, clients] = [null, 0];
before(async () => {
  house = await openMailingShop({ isLive: true });
});
after(() => house?.close());

const arrive = () => new HttpBrowser(house).from(`192.0.2.${++clients}`);
const inDays = days => ({ seconds: BigInt(Math.floor(Date.now() / 1000) + days * 86_400) });
const runCtl = (...args) => promisify(execFile)(join(PROGRAMS, "earlybirdctl"), ["--endpoint", house.node, "--yes", ...args]);
const listDuplicates = async (kind, name) => JSON.parse((await runCtl(kind, "duplicates", name, "--output", "json")).stdout);
const countOrders = async parent => (await house.api.orders.listOrders({ parent })).orders.length;
const reaches = async (browser, performance) => (await browser.open(performance)).path === performance;

/** Fills in a checkout, and returns a function that sends it. */
async function prepare(browser, performance, seats, email, promo) {
  const hold = await browser.hold(performance, seats);
  const form = await browser.fillCheckout(hold, email);
  if (promo) {
    const page = await browser.open(`choice/${hold}`, { ...form, promo });
    Object.assign(form, { amount: readField(page, "amount"), coupon: /value="(coupons.*?)" selected/.exec(page.text)[1].replace("&#x2f;", "/") });
  }
  return (page = "pay", changes = {}) => browser.open(`${page}/${hold}`, { ...form, ...changes });
}

test("in a sale that requires sign-in, a mailbox has one queue number, one application and one limit", async () => {
  const [{ api }, room, ballot] = [house, "waitingRooms/lobby", "ballots/fans"];
  await api.waitingRooms.createWaitingRoom({ name: room, waitingRoom: { displayName: "Lobby", paused: true } });
  const phases = [{ kind: 2, openTime: inDays(-1), closeTime: inDays(9), waitingRoom: room }];
  const queued = await house.sellDate({ signInRequired: true, phases });
  const open = await house.sellDate({ signInRequired: true, ...TWO_SEATS, allotments: [{ id: "fans", seats: [20, 21] }] });
  await api.ballots.createBallot({ name: ballot, ballot: { displayName: "Fans", performances: [open], allotment: "fans", closeTime: inDays(9) } });
  const { category } = (await api.ballots.getBallot({ name: ballot })).status.options[0];
  const apply = (browser, phone) => browser.open(ballot, { seats: 1, "choice-1": `${open} ${category}`, buyerName: "Ann", email: "ann@example.com", phone });
  assert.match((await arrive().open(`session/${queued}`)).text, /This sale needs a sign-in/);
  const numbers = new Set();
  for (const [index, email] of ["ann.lee+x@gmail.com", "Ann.Lee+X@gmail.com", "annlee@gmail.com", "a.nnlee+1@googlemail.com"].entries()) {
    const browser = await arrive().signIn(email);
    await apply(browser, "010-1234-5678");
    if (await reaches(browser, open)) {
      numbers.add((await api.waitingRooms.enterWaitingRoom({ name: room, buyerIds: [await browser.readBuyer(queued)] })).entrants[0].number);
      await browser.buy(open, [2 * index, 2 * index + 1], `friend${index}@example.com`).catch(error => assert.equal(error.reason, "LIMIT_REACHED"));
    } else {
      assert.match((await browser.open(`session/${queued}`)).text, /yours has the account ann\.lee\+x@gmail\.com/);
      assert.deepEqual(await browser.listOrders(), []);
    }
  }
  assert.deepEqual([numbers.size, (await api.ballots.listApplications({ ballot })).applications.length, await countOrders(open)], [1, 1, 1]);
  await assert.rejects(house.sellDate({ phases }), /sign_in_required: must be true/);

  await apply(await arrive().signIn("other@example.com"), "+82 10 1234 5678");
  const rows = await listDuplicates("ballots", "fans");
  assert.deepEqual(rows.map(({ shared }) => shared), ["012345678", "012345678"]);
  await runCtl("ballots", "withdraw", "fans", rows[0].buyer_id);
  assert.deepEqual(await listDuplicates("ballots", "fans"), []);
});

test("a change of address frees no mailbox, staff can separate an account, and a member comes first", async () => {
  const [performance, relaxed] = [await house.sellDate({ signInRequired: true, ...TWO_SEATS }), await house.sellDate()];
  const [first, second] = [await arrive().signIn("kim@example.com"), await arrive().signIn("kim+son@example.com")];
  await first.buy(performance, [0, 1], "kim@example.com");
  await first.changeAddress("kim+longer@example.com");
  assert.deepEqual([await reaches(first, performance), await reaches(second, performance)], [true, false]);
  await assert.rejects(runCtl("contacts", "separate", await first.readBuyer(relaxed)), /no duplicate/);
  await runCtl("contacts", "separate", await second.readBuyer(relaxed));
  await eventually("the seat map", () => reaches(second, performance));
  await second.buy(performance, [2, 3], "kim+son@example.com");

  await first.changeAddress("elsewhere@example.com");
  const third = await arrive().signIn("kim@example.com");
  assert.match((await third.open(performance)).text, /has changed its address/);
  assert.equal(readField(await third.open("sign-out", { next: "/terms" }), "next").endsWith("terms"), true);
  await importMember(house, "1001", "elsewhere+club@example.com");
  const member = await arrive().signIn("elsewhere+club@example.com");
  assert.match((await (await prepare(member, performance, [4], "gift@example.com"))()).text, /limit per customer/);
  await eventually("the mark", async () => !(await reaches(first, performance)));
});

test("six guests with one mailbox who pay at once get one limit, and one use of a promo code over all dates", async () => {
  const campaign = { displayName: "Once", promoCode: "ONCE", discount: { case: "percentBasisPoints", value: 1000 }, perMemberMax: 1, validDays: 1, claimable: true };
  await house.api.coupons.createCampaign({ campaignId: "once", campaign });
  for (const [dates, promo, refusal] of [[[await house.sellDate(TWO_SEATS)], "", /exceed the limit/], [[await house.sellDate(), await house.sellDate()], "ONCE", /already used/]]) {
    const prepareGuest = index => prepare(arrive(), dates[index % dates.length], [2 * index, 2 * index + 1], `Bob+${index}@example.com`, promo);
    const payments = await Promise.all([0, 1, 2, 3, 4, 5].map(prepareGuest));
    assert.equal((await Promise.all(payments.map(pay => pay()))).filter(({ text }) => refusal.test(text) || /still open/.test(text)).length, 5);
    assert.equal((await Promise.all(dates.map(countOrders))).reduce((sum, count) => sum + count), 1);
    // The count outlasts the node's memory, and also stops the provider's window before it opens.
    await house.withoutNode(async () => {});
    assert.match((await (await prepareGuest(6))("contact")).text, refusal);
  }
});

test("an account's gift, an abandoned checkout and a refunded order use nothing of a mailbox's limit", async () => {
  const [performance, email] = [await house.sellDate(TWO_SEATS), "cat@example.com"];
  await (await arrive().signIn("giver@example.com")).buy(performance, [0, 1], email);
  await (await prepare(arrive(), performance, [2, 3], email))("choice");
  const order = await arrive().buy(performance, [4, 5], email);
  await eventually("a paid order", async () => (await house.api.orders.getOrder({ name: order })).seatsLeft.length);
  await house.api.orders.refundOrder({ name: order, reason: "ill" });
  await arrive().buy(performance, [6, 7], email);
  assert.equal(await countOrders(performance), 3);
});

test("the owner of a mailbox disowns a stranger's order", async () => {
  const [performance, stranger] = [await house.sellDate(TWO_SEATS), arrive()];
  const foreign = await stranger.buy(performance, [0, 1], "dan+x@example.com");
  const pay = await prepare(await arrive().signIn("dan@example.com"), performance, [2, 3], "dan@example.com");
  assert.match((await pay()).text, /No, that was not me/);
  assert.match((await pay("disown")).path, /^pay/);
  assert.match((await pay()).path, /orders/);
  assert.equal(await stranger.canOpen(foreign), true);
  const rows = await eventually("both orders", () => listDuplicates("contacts", performance).then(found => found.length && found));
  assert.deepEqual(rows.map(row => [row.shared, row.disowned]), [["dan@example.com", false], ["dan@example.com", true]]);
});

test("an open deposit and a listed seat count, and the refusal offers a sign-in", async () => {
  const [performance, email] = [await house.sellDate({ ...TWO_SEATS, depositTtl: { seconds: 3_600n } }), "fay@example.com"];
  const first = arrive();
  const { path } = await (await prepare(first, performance, [0, 1], email))("pay", { paymentKey: "sim.KRW.virtual-account.1" });
  const pay = await prepare(arrive(), performance, [2, 3], email);
  assert.match((await pay()).text, /is still open.*after a sign-in/s);
  await first.open(`cancel/${path}`, { request: crypto.randomUUID() });
  const order = await eventually("an order", async () => /.*orders\/\d+/.exec((await pay()).path)?.[0]);
  await house.api.orders.listForResale({ name: order, buyerId: (await house.api.orders.getOrder({ name: order })).buyerId, seats: [2, 3] });
  assert.match((await (await prepare(arrive(), performance, [4], email))()).text, /exceed the limit/);
});

test("only the first account of a mailbox accepts a transfer in a sale that requires sign-in", async () => {
  const [performance, sender] = [await house.sellDate({ signInRequired: true }), await arrive().signIn("gus@example.com")];
  const order = await sender.buy(performance, [0], "gus@example.com");
  await eventually("a paid order", async () => (await house.api.orders.getOrder({ name: order })).seatsLeft.length);
  const { token } = await house.api.tickets.transferTicket({ order, buyerId: await sender.readBuyer(performance), seats: [0] });
  const accept = async browser => (await browser.open(`${performance}/transfers/${token}`, { buyerName: "Hal", email: "hal@example.com" })).path;
  const [first, second] = [await arrive().signIn("hal@example.com"), await arrive().signIn("hal+2@example.com")];
  assert.deepEqual([await accept(arrive()), await accept(second), await accept(first)], ["sign-in", "account/duplicate", `received/${order}`]);
});

test("apply refuses a room without a word on sign-in, and changes all of its dates or none", async () => {
  const file = join(house.folder, "live/sale.toml");
  const commented = /^# (time_zone =|waiting_room =|\[\[waiting_rooms|id = "on-sale")/gm;
  const sample = (await readFile(file, "utf8")).replace(commented, "$1");
  const addDate = (text, keys) => {
    const writeDate = (first, start) =>
      `[[performances]]\nid = "preview"\n${start.replace("19:30", "14:00")}\n${keys}\n${first}`;
    return text.replace(/\[\[performances\]\]\n.*\n(.*)/, writeDate);
  };
  const apply = text => writeFile(file, text).then(() => runCtl("apply", file));
  await assert.rejects(apply(sample), /sign_in_required: must be stated/);
  const open = sample.replace("# sign_in_required = true", "sign_in_required = false");
  await apply(open);
  await assert.rejects(apply(addDate(open, "sign_in_required = true")), /all dates of waitingRooms.on-sale must agree/);
  const closed = addDate(sample.replace("# sign_in_required", "sign_in_required"), "");
  assert.match((await apply(closed)).stderr, /^warning: .* lose their numbers/m);
  for (const id of ["preview", "opening-night"]) assert.equal((await arrive().open(`performances/${id}`)).path, "sign-in");
});

test("a shop without sign-in warns that it has no budgets, and does not sell a date that requires one", async t => {
  const shop = await openMailingShop({ signIn: "off" });
  t.after(() => shop.close());
  assert.equal((await new HttpBrowser(shop).open(`session/${await shop.sellDate({ signInRequired: true })}`)).status, 403);
  assert.match(shop.readShopLog(), /sign_in is off, so clients have no budgets/);
});
