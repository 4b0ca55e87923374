// Follows docs/operations/going-live.md with the installed Debian package, PostgreSQL and Caddy, on a throwaway copy of this machine.

import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { chmod, mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { PROGRAMS } from "./house.mjs";

const ROOT = fileURLToPath(new URL("../../", import.meta.url));
const canInstall = process.env.CI || (process.platform === "linux" && process.getuid() === 0);

test("the page leads from the package to a paid ticket at the door", { skip: !canInstall && "needs root on Debian" }, async context => {
  const folder = await mkdtemp(join(tmpdir(), "earlybird-live-"));
  context.after(() => rm(folder, { recursive: true }));
  await chmod(folder, 0o755);
  const env = { ...process.env, ONLY_DEBIAN: "1", GZIP_LEVEL: "0" };
  const run = (...command) => execFileSync(command[0], command.slice(1), { cwd: ROOT, env });
  run("scripts/ensure-dpkg.sh");
  run("scripts/ensure-program.sh", "caddy");
  run("scripts/ensure-program.sh", "pgbackrest");
  run("scripts/ensure-venv.sh", "smtp", "node/tests/it/mail/requirements.txt");
  run("packaging/pack.sh", PROGRAMS, folder);
  const [machine, journey] = ["machine.sh", "journey.mjs"].map(name => join(import.meta.dirname, "going-live", name));
  const namespaces = ["--mount", "--net", "--pid", "--fork", "--kill-child", "--mount-proc"];
  const { status, stdout, stderr } = spawnSync("unshare", [...namespaces, machine, folder, process.execPath, journey], { cwd: folder, encoding: "utf8", timeout: 600_000, killSignal: "SIGKILL" });
  assert.equal(status, 0, `${stdout}\n${stderr}`);
  assert.match(stdout, /The journey is complete/);
});
