// Orders without their own contact, as those from before format 11 are.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { test } from "node:test";
import { eventually } from "./house.mjs";
import { HttpBrowser, openMailingShop } from "./http-browser.mjs";
import { writeLinks } from "./released-cookies.mjs";

async function openSale(context) {
  const house = await openMailingShop();
  context.after(house.close);
  const [{ api }, performance, browser] = [house, await house.sellDate(), new HttpBrowser(house)];
  async function buyAsBefore(email) {
    const { name: hold, buyerId, amountMinor } = await api.seating.holdSeats({ performance, buyerId: await browser.readBuyer(performance), seats: [0] });
    await api.contacts.updateContact({ contact: { buyerId, email } });
    return api.orders.payHold({ hold, buyerId, amountMinor, paymentKey: randomUUID() });
  }
  return { house, api, performance, browser, buyAsBefore };
}

test("an address that has overwritten an account's contact opens no order, and the account hears of a cancellation", async context => {
  const { house, api, performance, browser, buyAsBefore } = await openSale(context);
  await browser.signIn("ann@example.com");
  const [{ name }, bob] = [await buyAsBefore("bob@example.com"), await new HttpBrowser(house).signIn("bob@example.com")];
  assert.deepEqual([await browser.canOpen(name), await bob.canOpen(await house.takeLink("bob@example.com"))], [true, false]);
  await api.admin.cancelPerformance({ name: performance, reason: "A storm" });
  await house.inbox.take("ann@example.com", /cancelled/i);
});

test("export and erasure cover a guest's order after another person has used that browser", async context => {
  const { house, api, performance, browser, buyAsBefore } = await openSale(context);
  const { name } = await buyAsBefore("ann@example.com");
  await browser.buy(performance, [1], "bob@example.com");
  const ann = await new HttpBrowser(house).signIn("ann@example.com");
  const { text } = await ann.open("account/export");
  assert.deepEqual([text.includes(name), text.includes("bob@")], [true, false]);
  await api.orders.refundOrder({ name });
  await house.inbox.take("ann@example.com", /Refund/);
  await api.jobs.startJob({ kind: "buyer-erasure", arguments: { buyer: await ann.readBuyer(performance) } });
  await eventually("erasure", async () => (await api.contacts.searchContacts({})).contacts.map(each => each.email).join() === "bob@example.com");
});

test("a guest's link with only a key leads to a new one", async context => {
  const { house, buyAsBefore } = await openSale(context);
  const [order, phone] = [await buyAsBefore("ann@example.com"), new HttpBrowser(house)];
  await house.takeLink("ann@example.com");
  await phone.open(`link/${order.name}`, { key: writeLinks(order).split("=")[1] });
  assert.ok(await phone.canOpen(await house.takeLink("ann@example.com", /link to your booking/)));
});
