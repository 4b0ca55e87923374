// Guests, sign-in and accounts in the shop, and payments that meet a fault.

import assert from "node:assert/strict";
import { createHash, randomUUID } from "node:crypto";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import Provider from "oidc-provider";
import { checkPage, eventually, findFreePort, openShopHouse } from "./house.mjs";
import { HttpBrowser } from "./http-browser.mjs";
import { openInbox } from "./inbox.mjs";
import { page, visit } from "./seat-map.mjs";

const performance = "performances/late-set";

let folder;
let house;
let identityServer;
let inbox;
let nextSeat = 0;

before(async () => {
  [folder, inbox] = [await mkdtemp(join(tmpdir(), "earlybird-venue-")), await openInbox()];
  const files = { secret: "s".repeat(32), "client.secret": "client-secret\n", "terms.md": "No resale.", "fr.toml": '[words]\nlanguage_name = "Français"\nshows = "Spectacles"' };
  for (const [name, text] of Object.entries(files)) await writeFile(join(folder, name), text);
  const issuerPort = await findFreePort();
  const issuer = `http://127.0.0.1:${issuerPort}`;
  const config = `cache_ms = 0\nsign_in = "optional"\nsecret_file = "${folder}/secret"\nfiles_dir = "${folder}"
    [openid]\nname = "Town ID"\nissuer = "${issuer}"\nclient_id = "shop"\nclient_secret_file = "${folder}/client.secret"`;
  house = { ...(await openShopHouse({ config, nodeSettings: inbox.nodeSettings })), inbox };
  // A login is `subject address`, with `?` behind an address that is not verified.
  const findAccount = (_, accountId) => ({ accountId, claims: () => ({ sub: accountId, email: accountId.split(/[ ?]/)[1], email_verified: !accountId.endsWith("?") }) });
  const clients = [{ client_id: "shop", client_secret: "client-secret", redirect_uris: [`${house.url}/sign-in/openid/return`] }];
  identityServer = new Provider(issuer, { clients, findAccount, claims: { email: ["email", "email_verified"] }, pkce: { required: () => true } }).listen(issuerPort, "127.0.0.1");
});
after(async () => {
  identityServer?.close();
  inbox?.close();
  await house?.close();
  await rm(folder, { recursive: true });
});

const openBrowser = cookies => new HttpBrowser(house, cookies);
const signIn = email => openBrowser().signIn(email);
const countOrders = async browser => (await browser.listOrders()).length;
const checkOut = browser => browser.checkOut(performance, [nextSeat++]);
const listOrders = async buyerId => (await house.api.orders.listOrders({ parent: performance, buyerId })).orders;

/** Returns what a buyer enters in a checkout. */
function fillIn(checkout, email) {
  return { buyerName: '"><img src=x> 김', email, terms: checkout.listChoices("I accept the terms")[0] };
}

const readForm = (checkout, email) => ({ ...Object.fromEntries(checkout.listFields()), ...fillIn(checkout, email) });

async function buyAsGuest(email, guest = openBrowser()) {
  const checkout = await checkOut(guest);
  const order = await guest.pressPay(checkout, fillIn(checkout, email));
  assert.equal(order.heading, "Booking confirmed");
  return order.path;
}

async function signInAtProvider(login) {
  const browser = openBrowser();
  const loginPage = await browser.follow(await browser.open("sign-in"), "Sign in with Town ID");
  const consent = await browser.press(loginPage, "Sign-in", { login, password: "any" });
  assert.equal((await browser.press(consent, "Continue")).heading, "My tickets");
  return browser;
}

test("a guest's mail opens that one order, a sign-in shows all of the address, and typing it shows none", async () => {
  const [first, guest, reader] = [await buyAsGuest("ann@example.com"), openBrowser(), openBrowser()];
  const link = (await inbox.take("ann@example.com", /Your booking/)).text.match(/http:\S+/)[0];
  const second = await buyAsGuest("Ann@Example.com", guest);
  assert.deepEqual([await countOrders(guest), (await guest.open(first)).status], [1, 404]);
  assert.equal((await reader.follow(await reader.open(link), "Show tickets")).heading, "Your ticket");
  assert.deepEqual([await countOrders(reader), (await reader.open(second + new URL(link).search)).status], [0, 404]);
  const ann = await signIn("ann@example.com");
  assert.equal(await countOrders(ann), 2);
  const order = await ann.open(first);
  const quote = await ann.press(order, "Request a refund", { seat: order.listChoices("Refund this ticket") });
  await ann.waitForHeading(await ann.press(quote, "Confirm refund"), "Order refunded");

  const eve = await signIn("eve@example.com");
  await eve.open("account", { buyerName: "Eve", email: "ann@example.com" });
  assert.deepEqual([await countOrders(eve), (await eve.open(second)).status], [0, 404]);
});

test("a guest cookie keeps its buyer id, a sign-in links it, and a sign-out leaves nothing in the browser", async () => {
  const buyerId = `guest-${createHash("sha256").update("old-secret").digest("hex").slice(0, 20)}`;
  const { name: hold, amountMinor } = await house.api.seating.holdSeats({ performance, buyerId, seats: [nextSeat++] });
  await house.api.orders.payHold({ hold, buyerId, amountMinor, paymentKey: randomUUID() });
  const browser = openBrowser({ guest: "old-secret" });
  assert.equal(await countOrders(browser), 1);
  await browser.signIn("old@example.com");
  const account = await browser.follow(await browser.open("orders"), "My account");
  assert.equal((await browser.press(account, /^Sign out$/)).heading, "Events");
  assert.equal(await countOrders(browser), 0);
  assert.equal(await countOrders(await signIn("old@example.com")), 1);
});

test("the account has waitlists, contact details, an export and a request for erasure", async () => {
  await buyAsGuest("bo@example.com");
  const bo = await signIn("bo@example.com");
  await house.api.waitlist.joinWaitlist({ performance, buyerId: await bo.readBuyer(performance), seat: nextSeat - 1 });
  const orders = await bo.open("orders");
  assert.match(orders.words, /Number 1 on the waitlist/);
  const typed = { buyerName: '"><b>Bo', phone: "call me" };
  const account = await bo.press(await bo.follow(orders, "My account"), "Save", typed);
  assert.match(account.alert, /check the phone number/);
  assert.equal(new Map(account.listFields()).get("buyerName"), '"><b>Bo');
  const { buyers } = JSON.parse((await bo.open("account/export")).text);
  assert.deepEqual(buyers.map(({ orders }) => orders?.length), [undefined, 1]);
  const erasure = await bo.follow(account, "Erase my data");
  assert.equal((await bo.press(erasure, "Request erasure")).heading, "We have your request");
  assert.equal((await house.api.contacts.listErasureRequests({})).erasureRequests.length, 2);
});

test("a wrong code, a changed session and a link to another site lead to clear pages of the shop", async () => {
  const guest = openBrowser();
  assert.equal(new Map((await guest.open("sign-in?next=//other.example/")).listFields()).get("next"), "/orders");
  assert.match((await guest.open("sign-in", { email: "no address" })).alert, /Please enter an e-mail address/);
  await guest.open("sign-in", { email: "wrong@example.com" });
  assert.match((await guest.open("sign-in/code", { code: "1234567" })).alert, /This code is wrong/);
  assert.equal((await guest.open("sign-in", { email: "x".repeat(20_000) })).status, 413);
  const cy = await signIn("cy@example.com");
  const session = cy.cookies.get("session");
  cy.cookies.set("session", `${session.startsWith("X") ? "Y" : "X"}${session.slice(1)}`);
  assert.equal((await cy.open("account")).heading, "Sign in");
});

test("OpenID Connect shows the orders of an address only if the provider has verified it", async () => {
  await buyAsGuest("di@example.com");
  assert.equal(await countOrders(await signInAtProvider("1 di@example.com?")), 0);
  assert.equal(await countOrders(await signInAtProvider("2 di@example.com")), 1);
  assert.match((await openBrowser().open("sign-in/openid/return?code=x&state=y")).alert, /sign-in was not completed/);
});

test("a double click, a second tab and the back button pay once, and none pays without the terms or an address", async () => {
  const guest = openBrowser();
  const [checkout, buyerId] = [await checkOut(guest), await guest.readBuyer(performance)];
  const { terms, ...form } = readForm(checkout, "twice@example.com");
  const post = fields => guest.open(checkout.url, { ...form, ...fields });
  assert.match((await post({})).alert, /Please accept the terms/);
  assert.match((await post({ terms, email: "" })).alert, /Please enter an e-mail address/);
  const keys = [form.paymentKey, form.paymentKey, `sim.KRW.${randomUUID()}`];
  await Promise.all(keys.map(paymentKey => post({ terms, paymentKey })));
  await eventually("paid order", async () => (await listOrders(buyerId))[0]?.payTime);
  for (const { heading } of [await post({ terms }), await guest.open(checkout.url)]) {
    assert.equal(heading, "Booking confirmed");
  }
  assert.equal((await listOrders(buyerId)).length, 1);
});

test("a return from the provider in another browser pays the hold after a restart, and shows nothing of it", async () => {
  const [guest, other] = [openBrowser(), openBrowser()];
  const [checkout, buyerId] = [await checkOut(guest), await guest.readBuyer(performance)];
  const { seal, amount, paymentKey, ...form } = readForm(checkout, "app@example.com");
  assert.ok((await guest.open(checkout.path.replace("pay/", "contact/"), form)).status < 300);
  await house.killAndRestartShop();
  const query = new URLSearchParams({ seal, amount, paymentKey });
  const { words } = await other.waitForPayment(await other.open(`${checkout.path.replace("pay/", "paid/")}?${query}`));
  assert.match(words, /Your booking is in the browser in which you chose the seats/);
  await inbox.take("app@example.com", /Your booking/);
  assert.deepEqual([await countOrders(other), (await listOrders(buyerId)).length], [0, 1]);
});

test("a guest who signs in during the checkout still pays that hold, also after the node was down", async () => {
  const guest = openBrowser();
  const checkout = await checkOut(guest);
  await house.withoutNode(async () => {
    const { words } = await guest.press(checkout, /^Pay ₩/, fillIn(checkout, "late@example.com"));
    assert.match(words, /The ticket system does not answer yet/);
  });
  await eventually("the node", () => guest.canOpen("orders"));
  await guest.signIn("late@example.com");
  const again = await guest.follow(await guest.open("orders"), "Reserved for you");
  assert.equal(again.path, checkout.path);
  assert.equal((await guest.pressPay(again, fillIn(again, "late@example.com"))).heading, "Booking confirmed");
});

test("a file adds a language, and English fills its gaps", async () => {
  const guest = openBrowser();
  const list = await guest.follow(await guest.open("/"), "Français");
  assert.equal(list.heading, "Spectacles");
  assert.match((await guest.follow(list, "My tickets")).text, /<html lang="fr"/);
});

test("axe finds nothing on the account's page", async () => {
  await visit("about:blank");
  await (await signIn("axe@example.com")).showIn(page, "account");
  await page.getByRole("heading", { name: "My account" }).waitFor();
  await checkPage(page);
});

test("a payment during an outage of the node is sent again by its page, and is charged once", async () => {
  const guest = openBrowser();
  await visit("about:blank");
  await guest.showIn(page, (await checkOut(guest)).url);
  await page.getByLabel("Name", { exact: true }).fill('"><img src=x> 김');
  await page.getByLabel("E-mail for the tickets").fill("patient@example.com");
  await page.getByLabel("I accept the terms").check();
  await house.withoutNode(async () => {
    await page.getByRole("button", { name: /^Pay ₩/ }).click();
    await page.getByRole("heading", { name: "One moment, please" }).waitFor();
  });
  await page.getByRole("heading", { name: "Booking confirmed" }).waitFor();
  assert.equal((await listOrders(await guest.readBuyer(performance))).length, 1);
  await inbox.take("patient@example.com", /Your booking/);
});
