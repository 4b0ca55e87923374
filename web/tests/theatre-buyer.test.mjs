// One face for the buyer: the same seller, time, seat and price on pages, in mail, in PDF files and in calendars.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { timestampFromDate } from "@earlybird/sdk";
import { PDFiumLibrary } from "@hyzyla/pdfium";
import ICAL from "ical.js";
import { openBrowser } from "./browser.mjs";
import { checkPage, eventually } from "./house.mjs";
import { findLink, HttpBrowser, Markup, readField } from "./http-browser.mjs";
import { openTheatre, SELLER } from "./theatre.mjs";

let house;
let browser;
let pdfium;
before(async () => {
  [house, browser] = await Promise.all([openTheatre({ stripe: {} }), openBrowser()]);
  pdfium = await PDFiumLibrary.init();
  await house.setProfile();
});
after(() => Promise.all([house?.close(), browser?.close()]));

const inDays = days => timestampFromDate(new Date(Date.now() + days * 86_400_000));
const findFile = (mail, ending) => Buffer.from(Object.entries(mail.files).find(([name]) => name.endsWith(ending))[1], "base64");
const readEntry = file => new ICAL.Event(new ICAL.Component(ICAL.parse(String(file))).getFirstSubcomponent("vevent"));

async function readPdf(file) {
  const pages = [...(await pdfium.loadDocument(file)).pages()].map(page => page.getText());
  return pages.join(" ");
}

async function buy(date, seats, email) {
  const buyer = new HttpBrowser(house);
  const hold = await buyer.hold(date, seats);
  const page = await buyer.open(`pay/${hold}`, { ...(await buyer.fillCheckout(hold, email)), paymentKey: `ctoken_sim.card.${randomUUID()}` });
  return [buyer, (await buyer.waitForPayment(page)).path];
}

function checkFacts(what, text, ...facts) {
  for (const fact of facts) assert.match(text.replace(/\s+/g, " "), new RegExp(fact), what);
}

const keep = (name, content) => process.env.SCREENSHOTS && writeFile(join(process.env.SCREENSHOTS, name), content);

for (const [locale, first, second] of [["en", /21 March 2099(,| at) 19:30/, /4 April 2099(,| at) 19:30/], ["ko", /3월 21일.{3,5} 오후 7:30/, /4월 4일.{3,5} 오후 7:30/]]) {
  test(`an order with a fee, a coupon, tax and a postponement reads the same everywhere (${locale})`, async () => {
    const [date, email] = [await house.stage(`play-${locale}`), `${locale}@example.com`];
    const buyer = new HttpBrowser(house).prefer(locale);
    const look = (what, page, ...facts) => checkFacts(what, page.words, SELLER, ...facts);
    const [ticket, receipt] = [["Lower 106", "£30\\.30"], ["1 Quay Street, Bristol", "GB123", "VAT", "£5\\.05", "£1\\.50", "£3\\.20"]];
    look("list", await buyer.open("/"), first);
    const description = "an <b>island</b> and \\*one\\* spell";
    look("event", await buyer.open(`events/play-${locale}-1`), first, "£33\\.50", "Senior £25\\.50", description);
    await buyer.open(date);
    const map = await buyer.open(`code/${date}`, { code: `PLAY-${locale}10` });
    assert.equal(map.list("p", "status").length, 1, "the seat page keeps a promo code for the checkout");
    const checkout = await buyer.checkOut(date, [4]);
    look("checkout", checkout, first, ...ticket);
    const typed = { buyerName: "Ann", email, terms: readField(checkout, "terms") };
    const bought = await buyer.waitForPayment(await buyer.press(checkout, /£30\.30/, typed));
    const [order, confirmation] = [bought.url.pathname, await house.inbox.take(email, /Tempest/)];
    const { bookingReference } = await house.api.orders.getOrder({ name: order.slice(1) });
    ticket.push(bookingReference);
    look("order", bought, first, ...ticket, ...receipt);
    const download = async kind => (await buyer.open(kind + order)).bytes;
    const saved = readEntry(await download("calendar"));

    await house.ctl("postpone", date, "--to", "2099-04-04 19:30", "--reason", "A storm");
    const news = await house.inbox.take(email, /Tempest/);
    checkFacts("deadline", news.text, /(23|11):59/);
    for (const [what, address] of [["moved", findLink(news)], ["tickets", `/tickets${order}`]]) {
      look(what, await buyer.open(address), second, ...ticket);
    }
    for (const [file, time] of [[findFile(confirmation, ".pdf"), first], [findFile(news, ".pdf"), second], [await download("pdf"), second]]) {
      // A machine without a Korean font prints boxes.
      checkFacts("PDF", await readPdf(file), SELLER, "GB123", locale === "en" ? time : "7:30", ...ticket);
      await keep(`${locale}-ticket.pdf`, file);
    }
    for (const entry of [findFile(news, ".ics"), await download("calendar")].map(readEntry)) {
      assert.deepEqual([entry.uid, entry.sequence > saved.sequence, `${entry.startDate} ${entry.endDate}`], [saved.uid, true, "2099-04-04T18:30:00Z 2099-04-04T20:30:00Z"]);
      const text = `${entry.location} ${entry.description}`;
      checkFacts("calendar", text, "^Main House", `${SELLER}, 1 Quay`, "one interval", ...ticket);
    }
    for (const [what, mail, facts] of [["mail", confirmation, [first, ...receipt]], ["news", news, [second]]]) {
      checkFacts(what, mail.text, SELLER, ...ticket, ...facts);
      assert.equal(Object.keys(mail.pictures).length, 2);
      look(what, new Markup(mail.html), ...ticket, ...facts);
    }
  });
}

test("on a phone, the pages and the mail have the seller's pictures, colour and prices, and fit", async () => {
  const [date, email, buyer] = [await house.stage("phone-face"), "face@example.com", new HttpBrowser(house)];
  const page = await browser.newPage({ viewport: { width: 390, height: 844 }, reducedMotion: "reduce" });
  const checkWidth = async what => {
    assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 390, what);
    if (process.env.SCREENSHOTS) await keep(`${what}.png`, await page.screenshot({ fullPage: true }));
  };
  await buyer.showIn(page, "events/phone-face-1");
  await checkWidth("event");
  const readWidths = all => Promise.all(all.map(each => each.decode().then(() => each.naturalWidth)));
  assert.deepEqual(await page.locator("img").evaluateAll(readWidths), [96, 200]);
  const hold = await buyer.hold(date, [4]);
  await buyer.showIn(page, date);
  const colour = await page.locator(".hold .main").evaluate(button => getComputedStyle(button).backgroundColor);
  assert.equal(colour, "rgb(122, 31, 61)");
  checkFacts("map", String(await page.locator(".panel").allInnerTexts()), "Lower 106", "£33\\.50", "Senior.*£25\\.50");
  await checkWidth("map");
  const form = { ...(await buyer.fillCheckout(hold, email)), paymentKey: `ctoken_sim.card.${randomUUID()}` };
  await buyer.showIn(page, (await buyer.waitForPayment(await buyer.open(`pay/${hold}`, form))).url);
  assert.equal(await page.locator("main button:visible, main input:visible").count(), 0);
  await checkWidth("order");
  await checkPage(page);
  const { html, pictures } = await house.inbox.take(email, /Tempest/);
  await page.goto("about:blank");
  await page.setContent(html.replace(/cid:([^"]+)/g, (_, id) => `data:image/jpeg;base64,${pictures[`<${id}>`]}`));
  await checkWidth("mail");
  await page.close();
});

test("an order offers the refund that it was promised, and gives the reason against a resale", async () => {
  const date = await house.stage("terms");
  const [buyer, order] = await buy(date, [0, 1], "terms@example.com");
  await house.inbox.take("terms@example.com", /Your booking/);
  for (const refundPolicy of [{ buyersForbidden: true }, { closeTime: inDays(-1) }]) {
    await house.update(date, { refundPolicy }, "refund_policy");
    const { text } = await buyer.open(order);
    assert.match(text, /Request a refund[\s\S]*only while their category is sold out/);
    assert.doesNotMatch(text, /non-refundable|deadline has passed|href="\/resell/);
  }
  await buyer.press(await buyer.open(`refund/${order}?seat=0`), "Confirm refund");
  await house.inbox.take("terms@example.com", /Refund/);
  const { messages } = await house.api.mail.listMail({ performance: date });
  await house.api.mail.resendMail({ name: messages.find(message => message.kind === 1).name });
  assert.match((await house.inbox.take("terms@example.com", /Your booking/)).text, /seat 1 \(Refunded\): £33.50\n.*seat 2: £33.50[\s\S]*Bought on[\s\S]*Refunded: £33.50/);
  const { tickets: [{ code }] } = await house.api.tickets.listTickets({ parent: order });
  await house.api.checkIns.checkIn({ performance: date, scans: [{ id: randomUUID(), ticket: { case: "code", value: code } }] });
  const { text } = await buyer.open(order);
  assert.ok(text.includes("used at the door") && !text.includes("Change or return"));
});

test("terms that change during a checkout must be accepted again", async () => {
  const buyer = new HttpBrowser(house);
  const hold = await buyer.hold(await house.stage("small-print"), [0]);
  const [, terms] = (await buyer.open(`pay/${hold}`)).text.match(/name="terms" value="(.*?)"/);
  const form = { ...(await buyer.fillCheckout(hold, "print@example.com")), terms, paymentKey: `ctoken_sim.card.${randomUUID()}` };
  await house.write("terms.md", "No resale, and no dogs.");
  assert.match((await buyer.open(`pay/${hold}`, form)).text, /Please accept the terms/);
  await house.write("empty.md", "\n");
  await assert.rejects(house.ctl("seller", "--terms", "empty.md"), /empty.md is empty/);
});

test("a letter that no font has leaves a visible gap on the ticket", async () => {
  const [, order] = await buy(await house.stage("gap", { title: "Ab\u{10E80}cd" }), [0], "gap@example.com");
  const { content, missingScripts } = await house.api.tickets.getTicketsPdf({ order });
  assert.match(await readPdf(content), missingScripts.length ? /Ab[□?]cd/ : /\u{10E80}/u);
});

test("a reservation is mailed, and hears of a postponement with its deadline, and of a cancellation", async () => {
  const performance = await house.stage("phone");
  await house.api.boxOffice.createLongHold({ performance, buyerId: "caller", seats: [0], expireTime: inDays(3), contact: { email: "caller@example.com" } });
  const [, deadline] = (await house.inbox.take("caller@example.com", /Your reservation/)).text.match(/Pay by: (.*)/);
  await house.ctl("postpone", performance, "--to", "2099-04-18 19:30", "--reason", "A storm");
  const { text } = await house.inbox.take("caller@example.com", /New date/);
  assert.ok(text.includes(`only until ${deadline}`) && !text.includes("stays valid"), text);
  await house.ctl("cancel", performance, "--reason", "A flood");
  assert.match((await house.inbox.take("caller@example.com", /^Cancelled/)).text, /A flood/);
});

test("a free event speaks of no money, and its cancellation is one mail", async () => {
  const name = await house.stage("talk");
  await house.update(name, { prices: [{ category: "Premium" }, { category: "Upper" }] }, "prices", "booking_fee_minor");
  const [buyer, order] = await buy(name, [0], "free@example.com");
  await house.inbox.take("free@example.com", /Your booking/);
  for (const path of [order, "events/talk-1"]) assert.doesNotMatch((await buyer.open(path)).text, /from £0|Request a refund/);
  await house.api.admin.cancelPerformance({ name, reason: "The speaker is ill." });
  assert.match((await house.inbox.take("free@example.com", /^Cancelled/)).text, /speaker is ill.\s+Tickets and reservations are no longer valid.\n/);
  await eventually("the refund's row", async () => (await house.api.mail.listMail({ performance: name })).messages.some(({ kind, state }) => kind === 8 && state > 1));
  assert.deepEqual(house.inbox.listUnread("free@example.com"), []);
});

test("a birthday coupon is announced if the venue wishes, and the checkout offers it beside one box for any code", async () => {
  const [date, { api }, email] = [await house.stage("party"), house, "member@example.com"];
  await house.write("members.csv", `member_id,grade,birth_date,email\nm1,gold,1990-05-05,${email}`);
  await house.ctl("members", "import", "members.csv");
  for (const wish of ["false", "true"]) {
    await house.ctl("seller", "--birthday-mail", wish);
    await api.coupons.createCampaign({ campaignId: wish, campaign: { displayName: `Treat ${wish}`, birthday: true, waivesBookingFee: true, validDays: 30 } });
    const { name } = await api.jobs.startJob({ kind: "birthday", arguments: { campaign: wish, date: "2099-05-05" } });
    await eventually("the job's end", async () => (await api.jobs.getJob({ name })).state === 3);
  }
  assert.match((await house.inbox.take(email, /Happy birthday from Lantern/)).text, /Treat true/);
  const member = await new HttpBrowser(house).signIn(email);
  const hold = await member.hold(date, [0]);
  const [, use] = (await member.open(`pay/${hold}`)).text.match(/Treat true<.*?name="use" value="(.*?)"/);
  assert.match((await member.open(`choice/${hold}`, { use })).text, /Pay £32</);
  assert.match((await member.open(`choice/${hold}`, { coupon: use, promo: "party-friend" })).text, /party-friend is applied[\s\S]*Pay £32</);
  assert.deepEqual(house.inbox.listUnread(email), []);
  for (const path of ["", "events/party-1"]) assert.equal((await member.open(path)).text, (await new HttpBrowser(house).open(path)).text);
});

test("the list leads with posters, wraps long titles, and counts only the last seats", async () => {
  await house.stage("word", { title: "Donaudampfschifffahrtskapitän" });
  const performance = await house.stage("kana", { title: "きゃりーぱみゅぱみゅわーるどつあーふぁいなるこうえん" });
  await house.api.admin.blockSeats({ performance, seats: [...Array(189).keys()] });
  const page = await browser.newPage({ viewport: { width: 360, height: 640 } });
  await eventually("the count", async () => (await new HttpBrowser(house).open("/")).words.includes("3 seats left"));
  await page.goto(house.url);
  assert.deepEqual([await page.getByText(/ left/).count(), await page.locator(".shows ~ .search").count(), await page.evaluate(() => document.documentElement.scrollWidth)], [1, 1, 360]);
  await page.getByRole("banner").getByRole("link", { name: "Sign in" }).click();
  await page.close();
});

test("a hall without a time zone has the seller's, and a ballot names its show", async () => {
  const date = await house.sellDate({ startTime: timestampFromDate(new Date("2099-07-03T20:00+01:00")), allotments: [{ id: "fans", seats: [9] }] });
  const [buyer, order] = await buy(date, [0], "zone@example.com");
  for (const { text } of [await buyer.open(order), await house.inbox.take("zone@example.com", /Gala/)]) assert.match(text, /3 July 2099(,| at) 20:00/);
  await house.api.ballots.createBallot({ name: "ballots/fans", ballot: { displayName: "Fans", performances: [date], allotment: "fans", closeTime: inDays(9) } });
  assert.match((await buyer.open("ballots/fans")).text, /<h2>Gala</);
});

test("an organiser has its own profile, the venue's files win, and its texts reach the seat map and the queue", async () => {
  await house.write("blue.md", "Blue terms.");
  await house.ctl("seller", "--organiser", "blue", "--name", "Blue Tours", "--terms", "blue.md");
  const [date, guest] = [await house.stage("blue--tour"), new HttpBrowser(house)];
  assert.match((await guest.open("events/blue--tour-1")).text, /Blue Tours[\s\S]*terms\?organiser=blue/);
  assert.match((await guest.open("terms?organiser=blue")).text, /No resale/);
  await rm(join(house.folder, "terms.md"));
  assert.match((await guest.open("terms?organiser=blue")).text, /Blue terms/);
  await house.write("pl.toml", '[seat_map]\nfind_best = "Jedno miejsce|{count} <miejsca>|{count} miejsc"\n[queue]\nscenes_not_open = "Jeszcze nie"');
  await house.killAndRestartShop();
  const page = await browser.newPage({ locale: "pl", reducedMotion: "reduce" });
  await page.goto(`${house.url}/${date}`);
  await page.getByRole("button", { name: "2 <miejsca>" }).waitFor();
  await house.stage("crowd", {
    terms: 'waiting_room = "crowd"\nsign_in_required = false',
    more: '[[waiting_rooms]]\nid = "crowd"\nopen_time = 2099-01-01 10:00\ndraw_time = "none"',
  });
  await page.goto(`${house.url}/performances/crowd-1`);
  await page.getByRole("heading", { name: "Jeszcze nie" }).waitFor();
});
