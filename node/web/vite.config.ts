import { fileURLToPath } from "node:url";
import { defineConfig, type Plugin, type UserConfig } from "vite";

// Three builds: the element as one module for any page, the page of the demo, and the console. Names are fixed, since they are committed.
const output = { entryFileNames: "[name].js", assetFileNames: "[name][extname]" };

/** The style of the element is a text in a script, whose spaces no minifier touches. */
const squeezeStyle: Plugin = {
  name: "squeeze-style",
  transform: { filter: { id: /src\/element\/style\.ts$/ }, handler: code => code.replaceAll("; }", "}").replace(/ ?([{:;]) /g, "$1") },
};

const element: UserConfig = {
  plugins: [squeezeStyle],
  resolve: { alias: [{ find: /^\.\/(from|to)-json\.js$/, replacement: fileURLToPath(new URL("src/no-json.ts", import.meta.url)) }] },
  build: { outDir: "dist/element", rolldownOptions: { input: { "earlybird-seat-map": "src/element/index.ts" }, output } },
};

const page = (name: string): UserConfig => ({
  root: `src/${name}`,
  base: "./",
  publicDir: "../public",
  build: { outDir: `../../dist/${name}`, emptyOutDir: true, modulePreload: false, rolldownOptions: { input: { [name]: `src/${name}/index.html` }, output } },
});

export default defineConfig(({ mode }) => (mode === "production" ? element : page(mode)));
