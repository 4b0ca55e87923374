// The backend example of the TypeScript SDK, against a real node.

import assert from "node:assert/strict";
import { once } from "node:events";
import { test } from "node:test";
import { createBackend } from "../../sdk/typescript/examples/backend.mjs";
import { openShopHouse } from "./house.mjs";

test("the example opens a session and pays a hold, for its own buyer and origin only", async context => {
  const house = await openShopHouse();
  const server = createBackend(house.api, house.url, request => request.headers.cookie).listen(0, "127.0.0.1");
  context.after(() => server.close() && house.close());
  await once(server, "listening");
  const post = (path, body, headers) =>
    fetch(`http://127.0.0.1:${server.address().port}${path}`, { method: "POST", headers: { origin: house.url, cookie: "ann", ...headers }, body: JSON.stringify(body) });
  const performance = "performances/late-set";
  assert.ok((await (await post("/session", { performance })).json()).token);
  const { name: hold, amountMinor } = await house.api.seating.holdSeats({ performance, buyerId: "ann", seats: [0] });
  const payment = { hold, amountMinor: String(amountMinor), paymentKey: "k1" };
  assert.equal((await post("/pay", payment, { origin: "https://other.example" })).status, 403);
  assert.deepEqual(await (await post("/pay", payment, { cookie: "bob" })).json(), { reason: "NOT_HOLDER" });
  assert.equal((await (await post("/pay", payment)).json()).state, "PAID");
});
