// A small shop, to copy: the backend that knows who buys, and its pages. Your login belongs where `readBuyer` is.
//
//   browser ──── pages and forms ────► server.mjs ──► pages.mjs
//      │                                   └──── @earlybird/sdk ────► node
//      └── <earlybird-seat-map>, with a session that the backend has opened ──► node

import { randomBytes } from "node:crypto";
import { readdir, readFile } from "node:fs/promises";
import { createServer } from "node:http";
import { promisify } from "node:util";
import { gzip } from "node:zlib";
import { Code, Coupon_State, Earlybird, EarlybirdError, Hold_State, HoldNotFound, Order_State, PaymentInProgress, SalePhase_Kind } from "@earlybird/sdk";
import { parseAmount } from "../src/money.mjs";
import { enterCode, findAccess, readCodes, takesCodes } from "./access-codes.mjs";
import { findLocalStart } from "./calendar.mjs";
import { exchange, showExchange } from "./exchanges.mjs";
import { readCachedSeats, readOrder, readPerformance, TOSS_CURRENCIES } from "./lookups.mjs";
import * as pages from "./pages.mjs";
import { SimulatedBank } from "./simulated-bank.mjs";
import { cancelPayment, returnFromBank, STRIPE_HOSTS } from "./stripe.mjs";
import { sendCalendarFile, showTickets } from "./tickets.mjs";
import { createToken, createUuid, goTo, hash } from "./visit.mjs";
import { findTurn, sendTimeLeft, showWaitingRoom } from "./waiting-room.mjs";
import { WORDS } from "./words.mjs";

const here = path => new URL(path, import.meta.url);
export const FILES = {
  "/shop.css": ["text/css", here("public/shop.css")],
  "/seats.js": ["text/javascript", here("public/seats.js")],
  "/queue.js": ["text/javascript", here("public/queue.js")],
  "/turn.js": ["text/javascript", here("public/turn.js")],
  "/pay.js": ["text/javascript", here("public/pay.js")],
  "/stripe.js": ["text/javascript", here("public/stripe.js")],
  "/exchange.js": ["text/javascript", here("public/exchange.js")],
  "/print.js": ["text/javascript", here("public/print.js")],
  ...Object.fromEntries((await readdir(here("public/posters"))).map(name => [`/posters/${name}`, ["image/svg+xml", here(`public/posters/${name}`)]])),
  "/icon.svg": ["image/svg+xml", here("../dist/demo/icon.svg")],
  "/earlybird-seat-map.js": ["text/javascript", here("../dist/element/earlybird-seat-map.js")],
  "/earlybird-waiting-room.js": ["text/javascript", here("../dist/waiting-room/earlybird-waiting-room.js")],
};
const FORM_BYTES_MAX = 10_000;
/** Longer answers are packed: the script of the seat map shrinks to a third. */
const PACKED_FROM = 1_000;
/** To count its seats, a node loads a performance, so only those that come next are counted. */
const COUNTED_MAX = 50;
/** `ListHolds` takes one performance, so a cookie remembers this many seat maps that the buyer opened last. */
const VISITED_MAX = 20;
/** Buyers wait no longer for their bank. The payment goes on, and its order tells the end. */
const PAYMENT_MS_MAX = 3_000;
/** A page waits this long for a call, with its retries. */
const CALL_MS_MAX = 10_000;
/** What the pages may load. The provider's window needs its own hosts, and styles in its markup. */
const TOSS = "https://*.tosspayments.com";
const policy = (shop, provider) => [
  "default-src 'none'", "base-uri 'none'", "frame-ancestors 'none'", "form-action 'self'",
  `script-src 'self'${provider ? ` ${provider.pages}` : ""}`, `style-src 'self'${provider ? " 'unsafe-inline'" : ""}`, `img-src ${["'self'", shop.pictures, provider?.pages].filter(Boolean).join(" ")}`,
  `connect-src 'self' ${provider?.api ?? shop.browsers}`, ...(provider ? [`frame-src ${provider.pages}`] : []),
].join("; ");

/** The provider's hosts, if the page at this path loads its script. */
function findProviderHosts({ stripe, tossClientKey }, path) {
  if (stripe) return stripe.key && /^\/(pay\/|performances\/[^/]+\/orders\/)/.test(path) ? STRIPE_HOSTS : undefined;
  return tossClientKey && path.startsWith("/pay/") ? { pages: TOSS, api: TOSS } : undefined;
}

export const ROUTES = [
  ["GET", /^\/$/, listPerformances],
  ["GET", /^\/(performances\/[^/]+)$/, showSeats],
  ["GET", /^\/queue\/(performances\/[^/]+)$/, showWaitingRoom],
  ["GET", /^\/turn\/(performances\/[^/]+)$/, sendTimeLeft],
  ["POST", /^\/code\/(performances\/[^/]+)$/, enterCode],
  ["GET", /^\/session\/(performances\/[^/]+)$/, openSession],
  ["GET", /^\/pay\/(performances\/[^/]+\/holds\/\d+)$/, showPayment],
  ["POST", /^\/pay\/(performances\/[^/]+\/holds\/\d+)$/, pay],
  ["GET", /^\/paid\/(performances\/[^/]+\/holds\/\d+)$/, pay],
  ["POST", /^\/choice\/(performances\/[^/]+\/holds\/\d+)$/, choose],
  ["GET", /^\/returned\/(performances\/[^/]+\/holds\/\d+)$/, returnFromBank],
  ["POST", /^\/cancel-payment\/(performances\/[^/]+\/orders\/\d+)$/, cancelPayment],
  ["GET", /^\/orders$/, listOrders],
  ["GET", /^\/(performances\/[^/]+\/orders\/\d+)$/, showOrder],
  ["GET", /^\/tickets\/(performances\/[^/]+\/orders\/\d+)$/, showTickets],
  ["GET", /^\/calendar\/(performances\/[^/]+\/orders\/\d+)$/, sendCalendarFile],
  ["GET", /^\/refund\/(performances\/[^/]+\/orders\/\d+)$/, quoteRefund],
  ["POST", /^\/refund\/(performances\/[^/]+\/orders\/\d+)$/, refund],
  ["GET", /^\/exchange\/(performances\/[^/]+\/orders\/\d+)$/, showExchange],
  ["POST", /^\/exchange\/(performances\/[^/]+\/orders\/\d+)$/, exchange],
  ["GET", /^\/cancel\/(performances\/[^/]+\/orders\/\d+)$/, askToCancel],
  ["POST", /^\/cancel\/(performances\/[^/]+\/orders\/\d+)$/, cancelDeposit],
];

/**
 * Serves the shop. `node` and `browsers` are the addresses of the node's ports for programs and for browsers, `token` is for a node that
 * asks for one, and `tossClientKey` opens the provider's own window. `stripe` is set if the node pays through Stripe.
 * `url` is where buyers reach the shop: the node has to know it among `browsers.origins`. Pages may show pictures from `pictures`, hosts
 * with a space between them. Times are those of `timeZone` where a venue has no time zone of its own.
 */
export async function openShop({ node, browsers, token, tossClientKey, stripe, pictures = "", timeZone = Intl.DateTimeFormat().resolvedOptions().timeZone, host = "127.0.0.1", port, url = `http://127.0.0.1:${port}` }) {
  const api = new Earlybird(node, { token, timeoutMs: CALL_MS_MAX });
  // A shop that takes real money must not give seats for simulated money.
  const bank = tossClientKey || stripe ? null : new SimulatedBank(api.orders);
  const shop = { api, bank, browsers, tossClientKey, stripe, pictures, timeZone, url, seats: new Map() };
  const server = createServer((request, response) => {
    // What is no path is no page, and must not end the shop.
    const url = new URL(shop.url + (request.url.startsWith("/") ? request.url : "/none"));
    answer(shop, request, url)
      .catch(error => fail(shop, request, url, error))
      .then(async ({ status = 200, type = "text/html; charset=utf-8", headers, body = "" }) => {
        const rules = { "content-security-policy": policy(shop, findProviderHosts(shop, url.pathname)), "x-content-type-options": "nosniff", "referrer-policy": "same-origin" };
        const text = String(body);
        const isPacked = text.length >= PACKED_FROM && /\bgzip\b/.test(request.headers["accept-encoding"]);
        const encoding = { vary: "accept-encoding", ...(isPacked && { "content-encoding": "gzip" }) };
        const content = isPacked ? await promisify(gzip)(text) : text;
        response.writeHead(status, { "content-type": type, "cache-control": "no-store", ...rules, ...encoding, ...headers }).end(content);
      });
  });
  await new Promise((resolve, reject) => server.once("error", reject).listen(port, host, resolve));
  return {
    url,
    close() {
      bank?.close();
      api.close();
      server.closeAllConnections();
      server.close();
    },
  };
}

async function answer(shop, request, url) {
  // The node knows the pages of one address.
  if (request.headers.host === `localhost:${url.port}` && url.hostname !== "localhost") return goTo(url.href);
  const [type, file] = FILES[url.pathname] ?? [];
  if (file) return { type, headers: { "cache-control": "no-cache" }, body: await readFile(file, "utf8") };
  for (const [method, pattern, handle] of ROUTES) {
    const found = pattern.exec(url.pathname);
    if (!found || method !== request.method) continue;
    const words = readWords(shop, request, url);
    // Another site's form must not act for a buyer. It comes without their cookie, too, which a new one would replace.
    if (method === "POST" && request.headers.origin !== url.origin) return refuseForeign(words);
    const { cookie, buyer, seal } = readBuyer(request);
    const form = method === "POST" ? new URLSearchParams(await readBody(request)) : url.searchParams;
    const page = await handle({ shop, buyer, seal, words, form, visited: readVisited(request), codes: readCodes(readCookie(request, "codes")) }, found[1]);
    const cookies = [cookie, `language=${words.language}; Path=/; SameSite=Lax; Max-Age=31536000`, ...(page.cookies ?? [])];
    return { ...page, headers: { "set-cookie": cookies, ...page.headers } };
  }
  throw new EarlybirdError("no such page", { code: Code.NotFound });
}

const refuseForeign = words => ({ status: 403, body: pages.message({ words }, words.foreign) });

function fail(shop, request, url, error) {
  const words = readWords(shop, request, url);
  const isOthers = error.reason === "NOT_HOLDER";
  const isNoName = request.method === "GET" && error.reason === "INVALID_FIELD";
  if (error.code === Code.NotFound || isOthers || isNoName) return { status: 404, body: pages.message({ words }, words.notFound) };
  // A refund was refused. On the order's page the buyer can select other tickets.
  const cause = [error.reason, error.metadata?.cause].find(name => ["TICKET_USED", "REMAINING_SEATS"].includes(name));
  if (cause) return goTo(`${url.pathname.replace(/^\/refund/, "")}?failure=${cause}`);
  console.error(`${request.method} ${url.pathname}: ${error.message}`);
  return { status: 503, body: pages.message({ words }, words.failures[error.reason] ?? words.failed) };
}

/**
 * Here everybody is a guest whom a cookie remembers. The id that the node gets says nothing of the cookie, nor does the `seal` of a hold,
 * which only this buyer's own pages know.
 */
function readBuyer(request) {
  const secret = readCookie(request, "guest") ?? randomBytes(24).toString("base64url");
  return { buyer: `guest-${hash(secret).slice(0, 20)}`, seal: hold => hash(`${hold} ${secret}`).slice(0, 32), cookie: `guest=${secret}; Path=/; HttpOnly; SameSite=Lax; Max-Age=31536000` };
}

const readCookie = (request, name) => new RegExp(`(?:^|; )${name}=([\\w-]+)`).exec(request.headers.cookie ?? "")?.[1];

/** @type {(request: import("node:http").IncomingMessage) => string[]} */
const readVisited = request => Buffer.from(readCookie(request, "visited") ?? "", "base64url").toString().split(" ").filter(Boolean).slice(0, VISITED_MAX);

/** @type {(names: string[]) => string} */
const writeVisited = names => `visited=${Buffer.from([...new Set(names)].slice(0, VISITED_MAX).join(" ")).toString("base64url")}; Path=/; HttpOnly; SameSite=Lax; Max-Age=31536000`;

function readWords({ timeZone }, request, url) {
  const language = url.searchParams.get("language") ?? readCookie(request, "language") ?? request.headers["accept-language"];
  return { ...(language?.startsWith("ko") ? WORDS.ko : WORDS.en), timeZone };
}

async function readBody(request) {
  let body = "";
  for await (const part of request) {
    body += part;
    if (body.length > FORM_BYTES_MAX) throw new EarlybirdError("the form is too large", { code: Code.InvalidArgument });
  }
  return body;
}

/** The lowest price of a seat that can be bought alone. A category may have no seats, and a seat may have a price of its own. */
function findLowestPrice({ prices, seatPrices, companionReleaseTime }, seats) {
  const ofCategory = new Map(prices.map(({ category, amountMinor }) => [category, amountMinor]));
  const own = new Map(seatPrices.flatMap(({ seats, price }) => seats.map(seat => [seat, price.case === "amountMinor" ? price.value : ofCategory.get(price.value)])));
  const isReleased = companionReleaseTime && Number(companionReleaseTime.seconds) * 1000 <= Date.now();
  const amounts = new Set();
  for (const [seat, { category, isCompanion }] of seats.entries()) if (isReleased || !isCompanion) amounts.add(own.get(seat) ?? ofCategory.get(category));
  return [...amounts].reduce((least, amount) => (amount < least ? amount : least));
}

/** The shows that have dates to come, by the names of their performances. */
async function readShows({ api }) {
  const shows = await api.shows.searchShows.all({ pageSize: 100 }).toArray();
  return new Map(shows.flatMap(show => show.dates.map(({ performance }) => [performance, show])));
}

/**
 * Whether the texts contain every word of the search. `SearchShows` would miss performances that belong to no show.
 * @param {string} search
 * @param {(string | undefined)[]} texts
 * @returns {boolean}
 */
function matchesSearch(search, texts) {
  const text = texts.join(" ").toLowerCase();
  return search.toLowerCase().split(/\s+/).every(word => text.includes(word));
}

/** What is sold now or later, the next one first. Those without a date come last. The dates of a show stand together, where the first one is. */
async function listPerformances({ shop, words, form }) {
  const { catalog, seating } = shop.api;
  const performances = await catalog.listPerformances.all({ pageSize: 1000 }).toArray();
  const now = BigInt(Math.floor(Date.now() / 1000));
  /** The phase that is open, or else the next one. */
  const findPhase = ({ cancellation, phases }) =>
    phases.filter(({ closeTime }) => !cancellation && closeTime.seconds > now).sort((a, b) => Number(a.openTime.seconds - b.openTime.seconds))[0];
  const startOf = ({ performance: { startTime } }) => (startTime ? Number(startTime.seconds) : Infinity);
  const onSale = performances.map(performance => ({ performance, phase: findPhase(performance) })).filter(({ phase }) => phase).sort((a, b) => startOf(a) - startOf(b));
  // What cannot be read at the moment is left out, and the others are shown all the same.
  const [shows, venues] = await Promise.all([
    readShows(shop).catch(() => new Map()),
    catalog.listVenues.all({ pageSize: 1000 }).toArray().catch(() => []),
  ]);
  const venueOf = new Map(venues.map(venue => [venue.name, venue]));
  const search = form.get("q")?.trim() ?? "";
  const day = form.get("date") ?? "";
  const matching = onSale.filter(({ performance }) => {
    const { name, displayName, venue } = performance;
    if (day && findLocalStart({ performance, venue: venueOf.get(venue) }, words)[0] !== day) return false;
    const show = shows.get(name);
    return matchesSearch(search, [displayName, venueOf.get(venue)?.displayName, show?.title, show?.artist, show?.genre]);
  });
  const dates = await Promise.all(matching.map(async (date, place) => {
    const seatMap = place < COUNTED_MAX ? await seating.getSeatMap({ performance: date.performance.name }).catch(() => null) : null;
    const seats = await readCachedSeats(shop, date.performance.venue).catch(() => null);
    const status = { isPaused: Boolean((seatMap ?? date.performance).pause), isPresale: date.phase.kind === SalePhase_Kind.PRESALE };
    return { ...date, ...status, venue: venueOf.get(date.performance.venue), counts: seatMap?.counts, lowestMinor: seats && findLowestPrice(date.performance, seats) };
  }));
  const rows = new Map();
  for (const date of dates) {
    const show = shows.get(date.performance.name);
    const name = show?.name ?? date.performance.name;
    if (!rows.has(name)) rows.set(name, { show, poster: (shop.pictures || show?.posterUrl.startsWith(`${shop.url}/`)) && show?.posterUrl, dates: [] });
    rows.get(name).dates.push(date);
  }
  return { body: pages.performances({ words }, [...rows.values()], search, day) };
}

/** The first token comes with the page, so that the seat map need not ask for it. */
async function showSeats(visit, name) {
  const { shop, words, buyer, visited, form } = visit;
  const performance = await shop.api.catalog.getPerformance({ name });
  const [session, { code, grade, failure = form.get("failure"), cookies = [] }] = await Promise.all([createToken(visit, name), findAccess(visit, performance)]);
  const { mustQueue, timeLeftMs } = await findTurn(visit, performance, grade);
  if (mustQueue) return { ...goTo(`/queue/${name}${failure === null ? "" : `?${new URLSearchParams({ failure })}`}`), cookies };
  const now = BigInt(Math.floor(Date.now() / 1000));
  const isPresale = performance.phases.some(({ kind, openTime, closeTime }) => kind === SalePhase_Kind.PRESALE && openTime.seconds <= now && now < closeTime.seconds);
  const body = pages.seats({ words }, { performance, buyer, server: shop.browsers, ...session, code, failure, isPresale, timeLeftMs, asksForCode: takesCodes(performance) });
  return { body, cookies: [writeVisited([performance.name, ...visited]), ...cookies] };
}

async function openSession(visit, performance) {
  return { type: "application/json", body: JSON.stringify({ buyer: visit.buyer, ...(await createToken(visit, performance)) }) };
}

async function showPayment(visit, name) {
  const { shop, words, buyer, seal, form } = visit;
  const { api } = shop;
  const hold = await api.seating.getHold({ name, buyerId: buyer }).catch(error => {
    if (!(error instanceof HoldNotFound)) throw error;
  });
  const performance = name.replace(/\/holds.*/, "");
  if (!hold?.seats.length) return { body: pages.message({ words }, words.failures.HOLD_NOT_FOUND, `/${performance}`) };
  const show = await readPerformance(shop, performance);
  let { coupon, tickets } = readChoice(form);
  let failure = form.get("failure") ?? readProviderCode(form.get("code"));
  const { code: accessCode, grade } = await findAccess(visit, show.performance);
  const quote = await api.coupons.quotePrice({ hold: name, buyerId: buyer, coupon, tickets, accessCode }).catch(error => {
    // What can no longer be chosen is left out.
    [coupon, failure] = ["", error.reason];
    return api.coupons.quotePrice({ hold: name, buyerId: buyer, accessCode });
  });
  quote.ticketTypes = quote.ticketTypes.filter(({ boxOfficeOnly, grades }) => !boxOfficeOnly && (!grades.length || grades.includes(grade)));
  const isTossCurrency = TOSS_CURRENCIES.includes(show.performance.currencyCode);
  const toss = !shop.stripe && shop.tossClientKey && isTossCurrency && { clientKey: shop.tossClientKey, orderId: `${show.performance.paymentOrderIdPrefix}${name.split("/").at(-1)}` };
  return { body: pages.payment({ words }, { ...show, hold, coupon, quote, toss, stripe: shop.stripe, isSimulated: !shop.tossClientKey, seal: seal(name), coupons: await listCoupons(shop, buyer, show.performance), failure }) };
}

/** Why the provider's window has sent a buyer back. */
function readProviderCode(code) {
  return code && (code === "PAY_PROCESS_CANCELED" ? code : "PAYMENT_DECLINED");
}

/** The coupon and the ticket types that were chosen. A ticket is `10:child`: seats that are not named have ordinary ones. */
function readChoice(form) {
  const tickets = form.getAll("ticket").map(text => {
    const [seat, ...ticketType] = text.split(":");
    return { seat: Number(seat), ticketType: ticketType.join(":") };
  });
  return { coupon: form.get("coupon") ?? "", tickets: tickets.filter(({ ticketType }) => ticketType) };
}

/** The address of the payment page with this choice, and perhaps why it is shown again. */
function payPage(hold, { coupon, tickets }, failure = {}) {
  const chosen = tickets.map(({ seat, ticketType }) => ["ticket", `${seat}:${ticketType}`]);
  return goTo(`/pay/${hold}?${new URLSearchParams([...Object.entries({ ...(coupon && { coupon }), ...failure }), ...chosen])}`);
}

/** The coupons that a buyer has, and campaigns of which they may take one. */
async function listCoupons({ api }, buyer, { name: performance, currencyCode }) {
  const [{ coupons }, { campaigns }] = await Promise.all([api.coupons.listCoupons({ memberId: buyer }), api.coupons.listCampaigns({})]);
  const names = new Map(campaigns.map(campaign => [campaign.name, campaign.displayName]));
  const isFor = ({ performances }) => !performances.length || performances.some(name => name === performance || (name.endsWith("--") && performance.startsWith(name)));
  const unusable = new Set(campaigns.filter(campaign => (campaign.currencyCode && campaign.currencyCode !== currencyCode) || !isFor(campaign)).map(({ name }) => name));
  const taken = new Set(coupons.map(coupon => coupon.campaign));
  const now = BigInt(Math.floor(Date.now() / 1000));
  const isOpen = ({ claimable, claimGrades, promoCode, endTime, name }) =>
    claimable && !claimGrades.length && !promoCode && !taken.has(name) && !unusable.has(name) && (!endTime || endTime.seconds > now);
  return [
    ...coupons.filter(coupon => coupon.state === Coupon_State.ISSUED && !unusable.has(coupon.campaign)).map(({ name, campaign }) => ({ value: name, title: names.get(campaign) ?? campaign })),
    ...campaigns.filter(isOpen).map(({ name, displayName }) => ({ value: name, title: displayName })),
  ];
}

async function choose({ shop, buyer, form }, hold) {
  const { coupon, tickets } = readChoice(form);
  const promoCode = form.get("promo")?.trim();
  const isCampaign = coupon.startsWith("campaigns/");
  if (!promoCode && !isCampaign) return payPage(hold, { coupon, tickets });
  try {
    // Only for somebody who is about to pay: the stock is limited.
    await shop.api.seating.getHold({ name: hold, buyerId: buyer });
    const claim = promoCode ? { promoCode, performance: hold.replace(/\/holds.*/, "") } : { campaign: coupon };
    const claimed = await shop.api.coupons.claimCoupon({ ...claim, memberId: buyer });
    return payPage(hold, { coupon: claimed.name, tickets });
  } catch (error) {
    const failure = (promoCode && { INVALID_FIELD: "PROMO_CODE_INVALID", LIMIT_REACHED: "PROMO_CODE_USED" }[error.reason]) || error.reason;
    return payPage(hold, { coupon: isCampaign ? "" : coupon, tickets }, { failure });
  }
}

/** Pays a hold, with the key that the provider's window has returned, or the form of the simulator. */
async function pay(visit, hold) {
  const { shop, buyer, seal, words, form } = visit;
  // The provider sends the buyer back by a link, and any site could make one.
  if (form.get("seal") !== seal(hold)) return refuseForeign(words);
  // A coupon that was not applied yet changes the price, which the buyer has to see first.
  if (form.get("coupon")?.startsWith("campaigns/") || form.get("promo")?.trim()) return choose({ shop, buyer, form }, hold);
  const [paymentKey, choice] = [form.get("paymentKey") ?? "", readChoice(form)];
  const performance = await shop.api.catalog.getPerformance({ name: hold.replace(/\/holds.*/, "") });
  const { currencyCode } = performance;
  // In major units, as the provider's window returns it.
  const amountMinor = parseAmount(form.get("amount") ?? "0", currencyCode);
  if (amountMinor === null) return payPage(hold, choice, { failure: "AMOUNT_MISMATCH" });
  const accessCode = choice.tickets.length ? (await findAccess(visit, performance)).code : "";
  const request = { hold, buyerId: buyer, amountMinor, paymentKey, accessCode, ...choice, ...(shop.stripe && { returnUrl: `${shop.url}/returned/${hold}` }) };
  const begin = shop.stripe || TOSS_CURRENCIES.includes(currencyCode) ? shop.api.orders.payHold : shop.api.orders.beginPayment;
  try {
    // A page that is sent twice pays once.
    const begun = await begin({ ...request, requestId: createUuid(buyer + hold + paymentKey) }, { timeoutMs: PAYMENT_MS_MAX });
    const order = (await shop.bank?.settle(begun)) ?? begun;
    return order.state === Order_State.DECLINED ? payPage(hold, choice, { failure: "PAYMENT_DECLINED" }) : goTo(`/${order.name}`);
  } catch (error) {
    // Nobody knows yet whether it was paid. The order is there, and says so.
    if (error.outcomeUnknown || error instanceof PaymentInProgress) return goTo("/orders");
    return payPage(hold, choice, { failure: error.reason });
  }
}

async function listOrders({ shop, words, buyer, visited }) {
  const held = await Promise.all(visited.map(async parent => {
    // One performance that cannot be read must not hide the orders.
    const { holds } = await shop.api.seating.listHolds({ parent, buyerId: buyer }).catch(() => ({ holds: [] }));
    // A hold that is being paid is listed as its order.
    return Promise.all(holds.filter(hold => hold.state === Hold_State.ACTIVE).map(async hold => ({ hold, ...(await readPerformance(shop, parent)) })));
  }));
  const page = await shop.api.orders.listOrders({ parent: "performances/-", buyerId: buyer, pageSize: 100 });
  const orders = page.orders.filter(order => order.state !== Order_State.DECLINED);
  const shows = await Promise.all(orders.map(order => readPerformance(shop, order.name.replace(/\/orders.*/, ""))));
  return { body: pages.orders({ words }, orders.map((order, index) => ({ order, ...shows[index] })), held.flat()) };
}

async function showOrder(visit, name) {
  return { body: pages.order(visit, { ...(await readOrder(visit, name)), failure: visit.form.get("failure"), stripe: visit.shop.stripe, isSimulated: !visit.shop.tossClientKey }) };
}

async function quoteRefund(visit, name) {
  const { shop, buyer, form, words } = visit;
  const found = await readOrder(visit, name);
  const seats = form.getAll("seat").map(Number);
  if (!seats.length) return { body: pages.order(visit, { ...found, lacksSeats: true }) };
  const quote = await shop.api.orders.quoteRefund({ name, buyerId: buyer, seats });
  return { body: pages.refund({ words }, { ...found, quote }) };
}

async function refund(visit, name) {
  const { shop, buyer, form } = visit;
  const seats = form.getAll("seat").map(Number);
  const holder = form.get("holder");
  const refundAccount = holder ? { bankCode: form.get("bank"), accountNumber: form.get("account"), holderName: holder } : undefined;
  const request = { name, buyerId: buyer, seats, reason: "by the buyer", refundAccount };
  const order = await shop.api.orders.refundOrder({ ...request, requestId: createUuid(buyer + name + form.get("request")) });
  await shop.bank?.settle(order);
  return goTo(`/${name}`);
}

async function askToCancel(visit, name) {
  const found = await readOrder(visit, name);
  return found.order.state === Order_State.AWAITING_DEPOSIT ? { body: pages.cancellation(visit, found) } : goTo(`/${name}`);
}

async function cancelDeposit({ shop, buyer }, name) {
  await shop.api.orders.cancelDeposit({ name, buyerId: buyer, reason: "by the buyer" }).catch(error => {
    // The deposit came first, or the form was sent twice. The order's page says which.
    if (error.reason !== "ORDER_STATE") throw error;
  });
  return goTo(`/${name}`);
}
