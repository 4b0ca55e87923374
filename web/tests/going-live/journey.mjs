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

const [POSTGRES] = readdirSync("/usr/lib/postgresql").sort((one, other) => other - one);
/** The manual is for Debian 12, which has PostgreSQL 15. */
const forThisPostgres = text => text.replaceAll(/\b15(?=[ /](main|lost))/g, POSTGRES);
const PAGES = new URL("../../../docs/operations/", import.meta.url);
const readPage = name => forThisPostgres(readFileSync(new URL(name, PAGES), "utf8"));
const PAGE = readPage("going-live.md");
const blocks = Array.from(PAGE.matchAll(/^```sh\n(.*?)^```/gms), ([, block]) => block);
const [install, configure, addSecrets, launch, backUp, check, invite, putOnSale] = blocks;
const ROOT_CERTIFICATE = "/var/lib/caddy/.local/share/caddy/pki/authorities/local/root.crt";
// Chromium has a list of authorities of its own. `doctor` verifies the certificates.
const BROWSER = { ignoreHTTPSErrors: true };
/** What no log may contain. */
const secrets = ["open sesame", "sk_test_simulator", "whsec_simulator"];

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
  assert.ok(text.replace(from, "") !== text, `${file} lacks ${from}`);
  writeFileSync(file, text.replace(from, to));
}

const writeSecrets = files =>
  Object.entries(files).map(([name, text]) => writeFileSync(`/etc/earlybird/${name}`, `${text}\n`));
const press = (page, name) => page.getByRole("button", { name }).first().click();

async function setUp() {
  run(install);
  run(configure);
  const inbox = await openInbox(["--password", "open sesame"]);
  const provider = await start("/usr/bin/stripe-sim", [], "provider.json", { RUST_LOG: "error" });
  edit("/etc/earlybird/earlybird.toml", "USER@smtp.invalid:587", `box%40hall@127.0.0.1:${inbox.port}`);
  edit("/etc/earlybird/earlybird.toml", "[payments.stripe]", `[payments.stripe]\nbase_url = "${provider.url}"`);
  edit("/etc/earlybird/shop.toml", 'stripe_key = ""', 'stripe_key = "pk_test_simulator"');
  edit("/etc/caddy/Caddyfile", "\n{\n", "\n{\nlocal_certs\nskip_install_trust\n");
  appendFileSync("/etc/earlybird/earlybird.toml", '[log]\nlevel = "debug"\n');
  // A folder takes the place of the bucket.
  edit("/etc/pgbackrest.conf", /repo1-type=s3.*repo1-path=/s, "repo1-path=/var/backups/bucket");
  edit("/etc/pgbackrest.conf", "repo1-cipher-pass=", "repo1-cipher-pass=passphrase");
  edit("/etc/pgbackrest.conf", "15/main", forThisPostgres("15/main"));
  assert.match(attempt(check).text, /PROBLEM +settings .*smtp-password/);

  run(addSecrets);
  writeSecrets({ "smtp-password": "mistyped", "stripe-secret-key": "sk_test_mistyped", "stripe-webhook-secret": "whsec_simulator" });
  const mistakes = attempt(check);
  assert.equal(mistakes.status, 1);
  for (const line of [/ok +database +PostgreSQL/, /PROBLEM +mail .*535/, /PROBLEM +payments +the provider refuses/, /warning +node/, /PROBLEM +shop/]) assert.match(mistakes.text, line);
  assert.match(mistakes.text, /warning +backup/);
  assert.doesNotMatch(mistakes.text, /mistyped/);
  writeSecrets({ "smtp-password": "open sesame", "stripe-secret-key": "sk_test_simulator" });

  run(launch);
  await eventually("node", () => /ok +node/.test(attempt(check).text));
  run(backUp);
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
  const [link] = mail.text.match(/https:\S+/);
  secrets.push(new URL(link).searchParams.get("secret"));
  const other = await openPage(browser, link, BROWSER);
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

const listLogs = () => readdirSync("/var/log").filter(name => /^(earlybird|caddy).*log$/.test(name));

function checkLogs() {
  const keys = ["operator.key", "/etc/earlybird/shop.token"].map(file => readFileSync(file, "utf8").trim());
  for (const name of listLogs()) {
    const log = readFileSync(`/var/log/${name}`, "utf8");
    for (const secret of [...secrets, ...keys]) assert.ok(!log.includes(secret), `${name} has ${secret}`);
  }
}

function findBackupBlock(text) {
  const block = readPage("backup.md").split(/^```(?:sh)?\n/m).find(each => each.includes(text));
  return block.replace("2026-12-17T20:00:00Z", new Date(Date.now() - 3_600_000).toISOString());
}

const reconcile = () =>
  eventually("reconciliation", () => /0 repaired, 0 left/.test(attempt(findBackupBlock("earlybird reconcile")).text));

/** The only full copy is older than the sale, so everything comes from the archived log. */
async function loseDatabaseAndRestore() {
  const ctl = "earlybirdctl --token-file operator.key";
  const readKey = "earlybirdctl --token-file former.key list";
  const config = "--config /etc/earlybird/earlybird.toml";
  run(`sudo -u earlybird earlybird keys create former --role admin ${config} > former.key`);
  await eventually("new key", () => attempt(readKey).status === 0);
  run(`${ctl} contacts update kept --name Kept-Name; ${ctl} contacts update erased --name Erased-Name`);
  // This stands in for the minute of archive_timeout.
  const archive = "sudo -u postgres pgbackrest --stanza earlybird check";
  run(`${archive}; ${ctl} keys revoke former; ${ctl} contacts erase erased --wait; ${archive}`);
  assert.match(run("sudo -u postgres psql -Atc 'SHOW archive_timeout'"), /^1min$/m);
  run(`pg_ctlcluster ${POSTGRES} main stop --mode immediate; rm -r /var/lib/postgresql/${POSTGRES}/main/*`);

  run(findBackupBlock("earlybird restore"));
  await reconcile();
  assert.notEqual(attempt(readKey).status, 0);
  const data = run("sudo -u earlybird pg_dump --data-only earlybird | grep -aoE '(Kept|Erased)-Name' | sort -u");
  assert.deepEqual(data.match(/\w+-Name/g), ["Kept-Name"]);
  run("/etc/cron.daily/earlybird");

  run("chmod 0 /var/backups/bucket");
  run("sudo -u postgres psql -c 'CREATE TABLE t (); DROP TABLE t; SELECT pg_switch_wal()'");
  await eventually("failing backup", () => /PROBLEM +backup/.test(attempt(check).text));
}

async function dumpAndRestore() {
  run(findBackupBlock("pg_dump --format"));
  run(findBackupBlock("pg_restore"));
  await reconcile();
  assert.match(run(findBackupBlock("psql lost")), /ctoken_.* REFUNDED .* buyer@example.com/);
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

  checkLogs();
  await loseDatabaseAndRestore();
  await dumpAndRestore();
}

try {
  await followPage();
  console.log("The journey is complete.");
  process.exit(0);
} catch (error) {
  console.error(error);
  for (const name of listLogs()) console.error(name, readFileSync(`/var/log/${name}`, "utf8").slice(-2_000));
  process.exit(1);
}
