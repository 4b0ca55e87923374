// Lists the routes and variables of the shop, to record them for a release.

import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { PROGRAMS } from "./house.mjs";

const ask = flag => execFileSync(join(PROGRAMS, "earlybird-shop"), [flag], { encoding: "utf8" });

/** Returns lines such as `route GET /orders`. A variable follows the `make` target that reads it. */
export const listShopNames = () => [
  ...ask("--list-routes").trim().split("\n").map(route => `route ${route}`),
  ...ask("--help").split("These variables")[1].match(/\b[A-Z_]{4,}\b/g).map(name => `variable own-shop ${name}`),
  ...["ORIGIN", "PORT", "PROGRAMS", "STRIPE"].map(name => `variable shop ${name}`),
];
