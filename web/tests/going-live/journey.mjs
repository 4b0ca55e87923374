// Runs the blocks of the page in order, and does between them what the page asks of a person.

import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { createHmac } from "node:crypto";
import { appendFileSync, existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Earlybird } from "@earlybird/sdk";
import { openBrowser, openPage } from "../browser.mjs";
import { eventually } from "../house.mjs";
import { openInbox } from "../inbox.mjs";
import { start } from "../sales.mjs";
import { openScanner, scan } from "../scanner.mjs";
import { STRIPE_SCRIPT } from "../stripe-script.mjs";

const PAGE = readFileSync(new URL("../../../docs/operations/going-live.md", import.meta.url), "utf8");
const blocks = Array.from(PAGE.matchAll(/^```sh\n(.*?)^```/gms), ([, block]) => block);
const [install, configure, addSecrets, launch, check, invite, putOnSale, backUp] = blocks;
const ROOT_CERTIFICATE = "/var/lib/caddy/.local/share/caddy/pki/authorities/local/root.crt";
// Chromium has a list of authorities of its own. `doctor` verifies the certificates.
const BROWSER = { ignoreHTTPSErrors: true };

function attempt(block) {
  const script = `. "${join(import.meta.dirname, "commands.sh")}"\n${block}`;
  const env = { PATH: "/usr/sbin:/usr/bin:/sbin:/bin", LANG: "C.UTF-8" };
  const { status, stdout, stderr } = spawnSync("bash", ["--norc", "-eo", "pipefail", "-c", script], { encoding: "utf8", env });
  return { status, text: stdout + stderr };
}

function run(block) {
  const { status, text } = attempt(block);
  assert.equal(status, 0, `${block}\n${text}`);
  return text;
}

function edit(file, from, to) {
  const text = readFileSync(file, "utf8");
  assert.ok(text.includes(from), `${file} lacks ${from}`);
  writeFileSync(file, text.replace(from, to));
}

const writeSecrets = secrets => Object.entries(secrets).map(([name, text]) => writeFileSync(`/etc/earlybird/${name}`, `${text}\n`));
const press = (page, name) => page.getByRole("button", { name }).first().click();

async function setUp() {
  run(install);
  run(configure);
  const inbox = await openInbox(["--password", "open sesame"]);
  const provider = await start("/usr/bin/stripe-sim", [], "provider.json", { RUST_LOG: "error" });
  edit("/etc/earlybird/earlybird.toml", "USER@smtp.invalid:587", `box%40hall@127.0.0.1:${inbox.port}`);
  edit("/etc/earlybird/earlybird.toml", "[payments.stripe]", `[payments.stripe]\nbase_url = "${provider.url}"`);
  edit("/etc/earlybird/shop.toml", 'stripe_key = ""', 'stripe_key = "pk_test_simulator"');
  edit("/etc/caddy/Caddyfile", "# The proxy's", "{\nlocal_certs\nskip_install_trust\n}\n# The proxy's");
  assert.match(attempt(check).text, /PROBLEM +settings .*smtp-password/);

  run(addSecrets);
  writeSecrets({ "smtp-password": "mistyped", "stripe-secret-key": "sk_test_mistyped", "stripe-webhook-secret": "whsec_simulator" });
  const mistakes = attempt(check);
  assert.equal(mistakes.status, 1);
  for (const line of [/ok +database +PostgreSQL/, /PROBLEM +mail .*535/, /PROBLEM +payments +the provider refuses/, /warning +node/, /PROBLEM +shop/]) assert.match(mistakes.text, line);
  assert.doesNotMatch(mistakes.text, /mistyped/);
  writeSecrets({ "smtp-password": "open sesame", "stripe-secret-key": "sk_test_simulator" });

  run(launch);
  await eventually("authority", () => existsSync(ROOT_CERTIFICATE));
  await eventually("untrusted certificate", () => /PROBLEM +shop .*certificate/.test(attempt(check).text));
  appendFileSync("/etc/ssl/certs/ca-certificates.crt", readFileSync(ROOT_CERTIFICATE));
  await eventually("healthy node", () => /Problems: 0. Warnings: 1./.test(attempt(check).text)).catch(() => {});
  const healthy = run(check);
  assert.match(healthy, /warning +payments .* is a test key.*Warnings: 1/s);
  return { inbox, provider };
}

async function buyTicket(browser, inbox) {
  const page = await openPage(browser, "https://tickets.example.com", BROWSER);
  await page.route("https://js.stripe.com/**", route => route.fulfill({ contentType: "text/javascript", body: `${STRIPE_SCRIPT} window.isComplete = true;` }));
  await eventually("show in the cached list", async () => (await page.reload()) && page.getByText("Sample Show").count());
  await page.locator('a[href$="opening-night"]').first().click();
  await press(page, /^Find the best/);
  await press(page, /^Pay ₩/);
  await page.getByLabel("Name", { exact: true }).fill("Buyer");
  await page.getByLabel("E-mail for the tickets").fill("buyer@example.com");
  await press(page, /^Pay ₩/);
  await page.getByRole("heading", { name: "Booking confirmed" }).waitFor();
  assert.deepEqual(page.faults, []);
  const mail = await inbox.take("buyer@example.com", /Your booking/);
  const other = await openPage(browser, mail.text.match(/https:\S+/)[0], BROWSER);
  await other.getByRole("link", { name: "Show tickets" }).waitFor();
  const statusOf = async (url, options) => (await page.request.fetch(url, options)).status();
  const time = Math.floor(Date.now() / 1000);
  const data = JSON.stringify({ id: "evt_1", type: "customer.created", livemode: false, created: time, data: { object: { id: "cus_1", object: "customer" } } });
  const headers = { "stripe-signature": `t=${time},v1=${createHmac("sha256", "whsec_simulator").update(`${time}.${data}`).digest("hex")}` };
  assert.equal(await statusOf("https://tickets.example.com/webhooks/stripe", { method: "POST", headers, data }), 200);
  assert.deepEqual(await Promise.all(["tickets", "seats", "office"].map(host => statusOf(`https://${host}.example.com/metrics`))), [404, 404, 401]);
  writeFileSync("tickets.pdf", Buffer.from(Object.entries(mail.files).find(([name]) => name.endsWith(".pdf"))[1], "base64"));
  execFileSync("pdftoppm", ["-png", "-singlefile", "tickets.pdf", "ticket"]);
  return execFileSync("zbarimg", ["--quiet", "--raw", "-Sdisable", "-Sqrcode.enable", "ticket.png"], { encoding: "utf8" }).trim();
}

/** Runs the commands of backup.md. The next daily backup must be of the restored database. */
async function restore() {
  const page = readFileSync(new URL("../../../docs/operations/backup.md", import.meta.url), "utf8");
  const anHourAgo = new Date(Date.now() - 3_600_000).toISOString();
  const findBlock = text => page.split(/^```(?:sh)?\n/m).find(block => block.includes(text)).replace("earlybird-1.dump", "earlybird-?.dump").replace("2026-12-17T20:00:00Z", anHourAgo);
  run(findBlock("pg_restore"));
  run(findBlock("first_number ="));
  await eventually("reconciliation", () => /0 repaired, 0 left/.test(attempt(findBlock("earlybird reconcile")).text));
  assert.match(run(findBlock("psql lost")), /ctoken_.* REFUNDED .* buyer@example.com/);
  run("earlybirdctl --token-file operator.key contacts update after-the-restore --name Ann");
  run(backUp);
  run("cat /var/backups/earlybird-?.dump | pg_restore --file restored.sql");
  assert.match(readFileSync("restored.sql", "utf8"), /after-the-restore/);
}

async function followPage() {
  assert.equal(blocks.length, 8);
  const { inbox, provider } = await setUp();
  const browser = await openBrowser(["--no-proxy-server"]);
  run(invite);
  const invitation = await inbox.take("you@example.com", /box office account/);
  const office = await openPage(browser, invitation.text.match(/https:\S+/)[0], BROWSER);
  await inbox.signIn(office, "you@example.com");
  await office.getByRole("heading", { name: "Today" }).waitFor();

  run(putOnSale);
  const code = await buyTicket(browser, inbox);
  const api = new Earlybird("http://127.0.0.1:50051", { token: readFileSync("operator.key", "utf8").trim() });
  const { pairingLink } = await api.checkIns.createScanner({ performance: "performances/opening-night", scanner: { displayName: "Phone" } });
  assert.match(pairingLink, /^https:\/\/seats.example.com\//);
  assert.match(await scan(await openScanner(browser, pairingLink, BROWSER), code), /^Admit/);

  await office.goto("https://office.example.com/#/performances/opening-night/manage");
  await press(office, "Cancel performance");
  await press(office, "Cancel and refund all orders");
  await inbox.take("buyer@example.com", /refund/i);
  const { totals } = await (await fetch(`${provider.url}/sim/ledger`)).json();
  assert.deepEqual([totals.captured_amount, totals.refunded_amount], [90_000, 90_000]);

  run(backUp);
  await restore();
}

try {
  await followPage();
  console.log("The journey is complete.");
  process.exit(0);
} catch (error) {
  console.error(error);
  for (const name of readdirSync("/var/log").filter(name => /^(earlybird|caddy).*log$/.test(name))) console.error(name, readFileSync(`/var/log/${name}`, "utf8").slice(-2_000));
  process.exit(1);
}
