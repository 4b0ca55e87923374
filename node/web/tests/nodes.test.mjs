// The console's page of the nodes, with two of them, while tickets are sold.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { after, before, test } from "node:test";
import { openBrowser, openPage } from "./browser.mjs";
import { openCluster, skip } from "./cluster.mjs";
import { checkPage, eventually } from "./house.mjs";

let browser;
let cluster;

before(async () => {
  if (skip) return;
  browser = await openBrowser();
  cluster = await openCluster();
});
after(async () => {
  await browser?.close();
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

test("an operator moves a performance, empties a node and shares the work out anew, while tickets are sold", { skip }, async () => {
  let isOver = false;
  let bought = 0;
  const sales = (async () => {
    for (; !isOver; bought++) await buyAndReturn(bought);
  })();
  const page = await openPage(browser, `${cluster.console}/#/nodes`);
  await page.getByRole("heading", { name: "2 nodes" }).waitFor();
  await checkPage(page);
  const soldBy = node => page.getByRole("row", { name: new RegExp(`^late-set ${node}`) });
  const node = page.getByRole("region", { name: "Nodes", exact: true }).getByRole("row", { name: /^node-2/ });
  await soldBy("node-1").getByRole("button", { name: "Move" }).click();
  await soldBy("node-2").waitFor();

  await node.getByRole("button", { name: "Drain", exact: true }).click();
  await checkPage(page);
  await page.getByRole("button", { name: "Drain node-2" }).click();
  await page.getByText(/^Buckets moved/).waitFor();
  await soldBy("node-1").waitFor();
  await node.getByRole("button", { name: "Undrain" }).click();
  await page.getByText("node-2 is active again.").waitFor();

  await page.getByRole("button", { name: "Rebalance" }).click();
  await page.getByText(/^Buckets .* to move/).waitFor();
  await page.getByRole("button", { name: "Start rebalance" }).click();
  await page.getByRole("progressbar").waitFor();
  await page.getByText(/^Buckets moved: \d+\.$/).waitFor();
  await node.getByRole("cell", { name: /^(4|5)\d%$/ }).waitFor();
  await eventually("sixth sale", () => bought > 5);
  isOver = true;
  await sales;
  assert.deepEqual(page.faults, []);
});
