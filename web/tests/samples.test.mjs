// The samples of `make shop`, as buyers see them: a pop concert and a theatre run.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { checkPage, eventually, openShopHouse, PROGRAMS } from "./house.mjs";
import { HttpBrowser } from "./http-browser.mjs";
import { element, findMap, PHONE, page, press, visit } from "./seat-map.mjs";

const FIRST_NIGHT = "performances/neon-tide-first-night";
const SECOND_NIGHT = "performances/neon-tide-second-night";
const PLAIN_PHONE = { ...PHONE, deviceScaleFactor: 1 };

let shop;
let folder;
let printed;
/** The performances of the play, by date. */
let run;

before(async () => {
  shop = await openShopHouse();
  folder = await mkdtemp(join(tmpdir(), "earlybird-samples-"));
  printed = execFileSync(join(PROGRAMS, "local-shop"), ["--apply-samples", shop.node, shop.url, folder], { encoding: "utf8" });
  const countShows = async () => (await (await fetch(shop.url)).text()).match(/<h2><a href="\/shows/g)?.length;
  await eventually("both shows", async () => (await countShows()) === 2);
  run = (await shop.api.shows.getShow({ name: "shows/paper-orchard" })).dates.map(date => date.performance);
});
after(async () => {
  await shop?.close();
  await rm(folder, { recursive: true, force: true });
});

const click = name => page.getByRole("button", { name }).click();
const reads = name => page.getByRole("heading", { name }).waitFor();
const readPlaces = shown => shown.list("li", "ticket").map(ticket => ticket.listWords("dd").join("/"));
const findSeat = async label => (await shop.api.catalog.listSeats({ parent: "venues/lantern-theatre", label })).seats[0].seat;

/** Checks accessibility and the width. With `SCREENSHOTS`, it saves a picture in that folder. */
async function inspect(name) {
  if (process.env.SCREENSHOTS) await page.screenshot({ path: join(process.env.SCREENSHOTS, `${name}.png`), fullPage: true });
  await checkPage(page, name);
  assert.ok(await page.evaluate(width => document.documentElement.scrollWidth <= width, page.viewportSize().width), `${name} fits the screen`);
  assert.deepEqual(page.faults, []);
}

const enterCode = async (buyer, performance, code) => buyer.press(await buyer.open(performance), "Use code", { code });

async function chooseSeats(...labels) {
  await findMap();
  for (const label of labels) await element().evaluate((map, seat) => map.press(seat), await findSeat(label));
}

async function checkOutStanding(buyer, accessCode) {
  const request = { performance: FIRST_NIGHT, buyerId: await buyer.readBuyer(FIRST_NIGHT), accessCode };
  const { name } = await shop.api.seating.holdBestAvailable({ ...request, category: "Standing", count: 2 });
  return buyer.open(`pay/${name}`);
}

async function buySeats(performance, ...labels) {
  const buyer = new HttpBrowser(shop);
  const order = await buyer.pressPay(await buyer.checkOut(performance, await Promise.all(labels.map(findSeat))));
  assert.equal(order.heading, "Booking confirmed");
  return [buyer, order];
}

/** Confirms an exchange for new seats, and returns the next page. */
async function exchange(buyer, order, oldLabels, newLabels) {
  const joinSeats = async labels => (await Promise.all(labels.map(findSeat))).join(" ");
  const query = new URLSearchParams({ old: await joinSeats(oldLabels), new: await joinSeats(newLabels) });
  return buyer.press(await buyer.open(`exchange/${order.path}?${query}`), "Confirm exchange");
}

test("the list has posters, and it fits a phone as a calendar and a show's page do", async () => {
  await visit(shop.url);
  assert.deepEqual(await page.locator(".show img").evaluateAll(all => all.map(each => each.naturalWidth > 0)), [true, true]);
  await page.setViewportSize(PHONE.viewport);
  await inspect("list-phone");
  for (const [name, path] of [["calendar-phone", "?q=orchard"], ["show-phone", "shows/neon-tide"]]) {
    await page.goto(`${shop.url}/${path}`);
    await inspect(name);
  }
});

test("the calendar has each date in its column, and a search finds a day", async () => {
  const guest = new HttpBrowser(shop);
  const list = await guest.open("/?q=orchard");
  const listLinks = (shown, column) => shown.list("tr").flatMap(week => week.list("td")[column]?.list("a") ?? []);
  const saturdays = listLinks(list, 5);
  assert.deepEqual([list.list("table").flatMap(month => month.list("a")).length, saturdays.length], [12, 4]);
  assert.match(saturdays[0].words, /^14:00 , Saturday.*from ₩34,000$/);
  const date = saturdays[0].attributes.href.replace(/.*(\d{4})(\d\d)(\d\d)-1400$/, "$1-$2-$3");
  const found = await guest.press(list, "Search", { date });
  assert.deepEqual([found.listWords("h2"), found.list("div", "dates")[0].list("a").length], [["The Paper Orchard"], 2]);
  assert.match((await guest.open("/?date=<never>")).words, /No events match your search/);
  assert.equal(listLinks(await guest.open("/?q=orchard&language=ko"), 6).length, 4, "Korean weeks begin on Sunday");
});

test("a fan buys the first entry numbers in the presale, with the printed codes", async () => {
  const [accessCode, promoCode] = printed.trim().split("\n").map(line => line.match(/code: +(\S+)/)[1]);
  const fan = new HttpBrowser(shop);
  const presale = (await fan.open("shows/neon-tide")).find("li", "Members-only presale");
  assert.match(presale.find("a", "Book").attributes.href, /second-night$/);
  const refused = await enterCode(fan, SECOND_NIGHT, "<guess>");
  assert.match(refused.alert, /This code is not valid/);
  await visit("about:blank", PLAIN_PHONE);
  await fan.showIn(page, refused.url);
  await findMap();
  await inspect("presale-phone");
  const applied = await fan.press(refused, "Use code", { code: ` ${accessCode.toLowerCase()} ` });
  assert.match(applied.words, /Access code tide-fan is applied/);
  await fan.showIn(page, applied.url);
  await findMap();
  await press(/^Standing/);
  await press("Reserve 2 standing places");
  await press(/^Pay ₩/);
  await page.waitForURL(/\/pay\//);
  const mistyped = await fan.press(await fan.open(page.url()), "Use code", { promo: "NEON99" });
  assert.match(mistyped.alert, /This code is not valid/);
  await page.getByLabel("Promo code").fill(promoCode.toLowerCase());
  await click("Pay ₩312,000");
  await page.getByText("discount of ₩30,800").waitFor();
  const checkout = await fan.open(page.url());
  const bought = await fan.pressPay(checkout);
  for (const shown of [checkout, bought]) assert.deepEqual(readPlaces(shown), ["Floor/1", "Floor/2"]);
  assert.equal(bought.heading, "Booking confirmed");
  assert.doesNotMatch(bought.words, /Exchange seats/);
  const [order] = (await shop.api.orders.listOrders({ parent: SECOND_NIGHT })).orders;
  assert.deepEqual([order.amountMinor, order.charges[0].allotment], [281_200n, "fan-club"]);

  const otherNight = await fan.open(FIRST_NIGHT);
  assert.match(otherNight.words, /Access code tide-fan is applied/);
  assert.match((await fan.press(otherNight, "Remove")).words, /Have a code\?/);
  const second = await checkOutStanding(fan);
  assert.deepEqual(readPlaces(second), ["Floor/301", "Floor/302"]);
  assert.deepEqual(second.list("p", "offer").flatMap(offer => offer.listWords("b")), ["Welcome: 10% off"]);
  assert.match((await fan.pressPay(second, { promo: promoCode })).alert, /You have already used this promo code/);
});

test("a Korean buyer without a code buys standing places in the general sale", async () => {
  const buyer = new HttpBrowser(shop);
  const checkout = await buyer.follow(await checkOutStanding(buyer), "한국어");
  const refused = await buyer.press(checkout, "코드 등록", { promo: "없는 코드" });
  assert.match(refused.alert, /사용할 수 없는 코드입니다/);
  const order = await buyer.waitForPayment(await buyer.press(refused, /원 결제하기$/));
  assert.equal(order.heading, "예매 완료");
  const numbers = order.listWords("dl").map(place => Number(/입장 번호 (\d+)/.exec(place)[1]));
  assert.deepEqual(numbers.map(number => number > 300), [true, true]);
});

test("a personal code works for one buyer, opens its ticket type, and is dropped when revoked", async () => {
  const { accessCodes, admin } = shop.api;
  const parent = "accessCodeSets/personal";
  const [{ code }] = (await accessCodes.createAccessCodes({ parent, grade: "fan", count: 1 })).accessCodes;
  const ticketTypes = [{ name: "Member", grades: ["fan"], prices: [{ category: "Standing", amountMinor: 100_000n }] }];
  await admin.updatePerformance({ performance: { name: FIRST_NIGHT, ticketTypes }, updateMask: { paths: ["ticket_types"] } });
  const [member, other] = [new HttpBrowser(shop), new HttpBrowser(shop)];
  assert.match((await enterCode(member, FIRST_NIGHT, code)).text, / access-code="/);
  const checkout = await checkOutStanding(member, code);
  const [first, second] = checkout.list("select");
  const types = [first.find("option", "Member: ₩102,000"), second.find("option", "Standard")];
  const chosen = await member.press(checkout, /^Apply$/, { ticket: types.map(option => option.attributes.value) });
  assert.equal((await member.waitForPayment(await member.press(chosen, "Pay ₩258,000"))).heading, "Booking confirmed");

  assert.match((await enterCode(other, FIRST_NIGHT, code)).alert, /This access code has already been used/);
  assert.doesNotMatch((await checkOutStanding(other)).words, /Ticket type/);

  await accessCodes.revokeAccessCode({ parent, code });
  const noticed = await eventually("notice", async () => {
    const shown = await member.open(FIRST_NIGHT);
    return shown.words.includes("Your access code is no longer valid.") && shown;
  });
  assert.doesNotMatch(noticed.text, / access-code="/);
});

test("theatre seats are bought and exchanged once", async () => {
  const [buyer, labels] = [new HttpBrowser(shop), ["Stalls/C/5", "Stalls/K/5"]];
  assert.doesNotMatch((await buyer.open(run[0])).words, /access code/i);
  const checkout = await buyer.checkOut(run[0], await Promise.all(labels.map(findSeat)));
  assert.deepEqual(checkout.list("select")[0].listWords("option"), ["Standard: ₩67,000", "Child: ₩34,000"]);
  const refused = await buyer.open(`${checkout.path}?ticket=${await findSeat("Stalls/C/5")}:Student standby`);
  assert.match(refused.alert, /This ticket type is only for the box office/);
  const bought = await buyer.pressPay(refused);
  const mismatched = await exchange(buyer, bought, labels, ["Stalls/D/7", "Stalls/D/8"]);
  assert.match(mismatched.alert, /The new seats must have the same price/);

  await visit("about:blank", PLAIN_PHONE);
  await buyer.showIn(page, bought.find("a", "Exchange seats").attributes.href);
  await inspect("exchange-1-phone");
  await click("Choose new seats");
  await chooseSeats("Circle/A/1", "Stalls/L/9");
  const picked = await page.locator("[name=new]").inputValue();
  assert.equal(picked, String(await findSeat("Stalls/L/9")), "a seat of another price cannot be chosen");
  assert.ok(await page.getByRole("button", { name: "Continue" }).isDisabled());
  await inspect("exchange-2-phone");
  // The cheaper seat came first: the shop pairs them by price.
  await chooseSeats("Stalls/D/9");
  await click("Continue");
  await reads("Exchange these seats?");
  await inspect("exchange-3-phone");

  const question = await buyer.open(page.url());
  const send = changes => buyer.press(question, "Confirm exchange", changes);
  const exchanged = await send();
  assert.match(exchanged.words, /Seats exchanged on /);
  assert.deepEqual(readPlaces(exchanged).sort(), ["Stalls/D/9", "Stalls/L/9"]);
  assert.doesNotMatch(exchanged.words, /Exchange seats/);
  assert.equal((await send()).alert, "", "a form that is sent twice is no error");
  const again = { request: "second", old: await findSeat("Stalls/D/9"), new: await findSeat("Stalls/D/1") };
  assert.match((await send(again)).words, /cannot be exchanged online/);
  assert.equal((await fetch(question.url)).status, 404, "another buyer cannot open the exchange");
  const [order] = (await shop.api.orders.listOrders({ parent: run[0] })).orders;
  assert.deepEqual([order.exchanges.length, order.amountMinor], [1, 123_000n]);
});

test("a failed exchange says why, and keeps the seat", async () => {
  const [buyer, order] = await buySeats(run[1], "Circle/B/3");
  const readRefusal = async label => (await exchange(buyer, order, ["Circle/B/3"], [label])).alert;
  await shop.api.seating.holdSeats({ performance: run[1], buyerId: "other", seats: [await findSeat("Circle/B/4")] });
  assert.match(await readRefusal("Circle/B/4"), /Another customer has just taken/);
  assert.match(await readRefusal("Stalls/P/2"), /A companion seat can only be booked with its wheelchair space/);
  const picking = await buyer.open(`exchange/${order.path}?new=99999999999`);
  assert.match(picking.alert, /Choose one new seat for each ticket/);
  const kept = await buyer.follow(picking, "Keep my seats");
  assert.deepEqual([kept.heading, readPlaces(kept)], ["Booking confirmed", ["Circle/B/3"]]);
});

test("a wheelchair place is sold with its companion seat, and house seats are not sold online", async () => {
  const [buyer, order] = await buySeats(run[2], "Stalls/P/1", "Stalls/P/2");
  assert.deepEqual(order.list("li", "ticket").flatMap(ticket => ticket.listWords("span")), ["Wheelchair", "Companion"]);
  await assert.rejects(buyer.hold(run[2], [await findSeat("Stalls/F/8")]), { reason: /^SEAT_/ });
  await buyer.hold(run[2], [await findSeat("Stalls/F/7")]);
});
