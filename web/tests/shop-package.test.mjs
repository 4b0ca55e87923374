// A venue's own shop, run from the unpacked Debian package with its packaged settings.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { checkPage, findFreePort, PLANS, PROGRAMS } from "./house.mjs";
import { openInbox } from "./inbox.mjs";
import { fromNow, photograph } from "./inventory.mjs";
import { openHouse, sell } from "./sales.mjs";
import { findMap, PHONE, page, press, visit } from "./seat-map.mjs";

const ROOT = fileURLToPath(new URL("../../", import.meta.url));
const NAME = "Hall <b>&</b> 홀";
const MEMBER = "vip@example.com";
/** The pages on which other tests run axe. */
const CHECKED_ELSEWHERE = ["list", "queue", "tickets"];

async function unpack(folder) {
  execFileSync("scripts/ensure-dpkg.sh", { cwd: ROOT });
  const env = { ...process.env, ONLY_DEBIAN: "1", GZIP_LEVEL: "0" };
  const packed = execFileSync("packaging/pack.sh", [PROGRAMS, folder], { cwd: ROOT, encoding: "utf8", env });
  execFileSync("dpkg-deb", ["--extract", packed.trim(), folder]);
  assert.match(await readFile(join(folder, "lib/systemd/system/earlybird-shop.service"), "utf8"), /^ExecStart=\/usr\/bin\/earlybird-shop --config \/etc\/earlybird\/shop.toml$/m);
  return readFile(join(folder, "etc/earlybird/shop.toml"), "utf8");
}

async function writeVenueFiles(folder) {
  await mkdir(join(folder, "shop/events"), { recursive: true });
  await mkdir(join(folder, "shop/public"));
  const files = {
    "shop.secret": "a secret of more than thirty-two bytes\n",
    "shop.token": "unchecked\n",
    "members.csv": `member_id,grade,email\nm-1,vip,${MEMBER}\n`,
    "shop/terms.md": "\ufeff## Tickets\r\n\r\nNo resale.\r\n",
    "shop/privacy.md": "We keep your address.",
    "shop/events/gala.md": "A **great** night. <script>alert(1)</script>",
    "shop/public/icon.svg": '<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 8 8"><circle r="8"/></svg>',
  };
  for (const [name, text] of Object.entries(files)) await writeFile(join(folder, name), text);
}

test("a member signs in on a phone, queues, pays with 3-D Secure, gets the mail, and finds the tickets in a second browser", { skip: process.platform !== "linux" }, async context => {
  const [folder, inbox, status] = [await mkdtemp(join(tmpdir(), "earlybird-deb-")), await openInbox(), `127.0.0.1:${await findFreePort()}`];
  context.after(inbox.close);
  const venue = `files_dir = "shop"\nstatus_listen = "${status}"`;
  const config = (await unpack(folder)).replace('"optional"\n', '"required"\n').replace('# files_dir = "shop"', venue);
  await writeVenueFiles(folder);
  const programs = join(folder, "usr/bin");
  const house = await openHouse({ folder, programs, port: await findFreePort(), stripe: {}, config, nodeSettings: inbox.nodeSettings });
  context.after(() => house.close().then(() => rm(folder, { recursive: true })));
  const ctl = (...words) => execFileSync(join(programs, "earlybirdctl"), ["--endpoint", house.node, "--yes", ...words]);
  ctl("members", "import", join(folder, "members.csv"));
  ctl("seller", "--name", NAME, "--colour", "#f0c000", "--postal-address", "1 Example Street");
  const room = { name: "waitingRooms/gala", waitingRoom: { displayName: "Gala", paused: true, grades: ["vip"], tick: { nanos: 2e8 } } };
  await house.api.waitingRooms.createWaitingRoom(room);
  const phases = [{ kind: 1, grades: ["vip"], openTime: fromNow(-60), closeTime: fromNow(3_600), waitingRoom: room.name }];
  await sell(house.api, join(PLANS, "club.json"), "gala", "Gala </script>", { phases, taxRates: [{ name: "VAT 10%", basisPoints: 1_000 }] });
  const inspect = async (name, heading) => {
    await page.getByRole("heading", { name: heading }).first().waitFor();
    if (!CHECKED_ELSEWHERE.includes(name)) await checkPage(page, name);
    await photograph(page, `venue-${name}`);
    assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= 390), name);
    assert.deepEqual(page.faults, []);
  };

  await visit(house.url, { ...PHONE, deviceScaleFactor: 1 });
  await inspect("list", "Events");
  await page.getByRole("link", { name: /^Gala/ }).click();
  await page.getByText("A great night. <script>alert(1)</script>").waitFor();
  await inspect("event", "Gala </script>");
  assert.equal(await page.locator(".brand").textContent(), NAME);
  assert.equal(await page.locator('[property="og:title"]').getAttribute("content"), "Gala </script>");
  const structured = JSON.parse(await page.locator('[type="application/ld+json"]').textContent());
  assert.deepEqual([structured.offers.price, structured.location.address], ["101000", null]);
  await page.getByRole("link", { name: "Choose seats" }).click();
  await inspect("sign-in", "Sign in");
  await inbox.signIn(page, MEMBER);
  await inspect("queue", "The queue is paused");
  await house.api.waitingRooms.updateWaitingRoom({ name: room.name, waitingRoom: { paused: false }, updateMask: { paths: ["paused"] } });
  await findMap();
  await press("Find the best 2 seats");
  await press(/^Pay ₩/);
  await page.getByLabel("Name", { exact: true }).fill("<i>Kim</i>");
  assert.equal(await page.getByLabel("E-mail for the tickets").inputValue(), MEMBER);
  await page.getByLabel("Card needs 3-D Secure").check();
  await page.getByLabel("I accept the terms").check();
  await inspect("checkout", "Checkout");
  await page.getByRole("button", { name: /^Pay ₩/ }).click();
  await page.getByRole("link", { name: "Continue to your bank" }).click();
  await house.killAndRestartShop();
  await page.getByRole("button", { name: "Complete" }).click();
  await inspect("order", "Booking confirmed");
  await page.getByText("Includes VAT 10%").waitFor();
  const mail = await inbox.take(MEMBER, /Your booking/);
  assert.match(mail.text, /Hello <i>Kim<\/i>,/);

  await page.context().clearCookies();
  await page.goto(mail.text.match(/http:\S+/)[0]);
  await page.getByText("Only the person who booked").waitFor();
  await page.getByRole("main").getByRole("link", { name: "Sign in" }).click();
  await inbox.signIn(page, MEMBER);
  await page.getByRole("link", { name: "My tickets" }).click();
  await inspect("orders", "My tickets");
  await page.getByRole("link", { name: "Show tickets" }).click();
  await inspect("tickets", "Your tickets");
  assert.equal(await page.locator(".ticket-qr").count(), 2);
  const [download] = await Promise.all([page.waitForEvent("download"), page.getByRole("link", { name: "Download PDF" }).click()]);
  assert.ok(download.suggestedFilename() in mail.files);
  await page.getByRole("link", { name: "Terms of sale" }).click();
  await inspect("terms", "Tickets");

  const shared = await fetch(`${house.url}/events/gala`);
  assert.deepEqual([shared.headers.get("cache-control"), shared.headers.getSetCookie()], ["private, no-cache", []]);
  assert.match(await (await fetch(`http://${status}/metrics`)).text(), /earlybird_shop_requests_total\{route="\/events\/\{performance\}",status="200"\} 1/);
  const readChecks = () => Promise.all(["healthz", "readyz"].map(async path => (await fetch(`http://${status}/${path}`)).status));
  assert.deepEqual(await readChecks(), [200, 200]);
  await house.withoutNode(async () => assert.deepEqual(await readChecks(), [200, 503]));
});
