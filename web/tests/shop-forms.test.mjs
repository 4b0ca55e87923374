// A form keeps what was typed, and the box office finds its buyer.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { HttpBrowser, importMember, openMailingShop, readField } from "./http-browser.mjs";

let house;
before(async () => (house = await openMailingShop()));
after(() => house?.close());

const TYPO = "olaf@example,org";

test("a second checkout returns with the mistyped address and its message, whichever button was pressed", async () => {
  const [performance, browser] = [await house.sellDate(), new HttpBrowser(house)];
  await browser.buy(performance, [0], "ida@example.org");
  const hold = await browser.hold(performance, [1]);
  const form = { ...(await browser.fillCheckout(hold, TYPO)), phone: "ask me", terms: readField(await browser.open(`pay/${hold}`), "terms") };
  for (const button of ["pay", "choice"]) {
    const page = await browser.open(`${button}/${hold}`, form);
    assert.deepEqual([readField(page, "email"), readField(page, "phone"), page.url.search], [TYPO, "ask me", "?failure=EMAIL_INVALID"]);
    assert.match(page.text, /name="terms"[^>]* checked/);
  }
  const mended = { ...form, email: "o’dwyer@example.org", phone: "", promo: "SPRNG" };
  const refused = await browser.open(`pay/${hold}`, mended);
  assert.equal(readField(refused, "promo"), "SPRNG");
  await browser.open(`pay/${hold}`, { ...mended, triedPromo: readField(refused, "triedPromo") });
  assert.ok(await house.takeLink("o'dwyer@example.org"));
  assert.equal(browser.cookies.has("typed"), false);
});

test("the account, a code, a transfer and its acceptance keep their fields", async () => {
  const [performance, browser] = [await house.sellDate({ allotments: [{ id: "fans", seats: [20], grades: ["fan"] }] }), await new HttpBrowser(house).signIn("ann@example.org")];
  assert.equal(readField(await browser.open("account", { buyerName: "Ann", email: TYPO }), "email"), TYPO);
  assert.equal(readField(await browser.open("account"), "email"), "ann@example.org");
  assert.equal(readField(await browser.open(`code/${performance}`, { code: '"><b>' }), "code"), "&quot;&gt;&lt;b&gt;");
  const order = await browser.buy(performance, [0, 1], "ann@example.org");
  const page = await browser.open(`transfer/${order}`, { seat: 1, email: TYPO, request: "a" });
  assert.deepEqual([readField(page, "email"), page.text.match(/"\d" checked/g)], [TYPO, ['"1" checked']]);
  const [link] = /transfers\/[^"]+/.exec((await browser.open(`transfer/${order}`, { seat: 1, request: "b" })).text);
  assert.equal(readField(await new HttpBrowser(house).open(`${performance}/${link}`, { buyerName: "Olaf", email: TYPO }), "email"), TYPO);
});

test("a sign-in at the checkout keeps the promo code and the typed fields, and fills the empty ones", async () => {
  await importMember(house, "1002", "uma@example.org");
  await house.api.contacts.updateContact({ contact: { buyerId: "1002", name: "Uma", email: "uma@example.org", phone: "555 0100" } });
  const campaign = { displayName: "Half", promoCode: "HALF", discount: { case: "percentBasisPoints", value: 5000 }, validDays: 1, perMemberMax: 1, claimable: true };
  await house.api.coupons.createCampaign({ campaignId: "half", campaign });
  const [performance, browser] = [await house.sellDate(), new HttpBrowser(house)];
  const hold = await browser.hold(performance, [0]);
  const reduced = await browser.open(`choice/${hold}`, { buyerName: "", email: "", phone: "555 0199", promo: "HALF" });
  const next = decodeURIComponent(/sign-in\?next=(.*?)"/.exec(reduced.text)[1]);
  await browser.open("sign-in", { email: "uma@example.org", next });
  const page = await browser.open("sign-in/code", { code: await browser.takeCode("uma@example.org"), next });
  const fields = ["amount", "buyerName", "email", "phone"].map(name => readField(page, name));
  assert.deepEqual(fields, [readField(reduced, "amount"), "Uma", "uma@example.org", "555 0199"]);
});

test("a member keeps the language of their mail until they choose another", async () => {
  await importMember(house, "1001", "gia@example.org");
  await house.api.contacts.updateContact({ contact: { buyerId: "1001", email: "gia@example.org", language: "it" } });
  const [performance, browser] = [await house.sellDate(), await new HttpBrowser(house).signIn("gia@example.org")];
  const buy = async seat => (await house.api.orderContacts.getOrderContact({ name: await browser.buy(performance, [seat], "gia@example.org") })).details.language;
  await browser.open("account", { buyerName: "Gia", email: "gia@example.org" });
  assert.equal(await buy(0), "it");
  await browser.open("orders?language=ko");
  assert.equal(await buy(1), "ko");
});

test("a guest is found by some words of the name, and by the national form of the number", async () => {
  const [performance, browser] = [await house.sellDate(), new HttpBrowser(house)];
  const hold = await browser.hold(performance, [0]);
  await browser.open(`pay/${hold}`, { ...(await browser.fillCheckout(hold, "m@example.org")), buyerName: "Mara Elise Quill", phone: "+82 2 555 0123" });
  for (const text of ["Mara Quill", "Quill, Mara", "02-555-0123"]) {
    assert.deepEqual((await house.api.orders.listOrders({ parent: "performances/-", text })).orders.map(order => order.hold), [hold]);
    assert.deepEqual((await house.api.contacts.searchContacts({ text })).contacts.map(contact => contact.orderContact), [hold]);
  }
});

const createCampaign = (campaignId, terms) =>
  house.api.coupons.createCampaign({
    campaignId,
    campaign: {
      displayName: campaignId,
      discount: { case: "percentBasisPoints", value: 1000 },
      currencyCode: "KRW",
      validDays: 1,
      perMemberMax: 1,
      ...terms,
    },
  });

test("a refused code leaves the ticket types, and a way back to the map leaves the code", async () => {
  await createCampaign("large", { promoCode: "LARGE", claimable: true, spendMinMinor: 350_000n });
  await createCampaign("small", { promoCode: "SMALL", claimable: true });
  const [performance, browser] = ["performances/late-set", new HttpBrowser(house)];
  const checkout = await browser.checkOut(performance, [0, 1]);
  const ticket = ["0:child", "1:"];
  const refused = await browser.press(checkout, "Use code", { ticket, promo: "LARGE" });
  assert.deepEqual([readField(refused, "amount"), readField(refused, "promo")], ["301000", "LARGE"]);
  assert.match(refused.alert, /minimum/);
  const reduced = readField(await browser.press(refused, "Use code", { promo: "SMALL" }), "amount");
  assert.equal(reduced, "271300");
  assert.equal(
    readField(await browser.press(await browser.open(checkout.path), "Use code", { promo: "LARGE" }), "amount"),
    reduced,
  );
  await browser.open(performance);
  assert.equal(readField(await browser.open(checkout.path), "amount"), reduced);
});

test("a declined payment keeps the form and the terms, and a returning account finds its name", async () => {
  const [performance, browser] = [await house.sellDate(), await new HttpBrowser(house).signIn("eva@example.org")];
  const checkout = await browser.checkOut(performance, [0]);
  const typed = { buyerName: "Eva Berg", phone: "555 0101", terms: readField(checkout, "terms") };
  const wrong = await browser.press(checkout, /^Pay /, { ...typed, recipientName: "Son" });
  assert.ok(
    "autofocus" in wrong.list("input").find(({ attributes }) => attributes.name === "recipientEmail").attributes,
  );
  await browser.pressPay(wrong, { recipientEmail: "son@example.org", paymentKey: "sim.KRW.REJECT_CARD_PAYMENT.1" });
  const again = await browser.prefer("ko").open(checkout.path);
  const fields = Object.fromEntries(again.listFields());
  assert.deepEqual(fields, { ...fields, ...typed, recipientName: "Son", recipientEmail: "son@example.org" });
  await browser.pressPay(await browser.prefer("en").open(checkout.path));
  const next = await browser.checkOut(performance, [1]);
  assert.deepEqual([readField(next, "buyerName"), readField(next, "recipientName")], ["Eva Berg", ""]);
});

test("a coupon is offered also after fifty later ones for another date", async () => {
  const [performance, other] = [await house.sellDate(), await house.sellDate()];
  await importMember(house, "1003", "zoe@example.org");
  await createCampaign("tonight", { performances: [performance] });
  await createCampaign("later", { performances: [other], perMemberMax: 50 });
  const issue = id => house.api.coupons.issueCoupon({ campaign: `campaigns/${id}`, memberId: "1003" });
  await issue("tonight");
  await Promise.all(Array.from({ length: 50 }, () => issue("later")));
  const checkout = await (await new HttpBrowser(house).signIn("zoe@example.org")).checkOut(performance, [0]);
  assert.deepEqual(
    checkout
      .list("p", "offer")
      .map(offer => offer.listWords("b")[0])
      .sort(),
    ["Welcome: 10% off", "tonight"],
  );
});
