// People who share a computer, an address or a present.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { after, before, describe, test } from "node:test";
import { Job_State } from "@earlybird/sdk";
import { eventually } from "./house.mjs";
import { findLink, HttpBrowser, importMember, openMailingShop, readField } from "./http-browser.mjs";

let house;
before(async () => {
  house = await openMailingShop();
});
after(() => house?.close());

const arrive = () => new HttpBrowser(house);
const inDays = days => ({ seconds: BigInt(Math.floor(Date.now() / 1000) + days * 86_400) });
const nameContact = email => ({ buyerName: email.split("@")[0], email });
const PRICE = /₩\d|KRW \d/;

async function giveTickets(browser, performance, seats, email, recipientEmail) {
  const hold = await browser.hold(performance, seats);
  return browser.pay(hold, email, { recipientName: "Child", recipientEmail });
}

async function makeLink(browser, order, seat, email = "") {
  await browser.open(`transfer/${order}`, { seat, email, request: randomUUID() });
  const { transfers } = await house.api.tickets.listTransfers({ order });
  return `${order.split("/orders/")[0]}/transfers/${transfers.at(-1).token}`;
}

async function runErasure(fields) {
  const { name } = await house.api.jobs.startJob({ kind: "buyer-erasure", arguments: fields });
  return eventually("the end of the erasure", async () => {
    const job = await house.api.jobs.getJob({ name });
    return [Job_State.SUCCEEDED, Job_State.FAILED].includes(job.state) && job;
  });
}

test("a member who signs in halfway gets the member's price, and her coupon", async () => {
  const memberPrice = prices => ({
    ticketTypes: [
      { name: "member", grades: ["gold"], prices: prices.map(price => ({ ...price, amountMinor: 50_000n })) },
    ],
  });
  const { prices } = await house.api.catalog.getPerformance({ name: "performances/late-set" });
  const performance = await house.sellDate(memberPrice(prices));
  const campaign = {
    displayName: "Birthday cake",
    discount: { case: "percentBasisPoints", value: 1000 },
    performances: [performance],
    validDays: 7,
    perMemberMax: 1,
  };
  await house.api.coupons.createCampaign({ campaignId: "cake", campaign });
  await importMember(house, "2001", "mia@example.com");
  await house.api.coupons.issueCoupon({ campaign: "campaigns/cake", memberId: "2001" });

  const browser = arrive();
  const hold = await browser.hold(performance, [0]);
  assert.doesNotMatch((await browser.open(`pay/${hold}`)).words, /Birthday cake|₩50,000/);
  await browser.signIn("mia@example.com");
  const checkout = await browser.press(await browser.open(`pay/${hold}`), /Apply Birthday cake/, {
    ticket: "0:member",
  });
  assert.equal(readField(checkout, "amount"), "45000");
  const paid = await browser.pressPay(checkout, { buyerName: "Mia", terms: "on" });
  assert.equal(paid.heading, "Booking confirmed");
});

describe("households", { concurrency: 4 }, () => {
  for (const second of ["guest", "account"]) {
    test(`a second person, as ${second}, does not get the offer of the first one at that computer`, async () => {
      const [{ api }, performance, browser] = [house, await house.sellDate(), arrive()];
      const [first, other] = [`first-${second}@example.com`, `second-${second}@example.com`];
      const { name } = await api.seating.holdSeats({ performance, buyerId: "early", seats: [0, 1] });
      const wait = async (seat, email) => {
        await browser.open(`waitlist/${performance}`, { buyer: await browser.readBuyer(performance), email });
        await api.waitlist.joinWaitlist({ performance, buyerId: await browser.readBuyer(performance), seat });
      };
      await wait(0, first);
      if (second === "account") await browser.signIn(other);
      await wait(1, other);
      await api.seating.releaseHold({ name, buyerId: "early" });
      const links = [await house.takeLink(first, /free for you/), await house.takeLink(other, /free for you/)];
      const seats = await Promise.all(
        links.map(async link => (await arrive().open(link)).list("li", "ticket")[0].words),
      );
      assert.notEqual(seats[0], seats[1]);
    });
  }

  test("a person who signs in after a guest neither sees nor moves the guest's order", async () => {
    const [performance, browser] = [await house.sellDate(), arrive()];
    const order = await browser.buy(performance, [0], "guest@example.com");
    const hold = await browser.hold(performance, [1]);
    await browser.open(`choice/${hold}`, await browser.fillCheckout(hold, "guest@example.com"));
    await browser.signIn("lodger@example.com");
    assert.doesNotMatch((await browser.open(`pay/${hold}`)).text, /guest@example|Name guest/);
    await browser.open(`address/${order}`, { email: "lodger@example.com", request: randomUUID() });
    assert.deepEqual([await browser.listOrders(), await browser.canOpen(order)], [[], false]);
    assert.equal((await house.api.orderContacts.getOrderContact({ name: order })).details.email, "guest@example.com");
  });

  test("a guest who queues and signs in has the same place on her phone", async () => {
    const [{ api }, room, laptop] = [house, "waitingRooms/family", arrive()];
    await api.waitingRooms.createWaitingRoom({ name: room, waitingRoom: { displayName: "Lobby", paused: true } });
    const phases = [{ kind: 2, openTime: inDays(-1), closeTime: inDays(9), waitingRoom: room }];
    const performance = await house.sellDate({ phases, signInRequired: false });
    const guest = await laptop.readBuyer(performance);
    await api.waitingRooms.enterWaitingRoom({ name: room, buyerIds: [guest] });
    await laptop.signIn("queue@example.com");
    const phone = await arrive().signIn("queue@example.com");
    assert.deepEqual([await laptop.readBuyer(performance), await phone.readBuyer(performance)], [guest, guest]);
  });

  test("a recipient accepts at the sender's computer, sees no price, and is asked before a return", async () => {
    const [performance, browser] = [await house.sellDate(), arrive()];
    const order = await browser.buy(performance, [0, 1], "sender@example.com");
    const invitation = await browser.open(await makeLink(browser, order, 1));
    assert.match(
      (await browser.press(invitation, "Accept tickets", nameContact("sender@example.com"))).alert,
      /your own/,
    );
    const ticket = await browser.press(invitation, "Accept tickets", nameContact("sister@example.com"));
    const mail = await house.inbox.take("sister@example.com", /Your tickets/);
    assert.equal(ticket.heading, "Your ticket");
    for (const text of [ticket.words, mail.text]) assert.doesNotMatch(text, PRICE);
    assert.ok(await browser.canOpen(order), "the sender keeps the order");

    assert.deepEqual(
      ticket.listWords("button").filter(words => /Return/.test(words)),
      [],
    );
    const question = await browser.follow(ticket, "Return to sender");
    assert.equal(question.heading, "Return these tickets?");
    const phone = arrive();
    await phone.open(findLink(mail));
    await phone.open(`received/${order}`, { request: randomUUID() });
    assert.deepEqual((await house.api.orders.getOrder({ name: order })).transferredSeats, [1]);
    await browser.press(question, "Return to sender");
    assert.deepEqual((await house.api.orders.getOrder({ name: order })).transferredSeats, []);
  });

  test("a guest's gift sends her the receipt, and the child tickets without prices or rights", async () => {
    const [performance, mother, child] = [await house.sellDate(), arrive(), arrive()];
    const order = await giveTickets(mother, performance, [0, 1], "mother@example.com", "child@example.com");
    const [receipt, gift] = [
      await house.inbox.take("mother@example.com", /^Your booking/),
      await house.inbox.take("child@example.com", /^A gift/),
    ];
    const tickets = await child.open(findLink(gift));
    assert.match(receipt.text, PRICE);
    assert.match(tickets.words, /A gift from Name mother/);
    for (const text of [gift.text, gift.html, tickets.words, (await child.open("orders")).words])
      assert.doesNotMatch(text, PRICE);
    assert.match((await child.open("orders")).words, /Opened from a link/);

    const forwarded = arrive();
    await forwarded.open(findLink(receipt));
    for (const browser of [child, forwarded, await arrive().signIn("child@example.com")]) {
      for (const page of ["refund", "resale", "transfer"])
        await browser.open(`${page}/${order}`, { seat: 0, request: randomUUID() });
    }
    const { refunds, resales } = await house.api.orders.getOrder({ name: order });
    assert.deepEqual([refunds, resales, (await house.api.tickets.listTransfers({ order })).transfers], [[], [], []]);
    await mother.open("forget", {});
    assert.match((await (await mother.signIn("mother@example.com")).open(order)).words, /Refund this ticket/);
  });

  test("the payer of a gift corrects her own address, and a stranger is left with nothing", async () => {
    const [{ api }, performance, payer, stranger] = [house, await house.sellDate(), arrive(), arrive()];
    const order = await giveTickets(payer, performance, [0], "tpyo@example.com", "niece@example.com");
    const readCode = async () => (await api.tickets.listTickets({ parent: order })).tickets[0].code;
    await stranger.open(await house.takeLink("tpyo@example.com"));
    await house.inbox.take("niece@example.com", /^A gift/);
    const stray = await readCode();
    const correct = async email =>
      payer.press(await payer.follow(await payer.open(order), "Not your address"), "Send the tickets again", { email });
    await correct("gone@example.com");
    await eventually("the refusal", async () => /gone@example.com could not/.test((await payer.open(order)).alert));
    assert.match((await correct("typo@example.com")).words, /niece@example.com.*typo@example.com/);
    await house.inbox.take("tpyo@example.com", /address has changed/);
    await house.inbox.take("typo@example.com", /^Your booking/);
    assert.ok(await arrive().canOpen(await house.takeLink("niece@example.com", /^A gift/)));
    assert.deepEqual([await stranger.canOpen(order), (await readCode()) === stray], [false, false]);
    const [found] = (await api.contacts.searchContacts({ text: "typo@example.com" })).contacts;
    assert.deepEqual([found.email, found.giftRecipient], ["typo@example.com", false]);
  });

  test("the recipient of a gift is told only about her tickets, once they are paid", async () => {
    const [{ api, inbox }, payer] = [house, arrive()];
    const performance = await house.sellDate({ depositTtl: { seconds: 7_200n } });
    const order = await giveTickets(payer, performance, [0, 1], "pam@example.com", "rita@example.com");
    const unpaid = { recipientEmail: "secret@example.com", paymentKey: `sim.KRW.virtual-account.${randomUUID()}` };
    await payer.pay(await payer.hold(performance, [2]), "pam@example.com", unpaid);
    await inbox.take("rita@example.com", /^A gift/);
    const taker = arrive();
    const invitation = await taker.open(await makeLink(payer, order, 1, "tom@example.com"));
    assert.match((await inbox.take("tom@example.com", /Tickets for you/)).text, /Name pam wants to give/);
    await taker.press(invitation, "Accept tickets", nameContact("tom@example.com"));
    await inbox.take("pam@example.com", /transfer was accepted/);
    await inbox.take("rita@example.com", /no longer valid/);

    const updateMask = { paths: ["start_time"] };
    await api.admin.updatePerformance({ performance: { name: performance, startTime: inDays(99) }, updateMask });
    assert.doesNotMatch((await inbox.take("rita@example.com", /^New date/)).text, /refund/);
    await api.admin.cancelPerformance({ name: performance, reason: "ill" });
    await inbox.take("pam@example.com", /^Refund for/);
    await inbox.take("rita@example.com", /^Cancelled/);
    await eventually("all mail", async () => !(await api.mail.listMail({ performance, state: 1 })).messages.length);
    assert.deepEqual(["rita@example.com", "secret@example.com"].flatMap(inbox.listUnread), []);
  });

  test("a new address takes along only the ticked orders of guests, and stays hidden from a gift's payer", async () => {
    const [performance, family, giver] = [await house.sellDate(), "family@example.com", arrive()];
    const [own, other] = [await arrive().buy(performance, [0], family), await arrive().buy(performance, [1], family)];
    const gift = await giveTickets(giver, performance, [2], "aunt@example.com", family);
    const mover = await arrive().signIn(family);
    await mover.changeAddress("private@example.com", [own]);
    await house.inbox.take(family, /address has changed/);
    assert.deepEqual(await mover.listOrders(), [own, gift].sort());
    assert.deepEqual(await (await arrive().signIn(family)).listOrders(), [other]);
    for (const page of [gift, `tickets/${gift}`, `address/${gift}`])
      assert.doesNotMatch((await giver.open(page)).text, /private@/);
  });

  test("a refused mail is told: of a link, of accepted tickets and of a sign-in", async () => {
    const [performance, sender, taker] = [await house.sellDate(), arrive(), arrive()];
    const order = await sender.buy(performance, [0, 1], "bounce@example.com");
    const link = await makeLink(sender, order, 1, "gone@example.com");
    const waitForWords = (browser, path, words) =>
      eventually(String(words), async () => {
        const page = await browser.open(path);
        return words.test(page.words) && page;
      });
    await waitForWords(sender, order, /link could not be delivered to gone@example.com/);
    await taker.press(await taker.open(link), "Accept tickets", nameContact("gone@example.org"));
    const ticket = await waitForWords(taker, `received/${order}`, /gone@example.org could not be delivered/);
    await taker.open((await taker.follow(ticket, "Wrong address")).url, {
      email: "found@example.org",
      request: randomUUID(),
    });
    await house.inbox.take("found@example.org", /Your tickets/);

    await taker.open("sign-in", { email: "gone@example.net" });
    await waitForWords(taker, "sign-in/code?check=1", /could not be delivered to this address/);
  });

  test("My tickets says where the seats are now", async () => {
    const [{ api }, performance, browser] = [house, await house.sellDate(), arrive()];
    const [given, listed] = [
      await browser.buy(performance, [0], "busy@example.com"),
      await browser.buy(performance, [1], "busy@example.com"),
    ];
    const buyerId = await browser.readBuyer(performance);
    const { token } = await api.tickets.transferTicket({ order: given, buyerId, seats: [0] });
    await api.tickets.acceptTransfer({ performance, token, buyerId: "friend" });
    await api.orders.listForResale({ name: listed, buyerId, seats: [1] });
    const waitForStates = states =>
      eventually(states.join(), async () => {
        const { words } = await browser.open("orders");
        return states.every(state => words.includes(state)) && !/Booking confirmed|refunded/i.test(words);
      });
    await waitForStates(["Transferred", "Offered for resale"]);
    await arrive().buy(performance, [1], "next@example.com");
    await waitForStates(["Transferred", "Resold"]);
  });

  test("an erasure waits for the ticket of a gift, and the buyer is told why", async () => {
    const [performance, giver, email] = [await house.sellDate(), arrive(), "leaving@example.com"];
    const order = await giveTickets(giver, performance, [0], "uncle@example.com", email);
    const browser = await arrive().signIn(email);
    const buyer = await browser.readBuyer(performance);
    assert.match((await browser.open("account/erasure", {})).words, /has to wait.*Gala/);
    assert.match((await house.inbox.take(email, /request to delete/)).text, /has to wait.*Gala/);
    assert.match((await browser.open("account")).words, /You have asked us to delete your data/);
    assert.equal((await runErasure({ buyer })).state, Job_State.FAILED);
    await house.api.orders.refundOrder({ name: order, reason: "erasure" });
    await house.inbox.take(email, /no longer valid/);
    assert.equal((await runErasure({ buyer })).state, Job_State.SUCCEEDED);
    assert.deepEqual((await house.api.contacts.searchContacts({ text: email })).contacts, []);
    assert.ok(await giver.canOpen(order));
  });

  test("staff find a gift's recipient as such, and export only his own data", async () => {
    const [{ api }, performance, payer] = [house, await house.sellDate(), await arrive().signIn("payer@example.com")];
    await giveTickets(payer, performance, [0], "payer@example.com", "nephew@example.com");
    const [{ buyerId, giftRecipient }] = (await api.contacts.searchContacts({ text: "nephew@example.com" })).contacts;
    const exported = await api.contacts.exportBuyer({ buyerId, email: "nephew@example.com" });
    const text = JSON.stringify(exported, (_, value) => (typeof value === "bigint" ? String(value) : value));
    assert.deepEqual([giftRecipient, text.includes("nephew@"), /payer@|198000/.test(text)], [true, true, false]);
  });
});
