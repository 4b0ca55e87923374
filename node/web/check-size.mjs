// Fails when the seat map has become too large for what every buyer downloads.

import { readFileSync } from "node:fs";
import { gzipSync } from "node:zlib";

const KB_MAX = 63;

const size = gzipSync(readFileSync(new URL("dist/element/earlybird-seat-map.js", import.meta.url)), { level: 9 }).length / 1000;
console.log(`The seat map has ${size.toFixed(1)} KB gzipped, of ${KB_MAX} KB that it may have.`);
if (size > KB_MAX) process.exit(1);
