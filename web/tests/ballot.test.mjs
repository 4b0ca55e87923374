// A manager creates a ballot in the console. Buyers of the shop apply, change, withdraw, pay and check the draw.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";

import { openBrowser, openPage } from "./browser.mjs";
import { download, evening, fill, goTo, IDLE, loseReplies, press, review } from "./console.mjs";
import { checkPage, eventually, openShopHouse, PROGRAMS } from "./house.mjs";
import { findLink, HttpBrowser } from "./http-browser.mjs";
import { openInbox } from "./inbox.mjs";
import { PHONE } from "./seat-map.mjs";

const [performance, name] = ["performances/late-set", "ballots/fans-b-first-b"];
let folder;
let house;
let inbox;
let browser;
/** The console. */
let page;

before(async () => {
  [folder, inbox] = [await mkdtemp(join(tmpdir(), "earlybird-venue-")), await openInbox()];
  await writeFile(join(folder, "secret"), "s".repeat(32));
  house = await openShopHouse({ config: `cache_ms = 0\nsign_in = "optional"\nsecret_file = "${folder}/secret"`, nodeSettings: inbox.nodeSettings });
  await house.api.admin.updatePerformance({ performance: { name: performance, allotments: [{ id: "fans", seats: [10, 11, 12] }] }, updateMask: { paths: ["allotments"] } });
  browser = await openBrowser();
  page = await openPage(browser, `${house.console}/#/ballots`);
});

after(async () => {
  await browser?.close();
  inbox?.close();
  await house?.close();
  await rm(folder, { recursive: true });
});

function setGrades(grades) {
  const changed = { name: performance, allotments: [{ id: "fans", seats: [10, 11, 12], grades }] };
  return house.api.admin.updatePerformance({ performance: changed, updateMask: { paths: ["allotments"] } });
}

const click = label => press(page, label);
const follow = (scope, label) => scope.getByRole("link", { name: label }).click();

async function checkShopPage(phone, heading) {
  await phone.getByRole("heading", { name: heading, exact: true }).waitFor();
  await checkPage(phone);
  const folder = process.env.SCREENSHOTS;
  if (folder) await phone.screenshot({ path: join(folder, `sh-${heading.replaceAll(" ", "")}.png`), fullPage: true });
}

async function applyWithoutScripts(email, seats) {
  const buyer = await new HttpBrowser({ ...house, inbox }).signIn(email);
  const [{ category }] = (await house.api.ballots.getBallot({ name })).status.options;
  const form = { seats, "choice-1": `${performance} ${category}`, buyerName: email.split("@")[0], email };
  assert.match((await buyer.open(name, form)).text, /You have applied/);
  return buyer;
}

/** The node accepts only a time in the future, which a slow call can miss. */
const closeBallot = () =>
  eventually("close of the ballot", () => {
    const ballot = { closeTime: { seconds: BigInt(Math.floor(Date.now() / 1000) + 1) } };
    return house.api.ballots.updateBallot({ name, ballot, updateMask: { paths: ["close_time"] } })
      .catch(error => assert.match(error.message, /must be in the future/));
  });

const waitForText = (buyer, address, pattern) =>
  eventually(String(pattern), async () => pattern.test((await buyer.open(address)).text));

test("a manager creates one ballot although replies are lost, corrects it and cancels it", async () => {
  await click("New ballot");
  await page.getByLabel(/Late set/).check();
  await fill(page, { Name: "팬클럽", Closes: "2020-01-01T10:00" });
  await click("Create ballot");
  await page.getByLabel("Closes").and(page.locator("[aria-invalid=true]")).waitFor();
  await fill(page, { Closes: evening(400) });
  await click("Create ballot");
  await page.getByText("Choose a time before the first date").waitFor();
  await fill(page, { Closes: evening(5) });
  await setGrades(["fan"]);
  await page.reload();
  await click("Create ballot");
  await page.getByText("Others than the winners could get these seats.").waitFor();
  await setGrades([]);
  await page.reload();
  await click("Create ballot");
  await page.getByText("No → Yes").waitFor();
  const restore = await loseReplies(page, "ApplyShow");
  await click("Confirm");
  await page.getByRole("button", { name: "Try again" }).waitFor();
  await restore();
  await click("Try again");
  await click("Edit settings");
  await fill(page, { Name: "Fan club", "Hours to pay": "24", Draw: evening(400) });
  await click("Save changes");
  await page.locator("[name=drawTime][aria-invalid=true]").waitFor();
  await fill(page, { Draw: evening(6) });
  await click("Save changes");
  await page.getByText("Winners have 24 hours to pay.").waitFor();
  const link = await page.getByRole("link", { name: "Open in the shop" }).getAttribute("href");
  assert.equal(link, `${house.url}/${page.url().split("#/")[1]}`);
  await click("Cancel ballot");
  await page.getByText("The ballot's seats stay set aside.").waitFor();
  await click("Cancel for good");
  await page.locator(".figures").getByText("Cancelled").waitFor();
  await follow(page, "All ballots");
  await page.getByRole("row", { name: /Fan club.*Late set.*Cancelled/ }).waitFor();
  await review(page, "ballots");
  assert.equal((await house.api.ballots.listBallots({})).ballots.length, 1);
});

test("a ballot goes from the console through the shop to a paid booking and a checked draw", async () => {
  await click("New ballot");
  for (const [label, value] of Object.entries({ Name: "Fans <b>first</b>", Closes: evening(5) })) await page.getByLabel(label, { exact: true }).fill(value);
  await click("Create ballot");
  await page.getByText("Choose at least one date.").waitFor();
  await page.getByLabel(/Late set/).check();
  await review(page, "ballot-new");
  await click("Create ballot");
  await click("Confirm");
  await page.locator(".figures div", { hasText: "Applications" }).getByText("0", { exact: true }).waitFor();
  await goTo(page, IDLE);

  const cat = await applyWithoutScripts("cat@example.com", "1");
  assert.match((await cat.open(name, { withdraw: "yes" })).text, /Application withdrawn/);
  const ann = await applyWithoutScripts("ann@example.com", "2");
  const phone = await openPage(browser, house.url, PHONE);
  for (const link of [/^Late set/, "Go to the ballot", "Sign in to apply"]) await follow(phone, link);
  await inbox.signIn(phone, "bob@example.com");
  await phone.getByLabel("Choice 1").selectOption({ index: 1 });
  await phone.getByLabel("Name", { exact: true }).fill("bob");
  await press(phone, "Apply");
  await checkShopPage(phone, "You have applied");
  const withdraw = phone.getByRole("button", { name: "Withdraw my application" });
  assert.equal(await withdraw.getAttribute("name"), "withdraw");
  await phone.getByLabel("Number of seats").selectOption("2");
  await press(phone, "Save changes");
  await phone.locator(".terms div", { hasText: "Number of seats" }).getByText("2", { exact: true }).waitFor();
  const cookies = (await phone.context().cookies()).map(cookie => [cookie.name, cookie.value]);
  const buyers = { "ann@example.com": ann, "bob@example.com": new HttpBrowser(house, Object.fromEntries(cookies)) };
  await waitForText(ann, name, /1\.3 × the seats/);
  await closeBallot();
  const won = await eventually("winner", async () => (await house.api.ballots.listApplications({ ballot: name })).applications.find(each => each.wins.length));
  const { email: winner } = await house.api.contacts.getContact({ buyerId: won.buyerId });
  const loser = Object.keys(buyers).find(email => email !== winner);

  const result = findLink(await inbox.take(loser, /Your ballot result/));
  await waitForText(buyers[loser], result, /Not drawn so far.*stays in the draw/s);
  assert.match((await buyers[loser].open(`${result}?language=ko`)).text, /추가 추첨 대기/);
  const win = findLink(await inbox.take(winner, /You have won/));
  await waitForText(buyers[winner], win, /Pay for my seats/);
  await phone.context().clearCookies();
  for (const [name, value] of buyers[winner].cookies)
    await phone.context().addCookies([{ name, value, url: house.url }]);
  await phone.goto(win);
  await phone.locator(".ballot summary").click();
  await checkShopPage(phone, "You have won");
  const [file] = await Promise.all([phone.waitForEvent("download"), follow(phone, "Download the record")]);
  const record = await readFile(await file.path(), "utf8");
  const verdict = execFileSync(join(PROGRAMS, "earlybirdctl"), ["verify-ballot", await file.path(), "--receipt", `${won.receipt}`], { encoding: "utf8" });
  assert.match(verdict, /Applications: 2\n.*It won late-set/s);
  await follow(phone, "Pay for my seats");
  await phone.getByRole("timer").getByText(/^47:\d\d:\d\d$/).waitFor();
  await press(phone, /^Pay ₩/);
  await phone.getByRole("heading", { name: "Booking confirmed" }).waitFor();
  await phone.goto(`${house.url}/orders`);
  await follow(phone, /Fans <b>first/);
  await phone.getByRole("link", { name: "Show my booking" }).waitFor();
  await phone.context().close();

  await goTo(page, "#/ballots");
  await follow(page, "Fans <b>first</b>");
  await page.getByText("1 of 1 groups sit together.").waitFor();
  await review(page, "ballot-drawn");
  assert.deepEqual((await page.getByRole("table", { name: "Figures" }).getByRole("cell").allTextContents()).slice(2), ["3", "4", "4", "2", "2", "1"]);
  assert.equal(await readFile(await (await download(page, "Download the record")).path(), "utf8"), record);

  await house.api.admin.cancelPerformance({ name: "performances/late-set", reason: "Flood" });
  const readResult = async () => (await buyers[loser].open(`${name}?language=en`)).text;
  await eventually("end of the chances", async () => !(await readResult()).includes("stays in the draw"));
  assert.match(await readResult(), /Not drawn so far/);
});
