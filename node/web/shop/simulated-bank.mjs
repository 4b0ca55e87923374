// Stands in for your own payment service, in currencies that Toss Payments does not take. No money moves.
//
// `BeginPayment` leaves an order `PAYING`, and `RefundOrder` leaves it `REFUNDING`, until a caller with the role `cashier` reports
// the outcome. A real service moves the money first, and then makes the same two calls.

import { MoneyOutcome, Order_State, Refund_State } from "@earlybird/sdk";

/** @typedef {import("@earlybird/sdk").Order} Order */
/** @typedef {import("@earlybird/sdk").Earlybird["orders"]} OrdersClient */

const POLL_MS = 2_000;
/** Payment keys choose their outcome as at the provider's simulator. */
const DECLINED = "REJECT_CARD_PAYMENT";
const ANSWER_LOST = "silent-done";

export class SimulatedBank {
  /** @type {Set<string>} */
  #performances = new Set();
  #orders;
  #timer;

  /** @param {OrdersClient} orders */
  constructor(orders) {
    this.#orders = orders;
    this.#timer = setInterval(() => this.#settleWaiting(), POLL_MS).unref();
  }

  /**
   * Polls a performance for lost answers, and for refunds that the console or a cancellation began.
   * @param {string} performance
   */
  watch(performance) {
    this.#performances.add(performance);
  }

  /**
   * Settles an order that the shop has just changed, and returns its new state. After a failure the order waits for the next poll.
   * @param {Order} order
   * @returns {Promise<Order>}
   */
  async settle(order) {
    if (order.state === Order_State.PAYING && order.paymentKey.includes(ANSWER_LOST)) return order;
    return this.#report(order).catch(error => {
      console.error(`cannot settle ${order.name}: ${error.message}`);
      return order;
    });
  }

  close() {
    clearInterval(this.#timer);
  }

  async #settleWaiting() {
    const states = [Order_State.PAYING, Order_State.REFUNDING];
    for (const parent of [...this.#performances]) {
      // Left out meanwhile, so that a slow poll is not overtaken by the next one.
      this.#performances.delete(parent);
      try {
        for (const order of await this.#orders.listOrders.all({ parent, states, pageSize: 1000 }).toArray()) await this.#report(order);
        this.watch(parent);
      } catch (error) {
        // Polling resumes when a page of this performance is opened again.
        console.error(`cannot settle the orders of ${parent}: ${error}`);
      }
    }
  }

  /**
   * @param {Order} order
   * @returns {Promise<Order>}
   */
  async #report(order) {
    const { name, paymentKey, refunds, settleDeadline, state } = order;
    // Orders of the provider, or of a real payment service, are not this bank's.
    if (!settleDeadline || !paymentKey.startsWith("sim.")) return order;
    if (state === Order_State.PAYING) {
      const outcome = paymentKey.includes(DECLINED) ? { outcome: MoneyOutcome.REFUSED, reason: DECLINED } : { outcome: MoneyOutcome.MOVED };
      return this.#orders.settlePayment({ name, ...outcome }, { idempotent: true });
    }
    const refund = refunds.find(each => each.state === Refund_State.PENDING);
    return refund ? this.#orders.settleRefund({ name, refund: refund.number, outcome: MoneyOutcome.MOVED }, { idempotent: true }) : order;
  }
}
