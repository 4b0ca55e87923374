// The steps of the model test. Each acts on the real shop, and tells the model what must follow.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { Job_State, Order_State, timestampFromDate } from "@earlybird/sdk";
import { eventually } from "./house.mjs";
import { importMember } from "./http-browser.mjs";

const ORDERS_MAX = 6;
/** The node's limit for one address in an hour. */
const CODES_MAX = 5;
const CHANGED = /address has changed/;

async function signIn({ model, browser, address, codes }) {
  if (browser.address || codes.filter(each => each === address).length >= CODES_MAX) return;
  codes.push(address);
  await browser.real.signIn(address);
  model.signIn(browser, address);
}

/** `interrupt` runs before one of the steps of the purchase, and `recipient` makes it a gift. */
async function buy({ model, browser, performance, pick }, address, { interrupt, recipient = address } = {}) {
  if (model.orders.length >= ORDERS_MAX) return;
  const [moment, seats] = [pick(["hold", "form", "payment"]), [0, 1, 2].map(seat => seat + 3 * model.orders.length)];
  const reach = async step => step === moment && (await interrupt?.());
  const gift = recipient === address ? {} : { recipientName: "Friend", recipientEmail: recipient };
  await browser.real.open(performance);
  browser.isActive ||= !browser.address;
  await reach("hold");
  const [buyer, hold] = [model.findBuyer(browser), await browser.real.hold(performance, seats)];
  const share = { buyer, payer: buyer, address: recipient, link: {}, corrections: 0 };
  if (recipient !== address) share.giver = { address, link: {} };
  await reach("form");
  await browser.real.open(`choice/${hold}`, { ...(await browser.real.fillCheckout(hold, address)), ...gift });
  const order = { seats, share: Object.assign(share, { payer: model.findBuyer(browser) }) };
  model.orders.push(order);
  await reach("payment");
  share.payer = model.findBuyer(browser);
  order.name = await browser.real.pay(hold, address, gift);
  model.expectConfirmation(share);
}

function expectCorrection({ model, order: { share }, address }) {
  if (share.address !== address) model.mail.push([share.address, CHANGED]);
  share.corrections++;
  model.readdress(share, address);
  model.expectConfirmation(share);
}

const readSettled = (api, name) => eventually("settled order", async () => {
  const order = await api.orders.getOrder({ name });
  return order.state !== Order_State.REFUNDING && order;
});

export const STEPS = {
  buy: world => buy(world, world.browser.address ?? world.address),
  typeOtherAddress: world => buy(world, world.address),
  give: world => buy(world, world.browser.address ?? world.pick(world.addresses), { recipient: world.address }),
  signInHalfway: world => buy(world, world.pick(world.addresses), { interrupt: () => signIn(world) }),
  signIn,
  async changeUser(world) {
    await STEPS.leave(world);
    await signIn(world);
  },
  async mistype(world) {
    await buy(world, world.addAddress());
    await world.receiveMail();
    await STEPS.correctInBrowser({ ...world, order: world.model.orders.findLast(order => !order.isOver) });
  },
  async leave({ model, browser }) {
    await browser.real.open(browser.address ? "sign-out" : "forget", {});
    model.clear(browser);
  },
  async signOutEverywhere({ model, browser }) {
    if (!browser.address) return;
    await browser.real.open("account/sign-out", {});
    model.endSessions(browser.address);
  },
  async forwardLink({ browser, links, pick }) {
    const link = pick(links);
    if (!link) return;
    await browser.real.open(link.url);
    browser.links.add(link);
  },
  async changeAddress({ model, browser, addAddress, pick }) {
    if (!browser.address) return;
    const [old, address] = [browser.address, addAddress()];
    const isGuests = ({ share }) => share.payer.startsWith("guest") && model.findPayer(share).address === old;
    const ticked = model.orders.filter(order => isGuests(order) && pick([true, false]));
    await browser.real.changeAddress(address, ticked.map(order => order.name));
    model.endSessions(old, browser);
    model.moveShares(old, address, ticked);
    model.accounts.set(address, { ...model.accounts.get(old), hasChosenAddress: true }).delete(old);
    model.mail.push([old, CHANGED]);
    browser.address = address;
  },
  async importMember({ house, model, address, addAddress, seed }) {
    const account = model.accounts.get(address);
    if (!account?.isMember) {
      const id = model.drawId(`member ${seed}`);
      model.accounts.set(address, { id, former: account?.id, guests: account?.guests ?? [], isMember: true });
      return importMember(house, id, address);
    }
    // The list had the wrong address.
    const right = addAddress();
    if (account.hasChosenAddress) return importMember(house, account.id, right);
    model.endSessions(address);
    model.accounts.set(right, { id: account.id, guests: [], isMember: true }).delete(address);
    if (account.former) model.accounts.set(address, { id: account.former, guests: account.guests });
    model.mail.push([address, CHANGED]);
    return importMember(house, account.id, right);
  },
  async correctInBrowser(world) {
    const { model, browser, order, address } = world;
    if (!order) return;
    await browser.real.open(`address/${order.name}`, { email: address, request: randomUUID() });
    if (model.hasPaid(browser, order.share) && order.share.corrections < 5) expectCorrection(world);
    const { received } = order;
    if (model.opens(browser, order.share) || !model.opens(browser, received)) return;
    if (!model.hasPaid(browser, received) || received.corrections++ >= 5) return;
    if (received.address !== address) model.mail.push([received.address, CHANGED]);
    model.readdress(received, address);
    model.mail.push([address, /^Your tickets for/, received.link]);
  },
  async correctAtCounter(world) {
    const { house, order, address, pick } = world;
    if (!order) return;
    await house.api.orderContacts.correctOrderContact({ name: order.name, contact: { email: address }, reissueTickets: pick([true, false]) });
    expectCorrection(world);
  },
  async sellAtCounter({ house: { api }, model, performance, address }) {
    if (model.orders.length >= ORDERS_MAX) return;
    const [buyerId, seats] = [`counter-${randomUUID().slice(0, 8)}`, [0, 1, 2].map(seat => seat + 3 * model.orders.length)];
    const { name: hold, amountMinor } = await api.seating.holdSeats({ performance, buyerId, seats, boxOffice: true });
    const { name } = await api.boxOffice.sellHold({ hold, buyerId, amountMinor, channel: 1, contact: { email: address } });
    const id = model.drawId("guest at the counter");
    model.orders.push({ name, seats, isCash: true, share: { buyer: id, payer: id, address, link: {}, corrections: 0 } });
    model.expectConfirmation(model.orders.at(-1).share);
  },
  async refund({ house, model, browser, order }) {
    if (!order || order.hasRefund || order.isCash) return;
    const quote = await browser.real.open(`refund/${order.name}?seat=${order.seats[0]}`);
    const request = new Map(quote.listFields()).get("request") ?? randomUUID();
    await browser.real.open(`refund/${order.name}`, { seat: order.seats[0], request });
    order.hasRefund = model.refunds(browser, order.share);
    assert.equal((await readSettled(house.api, order.name)).refunds.length, Number(order.hasRefund));
    if (order.hasRefund) model.expectRefund(order.share);
  },
  async transfer({ house, model, browser, order, address, performance, pick }) {
    const taker = order && !order.received && pick(model.browsers);
    const isSender = taker && model.findBuyer(taker) === order.share.buyer;
    if (!taker || (isSender && [taker.address, model.findPayer(order.share).address].includes(address))) return;
    await browser.real.open(`transfer/${order.name}`, { seat: order.seats[1], request: randomUUID() });
    const { transfers: [transfer] } = await house.api.tickets.listTransfers({ order: order.name });
    assert.equal(Boolean(transfer), model.changes(browser, order.share));
    if (!transfer) return;
    await taker.real.open(`${performance}/transfers/${transfer.token}`, { buyerName: "Taker", email: address, request: randomUUID() });
    // A second person at the sender's computer gets an id of their own.
    if (isSender) Object.assign(taker, { formerGuests: [taker.guest, ...taker.formerGuests] }, model.drawGuest());
    const buyer = isSender ? taker.guest : model.findBuyer(taker);
    order.received = { buyer, payer: buyer, address, link: {}, corrections: 0 };
    model.mail.push([address, /^Your tickets for/, order.received.link]);
    model.mail.push([model.findPayer(order.share).address, /transfer was accepted/]);
    if (order.share.giver) model.mail.push([order.share.address, /no longer valid/]);
  },
  async postpone({ house, model, seed, performance: name }) {
    // The seeds share a hall, which has one date for each start.
    const startTime = timestampFromDate(new Date(Date.UTC(2100, 0, ++model.lastId, 0, seed)));
    await house.api.admin.updatePerformance({
      performance: { name, startTime },
      updateMask: { paths: ["start_time"] },
      correction: true,
    });
    for (const order of model.orders.filter(each => !each.isOver)) {
      const addresses = [...model.listAddresses(order.share), order.received?.address];
      for (const address of new Set(addresses.filter(Boolean))) model.mail.push([address, /^New date/]);
    }
  },
  async erase({ house: { api }, model, browser, receiveMail }) {
    const { address } = browser;
    if (!address) return;
    const ids = model.listErasedIds(address);
    const isOwn = share => ids.includes(share.buyer) || ids.includes(share.payer);
    const isTouched = share => share && (isOwn(share) || [share.address, share.giver?.address].includes(address));
    // A valid ticket prevents the erasure.
    for (const order of model.orders.filter(each => !each.isOver && (isTouched(each.share) || isTouched(each.received)))) {
      const { refunds } = await api.orders.refundOrder({ name: order.name, reason: "erasure" });
      if (order.isCash) await api.orders.settleRefund({ name: order.name, refund: refunds.at(-1).number, outcome: 1 });
      order.isOver = true;
      model.expectRefund(order.share);
      if (order.received) model.mail.push([Object.assign(order.received, { isVoid: true }).address, /no longer valid/]);
    }
    await receiveMail();
    const { buyers } = JSON.parse((await browser.real.open("account/export")).text);
    await browser.real.open("account/erasure", {});
    model.mail.push([address, /request to delete/]);
    await receiveMail();
    const requested = (await api.contacts.listErasureRequests({ pageSize: 1000 })).erasureRequests.map(request => request.buyerId);
    assert.equal(buyers.length, new Set(ids).size);
    for (const buyer of buyers.map(each => each.buyer_id ?? each.buyerId)) {
      assert.ok(requested.includes(buyer));
      const { name } = await api.jobs.startJob({ kind: "buyer-erasure", arguments: { buyer } });
      await eventually("erasure", async () => {
        const job = await api.jobs.getJob({ name });
        assert.notEqual(job.state, Job_State.FAILED, job.error);
        return job.state === Job_State.SUCCEEDED;
      });
    }
    for (const share of model.shares.filter(isTouched)) {
      for (const each of [share, share.giver]) {
        if (each && (isOwn(share) || each.address === address)) model.readdress(each, null);
      }
      for (const role of ["buyer", "payer"]) if (ids.includes(share[role])) share[role] = "erased";
    }
    model.endSessions(address);
    model.accounts.delete(address);
  },
};
