// What a visitor costs the database.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { skip, startPostgres } from "./cluster.mjs";
import { HttpBrowser, importMember, openMailingShop } from "./http-browser.mjs";
import { watchStatements } from "./statements.mjs";

const inDays = days => ({ seconds: BigInt(Math.floor(Date.now() / 1000) + days * 86_400) });
/** The change feed, the search index, and what a node reads by its clock, whatever the crowd. */
const BACKGROUND = new RegExp(
  [
    "^(BEGIN|COMMIT)|commit_number|synchronous_standby_names|mail_cursor|search_(progress|queue)|_search|enable_hashjoin|AS scope|string_agg",
    "^WITH RECURSIVE queues|cluster_view|account_change|listing_change|venue_changes|ticket_key",
    "(FROM|UPDATE) (api_key|ballot|job|node|receiver|seller|staff)",
  ].join("|"),
);

let [postgres, watch, house, performance] = [];
before(async () => {
  if (skip) return;
  postgres = await startPostgres();
  watch = await watchStatements(postgres.url);
  house = await openMailingShop({ store: watch.url, cacheMs: 600_000 });
  performance = await house.sellDate({
    phases: [{ kind: 1, grades: ["gold"], openTime: inDays(-1), closeTime: inDays(9) }],
  });
  for (const name of ["ann", "bob", "cat"]) await importMember(house, name, `${name}@example.com`);
  await buy(await signIn("ann"), 0);
});
after(async () => {
  await house?.close();
  watch?.close();
  await postgres?.stop();
});

const signIn = name => new HttpBrowser(house).signIn(`${name}@example.com`);
const listStatements = async work =>
  (await watch.listDuring(work)).filter(text => text.startsWith("WITH owned") || !BACKGROUND.test(text));

async function buy(browser, seat) {
  await browser.open(performance);
  const paid = await browser.pressPay(await browser.checkOut(performance, [seat]), { buyerName: "Name", terms: "on" });
  assert.equal(paid.heading, "Booking confirmed");
  await house.inbox.take(/[a-z]+@example.com/.exec(paid.words)[0], /Your booking/);
  await sleep(500);
}

test("a member who loses twenty holds in a presale costs no statement", { skip }, async () => {
  const browser = await signIn("bob");
  await sleep(500);
  const statements = await listStatements(async () => {
    assert.equal((await browser.open(performance)).path, performance);
    for (let tries = 0; tries < 20; tries++)
      await assert.rejects(browser.hold(performance, [0]), { reason: "SEAT_TAKEN" });
  });
  assert.deepEqual(statements, []);
});

test("a paid and mailed order costs at most 16 statements", { skip }, async () => {
  const browser = await signIn("cat");
  await sleep(500);
  const statements = await listStatements(() => buy(browser, 1));
  assert.ok(statements.length <= 16, statements.map(text => text.slice(0, 130)).join("\n"));
});
