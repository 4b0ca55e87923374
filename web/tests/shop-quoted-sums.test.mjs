// A refund or a resale moves the sum that its page has shown, or asks again.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { HttpBrowser, openMailingShop } from "./http-browser.mjs";

const RELEASED_TEMPLATES = join(import.meta.dirname, "../../node/tests/released/templates/shop-templates.tar.gz");
const STEPS = [
  {
    page: "refund",
    button: "Confirm refund",
    withFee: { refundPolicy: { fee: { case: "feeBasisPoints", value: 1_000 } } },
    withoutFee: { refundPolicy: {} },
    field: "refund_policy",
    listSums: order => order.refunds.map(refund => refund.amountMinor),
  },
  {
    page: "resell",
    button: "Put on sale",
    withFee: { resalePolicy: { feeBasisPoints: 1_000 } },
    withoutFee: { resalePolicy: {} },
    field: "resale_policy",
    listSums: order => order.resales.map(resale => resale.payoutMinor),
  },
];
let house;

before(async () => (house = await openMailingShop()));
after(() => house?.close());

async function confirmAfterChange({ page, button, withFee, withoutFee, field, listSums }) {
  const [date, buyer] = [await house.sellDate(withFee), new HttpBrowser(house)];
  const name = await buyer.buy(date, [0], "ann@example.com");
  const readSums = async () => listSums(await house.api.orders.getOrder({ name }));
  const first = await buyer.open(`${page}/${name}`, { seat: 0, request: "without a sum" });
  assert.match(first.heading, /₩178,200/);
  const performance = { name: date, ...withoutFee };
  await house.api.admin.updatePerformance({ performance, updateMask: { paths: [field] } });
  const second = await buyer.press(first, button);
  assert.match(`${second.heading} ${second.alert}`, /₩198,000 The amount has changed/);
  assert.deepEqual(await readSums(), []);
  await buyer.press(second, button);
  assert.deepEqual(await readSums(), [198_000n]);
}

for (const step of STEPS) {
  test(`"${step.button}" asks again if the sum has changed`, () => confirmAfterChange(step));
}

test("a venue's copies of the released templates carry the sum too", async () => {
  execFileSync("tar", ["-xzf", RELEASED_TEMPLATES], { cwd: house.folder });
  await house.killAndRestartShop();
  for (const step of STEPS) await confirmAfterChange(step);
});
