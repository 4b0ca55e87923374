// Lists the routes, variables and settings of the shop, to record them for a release.

import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { PROGRAMS } from "./house.mjs";

const ask = flag => execFileSync(join(PROGRAMS, "earlybird-shop"), [flag], { encoding: "utf8" });

/** Each key of the example file with its value, also those in comments. */
function listSettings() {
  const [own, openid] = readFileSync(new URL("../../shop/shop.example.toml", import.meta.url), "utf8").split("# [[openid]]");
  const list = (text, prefix) => [...text.matchAll(/^(?:# )?(\w+ = .+)$/gm)].map(([, line]) => `setting ${prefix}${line}`);
  return [...list(own, ""), ...list(openid, "openid.")];
}

/** Returns lines such as `route GET /orders`. A variable follows the `make` target that reads it. */
export const listShopNames = () => [
  ...ask("--list-routes").trim().split("\n").map(route => `route ${route}`),
  ...ask("--help").split("These variables")[1].match(/\b[A-Z_]{4,}\b/g).map(name => `variable own-shop ${name}`),
  ...["ORIGIN", "PORT", "PROGRAMS", "STRIPE"].map(name => `variable shop ${name}`),
  ...listSettings(),
  ...["address", "codes", "guest", "known", "language", "links", "openid", "redeemer", "session"].map(name => `cookie ${name}`),
];
