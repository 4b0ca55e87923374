// The public names of each release, which node/tests/released/<commit>/ lists one a line.

import assert from "node:assert/strict";
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";

const RELEASED = new URL("../../../node/tests/released/", import.meta.url);

/**
 * With `RECORD_RELEASE=<commit>`, writes that release's list, unless it has one.
 * @type {(file: string, names: string[]) => void}
 */
export function recordNames(file, names) {
  const { RECORD_RELEASE } = process.env;
  if (!RECORD_RELEASE) return;
  const list = new URL(`${RECORD_RELEASE}/${file}`, RELEASED);
  mkdirSync(new URL(".", list), { recursive: true });
  if (!existsSync(list)) writeFileSync(list, `${[...new Set(names)].sort().join("\n")}\n`);
}

/**
 * The names that any release has in `file`.
 * @type {(file: string) => string[]}
 */
export function readReleasedNames(file) {
  const lists = readdirSync(RELEASED).map(commit => new URL(`${commit}/${file}`, RELEASED)).filter(existsSync);
  const names = lists.flatMap(list => readFileSync(list, "utf8").split("\n")).filter(Boolean);
  assert.ok(names.length > 0, `no release has names in ${file}`);
  return [...new Set(names)];
}

/**
 * Fails if a released name is not among `names`.
 * @type {(file: string, names: string[]) => void}
 */
export function checkReleasedNames(file, names) {
  recordNames(file, names);
  const present = new Set(names);
  assert.deepEqual(readReleasedNames(file).filter(name => !present.has(name)), []);
}
