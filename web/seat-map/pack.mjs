// Builds the npm package @earlybird/seat-map, and prints the path of its tarball: node seat-map/pack.mjs FOLDER

import { execFileSync } from "node:child_process";
import { cp, mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { build } from "vite";

if (process.argv.length !== 3) {
  console.error("Usage: node seat-map/pack.mjs FOLDER");
  process.exit(2);
}
const destination = resolve(process.argv[2]);
// The paths in vite.config.ts start at web.
process.chdir(fileURLToPath(new URL("..", import.meta.url)));

const staging = await mkdtemp(join(tmpdir(), "earlybird-seat-map-"));
try {
  await build({ logLevel: "warn", build: { outDir: staging, emptyOutDir: true } });
  await cp("src/element/contract.ts", join(staging, "earlybird-seat-map.d.ts"));
  await build({ mode: "waiting-room", logLevel: "warn", build: { outDir: staging, emptyOutDir: false } });
  await cp("src/waiting-room/contract.ts", join(staging, "earlybird-waiting-room.d.ts"));
  await cp("seat-map/package", staging, { recursive: true });
  await cp("../LICENSE", join(staging, "LICENSE"));
  const tarball = execFileSync("npm", ["pack", "--loglevel=error", "--pack-destination", destination], { cwd: staging, encoding: "utf8" });
  console.log(join(destination, tarball.trim()));
} finally {
  await rm(staging, { recursive: true });
}
