// Gifts, links, corrections, offers and shared computers: who reaches an order in the shop.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { after, before, test } from "node:test";
import { timestampFromDate } from "@earlybird/sdk";
import { eventually } from "./house.mjs";
import { HttpBrowser, openMailingShop } from "./http-browser.mjs";
import { writeLinks } from "./released-cookies.mjs";

let house;
before(async () => (house = await openMailingShop()));
after(() => house?.close());

const openBrowser = () => new HttpBrowser(house);
const signIn = email => openBrowser().signIn(email);
const listTickets = async parent => (await house.api.tickets.listTickets({ parent, withNames: true })).tickets;

test("a gift gives away one order, and neither its money nor the payer's mail", async () => {
  const [date, ann] = [await house.sellDate(), await signIn("ann@example.com")];
  const [own, gift] = [await ann.buy(date, [0], "ann@example.com"), await ann.buy(date, [1], "bob@example.com")];
  const bob = await signIn("bob@example.com");
  assert.deepEqual([await ann.listOrders(), await bob.listOrders()], [[own, gift], [gift]]);
  for (const page of ["", "tickets/", "pdf/", "calendar/", "transfer/", "exchange/"]) {
    assert.deepEqual([await bob.canOpen(page + own), await bob.canOpen(page + gift)], [false, true], page);
  }
  for (const page of ["refund/", "resell/"]) assert.equal((await bob.open(page + gift, { seat: 1, request: randomUUID() })).status, 403);
  assert.deepEqual((await listTickets(date)).map(ticket => ticket.buyerName), ["Name ann", "Name bob"]);
  await house.api.mail.sendAnnouncement({ performance: date, subject: "Doors", text: "At six." });
  for (const address of ["ann@example.com", "bob@example.com"]) await house.inbox.take(address, /Doors/);
});

test("two guests in one browser keep their own orders and mail, and the browser can forget both", async () => {
  const [date, shared, addresses] = [await house.sellDate(), openBrowser(), ["ida@example.com", "olaf@example.com"]];
  const orders = [await shared.buy(date, [0], addresses[0]), await shared.buy(date, [1], addresses[1])];
  for (const [index, address] of addresses.entries()) assert.deepEqual(await (await signIn(address)).listOrders(), [orders[index]]);
  await house.api.admin.postponePerformance({ name: date, startTime: timestampFromDate(new Date(Date.now() + 200 * 86_400_000)) });
  for (const address of addresses) await house.inbox.take(address, /^New date/);
  await shared.open(await house.takeLink(addresses[0]));
  await house.api.admin.cancelPerformance({ name: date, reason: "A storm" });
  for (const address of addresses) await house.inbox.take(address, /cancelled/i);
  await shared.open("forget", {});
  assert.deepEqual([await shared.listOrders(), await shared.canOpen(orders[0])], [[], false]);
});

test("a link that is computed from the door list only mails a new link to the order's address", async () => {
  const name = await openBrowser().buy(await house.sellDate(), [0], "cy@example.com");
  const [stranger, key] = [openBrowser(), writeLinks(await house.api.orders.getOrder({ name })).split("=")[1]];
  assert.equal((await stranger.open(`${name}?key=${"0".repeat(32)}&secret=wrong`)).status, 404);
  assert.match((await stranger.open(`${name}?key=${key}`)).text, /Mail a new link/);
  for (let press = 0; press < 3; press++) await stranger.open(`link/${name}`, { key });
  assert.equal(await stranger.canOpen(`tickets/${name}?secret=${key}`), false);
  assert.ok(await openBrowser().canOpen(await house.takeLink("cy@example.com", /link to your booking/)));
  await house.inbox.take("cy@example.com", /Your booking/);
  assert.equal((await house.api.mail.listMail({ performance: name.split("/orders")[0] })).messages.length, 2);
});

test("a correction by staff ends the stray link, its codes and its transfer", async () => {
  const [date, stranger] = [await house.sellDate(), openBrowser()];
  const name = await openBrowser().buy(date, [0], "stray@example.com");
  const [link, [{ code }]] = [await house.takeLink("stray@example.com"), await listTickets(date)];
  await stranger.open(link);
  await stranger.signIn("stray@example.com");
  await stranger.open(`transfer/${name}`, { seat: 0, request: randomUUID() });
  const { transfers: [{ token }] } = await house.api.tickets.listTransfers({ order: name });
  await house.api.orderContacts.correctOrderContact({ name, contact: { email: "di@example.com" }, reissueTickets: true });
  assert.deepEqual([await stranger.canOpen(link), await stranger.canOpen(`tickets/${name}`)], [false, false]);
  await assert.rejects(house.api.tickets.acceptTransfer({ performance: date, token, buyerId: "stranger" }), { reason: "TRANSFER_NOT_FOUND" });
  assert.notEqual((await listTickets(date))[0].code, code);
  assert.ok(await openBrowser().canOpen(await house.takeLink("di@example.com")));
  assert.doesNotMatch((await house.inbox.take("stray@example.com", /address has changed/)).text, /di@|http:/);
});

test("the confirmation names a refused address, and the buyer corrects it", async () => {
  const buyer = openBrowser();
  const name = await buyer.buy(await house.sellDate(), [0], "gone@example.com");
  assert.match((await buyer.open(name)).text, /gone@example\.com/);
  await eventually("notice", async () => (await buyer.open(name)).text.includes("could not be delivered"));
  assert.match((await buyer.open(`address/${name}`, { email: "ed", request: randomUUID() })).text, /Please enter an e-mail address/);
  assert.match((await buyer.open(`address/${name}`, { email: "ed@example.com", request: randomUUID() })).text, /New tickets go to ed@example\.com/);
  await house.inbox.take("ed@example.com", /Your booking/);
});

test("no page in another browser has the buyer id, not even in a token", async () => {
  const [date, buyer, friend] = [await house.sellDate(), openBrowser(), openBrowser()];
  const name = await buyer.buy(date, [0], "flo@example.com");
  const id = await buyer.readBuyer(date);
  assert.equal((await friend.open(await house.takeLink("flo@example.com"))).text.includes(id), false);
  await friend.signIn("flo@example.com");
  for (const path of [name, ...["tickets", "calendar", "transfer", "refund", "resell", "exchange"].map(page => `${page}/${name}?old=0&seat=0`)]) {
    const { status, text } = await friend.open(path);
    const decoded = (text.match(/[\w-]{30,}/g) ?? []).flatMap(word => [0, 1, 2, 3].map(skip => Buffer.from(word.slice(skip), "base64url").toString()));
    assert.deepEqual([status, [text, ...decoded].some(part => part.includes(id))], [200, false], path);
  }
  await friend.open(`exchange/${name}`, { old: 0, new: 1, request: randomUUID() });
  assert.deepEqual((await house.api.orders.getOrder({ name })).seats, [1]);
});

test("the mail of a counter sale opens its order, with or without its own contact", async () => {
  const [{ api }, performance] = [house, await house.sellDate()];
  await api.contacts.updateContact({ contact: { buyerId: "walk-in", email: "gus@example.com" } });
  for (const [seat, contact] of [undefined, { email: "hal@example.com" }].entries()) {
    const { name: hold, amountMinor, buyerId } = await api.seating.holdSeats({ performance, buyerId: "walk-in", seats: [seat], boxOffice: true });
    await api.boxOffice.sellHold({ hold, buyerId, amountMinor, channel: 1, contact });
    assert.ok(await openBrowser().canOpen(await house.takeLink(contact?.email ?? "gus@example.com")));
  }
});

for (const way of ["link", "sign-in"]) {
  test(`a guest's offer is mailed, and paid on another device by its ${way}`, async () => {
    const [{ api }, performance, guest, email] = [house, await house.sellDate(), openBrowser(), `${way}@example.com`];
    const earlier = await guest.buy(performance, [1], "other@example.com");
    const [{ name }, buyerId] = [await api.seating.holdSeats({ performance, buyerId: "first", seats: [0] }), await guest.readBuyer(performance)];
    assert.match((await guest.open(`waitlist/${performance}`, { buyer: buyerId })).text, /Where shall we send your offer/);
    assert.equal((await guest.open(`waitlist/${performance}`, { buyer: buyerId, email })).status, 204);
    await api.waitlist.joinWaitlist({ performance, buyerId, seat: 0 });
    await api.seating.releaseHold({ name, buyerId: "first" });
    const [link, phone] = [await house.takeLink(email, /free for you/), openBrowser()];
    const offer = `${performance}/holds/${new URL(link).searchParams.get("offer")}`;
    assert.equal(await phone.canOpen(`pay/${offer}`), false);
    const page = way === "link" ? await phone.open(link) : await (await phone.signIn(email)).open("orders");
    assert.ok(page.text.replaceAll("&#x2f;", "/").includes(offer) && !page.text.includes(buyerId));
    const order = await phone.pay(offer, email);
    assert.deepEqual([await phone.listOrders(), await phone.canOpen(earlier)], [[order], false]);
    assert.match((await guest.open(link)).text, /booked on another device/);
  });
}

test("a forwarded offer belongs to the friend who pays it", async () => {
  const [{ api }, performance, waiter, friend] = [house, await house.sellDate(), await signIn("waiter@example.com"), await signIn("friend@example.com")];
  const { name } = await api.seating.holdSeats({ performance, buyerId: "first", seats: [0] });
  await api.waitlist.joinWaitlist({ performance, buyerId: await waiter.readBuyer(performance), seat: 0 });
  await api.seating.releaseHold({ name, buyerId: "first" });
  const { path } = await friend.open(await house.takeLink("waiter@example.com", /free for you/));
  const order = await friend.pay(path.replace("pay/", ""), "friend@example.com");
  assert.deepEqual([await friend.listOrders(), await waiter.listOrders(), await waiter.canOpen(order)], [[order], [], false]);
  assert.doesNotMatch((await waiter.open("account/export")).text, /friend@|receipts/);
});

test("a return from the provider pays only a hold whose contact is stored, also after a restart", async () => {
  const [parent, buyer] = [await house.sellDate(), openBrowser()];
  const hold = await buyer.hold(parent, [0]);
  const { seal, amount, paymentKey, ...contact } = await buyer.fillCheckout(hold, "jo@example.com");
  const comeBack = () => buyer.open(`paid/${hold}?${new URLSearchParams({ seal, amount, paymentKey })}`);
  assert.equal((await comeBack()).path, `pay/${hold}`);
  assert.deepEqual((await house.api.orders.listOrders({ parent })).orders, []);
  await buyer.open(`contact/${hold}`, contact);
  await house.withoutNode(() => house.killAndRestartShop());
  const { path: name } = await comeBack();
  await house.inbox.take("jo@example.com", /Your booking/);
  assert.match((await house.api.orderContacts.getOrderContact({ name })).termsVersion, /^terms\.md.[0-9a-f]{16}$/);
});

test("neither the shop's log nor a preview has a link", async () => {
  const [{ api }, performance, buyer] = [house, await house.sellDate(), openBrowser()];
  const order = await buyer.buy(performance, [0], "kim@example.com");
  const link = await house.takeLink("kim@example.com");
  const { token } = await api.tickets.transferTicket({ order, buyerId: await buyer.readBuyer(performance), seats: [0], recipientEmail: "lu@example.com" });
  const links = [link, await house.takeLink("lu@example.com", /Tickets for you/)];
  const previews = await Promise.all((await api.mail.listMail({ performance })).messages.map(({ name }) => api.mail.previewMail({ name })));
  await house.withoutNode(async () => {
    for (const each of links) assert.equal((await openBrowser().open(each)).status, 503);
  });
  await eventually("log line", () => house.readShopLog().includes("/transfers/"));
  const shown = [house.readShopLog(), ...previews.flatMap(({ text, html }) => [text, html])].join();
  assert.deepEqual([previews.length, shown.includes(token), shown.includes(new URL(link).searchParams.get("secret"))], [2, false, false]);
});
