// The operator's pages of the console: the admin log, and the nodes, with two of them while tickets are sold.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { join } from "node:path";
import { after, afterEach, before, test } from "node:test";
import { Earlybird } from "@earlybird/sdk";
import { openPage } from "./browser.mjs";
import { openCluster, skip } from "./cluster.mjs";
import { fill, follow, holdStreamOpen, openAs, openEmptyNode, press, review } from "./console.mjs";
import { PLANS } from "./house.mjs";
import { concert, sell } from "./sales.mjs";
import { chooseSize } from "./sizes.mjs";

let house;
let cluster;

before(async () => {
  house = await openEmptyNode();
});
afterEach(() => Promise.all(house.browser.contexts().map(context => context.close())));
after(async () => {
  await house?.close();
  await cluster?.close();
});

/** Buys a seat and gives it back, each call at another node. */
async function buyAndReturn(round) {
  const buyerId = `buyer-${round}`;
  const [{ seating, orders }, other] = round % 2 ? cluster.apis : cluster.apis.toReversed();
  const { name: hold, amountMinor } = await seating.holdSeats({ performance: "performances/late-set", buyerId, seats: [0] });
  const paymentKey = randomUUID();
  const { name } = await other.orders.payHold({ hold, buyerId, amountMinor, paymentKey });
  await orders.refundOrder({ name });
}

let rounds = 0;

/** Presses a button that moves buckets, and sells through both nodes meanwhile. */
async function sellDuring(button) {
  await button.waitFor();
  const sellAll = async () => {
    for (let sale = 0; sale < chooseSize(1, 20); sale++) await buyAndReturn(rounds++);
  };
  await Promise.all([button.click(), sellAll()]);
}

test("an operator sees who sells what and who did what, and an organiser sees neither", async () => {
  const name = await sell(house.api, join(PLANS, "club.json"), "late-set", "Late set at the club", concert);
  const email = "kim@example.com";
  await house.api.staff.inviteStaff({ email, displayName: "Kim Park", role: "admin" });
  await house.api.staff.beginStaffSignIn({ email });
  const code = /\b\d{6,}\b/.exec((await house.inbox.take(email, /code/i)).text)[0];
  const { token } = await house.api.staff.completeStaffSignIn({ email, code });
  await new Earlybird(`http://${house.node.grpc}`, { token }).admin.cancelPerformance({ name, reason: "Flood" });

  const page = await openAs(house, "#/nodes");
  await page.getByRole("heading", { name: "1 node" }).waitFor();
  await page.getByRole("row", { name: /^Late set at the club.* node-1/ }).waitFor();
  await follow(page, "Activity");
  await page.getByRole("row", { name: /Kim Park Cancel performance Late set at the club.*Succeeded/ }).waitFor();
  await page.getByRole("row", { name: /Key first Create performance/ }).waitFor();
  await page.getByRole("listitem").filter({ hasText: /Refund orders for Late set at the club.*Completed/ }).waitFor();
  await page.context().close();

  const { secret } = await house.api.apiKeys.createApiKey({ apiKeyId: "admin", roles: ["admin"], organiser: "blue" });
  const blue = await openAs(house, "#/waitingRooms", secret);
  assert.deepEqual(await blue.locator(".section-tabs a").allTextContents(), ["Live view", "Waiting rooms", "Ballots"]);
  await press(blue, "Create a waiting room");
  await fill(blue, { Name: "Tour" });
  await press(blue, "Create room");
  await press(blue, "Confirm");
  await blue.waitForURL(/waitingRooms\/blue--tour$/);
  await follow(blue, "On-sale");
  await follow(blue, "Ballots");
  await blue.getByText("No ballots yet.").waitFor();
  assert.deepEqual([...page.faults, ...blue.faults], []);
});

test("an operator moves a date, drains a node and rebalances, while tickets are sold", { skip }, async () => {
  cluster = await openCluster();
  const page = await openPage(house.browser, `${cluster.console}/#/nodes`);
  await page.getByRole("heading", { name: "2 nodes" }).waitFor();
  const soldBy = node => page.getByRole("row", { name: new RegExp(`^Late set at the club .*\\d ${node} \\d`) });
  const node = page.getByRole("table", { name: "Nodes", exact: true }).getByRole("row", { name: /^node-2/ });
  await sellDuring(soldBy("node-1").getByRole("button", { name: "Move" }));
  await soldBy("node-2").waitFor();

  await node.getByRole("button", { name: "Drain", exact: true }).click();
  await review(page, "nodes-drain");
  await sellDuring(page.getByRole("button", { name: "Drain node-2" }));
  await page.getByText(/^Buckets moved: \d+\.$/).waitFor();
  await soldBy("node-1").waitFor();
  await node.getByRole("button", { name: "Undrain" }).click();
  await page.getByText("node-2 is active again.").waitFor();

  await page.getByRole("button", { name: "Rebalance" }).click();
  await page.getByText(/^Buckets .* to move/).waitFor();
  // The moves can be over between two looks for their bar.
  const endStream = await holdStreamOpen(page, "ApplyRebalance");
  await sellDuring(page.getByRole("button", { name: "Start rebalance" }));
  await page.getByRole("progressbar").waitFor();
  // The moves go on behind another page.
  await follow(page, "Activity");
  await page.getByRole("heading", { name: "Admin log" }).waitFor();
  await follow(page, "Nodes");
  await page.getByRole("progressbar").waitFor();
  await endStream();
  await page.getByRole("progressbar").waitFor({ state: "detached" });
  await page.getByText(/^Buckets moved: \d+\.$/).waitFor();
  await node.getByRole("cell", { name: /^(4|5)\d%$/ }).waitFor();
  assert.deepEqual(page.faults, []);
});
