// Runs all test files, the largest first. `node --test` goes by name, which leaves a long file to run alone at the end.

import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { run } from "node:test";
import { spec } from "node:test/reporters";

/** Three files keep two cores busy, because many tests wait for a poll or a deadline. */
const concurrency = Number(process.env.WEB_TEST_JOBS ?? 3);

const files = readdirSync(import.meta.dirname).filter(name => name.endsWith(".test.mjs")).map(name => join(import.meta.dirname, name));
files.sort((a, b) => statSync(b).size - statSync(a).size);

const results = run({ files, concurrency });
results.on("test:fail", () => {
  process.exitCode = 1;
});
results.compose(new spec()).pipe(process.stdout);
