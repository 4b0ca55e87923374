// The console's halls, profile, sign-in, staff, keys and reports in a real browser.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { after, afterEach, before, test } from "node:test";
import { Earlybird } from "@earlybird/sdk";
import {
  download, enterKey, fill, follow, freezeReplies, goTo, IDLE, loseReplies, openAs, openConsole, openEmptyNode, press,
  readCsv, reopen, resetPage, review, ZONE,
} from "./console.mjs";
import { eventually, PLANS } from "./house.mjs";
import { fromNow } from "./inventory.mjs";
import { load } from "./sources.mjs";

const { findDay, findMonths } = await load("console/reports/periods.ts");

const [CASH, CARD] = [1, 2];
const PIXEL = Buffer.from("iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg==", "base64");

let house;
let api;
let page;
/** The page of the organiser `blue`. */
let blue;
let halls;

async function close(page) {
  await page.context().close();
  assert.deepEqual(page.faults, []);
}

const once = request => ({ ...request, requestId: randomUUID() });
const createKey = async (apiKeyId, role, organiser = "", client = api) => (await client.apiKeys.createApiKey({ apiKeyId, roles: [role], organiser })).secret;
const connectAs = token => new Earlybird(`http://${house.node.grpc}`, { token });
const refused = (page, label) => page.getByLabel(label).and(page.locator("[aria-invalid=true]")).waitFor();
const createHall = (page, id) => Promise.all([page.waitForURL(new RegExp(`#/new-show\\?hall=venues/${id}$`)), press(page, "Create hall")]);
const importHall = venueId => api.catalog.importVenue(once({ venueId, seatingPlan: Buffer.from(`row,seat,category\n${[1, 2, 3, 4, 5, 6, 7, 8].map(seat => `A,${seat},Stalls`).join("\n")}`) }));

async function createDate(performanceId, venue, terms = {}) {
  const prices = venue.categories.map(category => ({ category, amountMinor: 1_350n }));
  const phases = [{ kind: 2, openTime: fromNow(-60), closeTime: fromNow(3_600) }];
  return (await api.catalog.createPerformance(once({ performanceId, performance: { displayName: "The Tempest", venue: venue.name, currencyCode: "GBP", prices, phases, ...terms } }))).name;
}

before(async () => {
  house = await openEmptyNode();
  api = house.api;
  halls = { spare: await importHall("spare"), used: await importHall("used") };
  for (const [displayName, { name }] of Object.entries(halls))
    await api.catalog.updateVenue(once({ venue: { name, displayName }, updateMask: { paths: ["display_name"] } }));
  await importHall("blue--studio");
  page = await openAs(house, IDLE);
  blue = await openAs(house, IDLE, await createKey("manager", "admin", "blue"));
});
afterEach(() => Promise.all([page, blue].map(resetPage)));
after(() => house?.close());

test("a hall of blocks has its aisles, wheelchair places and stage, and is created once", async () => {
  await goTo(page, "#/new-hall");
  await fill(page, { "Name of the hall": "Lantern <Theatre>", Block: "Stalls", Category: "Premium", Rows: "3", "Seats per row": "10", "Aisles after seats": "5, 8" });
  await press(page, "Add a block");
  await fill(page, { Block: "Stalls", Category: "Standard", Rows: "1", "Seats per row": "4", "Wheelchair places": "A1, D4", "Companion seats": "D2, D3" });
  await press(page, "Create hall");
  await refused(page, "Wheelchair places");
  await fill(page, { "Wheelchair places": "D1, D4" });
  await press(page, "Add a standing area");
  await fill(page, { Block: "Pit", Category: "Standing", Capacity: "20" });
  await page.getByRole("heading", { name: "54 places" }).waitFor();
  assert.equal(await page.getByRole("list", { name: "Warnings" }).count(), 0);
  assert.equal(await page.getByRole("link", { name: /pretix/ }).getAttribute("href"), "https://seats.pretix.eu");
  await review(page, "new-hall");
  const list = await readFile(await (await download(page, "Download seat list")).path());

  const restore = await loseReplies(page, "ImportVenue");
  await press(page, "Create hall");
  await page.getByRole("button", { name: "Try again" }).waitFor();
  await restore();
  await page.reload();
  await createHall(page, "lantern-theatre");
  const [venue, ...others] = (await api.catalog.listVenues({})).venues.filter(({ name }) => name.includes("lantern"));
  assert.deepEqual([venue.displayName, venue.timeZone, venue.areas[0].text, others], ["Lantern <Theatre>", ZONE, "Stage", []]);

  const { seats } = await api.catalog.listSeats({ parent: venue.name, pageSize: 100 });
  const nameSeat = ({ row, number }) => row + number;
  const listPairs = all => all.filter(seat => seat.companionOf !== undefined).map(seat => [nameSeat(all[seat.companionOf]), all[seat.companionOf].wheelchair, nameSeat(seat)]).sort();
  for (const all of [seats, (await api.catalog.previewVenue({ seatingPlan: list })).seats]) assert.deepEqual(listPairs(all), [["D1", true, "D2"], ["D4", true, "D3"]]);
  const performance = await createDate("aisles", venue);
  const hold = async (buyerId, count, category) => (await api.seating.holdBestAvailable(once({ performance, buyerId, count, category }))).seats.map(seat => nameSeat(seats[seat])).sort().join(" ");
  // Without the aisles, the best four would be the middle ones: 4 to 7.
  for (const row of "ABC") assert.equal(await hold(row, 4, "Premium"), [2, 3, 4, 5].map(number => row + number).join(" "));
  assert.match(await hold("pair", 2, "Wheelchair"), /^D1 D2$|^D3 D4$/);
});

test("a file is previewed with its warnings and errors, and an organiser's hall gets a free id", async () => {
  await goTo(blue, "#/new-hall");
  const upload = text =>
    blue.getByLabel("File").setInputFiles({ name: "hall.csv", mimeType: "text/csv", buffer: Buffer.from(text) });
  await blue.getByRole("combobox", { name: "Seats" }).selectOption("file");
  await fill(blue, { "Name of the hall": "Studio" });
  await upload("row;seat;colour\nA;1;red\nA;2;red\n");
  await blue.getByRole("list", { name: "Warnings" }).getByText(/colour/).waitFor();
  await upload("row,seat\nA,1\nB,\n");
  await blue.getByRole("region", { name: "Preview" }).getByText(/line 3/).waitFor();
  await press(blue, "Create hall");
  await refused(blue, "File");
  await blue.getByLabel("File").setInputFiles(join(PLANS, "theatre.json"));
  await blue.getByRole("heading", { name: "400 places" }).waitFor();
  await createHall(blue, "blue--studio-2");

  await goTo(blue, "#/new-hall");
  await press(blue, "Remove this line");
  await press(blue, "Add a standing area");
  await fill(blue, { "Name of the hall": "studio", Block: "플로어", Category: "스탠딩", Capacity: "300" });
  await blue.getByRole("heading", { name: "300 places" }).waitFor();
  await press(blue, "Create hall");
  await blue.getByText("There is a hall “studio” already.").waitFor();
  await press(blue, "Go back");
  await fill(blue, { "Name of the hall": "파랑 홀" });
  await createHall(blue, "blue--hall-.*");
});

test("a hall is renamed, and deleted only while no date uses it", async () => {
  const { spare, used } = halls;
  await createDate("in-use", used);
  await goTo(page, "#/halls");
  const row = page.getByRole("listitem", { name: "spare" });
  await press(row, "Edit");
  await fill(row, { "Name of the hall": "Used" });
  await press(row, "Save");
  await row.getByText("There is a hall “Used” already.").waitFor();
  await press(row.locator(".asked"), "Go back");
  await fill(row, { "Name of the hall": "Attic", Address: "1 Roof Lane" });
  await row.getByLabel("Time zone").selectOption("Europe/Paris");
  await row.getByLabel("The best seats").selectOption("Stage");
  await row.getByLabel("Stalls").check();
  await review(page, "halls");
  await press(row, "Save");
  await page.getByText("Saved.").waitFor();
  const { displayName, timeZone, front, wheelchairCategories } = await api.catalog.getVenue({ name: spare.name });
  assert.equal((await api.catalog.getVenue({ name: spare.name })).address, "1 Roof Lane");
  assert.deepEqual([displayName, timeZone, front.place.value, wheelchairCategories], ["Attic", "Europe/Paris", "Stage", ["Stalls"]]);
  await press(page, "Delete: used");
  await press(page, "Delete hall");
  await page.getByRole("alert").getByText("A date uses this hall").waitFor();
  await press(page, "Delete: Attic");
  await press(page, "Delete hall");
  await page.getByRole("listitem", { name: "Attic" }).waitFor({ state: "detached" });
});

test("a new time zone of a hall asks about its coming dates, which can keep their time of day", async () => {
  const venue = await importHall("touring");
  const described = { name: venue.name, displayName: "Touring", timeZone: "UTC" };
  await api.catalog.updateVenue(once({ venue: described, updateMask: { paths: ["display_name", "time_zone"] } }));
  const startTime = { seconds: BigInt(Date.parse("2036-07-01T19:30Z") / 1000) };
  const name = await createDate("on-tour", venue, { startTime });
  await page.reload();
  await goTo(page, "#/halls");
  const row = page.getByRole("listitem", { name: "Touring" });
  await press(row, "Edit");
  await row.getByLabel("Time zone").selectOption("Europe/London");
  await press(row, "Save");
  await refused(page, "Coming dates");
  await row.getByLabel("Coming dates").selectOption({ label: "Keep their time of day" });
  await press(row, "Save");
  await row.getByText("Nobody gets a mail.").waitFor();
  await review(page, "hall-zone");
  await press(row, "Confirm");
  await page.getByText("Saved.").waitFor();
  assert.equal((await api.catalog.getPerformance({ name })).startTime.seconds, startTime.seconds - 3_600n);
});

test("a profile is saved without losing a second manager's change, and an organiser has its own", async () => {
  await goTo(page, "#/settings");
  await fill(page, { "Postal address": "1 Quay Street\nBristol", Colour: "red", "Name of the tax": "VAT", "Tax included": "8.875" });
  await page.getByLabel("Name", { exact: true }).fill("Lantern Theatre");
  await page.getByLabel("Usual currency").selectOption("GBP");
  await page.getByLabel("Time zone").selectOption(ZONE);
  await page.getByLabel("Logo").setInputFiles({ name: "logo.png", mimeType: "image/png", buffer: PIXEL });
  await page.getByRole("img", { name: "The chosen picture" }).waitFor({ state: "attached" });
  await press(page, "Save");
  await refused(page, "Colour");
  await fill(page, { Colour: "#7a1f3d" });
  await api.catalog.updateSeller(once({ seller: { displayName: "Lantern", taxNumber: "GB123" }, updateMask: { paths: ["display_name", "tax_number"] } }));
  // A fresh read does not hide the other change from the form.
  await page.reload();
  await press(page, "Save");
  await page.getByText(/Another person has saved/).waitFor();
  assert.equal((await api.catalog.getSeller({})).displayName, "Lantern");
  await press(page, "Save");
  await page.getByText("Saved.").waitFor();
  const seller = await api.catalog.getSeller({});
  assert.deepEqual([seller.displayName, seller.taxNumber, seller.address, seller.taxRate.basisPoints, seller.taxRate.basisPointTenths], ["Lantern Theatre", "GB123", "1 Quay Street\nBristol", 887, 5]);
  assert.match(seller.logo, /^pictures\//);
  await fill(page, { "Send to": "manager@example.com" });
  await press(page, "Send a test mail");
  await house.inbox.take("manager@example.com", /./);

  await goTo(blue, "#/settings");
  await blue.getByLabel("Name", { exact: true }).fill("Blue Tours");
  await press(blue, "Save");
  await blue.getByText("Saved.").waitFor();
  assert.equal(await blue.getByLabel("Profile of").count(), 0);
  await page.getByLabel("Profile of").selectOption("blue");
  const name = page.getByLabel("Name", { exact: true });
  await eventually("organiser's profile", async () => (await name.inputValue()) === "Blue Tours");
});

test("a wrong key or code is refused at its field, and all tabs share the sign-in and the sign-out", async () => {
  const page = await openConsole(house);
  await press(page, "Send me a code");
  await page.locator(".field", { hasText: "E-mail address" }).getByText("Fill in this field.").waitFor();
  await page.keyboard.type("nobody@example.com");
  await page.keyboard.press("Enter");
  await page.getByLabel("Code").fill("123456");
  await press(page, "Sign in");
  await page.locator(".field", { hasText: "Code" }).getByRole("alert").waitFor();
  await review(page, "sign-in");
  await press(page, "Go back");
  await page.getByLabel("Access token").fill("wrong");
  await press(page, "Sign in");
  await page.getByText("the key is not valid").waitFor();
  await enterKey(page, house.firstKey);

  const tab = await page.context().newPage();
  await tab.goto(house.url);
  await tab.locator("header.top").waitFor();
  assert.ok(!(await tab.evaluate(() => JSON.stringify(localStorage))).includes(house.firstKey));
  await press(tab, "Sign out");
  for (const each of [page, tab]) await each.getByRole("heading", { name: "Sign in" }).waitFor();
  assert.deepEqual(await page.evaluate(() => Object.keys(sessionStorage)), []);
  await close(page);
});

test("an invited person signs in, and a removal needs a choice about the access that they created", async () => {
  await goTo(page, "#/staff");
  await press(page, "Invite a person");
  await fill(page.getByRole("form", { name: "Invite a person" }), { Name: "Kim", "E-mail address": "kim@example.com" });
  await page.getByLabel("Role").selectOption({ label: "Administrator" });
  await press(page, "Send invitation");
  assert.ok((await house.inbox.take("kim@example.com", /box office account/)).text.includes(house.url));
  const kim = await openConsole(house, "#/keys");
  await house.inbox.signIn(kim, "kim@example.com");
  await press(kim, "New API key");
  await fill(kim, { "Name (a-z": "kiosk" });
  await kim.getByLabel("Role").selectOption({ label: "Administrator" });
  await press(kim, "Create key");
  const secret = await kim.getByLabel("Copy this key now").inputValue();
  await connectAs(secret).staff.inviteStaff({ email: "lee@example.com", displayName: "Lee", role: "cashier" });
  assert.ok(!(await kim.evaluate(() => JSON.stringify([{ ...localStorage }, { ...sessionStorage }, location.href]))).includes(secret));
  await review(kim, "keys");
  await follow(kim, "Staff");
  await kim.getByText("lee@example.com").waitFor();
  assert.equal(await kim.getByRole("button", { name: "Remove: Kim" }).count(), 0);
  await follow(kim, "API keys");
  await kim.getByText("created by Kim").waitFor();
  assert.equal(await kim.getByLabel("Copy this key now").count(), 0);
  const asKim = connectAs(await kim.evaluate(() => sessionStorage.getItem("earlybird-token")));
  await press(kim, "Sign out");
  await eventually("end of the token", () => asKim.staff.getCaller({}).then(() => false, () => true));
  await close(kim);

  await page.getByText("kim@example.com can now sign in.").waitFor();
  await press(page, "Remove: Kim");
  await press(page, "Remove account");
  await page.getByRole("alert").getByText("Nothing has changed.").waitFor();
  await press(page, "Remove: Kim");
  await page.getByRole("radiogroup").getByText("The key kiosk").waitFor();
  await page.getByLabel("End this access too").check();
  await review(page, "staff");
  await press(page, "Remove account");
  await page.getByRole("button", { name: "Remove: Kim" }).waitFor({ state: "detached" });
  const { accounts } = await api.staff.listStaff({});
  assert.ok(accounts.find(({ displayName }) => displayName === "Lee").removeTime);
});

test("a key whose reply was lost is listed, and can be revoked", async () => {
  await goTo(page, "#/keys");
  await press(page, "New API key");
  await fill(page, { "Name (a-z": "lost" });
  const restore = await loseReplies(page, "CreateApiKey");
  await press(page, "Create key");
  await page.getByRole("button", { name: "Try again" }).waitFor();
  await restore();
  await press(page, "Try again");
  await refused(page, "Name (a-z");
  await press(page, "Revoke: lost");
  await press(page, "Revoke key");
  await eventually("revocation", async () => (await api.apiKeys.listApiKeys({})).apiKeys.some(key => key.name === "apiKeys/lost" && key.revokeTime));
  assert.equal(await page.getByRole("button", { name: "Revoke: first" }).count(), 0);
});

test("usual periods follow the calendar, also in January and in a leap year", () => {
  const periods = [findMonths("2028-01-31", 1, 1), findMonths("2028-03-31", 1, 1), findMonths("2028-02-10", 3, 1), findMonths("2028-06-30", 3, 0), findMonths("2028-12-31", 12, 1), findDay("2028-03-01", 1)];
  assert.deepEqual(periods.map(({ firstDay, lastDay }) => `${firstDay} ${lastDay}`),
    ["2027-12-01 2027-12-31", "2028-02-01 2028-02-29", "2027-10-01 2027-12-31", "2028-04-01 2028-06-30", "2027-01-01 2027-12-31", "2028-02-29 2028-02-29"]);
});

test("cash-up, settlement and tax show the node's sums with aligned decimals", async () => {
  await api.catalog.updateSeller(once({ seller: { timeZone: ZONE }, updateMask: { paths: ["time_zone"] } }));
  const venue = await importHall("main");
  const terms = hours => ({ startTime: fromNow(hours * 3_600), bookingFeeMinor: 150n, taxRates: [{ name: "VAT", basisPoints: 2_000 }], defaultTaxRate: "VAT" });
  const [tonight, later] = [await createDate("tonight", venue, terms(1)), await createDate("later", venue, terms(50))];
  await api.shows.createShow(once({ showId: "the-tempest", show: { title: "The Tempest", dates: [{ performance: later }, { performance: tonight }] } }));
  const tillKey = await createKey("till", "cashier");
  const till = connectAs(tillKey);
  async function sell(buyerId, seats, channel) {
    const hold = await api.seating.holdSeats(once({ performance: tonight, buyerId, seats }));
    const sale = once({ hold: hold.name, buyerId, amountMinor: 1_500n * BigInt(seats.length) });
    return channel ? till.boxOffice.sellHold({ ...sale, channel }) : api.orders.settlePayment({ name: (await api.orders.beginPayment({ ...sale, paymentKey: buyerId })).name, outcome: 1 });
  }
  await sell("online", [0]);
  await sell("card", [1, 2], CARD);
  const cash = await sell("=cash", [3, 4, 5], CASH);
  const { refunds } = await api.orders.refundOrder(once({ name: cash.name, seats: [5], feeMinor: 0n }));
  await till.orders.settleRefund({ name: cash.name, refund: refunds[0].number, outcome: 1 });
  await api.checkIns.checkIn({ performance: tonight, scans: [{ id: randomUUID(), ticket: { case: "seat", value: 1 } }] });
  await api.admin.cancelPerformance({ name: later, reason: "Storm" });
  const readLines = async (page, button = "Download CSV") => (await readCsv(await download(page, button))).map(row => row.join());

  const cashier = await openAs(house, "#/cash-up", tillKey);
  const today = new Date().toLocaleDateString("sv", { timeZone: ZONE });
  assert.deepEqual(await readLines(cashier), [
    "Channel,Sold,Returned,Taken,Refunded,Net,Currency", "Cash,3,1,45.00,15.00,30.00,GBP", "Card terminal,2,0,30.00,0.00,30.00,GBP", "Total,5,1,75.00,15.00,60.00,GBP", "",
    "Day,Cashier,Channel,Sold,Returned,Taken,Refunded,Net,Currency", `${today},key/till,Card terminal,2,0,30.00,0.00,30.00,GBP`, `${today},key/till,Cash,3,1,45.00,15.00,30.00,GBP`, "",
  ]);
  assert.equal(await cashier.getByRole("link", { name: /^(Tax|Settlement)$/ }).count(), 0);
  await cashier.evaluate(() => {
    window.print = () => Object.assign(window, { printed: document.querySelector("tfoot").textContent });
  });
  await sell("late", [6], CARD);
  await press(cashier, "Print");
  assert.match(await eventually("print", () => cashier.evaluate(() => window.printed)), /£90\.00/);
  await close(cashier);

  await page.reload();
  await follow(page, "Reports");
  await page.getByRole("row", { name: "Total 7 1 £105.00 £15.00 £90.00" }).waitFor();
  await follow(page, "Tax");
  await page.getByRole("button", { name: "Last month", pressed: true }).waitFor();
  await page.getByText("Nothing was sold.").waitFor();
  await press(page, "This month");
  await page.getByRole("row", { name: "VAT (20%) £105.00 £17.50 £15.00 £2.50 £90.00 £15.00" }).waitFor();
  await page.getByRole("row", { name: "Total £105.00 £17.50 £15.00 £2.50 £90.00 £15.00" }).waitFor();
  await review(page, "tax");
  await fill(page, { "First day": "2001-01-01" });
  await page.getByRole("alert").getByText(/at most a year/).waitFor();

  await follow(page, "Sales");
  const sums = "7,1,94.50,10.50,0.00,15.00,90.00,GBP";
  assert.deepEqual((await readLines(page)).slice(1), [`${today},${sums}`, `Total,${sums}`, ""]);
  await page.getByRole("combobox", { name: "Show" }).selectOption("shows/the-tempest");
  for (const [by, name] of [["week", /^Mon/], ["month", /^\w+ \d{4}/], ["category", /^Stalls/], ["date", /·/]]) {
    await page.getByLabel("Group by").selectOption(by);
    await page.getByRole("row", { name }).filter({ hasText: "£90.00" }).waitFor();
  }
  await review(page, "sales");

  await api.admin.blockSeats(once({ performance: tonight, seats: [7] }));
  const month = new Date(Date.now() + 3_600_000).toLocaleDateString("sv", { timeZone: ZONE }).slice(0, 7);
  await goTo(page, `#/months/${month}/settlement`);
  await page.getByRole("row", { name: / 8 6 0 1 1 7$/ }).waitFor();
  await page.getByText(/As of \w+, \d+ \w+ \d{4}/).waitFor();

  await follow(page, "Reports");
  await follow(page, "Settlement");
  await page.getByRole("link", { name: "Open its settlement" }).waitFor();
  await page.getByRole("link", { name: "Open the month" }).waitFor();
  await review(page, "settlement-choice");
  await page.locator(`a[href="#/${tonight}/settlement"]`).click();
  await page.getByRole("row", { name: "VAT (20%) £90.00 £15.00" }).waitFor();
  await follow(page, "All dates of the show");
  await page.getByRole("cell", { name: /Cancelled/ }).waitFor();
  const lines = await readLines(page);
  assert.deepEqual([lines[0], ...lines.slice(3)], [
    "Date,Capacity,Paid tickets,Complimentary,Attendance,Blocked,Sellable,Currency", "Total,16,6,0,1,1,7,", "",
    "Category,Ticket type,Price,Sold,Returned,Face value,Booking fees,Discounts,Refunded," +
      "Kept on refunds,Net,Of that owed,Currency",
    "Stalls,Standard,13.50,7,1,94.50,10.50,0.00,15.00,0.00,90.00,0.00,GBP",
    "Total,,,7,1,94.50,10.50,0.00,15.00,0.00,90.00,0.00,GBP", "",
    "Rate,Sales after refunds, with tax,Tax included,Currency", "VAT (20%),90.00,15.00,GBP",
    "Total,90.00,15.00,GBP", "",
  ]);
  const orders = (await readCsv(await download(page, "Download orders"))).slice(1, -1);
  assert.deepEqual(orders.map(row => [row[4], row[7], row[10]].join()), ["online,paid,15.00", "card,paid,30.00", "'=cash,partially refunded,45.00", "late,paid,15.00"]);
  if (!process.env.SCREENSHOTS) return;
  await page.pdf({ path: join(process.env.SCREENSHOTS, "settlement.pdf"), format: "A4", margin: { left: "1cm", right: "1cm" } });
  const reports = ["cash-up", "sales", "tax", "shows/the-tempest/settlement"];
  for (const address of [...reports, "settings", "staff", "keys", "halls", "new-hall"]) {
    await page.goto(`${house.url}/?language=ko#/${address}`);
    await page.locator("main h1").waitFor();
    await review(page, `${address.split("/").at(-1)}-ko`);
  }
});

test("a settlement has the present starts and cancellations, although the show's own dates lag behind", async () => {
  const venue = await importHall("annex");
  const noonIn = year => ({ seconds: BigInt(Date.UTC(year, 5, 15, 12) / 1000) });
  const names = [];
  for (const year of [2091, 2092]) names.push(await createDate(`run-${year}`, venue, { startTime: noonIn(year) }));
  const dates = names.map(performance => ({ performance }));
  await api.shows.createShow(once({ showId: "run", show: { title: "Run", dates } }));
  const sale = { performance: names[0], buyerId: "guest", seats: [0] };
  await api.boxOffice.issueComplimentary(once(sale));
  const postpone = year => api.admin.postponePerformance({ name: names[0], startTime: noonIn(year), reason: "Storm" });
  const readYears = async (button, column) => (await readCsv(await download(page, button)))
    .flatMap(row => row[column]?.match(/209\d|Cancelled/g) ?? []);

  await freezeReplies(page, "GetShow");
  await goTo(page, "#/shows/run/settlement");
  assert.deepEqual(await readYears("Download CSV", 0), ["2091", "2092"]);
  await postpone(2093);
  assert.deepEqual(await readYears("Download CSV", 0), ["2092", "2093"]);
  await api.admin.cancelPerformance({ name: names[1], reason: "Storm" });
  await reopen(page);
  await page.getByRole("cell", { name: /2092.*Cancelled/ }).waitFor();

  await goTo(page, `#/${names[0]}/settlement`);
  await page.getByRole("cell", { name: /2093/ }).waitFor();
  await postpone(2094);
  assert.deepEqual(await readYears("Download orders", 1), ["2094"]);
  await page.evaluate(() => {
    window.print = () => Object.assign(window, { printed: document.querySelector("main").textContent });
  });
  await postpone(2095);
  await press(page, "Print");
  const printed = await eventually("print", () => page.evaluate(() => window.printed));
  assert.deepEqual(printed.match(/209\d/g), ["2095", "2095"], "the heading and the row");
});
