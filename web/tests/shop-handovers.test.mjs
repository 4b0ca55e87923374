// Buyers of the shop transfer a ticket, wait as a pair, and resell a pair.

import assert from "node:assert/strict";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { checkPage, eventually, openShopHouse } from "./house.mjs";
import { HttpBrowser } from "./http-browser.mjs";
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
  const terms = { name: performance, transferPolicy: {}, resalePolicy: { feeBasisPoints: 500 }, returnPolicy: {} };
  await house.api.admin.updatePerformance({ performance: terms, updateMask: { paths: ["transfer_policy", "resale_policy", "return_policy"] } });
});
after(async () => {
  inbox?.close();
  await house?.close();
  await rm(folder, { recursive: true });
});

const listCodes = async buyerId => (await house.api.tickets.listTickets({ parent: performance, buyerId })).tickets.map(ticket => ticket.code);
const nameContact = email => ({ buyerName: email.split("@")[0], email });

async function buy(email, seats) {
  const browser = new HttpBrowser(house);
  const order = await browser.buy(performance, seats, email);
  return { browser, order, buyerId: await browser.readBuyer(performance) };
}

/** Shows a buyer's page in the real browser, for axe. */
async function inspect(browser, { url, heading }) {
  await browser.showIn(page, url);
  await page.getByRole("heading", { name: heading }).waitFor();
  await checkPage(page);
}

test("a buyer transfers one of two tickets by mail, and the recipient gives it back", async () => {
  await visit("about:blank", PHONE);
  const [{ browser: ann, order, buyerId }, bob] = [await buy("ann@example.com", [10, 11]), new HttpBrowser(house)];
  const [kept, given] = await listCodes(buyerId);
  const choice = await ann.follow(await ann.open(order), "Transfer tickets");
  const seat = choice.listChoices("Transfer this ticket").at(-1);
  const offer = await ann.press(choice, "Create link", { seat, email: "bob@example.com" });
  const link = offer.find("label", "Link for the recipient").list("input")[0].attributes.value;
  await inspect(ann, offer);
  assert.ok((await inbox.take("bob@example.com", /Tickets for you/)).text.includes(link));
  assert.match((await ann.open(order)).words, /Link not yet accepted/);

  const invitation = await bob.open(link);
  assert.equal(invitation.heading, "Tickets for you");
  await inspect(bob, invitation);
  const ticket = await bob.press(invitation, "Accept tickets", nameContact("bob@example.com"));
  assert.equal(ticket.heading, "Your ticket");
  const [received] = await listCodes(await bob.readBuyer(performance));
  assert.deepEqual([await listCodes(buyerId), received !== given], [[kept], true]);
  assert.equal((await bob.follow(ticket, "Download PDF")).headers.get("content-type"), "application/pdf");
  assert.match((await bob.open(link)).words, /This link was already used or cancelled/);
  assert.match((await ann.open(order)).words, /Transferred/);

  const listed = await bob.follow(await bob.open("orders"), "Received by transfer");
  const question = await bob.follow(listed, "Return to sender");
  await inspect(bob, question);
  assert.equal((await bob.press(question, "Return to sender")).heading, "The tickets are back with their sender");
  assert.equal((await listCodes(buyerId)).length, 2);
});

test("a pair is resold to a pair that waits in the sold-out house", async () => {
  const [{ browser: cat, order, buyerId }, dan] = [await buy("cat@example.com", [20, 21]), new HttpBrowser(house)];
  const { states } = await eventually("the sale on the map", async () => {
    const map = await house.api.seating.getSeatMap({ performance });
    return map.states[21] !== 0 && map;
  });
  await house.api.admin.blockSeats({ performance, seats: [...states.keys()].filter(seat => states[seat] === 0) });
  const { venue } = await house.api.catalog.getPerformance({ name: performance });
  const { category } = (await house.api.catalog.listSeats({ parent: venue })).seats[20];

  await eventually("the waitlist", async () => (await dan.open("events/late-set")).words.includes("Join the waitlist"));
  const { url } = await dan.follow(await dan.open("events/late-set"), "Join the waitlist");
  await visit("about:blank", PHONE);
  await dan.showIn(page, url);
  await findMap();
  await press(new RegExp(`^${category} `));
  await press(`Wait for 2 in ${category}, together`);
  await page.getByRole("heading", { name: "Where shall we send your offer?" }).waitFor();
  await checkPage(page);
  await page.getByRole("button", { name: "Not now" }).click();
  await press(`Wait for 2 in ${category}, together`);
  await page.getByLabel("E-mail address").fill("dan@example.com");
  await page.keyboard.press("Enter");
  await shows("Your waitlist");

  const choice = await cat.follow(await cat.open(order), "Resell tickets");
  const quote = await cat.press(choice, "Show my refund", { seat: choice.listChoices("Resell this ticket") });
  assert.match(quote.heading, /^Your refund once resold: ₩/);
  await inspect(cat, quote);
  const onSale = await cat.press(quote, "Put on sale");
  await inbox.take("dan@example.com", /Seats are free/);
  assert.match((await cat.press(onSale, "Withdraw from resale")).alert, /Another customer is buying these tickets/);
  assert.deepEqual(await listCodes(buyerId), []);

  await dan.showIn(page, url);
  await page.locator("earlybird-seat-map .offer .main").click();
  await page.waitForURL(/\/pay\//);
  const bought = await dan.pressPay(await dan.open(page.url()), nameContact("dan@example.com"));
  assert.equal(bought.heading, "Booking confirmed");
  assert.equal((await listCodes(await dan.readBuyer(performance))).length, 2);
  assert.match((await inbox.take("cat@example.com", /Refund/)).text, /Your seats have been resold/);
  assert.match((await cat.open(order)).words, /Order refunded.*Fees kept/);
});

test("a recipient is found at the door, and is told of a new date and of a cancellation", async () => {
  const { api } = house;
  await api.admin.unblockSeats({ performance, seats: [30] });
  const [{ order, buyerId }, gloria] = [await buy("eve@example.com", [30]), new HttpBrowser(house)];
  const { token } = await api.tickets.transferTicket({ order, buyerId, seats: [30] });
  const invitation = await gloria.open(`${performance}/transfers/${token}`);
  const { url } = await gloria.press(invitation, "Accept tickets", nameContact("gloria@example.com"));
  const readTicket = async () => (await gloria.open(url)).words;
  const { startTime } = await api.catalog.getPerformance({ name: performance });
  await api.admin.postponePerformance({ name: performance, startTime: { seconds: startTime.seconds + 86_400n }, reason: "Snow" });
  assert.match(await readTicket(), /Snow.*Return to sender/);

  await visit(`${house.console}/#/${performance}`, PHONE);
  await page.getByRole("navigation", { name: "Pages of this date" }).getByRole("link", { name: "Door" }).click();
  await page.getByRole("region", { name: "Check in by hand" }).getByRole("searchbox").fill("glori");
  await page.keyboard.press("Enter");
  await page.getByRole("button", { name: /^Check in/ }).click();
  await eventually("entry", async () => (await api.tickets.listTickets({ parent: order })).tickets[0]?.presence === 2);
  assert.doesNotMatch(await readTicket(), /Return to sender/);

  await api.admin.cancelPerformance({ name: performance, reason: "Flood" });
  assert.match(await readTicket(), /Flood/);
});
