// Payments through Stripe: the parts of the pages, and the buyer's ways back from the bank.

import { randomUUID } from "node:crypto";
import { Order_State } from "@earlybird/sdk";
import { decimalsOf } from "../src/money.mjs";
import { html } from "./html.mjs";
import { readOrder } from "./lookups.mjs";
import { goTo } from "./visit.mjs";

/**
 * @import { Order } from "@earlybird/sdk"
 * @import { Answer, StripeSettings, Visit, Words } from "./visit.mjs"
 */

/** The hosts of Stripe's scripts and frames, and of its API. */
export const STRIPE_HOSTS = { pages: "https://js.stripe.com https://*.js.stripe.com https://hooks.stripe.com", api: "https://api.stripe.com" };
/** Stripe differs from ISO 4217 in these currencies. */
const STRIPE_DECIMALS = new Map([["ISK", 2], ["UGX", 2], ["MGA", 0]]);

const SCRIPTS = html`<script src="https://js.stripe.com/endive/stripe.js"></script><script type="module" src="/stripe.js"></script>`;

/**
 * Stripe's Payment Element, or without a key the cards of stripe-sim.
 * @type {(words: Words, stripe: StripeSettings, currency: string) => object}
 */
export function writeMethods(words, { key, methods }, currency) {
  if (key) {
    const decimals = STRIPE_DECIMALS.get(currency) ?? decimalsOf(currency);
    return html`<div id="stripe" data-key="${key}" data-methods="${methods}" data-currency="${currency.toLowerCase()}" data-decimals="${decimals}"></div>
      <input type="hidden" name="paymentKey"><p id="problem" class="notice" role="alert" hidden>${words.failed}</p>${SCRIPTS}`;
  }
  const cards = [["card", words.banks.yes], ["decline", words.banks.no], ["action", words.banks.action]];
  return html`<fieldset class="bank"><legend>${words.bank}</legend><p>${words.bankNote}</p>${cards.map(([step, text], index) =>
    html`<label><input type="radio" name="paymentKey" value="ctoken_sim.${step}.${randomUUID()}" ${index === 0 && "checked"}>${text}</label>`)}</fieldset>`;
}

/**
 * The way to the bank's check, or back to the payment page after a decline.
 * @type {(words: Words, stripe: StripeSettings, order: Order) => object | false}
 */
export function writeAction(words, { key }, { name, hold, state, nextAction }) {
  if (!nextAction) return state === Order_State.DECLINED && html`<p><a class="button main" href="/pay/${hold}">${words.payAnotherWay}</a></p>`;
  const start = nextAction.redirectUrl
    ? html`<a class="button main" href="${nextAction.redirectUrl}">${words.toBank}</a>`
    : html`<button id="stripe" class="main" type="button" data-key="${key}" data-secret="${nextAction.clientSecret}">${words.toBank}</button>${SCRIPTS}`;
  return html`<p id="problem" class="notice" role="alert" hidden>${words.failed}</p>
    <form method="post" action="/cancel-payment/${name}" class="actions">${start}<button>${words.payAnotherWay}</button></form>`;
}

/**
 * The `return_url` of a payment. It names the hold, because the order has no name yet when it is sent.
 * @type {(visit: Visit, hold: string) => Promise<Answer>}
 */
export async function returnFromBank({ shop, buyer }, hold) {
  const { orders } = await shop.api.orders.listOrders({ parent: hold.replace(/\/holds.*/, ""), buyerId: buyer, pageSize: 100 });
  return goTo(`/${orders.find(order => order.hold === hold)?.name ?? "orders"}`);
}

/** @type {(visit: Visit, name: string) => Promise<Answer>} */
export async function cancelPayment(visit, name) {
  await readOrder(visit, name);
  // The buyer may have completed the action in another tab.
  const { state, hold } = await visit.shop.api.orders.cancelPayment({ name }, { idempotent: true });
  return goTo(state === Order_State.DECLINED ? `/pay/${hold}` : `/${name}`);
}
