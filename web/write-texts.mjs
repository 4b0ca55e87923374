// Copies the texts of the seat map and the waiting room from the shop's language files into api/, where the elements import them.

import { readFileSync, writeFileSync } from "node:fs";
import { parse } from "smol-toml";

/** @type {(language: string) => Record<string, Record<string, string>>} */
const readTexts = language => Object(parse(readFileSync(new URL(`../shop/texts/${language}.toml`, import.meta.url), "utf8")));

const [en, ko] = ["en", "ko"].map(readTexts);
for (const section of ["seat_map", "queue"]) {
  // Every buyer downloads both languages, so the keys are written once.
  const korean = Object.keys(en[section]).map(key => ko[section][key] ?? en[section][key]);
  writeFileSync(new URL(`api/${section}_texts.js`, import.meta.url), `const en = ${JSON.stringify(en[section])}, ko = ${JSON.stringify(korean)};
export default { en, ko: /** @type {typeof en} */ (Object.fromEntries(Object.keys(en).map((key, at) => [key, ko[at]]))) };\n`);
}
