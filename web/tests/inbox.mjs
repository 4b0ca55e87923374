// A real SMTP server for a node under test, and the messages that it has received.

import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { eventually, findFreePort } from "./house.mjs";

const ROOT = fileURLToPath(new URL("../../", import.meta.url));

export async function openInbox(flags = []) {
  const python = execFileSync("scripts/ensure-venv.sh", ["smtp", "node/tests/it/mail/requirements.txt"], { cwd: ROOT, encoding: "utf8" }).trim();
  const port = await findFreePort();
  const server = spawn(python, ["-B", "node/tests/it/mail/smtp_server.py", String(port), ...flags], { cwd: ROOT, stdio: ["pipe", "pipe", "inherit"] });
  const lines = createInterface(server.stdout);
  await once(lines, "line");
  const messages = [];
  lines.on("line", line => messages.push(JSON.parse(line)));
  const take = (address, subject) => eventually(`mail "${subject}" to ${address}`, () => {
    const index = messages.findIndex(({ recipients, headers }) => recipients.includes(address) && subject.test(headers.subject));
    return index >= 0 && messages.splice(index, 1)[0];
  });
  return {
    port,
    take,
    listUnread: address => messages.filter(({ recipients }) => recipients.includes(address)).map(({ headers }) => `${address}: ${headers.subject}`),
    nodeSettings: shop => ({
      EARLYBIRD_MAIL__SMTP_URL: `smtp://127.0.0.1:${port}`,
      EARLYBIRD_MAIL__FROM: "tickets@example.com",
      EARLYBIRD_MAIL__TRANSFER_URL: `${shop}/performances/{performance}/transfers/{token}`,
      EARLYBIRD_MAIL__PERFORMANCE_URL: `${shop}/performances/{performance}`,
      EARLYBIRD_MAIL__BALLOT_URL: `${shop}/ballots/{ballot}`,
      EARLYBIRD_MAIL__ORDER_URL: `${shop}/{order}?key={key}`,
    }),
    /** Fills in the sign-in form that the page shows. */
    async signIn(page, address) {
      await page.getByLabel("E-mail address").fill(address);
      await page.getByRole("button", { name: "Send me a code" }).click();
      await page.getByLabel("Code").fill((await take(address, /sign-in code/)).text.match(/\d{6}/)[0]);
      await page.getByRole("button", { name: "Sign in" }).click();
      await page.waitForURL(url => !url.pathname.startsWith("/sign-in"));
    },
    close: () => server.kill(),
  };
}
