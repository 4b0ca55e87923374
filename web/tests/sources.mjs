// Modules of the pages, for tests that need no browser.

import { fileURLToPath } from "node:url";
import { runnerImport } from "vite";

/** Loads a module of `src/`. */
export const load = async path => (await runnerImport(fileURLToPath(new URL(`../src/${path}`, import.meta.url)))).module;
