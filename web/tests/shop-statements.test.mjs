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
    "^(BEGIN|COMMIT)|commit_number|synchronous_standby_names|mail_cursor",
    "search_(progress|queue)|_search|enable_hashjoin|AS scope|string_agg",
    "^WITH RECURSIVE queues|cluster_view|account_change|listing_change|venue_changes|ticket_key",
    "(FROM|UPDATE) (api_key|ballot|job|node|receiver|seller|staff)",
  ].join("|"),
);

/** The outcome of a mail is stored just after it has arrived. */
const SETTLE_MS = 300;

let members = 0;
let [postgres, watch, house, performance] = [];
before(async () => {
  if (skip) return;
  postgres = await startPostgres();
  watch = await watchStatements(postgres.url);
  house = await openMailingShop({ store: watch.url, cacheMs: 600_000 });
  performance = await house.sellDate({
    phases: [{ kind: 1, grades: ["gold"], openTime: inDays(-1), closeTime: inDays(9) }],
  });
  for (let number = 0; number <= 16; number++) {
    await importMember(house, `member${number}`, `member${number}@example.com`);
  }
  await buy(await signIn("member0"), 0);
});
after(async () => {
  await house?.close();
  watch?.close();
  await postgres?.stop();
});

const signIn = name => new HttpBrowser(house).signIn(`${name}@example.com`);

/** What a visitor costs is in every try, and what the node does less often than once a second is not. */
async function listFewestStatements(wanted, visit) {
  let fewest;
  for (let tries = 0; tries < 8 && !(fewest?.length <= wanted); tries++) {
    const browser = await signIn(`member${++members}`);
    await sleep(SETTLE_MS);
    const all = await watch.listDuring(() => visit(browser));
    const own = all.filter(text => text.startsWith("WITH owned") || !BACKGROUND.test(text));
    if (!(fewest?.length <= own.length)) fewest = own;
  }
  return fewest;
}

async function buy(browser, seat) {
  await browser.open(performance);
  const paid = await browser.pressPay(await browser.checkOut(performance, [seat]), { buyerName: "Name", terms: "on" });
  assert.equal(paid.heading, "Booking confirmed");
  await house.inbox.take(/member\d+@example.com/.exec(paid.words)[0], /Your booking/);
  await sleep(SETTLE_MS);
}

test("a member who loses twenty holds in a presale costs no statement", { skip }, async () => {
  const statements = await listFewestStatements(0, async browser => {
    assert.equal((await browser.open(performance)).path, performance);
    for (let tries = 0; tries < 20; tries++)
      await assert.rejects(browser.hold(performance, [0]), { reason: "SEAT_TAKEN" });
  });
  assert.deepEqual(statements, []);
});

test("a paid and mailed order costs at most 16 statements", { skip }, async () => {
  const statements = await listFewestStatements(16, browser => buy(browser, members));
  assert.ok(statements.length <= 16, statements.map(text => text.slice(0, 130)).join("\n"));
});
