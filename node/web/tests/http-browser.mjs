// A browser without scripts for the shop: a cookie jar, forms and redirects.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { openShopHouse, PLANS, PROGRAMS } from "./house.mjs";
import { openInbox } from "./inbox.mjs";
import { SHOP_SECRET } from "./released-cookies.mjs";
import { sell } from "./sales.mjs";

export const findLink = mail => mail.text.match(/http:\S+/)?.[0];
export const readField = (page, name) => new RegExp(`name="${name}"(?: type="tel")? value="(.*?)"`).exec(page.text)?.[1];

/** The shop's settings of `init --live`, without its addresses and keys. */
async function readLiveSettings(folder) {
  execFileSync(join(PROGRAMS, "earlybirdctl"), ["init", folder, "--live"], { stdio: "ignore" });
  return (await readFile(join(folder, "shop.toml"), "utf8")).replace(/^(url|browsers|\w+_file|\w+_key) =.*/gm, "");
}

/** Opens a shop with optional sign-in, terms and mail. `more` is added to its settings file. */
export async function openMailingShop({ nodeSettings = {}, signIn = "optional", isLive = false, more = "", ...settings } = {}) {
  const [folder, inbox] = [await mkdtemp(join(tmpdir(), "earlybird-people-")), await openInbox()];
  await writeFile(join(folder, "secret"), SHOP_SECRET);
  await writeFile(join(folder, "terms.md"), "No resale.");
  const base = isLive ? await readLiveSettings(join(folder, "live")) : `cache_ms = 0\nsign_in = "${signIn}"`;
  const config = `${base}\nsecret_file = "${folder}/secret"\nfiles_dir = "${folder}"\n${more}`;
  const house = await openShopHouse({ config, nodeSettings: url => ({ ...inbox.nodeSettings(url), ...nodeSettings }), ...settings });
  return {
    ...house,
    inbox,
    folder,
    sellDate: (terms = {}) => sell(house.api, join(PLANS, "club.json"), `date-${randomUUID()}`, "Gala", { transferPolicy: {}, resalePolicy: {}, exchangesMax: 2, ...terms }),
    takeLink: async (address, subject = /Your booking/) => findLink(await inbox.take(address, subject)),
    async close() {
      await house.close();
      inbox.close();
      await rm(folder, { recursive: true });
    },
  };
}

export class HttpBrowser {
  constructor(house, cookies = {}) {
    this.house = house;
    this.cookies = new Map(Object.entries(cookies));
  }

  /** Comes through a proxy on this machine, from the given address. */
  from(client) {
    this.forwarded = { "x-forwarded-for": client };
    return this;
  }

  /** Sends a form if there is one. Returns the last page. */
  async open(path, form) {
    const url = new URL(path, this.house.url);
    const headers = { ...this.forwarded, origin: this.house.url, cookie: [...this.cookies].map(pair => pair.join("=")).join("; ") };
    const answer = await fetch(url, { headers, redirect: "manual", ...(form && { method: "POST", body: new URLSearchParams(form) }) });
    for (const [name, value] of answer.headers.getSetCookie().map(line => line.split(";")[0].split("="))) {
      if (value) this.cookies.set(name, value);
      else this.cookies.delete(name);
    }
    const text = await answer.text();
    return answer.status === 303 ? this.open(answer.headers.get("location")) : { status: answer.status, url, path: url.pathname.slice(1), text, headers: answer.headers };
  }

  /** Reloads the page of a payment for as long as it asks for that. */
  async waitForPayment(page) {
    const seconds = page.path.startsWith("payment/") && /http-equiv="refresh" content="(\d+)"/.exec(page.text)?.[1];
    if (!seconds) return page;
    await sleep(seconds * 1_000);
    return this.waitForPayment(await this.open(page.url));
  }

  async canOpen(path) {
    return (await this.open(path)).status === 200;
  }

  /** The names of the orders under "My tickets". */
  async listOrders() {
    const { text } = await this.open("orders");
    return [...text.replaceAll("&#x2f;", "/").matchAll(/<li><a href="\/([^"]*\/orders\/\d+)"/g)].map(([, name]) => name).sort();
  }

  async readBuyer(performance) {
    return JSON.parse((await this.open(`session/${performance}`)).text).buyer;
  }

  async hold(performance, seats) {
    return (await this.house.api.seating.holdSeats({ performance, buyerId: await this.readBuyer(performance), seats })).name;
  }

  async fillCheckout(hold, email) {
    const page = await this.open(`pay/${hold}`);
    const [seal, amount] = [readField(page, "seal"), readField(page, "amount")];
    return { seal, amount, paymentKey: `sim.KRW.${randomUUID()}`, buyerName: `Name ${email.split("@")[0]}`, email, terms: "on" };
  }

  /** Returns the order's name. */
  async pay(hold, email) {
    await this.open(`pay/${hold}`, await this.fillCheckout(hold, email));
    const { path, text } = await this.waitForPayment(await this.open(`pay/${hold}`));
    assert.match(path, /\/orders\/\d+$/, text);
    return path;
  }

  async buy(performance, seats, email) {
    return this.pay(await this.hold(performance, seats), email);
  }

  async takeCode(email) {
    return (await this.house.inbox.take(email, /code/)).text.match(/\d{6}/)[0];
  }

  async signIn(email) {
    await this.open("sign-in", { email });
    assert.equal((await this.open("sign-in/code", { code: await this.takeCode(email) })).path, "orders");
    return this;
  }

  async changeAddress(email) {
    await this.open("account", { buyerName: "Moved", email });
    return this.open("account/address", { code: await this.takeCode(email) });
  }
}

export async function importMember({ api }, memberId, email, grade = "gold") {
  async function* messages() {
    yield { members: [{ memberId, grade, contact: { email } }] };
  }
  for await (const { rejected } of api.members.importMembers(messages())) assert.equal(Number(rejected), 0);
}
