// Mail through a real Postfix, which discards what it accepts. `make test-postfix` runs this file.

import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { chmodSync, copyFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { MailMessage_State as State } from "../api/earlybird/v1/mail_pb.js";
import { eventually, findFreePort, openShopHouse, PROGRAMS } from "./house.mjs";

/** Returns a function that changes settings, and restarts the server. */
function preparePostfix(context, port) {
  const folder = mkdtempSync(join(tmpdir(), "earlybird-postfix-"));
  const run = (program, ...args) => execFileSync(program, ["-c", join(folder, "etc"), ...args], { stdio: "inherit" });
  const stop = () => spawnSync("postfix", ["-c", join(folder, "etc"), "stop"]);
  context.after(() => stop() && rmSync(folder, { recursive: true }));
  chmodSync(folder, 0o755);
  for (const name of ["etc", "queue"]) mkdirSync(join(folder, name));
  copyFileSync("/usr/share/postfix/master.cf.dist", join(folder, "etc/master.cf"));
  writeFileSync(join(folder, "etc/main.cf"), [
    "compatibility_level = 3.6", `queue_directory = ${folder}/queue`, `data_directory = ${folder}/data`, "myhostname = mail.example", "mydestination =", "alias_maps =",
    "inet_interfaces = 127.0.0.1", "inet_protocols = ipv4", "smtpd_peername_lookup = no", "default_transport = discard", "",
  ].join("\n"));
  run("postconf", "-MX", "smtp/inet", "smtp/unix", "relay/unix");
  run("postconf", "-M", `${port}/inet=${port} inet n - n - - smtpd`);
  run("postconf", "-F", "*/*/chroot=n");
  return (...settings) => {
    stop();
    run("postconf", ...settings);
    run("postfix", "start");
  };
}

test("mail waits while Postfix refuses the relay or the sender, and passes its rate limit", async context => {
  const port = await findFreePort();
  const configure = preparePostfix(context, port);
  const env = { EARLYBIRD_MAIL__SMTP_URL: `smtp://127.0.0.1:${port}`, EARLYBIRD_MAIL__FROM: "tickets@example.com" };
  const house = await openShopHouse({ nodeSettings: () => env });
  context.after(() => house.close());
  const { api } = house;
  const diagnose = () => spawnSync(join(PROGRAMS, "earlybird"), ["doctor"], { env: { ...env, EARLYBIRD_HTTP__LISTEN: new URL(house.webhooks).host }, encoding: "utf8" }).stdout.replace(/\s+/g, " ");
  const list = async state => (await api.mail.listMail({ state })).messages;
  const buy = async seat => {
    const buyerId = `fan${seat}`;
    await api.contacts.updateContact({ contact: { buyerId, email: `${buyerId}@example.org` } });
    const { name: hold, amountMinor } = await api.seating.holdSeats({ performance: "performances/late-set", buyerId, seats: [seat] });
    await api.orders.payHold({ hold, buyerId, amountMinor, paymentKey: buyerId });
  };

  const refusals = [["Relay access denied", "mynetworks=192.0.2.0/24"], ["Sender address rejected", "mynetworks=127.0.0.1", "smtpd_sender_restrictions=reject"]];
  for (const [seat, [refusal, ...settings]] of refusals.entries()) {
    configure(...settings);
    assert.match(diagnose(), new RegExp(`PROBLEM mail .*${refusal}`));
    await buy(seat);
    await eventually(refusal, async () => (await list(State.WAITING)).some(({ answer }) => answer.includes(refusal)));
  }
  const readMetrics = async () => (await fetch(new URL("/metrics", house.webhooks))).text();
  await eventually("backlog", async () => /^earlybird_mail_waiting 2$/m.test(await readMetrics()));

  configure("smtpd_sender_restrictions=", "smtpd_client_event_limit_exceptions=", "smtpd_client_message_rate_limit=2", "anvil_rate_time_unit=1s");
  assert.match(diagnose(), /the server accepts the sender/);
  await Promise.all(Array.from({ length: 18 }, (_, index) => buy(2 + index)));
  for (const count of [10, 18, 20]) await eventually(`${count} sent messages`, async () => (await list(State.SENT)).length >= count);
  assert.match(await readMetrics(), /outcome="throttled"\} [1-9]/);
});
