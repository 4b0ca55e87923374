// The shop as a venue's website: the pages of shows and dates, the feed and the sitemap.

import assert from "node:assert/strict";
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { createServer } from "node:http";
import { after, before, test } from "node:test";
import { timestampFromDate } from "@earlybird/sdk";
import { openBrowser, openPage } from "./browser.mjs";
import { eventually, openShopHouse } from "./house.mjs";
import { HttpBrowser } from "./http-browser.mjs";

const HALL = ["zone,row,seat,category", ...Array.from({ length: 20 }, (_, at) => `Stalls,A,${at + 1},Stalls`)];
const ADDRESS = "The Headrow\nLeeds <LS1>";
const HOUR_MS = 3_600_000;

let shop;

const at = time => timestampFromDate(new Date(time));
const open = path => new HttpBrowser(shop).open(path);
const reloadUntil = (path, words) => eventually(`${words} on ${path}`, async () => {
  const page = await open(path);
  return words.test(page.words) && page;
});
const readMeta = (page, name) => new RegExp(`property="og:${name}" content="(.*?)"`).exec(page.text)?.[1];
const readStructured = page => JSON.parse(page.list("script").find(({ text }) => text.includes("schema.org")).text);

before(async () => {
  shop = await openShopHouse();
  const { catalog } = shop.api;
  const seatingPlan = Buffer.from([...HALL, "Stalls,B,1,Wheelchair"].join("\n"));
  for (const [venueId, address] of [["leeds", ADDRESS], ["york", ""]]) {
    const { name } = await catalog.importVenue({ venueId, seatingPlan, wheelchairCategories: ["Wheelchair"] });
    const venue = { name, displayName: `Hall in ${venueId}`, timeZone: "Europe/London", address };
    await catalog.updateVenue({ venue, updateMask: { paths: ["display_name", "time_zone", "address"] } });
  }
  const seller = { displayName: "Lantern", address: "1 Quay Street, Bristol" };
  await catalog.updateSeller({ seller, updateMask: { paths: ["display_name", "address"] } });
});
after(() => shop?.close());

/** The sale closes an hour before the start. */
async function createDate(performanceId, start, terms = {}) {
  const performance = {
    displayName: "Hamlet", venue: "venues/leeds", currencyCode: "USD", startTime: at(start), bookingFeeMinor: 150n,
    prices: [{ category: "Stalls", amountMinor: 3_000n }, { category: "Wheelchair", amountMinor: 900n }],
    phases: [{ kind: 2, openTime: at("2020-01-01"), closeTime: at(new Date(start) - HOUR_MS) }],
    limits: { seatsPerBuyerMax: 4 }, refundPolicy: { fee: { case: "feeBasisPoints", value: 1_000 } },
    ...terms,
  };
  return (await shop.api.catalog.createPerformance({ performanceId, performance })).name;
}

async function createShow(showId, names, fields = {}) {
  const dates = names.map(performance => ({ performance }));
  await shop.api.shows.createShow({ showId, show: { title: "Hamlet", dates, ...fields } });
}

test("a show's page is the notice of its sale, and marks the date with other terms", async () => {
  const dates = [
    await createDate("hamlet-1", "2099-07-01T19:30+01:00"),
    await createDate("hamlet-2", "2099-07-02T14:00+01:00"),
    await createDate("hamlet-3", "2099-07-03T19:30+01:00", { displayName: "Gala", limits: { seatsPerBuyerMax: 2 } }),
    await createDate("hamlet-4", "2099-07-04T19:30+01:00"),
    await createDate("hamlet-5", "2099-07-05T19:30+01:00", { draft: true }),
  ];
  await createShow("hamlet", dates, { description: "A <ghost> story.", posterUrl: "https://posters.example/a.png" });
  await shop.api.admin.cancelPerformance({ name: dates[3] });
  const page = await reloadUntil("shows/hamlet", /Cancelled/);
  assert.deepEqual(page.list("ul", "date-rows")[0].list("li").map(({ words }) => words.replace(/ : .*/, "")), [
    "1 Wed 19:30 from $31.50 Book",
    "2 Thu 14:00 from $31.50 Book",
    "3 Fri 19:30 from $31.50 Gala Different terms Book",
    "4 Sat 19:30 Cancelled Details",
  ]);
  assert.equal(page.list("section", "sale-notice")[0].words, [
    "1 date has different terms. Open it to see its own.",
    "Prices Stalls $31.50 Wheelchair $10.50 Prices include a booking fee of $1.50.",
    "When to book General sale Open now Until 1 hour before the start",
    "Ticket limit Up to 4 tickets per customer for each date.",
    "Cancellation fees At any time 10% No refunds from the start.",
    "Venue Hall in leeds The Headrow Leeds <LS1>",
  ].join(" "));
  assert.match(page.words, /A <ghost> story\./);
  assert.match((await new HttpBrowser(shop).follow(page, "Different terms")).words, /Until 3 Jul 2099, 18:30.*Up to 2/);
  assert.match(page.headers.get("content-security-policy"), /frame-ancestors 'none'/);
  assert.match((await open("shows/hamlet?language=ko")).words, /공연 시작 1시간 전까지/);
});

test("each page that the list leads to has a preview", async () => {
  for (const path of ["shows/hamlet", "events/hamlet-1", "performances/hamlet-1"]) {
    const page = await open(path);
    assert.deepEqual([readMeta(page, "title"), readMeta(page, "image")], ["Hamlet", "https://posters.example/a.png"]);
    assert.match(readMeta(page, "description"), /2099.*Hall in leeds/, path);
  }
});

test("search engines read the hall's address or none, and the price that anybody can buy", async () => {
  await createDate("in-york", "2099-08-01T19:30+01:00", { displayName: "Recital", venue: "venues/york" });
  const inLeeds = readStructured(await open("events/hamlet-1"));
  assert.deepEqual([inLeeds.location.address, inLeeds.offers.price], [ADDRESS, "31.50"]);
  assert.equal(readStructured(await open("events/in-york")).location.address, null);
  assert.match((await open("/")).find("li", "Recital").words, /Book : Recital from \$31\.50$/);
});

test("the feed has all shows and single dates, and the sitemap their pages", async () => {
  const { text, headers } = await open("feed.json?language=ko");
  const rules = ["access-control-allow-origin", "cache-control", "set-cookie"].map(name => headers.get(name));
  assert.deepEqual(rules, ["*", "public, max-age=60", null]);
  const [, hamlet, recital] = JSON.parse(text).shows;
  assert.deepEqual([hamlet.url, recital.url], [`${shop.url}/shows/hamlet`, `${shop.url}/events/in-york`]);
  assert.deepEqual(hamlet.dates.map(({ state }) => state), ["on_sale", "on_sale", "on_sale", "cancelled"]);
  assert.deepEqual(hamlet.dates[0], {
    name: "performances/hamlet-1", title: "Hamlet", start_time: "2099-07-01T19:30:00+01:00",
    url: `${shop.url}/events/hamlet-1`, booking_url: `${shop.url}/performances/hamlet-1`, ballot_url: null,
    venue: { name: "Hall in leeds", address: ADDRESS }, state: "on_sale", is_presale: false,
    currency: "USD", lowest_price: "31.50", booking_fee: "1.50", release_time: null, tickets_per_buyer_max: 4,
    phases: [{ is_presale: false, open_time: "2020-01-01T00:00:00+00:00", close_time: "2099-07-01T18:30:00+01:00" }],
    refunds: { close_time: "2099-07-01T19:30:00+01:00", fee_basis_points: 1_000, fee_per_seat: null, steps: [] },
  });
  const sitemap = await open(/^Sitemap: (.*)$/m.exec((await open("robots.txt")).text)[1]);
  const ofDates = ["late-set", "hamlet-1", "hamlet-2", "hamlet-3", "hamlet-4", "in-york"].map(id => `events/${id}`);
  assert.deepEqual(sitemap.listWords("loc"), ["", "shows/hamlet", ...ofDates].map(path => `${shop.url}/${path}`));
});

test("the manual's script lists the programme on another website", async context => {
  const manual = await readFile(new URL("../../docs/operations/shop.md", import.meta.url), "utf8");
  const html = /```html\n(.*?)```/s.exec(manual)[1].replace("https://tickets.example.com", shop.url);
  const website = createServer((_, response) => response.writeHead(200, { "content-type": "text/html" }).end(html));
  await once(website.listen(0, "127.0.0.1"), "listening");
  const browser = await openBrowser();
  context.after(() => browser.close().then(() => website.close()));
  const page = await openPage(browser, `http://127.0.0.1:${website.address().port}`);
  await page.getByText("Hamlet, Hall in leeds, from 31.50 USD").waitFor();
  assert.equal(await page.getByRole("link", { name: "Hamlet" }).getAttribute("href"), `${shop.url}/shows/hamlet`);
});

test("a time on the eve of matinees and evenings is one term, also across a change of clocks", async () => {
  const refundPolicy = { closeBeforeStart: { days: 1, time: "17:00" } };
  const starts = ["2099-03-28T14:00Z", "2099-03-29T19:30+01:00", "2099-03-30T20:00+01:00"];
  const dates = await Promise.all(starts.map((start, index) => createDate(`eve-${index}`, start, { refundPolicy })));
  await createShow("eve", dates);
  const page = await reloadUntil("shows/eve", /3 dates/);
  assert.match(page.words, /No refunds from 17:00 on the day before\./);
  assert.doesNotMatch(page.words, /different terms/i);
});

test("a date's state follows its sale, and allotted seats say when they open", async () => {
  const [start, seats] = ["2099-09-01T19:30+01:00", [...Array(21).keys()]];
  const phase = (openTime, closeTime) => ({ phases: [{ kind: 2, openTime: at(openTime), closeTime: at(closeTime) }] });
  const dates = [
    await createDate("state-1", start, phase("2099-01-01", start)),
    await createDate("state-2", start, { allotments: [{ id: "house", seats: seats.slice(3) }] }),
    await createDate("state-3", start, { allotments: [{ id: "late", seats, releaseTime: at("2099-02-01T10:00Z") }] }),
    await createDate("state-4", start),
    await createDate("state-5", start, phase("2020-01-01", "2020-02-01")),
  ];
  await shop.api.admin.pauseSale({ performance: dates[3] });
  await createShow("states", dates);
  const page = await reloadUntil("shows/states", /3 seats left.*Sold out/);
  assert.deepEqual(page.list("ul", "date-rows")[0].listWords("strong"), [
    "On sale from 1 Jan 2099, 00:00", "3 seats left", "Sold out More seats from 1 Feb 2099, 10:00", "Sales paused",
    "Sales have ended",
  ]);
  const listed = JSON.parse((await open("feed.json")).text).shows.find(({ name }) => name === "shows/states");
  assert.deepEqual(listed.dates.map(({ state }) => state), ["coming", "few_left", "sold_out", "paused", "closed"]);
});

test("a presale tells when the general sale opens, and asks for a code only if one can open it", async () => {
  const [start, general] = ["2099-10-01T19:30+01:00", at("2099-03-01T10:00Z")];
  const phases = [
    { kind: 1, grades: ["friend"], openTime: at("2020-01-01"), closeTime: general },
    { kind: 2, openTime: general, closeTime: at(start) },
  ];
  const date = await createDate("presale", start, { phases });
  const addCode = (grade, performance) => shop.api.accessCodes
    .createAccessCodes({ parent: "accessCodeSets/all", grade, count: 1, performances: [performance] });
  await addCode("friend", "performances/hamlet-1");
  await addCode("press", date);
  const [buyer, map] = [new HttpBrowser(shop), await open(date)];
  assert.match(map.words, /Members-only presale General sale from 1 Mar 2099, 10:00/);
  assert.doesNotMatch(map.words, /code/i);
  const notice = await buyer.follow(map, "Prices and terms");
  assert.match(notice.words, /General sale From 1 Mar 2099, 10:00.*Up to 4.*10%/);
  await addCode("friend", date);
  assert.match((await open(date)).words, /enter your access code/);
});

test("a show with 105 dates has one row, a month on each page, and its description on every date", async () => {
  const startOf = day => Date.parse("2098-01-01T12:00Z") + day * 24 * HOUR_MS;
  const dates = await Promise.all(Array.from({ length: 105 }, (_, day) => createDate(`long-${day}`, startOf(day))));
  await createShow("long", dates, { title: "The Mousetrap", artist: "Agatha", description: "Who did it?" });
  const found = await reloadUntil("/?q=agatha", /105 dates/);
  assert.deepEqual(found.listWords("h2"), ["The Mousetrap"]);
  const buyer = new HttpBrowser(shop);
  const january = await buyer.follow(found, "All dates");
  const april = await buyer.follow(january, "April 2098");
  assert.deepEqual([january, april].map(page => page.list("li").length), [31, 15]);
  assert.doesNotMatch(january.words, /different terms/i);
  assert.equal((await open("shows/long?month=<never>")).list("li").length, 31);
  assert.match((await open("events/long-104")).words, /Who did it\?/);
});

test("a show and a ballot are hidden while their dates are drafts, and a ballot links to the shop", async () => {
  const terms = { displayName: "Secret gig", draft: true, allotments: [{ id: "fans", seats: [0, 1] }] };
  const name = await createDate("secret", "2099-11-01T19:30Z", terms);
  await createShow("secret", [name], { title: "Secret gig" });
  const ballot = { displayName: "Secret draw", performances: [name], allotment: "fans", closeTime: at("2099-01-01") };
  await shop.api.ballots.createBallot({ name: "ballots/secret", ballot });
  for (const path of ["shows/secret", "ballots/secret", "record/ballots/secret", "shows/unknown"]) {
    assert.equal((await open(path)).status, 404, path);
  }
  assert.equal((await new HttpBrowser(shop).open("ballots/secret", { seats: 1 })).status, 404);
  for (const path of ["/", "feed.json", "sitemap.xml"]) assert.doesNotMatch((await open(path)).text, /secret/i, path);
  await shop.api.admin.updatePerformance({ performance: { name, draft: false }, updateMask: { paths: ["draft"] } });
  const page = await open("ballots/secret");
  assert.equal(page.find("a", "Prices and terms").attributes.href, "/shows/secret");
});

test("a ballot whose dates are all cancelled takes no application", async () => {
  const name = await createDate("called-off", "2099-11-02T19:30Z", { allotments: [{ id: "fans", seats: [0, 1] }] });
  const ballot = { displayName: "Draw", performances: [name], allotment: "fans", closeTime: at("2099-01-01") };
  await shop.api.ballots.createBallot({ name: "ballots/called-off", ballot });
  const offersApplication = page => /<form class="ballot"|Sign in to apply|Apply by/.test(page.text);
  assert.ok(offersApplication(await open("ballots/called-off")));
  await shop.api.admin.cancelPerformance({ name });
  assert.ok(!offersApplication(await reloadUntil("ballots/called-off", /cancelled/i)));
});

test("a seat's note is at the checkout, on the order and on its ticket", async () => {
  const seatNotes = [{ seats: [1], text: "Behind a <pillar>" }];
  const [date, buyer] = [await createDate("noted", "2099-12-01T19:30Z", { seatNotes }), new HttpBrowser(shop)];
  const checkout = await buyer.checkOut(date, [0, 1]);
  const order = await buyer.pressPay(checkout);
  for (const page of [checkout, order, await buyer.follow(order, "Show tickets")]) {
    assert.deepEqual(page.listWords("li").map(words => words.includes("Behind a <pillar>")), [false, true], page.path);
  }
});

test("an outage is not an empty programme", () => shop.withoutNode(async () => {
  const pages = await Promise.all(["/", "/?q=hamlet", "shows/hamlet", "feed.json", "sitemap.xml"].map(open));
  assert.deepEqual(pages.map(({ status }) => status), [503, 503, 503, 503, 503]);
}));
