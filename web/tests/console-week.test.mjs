// A venue's ordinary week in the console: its tasks within their steps, the pages of each role, and a form that outlasts faults.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { after, afterEach, before, test } from "node:test";
import {
  enterKey, evening, fill, follow, goTo, IDLE, openAs, openEmptyNode, press, resetPage, review, ZONE,
} from "./console.mjs";
import { eventually, PLANS } from "./house.mjs";
import { chooseSize } from "./sizes.mjs";

const CASH = 1;
let house;
let api;
let categories;
let page;

before(async () => {
  house = await openEmptyNode();
  api = house.api;
  await api.catalog.updateSeller({ seller: { currencyCode: "GBP", timeZone: ZONE, taxRate: { name: "VAT", basisPoints: 2_000 } }, updateMask: { paths: ["currency_code", "time_zone", "tax_rate"] } });
  ({ categories } = await api.catalog.importVenue({ venueId: "theatre", seatingPlan: await readFile(join(PLANS, "theatre.json")) }));
  page = await openAs(house, IDLE);
});
afterEach(() => resetPage(page));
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
  // A step is a press or a field.
  const link = name => () => follow(page, name);
  const button = name => () => press(page, name);
  const field = (label, value) => () => page.getByLabel(label).filter({ visible: true }).first().fill(value);
  async function doTask(name, stepsMax, steps) {
    await goTo(page, "#/");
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

  await doTask("add a promo code later", 7, [
    ...openShow, button("Add a promo code"), () => page.locator("[name=code]").fill("STORM10"),
    field("Percent off", "10"), button("Add code"), button("Confirm"),
  ]);
  await page.getByText("The code is added.").waitFor();
  for (const { name } of dates) await api.coupons.findPromoCode({ performance: name, memberId: "ann", promoCode: "STORM10" });

  const read = page.waitForRequest(request => request.url().endsWith("/GetCashUp") && request.postDataBuffer().includes(lastMonth()));
  await doTask("last month's tax", 3, [link("Reports"), link("Tax")]);
  await read;
  await page.getByText("Nothing was sold.").waitFor();
});

function lastMonth() {
  const [year, month] = evening(0).split("-").map(Number);
  return new Date(Date.UTC(year, month - 2)).toISOString().slice(0, 10);
}

test("each role reaches its own pages without a forbidden call, and no other", async () => {
  const sectionsOf = page => page.getByRole("navigation", { name: "Pages", exact: true });
  const tabsOf = page => page.getByRole("navigation", { name: "Pages of this section" });
  const everyone = ["Today", "Customers", "Box office", "Door", "Reports"];
  const onSale = ["Live view", "Waiting rooms", "Ballots"];
  const managers = [
    "Today", "Shows", "Customers", "Box office", "Door", "Reports", "Cash-up", "Sales", "Settlement", "Tax",
    "On-sale", ...onSale, "Settings", "Profile", "Staff", "API keys", "Halls",
  ];
  const ofManagers = ["shows", "new-show", "shows/x/edit", "performances/x/manage", "tax", "staff", "waitingRooms"];
  const roles = [
    [await createKey("till", "cashier"), everyone, [...ofManagers, "nodes"]],
    [await createKey("blue", "admin", "blue"), managers, ["nodes", "activity"]],
  ];
  for (const [key, expected, forbidden] of roles) {
    const own = await openAs(house, "", key);
    const reached = [];
    async function visit(navigation, isTop) {
      for (const [index, name] of (await navigation.getByRole("link").allTextContents()).entries()) {
        // The first page is open already.
        if (index) await follow(navigation, name);
        await navigation.locator("[aria-current]", { hasText: name }).waitFor();
        await own.locator("main:has(h1):not(:has(.loading))").waitFor();
        reached.push(name);
        if (isTop) await visit(tabsOf(own), false);
      }
    }
    await visit(sectionsOf(own), true);
    assert.deepEqual(reached, expected);
    for (const address of forbidden) {
      await goTo(own, `#/${address}`);
      await own.getByText("Your role cannot open this page.").waitFor();
    }
    assert.deepEqual(own.faults, []);
    await own.context().close();
  }

  await goTo(page, "#/on-sale");
  assert.deepEqual(await tabsOf(page).getByRole("link").allTextContents(), [...onSale, "Nodes", "Activity"]);
});

test("a half-filled form outlasts a restart of the node and the end of the sign-in, and takes effect once", async () => {
  await goTo(page, "#/new-show");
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
  await enterKey(page, house.firstKey);
  assert.equal(await page.getByLabel("Title").inputValue(), "Hamlet");
  await page.getByRole("button", { name: "Try again" }).dblclick();
  await page.waitForURL(/#\/shows\/hamlet$/);
  assert.equal(await countDates(), 1);
  // The browser reports each call to the stopped node.
  page.faults = page.faults.filter(fault => !fault.includes("net::ERR_"));
});

test("a promo code follows a run to its added date, and every page fits the run in both languages", async () => {
  const { prices } = (await listDates())[0];
  const dates = await Promise.all(Array.from({ length: chooseSize(2, 200) }, async (_, days) => {
    const startTime = { seconds: BigInt(Math.floor(Date.now() / 3_600_000) * 3_600 + 7_200 + days * 86_400) };
    const performance = { displayName: "The Importance of Being Earnest", venue: "venues/theatre", startTime, prices, phases: [{ kind: 2, openTime: { seconds: 1_700_000_000n }, closeTime: startTime }] };
    return { performance: (await api.catalog.createPerformance({ performanceId: `earnest-${days}`, performance })).name };
  }));
  await api.shows.createShow({ showId: "earnest", show: { title: "The Importance of Being Earnest", dates } });
  const performances = dates.map(date => date.performance);
  const campaign = { displayName: "Long run", promoCode: "LONG", claimable: true, perMemberMax: 1, validDays: 1, discount: { case: "percentBasisPoints", value: 100 }, performances };
  await api.coupons.createCampaign({ campaignId: "long", campaign });
  const startTime = { seconds: BigInt(Math.floor(Date.now() / 1000) + 300 * 86_400) };
  const added = await api.admin.copyPerformance({ name: performances.at(-1), startTime });
  await api.coupons.findPromoCode({ performance: added.name, memberId: "ann", promoCode: "LONG" });
  const order = await sell(dates[0].performance, 100, "김민준", "minjun@example.com");
  await api.waitingRooms.createWaitingRoom({ name: "waitingRooms/rush", waitingRoom: { displayName: "Rush" } });
  const addresses = [
    "", "shows", "new-show", "customers?text=minjun", `customers/${order.buyerId}`, order.name, "box-office", "door",
    "cash-up", "sales", "settlement", "tax", "on-sale", "waitingRooms", "ballots", "nodes", "activity",
    "settings", "halls", "new-hall", "staff", "keys", ...["", "/edit", "/settlement"].map(page => `shows/earnest${page}`),
    ...["", "/box-office", "/door", "/manage", "/edit", "/settlement"].map(page => dates[0].performance + page),
    "waitingRooms/rush",
  ];
  // Korean changes only the lengths of texts, which matter on a phone.
  for (const [language, widths] of [["en", [390, 1280]], ["ko", [390]]]) {
    if (language === "ko") await page.goto(`${house.url}/?language=ko${IDLE}`);
    await page.locator("header.top").waitFor();
    for (const address of addresses) {
      await goTo(page, `#/${address}`);
      const name = address.replace(order.buyerId, "one").replace(/\W+/g, "-") || "today";
      await review(page, `all-${name}-${language}`, widths);
    }
  }
});
