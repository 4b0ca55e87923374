// A manager creates a ballot in the console. Buyers of the shop apply, change, withdraw, pay and check the draw.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";

import { download, evening, fill, loseReplies, review } from "./console.mjs";
import { checkPage, eventually, openShopHouse, PROGRAMS } from "./house.mjs";
import { openInbox } from "./inbox.mjs";
import { page, PHONE, visit } from "./seat-map.mjs";

const [performance, name] = ["performances/late-set", "ballots/fans-b-first-b"];
let folder;
let house;
let inbox;

before(async () => {
  [folder, inbox] = [await mkdtemp(join(tmpdir(), "earlybird-venue-")), await openInbox()];
  await writeFile(join(folder, "secret"), "s".repeat(32));
  house = await openShopHouse({ config: `cache_ms = 0\nsign_in = "optional"\nsecret_file = "${folder}/secret"`, nodeSettings: inbox.nodeSettings });
  await house.api.admin.updatePerformance({ performance: { name: performance, allotments: [{ id: "fans", seats: [10, 11, 12] }] }, updateMask: { paths: ["allotments"] } });
});

after(async () => {
  inbox?.close();
  await house?.close();
  await rm(folder, { recursive: true });
});

const click = label => page.getByRole("button", { name: label, exact: true }).click();
const follow = label => page.getByRole("link", { name: label }).click();

async function reads(heading) {
  await page.getByRole("heading", { name: heading, exact: true }).waitFor();
  await checkPage(page);
  if (process.env.SCREENSHOTS) await page.screenshot({ path: join(process.env.SCREENSHOTS, `sh-${heading.replace(/[^\p{L}]/gu, "")}.png`), fullPage: true });
}

/** Returns the browser's cookies. */
async function apply(email, seats) {
  await visit(house.url, PHONE);
  await follow(/Late set/);
  await follow("Go to the ballot");
  await follow("Sign in to apply");
  await inbox.signIn(page, email);
  await page.getByLabel("Number of seats").selectOption(seats);
  await page.getByLabel("Choice 1").selectOption({ index: 1 });
  await page.getByLabel("Name", { exact: true }).fill(email.split("@")[0]);
  await click("Apply");
  await reads("You have applied");
  return page.context().cookies();
}

async function comeBack(cookies, url) {
  await visit(house.url, PHONE);
  await page.context().addCookies(cookies);
  await page.goto(url);
}

test("a manager creates one ballot although replies are lost, corrects it and cancels it", async () => {
  await visit(`${house.console}/#/ballots`);
  await click("New ballot");
  await page.getByLabel(/Late set/).check();
  await fill(page, { Name: "팬클럽", Closes: "2020-01-01T10:00" });
  await click("Create ballot");
  await page.getByLabel("Closes").and(page.locator("[aria-invalid=true]")).waitFor();
  await fill(page, { Closes: evening(400) });
  await click("Create ballot");
  await page.getByText("Choose a time before the first date").waitFor();
  await fill(page, { Closes: evening(5) });
  const restore = await loseReplies(page, "CreateBallot");
  await click("Create ballot");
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
  await click("Cancel ballot");
  await click("Cancel for good");
  await page.locator(".figures").getByText("Cancelled").waitFor();
  await follow("All ballots");
  await page.getByRole("row", { name: /Fan club.*Late set.*Cancelled/ }).waitFor();
  await review(page, "ballots");
  assert.equal((await house.api.ballots.listBallots({})).ballots.length, 1);
});

test("a ballot goes from the console through the shop to a paid booking and a checked draw", async () => {
  await visit(`${house.console}/#/ballots`);
  await click("New ballot");
  for (const [label, value] of Object.entries({ Name: "Fans <b>first</b>", Closes: evening(5) })) await page.getByLabel(label, { exact: true }).fill(value);
  await click("Create ballot");
  await page.getByText("Choose at least one date.").waitFor();
  await page.getByLabel(/Late set/).check();
  await review(page, "ballot-new");
  await click("Create ballot");
  await page.locator(".figures div", { hasText: "Applications" }).getByText("0", { exact: true }).waitFor();

  await apply("cat@example.com", "1");
  await click("Withdraw my application");
  await reads("Application withdrawn");
  const browsers = { "ann@example.com": await apply("ann@example.com", "2"), "bob@example.com": await apply("bob@example.com", "1") };
  await page.getByLabel("Number of seats").selectOption("2");
  await click("Save changes");
  // A reload fails while the browser is still replacing the page.
  await page.locator(".terms div", { hasText: "Number of seats" }).getByText("2", { exact: true }).waitFor();
  await eventually("demand", async () => (await page.reload()) && page.getByText("1.3 × the seats").isVisible());
  await house.api.ballots.updateBallot({ name, ballot: { closeTime: { seconds: BigInt(Math.ceil(Date.now() / 1000) + 2) } }, updateMask: { paths: ["close_time"] } });
  const won = await eventually("winner", async () => (await house.api.ballots.listApplications({ ballot: name })).applications.find(each => each.wins.length));
  const { email: winner } = await house.api.contacts.getContact({ buyerId: won.buyerId });
  const loser = Object.keys(browsers).find(email => email !== winner);

  await comeBack(browsers[loser], (await inbox.take(loser, /Your ballot result/)).text.match(/http:\S+/)[0]);
  await reads("Not drawn so far");
  await page.goto(`${page.url()}?language=ko`);
  await reads("추가 추첨 대기");
  await comeBack(browsers[winner], (await inbox.take(winner, /You have won/)).text.match(/http:\S+/)[0]);
  await eventually("win", async () => (await page.reload()) && page.getByRole("link", { name: "Pay for my seats" }).isVisible());
  await reads("You have won");
  await page.locator(".ballot summary").click();
  const [file] = await Promise.all([page.waitForEvent("download"), follow("Download the record")]);
  const record = await readFile(await file.path(), "utf8");
  const verdict = execFileSync(join(PROGRAMS, "earlybirdctl"), ["verify-ballot", await file.path(), "--receipt", `${won.receipt}`], { encoding: "utf8" });
  assert.match(verdict, /Applications: 2\n.*It won late-set/s);
  await follow("Pay for my seats");
  await page.getByRole("timer").getByText(/^47:\d\d:\d\d$/).waitFor();
  await page.getByRole("button", { name: /^Pay ₩/ }).click();
  await reads("Booking confirmed");
  await page.goto(`${house.url}/orders`);
  await follow(/Fans <b>first/);
  await follow("Show my booking");

  await visit(`${house.console}/#/ballots`);
  await follow("Fans <b>first</b>");
  await page.getByText("1 of 1 groups sit together.").waitFor();
  await review(page, "ballot-drawn");
  assert.deepEqual((await page.getByRole("table", { name: "Figures" }).getByRole("cell").allTextContents()).slice(2), ["3", "4", "4", "2", "2", "1"]);
  assert.equal(await readFile(await (await download(page, "Download the record")).path(), "utf8"), record);

  await house.api.admin.cancelPerformance({ name: "performances/late-set", reason: "Flood" });
  await comeBack(browsers[loser], `${house.url}/${name}?language=en`);
  await eventually("end of the chances", async () => (await page.reload()) && !(await page.getByText("stays in the draw").count()));
  await reads("Not drawn so far");
});
