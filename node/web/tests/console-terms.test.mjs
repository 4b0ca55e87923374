// The console's form for a show's terms: creating a show, and editing one date or a run.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { PNG } from "pngjs";
import { download, evening, fill, follow, loseReplies, openAs, openEmptyNode, press, review, ZONE } from "./console.mjs";
import { eventually, PLANS, PROGRAMS } from "./house.mjs";

const [PRESALE, GENERAL] = [1, 2];
const HOUR_S = 3_600n;
let house;
let api;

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
  await api.catalog.updateSeller({ seller: { currencyCode: "GBP", taxRate: { name: "VAT", basisPoints: 712, basisPointTenths: 5 } }, updateMask: { paths: ["currency_code", "tax_rate"] } });
});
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
async function discard(page) {
  await page.reload();
  await press(page, "Discard them");
}
async function close(page) {
  assert.deepEqual(page.faults, []);
  await page.context().close();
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

test("a run of twelve dates is created with all its terms, and its sale files match it", async () => {
  const page = await openAs(house, "#/new-show?hall=studio");
  await fill(page, { Title: "The Tempest", Description: "A storm.", "Start time": "2036-03-04T19:30", "Repeat until": "2036-03-19", "Premium price": "30", "Standard price": "20,500" });
  for (const day of ["Sun", "Mon"]) await page.getByLabel(day, { exact: true }).uncheck();
  await page.getByLabel("Hall", { exact: true }).selectOption({ label: "Lantern Theatre" });
  await page.getByText("12 dates").waitFor();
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
  await review(page, "new-show");
  await page.getByLabel("Title").press("Enter");
  await page.getByText("Put “The Tempest” on sale, with 12 dates in Lantern Theatre?").waitFor();
  assert.deepEqual(await page.locator(".asked .danger").allTextContents(), ["No member has the grade “freind”. Check its spelling."]);
  assert.deepEqual(await readDates("the-tempest"), []);
  await review(page, "new-show-question");
  await press(page, "Put on sale");
  await page.getByRole("heading", { name: "The Tempest", exact: true }).waitFor();

  const show = await api.shows.getShow({ name: "shows/the-tempest" });
  assert.deepEqual([show.description, show.poster.split("/")[0]], ["A storm.", "pictures"]);
  const dates = await readDates("the-tempest");
  assert.deepEqual(dates.map(date => date.name.slice(-7, -5)).join(" "), "04 05 06 07 08 11 12 13 14 15 18 19");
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
  await page.goto(`${house.url}/#/new-show`);
  assert.equal(await page.getByLabel("Title").inputValue(), "");
  await close(page);
});

test("the sale file of an existing show changes nothing", async () => {
  const page = await openAs(house, "#/shows");
  for (const name of ["theatre.toml", "pop-concert.toml", "carmen.toml"]) {
    await apply(join(PLANS, name), "--yes");
    const id = /\[show\].*\nid = "(.*?)"/.exec(await readFile(join(PLANS, name), "utf8"))[1];
    await page.goto(`${house.url}/#/shows/${id}`);
    await page.getByRole("heading", { level: 1, name: (await api.shows.getShow({ name: `shows/${id}` })).title }).waitFor();
    assert.equal(await apply(await saveSaleFile(page, /sale file/, name), "--dry-run"), UNCHANGED);
  }
  await close(page);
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

  await page.goto(`${house.url}/#/${date.name}/edit`);
  assert.deepEqual([await page.getByLabel("Refunds by buyers").inputValue(), await page.getByLabel("Seats", { exact: true }).inputValue()], ["usual", "플로어 1-10"]);
  await page.goto(`${house.url}/?language=ko#/${date.name}/edit`);
  await page.getByLabel("스탠딩 가격").fill("88000");
  await press(page, "변경 내용 확인");
  await page.getByText(/88,000/).waitFor();
  await review(page, "edit-date-ko");
  await page.goto(`${house.url}/?language=ko#/new-show`);
  await page.getByLabel("제목").waitFor();
  await review(page, "new-show-ko");
  await close(page);
});

test("a long title and its revival get ids that fit and are free, and the same date is not sold twice", async () => {
  const page = await openAs(house, "#/shows");
  const type = async (days, code) => {
    await page.goto(`${house.url}/#/new-show?hall=lantern`);
    await fill(page, { Title: "The Importance of Being Earnest", "Start time": evening(days), "Presale opens": evening(5), "Access code for the presale": code, "Premium price": "12,50", "Standard price": "9" });
    await page.getByLabel(/^Sale opens/).fill(evening(10));
  };
  for (const days of [30, 300]) {
    await type(days, `FAN-${days}`);
    await putOnSale(page);
  }
  await type(300, "TWICE");
  await press(page, "Create and put on sale");
  await expectError(page.getByLabel("Start time"), /exists already/);
  const dates = await readDates("the-importance");
  assert.deepEqual(dates.map(amounts), [[1250n, 900n], [1250n, 900n]]);
  assert.notDeepEqual(dates[0].phases[0].grades, dates[1].phases[0].grades);
  await close(page);
});

test("a tab that closes halfway leaves only drafts, which another tab completes or deletes", async () => {
  const keeper = await openAs(house, "#/settings");
  const openTab = async () => {
    const tab = await keeper.context().newPage();
    await tab.goto(`${house.url}/#/new-show?hall=lantern`);
    return tab;
  };
  const interrupt = async title => {
    const tab = await openTab();
    await fill(tab, { Title: title, "Start time": "2036-05-01T19:30", "Repeat until": "2036-05-12", "Premium price": "30", "Standard price": "20" });
    await unfold(tab, "Promo codes");
    await press(tab, "Add a promo code");
    await fill(part(tab, "Promo codes"), { "Promo code": title, "Percent off": "10" });
    let calls = 0;
    await tab.route("**/CreatePerformance", route => ++calls <= 6 && route.continue());
    await press(tab, "Create and put on sale");
    await press(tab, "Put on sale");
    await eventually("six dates", async () => (await readDates(title)).length === 6);
    await tab.close();
    assert.ok((await readDates(title)).every(date => date.draft));
    return openTab();
  };

  const second = await interrupt("hamlet");
  await second.getByText(/only partly created/).waitFor();
  await review(second, "new-show-unfinished");
  const mend = await loseReplies(second, "CreateCampaign");
  await press(second, "Create and put on sale");
  await press(second, "Put on sale");
  await second.getByRole("button", { name: "Try again" }).waitFor();
  await mend();
  await press(second, "Try again");
  await second.waitForURL(/#\/shows\/hamlet$/);
  assert.deepEqual((await readDates("hamlet")).map(date => date.draft), Array(12).fill(false));
  assert.equal((await api.shows.getShow({ name: "shows/hamlet" })).dates.length, 12);

  const third = await interrupt("lear");
  await press(third, "Undo the creation");
  await press(third, "Delete the drafts");
  await price(third, "Premium").fill("40");
  await putOnSale(third);
  assert.deepEqual((await readDates("lear")).map(amounts), Array(12).fill([4000n, 2000n]));
  await close(keeper);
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
  const page = await openAs(house, `#/${name}/edit`);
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
  await review(page, "edit-date");
  await press(page, "Save");
  await page.getByRole("link", { name: "Back to the date" }).waitFor();

  const date = await api.catalog.getPerformance({ name });
  const [start, [seats], [phase], [child]] = [date.startTime.seconds, date.allotments, date.phases, date.ticketTypes];
  assert.deepEqual([date.displayName, Number(start) * 1000, amounts(date)], ["Second night", Date.parse("2036-10-26T02:30+02:00"), [60_000_000n, 2000n]]);
  assert.deepEqual([date.allotments.length, start - seats.releaseTime.seconds, start - seats.openTime.seconds], [1, 2n * HOUR_S, 72n * HOUR_S]);
  assert.deepEqual([phase.waitingRoom, phase.openTime, phase.closeTime.seconds], ["waitingRooms/rush", was.phases[0].openTime, start]);
  assert.deepEqual([amounts(child), child.taxRate, date.limits], [[950n, 800n], "Low", { ...was.limits, seatsPerHoldMax: 4 }]);
  for (const field of ["bookingFeeMinor", "depositTtl", "taxRates", "offerTtlMax"]) assert.deepEqual(date[field], was[field], field);
  await close(page);
});

test("one price is corrected in a run of 200, and a date with a price of its own is named", async () => {
  await addRun("long", 200, index => (index === 0 ? { prices: prices(9000n, 2500n) } : index === 1 ? { prices: prices(3000n, 1000n) } : {}));
  const page = await openAs(house);
  for (const link of ["Shows", /^long/, "Edit all dates"]) await follow(page, link);
  await price(page, "Premium").fill("35");
  await press(page, "Review changes");
  await page.getByRole("list", { name: "Changes" }).getByText("£30 → £35").waitFor();
  assert.match(await page.getByRole("list", { name: "Not changed" }).textContent(), /^Premium price£90\w+,? \d+ \w+ 20\d\d, \d\d:\d\d$/);
  await review(page, "edit-run");
  await press(page, "Save");
  await page.getByText("Saved for 199 dates.").waitFor();
  assert.deepEqual((await readDates("long")).map(amounts), [[9000n, 2500n], [3500n, 1000n], ...Array(198).fill([3500n, 2000n])]);
  await close(page);
});

test("two managers edit one run, and neither undoes the other's change", async () => {
  await addRun("shared", 3);
  const [ann, bob] = [await openAs(house, "#/shows/shared/edit"), await openAs(house, "#/shows/shared/edit")];
  const expectPrices = async expected => assert.deepEqual((await readDates("shared")).map(amounts), Array(3).fill(expected));
  await price(bob, "Standard").fill("22");
  await press(bob, "Review changes");
  await bob.getByText("£20 → £22").waitFor();
  await price(ann, "Premium").fill("33");
  await save(ann);
  await press(bob, "Save");
  await bob.getByRole("alert").getByText(/Another person/).waitFor();
  await save(bob);
  await expectPrices([3300n, 2200n]);

  await price(bob, "Premium").fill("50");
  await price(bob, "Standard").fill("23");
  await price(ann, "Premium").fill("40");
  await save(ann);
  await bob.reload();
  await press(bob, "Review changes");
  await bob.getByRole("list", { name: "Not changed" }).getByText("£40").waitFor();
  await press(bob, "Save");
  await bob.getByRole("alert").getByText(/An entry is not saved/).waitFor();
  await expectPrices([4000n, 2300n]);
  await bob.getByLabel("Also overwrite").check();
  await save(bob);
  await expectPrices([5000n, 2300n]);
  await close(ann);
  await close(bob);
});

test("an interrupted edit of a run is repeated, and adds nothing twice", async () => {
  await addRun("broken", 6);
  const page = await openAs(house, "#/shows/broken/edit");
  await price(page, "Premium").fill("31");
  await press(page, "Add a ticket type");
  await fill(part(page, "Ticket types"), { "Ticket type": "Child", "Standard price": "5" });
  await page.getByLabel("General sale closes").selectOption("minutes");
  await fill(page, { "General sale closes, in minutes": "30" });
  await unfold(page, "Allotments");
  await press(page, "Add an allotment");
  await fill(part(page, "Allotments"), { Allotment: "Press", Seats: "Stalls B" });
  let calls = 0;
  await page.route("**/UpdatePerformance", route => ++calls <= 4 && route.continue());
  await press(page, "Review changes");
  await press(page, "Save");
  await eventually("the stalled calls", () => calls === 6);
  await page.reload();
  await page.unroute("**/UpdatePerformance");
  await press(page, "Review changes");
  await page.getByRole("list", { name: "Changes" }).waitFor();
  await review(page, "edit-run-again");
  assert.equal(await page.getByRole("list", { name: "Not changed" }).count(), 0);
  await press(page, "Save");
  await page.getByText("Saved for 2 dates.").waitFor();
  const summarize = date => [amounts(date), date.ticketTypes.length, date.allotments.map(each => each.id), date.startTime.seconds - date.phases[0].closeTime.seconds];
  assert.deepEqual((await readDates("broken")).map(summarize), Array(6).fill([[3100n, 2000n], 1, ["press"], 1800n]));
  await follow(page, "Back to the show");
  await close(page);
});

const ALLOTMENTS = [{ id: "fans", displayName: "Fans", seats: [0, 1, 2, 3] }, { id: "press", displayName: "Press", seats: [8, 9] }];

test("an edit cannot take a ballot's seats, and its review names the seats that go on public sale", async () => {
  const [name] = await addRun("drawn", 1, () => ({ allotments: ALLOTMENTS }));
  const closeTime = { seconds: BigInt(Math.floor(Date.now() / 1000)) + 24n * HOUR_S };
  await api.ballots.createBallot({ name: "ballots/club", ballot: { displayName: "Club draw", performances: [name], allotment: "fans", closeTime } });
  const page = await openAs(house, `#/${name}/edit`);
  const rows = part(page, "Allotments").locator(".row");
  const expectRefusal = async field => {
    await press(page, "Review changes");
    await expectError(field, /ballot “Club draw”/);
    await discard(page);
  };
  await press(rows.first(), "Remove this line");
  await expectRefusal(rows.first().getByLabel("Allotment"));
  await rows.first().getByLabel("Release").selectOption("start");
  await expectRefusal(rows.first().getByLabel("Release"));
  for (const [label, text] of [["Seats", "Stalls A 1-2"], ["Member grades", "vip"]]) {
    await rows.first().getByLabel(label).fill(text);
    await expectRefusal(rows.first().getByLabel(label));
  }

  await rows.first().getByLabel("Seats").fill("Stalls A 1-4; Stalls B 1");
  await press(rows.last(), "Remove this line");
  await press(page, "Review changes");
  await page.getByText("These seats of “Press” go on public sale: Stalls B 2.").waitFor();
  await review(page, "edit-allotment");
  await press(page, "Go back");
  await api.ballots.cancelBallot({ name: "ballots/club" });
  await press(rows.first(), "Remove this line");
  await press(page, "Review changes");
  await page.getByText("These seats of “Fans” go on public sale: Stalls A 1-4.").waitFor();
  await close(page);
});

test("a released allotment is shown as such, and a change of it names the dates where it sets nothing aside", async () => {
  const [name] = await addRun("freed", 3, () => ({ allotments: ALLOTMENTS }));
  await api.allotments.releaseAllotment({ performance: name, allotment: "fans" });
  const page = await openAs(house, "#/shows/freed/edit");
  const seats = page.getByLabel("Seats", { exact: true }).first();
  const day = /\w+,? \d+ \w+ 20\d\d, \d\d:\d\d/.source;
  await page.getByText(new RegExp(`^Already released for these dates: ${day}$`)).waitFor();
  await seats.fill("Stalls A");
  await press(page, "Review changes");
  await page.getByRole("listitem").filter({ hasText: new RegExp(`^“Fans” is already released.*[a-z]\\.${day}$`) }).waitFor();
  await review(page, "edit-released");
  await page.goto(`${house.url}/#/${name}/edit`);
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
  await close(page);
});

test("an edit of phases and limits is refused and reviewed in the form's words", async () => {
  await addRun("early", 2, (_, closeTime) => {
    const [first, second] = [{ seconds: 1_700_000_000n }, { seconds: 1_700_090_000n }];
    return { phases: [{ kind: PRESALE, grades: ["vip"], openTime: first, closeTime: second }, { kind: GENERAL, openTime: second, closeTime }] };
  });
  const page = await openAs(house, "#/shows/early/edit");
  await page.getByLabel("General sale opens at").fill("2023-11-15T12:00");
  await press(page, "Review changes");
  await expectError(page.getByLabel("General sale opens", { exact: true }), "Change “Presale closes” or “General sale opens”");
  await discard(page);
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
  await close(page);
});

test("a new show tells halls of one name apart, and says what to do about a refused code", async () => {
  for (const organiser of ["red", "green"]) await addHall(`${organiser}--main`, "Main Hall");
  await api.accessCodes.createAccessCodes({ parent: "accessCodeSets/red--old", grade: "old", codes: ["TAKEN"] });
  const page = await openAs(house, "#/new-show");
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
  await close(page);
});
