// The console's form for a show's terms: creating a show, and editing one date or a run.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { after, afterEach, before, test } from "node:test";
import { fromBinary, toBinary } from "@bufbuild/protobuf";
import { PNG } from "pngjs";
import { Job_State, JobSchema } from "../api/earlybird/v1/jobs_pb.js";
import {
  download, evening, fill, freezeReplies, goTo, IDLE, loseReplies, openAs, openEmptyNode, press, reopen, resetPage,
  review, ZONE,
} from "./console.mjs";
import { eventually, PLANS, PROGRAMS } from "./house.mjs";
import { chooseSize } from "./sizes.mjs";

const [PRESALE, GENERAL] = [1, 2];
const HOUR_S = 3_600n;
let house;
let api;
let page;

/** A hall with the categories Premium (rows A and B) and Standard. */
async function addHall(venueId, displayName, timeZone = ZONE) {
  const seats = [..."ABCD"].flatMap(row => [1, 2, 3, 4, 5, 6, 7, 8].map(seat => `Stalls,${row},${seat},${row < "C" ? "Premium" : "Standard"}`));
  const { name } = await api.catalog.importVenue({ venueId, seatingPlan: Buffer.from(["zone,row,seat,category", ...seats].join("\n")) });
  await api.catalog.updateVenue({ venue: { name, displayName, timeZone }, updateMask: { paths: ["display_name", "time_zone"] } });
}

before(async () => {
  house = await openEmptyNode();
  api = house.api;
  await addHall("lantern", "Lantern Theatre");
  await addHall("studio", "Studio", "Europe/Berlin");
  for (const organiser of ["red", "green"]) await addHall(`${organiser}--main`, "Main Hall");
  await api.catalog.updateSeller({ seller: { currencyCode: "GBP", taxRate: { name: "VAT", basisPoints: 712, basisPointTenths: 5 } }, updateMask: { paths: ["currency_code", "tax_rate"] } });
  page = await openAs(house, IDLE);
});
afterEach(() => resetPage(page));
after(() => house.close());

const part = (page, name) => page.getByRole("group", { name, exact: true });
const price = (page, category) => part(page, "Prices").getByLabel(`${category} price`);
const unfold = (page, name) => page.locator("summary", { hasText: name }).click();
const prices = (premium, standard) => [{ category: "Premium", amountMinor: premium }, { category: "Standard", amountMinor: standard }];
const amounts = date => date.prices.map(each => each.amountMinor);

async function readDates(id, pageToken = "") {
  const { performances, nextPageToken } = await api.catalog.listPerformances({ pageSize: 1000, pageToken });
  const later = nextPageToken ? await readDates(id, nextPageToken) : [];
  return [...performances.filter(date => date.name.startsWith(`performances/${id}-`)), ...later];
}

async function expectError(field, pattern) {
  await field.locator("..").getByRole("alert").filter({ hasText: pattern }).waitFor();
}
async function putOnSale(page) {
  await press(page, "Create and put on sale");
  await press(page, "Put on sale");
  await page.getByRole("link", { name: "Edit all dates" }).waitFor();
}
async function save(page) {
  await press(page, "Review changes");
  await press(page, "Save");
  await page.getByRole("status").getByText(/^Saved/).waitFor();
}

async function apply(file, ...flags) {
  await writeFile(join(house.folder, "key"), house.firstKey);
  const connection = ["--endpoint", `http://${house.node.grpc}`, "--token-file", join(house.folder, "key")];
  return execFileSync(join(PROGRAMS, "earlybirdctl"), [...connection, "apply", ...flags, file], { encoding: "utf8", stdio: "pipe" });
}
async function saveSaleFile(page, button, name) {
  await (await download(page, button)).saveAs(join(house.folder, name));
  return join(house.folder, name);
}
const UNCHANGED = "nothing to change\n";

/** Each run starts at a minute of its own, because two dates cannot share a hall and a start. */
let runCount = 0n;

/** A show with a date on each of the next days. `own` gives the terms in which a date differs. */
async function addRun(id, count, own = () => ({})) {
  const first = BigInt(Math.floor(Date.now() / 3_600_000) + 240) * HOUR_S + 60n * runCount++;
  const names = await Promise.all(Array.from({ length: count }, async (_, index) => {
    const startTime = { seconds: first + BigInt(index) * 24n * HOUR_S };
    const phases = [{ kind: GENERAL, openTime: { seconds: 1_700_000_001n }, closeTime: startTime }];
    const performance = { displayName: id, venue: "venues/lantern", startTime, prices: prices(3000n, 2000n), phases, ...own(index, startTime) };
    return (await api.catalog.createPerformance({ performanceId: `${id}-${1000 + index}`, performance })).name;
  }));
  await api.shows.createShow({ showId: id, show: { title: id, dates: names.map(performance => ({ performance })) } });
  await eventually("dates of the show", async () => (await api.shows.getShow({ name: `shows/${id}` })).dates.length === count);
  return names;
}

test("a run is created with all its terms, and its sale files match it", async () => {
  await goTo(page, "#/new-show?hall=studio");
  await fill(page, { Title: "The Tempest", Description: "A storm." });
  await fill(page, { "Premium price": "30", "Standard price": "20,500" });
  await fill(page, { "Start time": "2036-03-07T19:30", "Repeat until": "2036-03-11" });
  for (const day of ["Sun", "Mon"]) await page.getByLabel(day, { exact: true }).uncheck();
  await page.getByLabel("Hall", { exact: true }).selectOption({ label: "Lantern Theatre" });
  await page.getByText("3 dates").waitFor();
  await page.getByLabel("Poster").setInputFiles({ name: "storm.png", mimeType: "image/png", buffer: PNG.sync.write(new PNG({ width: 40, height: 60 })) });
  await page.getByRole("button", { name: "Remove the picture" }).waitFor();
  assert.equal(await page.getByLabel("Tax included").inputValue(), "7.125");
  await fill(page, { "Booking fee per": "1", "Tax included": "8,875" });
  await press(page, "Add a ticket type");
  await fill(part(page, "Ticket types"), { "Ticket type": "School", "Standard price": "0" });
  await page.getByLabel("No booking fee").check();
  await api.members.importMembers((async function* () { yield { members: [{ memberId: "m1", grade: "friend" }] }; })())[Symbol.asyncIterator]().next();
  await fill(part(page, "Ticket types"), { "Only for member grades": "Friend, freind" });
  await unfold(page, "Allotments");
  await press(page, "Add an allotment");
  await page.getByLabel("Release").selectOption("hours");
  await fill(part(page, "Allotments"), { Allotment: "House seats", Seats: "Stalls C 5-8", "Release, in hours": "2", "Access code": "FRIENDS" });
  await unfold(page, "Promo codes");
  await press(page, "Add a promo code");
  await fill(part(page, "Promo codes"), { "Promo code": "STORM10", "Percent off": "10" });
  await unfold(page, "Seat notes");
  await press(page, "Add a seat note");
  await fill(part(page, "Seat notes"), { Note: "Restricted view", Seats: "Stalls D 1-2" });
  await page.getByLabel("Refunds by buyers").selectOption("own");
  await page.getByLabel("Refunds end").selectOption("days");
  await press(page, "Add a refund step");
  await fill(page, { "Refunds end, in days": "1", "Time of day": "17:00", "Until days before": "14", "Percent kept if no step": "25" });
  await page.getByLabel("Buyers can transfer").check();
  await page.getByLabel("Buyers can resell").check();
  await page.getByText("With resale, the waitlist is a draw").waitFor();
  await unfold(page, "Limits");
  await fill(page, { "Most seats for one buyer": "6", "Hours for an early": "48" });
  await page.getByLabel("Buyers must sign in").check();

  await press(page, "Create and put on sale");
  await expectError(price(page, "Standard"), /an amount in GBP/);
  await price(page, "Standard").fill("20,50");
  await press(page, "Save as draft");
  await expectError(page.getByLabel("Hours for an early"), /24/);
  await fill(page, { "Hours for an early": "6" });
  // "At once" would be another minute in a file that is downloaded earlier.
  await page.getByLabel(/^Sale opens/).fill(evening(1));
  const planned = await saveSaleFile(page, "Download as a sale file", "planned.toml");
  // The form stays disabled for a moment after the download. A click waits for that, and a key does not.
  await page.getByLabel("Title").click();
  await page.keyboard.press("Enter");
  await page.getByText("“The Tempest”: 3 dates will be published").waitFor();
  await page.getByText("Premium £31 · Standard £21.50").waitFor();
  await page.getByText("Nobody gets a mail.").waitFor();
  assert.deepEqual(await page.locator(".asked .danger").allTextContents(), ["No member has the grade “freind”. Check its spelling."]);
  assert.deepEqual(await readDates("the-tempest"), []);
  await review(page, "new-show-question");
  await press(page, "Put on sale");
  await page.getByRole("heading", { name: "The Tempest", exact: true }).waitFor();

  const show = await api.shows.getShow({ name: "shows/the-tempest" });
  assert.deepEqual([show.description, show.poster.split("/")[0]], ["A storm.", "pictures"]);
  const dates = await readDates("the-tempest");
  assert.deepEqual(dates.map(date => date.name.slice(-7, -5)).join(" "), "07 08 11");
  for (const date of dates) {
    const { draft, venue, taxRates: [tax], ticketTypes: [school], allotments: [seats], refundPolicy: refunds } = date;
    assert.deepEqual([draft, venue, amounts(date), tax.basisPoints, tax.basisPointTenths, school.waivesBookingFee], [false, "venues/lantern", [3000n, 2050n], 887, 5, true]);
    assert.deepEqual([seats.seats.length, date.startTime.seconds - seats.releaseTime.seconds], [4, 2n * HOUR_S]);
    assert.deepEqual([refunds.closeBeforeStart.time, refunds.steps[0].daysBeforeStartMin, refunds.fee.value, refunds.remainingSeatsMustQualify], ["17:00", 14, 2500, true]);
    assert.deepEqual(date.seatNotes.map(note => [note.text, note.seats.length]), [["Restricted view", 2]]);
    assert.deepEqual([date.limits.seatsPerBuyerMax, date.offerTtlMax.seconds, date.signInRequired, date.returnPolicy.draw], [6, 6n * HOUR_S, true, true]);
  }
  assert.equal((await api.coupons.getCampaign({ name: "campaigns/the-tempest-promo-1" })).show, show.name);
  for (const file of [planned, await saveSaleFile(page, /sale file/, "created.toml")]) assert.equal(await apply(file, "--dry-run"), UNCHANGED);
  await page.getByRole("link", { name: "Edit all dates" }).click();
  await page.getByLabel("Buyers can resell").uncheck();
  await page.getByLabel("Returned seats have a delay").uncheck();
  await save(page);
  assert.equal((await api.catalog.getPerformance({ name: dates[0].name })).returnPolicy, undefined);
  await goTo(page, "#/new-show");
  assert.equal(await page.getByLabel("Title").inputValue(), "");
});

test("the sale file of an existing show changes nothing", async () => {
  for (const name of ["theatre.toml", "pop-concert.toml", "carmen.toml"]) {
    await apply(join(PLANS, name), "--yes");
    const id = /\[show\].*\nid = "(.*?)"/.exec(await readFile(join(PLANS, name), "utf8"))[1];
    await goTo(page, `#/shows/${id}`);
    await page.getByRole("heading", { level: 1, name: (await api.shows.getShow({ name: `shows/${id}` })).title }).waitFor();
    assert.equal(await apply(await saveSaleFile(page, /sale file/, name), "--dry-run"), UNCHANGED);
  }
});

test("an organiser's show with a refused code leaves nothing behind, and is then saved as a draft", async () => {
  await api.catalog.importVenue({ venueId: "blue--hall", standingAreas: [{ zone: "플로어", category: "스탠딩", capacity: 300 }] });
  const { secret } = await api.apiKeys.createApiKey({ apiKeyId: "blue--manager", roles: ["admin"], organiser: "blue" });
  const page = await openAs(house, "#/new-show", secret);
  await page.getByLabel("Currency").selectOption("KRW");
  await page.getByLabel("Refunds by buyers").selectOption("usual");
  await fill(page, { Title: "첫 빛", "Start time": evening(30), "Presale opens": evening(5), "Access code for the presale": "FAN-2027", "스탠딩 price": "9900" });
  await page.getByLabel(/^Sale opens/).fill(evening(10));
  await unfold(page, "Allotments");
  await press(page, "Add an allotment");
  await fill(part(page, "Allotments"), { Allotment: "관계자", Seats: "플로어 1-10", "Access code": "fan 2027" });
  await press(page, "Create and put on sale");
  await expectError(part(page, "Allotments").getByLabel("Access code"), /already|exists|in use/);
  assert.deepEqual(await readDates("blue"), []);
  await fill(page, { "스탠딩 price": "99000", "Access code (optional)": "CREW" });
  await press(page, "Save as draft");
  await expectError(page.getByLabel("Hall", { exact: true }), "This hall has no time zone.");
  const venue = { name: "venues/blue--hall", timeZone: ZONE };
  await api.catalog.updateVenue({ venue, updateMask: { paths: ["time_zone"] } });
  await press(page, "Save as draft");
  await page.waitForURL(/#\/shows\/blue--/);
  const [date] = await readDates("blue");
  assert.deepEqual([date.draft, amounts(date), date.phases.map(phase => phase.kind), date.allotments[0].seats.length], [true, [99_000n], [PRESALE, GENERAL], 10]);

  await goTo(page, `#/${date.name}/edit`);
  assert.deepEqual([await page.getByLabel("Refunds by buyers").inputValue(), await page.getByLabel("Seats", { exact: true }).inputValue()], ["usual", "플로어 1-10"]);
  assert.deepEqual(page.faults, []);
  await page.context().close();
});

test("a long title and its revival get ids that fit and are free, and the same date is not sold twice", async () => {
  async function type(code) {
    await goTo(page, "#/new-show?hall=lantern");
    await fill(page, { Title: "The Importance of Being Earnest", "Premium price": "12,50", "Standard price": "9" });
    await fill(page, { "Start time": evening(30), "Presale opens": evening(5), "Access code for the presale": code });
    await page.getByLabel(/^Sale opens/).fill(evening(10));
  }
  await type("FIRST");
  await putOnSale(page);
  await type("REVIVAL");
  await page.getByLabel("Title").fill("The Importance of Being Earnest, again");
  await press(page, "Create and put on sale");
  await expectError(page.getByLabel("Start time"), /already has a date at that time: The Importance of Being Earnest/);
  await fill(page, { Title: "The Importance of Being Earnest", "Start time": evening(300) });
  await putOnSale(page);
  const dates = await readDates("the-importance");
  assert.deepEqual(dates.map(amounts), [[1250n, 900n], [1250n, 900n]]);
  assert.notDeepEqual(dates[0].phases[0].grades, dates[1].phases[0].grades);
});

async function typeShow(tab, title, day) {
  await fill(tab, { Title: title, "Premium price": "30", "Standard price": "20" });
  await fill(tab, { "Start time": `${day}1T19:30`, "Repeat until": `${day}2` });
}

test("a show is finished although its tab closes, and a lost reply creates nothing twice", async () => {
  const tab = await page.context().newPage();
  await tab.goto(`${house.url}/#/new-show?hall=lantern`);
  await typeShow(tab, "hamlet", "2036-05-0");
  await press(tab, "Create and put on sale");
  await Promise.all([tab.waitForRequest("**/GetJob"), press(tab, "Put on sale")]);
  await tab.close();
  await eventually("both dates", async () => (await readDates("hamlet")).filter(date => !date.draft).length === 2);

  // Storage reaches the other tabs asynchronously.
  await page.waitForFunction(() => !Object.values(localStorage).some(draft => draft.includes("hamlet")));
  await goTo(page, "#/new-show?hall=lantern");
  await typeShow(page, "lear", "2036-06-0");
  await press(page, "Add a ticket type");
  await fill(part(page, "Ticket types"), { "Ticket type": "Carer", "Standard price": "0" });
  await press(page, "Create and put on sale");
  await page.getByText("Carer: box office only").waitFor();
  const mend = await loseReplies(page, "ApplyShow");
  await press(page, "Put on sale");
  await page.getByRole("button", { name: "Try again" }).waitFor();
  await mend();
  await press(page, "Try again");
  await page.waitForURL(/#\/shows\/lear$/);
  const summarize = date => [date.draft, date.ticketTypes[0].boxOfficeOnly];
  assert.deepEqual((await readDates("lear")).map(summarize), Array(2).fill([false, true]));
});

test("a downloaded file states the terms that are off, so that a new date of it does not get them", async () => {
  const ticketTypes = [{ name: "Guest", prices: prices(0n, 0n), boxOfficeOnly: false }];
  const refundPolicy = { remainingSeatsMustQualify: false };
  await addRun("lax", 1, () => ({ ticketTypes, refundPolicy, resalePolicy: {}, returnPolicy: {} }));
  await goTo(page, "#/shows/lax");
  const text = await readFile(await saveSaleFile(page, /sale file/, "lax.toml"), "utf8");
  for (const term of ["remaining_seats_must_qualify", "box_office_only", "draw", "sign_in_required"])
    assert.match(text, new RegExp(`^${term} = false$`, "m"));
});

test("one form moves the time of a run, and asks what that means for its buyers", async () => {
  const names = await addRun("late", 3, index => {
    const startTime = { seconds: BigInt(Date.parse(`2036-03-${29 + index}T19:00+0${index ? 2 : 1}:00`) / 1000) };
    const phases = [{ kind: GENERAL, openTime: { seconds: 1_700_000_001n }, closeTime: startTime }];
    return { venue: "venues/studio", startTime, phases };
  });
  const sale = { performance: names[1], buyerId: "ann", seats: [0, 1], requestId: randomUUID() };
  await api.boxOffice.issueComplimentary({ ...sale, contact: { name: "Ann", email: "ann@example.com" } });
  const countPostponed = async () =>
    (await readDates("late")).flatMap(date => date.formerStarts).filter(former => former.fullRefundCloseTime).length;
  const meaning = page.getByLabel("For buyers, the new start is");
  await goTo(page, "#/shows/late/edit");
  for (const [time, move, postponed] of [["19:30", "correction", 0], ["21:00", "postponement", 1]]) {
    await page.getByLabel("Time of day").fill(time);
    await press(page, "Review changes");
    await expectError(meaning, "Tickets are sold already");
    await meaning.selectOption(move);
    await press(page, "Review changes");
    await page.getByText(`The buyers of 2 seats on 1 date get a mail. This is a ${move}`).waitFor();
    await page.getByRole("listitem").filter({ hasText: `→ ${time}3 dates` }).waitFor();
    if (postponed) await review(page, "edit-time");
    await press(page, "Save");
    await page.getByText("Saved for 3 dates.").waitFor();
    assert.equal(await countPostponed(), postponed);
  }
  for (const { startTime, phases } of await readDates("late")) {
    const local = new Date(Number(startTime.seconds) * 1000).toLocaleTimeString("sv", { timeZone: "Europe/Berlin" });
    assert.deepEqual([local, phases[0].closeTime], ["21:00:00", startTime]);
  }

  await goTo(page, `#/${names[1]}/edit`);
  await fill(page, { "Start time": "2036-03-29T21:00" });
  await press(page, "Review changes");
  await expectError(page.getByLabel("Start time"), "This hall already has a date at that time: late");
  await fill(page, { "Start time": "" });
  await press(page, "Review changes");
  await expectError(meaning, "only a correction can clear its start");
  await meaning.selectOption("correction");
  await press(page, "Review changes");
  await page.getByText("Nobody gets a mail.").waitFor();
  await press(page, "Save");
  await page.getByRole("link", { name: "Back to the date" }).click();
  assert.equal(await page.getByRole("link", { name: "All dates" }).getAttribute("href"), "#/shows/late");
});

test("the calls of an edit do not grow with the dates of the run", async () => {
  async function listCalls(id, count) {
    await addRun(id, count, () => ({ allotments: [{ id: "house", seats: [0] }] }));
    await page.reload();
    await page.locator("header.top").waitFor();
    const calls = [];
    const note = request => calls.push(request.url().split("/").at(-1));
    page.on("request", note);
    await goTo(page, `#/shows/${id}/edit`);
    await price(page, "Premium").fill("35");
    await page.getByLabel("Seats", { exact: true }).fill("Stalls A 1-2");
    await save(page);
    page.off("request", note);
    await goTo(page, IDLE);
    assert.deepEqual((await readDates(id)).map(amounts), Array(count).fill([3500n, 2000n]));
    return calls.filter(call => call !== "GetJob");
  }
  const [few, many] = [await listCalls("few", 2), await listCalls("many", chooseSize(30, 200))];
  assert.deepEqual(many.sort(), few.sort());
  assert.equal(many.filter(call => call === "ApplyShow").length, 2);
});

test("one date is edited, its deadlines follow the start, and what is not touched stays as it was", async () => {
  await api.waitingRooms.createWaitingRoom({ name: "waitingRooms/rush", waitingRoom: { displayName: "Rush" } });
  const [name] = await addRun("single", 1, () => ({
    venue: "venues/studio", currencyCode: "IDR", bookingFeeMinor: 50n, depositTtl: { seconds: HOUR_S }, limits: { paymentAttemptsMax: 3 },
    taxRates: [{ name: "Full", basisPoints: 1900 }, { name: "Low", basisPoints: 700 }], defaultTaxRate: "Full",
    ticketTypes: [{ name: "child", taxRate: "Low", prices: prices(900n, 800n) }],
    allotments: [{ id: "press", seats: [0] }, { id: "house", seats: [1, 2] }],
    relativeTimes: [{ field: "allotments[1].release_time", offset: { seconds: -2n * HOUR_S } }, { field: "allotments[1].open_time", days: -3 }],
  }));
  const was = await api.catalog.getPerformance({ name });
  await goTo(page, `#/${name}/edit`);
  await fill(page, { "Start time": "2036-03-30T02:30" });
  await press(page, "Review changes");
  await expectError(page.getByLabel("Start time"), "2036-03-30 02:30 does not exist in Europe/Berlin.");
  await fill(page, { "Start time": "2036-10-26T02:30" });
  await price(page, "Premium").fill("600,000");
  await press(page, "Review changes");
  await expectError(price(page, "Premium"), "an amount in IDR");
  await price(page, "Premium").fill("600000");
  await page.getByLabel("Name", { exact: true }).fill("Second night");
  await fill(part(page, "Ticket types"), { "Premium price": "9.50" });
  await page.getByLabel("Waiting room").selectOption({ label: "Rush" });
  assert.ok(await page.getByLabel("Buyers must sign in").isChecked());
  await press(part(page, "Allotments").locator(".row").first(), "Remove this line");
  await unfold(page, "Limits");
  await fill(page, { "Most seats in one order": "4" });
  await press(page, "Review changes");
  await page.getByRole("list", { name: "Changes" }).getByText("None → Rush").waitFor();
  await press(page, "Save");
  await page.getByRole("link", { name: "Back to the date" }).waitFor();

  const date = await api.catalog.getPerformance({ name });
  const [start, [seats], [phase], [child]] = [date.startTime.seconds, date.allotments, date.phases, date.ticketTypes];
  assert.deepEqual([date.displayName, Number(start) * 1000, amounts(date)], ["Second night", Date.parse("2036-10-26T02:30+02:00"), [60_000_000n, 2000n]]);
  assert.deepEqual([date.allotments.length, start - seats.releaseTime.seconds, start - seats.openTime.seconds], [1, 2n * HOUR_S, 72n * HOUR_S]);
  assert.deepEqual([phase.waitingRoom, phase.openTime, phase.closeTime.seconds], ["waitingRooms/rush", was.phases[0].openTime, start]);
  assert.deepEqual([amounts(child), child.taxRate, date.limits], [[950n, 800n], "Low", { ...was.limits, seatsPerHoldMax: 4 }]);
  for (const field of ["bookingFeeMinor", "depositTtl", "taxRates", "offerTtlMax"]) assert.deepEqual(date[field], was[field], field);
});

test("one price is corrected in a run, and a date with a price of its own is named", async () => {
  const count = chooseSize(4, 200);
  await addRun("long", count, index => [{ prices: prices(9000n, 2500n) }, { prices: prices(3000n, 1000n) }][index]);
  await goTo(page, "#/shows/long/edit");
  await price(page, "Premium").fill("35");
  await press(page, "Review changes");
  await page.getByRole("list", { name: "Changes" }).getByText("£30 → £35").waitFor();
  assert.match(await page.getByRole("list", { name: "Not changed" }).textContent(), /^Premium price£90\w+,? \d+ \w+ 20\d\d, \d\d:\d\d$/);
  await review(page, "edit-run");
  await press(page, "Save");
  await page.getByText(`Saved for ${count - 1} dates.`).waitFor();
  const usual = Array(count - 2).fill([3500n, 2000n]);
  assert.deepEqual((await readDates("long")).map(amounts), [[9000n, 2500n], [3500n, 1000n], ...usual]);
});

test("an edit of a run includes a past date that has just been postponed", async () => {
  const [name] = await addRun("rained", 2, index => (index ? {} : { startTime: { seconds: 1_750_000_000n } }));
  await freezeReplies(page, "GetShow");
  await goTo(page, "#/shows/rained/edit");
  await price(page, "Premium").fill("35");
  await api.admin.postponePerformance({ name, startTime: { seconds: 4_000_000_000n }, reason: "Rain" });
  await save(page);
  assert.deepEqual((await readDates("rained")).map(amounts), Array(2).fill([3500n, 2000n]));
});

test("an edit of a run does not undo another manager's change", async () => {
  const names = await addRun("shared", 2);
  const expectPrices = async both => assert.deepEqual((await readDates("shared")).map(amounts), [both, both]);
  async function changeMeanwhile(premium, standard) {
    for (const name of names) {
      const performance = { name, prices: prices(premium, standard) };
      await api.admin.updatePerformance({ performance, updateMask: { paths: ["prices"] } });
    }
  }
  await goTo(page, "#/shows/shared/edit");
  await price(page, "Standard").fill("22");
  await press(page, "Review changes");
  await page.getByText("£20 → £22").waitFor();
  await changeMeanwhile(3300n, 2000n);
  await press(page, "Save");
  await page.getByRole("alert").getByText(/Another person/).waitFor();
  await save(page);
  await expectPrices([3300n, 2200n]);

  await eventually("the other price", async () => /^33/.test(await price(page, "Premium").inputValue()));
  await price(page, "Premium").fill("50");
  await price(page, "Standard").fill("23");
  await changeMeanwhile(4000n, 2200n);
  await reopen(page);
  await press(page, "Review changes");
  await page.getByRole("list", { name: "Not changed" }).getByText("£40").waitFor();
  await press(page, "Save");
  await page.getByRole("alert").getByText(/An entry is not saved/).waitFor();
  await expectPrices([4000n, 2300n]);
  await page.getByLabel("Also overwrite").check();
  await save(page);
  await expectPrices([5000n, 2300n]);
});

test("an edit waits for another job, shows the error of its own, and adds nothing twice", async () => {
  await addRun("broken", 3);
  await goTo(page, "#/shows/broken/edit");
  await price(page, "Premium").fill("31");
  await press(page, "Add a ticket type");
  await fill(part(page, "Ticket types"), { "Ticket type": "Child", "Standard price": "5" });
  await page.getByLabel("General sale closes").selectOption("minutes");
  await fill(page, { "General sale closes, in minutes": "30" });
  await unfold(page, "Allotments");
  await press(page, "Add an allotment");
  await fill(part(page, "Allotments"), { Allotment: "Press", Seats: "Stalls B" });
  await press(page, "Review changes");
  await page.getByRole("list", { name: "Changes" }).waitFor();

  const startOther = async route => {
    const describeDate = (_, day) => ({ id: `other-${day}`, startTime: { seconds: BigInt(3e9 + day * 86_400) } });
    const groups = [{ original: "shows/broken", dates: Array.from({ length: 20 }, describeDate) }];
    await api.productions.applyShow({ groups, requestId: randomUUID() });
    await route.continue();
  };
  await page.route("**/ApplyShow", startOther, { times: 1 });
  // A real failure needs a change between two steps of the job, so the page is only told of one.
  await page.route("**/GetJob", async route => {
    const response = await route.fetch();
    const body = await response.body();
    const end = 5 + body.readUInt32BE(1);
    const job = fromBinary(JobSchema, body.subarray(5, end));
    if (job.state === Job_State.SUCCEEDED) Object.assign(job, { state: Job_State.FAILED, error: "the disk is full" });
    const [head, message] = [Buffer.alloc(5), toBinary(JobSchema, job)];
    head.writeUInt32BE(message.length, 1);
    await route.fulfill({ response, body: Buffer.concat([head, message, body.subarray(end)]) });
  });
  await press(page, "Save");
  await page.getByRole("alert").getByText(/Only a part is saved.*The disk is full/).waitFor();
  await page.unrouteAll();
  const performance = { name: "performances/broken-1000", prices: prices(3000n, 2000n) };
  await api.admin.updatePerformance({ performance, updateMask: { paths: ["prices"] } });
  await page.reload();
  await press(page, "Review changes");
  await page.getByRole("list", { name: "Changes" }).waitFor();
  assert.equal(await page.getByRole("list", { name: "Not changed" }).count(), 0);
  await press(page, "Save");
  await page.getByText("Saved for 1 date.").waitFor();
  const summarize = date => [amounts(date), date.ticketTypes.length, date.allotments.map(each => each.id), date.startTime.seconds - date.phases[0].closeTime.seconds];
  assert.deepEqual((await readDates("broken")).map(summarize), Array(3).fill([[3100n, 2000n], 1, ["press"], 1800n]));
  assert.equal(await page.getByRole("link", { name: "Back to the show" }).getAttribute("href"), "#/shows/broken");
});

const ALLOTMENTS = [{ id: "fans", displayName: "Fans", seats: [0, 1, 2, 3] }, { id: "press", displayName: "Press", seats: [8, 9] }];

test("an edit cannot take a ballot's allotment, and its review names the seats that go on public sale", async () => {
  const [name] = await addRun("drawn", 1, () => ({ allotments: ALLOTMENTS }));
  const closeTime = { seconds: BigInt(Math.floor(Date.now() / 1000)) + 24n * HOUR_S };
  await api.ballots.createBallot({ name: "ballots/club", ballot: { displayName: "Club draw", performances: [name], allotment: "fans", closeTime } });
  await goTo(page, `#/${name}/edit`);
  const rows = part(page, "Allotments").locator(".row");
  const expectRefusal = async () => {
    await press(page, "Review changes");
    await page.getByRole("alert").getByText(/ballot “Club draw”/).waitFor();
  };
  await press(rows.first(), "Remove this line");
  await expectRefusal();
  await reopen(page);
  await press(page, "Discard them");
  await rows.first().getByLabel("Release").selectOption("start");
  await expectRefusal();
  await rows.first().getByLabel("Release").selectOption("none");
  await rows.first().getByLabel("Member grades").fill("vip");
  await expectRefusal();
  await rows.first().getByLabel("Member grades").fill("");
  await rows.first().getByLabel("Seats").fill("Stalls A 1-2");
  await press(page, "Review changes");
  await page.getByText("These seats of “Fans” go on public sale: Stalls A 3-4.").waitFor();
  await press(page, "Go back");

  await rows.first().getByLabel("Seats").fill("Stalls A 1-4; Stalls B 1");
  await press(rows.last(), "Remove this line");
  await press(page, "Review changes");
  await page.getByText("These seats of “Press” go on public sale: Stalls B 2.").waitFor();
  await press(page, "Go back");
  await api.ballots.cancelBallot({ name: "ballots/club" });
  await press(rows.first(), "Remove this line");
  await press(page, "Review changes");
  await page.getByText("These seats of “Fans” go on public sale: Stalls A 1-4.").waitFor();
});

test("a released allotment is shown as such, and a change of it warns that it sets nothing aside", async () => {
  const [name] = await addRun("freed", 2, () => ({ allotments: ALLOTMENTS }));
  await api.allotments.releaseAllotment({ performance: name, allotment: "fans" });
  await goTo(page, "#/shows/freed/edit");
  const seats = page.getByLabel("Seats", { exact: true }).first();
  await seats.fill("Stalls A");
  await press(page, "Review changes");
  await page.getByText("On a date where “Fans” is already released").waitFor();
  await goTo(page, `#/${name}/edit`);
  await page.getByText("Already released", { exact: true }).waitFor();
  await seats.fill("Stalls A");
  await press(page, "Review changes");
  await page.getByText("“Fans” is already released, so its seats stay on public sale.").waitFor();
  await press(page, "Go back");

  await press(part(page, "Allotments").locator(".row").first(), "Remove this line");
  await save(page);
  await press(page, "Add an allotment");
  await fill(part(page, "Allotments").locator(".row").last(), { Allotment: "Fans", Seats: "Stalls A" });
  await press(page, "Review changes");
  await press(page, "Save");
  await eventually("seats set aside", async () => (await api.allotments.listAllotments({ parent: name })).allotments[1]?.freeSeats.length === 8);
});

test("an edit of phases and limits is refused and reviewed in the form's words", async () => {
  await addRun("early", 2, (_, closeTime) => {
    const [first, second] = [{ seconds: 1_700_000_000n }, { seconds: 1_700_090_000n }];
    return { phases: [{ kind: PRESALE, grades: ["vip"], openTime: first, closeTime: second }, { kind: GENERAL, openTime: second, closeTime }] };
  });
  await goTo(page, "#/shows/early/edit");
  await page.getByLabel("General sale opens at").fill("2023-11-15T12:00");
  await press(page, "Review changes");
  await expectError(page.getByLabel("General sale opens", { exact: true }), "Change “Presale closes” or “General sale opens”");
  await reopen(page);
  await press(page, "Discard them");
  await unfold(page, "Limits");
  await page.getByLabel("Minutes to pay", { exact: true }).fill("30");
  await page.getByLabel("Minutes to pay, with").fill("25");
  await press(page, "Review changes");
  await expectError(page.getByLabel("Minutes to pay, with"), "at least as much as “Minutes to pay”");
  await page.getByLabel("Minutes to pay, with").fill("");
  await part(page, "Sale").getByLabel("Only for member grades").first().fill("");
  await press(page, "Review changes");
  await page.getByText("Presale: Only for member grades").waitFor();
  await page.getByText(/The presale opens to everyone/).waitFor();
  await press(page, "Go back");
  await part(page, "Sale").getByLabel("Only for member grades").first().fill("vip, gld");
  await press(page, "Review changes");
  await page.getByText("No member has the grade “gld”.").waitFor();
});

test("a new show tells halls of one name apart, and says what to do about a refused code", async () => {
  await api.accessCodes.createAccessCodes({ parent: "accessCodeSets/red--old", grade: "old", codes: ["TAKEN"] });
  await goTo(page, "#/new-show");
  await page.getByLabel("Hall", { exact: true }).selectOption({ label: "Main Hall (red)" });
  await fill(page, { Title: "Codes", "Start time": "2036-01-01T19:30", "Presale opens": evening(5), "Access code for the presale": "FAN-CLUB", "Premium price": "12", "Standard price": "9" });
  await page.getByLabel("Currency").selectOption("GBP");
  await page.getByLabel(/^Sale opens/).fill(evening(10));
  await unfold(page, "Promo codes");
  await press(page, "Add a promo code");
  await fill(part(page, "Promo codes"), { "Promo code": "fan club", "Percent off": "10" });
  const promo = part(page, "Promo codes").getByLabel("Promo code");
  await press(page, "Save as draft");
  await expectError(promo, /already an access code/);
  await fill(page, { "Access code for the presale": "taken" });
  await press(page, "Save as draft");
  await expectError(page.getByLabel("Access code for the presale"), "This code is in use");
});
