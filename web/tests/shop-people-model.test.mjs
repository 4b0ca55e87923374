// Random households use the real shop, and a model says after each step who reaches which order and who gets which mail.
// PEOPLE_SEEDS=200 runs more seeds, from PEOPLE_FIRST on.

import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { join } from "node:path";
import { test } from "node:test";
import { MailMessage_State } from "@earlybird/sdk";
import { skip, startPostgres } from "./cluster.mjs";
import { eventually, PLANS } from "./house.mjs";
import { findLink, HttpBrowser, openMailingShop } from "./http-browser.mjs";
import { PeopleModel } from "./people-model.mjs";
import { STEPS } from "./people-steps.mjs";
import { sell } from "./sales.mjs";
import { chooseSize } from "./sizes.mjs";

const SEEDS = Number(process.env.PEOPLE_SEEDS ?? chooseSize(1, 4));
const STEPS_PER_SEED = 24;
const FIRST_STEPS = ["buy", "give", "typeOtherAddress", "signIn", "signInHalfway"];
/** A seed mostly waits for mail. */
const SEEDS_AT_ONCE = 4;

async function compareReach(model) {
  for (const [index, browser] of model.browsers.entries()) {
    const listed = [];
    for (const { name, share, received, isOver } of model.orders) {
      const [page, what] = [await browser.real.open(name), `browser ${index} and ${name}`];
      const shown = model.opens(browser, share) && (model.seesPrices(browser, share) ? name : `tickets/${name}`);
      assert.equal(page.status === 200 && !page.path.startsWith("received/") && page.path, shown, `opening: ${what}`);
      if (shown !== name) assert.doesNotMatch(page.words, /₩\d/, `prices: ${what}`);
      const mayRefund = !isOver && model.refunds(browser, share);
      assert.equal(page.text.includes("Refund this ticket"), mayRefund, `refunding: ${what}`);
      if (received) assert.equal(await browser.real.canOpen(`received/${name}`), model.opens(browser, received), `received: ${what}`);
      if (model.lists(browser, share)) listed.push(name);
      if (model.lists(browser, received)) listed.push(`received/${name}`);
    }
    assert.deepEqual(await browser.real.listOrders(), listed.sort(), `the list of browser ${index}`);
  }
}

async function playSeed(house, seed) {
  let draws = 0;
  const pick = list => list[createHash("sha256").update(`${seed} ${draws++}`).digest().readUInt32BE() % list.length];
  const performance = await sell(house.api, join(PLANS, "club.json"), `seed-${seed}`, "Gala", { transferPolicy: {}, limits: { seatsPerBuyerMax: 60 } });
  const [model, addresses, links, codes, played] = [new PeopleModel(), [], [], [], []];
  const addAddress = () => addresses[addresses.push(`person${addresses.length}@seed${seed}.example`) - 1];
  const receiveMail = async () => {
    for (const [address, subject, link] of model.mail.splice(0)) {
      const mail = await house.inbox.take(address, subject);
      if (link) links.push(Object.assign(link, { url: findLink(mail) }));
    }
    await eventually("empty mail queue", async () => !(await house.api.mail.listMail({ performance, state: MailMessage_State.WAITING })).messages.length);
    assert.deepEqual(addresses.flatMap(house.inbox.listUnread), [], "unexpected mail");
  };
  for (let count = 0; count < 3; count++) {
    addAddress();
    model.browsers.push(model.clear({ real: new HttpBrowser(house) }));
  }
  try {
    while (played.length < STEPS_PER_SEED) {
      const step = pick(played.length < 6 ? FIRST_STEPS : Object.keys(STEPS));
      const [browser, address, order] = [pick(model.browsers), pick(addresses), pick(model.orders.filter(each => !each.isOver))];
      played.push(`${step}: browser ${model.browsers.indexOf(browser)}, ${address}, ${order?.name}`);
      await STEPS[step]({ house, model, seed, performance, browser, address, order, addresses, links, codes, pick, addAddress, receiveMail });
      await receiveMail();
      await compareReach(model);
    }
  } catch (cause) {
    throw new Error(`seed ${seed}, after\n${played.join("\n")}`, { cause });
  }
}

async function playSeeds(context, defaultFirst, store) {
  const first = Number(process.env.PEOPLE_FIRST ?? defaultFirst);
  const house = await openMailingShop({ store });
  const seeds = Array.from({ length: SEEDS }, (_, index) => first + index);
  await Promise.all(seeds.map(seed => context.test(`seed ${seed}`, () => playSeed(house, seed)))).finally(house.close);
}

test("orders and mail reach the right people on SQLite", { concurrency: SEEDS_AT_ONCE }, async context => {
  await playSeeds(context, 1);
});

test("orders and mail reach the right people on PostgreSQL", { concurrency: SEEDS_AT_ONCE, skip }, async context => {
  const postgres = await startPostgres();
  // The small case plays another seed on each store.
  await playSeeds(context, chooseSize(2, 1), postgres.url).finally(postgres.stop);
});
