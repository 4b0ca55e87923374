// The console's form for a show's terms: creating a show, and editing one date or a run.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { after, afterEach, before, test } from "node:test";
import { PNG } from "pngjs";
import {
  download, evening, fill, freezeReplies, goTo, IDLE, loseReplies, openAs, openEmptyNode, passOnlyFirstCall, press,
  reopen, resetPage, review, ZONE,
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
const readDates = async id => (await api.catalog.listPerformances({ pageSize: 1000 })).performances.filter(date => date.name.startsWith(`performances/${id}-`));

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
const UNCHANGED = "everything is as the file says\n";

/** A show with a date on each of the next days. `own` gives the terms in which a date differs. */
async function addRun(id, count, own = () => ({})) {
  const first = BigInt(Math.floor(Date.now() / 3_600_000) + 240) * HOUR_S;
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
  await unfold(page, "Refunds");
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
  await page.getByText("Put “The Tempest” on sale, with 3 dates in Lantern Theatre?").waitFor();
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
    assert.deepEqual([date.limits.seatsPerBuyerMax, date.offerTtlMax.seconds, date.signInRequired, date.returnPolicy.draw], [6, 6n * HOUR_S, true, true]);
  }
  for (const file of [planned, await saveSaleFile(page, /sale file/, "created.toml")]) assert.equal(await apply(file, "--dry-run"), UNCHANGED);
  await page.getByRole("link", { name: "Edit all dates" }).click();
  await page.getByLabel("Buyers can resell").uncheck();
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
  await unfold(page, "Refunds");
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
  await press(page, "Create and put on sale");
  await expectError(page.getByLabel("Start time"), /exists already/);
  await fill(page, { "Start time": evening(300) });
  await putOnSale(page);
  const dates = await readDates("the-importance");
  assert.deepEqual(dates.map(amounts), [[1250n, 900n], [1250n, 900n]]);
  assert.notDeepEqual(dates[0].phases[0].grades, dates[1].phases[0].grades);
});

test("a tab that closes halfway leaves only drafts, which another tab completes or deletes", async () => {
  async function interrupt(title) {
    const tab = await page.context().newPage();
    await tab.goto(`${house.url}/#/new-show?hall=lantern`);
    await fill(tab, { Title: title, "Premium price": "30", "Standard price": "20" });
    await fill(tab, { "Start time": "2036-05-01T19:30", "Repeat until": "2036-05-02" });
    await unfold(tab, "Promo codes");
    await press(tab, "Add a promo code");
    await fill(part(tab, "Promo codes"), { "Promo code": title, "Percent off": "10" });
    const countCalls = await passOnlyFirstCall(tab, "CreatePerformance");
    await press(tab, "Create and put on sale");
    await press(tab, "Put on sale");
    await eventually("the first date", async () => (await countCalls()) === 2 && (await readDates(title)).length === 1);
    await tab.close();
    assert.deepEqual((await readDates(title)).map(date => date.draft), [true]);
    // Storage reaches the other tabs asynchronously.
    await page.waitForFunction(() => Object.values(localStorage).some(draft => draft.includes('"begun":{')));
    await goTo(page, "#/new-show");
    await page.getByText(/only partly created/).waitFor();
  }

  await interrupt("hamlet");
  const mend = await loseReplies(page, "CreateCampaign");
  await press(page, "Create and put on sale");
  await press(page, "Put on sale");
  await page.getByRole("button", { name: "Try again" }).waitFor();
  await mend();
  await press(page, "Try again");
  await page.waitForURL(/#\/shows\/hamlet$/);
  assert.deepEqual((await readDates("hamlet")).map(date => date.draft), [false, false]);
  assert.equal((await api.shows.getShow({ name: "shows/hamlet" })).dates.length, 2);

  await goTo(page, IDLE);
  await interrupt("lear");
  await press(page, "Undo the creation");
  await press(page, "Delete the drafts");
  await price(page, "Premium").fill("40");
  await putOnSale(page);
  assert.deepEqual((await readDates("lear")).map(amounts), Array(2).fill([4000n, 2000n]));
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

test("an interrupted edit of a run is repeated, and adds nothing twice", async () => {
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
  const countCalls = await passOnlyFirstCall(page, "UpdatePerformance");
  await press(page, "Review changes");
  await press(page, "Save");
  const countSaved = async () => (await readDates("broken")).filter(date => date.allotments.length).length;
  await eventually("one saved date", async () => (await countCalls()) === 3 && (await countSaved()) === 1);
  await page.reload();
  await press(page, "Review changes");
  await page.getByRole("list", { name: "Changes" }).waitFor();
  assert.equal(await page.getByRole("list", { name: "Not changed" }).count(), 0);
  await press(page, "Save");
  await page.getByText("Saved for 2 dates.").waitFor();
  const summarize = date => [amounts(date), date.ticketTypes.length, date.allotments.map(each => each.id), date.startTime.seconds - date.phases[0].closeTime.seconds];
  assert.deepEqual((await readDates("broken")).map(summarize), Array(3).fill([[3100n, 2000n], 1, ["press"], 1800n]));
  assert.equal(await page.getByRole("link", { name: "Back to the show" }).getAttribute("href"), "#/shows/broken");
});

const ALLOTMENTS = [{ id: "fans", displayName: "Fans", seats: [0, 1, 2, 3] }, { id: "press", displayName: "Press", seats: [8, 9] }];

test("an edit cannot take a ballot's seats, and its review names the seats that go on public sale", async () => {
  const [name] = await addRun("drawn", 1, () => ({ allotments: ALLOTMENTS }));
  const closeTime = { seconds: BigInt(Math.floor(Date.now() / 1000)) + 24n * HOUR_S };
  await api.ballots.createBallot({ name: "ballots/club", ballot: { displayName: "Club draw", performances: [name], allotment: "fans", closeTime } });
  await goTo(page, `#/${name}/edit`);
  const rows = part(page, "Allotments").locator(".row");
  const expectRefusal = async field => {
    await press(page, "Review changes");
    await expectError(field, /ballot “Club draw”/);
  };
  await press(rows.first(), "Remove this line");
  await expectRefusal(rows.first().getByLabel("Allotment"));
  await rows.first().getByLabel("Release").selectOption("start");
  await expectRefusal(rows.first().getByLabel("Release"));
  await rows.first().getByLabel("Release").selectOption("none");
  await rows.first().getByLabel("Member grades").fill("vip");
  await expectRefusal(rows.first().getByLabel("Member grades"));
  await rows.first().getByLabel("Member grades").fill("");
  await rows.first().getByLabel("Seats").fill("Stalls A 1-2");
  await expectRefusal(rows.first().getByLabel("Seats"));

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

test("a released allotment is shown as such, and a change of it names the dates where it sets nothing aside", async () => {
  const [name] = await addRun("freed", 2, () => ({ allotments: ALLOTMENTS }));
  await api.allotments.releaseAllotment({ performance: name, allotment: "fans" });
  await goTo(page, "#/shows/freed/edit");
  const seats = page.getByLabel("Seats", { exact: true }).first();
  const day = /\w+,? \d+ \w+ 20\d\d, \d\d:\d\d/.source;
  await page.getByText(new RegExp(`^Already released for these dates: ${day}$`)).waitFor();
  await seats.fill("Stalls A");
  await press(page, "Review changes");
  await page.getByRole("listitem").filter({ hasText: new RegExp(`^“Fans” is already released.*[a-z]\\.${day}$`) }).waitFor();
  await goTo(page, `#/${name}/edit`);
  await page.getByText("Already released", { exact: true }).waitFor();
  await seats.fill("Stalls A");
  await press(page, "Review changes");
  await expectError(seats, /already released/);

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
  await expectError(page.getByLabel("Access code for the presale"), "This code is in use. Choose another.");
});
