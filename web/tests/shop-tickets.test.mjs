// Tickets in the shop: their QR codes on a screen and on paper, their states, and the calendar file.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { after, before, test } from "node:test";
import { PDFiumLibrary } from "@hyzyla/pdfium";
import ICAL from "ical.js";
import jsQR from "jsqr";
import { PNG } from "pngjs";
import { openBrowser, openPage } from "./browser.mjs";
import { checkPage, eventually, openShopHouse } from "./house.mjs";
import { HttpBrowser } from "./http-browser.mjs";
import { FLOOR, fromNow, PERFORMANCE, photograph, range, sellInventory } from "./inventory.mjs";
import { chooseSize } from "./sizes.mjs";

const SMALL_DARK_PHONE = { viewport: { width: 320, height: 568 }, colorScheme: "dark", timezoneId: "America/New_York" };
const [ENTRY, EXIT] = [1, 2];
const VALID = 1;
/** 19:30 in Seoul. */
const START = { seconds: BigInt(Date.parse("2046-11-14T10:30Z") / 1000) };

let browser;
let house;
let page;
let performances = 0;

before(async () => {
  browser = await openBrowser();
  page = await openPage(browser, "about:blank", SMALL_DARK_PHONE);
  house = await openShopHouse();
  await sellInventory(house.api);
  await house.api.catalog.updateVenue({ venue: { name: "venues/annex", timeZone: "Asia/Seoul" }, updateMask: { paths: ["time_zone"] } });
});
after(async () => {
  await browser?.close();
  await house?.close();
});

/** Buys `seats` of a new performance for a new guest. `readTickets` loads the page of their tickets. */
async function buy(seats, { terms, tickets } = {}) {
  const { venue, prices, currencyCode } = await house.api.catalog.getPerformance({ name: PERFORMANCE });
  const phases = [{ kind: 2, openTime: fromNow(-60), closeTime: fromNow(3_600) }];
  const settings = { displayName: "Neon Tide", venue, prices, currencyCode, phases, startTime: START, limits: { seatsPerHoldMax: 10, seatsPerBuyerMax: 10 }, ...terms };
  const { name: performance } = await house.api.catalog.createPerformance({ performanceId: `night-${++performances}`, performance: settings });
  const buyer = new HttpBrowser(house);
  const buyerId = await buyer.readBuyer(performance);
  const { name: hold } = await house.api.seating.holdSeats({ performance, buyerId, seats });
  const { payableMinor: amountMinor } = await house.api.coupons.quotePrice({ hold, buyerId, tickets });
  const { name: order } = await house.api.orders.payHold({ hold, buyerId, amountMinor, tickets, paymentKey: `sim.KRW.${randomUUID()}` });
  return { performance, order, buyerId, buyer, readTickets: () => buyer.open(`tickets/${order}`) };
}

const listCodes = async parent => (await house.api.tickets.listTickets({ parent })).tickets.map(({ code }) => code);
const readPlaces = tickets => tickets.list("dl").map(place => place.listWords("dd").join("/"));

async function scan(performance, code, direction = ENTRY) {
  const { scans } = await house.api.checkIns.checkIn({ performance, scans: [{ id: randomUUID(), ticket: { case: "code", value: code }, direction }] });
  assert.equal(scans[0].verdict, VALID);
}

const readPixels = async locator => PNG.sync.read(await locator.screenshot());
const decode = ({ data, width, height }) => jsQR(data, width, height, { inversionAttempts: "dontInvert" });

async function decodeScreen() {
  const found = [];
  for (const picture of await page.locator(".ticket-qr").all()) found.push(decode(await readPixels(picture)));
  return found;
}

/** Shows the tickets of an order in the real browser, and compares their QR codes with the node's codes. */
async function checkScreen(buyer, order) {
  await buyer.showIn(page, `tickets/${order}`);
  const found = await decodeScreen();
  assert.deepEqual(found.map(({ data }) => data), await listCodes(order));
  return found;
}

/** The decoder finds one code in a picture, so a band that is too low for two moves down the sheet. */
function decodeSheet({ data, width, height }) {
  const stepPx = Math.floor(height / 24);
  const bands = range(0, 19).map(step => ({ data: data.subarray(step * stepPx * width * 4, (step + 6) * stepPx * width * 4), width, height: 6 * stepPx }));
  return [...new Set(bands.flatMap(band => decode(band)?.data || []))];
}

async function downloadEvent(buyer, tickets) {
  const { text, headers } = await buyer.follow(tickets, "Add to calendar");
  assert.match(headers.get("content-disposition"), /^attachment; filename="?night-\d+\.ics"?$/);
  const events = new ICAL.Component(ICAL.parse(text)).getAllSubcomponents("vevent");
  assert.equal(events.length, 1);
  return { text, event: new ICAL.Event(events[0]) };
}

test("a buyer reaches the tickets from the order and from the list of orders", async () => {
  const { buyer, order } = await buy([0, 1]);
  for (const path of [order, "orders"]) {
    assert.match((await buyer.follow(await buyer.open(path), "Show tickets")).words, /Your tickets.*Ticket 2 of 2/);
  }
});

test("a dark phone shows the facts in Korean, and alphanumeric codes in black on white with a quiet zone", async () => {
  const terms = { ticketTypes: [{ name: "child", prices: [{ category: "R", amountMinor: 25_000n }] }] };
  const { buyer, order } = await buy([12, FLOOR], { terms, tickets: [{ seat: 12, ticketType: "child" }] });
  const tickets = await buyer.open(`tickets/${order}?language=ko`);
  assert.deepEqual(readPlaces(tickets), ["Stalls/B/3", "Floor/1"]);
  const [seated, standing] = tickets.listWords("li", "pass");
  assert.match(seated, /Neon Tide.*2046년 11월 14일.*7:30, Annex.*R, 어린이/s);
  assert.match(standing, /입장 번호.*Standing, 일반/s);
  const found = await checkScreen(buyer, order);
  await photograph(page, "tickets-phone");
  const fit = await page.locator("html").evaluate(html => [html.lang, html.scrollWidth <= html.clientWidth]);
  assert.deepEqual(fit, ["ko", true]);
  assert.deepEqual(found[0].chunks.map(({ type }) => type), ["alphanumeric"]);
  const pixels = await readPixels(page.locator(".ticket-qr").first());
  const modulePx = pixels.width / (17 + 4 * found[0].version + 8);
  const diagonal = range(0, 5).map(at => pixels.data[Math.floor((at + 0.5) * modulePx) * (pixels.width + 1) * 4]);
  assert.deepEqual(diagonal, [255, 255, 255, 255, 0]);
  assert.deepEqual(page.faults, []);
});

test("every printed ticket is whole on one sheet, and its code can be read", async () => {
  const { buyer, order } = await buy(range(0, 7));
  await buyer.showIn(page, `tickets/${order}`);
  const codes = await listCodes(order);
  const pdfium = await PDFiumLibrary.init();
  for (const format of chooseSize(["Letter"], ["A4", "Letter"])) {
    const pdf = await page.pdf({ format, margin: { top: "10mm", right: "10mm", bottom: "10mm", left: "10mm" } });
    const sheets = [...(await pdfium.loadDocument(pdf)).pages()];
    assert.ok(sheets.length > 1);
    const printed = [];
    for (const sheet of sheets) {
      const text = sheet.getText();
      const found = decodeSheet(await sheet.render({ scale: 1.5, render: "bitmap" }));
      // The first and the last line of each ticket are on the sheet that has its code.
      assert.deepEqual([...text.matchAll(/Ticket (\d) of 7/g)].map(([, number]) => codes[number - 1]), found, format);
      assert.equal(text.split("Neon Tide").length - 1, found.length, format);
      assert.doesNotMatch(text, /Add to calendar|My tickets/);
      printed.push(...found);
    }
    assert.deepEqual(printed, codes, format);
  }
});

test("a withheld code is not in the page, which gives its time at the venue", async () => {
  const { performance, readTickets } = await buy([0], { terms: { revealBeforeStart: { seconds: 7_200n } } });
  const withheld = await readTickets();
  assert.match(withheld.words, /Your QR code is available from .*14 November 2046.* 17:30/);
  assert.equal(withheld.list("svg").length, 0);
  await house.api.admin.updatePerformance({
    performance: { name: performance, startTime: fromNow(7_000) },
    updateMask: { paths: ["start_time"] },
    correction: true,
  });
  assert.equal((await readTickets()).list("svg").length, 1);
});

test("a used ticket says so, keeps its code, and is neither refunded nor exchanged", async () => {
  const { performance, order, buyer, readTickets } = await buy([0, 1], { terms: { exchangesMax: 1 } });
  const codes = await listCodes(order);
  await scan(performance, codes[0]);
  const tickets = await readTickets();
  assert.deepEqual(tickets.listWords("li", "pass").map(words => words.endsWith("Used: checked in")), [true, false]);
  await checkScreen(buyer, order);
  await checkPage(page);
  await photograph(page, "tickets-used");
  const explanation = /used at the door cannot be refunded or exchanged/;
  assert.deepEqual((await buyer.follow(tickets, "Order details")).listChoices("Refund this ticket"), ["1"]);
  assert.match((await buyer.open(`refund/${order}?seat=0`)).alert, explanation);
  assert.match((await buyer.open(`exchange/${order}?old=0&new=5`)).alert, explanation);
  // The second ticket enters while its refund waits for the confirmation.
  const quote = await buyer.open(`refund/${order}?seat=1`);
  await scan(performance, codes[1]);
  assert.match((await buyer.press(quote, "Confirm refund")).alert, explanation);
  await scan(performance, codes[0], EXIT);
  assert.match((await readTickets()).words, /Checked out: valid for re-entry/);
});

test("a refunded or exchanged seat has no ticket", async () => {
  const { order, buyerId, buyer, readTickets } = await buy([0, 1, 2], { terms: { exchangesMax: 1 } });
  await house.api.orders.exchangeSeats({ name: order, buyerId, oldSeats: [0], newSeats: [15] });
  await house.api.orders.refundOrder({ name: order, buyerId, seats: [1] });
  assert.deepEqual(readPlaces(await readTickets()), ["Stalls/A/3", "Stalls/B/6"]);
  await checkScreen(buyer, order);
  await house.api.orders.refundOrder({ name: order, buyerId });
  const tickets = await readTickets();
  assert.equal(tickets.heading, "No valid tickets");
  assert.equal((await buyer.open(`calendar/${order}`)).status, 404);
  const refunded = await buyer.waitForHeading(await buyer.follow(tickets, "Order details"), "Order refunded");
  assert.doesNotMatch(refunded.words, /Show tickets/);
});

test("a cancelled performance has no tickets, and the page says why", async () => {
  const { performance, buyer, readTickets } = await buy([0]);
  await house.api.admin.cancelPerformance({ name: performance, reason: "storm" });
  const tickets = await readTickets();
  assert.match(tickets.words, /This event has been cancelled\. Reason: storm/);
  assert.equal(tickets.list("svg").length, 0);
  assert.match((await buyer.follow(tickets, "Order details")).words, /Reason: storm/);
});

test("a moved date is on the ticket and the order, with the date that they were bought for", async () => {
  // A date cannot move back to a start that the hall's other dates have.
  const seconds = START.seconds + 7n * 86_400n;
  const { performance, order, buyer } = await buy([0], { terms: { startTime: { seconds } } });
  const moveBy = days => house.api.admin.updatePerformance({
    performance: { name: performance, startTime: { seconds: seconds + days * 86_400n } },
    updateMask: { paths: ["start_time"] },
    correction: true,
  });
  await moveBy(1n);
  await moveBy(2n);
  await house.api.admin.updatePerformance({ performance: { name: performance, displayName: "Renamed" }, updateMask: { paths: ["display_name"] } });
  const notice = /It was Wednesday, 21 November 2046 at 19:30\. It is now Friday, 23 November 2046 at 19:30\./;
  for (const path of [`tickets/${order}`, order, "orders"]) assert.match((await buyer.open(path)).words, notice);
  assert.match((await buyer.open(`${order}?language=ko`)).words, /변경 전: 2046년 11월 21일 수요일 오후 7:30/);
  await moveBy(0n);
  assert.deepEqual((await buyer.open(order)).listWords("p", "status"), []);
});

test("a ticket that cannot be refunded says so at checkout, and has no refund button", async () => {
  const { performance, order, buyer } = await buy([0], { terms: { refundPolicy: { buyersForbidden: true } } });
  const [checkout, bought] = [await buyer.checkOut(performance, [1]), await buyer.open(order)];
  for (const { words } of [checkout, bought]) assert.match(words, /These tickets are non-refundable/);
  assert.doesNotMatch(bought.text, /<button|<input/);
});

test("only the owner gets tickets and calendar file, and no cache may keep them", async () => {
  const { performance, order, buyer } = await buy([0]);
  for (const path of ["tickets", "calendar"]) {
    const own = await buyer.open(`${path}/${order}`);
    assert.deepEqual([own.status, own.headers.get("cache-control")], [200, "no-store"]);
    assert.equal((await fetch(`${house.url}/${path}/${order}`)).status, 404);
    assert.equal((await buyer.open(`${path}/${performance}/orders/999`)).status, 404);
  }
});

test("the calendar file has the time, the seats and no code, and a later one replaces it", async () => {
  const { performance, order, buyerId, buyer, readTickets } = await buy([0, FLOOR], { terms: { exchangesMax: 1 } });
  const tickets = await readTickets();
  await house.api.shows.createShow({ showId: "tide", show: { title: "Neon Tide", runningTime: { seconds: 5_400n }, dates: [{ performance }] } });
  const { text, event } = await eventually("running time", async () => {
    const file = await downloadEvent(buyer, tickets);
    return file.event.duration.toSeconds() === 5_400 && file;
  });
  assert.deepEqual([event.summary, event.location, event.startDate.toUnixTime()], ["Neon Tide", "Annex", Number(START.seconds)]);
  const { bookingReference } = await house.api.orders.getOrder({ name: order });
  const places = "Stalls, row A, seat 1: ₩50,000\nFloor, entry 1: ₩40,000";
  assert.equal(event.description, `Booking reference: ${bookingReference}\n${places}\n\n${tickets.url}`);
  for (const code of await listCodes(order)) assert.ok(!text.replaceAll("\r\n ", "").includes(code));
  await house.api.orders.exchangeSeats({ name: order, buyerId, oldSeats: [0], newSeats: [4] });
  const later = await eventually("higher sequence", async () => {
    const file = await downloadEvent(buyer, tickets);
    return file.event.sequence > event.sequence && file.event;
  });
  assert.equal(later.uid, event.uid);
  assert.match(later.description, /row A, seat 5/);
});

test("an organiser's text stays text in the page and the calendar file, and fits a small phone", async () => {
  const displayName = `<i>밤</i> & "Day"; A, B\\n END:VEVENT ${"가나다🎵".repeat(12)}`;
  const terms = { displayName, ticketTypes: [{ name: "constructor", prices: [{ category: "R", amountMinor: 25_000n }] }] };
  const { buyer, order, readTickets } = await buy([0], { terms, tickets: [{ seat: 0, ticketType: "constructor" }] });
  assert.equal((await checkScreen(buyer, order))[0].data.length, 132);
  assert.equal(await page.locator(".pass h2").textContent(), displayName);
  await page.getByText("R, constructor").waitFor();
  assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 320);
  const { text, event } = await downloadEvent(buyer, await readTickets());
  assert.equal(event.summary, displayName);
  assert.ok(text.split("\r\n").every(line => Buffer.byteLength(line) <= 75));
});

test("a performance without a date has tickets but no calendar file", async () => {
  const { order, buyer, readTickets } = await buy([0], { terms: { startTime: undefined } });
  const tickets = await readTickets();
  assert.equal(tickets.list("svg").length, 1);
  assert.doesNotMatch(tickets.words, /Add to calendar/);
  assert.equal((await buyer.open(`calendar/${order}`)).status, 404);
});
