// Buyers of the shop transfer a ticket, wait as a pair, and resell a pair.

import assert from "node:assert/strict";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { checkPage, eventually, openShopHouse } from "./house.mjs";
import { openInbox } from "./inbox.mjs";
import { findMap, page, PHONE, press, shows, visit } from "./seat-map.mjs";

const performance = "performances/late-set";

let folder;
let house;
let inbox;

before(async () => {
  [folder, inbox] = [await mkdtemp(join(tmpdir(), "earlybird-venue-")), await openInbox()];
  await writeFile(join(folder, "secret"), "s".repeat(32));
  house = await openShopHouse({ config: `cache_ms = 0\nsign_in = "optional"\nsecret_file = "${folder}/secret"`, nodeSettings: inbox.nodeSettings });
  const terms = { name: performance, transferPolicy: {}, resalePolicy: { feeBasisPoints: 500 } };
  await house.api.admin.updatePerformance({ performance: terms, updateMask: { paths: ["transfer_policy", "resale_policy", "return_policy"] } });
});
after(async () => {
  inbox?.close();
  await house?.close();
  await rm(folder, { recursive: true });
});

const click = name => page.getByRole("button", { name }).click();
const follow = name => page.getByRole("link", { name }).click();
const listCodes = async buyerId => (await house.api.tickets.listTickets({ parent: performance, buyerId })).tickets.map(ticket => ticket.code);
const findBuyer = async () => (await (await page.request.get(`${house.url}/session/${performance}`)).json()).buyer;

async function reads(name) {
  await page.getByRole("heading", { name }).waitFor();
  await checkPage(page);
}

async function giveContact(email) {
  await page.getByLabel("Name", { exact: true }).fill(email.split("@")[0]);
  await page.getByLabel("E-mail for the tickets").fill(email);
}

/** Buys seats in a new browser, and returns a function that comes back to the order's page. */
async function buy(email, seats) {
  await visit(house.url, PHONE);
  const buyerId = await findBuyer();
  await page.goto(`${house.url}/pay/${(await house.api.seating.holdSeats({ performance, buyerId, seats })).name}`);
  await giveContact(email);
  await click(/^Pay ₩/);
  await reads("Booking confirmed");
  return { buyerId, comeBack: await rememberBrowser() };
}

async function rememberBrowser() {
  const [url, cookies] = [page.url(), await page.context().cookies()];
  return async () => {
    await visit(house.url, PHONE);
    await page.context().addCookies(cookies);
    await page.goto(url);
  };
}

test("a buyer transfers one of two tickets by mail, and the recipient gives it back", async () => {
  const ann = await buy("ann@example.com", [10, 11]);
  const [kept, given] = await listCodes(ann.buyerId);
  await page.getByText("Change or return tickets").click();
  await follow("Transfer tickets");
  await page.getByLabel("Transfer this ticket").last().check();
  await page.getByLabel("Mail the link to").fill("bob@example.com");
  await click("Create link");
  const link = await page.getByLabel("Link for the recipient").inputValue();
  await reads("Transfer tickets");
  assert.ok((await inbox.take("bob@example.com", /Tickets for you/)).text.includes(link));
  await ann.comeBack();
  await page.getByRole("link", { name: "Link not yet accepted" }).waitFor();
  await checkPage(page);

  await visit(link, PHONE);
  await reads("Tickets for you");
  await giveContact("bob@example.com");
  await click("Accept tickets");
  await reads("Your ticket");
  const [received] = await listCodes(await findBuyer());
  assert.deepEqual([await listCodes(ann.buyerId), received !== given], [[kept], true]);
  assert.equal((await page.request.get(`${page.url()}?pdf`)).headers()["content-type"], "application/pdf");
  await page.goto(link);
  await page.getByText("This link was already used or cancelled.").waitFor();
  await page.goto(`${house.url}/orders`);
  await reads("My tickets");
  const bob = await rememberBrowser();

  await ann.comeBack();
  await page.getByText("Transferred").waitFor();
  await bob();
  await follow(/Received by transfer/);
  await click("Return to sender");
  await page.getByText("You have no tickets yet.").waitFor();
  assert.equal((await listCodes(ann.buyerId)).length, 2);
});

test("a pair is resold to a pair that waits in the sold-out house", async () => {
  const cat = await buy("cat@example.com", [20, 21]);
  const { states } = await house.api.seating.getSeatMap({ performance });
  await house.api.admin.blockSeats({ performance, seats: [...states.keys()].filter(seat => states[seat] === 0) });
  const { venue } = await house.api.catalog.getPerformance({ name: performance });
  const { category } = (await house.api.catalog.listSeats({ parent: venue })).seats[20];

  await visit(`${house.url}/events/late-set`, PHONE);
  await follow("Join the waitlist");
  await findMap();
  await press(new RegExp(`^${category} `));
  await press(`Wait for 2 in ${category}, together`);
  await reads("Where shall we send your offer?");
  await click("Not now");
  await press(`Wait for 2 in ${category}, together`);
  await page.getByLabel("E-mail address").fill("dan@example.com");
  await page.keyboard.press("Enter");
  await shows("Your waitlist");
  await checkPage(page);
  const dan = await rememberBrowser();

  await cat.comeBack();
  await page.getByText("Change or return tickets").click();
  await follow("Resell tickets");
  for (const box of await page.getByLabel("Resell this ticket").all()) await box.check();
  await click("Show my refund");
  await reads(/^Your refund once resold: ₩/);
  await click("Put on sale");
  await click("Withdraw from resale");
  await page.getByText("Another customer is buying these tickets.").waitFor();
  assert.deepEqual(await listCodes(cat.buyerId), []);

  await inbox.take("dan@example.com", /Seats are free/);
  await dan();
  await findMap();
  await page.locator("earlybird-seat-map .offer .main").click();
  await giveContact("dan@example.com");
  await click(/^Pay ₩/);
  await reads("Booking confirmed");
  assert.equal((await listCodes(await findBuyer())).length, 2);
  assert.match((await inbox.take("cat@example.com", /Refund/)).text, /Your seats have been resold/);
  await cat.comeBack();
  await reads("Order refunded");
  await page.getByText("Fees kept").waitFor();
});

test("a recipient is found at the door, and is told of a new date and of a cancellation", async () => {
  const { api } = house;
  await api.admin.unblockSeats({ performance, seats: [30] });
  const { buyerId } = await buy("eve@example.com", [30]);
  const order = new URL(page.url()).pathname.slice(1);
  const { token } = await api.tickets.transferTicket({ order, buyerId, seats: [30] });
  await visit(`${house.url}/${performance}/transfers/${token}`, PHONE);
  await giveContact("gloria@example.com");
  await click("Accept tickets");
  await reads("Your ticket");
  const received = page.url();
  const { startTime } = await api.catalog.getPerformance({ name: performance });
  await api.admin.postponePerformance({ name: performance, startTime: { seconds: startTime.seconds + 86_400n }, reason: "Snow" });
  await page.reload();
  await page.getByText(/Snow/).waitFor();

  await page.goto(`${house.console}/#/${performance}`);
  await page.getByRole("navigation", { name: "Pages of this date" }).getByRole("link", { name: "Door" }).click();
  await page.getByRole("region", { name: "Check in by hand" }).getByRole("searchbox").fill("glori");
  await page.keyboard.press("Enter");
  await page.getByRole("button", { name: /^Check in/ }).click();
  await eventually("entry", async () => (await api.tickets.listTickets({ parent: order })).tickets[0]?.presence === 2);
  await page.goto(received);
  assert.equal(await page.getByRole("button", { name: "Return to sender" }).count(), 0);

  await api.admin.cancelPerformance({ name: performance, reason: "Flood" });
  await page.reload();
  await page.getByText(/Flood/).waitFor();
});
