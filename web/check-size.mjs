// Fails when an element has become too large for what every buyer downloads.

import { readFileSync } from "node:fs";
import { gzipSync } from "node:zlib";

const ELEMENTS = [
  { name: "seat map", file: "dist/element/earlybird-seat-map.js", kbMax: 66 },
  { name: "waiting room", file: "dist/waiting-room/earlybird-waiting-room.js", kbMax: 14 },
];

for (const { name, file, kbMax } of ELEMENTS) {
  const size = gzipSync(readFileSync(new URL(file, import.meta.url)), { level: 9 }).length / 1000;
  console.log(`The ${name} has ${size.toFixed(1)} KB gzipped, of ${kbMax} KB that it may have.`);
  if (size > kbMax) process.exitCode = 1;
}
