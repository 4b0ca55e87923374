// A theatre is run from the console alone, from an empty node to the end of the night. With SCREENSHOTS, that folder gets a picture of each page.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { Earlybird } from "@earlybird/sdk";
import Papa from "papaparse";
import { openBrowser, openPage } from "./browser.mjs";
import { checkPage, eventually, findFreePort, PLANS, PROGRAMS } from "./house.mjs";
import { openInbox } from "./inbox.mjs";
import { payThroughStripe, start, startShop } from "./sales.mjs";

const DAY_MS = 86_400_000;
const localTime = (ms, timeZone) => new Date(ms).toLocaleString("sv", { timeZone });
/** A zone in which it is daytime, so that no day ends during the test and tonight's performance is still to come. */
const ZONE = ["Europe/London", "Asia/Seoul", "America/Chicago", "Asia/Dubai", "Pacific/Honolulu"].find(zone => /^(0[6-9]|1[0-5])$/.test(localTime(Date.now(), zone).slice(11, 13)));
const evening = days => `${localTime(Date.now() + days * DAY_MS, ZONE).slice(0, 10)}T19:30`;
const dateName = days => `performances/the-tempest-${evening(days).replace(/[-:]/g, "").replace("T", "-")}`;

const opened = [];
after(async () => {
  for (const close of opened.reverse()) await close();
});

async function openEmptyNode() {
  const folder = await mkdtemp(join(tmpdir(), "earlybird-venue-"));
  const [inbox, shopPort, store] = [await openInbox(), await findFreePort(), `sqlite://${folder}/earlybird.db`];
  const shopUrl = `http://127.0.0.1:${shopPort}`;
  const provider = await start(join(PROGRAMS, "stripe-sim"), ["--listen", "127.0.0.1:0"], join(folder, "provider.json"), { RUST_LOG: "error" });
  opened.push(() => rm(folder, { recursive: true }), inbox.close, provider.stop);
  const firstKey = execFileSync(join(PROGRAMS, "earlybird"), ["keys", "create", "first", "--role", "admin", "--store", store], { encoding: "utf8", stdio: "pipe" }).trim();
  const node = await start(join(PROGRAMS, "earlybird"), ["serve", "--grpc-listen", "127.0.0.1:0", "--http-listen", "127.0.0.1:0", "--store", store], join(folder, "node.json"), {
    EARLYBIRD_LOG__LEVEL: "error", EARLYBIRD_AUTH__ENABLED: "true", EARLYBIRD_CONSOLE__LISTEN: "127.0.0.1:0",
    EARLYBIRD_BROWSERS__LISTEN: "127.0.0.1:0", EARLYBIRD_BROWSERS__ORIGINS: JSON.stringify([shopUrl]), ...payThroughStripe(provider), ...inbox.nodeSettings(shopUrl),
  });
  const browser = await openBrowser();
  opened.push(node.stop, () => browser.close());
  return { folder, inbox, node, firstKey, browser, shopPort, shopUrl, url: `http://${node.console}` };
}

const press = (page, name) => page.getByRole("button", { name, exact: typeof name === "string" }).click();
const follow = (page, name) => page.getByRole("link", { name, exact: typeof name === "string" }).first().click();
async function fill(scope, values) {
  for (const [label, value] of Object.entries(values)) await scope.getByLabel(label).last().fill(value);
}

async function download(page, button) {
  const [file] = await Promise.all([page.waitForEvent("download"), press(page, button)]);
  return file;
}
const readCsv = async file => Papa.parse(await readFile(await file.path(), "utf8")).data;

/** Checks a page on a laptop and on a phone: nothing is wider than the window, and no table hides a column. */
async function review(page, name) {
  for (const width of [390, 1280]) {
    await page.setViewportSize({ width, height: 800 });
    const findWide = () => [document.documentElement, ...document.querySelectorAll(".scroll, :has(> table)")].filter(part => part.scrollWidth > part.clientWidth + 1).map(part => part.outerHTML.slice(0, 200));
    await eventually(`fit of ${name} at ${width}`, async () => !(await page.evaluate(findWide)).length).catch(async () => assert.deepEqual(await page.evaluate(findWide), [], `${name} at ${width}`));
    if (process.env.SCREENSHOTS) await page.screenshot({ path: join(process.env.SCREENSHOTS, `${name}-${width}.png`), fullPage: true });
  }
  if (!name.endsWith("-ko")) await checkPage(page, name);
}

async function openConsole({ browser, url }) {
  const page = await openPage(browser, url, { timezoneId: ZONE });
  page.on("response", response => response.headers()["grpc-status"] === "7" && page.faults.push(`denied: ${response.url()}`));
  return page;
}

async function inviteAndSignIn(house, admin, name, email, role, organiser = "") {
  await follow(admin, "Staff");
  await press(admin, "Invite a person");
  await fill(admin.locator("form"), { Name: name, "E-mail address": email });
  await admin.getByLabel("Role").selectOption({ label: role });
  await admin.getByLabel("Only for this organiser").fill(organiser);
  await press(admin, "Send invitation");
  assert.ok((await house.inbox.take(email, /box office account/)).text.includes(house.url));
  const page = await openConsole(house);
  await house.inbox.signIn(page, email);
  await page.getByRole("heading", { name: "Today" }).waitFor();
  return page;
}

async function createHall(page) {
  await follow(page, "Performances");
  await follow(page, "New show");
  await page.getByRole("combobox", { name: "Seats" }).selectOption("file");
  await page.getByLabel("File").setInputFiles(join(PLANS, "theatre.json"));
  await page.getByRole("heading", { name: "400 places" }).waitFor();
  await page.getByLabel("File").setInputFiles({ name: "hall.csv", mimeType: "text/csv", buffer: Buffer.from("row;seat;colour\nA;1;red\nA;2;red\n") });
  await page.getByRole("list", { name: "Warnings" }).getByText(/colour/).waitFor();
  await page.getByLabel("File").setInputFiles({ name: "hall.csv", mimeType: "text/csv", buffer: Buffer.from("row,seat\nA,1\nB,\n") });
  await page.locator(".facts .danger").getByText(/line 3/).waitFor();

  await page.getByRole("combobox", { name: "Seats" }).selectOption("blocks");
  await fill(page, { "Name of the hall": "Lantern <Theatre>" });
  for (const [index, values] of [["Stalls", "Premium", "3", "12"], ["Stalls", "Standard", "5", "12"]].entries()) {
    if (index) await press(page, "Add a block");
    for (const [at, value] of values.entries()) await page.locator("[data-rows=blocks] .row").last().locator("input").nth(at).fill(value);
  }
  await page.getByRole("heading", { name: "96 places" }).waitFor();
  await review(page, "new-hall");
  await press(page, "Create hall");
}

async function createShow(house, page) {
  const part = name => page.getByRole("group", { name, exact: true });
  await page.getByLabel("Title").fill("The Tempest");
  for (const days of [0, 20, 21]) {
    if (days) await press(page, "Add a date");
    await fill(page, { "Start time": evening(days) });
  }
  await page.getByLabel("Refunds by buyers").selectOption("standard");
  await page.getByLabel("Currency").selectOption("GBP");
  await fill(part("Prices"), { "Premium price": "30", "Standard price": "20,500", "Booking fee": "1", "Name of the tax": "VAT", "Tax included": "20" });
  await press(page, "Add a ticket type");
  await fill(part("Ticket types"), { "Ticket type": "Child", "Standard price": "10" });
  await press(page, "Add an allotment");
  await fill(part("Allotments"), { Allotment: "House seats", Seats: "Stalls C 5-8", "Release, in hours": "2", "Access code": "FRIENDS" });
  await press(page, "Add a promo code");
  await fill(part("Promo codes"), { "Promo code": "STORM10", "Percent off": "10" });
  await press(page, "Create show");
  const mistyped = part("Prices").getByLabel("Standard price");
  assert.match(await mistyped.evaluate(input => input.validationMessage), /an amount in GBP/);
  await mistyped.fill("20.50");
  await review(page, "new-show");
  await press(page, "Create show");
  await page.getByText("The show is created, with 3 dates.").waitFor();
  const saleFile = join(house.folder, "tempest.toml");
  await (await download(page, "Download as a sale file")).saveAs(saleFile);
  // Only a check: the file describes exactly what the console has created.
  await writeFile(join(house.folder, "key"), house.firstKey);
  const flags = ["--endpoint", `http://${house.node.grpc}`, "--token-file", join(house.folder, "key")];
  const plan = execFileSync(join(PROGRAMS, "earlybirdctl"), [...flags, "apply", "--dry-run", saleFile], { encoding: "utf8", stdio: "pipe" });
  assert.equal(plan, "everything is as the file says\n");
}

async function buyOnline({ browser, shopUrl, inbox }, days, email) {
  const page = await openPage(browser, `${shopUrl}/${dateName(days)}`);
  await press(page, "Find the best 2 seats");
  await press(page, /^Pay £/);
  await page.waitForURL(/\/pay\//);
  await page.getByLabel("Name", { exact: true }).fill(email.split("@")[0]);
  await page.getByLabel("E-mail").fill(email);
  await press(page, /^Pay £/);
  await page.getByRole("heading", { name: "Booking confirmed" }).waitFor();
  await inbox.take(email, /Your booking/);
  return page;
}

async function chooseSeats(page, seats) {
  await page.getByLabel("Add seats by name").fill(seats);
  await press(page, "Add");
}

async function takeMoney(page, total, how) {
  await page.locator(".total").getByText(total, { exact: true }).waitFor();
  await press(page, how);
  await press(page, "Next customer");
}

test("a theatre is set up, sells, postpones, cancels, admits and cashes up without a terminal", async () => {
  const house = await openEmptyNode();
  const { url, inbox } = house;
  const first = await openConsole(house);
  await first.getByLabel("Access token").fill("ebk_wrong");
  await press(first, "Sign in");
  await first.getByText(/the key is not valid/).waitFor();
  await review(first, "sign-in");
  await first.getByLabel("Access token").fill(house.firstKey);
  await press(first, "Sign in");
  const manager = await inviteAndSignIn(house, first, "Manager", "manager@example.com", "Administrator");
  await first.context().close();

  await createHall(manager);
  await createShow(house, manager);
  await follow(manager, "All performances");
  const cashier = await inviteAndSignIn(house, manager, "=Cashier", "till@example.com", "Cashier");
  await press(manager, "New API key");
  await manager.getByLabel("Name (a-z").fill("shop");
  await press(manager, "Create key");
  const variables = { NODE: `http://${house.node.grpc}`, BROWSERS: `http://${house.node.browsers}`, PORT: house.shopPort, TOKEN: await manager.getByLabel("Copy this key").inputValue() };
  await review(manager, "staff");
  const [config, secret] = ["shop.toml", "secret"].map(name => join(house.folder, name));
  await writeFile(secret, "a secret of more than thirty-two bytes");
  await writeFile(config, `sign_in = "optional"\nsecret_file = "${secret}"`);
  const shop = await startShop(join(PROGRAMS, "earlybird-shop"), ["--config", config, "--simulate-payments", "stripe"], variables);
  opened.push(() => shop.stop());

  // The test's own ledger: [channel, days from today, tickets, pence]. Each ticket has a booking fee of £1.
  const ledger = [["Online", 0, 2, 6200], ["Online", 20, 2, 6200], ["Online", 21, 2, 6200]];
  await (await buyOnline(house, 0, "ann@example.com")).context().close();
  const bob = await buyOnline(house, 20, "bob@example.com");
  await (await buyOnline(house, 21, "cat@example.com")).context().close();

  assert.deepEqual(await cashier.getByRole("navigation").getByRole("link").allTextContents(), ["Performances", "Cash-up"]);
  await follow(cashier, "Box office");
  await chooseSeats(cashier, "Stalls E 1-2");
  await press(cashier, "Hold 2 seats");
  await cashier.getByLabel("Ticket type of Stalls E 2").selectOption("Child");
  await fill(cashier.locator(".counter"), { Name: "Dee" });
  await takeMoney(cashier, "£32.50", "Paid in cash");
  ledger.push(["Cash", 0, 2, 3250]);

  await chooseSeats(cashier, "Stalls F 4-5");
  await press(cashier, "Reserve by phone");
  await fill(cashier.locator(".counter"), { Name: "Eve Müller", Phone: "020 7946 0000" });
  await press(cashier, "Reserve seats");
  await press(cashier, "Next customer");
  await cashier.reload();
  await cashier.getByLabel("Name or phone number").fill("79460");
  await cashier.getByRole("button", { name: "Take payment: Eve Müller" }).waitFor();
  await review(cashier, "box-office");
  await press(cashier, "Take payment: Eve Müller");
  await takeMoney(cashier, "£43", "Paid by card terminal");
  ledger.push(["Card terminal", 0, 2, 4300]);
  await cashier.getByRole("searchbox", { name: /Search by name/ }).fill("muller");
  await cashier.keyboard.press("Enter");
  await cashier.getByRole("button", { name: "Exchange seats" }).waitFor();
  assert.equal(await cashier.getByRole("button", { name: /Refund|history|Complimentary|Release House/ }).count(), 0);
  await press(cashier, "Exchange seats");
  await chooseSeats(cashier, "Stalls F 5-6");
  await press(cashier, "Exchange 2 seats");
  await cashier.locator(".lines").getByText("Stalls F 6").waitFor();
  await press(cashier, "Orders");
  await cashier.getByRole("cell", { name: "Eve Müller" }).waitFor();
  await review(cashier, "orders");

  await cashier.goto(`${url}/#/${dateName(21)}`);
  await cashier.getByRole("heading", { name: "New sale" }).waitFor();
  await chooseSeats(cashier, "Stalls B 1-2");
  await press(cashier, "Hold 2 seats");
  await takeMoney(cashier, "£62", "Paid in cash");
  ledger.push(["Cash", 21, 2, 6200]);

  await manager.goto(`${url}/#/${dateName(20)}`);
  await manager.locator(".places div", { hasText: "In allotments" }).getByText("4").waitFor();
  await manager.locator(".places div", { hasText: "Blocked" }).getByText("0").waitFor();
  await press(manager, "Postpone");
  await fill(manager, { "New start": evening(80), Reason: "The lead is ill" });
  await review(manager, "performance");
  await press(manager, "Postpone and tell buyers");
  await manager.getByText(/^Moved to/).waitFor();
  assert.match((await inbox.take("bob@example.com", /New date/)).text, /The lead is ill/);
  await eventually("reason on the buyer's order", async () => (await bob.reload()) && bob.getByText(/The lead is ill/).count());
  await press(manager, "Copy to a new date");
  await manager.getByText(/joins The Tempest/).waitFor();
  await fill(manager, { "Start time": evening(81) });
  await press(manager, "Create date");
  await follow(manager, /^Created/);
  await manager.waitForURL(url => url.hash.endsWith(dateName(81)));
  await press(manager, "Edit performance");
  await fill(manager, { "Start time": evening(81).replace("19:", "14:") });
  await press(manager, /^Save/);
  await manager.getByText(/14:30/).first().waitFor();
  await follow(manager, "Box office");
  await manager.getByRole("row", { name: /House seats.*12:30/ }).waitFor();
  await new Earlybird(variables.NODE, { token: variables.TOKEN }).coupons.findPromoCode({ performance: dateName(81), memberId: "ann", promoCode: "STORM10" });

  await manager.goto(`${url}/#/${dateName(21)}`);
  await press(manager, "Cancel performance");
  await press(manager, "Cancel and refund all orders");
  await manager.getByRole("link", { name: "Order 2: hand back £62 in cash" }).waitFor();
  assert.doesNotMatch(await manager.locator(".band").innerText(), /SettleRefund|definite/);
  await review(manager, "cancelled");
  await inbox.take("cat@example.com", /Cancelled/);
  await follow(manager, "All performances");
  await manager.getByRole("link", { name: "Order 2: hand back £62 in cash" }).waitFor();
  await review(manager, "today");
  await follow(cashier, "All performances");
  await follow(cashier, "Order 2: hand back £62 in cash");
  await cashier.getByRole("button", { name: "Money handed back" }).waitFor();
  assert.equal(await cashier.getByRole("button", { name: "Cancel refund" }).count(), 0);
  assert.equal(await cashier.getByRole("heading", { name: "New sale" }).count(), 0);
  await press(cashier, "Money handed back");
  await cashier.getByText(/£62, refunded/).waitFor();
  const refunded = ledger.filter(([, days]) => days === 21);

  await follow(cashier, "All performances");
  await follow(cashier, "Door");
  await cashier.getByRole("searchbox").fill("muller");
  await cashier.keyboard.press("Enter");
  for (const seat of [5, 6]) await press(cashier, `Check in: Stalls F ${seat}`);
  await cashier.locator(".counts").getByText("Inside 2").waitFor();
  await review(cashier, "door");

  const add = (entries, column) => entries.reduce((sum, entry) => sum + entry[column], 0);
  const pounds = pence => (pence / 100).toFixed(2);
  const expectTakings = (name, isCounted) => {
    const [sold, back] = [ledger.filter(isCounted), refunded.filter(isCounted)];
    return [name, String(add(sold, 2)), String(add(back, 2)), pounds(add(sold, 3)), pounds(add(back, 3)), pounds(add(sold, 3) - add(back, 3)), "GBP"];
  };
  for (const [page, channels] of [[cashier, ["Cash", "Card terminal"]], [manager, ["Online", "Cash", "Card terminal"]]]) {
    await page.goto(`${url}/#/cash-up`);
    const rows = await readCsv(await download(page, "Download CSV"));
    for (const channel of channels) assert.deepEqual(rows.find(([name]) => name === channel), expectTakings(channel, ([each]) => each === channel));
    assert.deepEqual(rows.find(([name]) => name === "Total"), expectTakings("Total", ([each]) => channels.includes(each)));
    assert.ok(rows.some(([, name, channel]) => name === "'=Cashier" && channel === "Cash"));
  }
  await review(manager, "cash-up");

  await manager.goto(`${url}/#/${dateName(0)}/settlement`);
  await follow(manager, "All dates of the show");
  await manager.getByRole("cell", { name: /Cancelled/ }).waitFor();
  const [seats, money] = (await readCsv(await download(manager, "Download CSV"))).filter(([name]) => name === "Total");
  const [, sold, returned, , back, net] = expectTakings("", () => true);
  assert.deepEqual(seats.slice(1, 5), [String(4 * 96), String(sold - returned), "0", "2"]);
  assert.deepEqual([money[3], money[4], money[6], money[8], money[10]], [sold, returned, pounds(sold * 100), back, net]);
  await manager.getByRole("row", { name: `VAT (20%) £${net}` }).waitFor();
  const orders = (await readCsv(await download(manager, "Download orders"))).slice(1, -1);
  assert.deepEqual(orders.map(row => row[10]).sort(), ledger.map(([, , , pence]) => pounds(pence)).sort());
  await review(manager, "settlement");
  if (process.env.SCREENSHOTS) await manager.pdf({ path: join(process.env.SCREENSHOTS, "settlement.pdf"), format: "A4", margin: { left: "1cm", right: "1cm" } });

  const pages = {
    today: ["", ".forecast"], "cash-up": ["cash-up", "tfoot"], staff: ["staff", "td"], activity: ["activity", "td"], nodes: ["nodes", "td"], "new-hall": ["new-hall", ".facts p"], "new-show": ["new-show", "legend"],
    performance: [dateName(0), ".places"], "box-office": [`${dateName(0)}/box-office`, ".takings"], door: [`${dateName(0)}/door`, ".scans li"], settlement: ["shows/the-tempest/settlement", "tfoot"],
  };
  for (const [name, [route, ready]] of Object.entries(pages)) {
    await manager.goto(`${url}/?language=ko#/${route}`);
    await manager.locator(ready).first().waitFor();
    await review(manager, `${name}-ko`);
  }

  await manager.goto(`${url}/#/staff`);
  await press(manager, "Remove: =Cashier");
  await press(manager, "Remove account");
  await manager.getByRole("cell", { name: "till@example.com" }).waitFor({ state: "detached" });
  await follow(cashier, "Performances");
  await cashier.getByText(/The sign-in has ended/).waitFor();
  await press(manager, "Sign out");
  await manager.getByRole("button", { name: "Send me a code" }).waitFor();
  assert.deepEqual([...manager.faults, ...cashier.faults], []);
});

test("an organiser's manager sets up a standing concert with a presale, and meets no page or call that is forbidden", async () => {
  const house = await openEmptyNode();
  const first = await openConsole(house);
  await first.getByLabel("Access token").fill(house.firstKey);
  await press(first, "Sign in");
  const page = await inviteAndSignIn(house, first, "Blue", "blue@example.com", "Administrator", "blue");
  assert.deepEqual(await page.getByRole("navigation").getByRole("link").allTextContents(), ["Performances", "Cash-up", "Staff", "Waiting rooms", "Ballots"]);
  await follow(page, "New show");
  await press(page, "Remove this line");
  await press(page, "Add a standing area");
  await fill(page, { "Name of the hall": "파랑 홀", Block: "플로어", Category: "스탠딩", Capacity: "300" });
  await page.getByRole("heading", { name: "300 places" }).waitFor();
  await press(page, "Create hall");

  await page.getByLabel("Currency").selectOption("KRW");
  await page.getByLabel("Refunds by buyers").selectOption("usual");
  await fill(page, { Title: "첫 빛", "Start time": evening(30), "Presale opens": evening(5), "Access code for the presale": "FAN-2027", "스탠딩 price": "9900" });
  await page.getByLabel(/^Sale opens/).fill(evening(10));
  await press(page, "Add an allotment");
  const allotments = page.getByRole("group", { name: "Allotments" });
  await fill(allotments, { Allotment: "관계자", Seats: "플로어 1-10", "Access code": "fan 2027" });
  await press(page, "Create show");
  await page.getByRole("alert").getByText(/already|exists/).waitFor();
  const api = new Earlybird(`http://${house.node.grpc}`, { token: house.firstKey });
  assert.deepEqual((await api.catalog.listPerformances({})).performances, []);
  await fill(page, { "스탠딩 price": "99000" });
  await fill(allotments, { "Access code": "CREW" });
  await press(page, "Create show");
  await page.getByText("The show is created, with 1 date.").waitFor();
  assert.deepEqual((await api.catalog.listPerformances({})).performances.map(date => [date.draft, date.prices[0].amountMinor]), [[false, 99_000n]]);

  await follow(page, "All performances");
  await follow(page, /첫 빛.*On sale from/);
  await page.locator(".places div", { hasText: "In allotments" }).getByText("10").waitFor();
  await press(page, "Copy to a new date");
  await fill(page, { "Start time": evening(31) });
  await press(page, "Create date");
  await page.getByRole("link", { name: /^Created/ }).waitFor();
  await press(page, "Cancel performance");
  await press(page, "Cancel and refund all orders");
  await page.locator(".band").getByText(/^Completed/).waitFor();
  await follow(page, "Settlement");
  await follow(page, "All dates of the show");
  await page.getByRole("row", { name: /^Total 600/ }).waitFor();
  await page.goto(`${house.url}/#/nodes`);
  await page.getByText("Your role cannot open this page.").waitFor();
  assert.deepEqual(page.faults, []);
});

test("a removal cannot be confirmed until the account's keys are read, and then takes effect", async () => {
  const house = await openEmptyNode();
  const page = await openConsole(house);
  await page.getByLabel("Access token").fill(house.firstKey);
  await press(page, "Sign in");
  await (await inviteAndSignIn(house, page, "Cashier", "till@example.com", "Cashier")).context().close();
  await page.getByRole("cell", { name: "till@example.com" }).waitFor();
  const reads = [];
  await page.route("**/ListStaff", route => reads.push(route), { times: 1 });
  await press(page, "Remove: Cashier");
  await eventually("read of the accounts", () => reads.length);
  assert.ok(await page.getByRole("button", { name: "Remove account" }).isDisabled());
  await reads[0].continue();
  await press(page, "Remove account");
  await page.getByRole("cell", { name: "till@example.com" }).waitFor({ state: "detached" });
});

test("a long title and its revival get ids that fit and are free, and the first page reaches back to any year", async () => {
  const house = await openEmptyNode();
  const [page, api] = [await openConsole(house), new Earlybird(`http://${house.node.grpc}`, { token: house.firstKey })];
  await page.getByLabel("Access token").fill(house.firstKey);
  await press(page, "Sign in");
  await page.getByRole("link", { name: "New show" }).waitFor();
  await api.catalog.updateSeller({ seller: { currencyCode: "EUR", taxRate: { name: "VAT", basisPoints: 712, basisPointTenths: 5 } }, updateMask: { paths: ["currency_code", "tax_rate"] } });
  const createShow = async (days, code) => {
    await fill(page, { Title: "The Importance of Being Earnest", "Start time": evening(days), "Presale opens": evening(5), "Access code for the presale": code, "Floor price": "12,50" });
    await page.getByLabel(/^Sale opens/).fill(evening(10));
    assert.equal(await page.locator("[name=tax]").inputValue(), "7.125");
    await page.locator("[name=tax]").fill("8,875");
    await press(page, "Create show");
  };
  for (const days of [30, 300]) {
    await page.goto(`${house.url}/#/new-hall`);
    await page.getByLabel("Name of the hall").fill("Studio");
    await press(page, "Remove this line");
    await press(page, "Add a standing area");
    await fill(page, { Block: "Floor", Category: "Floor", Capacity: "30" });
    await page.getByRole("heading", { name: "30 places" }).waitFor();
    await press(page, "Create hall");
    await createShow(days, `FAN-${days}`);
    await page.getByText("The show is created, with 1 date.").waitFor();
  }
  await page.reload();
  await createShow(300, "TWICE");
  await page.getByRole("alert").getByText(/already|exists/).waitFor();
  const { performances } = await api.catalog.listPerformances({});
  assert.deepEqual(performances.map(({ venue, prices, taxRates: [rate] }) => [venue, prices[0].amountMinor, rate.basisPoints, rate.basisPointTenths]).sort(),
    [["venues/studio", 1250n, 887, 5], ["venues/studio-2", 1250n, 887, 5]]);
  assert.notDeepEqual(performances[0].phases[0].grades, performances[1].phases[0].grades);

  for (const [index, days] of [3, 3, 3, 3, 3, 3, 3000].entries()) {
    const startTime = { seconds: BigInt(Math.floor((Date.now() - days * DAY_MS) / 1000)) };
    const terms = { venue: "venues/studio", currencyCode: "EUR", prices: performances[0].prices, phases: [{ kind: 2, openTime: { seconds: 1n }, closeTime: startTime }] };
    await api.catalog.createPerformance({ performanceId: `past-${index}`, performance: { ...terms, displayName: `Before ${days}`, startTime } });
  }
  await page.goto(`${house.url}/#/`);
  for (const reach of [() => page.getByRole("searchbox").fill("3000"), () => page.locator("[data-more]").click()]) {
    await page.reload();
    await page.getByText("Before 3").first().waitFor();
    await reach();
    await page.getByText("Before 3000").waitFor();
  }
});
