// The names that the manual of the last release shows. Each line of the list starts with the kind of its name.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";

const LIST = new URL("../../../node/tests/released/names.txt", import.meta.url);

/** @type {(kind: string) => string[]} */
export function readDocumentedNames(kind) {
  const lines = readFileSync(LIST, "utf8").split("\n").filter(line => line.startsWith(`${kind} `));
  assert.ok(lines.length > 0, `the list has no ${kind}`);
  return lines.map(line => line.slice(kind.length + 1));
}

/**
 * Fails if a documented name of this kind is not among `names`.
 * @type {(kind: string, names: string[]) => void}
 */
export function checkDocumentedNames(kind, names) {
  assert.deepEqual([...new Set(readDocumentedNames(kind)).difference(new Set(names))], []);
}
