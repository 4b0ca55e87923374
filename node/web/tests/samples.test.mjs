// The samples of `make shop`, sold in a real browser: a pop concert and a theatre run.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { checkPage, eventually, openShopHouse, PROGRAMS } from "./house.mjs";
import { element, findMap, PHONE, page, press, shows, visit } from "./seat-map.mjs";

const FIRST_NIGHT = "performances/neon-tide-first-night";
const SECOND_NIGHT = "performances/neon-tide-second-night";

let shop;
let folder;
let printed;
/** The performances of the play, by date. */
let run;

before(async () => {
  shop = await openShopHouse();
  folder = await mkdtemp(join(tmpdir(), "earlybird-samples-"));
  printed = execFileSync(join(PROGRAMS, "local-shop"), ["--apply-samples", shop.node, shop.url, folder], { encoding: "utf8" });
  await eventually("both shows", async () => (await (await fetch(shop.url)).text()).match(/class="show"/g)?.length === 2);
  run = (await shop.api.shows.getShow({ name: "shows/paper-orchard" })).dates.map(date => date.performance);
});
after(async () => {
  await shop?.close();
  await rm(folder, { recursive: true, force: true });
});

const click = name => page.getByRole("button", { name }).click();
const reads = name => page.getByRole("heading", { name }).waitFor();
const warns = text => page.getByRole("alert").getByText(text).waitFor();
const readTickets = (within = "main") => page.locator(`${within} .ticket dl`).evaluateAll(all => all.map(each => [...each.querySelectorAll("dd")].map(part => part.textContent).join("/")));
const findSeat = async label => (await shop.api.catalog.listSeats({ parent: "venues/lantern-theatre", label })).seats[0].seat;

/** Checks accessibility and the width. With `SCREENSHOTS`, it saves a picture in that folder. */
async function inspect(name) {
  if (process.env.SCREENSHOTS) await page.screenshot({ path: join(process.env.SCREENSHOTS, `${name}.png`), fullPage: true });
  await checkPage(page, name);
  assert.ok(await page.evaluate(width => document.documentElement.scrollWidth <= width, page.viewportSize().width), `${name} fits the screen`);
  assert.deepEqual(page.faults, []);
}

async function enterCode(code) {
  if (!(await page.getByLabel("Access code").isVisible())) await page.getByText("Have a code?").click();
  await page.getByLabel("Access code").fill(code);
  await Promise.all([page.waitForEvent("load"), click("Use code")]);
}

async function chooseSeats(...labels) {
  await findMap();
  for (const label of labels) await element().evaluate((map, seat) => map.press(seat), await findSeat(label));
}

async function checkOut() {
  await press(/^Pay ₩/);
  await page.waitForURL(/\/pay\//);
}

async function holdStanding() {
  await findMap();
  await press(/^Standing/);
  await press("Reserve 2 standing places");
  await checkOut();
}

async function pay() {
  await click(/^Pay ₩/);
  await reads("Booking confirmed");
}

async function buySeats(performance, ...labels) {
  await visit(`${shop.url}/${performance}`, PHONE);
  await chooseSeats(...labels);
  await press(/^Reserve /);
  await checkOut();
  await pay();
}

async function startExchange() {
  await page.getByText("Change or return tickets").click();
  await page.getByRole("link", { name: "Exchange seats" }).click();
  await page.waitForURL(/\/exchange\//);
}

async function proposeSeats(...labels) {
  await chooseSeats(...labels);
  await click("Continue");
  await reads("Exchange these seats?");
}

test("the list has posters, a calendar and a search by day", async () => {
  await visit(shop.url);
  assert.deepEqual(await page.locator(".show img").evaluateAll(all => all.map(each => each.naturalWidth > 0)), [true, true]);
  await inspect("list");
  await visit(shop.url, { ...PHONE, timezoneId: "America/Los_Angeles" });
  await inspect("list-phone");
  const saturdays = page.locator(".calendar td:nth-child(6) a");
  assert.equal(await page.locator(".calendar a").count(), 12);
  assert.equal(await saturdays.count(), 4);
  assert.match(await saturdays.first().textContent(), /^14:00, Saturday.*from ₩34,000$/);
  await page.getByLabel("Date").fill((await saturdays.first().getAttribute("href")).replace(/.*(\d{4})(\d\d)(\d\d)-1400$/, "$1-$2-$3"));
  await click("Search");
  await page.waitForURL(/date=\d/);
  assert.deepEqual(await page.locator(".shows h2").allTextContents(), ["The Paper Orchard"]);
  assert.equal(await page.locator(".shows a").count(), 2);
  await page.goto(`${shop.url}/?date=<never>`);
  await page.getByText("No events match your search.").waitFor();
  await page.goto(`${shop.url}/?language=ko`);
  assert.equal(await page.locator(".calendar td:nth-child(7) a").count(), 4, "Korean weeks begin on Sunday");
  await inspect("list-korean");
});

test("a fan buys the first entry numbers in the presale, with the printed codes", async () => {
  const [accessCode, promoCode] = printed.trim().split("\n").map(line => line.match(/code: +(\S+)/)[1]);
  await visit(shop.url, PHONE);
  await page.getByRole("link", { name: /Members-only presale/ }).click();
  await enterCode("<guess>");
  await warns("This code is not valid");
  await findMap();
  await inspect("presale-phone");
  await enterCode(` ${accessCode.toLowerCase()} `);
  await page.getByText("Access code tide-fan is applied.").waitFor();
  await findMap();
  await inspect("code-phone");
  await holdStanding();
  assert.deepEqual(await readTickets(), ["Floor/1", "Floor/2"]);
  await page.getByLabel("Promo code").fill("NEON99");
  await click("Use code");
  await warns("This code is not valid");
  await page.getByLabel("Promo code").fill(promoCode.toLowerCase());
  await click("Pay ₩312,000");
  await page.getByText("discount of ₩30,800").waitFor();
  await inspect("checkout-phone");
  await pay();
  assert.deepEqual(await readTickets(), ["Floor/1", "Floor/2"]);
  assert.equal(await page.getByRole("link", { name: "Exchange seats", includeHidden: true }).count(), 0);
  await inspect("order-phone");
  const [order] = (await shop.api.orders.listOrders({ parent: SECOND_NIGHT })).orders;
  assert.deepEqual([order.amountMinor, order.charges[0].allotment], [281_200n, "fan-club"]);

  await page.goto(`${shop.url}/${FIRST_NIGHT}`);
  await page.getByText("Access code tide-fan is applied.").waitFor();
  await click("Remove");
  await page.getByText("Have a code?").waitFor();
  await holdStanding();
  assert.deepEqual(await readTickets(), ["Floor/301", "Floor/302"]);
  assert.deepEqual(await page.locator(".offer b").allTextContents(), ["Welcome: 10% off"]);
  await page.getByLabel("Promo code").fill(promoCode);
  await page.keyboard.press("Enter");
  await warns("You have already used this promo code.");
});

test("a Korean buyer without a code buys standing places in the general sale", async () => {
  await visit(`${shop.url}/${FIRST_NIGHT}`);
  await findMap();
  await inspect("concert");
  await holdStanding();
  await page.getByRole("link", { name: "한국어" }).click();
  await page.getByLabel("할인 코드").fill("없는 코드");
  await click("코드 등록");
  await warns("사용할 수 없는 코드입니다.");
  await click(/원 결제하기$/);
  await reads("예매 완료");
  const numbers = await page.locator("dt:text('입장 번호') + dd").allTextContents();
  assert.deepEqual(numbers.map(number => Number(number) > 300), [true, true]);
});

test("a personal code works for one buyer, opens its ticket type, and is dropped when revoked", async () => {
  const { accessCodes, admin } = shop.api;
  const parent = "accessCodeSets/personal";
  const [{ code }] = (await accessCodes.createAccessCodes({ parent, grade: "fan", count: 1 })).accessCodes;
  const ticketTypes = [{ name: "Member", grades: ["fan"], prices: [{ category: "Standing", amountMinor: 100_000n }] }];
  await admin.updatePerformance({ performance: { name: FIRST_NIGHT, ticketTypes }, updateMask: { paths: ["ticket_types"] } });
  await visit(`${shop.url}/${FIRST_NIGHT}`);
  await enterCode(code);
  await holdStanding();
  await page.getByLabel("Ticket type").first().selectOption("Member: ₩102,000");
  await click("Pay ₩258,000");
  await reads("Booking confirmed");
  const cookies = await page.context().cookies();

  await visit(`${shop.url}/${FIRST_NIGHT}`);
  await enterCode(code);
  await warns("This access code has already been used.");
  await holdStanding();
  assert.equal(await page.getByLabel("Ticket type").count(), 0);

  await accessCodes.revokeAccessCode({ parent, code });
  await page.context().addCookies(cookies);
  await eventually("notice", async () => (await page.goto(`${shop.url}/${FIRST_NIGHT}`)) && page.getByText("Your access code is no longer valid.").count());
  assert.equal(await element().getAttribute("access-code"), null);
});

test("theatre seats are bought from the calendar and exchanged once", async () => {
  await visit(shop.url, PHONE);
  await page.locator(".calendar a").first().click();
  await chooseSeats("Stalls/C/5", "Stalls/K/5");
  assert.equal(await page.getByText("access code").count(), 0);
  await press("Reserve 2 seats");
  await checkOut();
  assert.deepEqual(await page.getByLabel("Ticket type").first().locator("option").allTextContents(), ["Standard: ₩67,000", "Child: ₩34,000"]);
  await page.goto(`${page.url()}?ticket=${await findSeat("Stalls/C/5")}:Student standby`);
  await warns("This ticket type is only for the box office");
  await pay();
  await inspect("theatre-order-phone");
  await startExchange();
  await inspect("exchange-1-phone");
  await click("Choose new seats");
  await chooseSeats("Circle/A/1", "Stalls/D/8");
  assert.equal(await page.locator("[name=new]").inputValue(), String(await findSeat("Stalls/D/8")), "a seat of another price cannot be chosen");
  assert.ok(await page.getByRole("button", { name: "Continue" }).isDisabled());
  await inspect("exchange-2-phone");
  await proposeSeats("Stalls/D/7");
  await click("Confirm exchange");
  await warns("The new seats must have the same price");
  // The cheaper seat first: the shop pairs them by price.
  await proposeSeats("Stalls/L/9", "Stalls/D/9");
  await inspect("exchange-3-phone");
  const form = await page.locator("form").evaluate(each => Object.fromEntries(new FormData(each)));
  const address = page.url();
  await click("Confirm exchange");
  await page.getByText(/^Seats exchanged on /).waitFor();
  assert.deepEqual((await readTickets()).sort(), ["Stalls/D/9", "Stalls/L/9"]);
  assert.equal(await page.getByRole("link", { name: "Exchange seats", includeHidden: true }).count(), 0);

  const send = fields => page.request.post(address, { form: { ...form, ...fields }, headers: { origin: shop.url } }).then(answer => answer.text());
  assert.doesNotMatch(await send({}), /role="alert"/, "a form that is sent twice is no error");
  assert.match(await send({ request: "second", old: await findSeat("Stalls/D/9"), new: await findSeat("Stalls/D/1") }), /cannot be exchanged online/);
  assert.equal((await fetch(address)).status, 404, "another buyer cannot open the exchange");
  const [order] = (await shop.api.orders.listOrders({ parent: run[0] })).orders;
  assert.deepEqual([order.exchanges.length, order.amountMinor], [1, 123_000n]);
});

test("a failed exchange says why, and keeps the seat", async () => {
  await buySeats(run[1], "Circle/B/3");
  const order = page.url();
  await startExchange();
  await page.setViewportSize({ width: 1280, height: 800 });
  await proposeSeats("Circle/B/4");
  await shop.api.seating.holdSeats({ performance: run[1], buyerId: "other", seats: [await findSeat("Circle/B/4")] });
  await click("Confirm exchange");
  await warns("Another customer has just taken");
  await findMap();
  await inspect("exchange-2");
  const address = order.replace("/performances/", "/exchange/performances/");
  await page.goto(`${address}?new=${await findSeat("Stalls/P/2")}`);
  await click("Confirm exchange");
  await warns("A companion seat can only be booked with its wheelchair space.");
  await page.goto(`${address}?new=99999999999`);
  await warns("Choose one new seat for each ticket.");
  await page.getByRole("link", { name: "Keep my seats" }).click();
  await reads("Booking confirmed");
  assert.deepEqual(await readTickets(), ["Circle/B/3"]);
});

test("a wheelchair place is sold with its companion seat, and house seats are not sold online", async () => {
  await buySeats(run[2], "Stalls/P/1", "Stalls/P/2");
  assert.deepEqual(await page.locator(".ticket p span").allTextContents(), ["Wheelchair", "Companion"]);
  await page.goto(`${shop.url}/${run[2]}`);
  await chooseSeats("Stalls/F/8", "Stalls/F/7");
  await shows("Reserve 1 seat");
});
