import { fileURLToPath } from "node:url";
import { fromBinary } from "@bufbuild/protobuf";
import { FileDescriptorProtoSchema } from "@bufbuild/protobuf/wkt";
import { defineConfig, type Plugin, type UserConfig } from "vite";
import { addNotices } from "./notices.ts";

// Six builds: the seat map and the waiting room, each as one module for any page, the page of the demo, the console, the scanner, and
// the shop's checkout. Names are fixed, since they are committed.
const output = { entryFileNames: "[name].js", assetFileNames: "[name][extname]" };

// `make check-web` builds into another folder, because cargo may be reading dist/ at the same time.
const DIST = process.env.WEB_DIST ?? fileURLToPath(new URL("dist", import.meta.url));

/** The style of the element is a text in a script, whose spaces no minifier touches. */
const squeezeStyle: Plugin = {
  name: "squeeze-style",
  transform: { filter: { id: /src\/(element|waiting-room)\/style\.ts$/ }, handler: code => code.replaceAll("; }", "}").replace(/ ?([{:;,]) /g, "$1").replace(/^\/\* .*\n/gm, "").replace(/(?<=[{};])\n\s*(?=[^/\s])/g, "") },
};

/** Decodes the descriptors of protocol files now. In the browser that needs the descriptor of descriptors: a tenth of what each buyer downloads and waits for. */
const decodeDescriptors: Plugin = {
  name: "decode-descriptors",
  transform: {
    filter: { id: /(_pb|codegenv2\/file)\.js$/ },
    handler(code, id) {
      if (id.endsWith("_pb.js")) return code.replace(/(?<=fileDesc\()"([\w+/=]+)"/, (_, encoded) => writeDescriptor(encoded));
      const decoding = "fromBinary(FileDescriptorProtoSchema, base64Decode(b64))";
      if (!code.includes(decoding)) this.error("this release of @bufbuild/protobuf decodes descriptors in another way: adapt vite.config.ts");
      return code.replace(decoding, "b64");
    },
  },
};

/** As an object in JavaScript, without the parts that only generators of code read. */
function writeDescriptor(base64: string): string {
  const file = { ...fromBinary(FileDescriptorProtoSchema, Buffer.from(base64, "base64")), options: undefined };
  return JSON.stringify(file, (key, value) => (/^(\$|reserved|extensionRange)/.test(key) && value !== file.$typeName ? undefined : value));
}

/** Has Chromium compile all functions while it downloads them, and not each at its first call, on the page's thread. */
const COMPILE_AT_ONCE = "//# allFunctionsCalledOnLoad";

const element: UserConfig = {
  plugins: [squeezeStyle, decodeDescriptors, addNotices("summary")],
  resolve: { alias: [{ find: /^\.\/(from|to)-json\.js$/, replacement: fileURLToPath(new URL("src/no-json.ts", import.meta.url)) }] },
  build: { outDir: `${DIST}/element`, emptyOutDir: true, rolldownOptions: { input: { "earlybird-seat-map": "src/element/index.ts" }, output: { ...output, postBanner: COMPILE_AT_ONCE } } },
};

const waitingRoom: UserConfig = {
  plugins: [squeezeStyle, addNotices("summary")],
  build: { outDir: `${DIST}/waiting-room`, emptyOutDir: true, rolldownOptions: { input: { "earlybird-waiting-room": "src/waiting-room/index.ts" }, output } },
};

const page = (name: string): UserConfig => ({
  plugins: [addNotices("full")],
  root: `src/${name}`,
  base: "./",
  publicDir: "../public",
  build: { outDir: `${DIST}/${name}`, emptyOutDir: true, modulePreload: false, chunkSizeWarningLimit: 1000, rolldownOptions: { input: { [name]: `src/${name}/index.html` }, output } },
});

const scanner: UserConfig = {
  ...page("scanner"),
  publicDir: false,
  build: { ...page("scanner").build, rolldownOptions: { input: { scanner: "src/scanner/index.html", "service-worker": "src/scanner/service-worker.ts" }, output } },
};

const checkout: UserConfig = {
  publicDir: false,
  build: {
    outDir: `${DIST}/checkout`,
    emptyOutDir: true,
    // Venues copy these scripts to change them.
    minify: false,
    rolldownOptions: { input: { pay: "src/checkout/pay.ts", payment: "src/checkout/payment.ts", stripe: "src/checkout/stripe.ts" }, output: { ...output, chunkFileNames: "pay-form.js", minifyInternalExports: false } },
  },
};

const builds: Record<string, UserConfig> = { production: element, "waiting-room": waitingRoom, scanner, checkout };

export default defineConfig(({ mode }) => builds[mode] ?? page(mode));
