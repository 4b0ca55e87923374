// Installs the packed tarball outside the checkout, and runs the examples of docs/api/typescript.md there.

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { promisify } from "node:util";
import { openNode, PRICE, ROOT } from "./node.mjs";

const SDK = join(ROOT, "sdk/typescript");
const WRONG_USES = `
// @ts-expect-error
export const wrongField = () => client.session.holdSeats({ seat: 1 });
// @ts-expect-error
export const noPages = () => client.seating.getHold.all({});
// @ts-expect-error
export const wrongItem = async () => (await client.catalog.listSeats.all({}).toArray())[0].amountMinor;
`;

test("the installed package buys seats, and the page's examples compile and run", async t => {
  const folder = await mkdtemp(join(tmpdir(), "earlybird-sdk-user-"));
  t.after(() => rm(folder, { recursive: true }));
  const run = (program, args, cwd = folder) =>
    promisify(execFile)(program, args, { cwd }).then(({ stdout }) => stdout, error => assert.fail(`${error.message}${error.stdout}`));
  // Without scripts, because a new build would replace dist/ under the other tests.
  const tarball = (await run("npm", ["pack", "--silent", "--ignore-scripts", "--pack-destination", folder], SDK)).trim();
  await writeFile(join(folder, "package.json"), "{}");
  await run("npm", ["install", "--prefer-offline", "--no-audit", `./${tarball}`]);

  const node = await openNode();
  t.after(() => node.close());
  await node.sell("carmen");
  const page = await readFile(join(ROOT, "docs/api/typescript.md"), "utf8");
  const examples = [...page.matchAll(/```ts\n(.+?)```/gs)].map(([, code]) => code.replace("http://127.0.0.1:50051", node.url));
  assert.ok(examples[0].trim().split("\n").length <= 10, "a purchase takes at most ten lines");
  await writeFile(join(folder, "buy.mts"), examples.join("\n") + WRONG_USES);
  const types = ["--types", "node", "--typeRoots", join(SDK, "node_modules/@types")];
  await run(join(SDK, "node_modules/.bin/tsc"), ["--strict", "--module", "nodenext", "--target", "es2022", ...types, "buy.mts"]);

  const [first, ...lines] = (await run(process.execPath, ["buy.mjs"])).split("\n");
  const order = JSON.parse(first);
  assert.deepEqual([order.state, order.seats, order.amountMinor], ["PAID", [20, 21], String(2n * PRICE)]);
  for (const line of ["taken: [ 21 ]", "genuine: 21", `paid: ${order.name}`]) assert.ok(lines.includes(line), `${line} in ${lines}`);
  const captured = (await node.readPayments()).map(payment => payment.captured_amount);
  assert.deepEqual(captured.sort((a, b) => b - a), [2 * Number(PRICE), Number(PRICE)]);
});
