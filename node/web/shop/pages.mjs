// The pages of the shop. They work without scripts, but for the seat map.

import { randomUUID } from "node:crypto";
import { formatAmount, formatMoney } from "../src/money.mjs";
import { calendar } from "./calendar.mjs";
import { html } from "./html.mjs";
import { writeAction, writeMethods } from "./stripe.mjs";
import { formatTime } from "./words.mjs";

/** Of `Order.State` in the API. */
const STATES = ["", "PAYING", "PAID", "DECLINED", "REFUNDING", "PARTIALLY_REFUNDED", "REFUNDED", "AWAITING_DEPOSIT"];
/** These go on by themselves, so their page looks again. */
const PASSING = ["PAYING", "REFUNDING", "AWAITING_DEPOSIT"];
/** A show with more dates lists them in a calendar. */
const DATE_ROWS_MAX = 5;

const CODE_FIELD = html`maxlength="64" autocomplete="off" autocapitalize="characters" spellcheck="false"`;

const head = words => html`
  <header class="head">
    <a class="brand" href="/"><img src="/icon.svg" alt="" width="24" height="24">earlybird</a>
    <a href="/orders">${words.mine}</a>
    <a href="?language=${words.other}" lang="${words.other}">${words.otherName}</a>
  </header>`;

/** @type {(visit: { words: { language: string } }, page: { title: string, body: object, script?: object, isPassing?: boolean, isWide?: boolean }) => object} */
export const layout = ({ words }, { title, body, script, isPassing, isWide }) => html`<!doctype html>
<html lang="${words.language}">
  <head>
    <meta charset="utf-8">
    <meta name="referrer" content="same-origin"><meta name="viewport" content="width=device-width, initial-scale=1">
    <meta name="color-scheme" content="light dark">
    ${isPassing && html`<meta http-equiv="refresh" content="2">`}
    <title>${title}</title>
    <link rel="icon" href="/icon.svg">
    <link rel="stylesheet" href="/shop.css">
    ${script}
  </head>
  <body>${isWide ? body : html`${head(words)}<main>${body}</main>`}</body>
</html>`;

/** Those facts that there are. */
const joinFacts = (between, ...facts) => facts.filter(Boolean).flatMap((fact, index) => (index ? [between, fact] : [fact]));

/** The reason of a failure in words, or nothing if it is null. */
export const notice = (words, failure) =>
  failure != null && html`<p class="notice" role="alert">${Object.hasOwn(words.failures, failure) ? words.failures[failure] : words.failed}</p>`;

export const message = (visit, text, back = "/") =>
  layout(visit, { title: text, body: html`<h1>${text}</h1><p><a class="button" href="${back}">${back === "/" ? visit.words.shows : visit.words.back}</a></p>` });

/** Each row is a show with its `dates`, or a performance that belongs to none. */
export function performances(visit, rows, search, day) {
  const { words } = visit;
  const number = count => count.toLocaleString(words.language);
  const from = ({ performance, lowestMinor }) => lowestMinor !== null && words.from(formatMoney(lowestMinor + performance.bookingFeeMinor, performance.currencyCode, words.language));
  const isOpen = ({ phase }) => Number(phase.openTime.seconds) * 1000 <= Date.now();
  const left = ({ performance, venue, counts }) =>
    counts.free ? (venue?.standingAreas.length ? words.ticketsLeft : words.left)(number(counts.free), number(performance.capacity)) : words.soldOut;
  const inCalendar = date => {
    const { performance, phase, venue, counts, isPaused, isPresale } = date;
    const isSoldOut = counts?.free === 0;
    const facts = [formatTime(performance.startTime, words, venue), venue?.displayName, isOpen(date) ? from(date) : words.opens(formatTime(phase.openTime, words, venue)),
      isPaused && words.paused, isPresale && words.presale, counts && left(date)];
    const note = isSoldOut ? "soldOut" : isPaused ? "paused" : !isOpen(date) ? "soon" : isPresale && "presale";
    return { label: joinFacts(", ", ...facts).join(""), note: words.dayNotes[note] ?? "", isClosed: Boolean(note) && note !== "presale" };
  };
  const link = (date, title) => {
    const { performance, phase, venue, counts, isPaused, isPresale } = date;
    const when = time => formatTime(time, words, venue);
    return html`
      <li><a href="/${performance.name}">
        ${title}
        <p>${joinFacts(html`<br>`, when(performance.startTime), venue?.displayName)}</p>
        <p class="sale">
          <b>${isOpen(date) ? from(date) : words.opens(when(phase.openTime))}</b>
          ${(isPaused || isPresale) && html`<strong class="status">${joinFacts(" · ", isPaused && words.paused, isPresale && words.presale)}</strong>`}
          ${counts && html`<progress max="${performance.capacity}" value="${counts.free}" aria-hidden="true"></progress>
          ${left(date)}`}
        </p>
      </a></li>`;
  };
  const describe = ({ show, poster, dates }) => {
    if (!show) return dates.map(date => link(date, html`<h2>${date.performance.displayName}</h2>`));
    const { title, artist, genre, runningTime, ageMin } = show;
    const facts = joinFacts(" · ", artist, genre, runningTime && words.lasts(number(Number(runningTime.seconds) / 60)), ageMin && words.fromAge(ageMin));
    const dated = dates.filter(date => date.performance.startTime);
    const hasCalendar = dated.length > DATE_ROWS_MAX;
    const listed = dates.filter(date => !hasCalendar || !date.performance.startTime);
    const [cheapest] = dates.filter(date => date.lowestMinor !== null).sort((a, b) => Number(a.lowestMinor - b.lowestMinor));
    return html`
      <li class="show">
        ${poster && html`<img src="${poster}" alt="">`}
        <header>
          <h2>${title}</h2>
          <p>${facts}</p>
          ${hasCalendar && html`<p>${joinFacts(" · ", ...new Set(dates.map(date => date.venue?.displayName)), cheapest && html`<b>${from(cheapest)}</b>`)}</p>`}
        </header>
        <div class="dates">
          ${hasCalendar && calendar(words, dated, inCalendar)}
          <ul>${listed.map(date => link(date, !date.performance.startTime && html`<h3>${date.performance.displayName}</h3>`))}</ul>
        </div>
      </li>`;
  };
  return layout(visit, {
    title: words.shows,
    body: html`
      <h1>${words.shows}</h1>
      <form class="search" role="search" action="/">
        <input type="search" name="q" value="${search}" aria-label="${words.searchBy}" placeholder="${words.searchBy}">
        <label>${words.date}<input type="date" name="date" value="${day}"></label><button>${words.search}</button>
      </form>
      ${rows.length ? html`<ul class="shows">${rows.map(describe)}</ul>` : html`<p>${search || day ? words.noMatch : words.none}</p>`}
      ${(search || day) && html`<p><a href="/">${words.showAll}</a></p>`}`,
  });
}

export const MAP_SCRIPTS = html`<script type="module" src="/seats.js"></script><script type="module" src="/earlybird-seat-map.js"></script>`;

/** The element, with further `attributes`. `belowHead` stands between the shop's head and the panel. */
export const seatMap = (words, { performance, buyer, server, token, lastsS, code }, attributes, belowHead) => html`
  <earlybird-seat-map server="${server}" performance="${performance.name}" buyer="${buyer}" token="${token}" token-lasts="${lastsS}"
    time-zone="${words.timeZone}" ${code && html`access-code="${code}"`} ${attributes}><div slot="head">${head(words)}${belowHead}</div></earlybird-seat-map>`;

/** The field is folded unless a presale is running, to leave the map its room on a phone. */
export function accessCode(words, { performance, code, failure, isPresale }) {
  const form = body => html`<form class="code" method="post" action="/code/${performance.name}">${body}</form>`;
  if (code) return html`<div class="access">${form(html`<p role="status">${words.codeApplied(code)}</p><button class="link">${words.removeCode}</button>`)}</div>`;
  return html`<details class="access" ${(isPresale || failure !== null) && "open"}><summary>${isPresale ? words.presaleCode : words.haveCode}</summary>
    ${form(html`<input name="code" aria-label="${words.accessCode}" placeholder="${words.accessCode}" required ${CODE_FIELD}><button>${words.useCode}</button>`)}
    ${notice(words, failure)}</details>`;
}

/**
 * The time in which a buyer from the waiting room can reserve seats, or else the way back to the room.
 * @type {(words: import("./visit.mjs").Words, sale: { performance: { name: string }, timeLeftMs: number }) => object}
 */
const turn = (words, { performance, timeLeftMs }) => html`
  <div class="turn" data-time-left="${timeLeftMs}">
    <p ${!timeLeftMs && "hidden"}><b role="timer"></b> ${words.toChoose}</p>
    <div role="status"><p ${timeLeftMs > 0 && "hidden"}>${words.noTurn} <a href="/queue/${performance.name}">${words.toWaitingRoom}</a></p></div>
  </div>`;

export const seats = (visit, sale) =>
  layout(visit, {
    title: sale.performance.displayName,
    isWide: true,
    script: html`${MAP_SCRIPTS}${sale.timeLeftMs !== null && html`<script type="module" src="/turn.js"></script>`}`,
    body: html`<main class="seats"><h1 class="spoken">${sale.performance.displayName}</h1>
      ${seatMap(visit.words, sale, "", [sale.timeLeftMs !== null && turn(visit.words, sale), sale.asksForCode && accessCode(visit.words, sale)])}</main>`,
  });

const money = (words, { performance }, amount) => formatMoney(amount, performance.currencyCode, words.language);

export const title = (words, { performance, venue }) =>
  html`<header class="title"><h2>${performance.displayName}</h2><p>${joinFacts(", ", formatTime(performance.startTime, words, venue), venue.displayName)}</p></header>`;

/** @type {(words: import("./visit.mjs").Words, type: string) => string} */
export const nameType = (words, type) => new Map(Object.entries(words.types)).get(type) ?? type;

/**
 * The names and values by which a place is found: block, row and seat, or area and entry number.
 * @type {(words: import("./visit.mjs").Words, seat: import("./visit.mjs").Seat) => string[][]}
 */
export const namePlace = (words, { block, row, number, standing }) =>
  standing ? [[words.area, block], [words.entryNumber, number]] : [[words.block, block], [words.row, row], [words.seat, number]];

/**
 * The link to an order's tickets, if it may have any. During a refund, the other seats keep theirs.
 * @type {(words: import("./visit.mjs").Words, order: import("@earlybird/sdk").Order, performance: import("@earlybird/sdk").Performance, kind?: string) => object | false}
 */
const linkTickets = (words, { name, state }, { cancellation }, kind = "") =>
  ["PAID", "PARTIALLY_REFUNDED", "REFUNDING"].includes(STATES[state]) && !cancellation && html`<p class="to-tickets"><a class="button ${kind}" href="/tickets/${name}">${words.showTickets}</a></p>`;

/**
 * Seats as people look for them at the door, priced with their booking fee as on the seat map. `mark` adds to a ticket.
 * @type {(words: import("./visit.mjs").Words, show: object, charges: import("@earlybird/sdk").SeatCharge[], mark?: (charge: import("@earlybird/sdk").SeatCharge) => unknown) => object}
 */
export function tickets(words, show, charges, mark = () => "") {
  const fact = ([name, value]) => html`<div><dt>${name}</dt><dd>${value}</dd></div>`;
  const rows = charges.map(charge => {
    const { standing } = show.venue.seats[charge.seat];
    const place = namePlace(words, show.venue.seats[charge.seat]).map(fact);
    return html`<li class="ticket price-${show.ranks.get(charge.category)}"><dl class="${standing && "standing"}">${place}</dl>
      <p><span>${charge.category}${charge.ticketType && `, ${nameType(words, charge.ticketType)}`}</span><b>${money(words, show, charge.priceMinor + charge.feeMinor)}</b></p>${mark(charge)}</li>`;
  });
  return html`<ul class="tickets">${rows}</ul>`;
}

/**
 * The number of exchanges that the buyer may still make in an order.
 * @type {(order: import("@earlybird/sdk").Order, performance: import("@earlybird/sdk").Performance) => number}
 */
export const countExchangesLeft = ({ state, exchanges }, { exchangesMax, cancellation, phases }) =>
  ["PAID", "PARTIALLY_REFUNDED"].includes(STATES[state]) && !cancellation && phases.some(({ closeTime }) => Number(closeTime.seconds) * 1000 > Date.now())
    ? Math.max(0, exchangesMax - exchanges.filter(({ boxOffice }) => !boxOffice).length)
    : 0;

/** Standing places are counted as tickets, not as seats. */
const countSeats = (words, { venue }, seats) => (seats.some(seat => venue.seats[seat].standing) ? words.tickets : words.seats)(seats.length);

const sum = (name, amount, kind) => html`<p class="sum ${kind}"><span>${name}</span><b>${amount}</b></p>`;

const includedTaxes = (words, show, taxes) => taxes.filter(tax => tax.basisPoints).map(tax => sum(words.includedTax(tax.rate), money(words, show, tax.taxMinor), "small"));

/** The booking fees that the prices include, and the discount of a coupon. */
function extras(words, show, charges, discount) {
  const fees = charges.reduce((all, { feeMinor }) => all + feeMinor, 0n);
  return html`${fees > 0n && html`<p class="fees">${words.bookingFee(money(words, show, fees))}</p>`}${discount > 0n && sum(words.discount, `−${money(words, show, discount)}`, "small")}`;
}

/** What is kept of tickets that are given back, step by step. */
function refundTerms(words, show) {
  const { refundPolicy: policy, bookingFeeMinor } = show.performance;
  if (policy.buyersForbidden) return html`<p>${words.noRefunds}</p>`;
  const share = points => points && `${(points / 100).toLocaleString(words.language)}%`;
  const amount = each => each && money(words, show, each);
  const row = (days, kept) => html`<div><dt>${days}</dt><dd>${kept}</dd></div>`;
  const step = ({ daysAfterPaymentMax, daysBeforeStartMin, feePerSeatMinor, feeBasisPoints, bookingFeeReturned }) => {
    const kept = words.kept(amount(feePerSeatMinor), share(feeBasisPoints));
    return row(words.days(daysAfterPaymentMax, daysBeforeStartMin), bookingFeeMinor && !bookingFeeReturned ? words.keptWithFee(kept) : kept);
  };
  // On days that no step is for, the fee is one of all that was paid.
  const lastDay = policy.closeBeforeStart?.days ?? 0;
  const isComplete = policy.steps.some(({ daysAfterPaymentMax, daysBeforeStartMin }) => daysAfterPaymentMax === undefined && daysBeforeStartMin <= lastDay);
  const { case: kind, value } = policy.fee;
  const fee = kind === "feePerSeatMinor" ? words.kept(amount(value)) : words.kept(undefined, share(value));
  return html`<details><summary>${words.refunds}</summary><dl class="terms">${policy.steps.map(step)}${!isComplete && row(policy.steps.length ? words.otherDays : words.allDays, fee)}</dl>
    ${policy.closeTime && html`<p>${words.closes(formatTime(policy.closeTime, words, show.venue))}</p>`}</details>`;
}

export function payment(visit, { hold, coupon, coupons, quote, toss, stripe, isSimulated, seal, failure, ...show }) {
  const { words } = visit;
  const { seconds, nanos } = hold.remaining;
  const payable = money(words, show, quote.payableMinor);
  const { currencyCode } = show.performance;
  const isPaidLater = !toss && !stripe && !isSimulated;
  const button = html`<button class="main">${quote.payableMinor ? (isPaidLater ? words.reserve : words.payNow)(payable) : words.free}</button>`;
  const option = chosen => ({ value, title }) => html`<option value="${value}" ${value === chosen && "selected"}>${title}</option>`;
  // These cost something else than their category says. What, the list of charges tells.
  const ownPrices = new Set((show.performance.seatPrices ?? []).flatMap(({ seats }) => seats));
  const choice = ({ seat, category, ticketType }) => {
    const title = (name, amount) => (ownPrices.has(seat) ? nameType(words, name) : `${nameType(words, name)}: ${money(words, show, amount)}`);
    const fee = waivesBookingFee => (waivesBookingFee ? 0n : show.performance.bookingFeeMinor);
    const types = quote.ticketTypes.flatMap(({ name, prices, waivesBookingFee }) => prices.filter(price => price.category === category).map(({ amountMinor }) => ({ value: `${seat}:${name}`, title: title(name, amountMinor + fee(waivesBookingFee)) })));
    return types.length > 1 && html`<label>${words.ticket} <select name="ticket">${types.map(option(`${seat}:${ticketType}`))}</select></label>`;
  };
  const apply = html`<button formaction="/choice/${hold.name}">${words.apply}</button>`;
  const bank = ([key, text], index) =>
    html`<label><input type="radio" name="paymentKey" value="sim.${currencyCode}.${key}${randomUUID()}" ${index === 0 && "checked"}>${text}</label>`;
  const { yes, no, late, transfer } = words.banks;
  // The provider has virtual accounts in won only.
  const deposit = show.performance.depositTtl && currencyCode === "KRW" ? [["virtual-account.", transfer]] : [];
  const banks = html`<fieldset class="bank"><legend>${words.bank}</legend><p>${words.bankNote}</p>
    ${[["", yes], ["REJECT_CARD_PAYMENT.", no], ["silent-done.", late], ...deposit].map(bank)}</fieldset>`;
  return layout(visit, {
    title: words.pay,
    script: html`${toss && html`<script src="https://js.tosspayments.com/v2/standard"></script>`}<script type="module" src="/pay.js"></script>`,
    body: html`
      <h1 class="spoken">${words.pay}</h1>${title(words, show)}
      ${notice(words, failure)}
      <p class="clock"><b role="timer" data-remaining="${Number(seconds) * 1000 + nanos / 1e6}"></b> ${words.toPay}</p>
      <form id="pay" method="post" action="/pay/${hold.name}" ${toss && html`data-client="${toss.clientKey}" data-order="${toss.orderId}" data-title="${show.performance.displayName}" data-currency="${currencyCode}"`}>
        <input type="hidden" name="amount" value="${formatAmount(quote.payableMinor, currencyCode)}">
        <input type="hidden" name="taxFree" value="${formatAmount(quote.taxFreeMinor, currencyCode)}">
        <input type="hidden" name="seal" value="${seal}">
        ${(quote.payableMinor === 0n || isPaidLater) && html`<input type="hidden" name="paymentKey" value="${randomUUID()}">`}
        ${tickets(words, show, quote.charges, choice)}
        ${coupons.length > 0
          ? html`<div class="coupon"><label for="coupon">${words.coupon}</label>
            <select id="coupon" name="coupon"><option value="">${words.noCoupon}</option>${coupons.map(option(coupon))}</select>${apply}
            <p id="unapplied" role="status" hidden>${words.applyFirst}</p></div>`
          : quote.ticketTypes.length > 1 && html`<noscript>${apply}</noscript>`}
        <div class="coupon"><label for="promo">${words.promoCode}</label>
          <input id="promo" name="promo" ${CODE_FIELD}><button formaction="/choice/${hold.name}">${words.useCode}</button></div>
        <div class="sums" role="status">${extras(words, show, quote.charges, quote.discountMinor)}${sum(words.total, payable)}${includedTaxes(words, show, quote.taxes)}</div>
        ${refundTerms(words, show)}
        ${quote.payableMinor > 0n && (stripe ? writeMethods(words, stripe, currencyCode) : toss ? html`<div id="methods"></div><div id="agreement"></div><p id="problem" class="notice" role="alert" hidden>${words.failed}</p>` : isSimulated ? banks : html`<p>${words.paidLater(currencyCode)}</p>`)}
        <div class="foot">${button}</div>
      </form>
      <p><a href="/${show.performance.name}">${words.back}</a></p>`,
  });
}

export function orders(visit, found, held) {
  const { words } = visit;
  const holdRow = ({ hold, ...show }) => {
    const until = formatTime(hold.expireTime, words, show.venue, "medium");
    return html`
    <li><a href="/${show.performance.name}">${title(words, show)}<p class="sale"><b>${countSeats(words, show, hold.seats)}</b> <strong class="status">${(hold.offer ? words.offered : words.held)(until)}</strong></p></a></li>`;
  };
  const row = ({ order, ...show }) => html`
    <li><a href="/${order.name}">${title(words, show)}<p class="sale"><b>${countSeats(words, show, order.seatsLeft.length ? order.seatsLeft : order.seats)}</b> ${words.states[STATES[order.state]]}</p></a>
      ${linkTickets(words, order, show.performance)}</li>`;
  return layout(visit, {
    title: words.mine,
    isPassing: found.some(({ order }) => PASSING.includes(STATES[order.state])),
    body: html`<h1>${words.mine}</h1>${found.length || held.length ? html`<ul class="shows">${held.map(holdRow)}${found.map(row)}</ul>` : html`<p>${words.noOrders}</p>`}`,
  });
}

/** The simulators name hosts that do not exist. */
const hasReceipt = ({ receiptUrl }) => Boolean(receiptUrl) && !/^https:\/\/receipts\.(example|stripe-sim\.invalid)\//.test(receiptUrl);

const isCancelled = ({ state, declineReason }) => STATES[state] === "DECLINED" && declineReason === "DEPOSIT_CANCELLED";

export function order(visit, { order, lacksSeats, failure, stripe, isSimulated, ...show }) {
  const { words } = visit;
  const state = STATES[order.state];
  const canReturn = ["PAID", "PARTIALLY_REFUNDED"].includes(state);
  const mark = ({ seat }) => {
    if (!order.seatsLeft.includes(seat)) return canReturn || state === "REFUNDED" ? html`<small>${words.returned}</small>` : "";
    return canReturn && html`<label><input type="checkbox" name="seat" value="${seat}">${words.giveBack}</label>`;
  };
  const { virtualAccount: account } = order;
  const isPaidLater = state === "PAYING" && order.settleDeadline && !isSimulated;
  const heading = order.nextAction ? words.confirmAtBank : isPaidLater ? words.payBy(formatTime(order.settleDeadline, words, show.venue)) : words.states[isCancelled(order) ? "CANCELLED" : state];
  return layout(visit, {
    title: heading,
    isPassing: PASSING.includes(state) && !order.nextAction,
    body: html`
      <h1>${heading}</h1>${title(words, show)}
      ${notice(words, failure)}${lacksSeats && html`<p class="notice" role="alert">${words.tickFirst}</p>`}
      ${stripe && writeAction(words, stripe, order)}${linkTickets(words, order, show.performance, "main")}
      ${canReturn && order.exchanges.length > 0 && html`<p role="status">${words.exchanged(formatTime(order.exchanges.at(-1).exchangeTime, words, show.venue, "medium"))}</p>`}
      ${canReturn && order.seatsLeft.some(seat => show.venue.seats[seat].standing) && html`<p>${words.entryNote}</p>`}
      ${state === "AWAITING_DEPOSIT" && account && sum(words.account, `${account.bankCode} ${account.accountNumber}`)}
      <form action="/refund/${order.name}">
        ${tickets(words, show, order.charges, mark)}
        ${extras(words, show, order.charges, order.discountMinor)}
        ${sum(words.total, money(words, show, order.amountMinor))}${includedTaxes(words, show, order.taxes)}
        ${order.refundedMinor > 0n && sum(words.returned, money(words, show, order.refundedMinor), "small")}
        ${canReturn && html`<div class="actions">
          ${countExchangesLeft(order, show.performance) > 0 && html`<a class="button" href="/exchange/${order.name}">${words.exchange}</a>`}<button>${words.next}</button></div>`}
      </form>
      ${state === "AWAITING_DEPOSIT" && html`<p><a class="button" href="/cancel/${order.name}">${words.cancel}</a></p>`}
      <p>${words.order(order.name.split("/").at(-1))}${hasReceipt(order) && html` · <a href="${order.receiptUrl}">${words.receipt}</a>`}</p>`,
  });
}

/** Asks once more before an order that awaits a deposit is cancelled. */
export function cancellation(visit, { order, ...show }) {
  const { words } = visit;
  return layout(visit, {
    title: words.askCancel,
    body: html`
      <h1>${words.askCancel}</h1>${title(words, show)}
      <p>${words.cancelNote}</p>
      ${tickets(words, show, order.charges)}
      <form method="post" action="/cancel/${order.name}"><button class="main">${words.cancel}</button></form>
      <p><a href="/${order.name}">${words.keepOrder}</a></p>`,
  });
}

/** Asks once more, with the sum. */
export function refund(visit, { order, quote, ...show }) {
  const { words } = visit;
  const charges = order.charges.filter(({ seat }) => quote.seats.includes(seat));
  const field = (name, text) => html`<label>${text}<input name="${name}" required></label>`;
  return layout(visit, {
    title: words.giveBack,
    body: html`
      <h1>${words.getBack(money(words, show, quote.amountMinor))}</h1>${title(words, show)}
      ${quote.feeMinor > 0n && html`<p>${words.fee(money(words, show, quote.feeMinor))}</p>`}
      ${tickets(words, show, charges)}${extras(words, show, charges, charges.reduce((all, { discountMinor }) => all + discountMinor, 0n))}
      <form method="post" action="/refund/${order.name}">
        <input type="hidden" name="request" value="${randomUUID()}">${quote.seats.map(seat => html`<input type="hidden" name="seat" value="${seat}">`)}
        ${quote.refundAccountRequired && html`<fieldset class="account">${field("bank", words.accountBank)}${field("account", words.accountNumber)}${field("holder", words.accountHolder)}</fieldset>`}
        <button class="main">${words.confirm(quote.seats.length)}</button>
      </form>
      <p><a href="/${order.name}">${words.keep(quote.seats.length)}</a></p>`,
  });
}
