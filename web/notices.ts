// The third-party notices of a bundle. Vite's `build.license` reads only licence files, which several packages lack.

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { Plugin } from "vite";

const PACKAGE_FOLDER = /^[^\0]*\/node_modules\/(@[^/]+\/)?[^/]+/;
const LICENCE_FILE = /^(licen[sc]e|copying|notice)/i;
const FIRST_COMMENT = /^(\/\/.*\n)+|^\/\*[\s\S]*?\*\//;
const SUMMARY_LINE = /^(--- .+:|Copyright) .+$/gm;
const APACHE_TERMS = "TERMS AND CONDITIONS FOR USE, REPRODUCTION, AND DISTRIBUTION";

const readText = (path: string | URL) => readFileSync(path, "utf8").replaceAll("\r\n", "\n");

/** The first comment of a module, without comment marks and without remarks that follow an Apache header. */
function readHeader(module: string): string {
  const comment = readText(module).match(FIRST_COMMENT)?.[0] ?? "";
  return comment.replace(/\*\/$/, "").replace(/^(\/\/|\/\*[*!]?| \*) ?/gm, "").replace(/(?<=limitations under the License\.)[\s\S]+/, "");
}

/** A package's name and licence files, and the copyright headers of its bundled modules. */
function describePackage(folder: string, modules: string[]): string[] {
  const { name, version, license } = JSON.parse(readText(join(folder, "package.json")));
  const files = readdirSync(folder).filter(file => LICENCE_FILE.test(file)).sort();
  const headers = modules.map(readHeader).filter(header => /copyright/i.test(header));
  const texts = new Set([...files.map(file => readText(join(folder, file))), ...headers].map(text => text.trim()));
  // The Unlicense asks for no notice.
  if (texts.size === 0 && license !== "Unlicense") throw new Error(`${name} ${version} has neither a licence file nor a copyright header`);
  return [`--- ${name} ${version}: ${license} ---`, ...texts];
}

/**
 * Writes NAME.js.LICENSE.txt beside each script that has code of npm packages. The script also ends with a comment. A page has the full
 * notices there, because a node serves only the script. An element has a summary, because the texts would add 5 KB to every buyer's download.
 */
export const addNotices = (comment: "full" | "summary"): Plugin => ({
  name: "add-notices",
  generateBundle(_, bundle) {
    for (const chunk of Object.values(bundle)) {
      if (chunk.type !== "chunk") continue;
      const packages = new Map<string, string[]>();
      for (const module of Object.keys(chunk.modules).sort()) {
        const folder = module.match(PACKAGE_FOLDER)?.[0];
        if (folder && chunk.modules[module].renderedLength > 0) packages.set(folder, [...(packages.get(folder) ?? []), module]);
      }
      if (packages.size === 0) continue;
      const texts = ["Third-party notices", ...[...packages].flatMap(([folder, modules]) => describePackage(folder, modules))];
      if (texts.some(text => text.includes("Apache-2.0")) && !texts.some(text => text.includes(APACHE_TERMS))) {
        texts.push("--- Text of Apache-2.0 ---", readText(new URL("../LICENSE", import.meta.url)).trimEnd());
      }
      const fileName = `${chunk.fileName}.LICENSE.txt`;
      const source = `${texts.join("\n\n")}\n`;
      this.emitFile({ type: "asset", fileName, source });
      const summary = `Licence texts: ${fileName}\n${source.match(SUMMARY_LINE)?.join("\n")}\n`;
      chunk.code += `\n/*! ${(comment === "full" ? source : summary).replaceAll("*/", "* /")}*/\n`;
    }
  },
});
