// A browser without scripts for the shop: a cookie jar, forms and redirects.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { eventually, openShopHouse, PLANS, PROGRAMS } from "./house.mjs";
import { openInbox } from "./inbox.mjs";
import { SHOP_SECRET } from "./released-cookies.mjs";
import { sell } from "./sales.mjs";
import { chooseSize } from "./sizes.mjs";

export const findLink = mail => mail.text.match(/http:\S+/)?.[0];
export const readField = (page, name) => new RegExp(`name="${name}"(?: type="tel")? value="(.*?)"`).exec(page.text)?.[1];

/** The shop's settings of `init --live`, without its addresses and keys. */
async function readLiveSettings(folder) {
  execFileSync(join(PROGRAMS, "earlybirdctl"), ["init", folder, "--live"], { stdio: "ignore" });
  return (await readFile(join(folder, "shop.toml"), "utf8")).replace(/^(url|browsers|\w+_file|\w+_key) =.*/gm, "");
}

/** Opens a shop with optional sign-in, terms and mail. `more` is added to its settings file. */
export async function openMailingShop({
  nodeSettings = {}, signIn = "optional", isLive = false, cacheMs = 0, more = "", ...settings
} = {}) {
  const [folder, inbox] = [await mkdtemp(join(tmpdir(), "earlybird-people-")), await openInbox()];
  await writeFile(join(folder, "secret"), SHOP_SECRET);
  await writeFile(join(folder, "terms.md"), "No resale.");
  const base = isLive ? await readLiveSettings(join(folder, "live")) : `cache_ms = ${cacheMs}\nsign_in = "${signIn}"`;
  const config = `${base}\nsecret_file = "${folder}/secret"\nfiles_dir = "${folder}"\n${more}`;
  const house = await openShopHouse({ config, nodeSettings: url => ({ ...inbox.nodeSettings(url), ...nodeSettings }), ...settings });
  return {
    ...house,
    inbox,
    folder,
    sellDate: (terms = {}) => sell(house.api, join(PLANS, "club.json"), `date-${randomUUID()}`, "Gala", {
      transferPolicy: {},
      resalePolicy: {},
      returnPolicy: {},
      exchangesMax: 2,
      ...terms,
    }),
    takeLink: async (address, subject = /Your booking/) => findLink(await inbox.take(address, subject)),
    async close() {
      await house.close();
      inbox.close();
      await rm(folder, { recursive: true });
    },
  };
}

const ENTITIES = { amp: "&", lt: "<", gt: ">", quot: '"' };
const decodeEntities = html => html.replace(/&(?:#x(\w+)|(amp|lt|gt|quot));/g, (_, code, name) =>
  code ? String.fromCodePoint(Number.parseInt(code, 16)) : ENTITIES[name]);
const isMatch = (text, wanted) => (wanted instanceof RegExp ? wanted.test(text) : text.includes(wanted));

/** A part of a page. An element must not contain another element of its own name. */
export class Markup {
  constructor(text, attributes = {}) {
    this.text = text;
    this.attributes = attributes;
  }

  /** The text without tags, with a space in place of each. */
  get words() {
    const body = this.text.replace(/<head>.*?<\/head>/s, "");
    return decodeEntities(body.replace(/<[^>]*>/g, " ")).replace(/\s+/g, " ").trim();
  }

  /** Returns the elements of this name, or only those of a class. */
  list(name, className) {
    const rest = name === "input" ? "()" : `(.*?)</${name}>`;
    const elements = [...this.text.matchAll(new RegExp(`<${name}(\\s[^>]*)?>${rest}`, "gs"))].map(([, tag, text]) => {
      const pairs = [...(tag ?? "").matchAll(/([\w-]+)(?:="([^"]*)")?/g)];
      return new Markup(text, Object.fromEntries(pairs.map(([, key, value]) => [key, decodeEntities(value ?? "")])));
    });
    return elements.filter(({ attributes }) => !className || attributes.class?.split(" ").includes(className));
  }

  listWords(name, className) {
    return this.list(name, className).map(element => element.words);
  }

  /** Returns the first element of this name that has these words, and fails without one. */
  find(name, words) {
    const element = this.list(name).find(each => isMatch(each.words, words));
    assert.ok(element, `no <${name}> with "${words}" in: ${this.words}`);
    return element;
  }

  get heading() {
    return this.listWords("h1")[0];
  }

  get alert() {
    return this.list("p").filter(({ attributes }) => attributes.role === "alert").map(({ words }) => words).join(" ");
  }

  /** Returns the values of the checkboxes or radio buttons with this label. */
  listChoices(label) {
    const labels = this.list("label").filter(({ words }) => isMatch(words, label));
    return labels.map(each => each.list("input")[0].attributes.value);
  }

  /** Returns the pairs of a name and a value that a browser sends for an untouched form. */
  listFields() {
    const isSent = input => input.name && (!["checkbox", "radio"].includes(input.type) || "checked" in input);
    const inputs = this.list("input").map(({ attributes }) => attributes).filter(isSent);
    const selections = this.list("select").map(select => {
      const options = select.list("option").map(({ attributes }) => attributes);
      return [select.attributes.name, (options.find(option => "selected" in option) ?? options[0]).value];
    });
    return [...inputs.map(({ name, value = "" }) => [name, value]), ...selections];
  }
}

export class HttpBrowser {
  constructor(house, cookies = {}) {
    this.house = house;
    this.headers = {};
    this.cookies = new Map(Object.entries(cookies));
  }

  /** Comes through a proxy on this machine, from the given address. */
  from(client) {
    this.headers["x-forwarded-for"] = client;
    return this;
  }

  prefer(language) {
    this.headers["accept-language"] = language;
    return this;
  }

  /** Sends a form if there is one. Returns the last page. */
  async open(path, form) {
    const url = new URL(path, this.house.url);
    const cookie = [...this.cookies].map(pair => pair.join("=")).join("; ");
    const headers = { ...this.headers, origin: this.house.url, cookie };
    const answer = await fetch(url, { headers, redirect: "manual", ...(form && { method: "POST", body: new URLSearchParams(form) }) });
    for (const [name, value] of answer.headers.getSetCookie().map(line => line.split(";")[0].split("="))) {
      if (value) this.cookies.set(name, value);
      else this.cookies.delete(name);
    }
    const bytes = Buffer.from(await answer.arrayBuffer());
    if (answer.status === 303) return this.open(new URL(answer.headers.get("location"), url));
    const facts = { status: answer.status, url, path: url.pathname.slice(1), headers: answer.headers, bytes };
    return Object.assign(new Markup(String(bytes)), facts);
  }

  follow(page, link) {
    return this.open(new URL(page.find("a", link).attributes.href, page.url));
  }

  /** Sends the form of a button. `changes` has a value, or a list of values, for each field that the buyer changes. */
  press(page, name, changes = {}) {
    const form = page.list("form").find(each => each.listWords("button").some(words => isMatch(words, name)));
    assert.ok(form, `no form with "${name}" in: ${page.words}`);
    const button = form.find("button", name).attributes;
    const fields = form.listFields().filter(([field]) => !(field in changes));
    for (const [field, values] of Object.entries(changes)) {
      assert.ok(form.text.includes(`name="${field}"`), `no field "${field}" in: ${form.text}`);
      fields.push(...[values].flat().map(value => [field, value]));
    }
    if (button.name) fields.push([button.name, button.value]);
    const url = new URL(button.formaction ?? form.attributes.action ?? "", page.url);
    if (form.attributes.method === "post") return this.open(url, fields);
    url.search = new URLSearchParams(fields);
    return this.open(url);
  }

  /** Opens an address in a page of a real browser, which gets these cookies in place of its own. */
  async showIn(page, path) {
    await page.context().clearCookies();
    await page.context().addCookies([...this.cookies].map(([name, value]) => ({ name, value, url: this.house.url })));
    await page.goto(new URL(path, this.house.url).href);
  }

  /** Reloads the page of a payment while it asks for that. Only the crowds of a soak keep the page's pace. */
  async waitForPayment(page) {
    const seconds = page.path.startsWith("paid/")
      ? page.headers.get("refresh")
      : page.path.startsWith("payment/") && /http-equiv="refresh" content="(\d+)"/.exec(page.text)?.[1];
    if (!seconds) return page;
    await sleep(chooseSize(250, seconds * 1_000));
    return this.waitForPayment(await this.open(page.url));
  }

  /** Reloads a page until it has this heading. Until then, the page must ask for reloads. */
  waitForHeading(first, heading) {
    let page = first;
    return eventually(`heading "${heading}"`, async () => {
      if (page.heading === heading) return page;
      assert.match(page.text, /http-equiv="refresh"/, `no heading "${heading}" in: ${page.words}`);
      page = await this.open(page.url);
    });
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

  /** Holds seats, and returns the page on which they are paid for. */
  async checkOut(performance, seats) {
    return this.open(`pay/${await this.hold(performance, seats)}`);
  }

  /** Presses "Pay" on a checkout, and returns the page with the outcome. */
  async pressPay(checkout, changes) {
    return this.waitForPayment(await this.press(checkout, /^Pay /, changes));
  }

  async fillCheckout(hold, email) {
    const page = await this.open(`pay/${hold}`);
    const [seal, amount] = [readField(page, "seal"), readField(page, "amount")];
    return { seal, amount, paymentKey: `sim.KRW.${randomUUID()}`, buyerName: `Name ${email.split("@")[0]}`, email, terms: "on" };
  }

  /** Returns the order's name. */
  async pay(hold, email, more = {}) {
    await this.open(`pay/${hold}`, { ...(await this.fillCheckout(hold, email)), ...more });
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

  /** `orders` are the orders of guests to tick. */
  async changeAddress(email, orders = []) {
    await this.open("account", { buyerName: "Moved", email });
    return this.open("account/address", [["code", await this.takeCode(email)], ...orders.map(name => ["order", name])]);
  }
}

export async function importMember({ api }, memberId, email, grade = "gold") {
  async function* messages() {
    yield { members: [{ memberId, grade, contact: { email } }] };
  }
  for await (const { rejected } of api.members.importMembers(messages())) assert.equal(Number(rejected), 0);
}
