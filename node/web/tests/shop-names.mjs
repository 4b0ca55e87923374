// Lists the routes and variables of the example shop, to record them for a release.

import { readFileSync } from "node:fs";
import { FILES, ROUTES } from "../shop/server.mjs";

/** @type {(pattern: RegExp) => string} */
const writeTemplate = ({ source }) => source.replaceAll("\\/", "/").replace(/(\w+)s\/(\[\^\/\]|\\d)\+/g, "$1s/{$1}").replace(/[$^()]/g, "");

/** @type {(program: string) => string[]} */
function listVariables(program) {
  const source = readFileSync(new URL(`../shop/${program}`, import.meta.url), "utf8");
  return source.match(/process\.env\.\w+|\{.+\} = process\.env/g).flatMap(read => read.match(/\b[A-Z_]+\b/g));
}

/**
 * Returns lines such as `route GET /orders`. A variable follows the `make` target that reads it.
 * @type {() => string[]}
 */
export const listShopNames = () => [
  ...ROUTES.map(([method, pattern]) => `route ${method} ${writeTemplate(pattern)}`),
  ...Object.keys(FILES).map(path => `route GET ${path}`),
  ...listVariables("main.mjs").map(name => `variable own-shop ${name}`),
  ...listVariables("local.mjs").map(name => `variable shop ${name}`),
];
