// A payment through Stripe that needs the buyer's action.

import assert from "node:assert/strict";
import { test } from "node:test";
import { create, Order_State, TaxRateSchema } from "@earlybird/sdk";
import { openNode } from "./node.mjs";

test("one action is given up, and the next is completed", async context => {
  const node = await openNode({ provider: "stripe" });
  context.after(() => node.close());
  const { orders, seating } = node.client;
  const performance = await node.sell("berlin", "club", { currencyCode: "EUR", taxRates: [create(TaxRateSchema, { name: "VAT", basisPoints: 1_900 })] });
  const { name: hold, buyerId, amountMinor } = await seating.holdSeats({ performance, buyerId: "ann", seats: [0] });
  const pay = paymentKey => orders.payHold({ hold, buyerId, amountMinor, paymentKey, returnUrl: "https://shop.example/back" });

  const first = await pay("ctoken_sim.action.1");
  assert.equal((await orders.cancelPayment({ name: first.name })).declineReason, "ACTION_NOT_COMPLETED");
  const { name, nextAction } = await pay("ctoken_sim.action.2");
  await fetch(nextAction.redirectUrl, { method: "POST", body: "end=complete", redirect: "manual" });
  const order = await orders.getOrder({ name });
  assert.deepEqual([order.state, order.taxes[0].taxMinor], [Order_State.PAID, 7_983n]);
});
