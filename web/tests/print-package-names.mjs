// Prints the public names of the TypeScript SDK and of the elements, for scripts/releases/names.py.

import { execFileSync } from "node:child_process";
import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { listDeclaredNames } from "../../sdk/typescript/tests/declared-names.mjs";
import { listElementNames } from "./element-names.mjs";

using folder = mkdtempDisposableSync(join(tmpdir(), "earlybird-names-"));
const pack = join(import.meta.dirname, "../seat-map/pack.mjs");
const tarball = execFileSync(process.execPath, [pack, folder.path], { encoding: "utf8" }).trim();
execFileSync("tar", ["-xzf", tarball], { cwd: folder.path });

const sdk = listDeclaredNames(join(import.meta.dirname, "../../sdk/typescript"));
const elements = [...listDeclaredNames(join(folder.path, "package")), ...(await listElementNames())];
console.log([...sdk.map(name => `typescript ${name}`), ...elements.map(name => `element ${name}`)].join("\n"));
