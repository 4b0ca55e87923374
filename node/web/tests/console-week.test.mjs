// A venue's ordinary week in the console: its tasks within their steps, the pages of each role, and a form that outlasts faults.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { after, afterEach, before, test } from "node:test";
import { enterKey, evening, fill, follow, openAs, openEmptyNode, press, review, ZONE } from "./console.mjs";
import { eventually, PLANS } from "./house.mjs";

const CASH = 1;
let house;
let api;
let categories;

before(async () => {
  house = await openEmptyNode();
  api = house.api;
  await api.catalog.updateSeller({ seller: { currencyCode: "GBP", timeZone: ZONE, taxRate: { name: "VAT", basisPoints: 2_000 } }, updateMask: { paths: ["currency_code", "time_zone", "tax_rate"] } });
  ({ categories } = await api.catalog.importVenue({ venueId: "theatre", seatingPlan: await readFile(join(PLANS, "theatre.json")) }));
});
afterEach(() => Promise.all(house.browser.contexts().map(context => context.close())));
after(() => house?.close());

const createKey = async (apiKeyId, role, organiser = "") => (await api.apiKeys.createApiKey({ apiKeyId, roles: [role], organiser })).secret;
const listDates = async () => (await api.catalog.listPerformances({ pageSize: 1000 })).performances;

async function sell(performance, seat, name, email) {
  const buyerId = randomUUID();
  await api.contacts.updateContact({ contact: { buyerId, name, email } });
  const hold = await api.seating.holdSeats({ performance, buyerId, seats: [seat], requestId: randomUUID() });
  return api.boxOffice.sellHold({ hold: hold.name, buyerId, amountMinor: hold.amountMinor, channel: CASH, requestId: randomUUID() });
}

test("each task of the week takes no more steps than it may", async context => {
  const page = await openAs(house);
  // A step is a press or a field.
  const link = name => () => follow(page, name);
  const button = name => () => press(page, name);
  const field = (label, value) => () => page.getByLabel(label).filter({ visible: true }).first().fill(value);
  async function doTask(name, stepsMax, steps) {
    await follow(page, "Today");
    await page.getByRole("heading", { name: "Today", level: 1 }).waitFor();
    for (const step of steps) await step();
    context.diagnostic(`${name}: ${steps.length} steps`);
    assert.ok(steps.length <= stepsMax, name);
  }
  const openShow = [link("Shows"), link(/^The Tempest/)];
  const findCaller = [() => page.getByRole("combobox", { name: "Find a customer" }).fill("noor"), () => page.getByRole("option", { name: /Gil Noor/ }).click()];

  await doTask("create a run of 12 dates", 25, [
    link("New show"), field("Title", "The Tempest"), field("Start time", evening(10)), field("Repeat until", evening(23).slice(0, 10)), () => page.getByLabel("Mon", { exact: true }).uncheck(),
    ...categories.map(category => field(`${category} price`, "30")), field("Booking fee per", "1.50"), button("Create and put on sale"), button("Put on sale"),
  ]);
  await page.waitForURL(/#\/shows\/the-tempest$/);
  const dates = await listDates();
  assert.deepEqual(dates.map(date => date.draft), Array(12).fill(false));

  await doTask("correct one price in the run", 6, [...openShow, link("Edit all dates"), field(`${categories[0]} price`, "36"), button("Review changes"), button("Save")]);
  await page.getByRole("status").getByText(/^Saved/).waitFor();
  for (const { prices } of await listDates()) assert.deepEqual(categories.map(name => prices.find(price => price.category === name).amountMinor), categories.map((_, index) => (index ? 3_000n : 3_600n)));

  const order = await sell(dates[7].name, 100, "Gil Noor", "gone@example.com");
  await sell(dates[2].name, 100, "Ann Lee", "ann@example.com");
  await doTask("find a caller who forgot the date", 2, findCaller);
  await page.getByText(order.bookingReference).first().waitFor();

  await doTask("correct an address and resend", 5, [...findCaller, button("Correct the address"), field("E-mail address", "gil@example.com"), button("Save and resend")]);
  assert.ok((await house.inbox.take("gil@example.com", /Your booking/)).text.includes(order.bookingReference));

  await doTask("write to a run's ticket holders", 6, [...openShow, button("Write to ticket holders"), field("Message", "The bar is closed."), button("Send"), button("Send now")]);
  for (const name of ["ann", "gil"]) assert.match((await house.inbox.take(`${name}@example.com`, /About your tickets/)).text, /The bar is closed/);

  await doTask("add a promo code later", 7, [...openShow, button("Add a promo code"), () => page.locator("[name=code]").fill("STORM10"), field("Percent off", "10"), button("Add code")]);
  await page.getByText("10% off").waitFor();
  for (const { name } of dates) await api.coupons.findPromoCode({ performance: name, memberId: "ann", promoCode: "STORM10" });

  const read = page.waitForRequest(request => request.url().endsWith("/GetCashUp") && request.postDataBuffer().includes(lastMonth()));
  await doTask("last month's tax", 3, [link("Reports"), link("Tax")]);
  await read;
  await page.getByText("Nothing was sold.").waitFor();
  // Today's two sales show that the sheet has the node's tax.
  await press(page, "This month");
  const { totals } = await api.boxOffice.getCashUp({ firstDay: evening(0).slice(0, 10), lastDay: evening(0).slice(0, 10), timeZone: ZONE });
  await page.getByRole("row", { name: new RegExp(`^VAT \\(20%\\).* £${(Number(totals[0].sums.keptMinor) / 600).toFixed(2)}$`) }).waitFor();
  assert.deepEqual(page.faults, []);
});

function lastMonth() {
  const [year, month] = evening(0).split("-").map(Number);
  return new Date(Date.UTC(year, month - 2)).toISOString().slice(0, 10);
}

test("each role reaches its own pages without a forbidden call, and no other", async () => {
  const everyone = ["Today", "Customers", "Box office", "Door", "Reports"];
  const managers = ["Today", "Shows", "Customers", "Box office", "Door", "Reports", "Cash-up", "Settlement", "Tax", "On-sale", "Live view", "Waiting rooms", "Ballots"];
  const settings = ["Settings", "Profile", "Staff", "API keys", "Halls"];
  const roles = [
    [await createKey("till", "cashier"), everyone, ["shows", "new-show", "shows/x/edit", "performances/x/manage", "tax", "staff", "waitingRooms", "nodes"]],
    [await createKey("blue", "admin", "blue"), [...managers, ...settings], ["nodes", "activity"]],
    [house.firstKey, [...managers, "Nodes", "Activity", ...settings], []],
  ];
  for (const [key, expected, forbidden] of roles) {
    const page = await openAs(house, "", key);
    const reached = [];
    async function visit(navigation, isTop) {
      for (const name of await navigation.getByRole("link").allTextContents()) {
        await follow(navigation, name);
        await navigation.locator("[aria-current]", { hasText: name }).waitFor();
        await page.locator("main h1").waitFor();
        await page.locator(".loading").first().waitFor({ state: "hidden" });
        reached.push(name);
        if (isTop) await visit(page.getByRole("navigation", { name: "Pages of this section" }), false);
      }
    }
    await visit(page.getByRole("navigation", { name: "Pages", exact: true }), true);
    assert.deepEqual(reached, expected);
    for (const address of forbidden) {
      await follow(page, "Today");
      await page.getByRole("heading", { name: "Today", level: 1 }).waitFor();
      await page.goto(`${house.url}/#/${address}`);
      await page.getByText("Your role cannot open this page.").waitFor();
    }
    assert.deepEqual(page.faults, []);
  }
});

test("a half-filled form outlasts a restart of the node and the end of the sign-in, and takes effect once", async () => {
  const key = await createKey("manager", "admin");
  const page = await openAs(house, "#/new-show", key);
  const countDates = async () => (await listDates()).filter(date => date.displayName === "Hamlet").length;
  await fill(page, { Title: "Hamlet", "Start time": evening(40) });
  await house.withoutNode(async () => {
    for (const category of categories) await page.getByLabel(`${category} price`, { exact: true }).fill("25");
    await press(page, "Create and put on sale");
    await page.getByRole("alert").getByText("The server does not answer.").first().waitFor();
  });
  await eventually("node", () => listDates().catch(() => null));
  await press(page, "Create and put on sale");
  await page.getByRole("button", { name: "Put on sale", exact: true }).waitFor();

  // As if the token had expired.
  await page.evaluate(() => sessionStorage.setItem("earlybird-token", "expired"));
  await press(page, "Put on sale");
  await page.getByText("The sign-in has ended").waitFor();
  assert.equal(await countDates(), 0);
  await enterKey(page, key);
  assert.equal(await page.getByLabel("Title").inputValue(), "Hamlet");
  await page.getByRole("button", { name: "Try again" }).dblclick();
  await page.waitForURL(/#\/shows\/hamlet$/);
  assert.equal(await countDates(), 1);
});

test("a promo code follows a run of 200 dates, and every page fits it in both languages", async () => {
  const { prices } = (await listDates())[0];
  const dates = await Promise.all(Array.from({ length: 200 }, async (_, days) => {
    const startTime = { seconds: BigInt(Math.floor(Date.now() / 3_600_000) * 3_600 + 7_200 + days * 86_400) };
    const performance = { displayName: "The Importance of Being Earnest", venue: "venues/theatre", startTime, prices, phases: [{ kind: 2, openTime: { seconds: 1_700_000_000n }, closeTime: startTime }] };
    return { performance: (await api.catalog.createPerformance({ performanceId: `earnest-${days}`, performance })).name };
  }));
  await api.shows.createShow({ showId: "earnest", show: { title: "The Importance of Being Earnest", dates } });
  const performances = dates.map(date => date.performance);
  const campaign = { displayName: "Long run", promoCode: "LONG", claimable: true, perMemberMax: 1, validDays: 1, discount: { case: "percentBasisPoints", value: 100 }, performances };
  await api.coupons.createCampaign({ campaignId: "long", campaign });
  const added = await api.admin.copyPerformance({ name: performances[199], startTime: { seconds: BigInt(Math.floor(Date.now() / 1000) + 300 * 86_400) } });
  await api.coupons.findPromoCode({ performance: added.name, memberId: "ann", promoCode: "LONG" });
  const order = await sell(dates[0].performance, 100, "김민준", "minjun@example.com");
  const addresses = [
    "", "shows", "new-show", "customers?text=minjun", `customers/${order.buyerId}`, order.name, "box-office", "door", "cash-up", "settlement", "tax", "on-sale", "waitingRooms", "ballots", "nodes", "activity",
    "settings", "halls", "new-hall", "staff", "keys", ...["", "/edit", "/settlement"].map(page => `shows/earnest${page}`),
    ...["", "/box-office", "/door", "/manage", "/edit", "/settlement"].map(page => dates[0].performance + page),
  ];
  for (const language of ["en", "ko"]) {
    const page = await openAs(house, `?language=${language}`);
    for (const address of addresses) {
      await page.goto(`${house.url}/?language=${language}#/${address}`);
      await page.evaluate(() => new Promise(requestAnimationFrame));
      await review(page, `all-${address.replace(order.buyerId, "one").replace(/\W+/g, "-") || "today"}-${language}`);
    }
    assert.deepEqual(page.faults, []);
    await page.context().close();
  }
});
