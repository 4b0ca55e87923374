// A shop with an organiser's key.

import assert from "node:assert/strict";
import { copyFile, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { Earlybird } from "@earlybird/sdk";
import { findFreePort, PLANS } from "./house.mjs";
import { HttpBrowser } from "./http-browser.mjs";
import { openInbox } from "./inbox.mjs";
import { opened, openNode, openShop, sign } from "./own-node.mjs";
import { SHOP_SECRET } from "./released-cookies.mjs";
import { sell } from "./sales.mjs";

test("an account's export and erasure cover what it has bought as a guest", async () => {
  const [folder, inbox, PORT] = [await mkdtemp(join(tmpdir(), "earlybird-organiser-")), await openInbox(), await findFreePort()];
  opened.push(inbox.close, () => rm(folder, { recursive: true }));
  const url = `http://127.0.0.1:${PORT}`;
  const node = await openNode(url, inbox.nodeSettings(url));
  const api = new Earlybird(`http://${node.grpc}`, { token: sign("ops", "admin") });
  await copyFile(join(PLANS, "club.json"), join(folder, "blue--club.json"));
  const performance = await sell(api, join(folder, "blue--club.json"), "blue--gala", "Gala");
  const { secret: TOKEN } = await api.apiKeys.createApiKey({ apiKeyId: "blue--shop", roles: ["bff"] });
  await writeFile(join(folder, "secret"), SHOP_SECRET);
  await writeFile(join(folder, "settings"), 'sign_in = "optional"\nsecret_file = "secret"');
  await openShop({ NODE: `http://${node.grpc}`, BROWSERS: `http://${node.browsers}`, TOKEN, PORT }, "earlybird-shop", "--config", join(folder, "settings"), "--simulate-payments");

  const [guest, ann] = [new HttpBrowser({ url, api, inbox }), new HttpBrowser({ url, api, inbox })];
  const order = await guest.buy(performance, [0], "ann@example.com");
  await ann.signIn("ann@example.com");
  assert.equal((await ann.open("performances/of-the-house/orders/1")).status, 404);
  assert.ok((await ann.open("account/export")).text.includes(order));
  await ann.open("account/erasure", {});
  const { erasureRequests } = await api.contacts.listErasureRequests({});
  assert.deepEqual(erasureRequests.map(each => each.buyerId).sort(), [await ann.readBuyer(performance), await guest.readBuyer(performance)]);
});
