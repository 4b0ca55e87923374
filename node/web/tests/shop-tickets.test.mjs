// Tickets in the shop, in a real browser: their QR codes on a screen and on paper, their states, and the calendar file.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { readFile } from "node:fs/promises";
import { after, afterEach, before, test } from "node:test";
import { PDFiumLibrary } from "@hyzyla/pdfium";
import ICAL from "ical.js";
import jsQR from "jsqr";
import { PNG } from "pngjs";
import { openBrowser, openPage } from "./browser.mjs";
import { checkPage, eventually, openShopHouse } from "./house.mjs";
import { FLOOR, fromNow, PERFORMANCE, photograph, range, sellInventory } from "./inventory.mjs";

const PHONE = { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true };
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
  house = await openShopHouse();
  await sellInventory(house.api);
  await house.api.catalog.updateVenue({ venue: { name: "venues/annex", timeZone: "Asia/Seoul" }, updateMask: { paths: ["time_zone"] } });
});
afterEach(() => page?.context().close());
after(async () => {
  await browser?.close();
  await house?.close();
});

/** Buys `seats` of a new performance for a new guest, and opens the page of their tickets. */
async function buy(seats, { terms, tickets, language = "en", ...options } = {}) {
  const { venue, prices, currencyCode } = await house.api.catalog.getPerformance({ name: PERFORMANCE });
  const phases = [{ kind: 2, openTime: fromNow(-60), closeTime: fromNow(3_600) }];
  const settings = { displayName: "Neon Tide", venue, prices, currencyCode, phases, startTime: START, limits: { seatsPerHoldMax: 10, seatsPerBuyerMax: 10 }, ...terms };
  const { name: performance } = await house.api.catalog.createPerformance({ performanceId: `night-${++performances}`, performance: settings });
  page = await openPage(browser, `${house.url}/orders?language=${language}`, options);
  const { buyer: buyerId } = await (await page.request.get(`${house.url}/session/${performance}`)).json();
  const { name: hold } = await house.api.seating.holdSeats({ performance, buyerId, seats });
  const { payableMinor: amountMinor } = await house.api.coupons.quotePrice({ hold, buyerId, tickets });
  const { name: order } = await house.api.orders.payHold({ hold, buyerId, amountMinor, tickets, paymentKey: `sim.KRW.${randomUUID()}` });
  await page.goto(`${house.url}/tickets/${order}`);
  return { performance, order, buyerId };
}

const listCodes = async parent => (await house.api.tickets.listTickets({ parent })).tickets.map(({ code }) => code);
const readPlaces = () => page.locator(".pass dl").evaluateAll(all => all.map(each => [...each.querySelectorAll("dd")].map(part => part.textContent).join("/")));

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

/** The decoder finds one code in a picture, so a band that is too low for two moves down the sheet. */
function decodeSheet({ data, width, height }) {
  const stepPx = Math.floor(height / 24);
  const bands = range(0, 19).map(step => ({ data: data.subarray(step * stepPx * width * 4, (step + 6) * stepPx * width * 4), width, height: 6 * stepPx }));
  return [...new Set(bands.flatMap(band => decode(band)?.data || []))];
}

async function downloadEvent() {
  const [download] = await Promise.all([page.waitForEvent("download"), page.getByRole("link", { name: "Add to calendar" }).click()]);
  assert.match(download.suggestedFilename(), /^night-\d+\.ics$/);
  const text = await readFile(await download.path(), "utf8");
  const events = new ICAL.Component(ICAL.parse(text)).getAllSubcomponents("vevent");
  assert.equal(events.length, 1);
  return { text, event: new ICAL.Event(events[0]) };
}

test("a buyer reaches the tickets after paying and from the list of orders, and their codes admit", async () => {
  page = await openPage(browser, `${house.url}/performances/late-set`);
  await page.getByRole("button", { name: "Find the best 2 seats" }).click();
  await page.getByRole("button", { name: /^Pay ₩/ }).click();
  await page.waitForURL(/\/pay\//);
  await page.getByRole("button", { name: /^Pay ₩/ }).click();
  await page.getByRole("heading", { name: "Booking confirmed" }).waitFor();
  await photograph(page, "tickets-order");
  await page.getByRole("link", { name: "Show tickets" }).click();
  await page.getByRole("heading", { name: "Your tickets" }).waitFor();
  await checkPage(page);
  await photograph(page, "tickets-desktop");
  await page.getByRole("link", { name: "My tickets" }).click();
  await photograph(page, "tickets-orders");
  await page.getByRole("link", { name: "Show tickets" }).click();
  await page.getByText("Ticket 2 of 2").waitFor();
  const codes = (await decodeScreen()).map(({ data }) => data);
  assert.deepEqual(codes, await listCodes("performances/late-set"));
  for (const code of codes) await scan("performances/late-set", code);
  assert.deepEqual(page.faults, []);
});

test("a dark phone shows the facts in Korean, and alphanumeric codes in black on white with a quiet zone", async () => {
  const terms = { ticketTypes: [{ name: "child", prices: [{ category: "R", amountMinor: 25_000n }] }] };
  const options = { language: "ko", colorScheme: "dark", timezoneId: "America/New_York", ...PHONE };
  const { order } = await buy([12, FLOOR], { terms, tickets: [{ seat: 12, ticketType: "child" }], ...options });
  await photograph(page, "tickets-phone");
  assert.deepEqual(await readPlaces(), ["Stalls/B/3", "Floor/1"]);
  const [seated, standing] = await page.locator(".pass").allInnerTexts();
  assert.match(seated, /Neon Tide.*2046년 11월 14일.*7:30, Annex.*R, 어린이/s);
  assert.match(standing, /입장 번호.*Standing, 일반/s);
  const found = await decodeScreen();
  assert.deepEqual(found.map(({ data }) => data), await listCodes(order));
  assert.deepEqual(found[0].chunks.map(({ type }) => type), ["alphanumeric"]);
  const pixels = await readPixels(page.locator(".ticket-qr").first());
  const modulePx = pixels.width / (17 + 4 * found[0].version + 8);
  const diagonal = range(0, 5).map(at => pixels.data[Math.floor((at + 0.5) * modulePx) * (pixels.width + 1) * 4]);
  assert.deepEqual(diagonal, [255, 255, 255, 255, 0]);
  await checkPage(page);
  assert.deepEqual(page.faults, []);
});

test("every printed ticket is whole on one sheet, and its code can be read", async () => {
  const { order } = await buy(range(0, 7), { colorScheme: "dark" });
  const codes = await listCodes(order);
  const pdfium = await PDFiumLibrary.init();
  for (const format of ["A4", "Letter"]) {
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
  const { performance, order } = await buy([0], { terms: { revealBeforeStart: { seconds: 7_200n } }, ...PHONE });
  await page.getByText(/Your QR code is available from .*14 November 2046.* 17:30/).waitFor();
  assert.equal(await page.locator("main svg").count(), 0);
  await checkPage(page);
  await photograph(page, "tickets-withheld");
  await house.api.admin.updatePerformance({ performance: { name: performance, startTime: fromNow(7_000) }, updateMask: { paths: ["start_time"] } });
  await page.reload();
  assert.deepEqual((await decodeScreen()).map(({ data }) => data), await listCodes(order));
});

test("a used ticket says so, keeps its code, and is neither refunded nor exchanged", async () => {
  const { performance, order } = await buy([0, 1], { terms: { exchangesMax: 1 }, ...PHONE });
  const codes = await listCodes(order);
  await scan(performance, codes[0]);
  await page.reload();
  assert.deepEqual((await page.locator(".stub").allInnerTexts()).map(text => text.trim()), ["Used: checked in", ""]);
  assert.deepEqual((await decodeScreen()).map(({ data }) => data), codes);
  await checkPage(page);
  await photograph(page, "tickets-used");
  const explanation = page.getByRole("alert").getByText("used at the door cannot be refunded or exchanged");
  await page.getByRole("link", { name: "Order details" }).click();
  await page.getByText("Change or return tickets").click();
  assert.equal(await page.getByLabel("Refund this ticket").getAttribute("value"), "1");
  await page.goto(`${house.url}/refund/${order}?seat=0`);
  await explanation.waitFor();
  await page.goto(`${house.url}/exchange/${order}?old=0&new=5`);
  await explanation.waitFor();
  // The second ticket enters while its refund waits for the confirmation.
  await page.goto(`${house.url}/refund/${order}?seat=1`);
  await scan(performance, codes[1]);
  await page.getByRole("button", { name: "Confirm refund" }).click();
  await explanation.waitFor();
  await scan(performance, codes[0], EXIT);
  await page.getByRole("link", { name: "Show tickets" }).click();
  await page.getByText("Checked out: valid for re-entry").waitFor();
});

test("a refunded or exchanged seat has no ticket", async () => {
  const { order, buyerId } = await buy([0, 1, 2], { terms: { exchangesMax: 1 } });
  await house.api.orders.exchangeSeats({ name: order, buyerId, oldSeats: [0], newSeats: [15] });
  await house.api.orders.refundOrder({ name: order, buyerId, seats: [1] });
  await page.reload();
  assert.deepEqual(await readPlaces(), ["Stalls/A/3", "Stalls/B/6"]);
  assert.deepEqual((await decodeScreen()).map(({ data }) => data), await listCodes(order));
  await house.api.orders.refundOrder({ name: order, buyerId });
  await page.reload();
  await page.getByRole("heading", { name: "No valid tickets" }).waitFor();
  assert.equal((await page.request.get(`${house.url}/calendar/${order}`)).status(), 404);
  await page.getByRole("link", { name: "Order details" }).click();
  await page.getByRole("heading", { name: "Order refunded" }).waitFor();
  assert.equal(await page.getByRole("link", { name: "Show tickets" }).count(), 0);
});

test("a cancelled performance has no tickets, and the page says why", async () => {
  const { performance } = await buy([0]);
  await house.api.admin.cancelPerformance({ name: performance, reason: "storm" });
  await page.reload();
  await page.getByText("This event has been cancelled. Reason: storm").waitFor();
  assert.equal(await page.locator(".ticket-qr").count(), 0);
  await page.getByRole("link", { name: "Order details" }).click();
  await page.getByText("Reason: storm").waitFor();
});

test("a moved date is on the ticket and the order, with the date that they were bought for", async () => {
  const { performance, order } = await buy([0]);
  const moveBy = days => house.api.admin.updatePerformance({ performance: { name: performance, startTime: { seconds: START.seconds + days * 86_400n } }, updateMask: { paths: ["start_time"] } });
  await moveBy(1n);
  await moveBy(2n);
  await house.api.admin.updatePerformance({ performance: { name: performance, displayName: "Renamed" }, updateMask: { paths: ["display_name"] } });
  for (const path of [`tickets/${order}`, order, "orders"]) {
    await page.goto(`${house.url}/${path}`);
    await page.getByText("It was Wednesday, 14 November 2046 at 19:30. It is now Friday, 16 November 2046 at 19:30.").waitFor();
  }
  await page.goto(`${house.url}/${order}?language=ko`);
  await page.getByText("변경 전: 2046년 11월 14일 수요일 오후 7:30").waitFor();
  await moveBy(0n);
  await page.reload();
  assert.equal(await page.locator(".status").count(), 0);
});

test("a ticket that cannot be refunded says so at checkout, and has no refund button", async () => {
  const { performance, order, buyerId } = await buy([0], { terms: { refundPolicy: { buyersForbidden: true } } });
  const { name: hold } = await house.api.seating.holdSeats({ performance, buyerId, seats: [1] });
  for (const path of [`pay/${hold}`, order]) {
    await page.goto(`${house.url}/${path}`);
    await page.getByText("These tickets are non-refundable.").waitFor();
  }
  assert.equal(await page.locator("main :is(button, input)").count(), 0);
});

test("only the owner gets tickets and calendar file, and no cache may keep them", async () => {
  const { performance, order } = await buy([0]);
  for (const path of ["tickets", "calendar"]) {
    const own = await page.request.get(`${house.url}/${path}/${order}`);
    assert.deepEqual([own.status(), own.headers()["cache-control"]], [200, "no-store"]);
    assert.equal((await fetch(`${house.url}/${path}/${order}`)).status, 404);
    assert.equal((await page.request.get(`${house.url}/${path}/${performance}/orders/999`)).status(), 404);
  }
});

test("the calendar file has the time, the seats and no code, and a later one replaces it", async () => {
  const { performance, order, buyerId } = await buy([0, FLOOR], { terms: { exchangesMax: 1 } });
  await house.api.shows.createShow({ showId: "tide", show: { title: "Neon Tide", runningTime: { seconds: 5_400n }, dates: [{ performance }] } });
  const { text, event } = await eventually("running time", async () => {
    const file = await downloadEvent();
    return file.event.duration.toSeconds() === 5_400 && file;
  });
  assert.deepEqual([event.summary, event.location, event.startDate.toUnixTime()], ["Neon Tide", "Annex", Number(START.seconds)]);
  const { bookingReference } = await house.api.orders.getOrder({ name: order });
  assert.equal(event.description, `Booking reference: ${bookingReference}\nStalls, row A, seat 1: ₩50,000\nFloor, entry 1: ₩40,000\n\n${page.url()}`);
  for (const code of await listCodes(order)) assert.ok(!text.replaceAll("\r\n ", "").includes(code));
  await house.api.orders.exchangeSeats({ name: order, buyerId, oldSeats: [0], newSeats: [4] });
  const later = await eventually("higher sequence", async () => {
    const file = await downloadEvent();
    return file.event.sequence > event.sequence && file.event;
  });
  assert.equal(later.uid, event.uid);
  assert.match(later.description, /row A, seat 5/);
});

test("an organiser's text stays text in the page and the calendar file, and fits a small phone", async () => {
  const displayName = `<i>밤</i> & "Day"; A, B\\n END:VEVENT ${"가나다🎵".repeat(12)}`;
  const terms = { displayName, ticketTypes: [{ name: "constructor", prices: [{ category: "R", amountMinor: 25_000n }] }] };
  await buy([0], { terms, tickets: [{ seat: 0, ticketType: "constructor" }], viewport: { width: 320, height: 568 } });
  assert.equal(await page.locator(".pass h2").textContent(), displayName);
  await page.getByText("R, constructor").waitFor();
  assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 320);
  assert.equal((await decodeScreen())[0].data.length, 132);
  const { text, event } = await downloadEvent();
  assert.equal(event.summary, displayName);
  assert.ok(text.split("\r\n").every(line => Buffer.byteLength(line) <= 75));
});

test("a performance without a date has tickets but no calendar file", async () => {
  const { order } = await buy([0], { terms: { startTime: undefined } });
  assert.equal(await page.locator(".ticket-qr svg").count(), 1);
  assert.equal(await page.getByRole("link", { name: "Add to calendar" }).count(), 0);
  assert.equal((await page.request.get(`${house.url}/calendar/${order}`)).status(), 404);
});
