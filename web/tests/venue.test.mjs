// A theatre is run from the console alone, from an empty node to the end of the night.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { test } from "node:test";
import { openPage } from "./browser.mjs";
import { download, evening, fill, follow, openAs, openConsole, openEmptyNode, press, readCsv, waitForSignInPage } from "./console.mjs";
import { eventually, PROGRAMS } from "./house.mjs";
import { startShop } from "./sales.mjs";

const dateName = days => `performances/the-tempest-${evening(days).replace(/[-:]/g, "").replace("T", "-")}`;

async function inviteAndSignIn(house, admin, name, email, role) {
  await follow(admin, "Settings");
  await follow(admin, "Staff");
  await press(admin, "Invite a person");
  await fill(admin.getByRole("form", { name: "Invite a person" }), { Name: name, "E-mail address": email });
  await admin.getByLabel("Role").selectOption({ label: role });
  await press(admin, "Send invitation");
  await house.inbox.take(email, /box office account/);
  const page = await openConsole(house);
  await house.inbox.signIn(page, email);
  await page.getByRole("heading", { name: "Today" }).waitFor();
  return page;
}

async function createHall(page) {
  await follow(page, /^Add a hall/);
  await fill(page, { "Name of the hall": "Lantern <Theatre>", Block: "Stalls", Category: "Premium", Rows: "3", "Seats per row": "12" });
  await press(page, "Add a block");
  await fill(page, { Block: "Stalls", Category: "Standard", Rows: "5", "Seats per row": "12" });
  await page.getByRole("heading", { name: "96 places" }).waitFor();
  await press(page, "Create hall");
}

async function createShow(page) {
  const part = name => page.getByRole("group", { name, exact: true });
  await page.getByLabel("Title").fill("The Tempest");
  for (const days of [0, 20, 21]) {
    if (days) await press(page, "Add a date");
    await fill(page, { "Start time": evening(days) });
  }
  await page.getByLabel("Currency").selectOption("GBP");
  await fill(part("Prices"), { "Premium price": "30", "Standard price": "20.50", "Booking fee": "1", "Name of the tax": "VAT", "Tax included": "20" });
  await press(page, "Add a ticket type");
  await fill(part("Ticket types"), { "Ticket type": "Child", "Standard price": "10" });
  await page.locator("summary", { hasText: "Allotments" }).click();
  await press(page, "Add an allotment");
  await page.getByLabel("Release").selectOption("hours");
  await fill(part("Allotments"), { Allotment: "House seats", Seats: "Stalls C 5-8", "Release, in hours": "2" });
  await press(page, "Create and put on sale");
  await press(page, "Put on sale");
  await page.waitForURL(/#\/shows\/the-tempest$/);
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

/** Buys two Premium seats with the calls that the shop makes. */
async function buyThroughApi({ api }, days, buyerId) {
  await api.contacts.updateContact({ contact: { buyerId, name: buyerId, email: `${buyerId}@example.com` } });
  const { name, amountMinor } = await api.seating.holdSeats({ performance: dateName(days), buyerId, seats: [0, 1] });
  await api.orders.payHold({ hold: name, buyerId, amountMinor, paymentKey: `ctoken_sim.card.${randomUUID()}` });
}

async function chooseSeats(page, seats) {
  await page.getByLabel("Add seats by name").fill(seats);
  await press(page, "Add");
}

async function takeMoney(page, total, how) {
  await page.locator(".counter-total").getByText(total, { exact: true }).waitFor();
  await press(page, how);
  await page.getByRole("heading", { name: "New sale" }).waitFor();
}

test("a theatre is set up, sells, postpones, cancels, admits and cashes up without a terminal", async context => {
  const house = await openEmptyNode();
  let shop;
  context.after(async () => {
    await shop?.stop();
    await house.close();
  });
  const { url, inbox } = house;
  const first = await openAs(house);
  const manager = await inviteAndSignIn(house, first, "Manager", "manager@example.com", "Administrator");
  await first.context().close();

  await createHall(manager);
  await createShow(manager);
  const cashier = await inviteAndSignIn(house, manager, "=Cashier", "till@example.com", "Cashier");
  await follow(manager, "API keys");
  await press(manager, "New API key");
  await manager.getByLabel("Name (a-z").fill("shop");
  await press(manager, "Create key");
  const variables = { NODE: `http://${house.node.grpc}`, BROWSERS: `http://${house.node.browsers}`, PORT: house.shopPort, TOKEN: await manager.getByLabel("Copy this key").inputValue() };
  const [config, secret] = ["shop.toml", "secret"].map(name => join(house.folder, name));
  await writeFile(secret, "a secret of more than thirty-two bytes");
  await writeFile(config, `sign_in = "optional"\nsecret_file = "${secret}"`);
  shop = await startShop(join(PROGRAMS, "earlybird-shop"), ["--config", config, "--simulate-payments", "stripe"], variables);

  // The test's own ledger: [channel, days from today, tickets, pence]. Each ticket has a booking fee of £1.
  const ledger = [["Online", 0, 2, 6200], ["Online", 20, 2, 6200], ["Online", 21, 2, 6200]];
  await buyThroughApi(house, 0, "ann");
  const bob = await buyOnline(house, 20, "bob@example.com");
  await buyThroughApi(house, 21, "cat");

  await follow(cashier.locator("main"), /^Box office/);
  await chooseSeats(cashier, "Stalls E 1-2");
  await press(cashier, "Hold 2 seats");
  await cashier.getByLabel("Ticket type of Stalls E 2").selectOption("Child");
  await cashier.getByLabel("Name", { exact: true }).fill("Eve Müller");
  await takeMoney(cashier, "£32.50", "Paid in cash");
  await chooseSeats(cashier, "Stalls F 4-5");
  await press(cashier, "Hold 2 seats");
  await takeMoney(cashier, "£43", "Paid by card terminal");
  await cashier.goto(`${url}/#/${dateName(21)}`);
  await cashier.locator(`a[aria-current][href="#/${dateName(21)}/box-office"]`).waitFor();
  await chooseSeats(cashier, "Stalls B 1-2");
  await press(cashier, "Hold 2 seats");
  await takeMoney(cashier, "£62", "Paid in cash");
  ledger.push(["Cash", 0, 2, 3250], ["Card terminal", 0, 2, 4300], ["Cash", 21, 2, 6200]);

  await manager.goto(`${url}/#/${dateName(20)}/manage`);
  await press(manager, "Postpone");
  await fill(manager, { "New start": evening(80), Reason: "The lead is ill" });
  await press(manager, "Continue");
  await press(manager, "Postpone and tell buyers");
  assert.match((await inbox.take("bob@example.com", /New date/)).text, /The lead is ill/);
  await eventually("reason on the buyer's order", async () => (await bob.reload()) && bob.getByText(/The lead is ill/).count());
  await bob.context().close();
  await press(manager, "Copy to a new date");
  await fill(manager, { "Start time": evening(81) });
  await manager.getByLabel("Publish at once").check();
  await press(manager, "Create date");
  await press(manager, "Confirm");
  await follow(manager, /^Created/);
  await manager.locator(`a[href="#/${dateName(81)}/edit"]`).click();
  await fill(manager, { "Start time": evening(81).replace("19:", "14:") });
  await press(manager, "Review changes");
  await press(manager, "Save");
  await manager.getByRole("status").getByText(/^Saved/).waitFor();
  await manager.goto(`${url}/#/${dateName(81)}/box-office`);
  await manager.getByRole("listitem").filter({ hasText: /House seats.*12:30/ }).waitFor();

  await manager.goto(`${url}/#/${dateName(21)}/manage`);
  await press(manager, "Cancel performance");
  await press(manager, "Cancel and refund all orders");
  await manager.getByRole("link", { name: /hand back £62 in cash/ }).waitFor();
  await inbox.take("cat@example.com", /Cancelled/);
  await follow(cashier, "Today");
  await follow(cashier, /hand back £62 in cash/);
  await press(cashier, "Money handed back");
  await cashier.getByText("Hand back £62 in cash.").waitFor({ state: "detached" });
  const refunded = ledger.filter(([, days]) => days === 21);

  await follow(cashier, "Today");
  await cashier.getByRole("heading", { name: "Today" }).waitFor();
  await follow(cashier.locator("main"), /^Door/);
  await cashier.locator("main").getByRole("searchbox").fill("muller");
  await cashier.keyboard.press("Enter");
  for (const seat of [1, 2]) {
    await press(cashier, `Check in: Stalls E ${seat}`);
    await cashier.getByRole("button", { name: `Check out: Stalls E ${seat}` }).waitFor();
  }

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

  await manager.goto(`${url}/#/staff`);
  await press(manager, "Remove: =Cashier");
  await press(manager, "Remove account");
  await waitForSignInPage(cashier);
  assert.deepEqual([...manager.faults, ...cashier.faults], []);
});
