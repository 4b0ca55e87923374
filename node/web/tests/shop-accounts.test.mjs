// Guests, sign-in and accounts in the shop, and payments that meet a fault.

import assert from "node:assert/strict";
import { createHash, randomUUID } from "node:crypto";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import Provider from "oidc-provider";
import { checkPage, eventually, findFreePort, openShopHouse } from "./house.mjs";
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
  house = await openShopHouse({ config, nodeSettings: inbox.nodeSettings });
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

const click = name => page.getByRole("button", { name }).click();
const follow = name => page.getByRole("link", { name }).click();
const reads = name => page.getByRole("heading", { name }).waitFor();
const countOrders = async () => (await page.goto(`${house.url}/orders`)) && page.getByRole("link", { name: "Show tickets" }).count();
const post = (url, form) => page.request.post(url, { form, headers: { origin: house.url } });
const readForm = () => page.locator("#pay").evaluate(form => Object.fromEntries(new FormData(form)));
const listOrders = async buyerId => (await house.api.orders.listOrders({ parent: performance, buyerId })).orders;

async function checkOut(email) {
  const { buyer: buyerId } = await (await page.request.get(`${house.url}/session/${performance}`)).json();
  const { name } = await house.api.seating.holdSeats({ performance, buyerId, seats: [nextSeat++] });
  await page.goto(`${house.url}/pay/${name}`);
  await page.getByLabel("Name", { exact: true }).fill('"><img src=x> 김');
  await page.getByLabel("E-mail for the tickets").fill(email);
  await page.getByLabel("I accept the terms").check();
  return buyerId;
}

async function buyAsGuest(email) {
  await visit(house.url);
  await checkOut(email);
  await click(/^Pay ₩/);
  await reads("Booking confirmed");
  return page.url();
}

async function signIn(email) {
  await visit(`${house.url}/sign-in`);
  await inbox.signIn(page, email);
}

async function signInAtProvider(login) {
  await visit(`${house.url}/sign-in`);
  // The provider's test pages ask for a font of another host.
  await page.route(url => url.hostname !== "127.0.0.1", route => route.abort());
  await follow("Sign in with Town ID");
  await page.locator("[name=login]").fill(login);
  await page.locator("[name=password]").fill("any");
  await click("Sign-in");
  await click("Continue");
  await reads("My tickets");
}

test("a guest's mail opens that one order, a sign-in shows all of the address, and typing it shows none", async () => {
  const first = await buyAsGuest("ann@example.com");
  const link = (await inbox.take("ann@example.com", /Your booking/)).text.match(/http:\S+/)[0];
  const second = await buyAsGuest("Ann@Example.com");
  assert.deepEqual([await countOrders(), (await page.goto(first)).status()], [1, 404]);
  await visit(link);
  await follow("Show tickets");
  await reads("Your ticket");
  assert.deepEqual([await countOrders(), (await page.goto(`${second}${new URL(link).search}`)).status()], [0, 404]);
  await signIn("ann@example.com");
  assert.equal(await countOrders(), 2);
  await page.goto(first);
  await page.getByText("Change or return tickets").click();
  await page.getByLabel("Refund this ticket").check();
  await click("Request a refund");
  await click("Confirm refund");
  await reads("Order refunded");

  await signIn("eve@example.com");
  await post(`${house.url}/account`, { buyerName: "Eve", email: "ann@example.com" });
  assert.deepEqual([await countOrders(), (await page.goto(second)).status()], [0, 404]);
});

test("a guest cookie keeps its buyer id, a sign-in links it, and a sign-out leaves nothing in the browser", async () => {
  const buyerId = `guest-${createHash("sha256").update("old-secret").digest("hex").slice(0, 20)}`;
  const { name: hold, amountMinor } = await house.api.seating.holdSeats({ performance, buyerId, seats: [nextSeat++] });
  await house.api.orders.payHold({ hold, buyerId, amountMinor, paymentKey: randomUUID() });
  await visit(house.url);
  await page.context().addCookies([{ name: "guest", value: "old-secret", url: house.url }]);
  assert.equal(await countOrders(), 1);
  await page.getByRole("banner").getByRole("link", { name: "Sign in" }).click();
  await inbox.signIn(page, "old@example.com");
  await follow("My account");
  await click(/^Sign out$/);
  await reads("Events");
  assert.equal(await countOrders(), 0);
  await signIn("old@example.com");
  assert.equal(await countOrders(), 1);
});

test("the account has waitlists, contact details, an export and a request for erasure", async () => {
  await buyAsGuest("bo@example.com");
  await signIn("bo@example.com");
  const { buyer: buyerId } = await (await page.request.get(`${house.url}/session/${performance}`)).json();
  await house.api.waitlist.joinWaitlist({ performance, buyerId, seat: nextSeat - 1 });
  await page.reload();
  await page.getByText("Number 1 on the waitlist").waitFor();
  await follow("My account");
  await page.getByLabel("Name", { exact: true }).fill('"><b>Bo');
  await page.getByLabel("Phone").fill("call me");
  await click("Save");
  await page.getByRole("alert").getByText("check the phone number").waitFor();
  assert.equal(await page.getByLabel("Name", { exact: true }).inputValue(), '"><b>Bo');
  await checkPage(page);
  const { buyers } = await (await page.request.get(`${house.url}/account/export`)).json();
  assert.deepEqual(buyers.map(({ orders }) => orders?.length), [undefined, 1]);
  await follow("Erase my data");
  await click("Request erasure");
  await reads("We have your request");
  assert.equal((await house.api.contacts.listErasureRequests({})).erasureRequests.length, 2);
});

test("a wrong code, a changed session and a link to another site lead to clear pages of the shop", async () => {
  await visit(`${house.url}/sign-in?next=//other.example/`);
  assert.equal(await page.locator("[name=next]").inputValue(), "/orders");
  assert.match(await (await post(`${house.url}/sign-in`, { email: "no address" })).text(), /Please enter an e-mail address/);
  await post(`${house.url}/sign-in`, { email: "wrong@example.com" });
  assert.match(await (await post(`${house.url}/sign-in/code`, { code: "1234567" })).text(), /This code is wrong/);
  assert.equal((await post(`${house.url}/sign-in`, { email: "x".repeat(20_000) })).status(), 413);
  await signIn("cy@example.com");
  const session = (await page.context().cookies()).find(({ name }) => name === "session");
  await page.context().addCookies([{ ...session, value: `X${session.value.slice(1)}` }]);
  await page.goto(`${house.url}/account`);
  await reads("Sign in");
});

test("OpenID Connect shows the orders of an address only if the provider has verified it", async () => {
  await buyAsGuest("di@example.com");
  await signInAtProvider("1 di@example.com?");
  assert.equal(await countOrders(), 0);
  await signInAtProvider("2 di@example.com");
  assert.equal(await countOrders(), 1);
  await visit(`${house.url}/sign-in/openid/return?code=x&state=y`);
  await page.getByRole("alert").getByText("The sign-in was not completed.").waitFor();
});

test("a double click, a second tab and the back button pay once, and none pays without the terms or an address", async () => {
  await visit(house.url);
  const buyerId = await checkOut("twice@example.com");
  const [address, { terms, ...form }] = [page.url(), await readForm()];
  assert.match(await (await post(address, form)).text(), /Please accept the terms/);
  assert.match(await (await post(address, { ...form, terms, email: "" })).text(), /Please enter an e-mail address/);
  await Promise.all([form.paymentKey, form.paymentKey, `sim.KRW.${randomUUID()}`].map(paymentKey => post(address, { ...form, terms, paymentKey })));
  await eventually("paid order", async () => (await listOrders(buyerId))[0]?.payTime);
  await click(/^Pay ₩/);
  await reads("Booking confirmed");
  await page.goto(address);
  await reads("Booking confirmed");
  assert.equal((await listOrders(buyerId)).length, 1);
});

test("a return from the provider in another browser pays the hold after a restart, and shows nothing of it", async () => {
  await visit(house.url);
  const buyerId = await checkOut("app@example.com");
  const [address, { seal, amount, paymentKey, ...form }] = [page.url(), await readForm()];
  assert.ok((await post(address.replace("/pay/", "/contact/"), form)).ok());
  await house.killAndRestartShop();
  await visit(`${address.replace("/pay/", "/paid/")}?${new URLSearchParams({ seal, amount, paymentKey })}`);
  await page.getByText("Your booking is in the browser in which you chose the seats.").waitFor();
  await inbox.take("app@example.com", /Your booking/);
  assert.deepEqual([await countOrders(), (await listOrders(buyerId)).length], [0, 1]);
});

test("a guest who signs in during the checkout still pays that hold, also after the node was down", async () => {
  await visit(house.url);
  await checkOut("late@example.com");
  const address = page.url();
  await house.withoutNode(async () => {
    await click(/^Pay ₩/);
    await page.getByText("The ticket system does not answer yet.").waitFor();
    await page.goto("about:blank");
  });
  await page.goto(`${house.url}/sign-in`);
  await inbox.signIn(page, "late@example.com");
  await follow(/Reserved for you/);
  await page.waitForURL(address);
  await page.getByLabel("Name", { exact: true }).fill("Late");
  await page.getByLabel("E-mail for the tickets").fill("late@example.com");
  await page.getByLabel("I accept the terms").check();
  await click(/^Pay ₩/);
  await reads("Booking confirmed");
});

test("a file adds a language, and English fills its gaps", async () => {
  await visit(house.url);
  await follow("Français");
  await reads("Spectacles");
  await follow("My tickets");
  assert.equal(await page.locator("html").getAttribute("lang"), "fr");
});

test("a payment during an outage of the node is sent again by its page, and is charged once", async () => {
  await visit(house.url);
  const buyerId = await checkOut("patient@example.com");
  await house.withoutNode(async () => {
    await click(/^Pay ₩/);
    await reads("One moment, please");
  });
  await reads("Booking confirmed");
  assert.equal((await listOrders(buyerId)).length, 1);
  await inbox.take("patient@example.com", /Your booking/);
});
