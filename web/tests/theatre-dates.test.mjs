// A manager's dates: relative times, copies, drafts, pictures and totals.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { Earlybird, timestampDate, timestampFromDate, ZoneChange } from "@earlybird/sdk";
import { eventually, PLANS } from "./house.mjs";
import { HttpBrowser } from "./http-browser.mjs";
import { openNode, sign } from "./own-node.mjs";
import { sell } from "./sales.mjs";
import { openTheatre, writeSale } from "./theatre.mjs";

let house;
before(async () => (house = await openTheatre()));
after(() => house?.close());

const read = name => house.api.catalog.getPerformance({ name });
const local = time => timestampDate(time).toLocaleString("sv", { timeZone: "Europe/London" }).slice(5, 16);
const listTimes = ({ refundPolicy, allotments: [seats], phases }) => [refundPolicy.closeTime, seats.openTime, seats.releaseTime, phases[0].closeTime].map(local);
const timesOn = (eve, day) => [`${eve} 19:30`, `${day} 09:30`, `${day} 17:30`, `${day} 19:30`];

test("an edit, a postponement and a copy move a file's relative times alike, and only buyers hear of a new start", async () => {
  const date = await house.stage("times");
  assert.doesNotMatch((await house.apply(writeSale("times"))).stdout, /times-1|poster/);
  const edit = async start => house.update(date, { ...(await read(date)), startTime: timestampFromDate(new Date(start)) }, "start_time", "phases");
  const edited = await edit("2099-03-29T19:30+01:00");
  assert.deepEqual([listTimes(edited), edited.formerStarts], [timesOn("03-28", "03-29"), []]);
  await house.api.seating.holdSeats({ performance: date, buyerId: "ann", seats: [0] });
  const next = await edit("2099-03-30T19:30+01:00");
  assert.deepEqual([listTimes(next), next.formerStarts.length], [timesOn("03-29", "03-30"), 1]);
  await house.ctl("postpone", date, "--to", "2099-03-10 19:30", "--reason", "A tour");
  assert.deepEqual(listTimes(await read(date)), timesOn("03-09", "03-10"));
  await house.ctl("copy", date, "--to", "2099-03-29 19:30");
  assert.deepEqual(listTimes(await read(`${date}-20990329-1930`)), timesOn("03-28", "03-29"));
});

test("a file with a later start leaves an open sale open", async () => {
  const [date, inDays] = ["performances/open-1", days => new Date(Date.now() + days * 86_400_000).toISOString().slice(0, 10)];
  const apply = days => house.apply(writeSale("open").replace("2099-03-21", inDays(days)).replace("2020-01-01 00:00", '"30days before start"'));
  await apply(10);
  const { openTime } = (await read(date)).phases[0];
  await house.ctl("postpone", date, "--to", `${inDays(100)} 19:30`, "--reason", "A tour");
  assert.doesNotMatch((await apply(100)).stdout, /open-1/);
  await house.api.seating.holdSeats({ performance: date, buyerId: "ann", seats: [0] });
  await eventually("hold on the seat map", async () => (await house.api.seating.getSeatMap({ performance: date })).counts.held);
  await apply(200);
  const { phases: [phase], startTime } = await read(date);
  assert.deepEqual([phase.openTime, phase.closeTime], [openTime, startTime]);
});

test("a copy joins its show, and only the codes for the whole show", async () => {
  const [date, { api }] = [await house.stage("run"), house];
  await house.ctl("copy", date, "--to", "2099-04-01 19:30", "--id", "run-2");
  await api.coupons.createCampaign({ campaignId: "premiere", campaign: { displayName: "Premiere", waivesBookingFee: true, validDays: 1, performances: [date] } });
  await Promise.all([3, 4].map(day => house.ctl("copy", date, "--to", `2099-04-0${day} 19:30`, "--id", `run-${day}`)));
  assert.equal((await api.shows.getShow({ name: "shows/run" })).dates.length, 4);
  for (const performance of ["performances/run-3", "performances/run-4"]) {
    assert.equal((await api.coupons.findPromoCode({ performance, memberId: "ann", promoCode: "RUN10" })).name, "campaigns/run");
    assert.equal((await api.accessCodes.redeemAccessCode({ performance, buyerId: "ann", code: "run-friend" })).grade, "friend");
  }
  assert.deepEqual((await api.coupons.getCampaign({ name: "campaigns/premiere" })).performances, [date]);
  assert.doesNotMatch((await house.apply(writeSale("run").replace('"run-friend"', '"run-friend", "run-late"'))).stderr, /other terms/);
  assert.equal((await api.accessCodes.redeemAccessCode({ performance: "performances/run-4", buyerId: "bob", code: "run-late" })).grade, "friend");
  await assert.rejects(house.ctl("copy", date, "--to", "2099-04-01 19:30"), /run-2 has this hall and start/);
});

test("a copy passes over the id of a date that has moved, and a list from a time follows the move", async () => {
  const [date, { api }] = [await house.stage("moved"), house];
  const copy = async () => (await api.admin.copyPerformance({ name: date, startTime: timestampFromDate(new Date("2099-06-01T18:30Z")) })).name;
  const listLate = async () => (await api.catalog.listPerformances({ fromTime: timestampFromDate(new Date("2105-01-01")) })).performances.map(each => each.name);
  const first = await copy();
  await assert.rejects(copy(), { reason: "PERFORMANCE_EXISTS" });
  assert.deepEqual(await listLate(), []);
  await house.ctl("postpone", first, "--to", "2105-06-01 19:30", "--reason", "A tour");
  assert.deepEqual([await copy(), await listLate()], [`${first}-2`, [first]]);
});

test("a file with a taken code or a wrong poster creates nothing", async () => {
  await house.stage("first");
  await house.write("large.png", Buffer.alloc((10 << 20) + 1));
  const codes = code => ({ more: `[[access_codes]]\nid = "other"\ngrade = "fan"\ncodes = ["${code}"]` });
  for (const [options, cause] of [
    [{ code: "FIRST 10" }, /campaigns\/first already has this promo code/],
    [{ more: '[[campaigns]]\nid = "twin"\npromo_code = "SECOND10"\nvalid_days = 1\nwaives_booking_fee = true' }, /campaigns\/second already has/],
    [codes("FIRST-FRIEND"), /already in accessCodeSets\/first/],
    [codes("second friend"), /already in accessCodeSets\/second/],
    [{ poster: "hall.csv" }, /not a JPEG, PNG or WebP/], [{ poster: "large.png" }, /at most 10 MiB/],
  ]) {
    await assert.rejects(house.stage("second", options), cause);
    await assert.rejects(read("performances/second-1"), { reason: "PERFORMANCE_NOT_FOUND" });
  }
});

test("the shop shows a draft only once it is published, which is final", async () => {
  const [date, guest] = [await house.stage("secret", { title: "Secret gig", terms: "draft = true" }), new HttpBrowser(house)];
  const look = async () => [await guest.canOpen(date), await guest.canOpen("events/secret-1"), (await guest.open("")).text.includes("Secret gig"), (await fetch(`${house.browsers}/v1/${date}/seats`)).ok];
  assert.deepEqual(await look(), [false, false, false, false]);
  assert.match((await house.ctl("list")).stdout, /secret-1.*DRAFT/);
  await house.ctl("publish", "secret");
  assert.deepEqual(await look(), [true, true, true, true]);
  await assert.rejects(house.update(date, { draft: true }, "draft"), /is published/);
});

test("only staff find a draft, and nobody holds its seats", async () => {
  const node = await openNode("http://127.0.0.1:1");
  const [admin, ...others] = ["admin", "bff", "buyer"].map(role => new Earlybird(`http://${node.grpc}`, { token: sign("ann", role) }));
  const performance = await sell(admin, join(PLANS, "club.json"), "gig", "Gig", { draft: true });
  await admin.shows.createShow({ showId: "gig", show: { title: "Gig", dates: [{ performance }] } });
  const look = async api => (await Promise.all([
    api.catalog.getPerformance({ name: performance }), api.seating.getSeatMap({ performance }), api.shows.getShow({ name: "shows/gig" }),
    api.allotments.listAllotments({ parent: performance, buyerId: "ann" }),
    api.catalog.listPerformances({}).then(page => page.performances[0]), api.shows.searchShows({}).then(page => page.shows[0]),
  ].map(answer => answer.catch(error => assert.match(error.reason, /_NOT_FOUND/))))).filter(Boolean).length;
  assert.deepEqual(await Promise.all([admin, ...others].map(look)), [6, 0, 0]);
  const request = { performance, buyerId: "ann", seats: [0] };
  for (const call of [() => admin.seating.holdSeats(request), () => admin.boxOffice.issueComplimentary(request), () => others[1].seating.watchSeatMap({ performance })[Symbol.asyncIterator]().next()]) {
    await assert.rejects(call, { reason: "PERFORMANCE_NOT_FOUND" });
  }
  await admin.admin.updatePerformance({ performance: { name: performance }, updateMask: { paths: ["draft"] } });
  await eventually("a public date", async () => (await look(others[1])) === 6);
});

test("a large group gets the first rows of the stalls, and not the longest rows", async () => {
  const hold = await house.api.seating.holdBestAvailable({ performance: await house.stage("school"), buyerId: "school", count: 44 });
  assert.deepEqual(hold.seats.toSorted((a, b) => a - b), [...Array(44).keys()]);
});

test("the node adds up a show and a period, in the house's time zone", async () => {
  const [date, { api }] = [await house.stage("sums"), house];
  await api.catalog.updateVenue({
    venue: { name: "venues/club", timeZone: "UTC" },
    updateMask: { paths: ["time_zone"] },
    zoneChange: ZoneChange.KEEP_INSTANTS,
  });
  await house.ctl("report", "--month", "2027-01", "--quick");
  await house.ctl("copy", date, "--to", "2099-05-01 19:30", "--id", "sums-2");
  for (const performance of [date, "performances/sums-2"]) {
    const { name } = await api.seating.holdSeats({ performance, buyerId: "ann", seats: [0] });
    await api.boxOffice.sellHold({ hold: name, buyerId: "ann", amountMinor: 3350n, channel: 1 });
  }
  const { dates, totals: [all] } = await api.payments.getSettlementSheet({ name: "shows/sums" });
  assert.deepEqual([dates.length, all.lines.length, all.paidTickets, all.total.keptMinor, all.taxes.map(tax => tax.soldTaxMinor)], [2, 1, 2n, 6700n, [1116n]]);
  await house.ctl("seller", "--time-zone", "Pacific/Kiritimati", "--currency", "nzd", "--tax", "GST=15");
  const [firstDay, lastDay] = [-60_000, 0].map(ms => new Date(Date.now() + ms).toLocaleDateString("sv", { timeZone: "Pacific/Kiritimati" }));
  const cashUp = await api.boxOffice.getCashUp({ firstDay, lastDay });
  assert.deepEqual([cashUp.timeZone, cashUp.totals[0].sums, cashUp.taxes], ["Pacific/Kiritimati", all.total, all.taxes]);
  const usual = await read(await sell(api, join(PLANS, "club.json"), `usual-${randomUUID()}`, "Usual", { currencyCode: "" }));
  assert.deepEqual([usual.currencyCode, usual.taxRates[0].basisPoints], ["NZD", 1500]);
});
