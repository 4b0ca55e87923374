// The backend that a page with <earlybird-seat-map> needs: it opens sessions for its buyers, and pays their holds.

import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import { EarlybirdError, Order_State } from "@earlybird/sdk";

/**
 * `origin` is the address of your pages. `readBuyer` is your login: it returns the id of the signed-in buyer.
 * @param {import("@earlybird/sdk").Earlybird} earlybird
 * @param {string} origin
 * @param {(request: import("node:http").IncomingMessage) => string | undefined} readBuyer
 * @returns {import("node:http").Server}
 */
export function createBackend(earlybird, origin, readBuyer) {
  /** @type {(request: import("node:http").IncomingMessage) => Promise<[number, object]>} */
  async function answer(request) {
    const buyerId = readBuyer(request);
    if (!buyerId) return [401, {}];
    // A form of another site must not act for the buyer.
    if (request.method !== "POST" || request.headers.origin !== origin) return [403, {}];
    const { performance, hold, amountMinor, paymentKey } = /** @type {Record<string, string>} */ (await json(request));
    if (request.url === "/session") {
      const { token } = await earlybird.browsers.createBrowserSession({ performance, buyerId, origin });
      return [200, { token }];
    }
    if (request.url === "/pay") {
      // The node checks that the hold is this buyer's, and that the amount is its price. A hold is paid only once.
      const order = await earlybird.orders.payHold({ hold, buyerId, amountMinor: BigInt(amountMinor), paymentKey });
      return [200, { order: order.name, state: Order_State[order.state] }];
    }
    return [404, {}];
  }

  /** @type {(error: unknown) => [number, object]} */
  function explain(error) {
    if (!(error instanceof EarlybirdError)) return [400, {}];
    // After an unknown outcome the buyer may have paid. Show their orders, and do not ask them to pay again.
    return [error.outcomeUnknown ? 503 : 409, { reason: error.reason }];
  }

  return createServer(async (request, response) => {
    const [status, body] = await answer(request).catch(explain);
    response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));
  });
}
