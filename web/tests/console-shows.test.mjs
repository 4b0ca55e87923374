// A manager maintains shows and their dates in the console.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { readFile } from "node:fs/promises";
import { after, afterEach, before, test } from "node:test";
import {
  download, evening, fill, follow, goTo, IDLE, loseReplies, openAs, openEmptyNode, press, readCsv, resetPage, review,
  ZONE,
} from "./console.mjs";
import { eventually } from "./house.mjs";
import { chooseSize } from "./sizes.mjs";
import { load } from "./sources.mjs";

const { toLocal, toMs } = await load("time.ts");

const [DAY_S, REFUNDED, CASH] = [86_400, 6, 1];
const PIXEL = "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mP8z8DwHwAFBQIAX8jx0gAAAABJRU5ErkJggg==";
const inDays = days => ({ seconds: BigInt(Math.floor(Date.now() / 3_600_000) * 3_600 + days * DAY_S) });
const nameDate = (id, days) => `${id}-${evening(days).replace(/[-:]/g, "").replace("T", "-")}`;
const presale = (grade, days) => [{ kind: 1, grades: [grade], openTime: inDays(-1), closeTime: inDays(1) }, { kind: 2, openTime: inDays(1), closeTime: inDays(days) }];

let house;
let api;
let page;
/** The node reads them at each start. */
const settings = {
  // Slow enough to stop the refunds of a cancelled date.
  EARLYBIRD_PAYMENTS__CANCELLATION_REFUNDS_PER_SECOND_MAX: "1",
  // A node queues about 20 jobs at its start, and by default begins only two of them each second.
  EARLYBIRD_JOBS__RUNNING_MAX: "64",
};
before(async () => {
  house = await openEmptyNode(settings);
  api = house.api;
  const seats = Array.from({ length: 40 }, (_, seat) => `Stalls,A,${seat + 1},Stalls`);
  for (const venueId of ["main", "blue--main"]) {
    await api.catalog.importVenue({ venueId, seatingPlan: new TextEncoder().encode(["zone,row,seat,category", ...seats].join("\n")) });
    await api.catalog.updateVenue({ venue: { name: `venues/${venueId}`, displayName: "Main House", timeZone: ZONE }, updateMask: { paths: ["display_name", "time_zone"] } });
  }
  page = await openAs(house, IDLE);
});
afterEach(() => resetPage(page));
after(() => house.close());

async function createDate(performanceId, displayName, days, terms = {}) {
  const phases = [{ kind: 2, openTime: inDays(Math.min(days, 0) - 1), closeTime: inDays(days) }];
  const performance = { displayName, venue: "venues/main", currencyCode: "GBP", prices: [{ category: "Stalls", amountMinor: 3_100n }], startTime: inDays(days), phases, ...terms };
  return (await api.catalog.createPerformance({ performanceId, performance })).name;
}

async function createShow(showId, title, days, terms) {
  const names = await Promise.all(days.map(day => createDate(nameDate(showId, day), title, day, terms)));
  await api.shows.createShow({ showId, show: { title, dates: names.map(performance => ({ performance })) } });
  return names;
}

async function sell(performance, name, seats, isCash = false) {
  const buyerId = name.toLowerCase();
  await api.contacts.updateContact({ contact: { buyerId, name, email: `${buyerId}@example.com` } });
  const hold = await api.seating.holdSeats({ performance, buyerId, seats, requestId: randomUUID() });
  const sale = { hold: hold.name, buyerId, amountMinor: hold.amountMinor, requestId: randomUUID() };
  return isCash ? api.boxOffice.sellHold({ ...sale, channel: CASH }) : api.orders.payHold({ ...sale, paymentKey: `ctoken_sim.card.${randomUUID()}` });
}

const readDate = name => api.catalog.getPerformance({ name });

async function confirm(page, outcome) {
  await press(page, "Confirm");
  await page.getByText(outcome).first().waitFor();
}

test("the list has one row for each show, and finds shows and single dates of any year", async () => {
  // More dates than a search returns.
  const count = chooseSize(102, 200);
  await createShow("gala-new", "Café Müller", Array.from({ length: count }, (_, day) => day + 2));
  await createShow("gala-old", "Winter ball", [-3_000, -2_999]);
  await api.admin.cancelPerformance({ name: `performances/${nameDate("gala-new", 3)}` });
  await api.admin.pauseSale({ performance: `performances/${nameDate("gala-new", 4)}` });
  await api.admin.cancelPerformance({ name: (await createShow("off", "Called off", [5]))[0] });
  await createDate("half-made", "Half made", 6, { draft: true });
  await Promise.all(Array.from({ length: 21 }, (_, number) => createDate(`tour-${number}`, `Tour ${number}`, 7, { startTime: undefined })));

  const calls = [];
  const note = request => calls.push(request.url().split("/").at(-1));
  page.on("request", note);
  await goTo(page, "#/shows");
  await page.getByRole("link", { name: `Café Müller Sales paused: 1 Cancelled: 1 ${count} dates` }).waitFor();
  await page.getByRole("listitem").filter({ hasText: "Tour 0" }).getByText("40 of 40 available").waitFor();
  assert.equal(await page.locator(".show-rows li").count(), 24);
  page.off("request", note);
  // The list refreshes itself, so a slow machine may see more than one round. Each round has one call for each list.
  const lists = calls.filter(method => /Show|Performance|SeatMap/.test(method));
  assert.match(lists.join(), /^(ListPerformances,ListShows,?){1,3}(ListPerformances)?$/);
  assert.equal(await page.getByText("Sold out").count(), 0);
  assert.equal(await page.getByRole("link", { name: /^Called off Cancelled/ }).getAttribute("href"), "#/shows/off");
  assert.equal(await page.getByRole("link", { name: /^Half made Draft/ }).getAttribute("href"), "#/performances/half-made/manage");

  for (const [text, expected] of [["MULLER cafe", ["Café Müller"]], ["gala", ["Café Müller", "Winter ball"]], ["winter main", ["Winter ball"]], ["opera", []]]) {
    await page.getByLabel("Find a show").fill(text);
    await eventually(text, async () => (await page.locator(".show-rows b").allTextContents()).join() === expected.join());
  }
  await page.getByText("No shows match your search.").waitFor();
  await page.getByLabel("Find a show").fill("");
  await press(page, "Show more");
  await page.getByRole("link", { name: /^Winter ball 2 dates/ }).waitFor();
});

test("a show lists its first 15 dates, and the others on request", async () => {
  const count = chooseSize(16, 200);
  const [first] = await createShow("fringe", "Fringe", Array.from({ length: count }, (_, day) => day + 300));
  await api.admin.cancelPerformance({ name: first });
  await goTo(page, "#/shows/fringe");
  await page.getByRole("row", { name: /Cancelled/ }).waitFor();
  assert.equal(await page.locator(".show-dates tbody tr").count(), 15);
  await press(page, `Show all ${count} dates`);
  await page.getByRole("row").nth(count).waitFor();
});

test("a corrected title reaches the dates, and another manager's change is not lost", async () => {
  const dates = await createShow("tempset", "The Tempset", [10, 11]);
  await api.admin.updatePerformance({ performance: { name: dates[1], displayName: "Relaxed matinee" }, updateMask: { paths: ["display_name"] } });
  await goTo(page, "#/shows/tempset");
  await press(page, "Edit show");
  await fill(page, { Title: "The Tempest", Genre: "Drama", "Minimum age": "120", Description: "A storm." });
  await page.getByLabel("Poster").setInputFiles({ name: "poster.png", mimeType: "image/png", buffer: Buffer.from(PIXEL, "base64") });
  await page.getByRole("img", { name: "The chosen picture" }).waitFor();
  await api.shows.updateShow({ show: { name: "shows/tempset", artist: "The company", genre: "Comedy" }, updateMask: { paths: ["artist", "genre"] } });
  await press(page, "Save");
  await page.getByText("Another person has changed this to “Comedy”.").waitFor();
  await review(page, "edit-show");
  await press(page, "Save");
  await page.locator("[name=ageMin][aria-invalid=true]").waitFor();
  assert.equal((await readDate(dates[0])).displayName, "The Tempset");
  await fill(page, { "Minimum age": "12" });
  await press(page, "Save");
  await page.getByRole("heading", { name: "The Tempest" }).waitFor();
  const { artist, genre, ageMin, poster } = await api.shows.getShow({ name: "shows/tempset" });
  assert.deepEqual([artist, genre, ageMin, !!poster], ["The company", "Drama", 12, true]);
  assert.deepEqual((await Promise.all(dates.map(readDate))).map(date => date.displayName), ["The Tempest", "Relaxed matinee"]);
  assert.match(await readFile(await (await download(page, "Download the sale file")).path(), "utf8"), /title = "The Tempest"/);
});

test("an organiser adds codes and dates, which stay drafts until they are published", async context => {
  await createShow("blue--lear", "King Lear", [20], { venue: "venues/blue--main", phases: presale("blue--lear-presale", 20) });
  await api.accessCodes.createAccessCodes({ parent: "accessCodeSets/blue--lear-presale", grade: "blue--lear-presale", codes: ["FRIENDS"] });
  const { secret } = await api.apiKeys.createApiKey({ apiKeyId: "blue-manager", roles: ["admin"], organiser: "blue" });
  const page = await openAs(house, "#/shows", secret);
  context.after(() => page.context().close());
  await follow(page, /^King Lear/);
  for (const outcome of ["10% off", /in use|already/]) {
    await press(page, "Add a promo code");
    await fill(page, { "Percent off": "10" });
    await page.locator("[name=code]").fill("STORM10");
    await press(page, "Add code");
    await page.getByText(outcome).waitFor();
    if (outcome === "10% off") await confirm(page, "The code is added.");
  }
  await page.locator("[name=code][aria-invalid=true]").waitFor();
  await page.locator("[name=code]").fill("Fri-ends");
  await press(page, "Add code");
  await page.getByText("This is already an access code.").waitFor();
  await press(page, "Go back");
  await press(page, "Add an access code");
  await page.locator("[name=code]").fill("storm 10");
  await press(page, "Add code");
  await page.getByText("This is already a promo code.").waitFor();
  await page.locator("[name=code]").fill("PRESS");
  await press(page, "Add code");
  await press(page, "Confirm");
  await page.getByRole("button", { name: "Revoke PRESS" }).waitFor();

  await press(page, "Add dates");
  await fill(page, { "Start time": evening(21) });
  await press(page, "Add another date");
  await fill(page, { "Start time": evening(22) });
  await press(page, "Create dates");
  await confirm(page, "Buyers cannot see 2 dates yet.");
  const performance = `performances/${nameDate("blue--lear", 22)}`;
  await press(page, "Publish");
  await page.getByText("“King Lear”: 2 dates will be published").waitFor();
  assert.equal((await readDate(performance)).draft, true);
  await press(page, "Publish now");
  await page.getByRole("heading", { name: "Drafts" }).waitFor({ state: "detached" });
  const findPromo = () => api.coupons.findPromoCode({ performance, memberId: "ann", promoCode: "STORM10" });
  await findPromo();
  await api.accessCodes.redeemAccessCode({ performance, buyerId: "ann", code: "PRESS" });

  await press(page, "End STORM10");
  await press(page, "End the code");
  await page.getByText("Ended").waitFor();
  await assert.rejects(findPromo);
  await press(page, "Revoke FRIENDS");
  await press(page, "Revoke the code");
  await page.getByText("Revoked").waitFor();

  await goTo(page, `#/${performance}/manage`);
  await press(page, "Copy to a new date");
  await fill(page, { "Start time": evening(23) });
  await page.getByLabel("Publish at once").check();
  await press(page, "Create date");
  await press(page, "Confirm");
  await follow(page, /^Created/);
  await page.waitForURL(url => url.hash.includes(nameDate("blue--lear", 23)));
  await press(page, "Cancel performance");
  await press(page, "Cancel and refund all orders");
  await page.getByText(/^Completed/).waitFor();
  assert.equal(await page.getByRole("link", { name: "All dates" }).getAttribute("href"), "#/shows/blue--lear");
  assert.deepEqual(page.faults, []);
});

test("added dates get the usual terms of the run, and a refused one leaves no other behind", async () => {
  const [first, , last] = await createShow("run", "A run", [523, 524, 525]);
  const gala = { name: last, displayName: "Gala", prices: [{ category: "Stalls", amountMinor: 9_000n }] };
  await api.admin.updatePerformance({ performance: gala, updateMask: { paths: ["display_name", "prices"] } });
  await goTo(page, "#/shows/run");
  await press(page, "Add dates");
  await fill(page, { "Start time": evening(526) });
  await press(page, "Add another date");
  await fill(page, { "Start time": toLocal(toMs((await readDate(first)).startTime), ZONE) });
  await page.getByLabel("Publish at once").check();
  await press(page, "Create dates");
  await page.locator("[name='starts.1.start'][aria-invalid=true]").waitFor();
  await assert.rejects(readDate(`performances/${nameDate("run", 526)}`), /no performance/);
  await fill(page, { "Start time": evening(527) });
  await press(page, "Create dates");
  await page.getByText("“A run”: 2 dates will be published").waitFor();
  await review(page, "add-dates");
  await confirm(page, /^Created/);
  for (const day of [526, 527]) {
    const { draft, displayName, prices, shows } = await readDate(`performances/${nameDate("run", day)}`);
    assert.deepEqual([draft, displayName, prices[0].amountMinor, shows], [false, "A run", 3_100n, ["shows/run"]]);
  }
});

test("one form gives a show a presale with its code, which opens no other show", async () => {
  const dates = await createShow("quiet", "Quiet night", [530, 531]);
  await goTo(page, "#/shows/quiet");
  await press(page, "Add an access code");
  await page.locator("[name=code]").fill("EARLY");
  await press(page, "Add code");
  await page.locator("[name=sale][aria-invalid=true]").waitFor();
  await page.getByLabel("Sale opens", { exact: true }).fill(evening(5));
  await press(page, "Add code");
  await page.getByText("New access code “EARLY”").waitFor();
  assert.equal(await page.locator(".asked .danger").count(), 0);
  await review(page, "add-presale");
  await confirm(page, "The code is added.");
  await page.getByRole("button", { name: "Revoke EARLY" }).waitFor();
  const hold = { performance: dates[1], buyerId: "ann", seats: [0] };
  await assert.rejects(api.seating.holdSeats({ ...hold, requestId: randomUUID() }));
  await api.seating.holdSeats({ ...hold, accessCode: "EARLY", requestId: randomUUID() });
  const performance = await createDate("loud", "Loud night", 532, { phases: presale("quiet-presale", 532) });
  await assert.rejects(api.accessCodes.redeemAccessCode({ performance, buyerId: "ann", code: "EARLY" }));
});

test("a date cannot be added before its sale opens", async () => {
  await createShow("late", "Late opening", [28], { phases: [{ kind: 2, openTime: inDays(10), closeTime: inDays(28) }] });
  await goTo(page, "#/shows/late");
  await press(page, "Add dates");
  await fill(page, { "Start time": evening(5) });
  await press(page, "Create date");
  await page.getByText("would end before it opens").waitFor();
});

test("a presale is not called a sale", async () => {
  await createShow("early", "Early birds", [29], { phases: presale("friends", 29) });
  await goTo(page, "#/shows/early");
  await page.getByRole("cell", { name: /^Presale General sale from \w/ }).waitFor();
});

test("an operator sees whose hall it is", async () => {
  await goTo(page, "#/halls");
  await page.getByText("Organiser: blue").waitFor();
  assert.equal(await page.getByText("Organiser:").count(), 1);
});

test("deleting all drafts deletes their show and frees its promo code, but its access code stays taken", async () => {
  const performances = await createShow("slip", "A slip", [30, 31], { draft: true, phases: presale("slip-presale", 30) });
  await api.accessCodes.createAccessCodes({ parent: "accessCodeSets/slip-presale", grade: "slip-presale", codes: ["SLIP-FAN"] });
  const campaign = { displayName: "Slip", promoCode: "SLIP", claimable: true, perMemberMax: 1, validDays: 1, discount: { case: "percentBasisPoints", value: 100 }, performances };
  await api.coupons.createCampaign({ campaignId: "slip", campaign });
  await goTo(page, `#/${performances[0]}/manage`);
  await page.getByRole("button", { name: "Preview" }).waitFor();
  await follow(page, "All dates");
  await page.getByText("Buyers cannot see 2 dates yet.").waitFor();
  await press(page, "Preview");
  await page.getByText("Stalls £31").waitFor();
  await press(page, "Delete drafts");
  await page.getByText("no other show can use them: SLIP-FAN").waitFor();
  await review(page, "show-drafts");
  await press(page, "Delete for good");
  await page.getByRole("link", { name: "New show" }).waitFor();
  await assert.rejects(readDate(performances[1]), /no performance/);
  await assert.rejects(api.shows.getShow({ name: "shows/slip" }), /no show/);
  await api.coupons.createCampaign({ campaignId: "second-slip", campaign: { ...campaign, performances: [] } });

  await createShow("slip-2", "A slip", [30], { phases: presale("slip-2-presale", 30) });
  await goTo(page, "#/shows/slip-2");
  await press(page, "Add an access code");
  await page.locator("[name=code]").fill("SLIP-FAN");
  await press(page, "Add code");
  await page.getByText("Choose another code.").waitFor();
});

test("ticket holders get a message once, also if its sending is repeated, and hear of a postponement", async () => {
  const dates = await createShow("hamlet", "Hamlet", [40, 41]);
  await sell(dates[0], "Ann", [0, 1]);
  await sell(dates[1], "Bob", [0]);
  await eventually("listed orders", async () => (await api.orders.listOrders({ parent: "performances/-", show: "shows/hamlet" })).orders.length === 2);
  await goTo(page, "#/shows/hamlet");
  await page.locator(".show-bars li").last().locator("b", { hasText: "3" }).waitFor();
  await page.getByText("£93").waitFor();
  await press(page, "Write to ticket holders");
  await fill(page, { Message: "The bar is closed." });
  await review(page, "announcement");
  const restore = await loseReplies(page, "SendAnnouncement");
  await press(page, "Send");
  await press(page, "Send now");
  await page.getByRole("button", { name: "Try again" }).waitFor();
  await restore();
  await page.reload();
  await press(page, "Send");
  await press(page, "Send now");
  await page.getByText("The message is on its way.").waitFor();
  for (const name of ["ann", "bob"]) assert.match((await house.inbox.take(`${name}@example.com`, /About your tickets: Hamlet/)).text, /The bar is closed/);
  assert.equal((await api.mail.listMail({})).messages.filter(mail => mail.kind === 11 && !mail.buyerId).length, 2);

  await api.boxOffice.issueComplimentary({ performance: dates[1], buyerId: "joy", seats: [5], contact: { name: "Joy", phone: "020 7946 0001" }, requestId: randomUUID() });
  await goTo(page, `#/${dates[1]}/manage`);
  await press(page, "Postpone");
  await fill(page, { "New start": evening(-1), Reason: "The lead is ill" });
  await press(page, "Continue");
  await page.locator("[name=start][aria-invalid=true]").waitFor();
  await review(page, "postpone");
  await fill(page, { "New start": new Date(Number((await readDate(dates[0])).startTime.seconds) * 1_000).toLocaleString("sv", { timeZone: ZONE }).slice(0, 16).replace(" ", "T") });
  await press(page, "Continue");
  await page.getByText("This hall already has a date at that time: Hamlet").waitFor();
  await fill(page, { "New start": evening(200) });
  await press(page, "Continue");
  await page.getByText("The buyers of 2 seats on 1 date get a mail.").waitFor();
  await page.getByRole("listitem").filter({ hasText: "Joy 020 7946 0001" }).waitFor();
  await press(page, "Postpone and tell buyers");
  await page.getByText(/^Moved to/).waitFor();
  assert.match((await house.inbox.take("bob@example.com", /New date/)).text, /The lead is ill/);
});

test("a cancelled date names the cash to hand back", async () => {
  const performance = await createDate("matinee", "Matinee", 51);
  await sell(performance, "Cat", [0, 1], true);
  await api.admin.cancelPerformance({ name: performance });
  await goTo(page, `#/${performance}/manage`);
  await page.getByRole("link", { name: "Cat: hand back £62 in cash" }).waitFor();
  await review(page, "cancelled");
});

test("an operator cancels a performance, which is asked once more, and stops and resumes the refunds", async () => {
  const performance = await createDate("late-set", "Late set", 50);
  // 20 orders leave 20 seconds to stop their refunds. The provider accepts 25 calls a second.
  await Promise.all(Array.from({ length: 19 }, (_, buyer) => sell(performance, `Fan${buyer}`, [buyer])));
  await sell(performance, "Dan", [32, 33]);
  for (const [seat, name, email] of [[30, "Kit", ""], [31, "Lou", "lou@example.com"]])
    await api.boxOffice.createLongHold({ performance, buyerId: name, seats: [seat], expireTime: inDays(2), contact: { name, email, phone: "020 7946 0002" }, requestId: randomUUID() });
  await goTo(page, `#/${performance}/manage`);
  // Whoever presses Enter twice has not read the question.
  await page.getByRole("button", { name: "Cancel performance" }).press("Enter");
  await page.getByRole("button", { name: "Go back" }).and(page.locator(":focus")).waitFor();
  await page.keyboard.press("Enter");
  await press(page, "Cancel performance");
  await page.getByText("21 sold seats will be refunded in full (about £651)").waitFor();
  const [calls] = await readCsv(await download(page, "Download the list (CSV)"));
  assert.deepEqual(calls, ["Kit", "020 7946 0002", "Telephone reservation"]);
  await page.getByText("Bookings without an e-mail address: 1.").waitFor();
  await fill(page, { Reason: "The singer is ill" });
  await page.keyboard.press("Enter");
  await review(page, "cancel");
  assert.equal((await readDate(performance)).cancellation, undefined);
  await press(page, "Cancel and refund all orders");
  await page.getByText("The singer is ill").waitFor();

  await press(page, "Stop");
  await press(page, "Stop job");
  await page.getByText(/^Stopped/).waitFor();
  const listOrders = async () => (await api.orders.listOrders({ parent: performance, pageSize: 100 })).orders;
  const countRefunded = async () => (await listOrders()).filter(order => order.state === REFUNDED).length;
  assert.ok((await countRefunded()) < 20);

  await goTo(page, IDLE);
  await house.withoutNode(() => (settings.EARLYBIRD_PAYMENTS__CANCELLATION_REFUNDS_PER_SECOND_MAX = "10"));
  await goTo(page, `#/${performance}/manage`);
  await press(page, "Retry");
  await page.getByText(/^Completed/).waitFor();
  assert.equal(await countRefunded(), 20);
  // The browser reports each call to the stopped node.
  page.faults = page.faults.filter(fault => !fault.includes("net::ERR_"));
});
