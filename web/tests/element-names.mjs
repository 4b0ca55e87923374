// Lists the public names of the custom elements that their types do not have: tags, parts, slots and custom properties.

import { readdirSync, readFileSync } from "node:fs";
import { load } from "./sources.mjs";

/** @type {(text: string, pattern: RegExp) => string[]} */
const findAll = (text, pattern) => Array.from(text.matchAll(pattern), ([, found]) => found);

/**
 * Returns lines such as `<earlybird-seat-map> part panel`. It reads the sources, because no state of an element shows all of its parts.
 * @type {() => Promise<string[]>}
 */
export async function listElementNames() {
  const { THEMES, themeRules } = await load("tokens.ts");
  return ["element", "waiting-room"].flatMap(name => {
    const folder = new URL(`../src/${name}/`, import.meta.url);
    const source = readdirSync(folder, { recursive: true }).filter(file => file.endsWith(".ts")).map(file => readFileSync(new URL(file, folder), "utf8")).join("\n");
    const [tag] = findAll(source, /customElements\.define\("(.+?)"/g);
    const parts = findAll(source, /[{,] part: ([^,}]+)/g).flatMap(value => findAll(value, /"(.+?)"/g)).flatMap(list => list.split(" "));
    return [
      ...parts.map(part => `<${tag}> part ${part}`),
      ...findAll(source, /"slot", \{ name: "(.+?)"/g).map(slot => `<${tag}> slot ${slot}`),
      ...findAll(themeRules(THEMES.light), /(--[\w-]+):/g).map(property => `<${tag}> style ${property}`),
    ];
  });
}
