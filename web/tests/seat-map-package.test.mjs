// Installs the packed @earlybird/seat-map into a Vite project outside the checkout, with the examples of docs/api/seat-map.md as its sources.

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { randomUUID } from "node:crypto";
import { cp, mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { listDeclaredNames } from "../../sdk/typescript/tests/declared-names.mjs";
import { checkDocumentedNames } from "../../sdk/typescript/tests/released.mjs";
import { listElementNames } from "./element-names.mjs";
import { findMap, house, openOwnHouse, page, press, shows, visit } from "./seat-map.mjs";

const MANUAL = await readFile(new URL("../../docs/api/seat-map.md", import.meta.url), "utf8");
/** The language of each example, which is also the extension of its file. */
const LANGUAGES = { dom: "ts", react: "tsx", vue: "vue" };
const readExample = use => MANUAL.match(new RegExp(`\`\`\`${LANGUAGES[use]}\\n(.+?)\`\`\``, "s"))[1];

/** Each mistake: the example, a text in it, the replacement, and the expected error. */
const MISTAKES = [
  ["dom", 'setAttribute("buyer"', 'setAttribute("byer"', /"byer"/],
  ["dom", '"buyer", buyer', '"theme", "blue"', /"blue"/],
  ["dom", "pay(event.detail)", "pay(event.detail.amount)", /Property 'amount' does not exist/],
  ["dom", "map.refresh()", "map.buyer", /Property 'buyer' does not exist/],
  ["react", "buyer={buyer}", "byer={buyer}", /Property 'byer' does not exist/],
  ["react", "buyer={buyer}", 'theme="blue"', /"blue"/],
  ["react", "buyer={buyer}", "time-zone={9}", /'number' is not assignable/],
  ["react", "performance={performance}", "", /Property 'performance' is missing/],
  ["react", "pay(detail)", "pay(detail.amount)", /Property 'amount' does not exist/],
  ["vue", ':buyer="buyer"', ':byer="buyer"', /'byer' does not exist/],
  ["vue", ':buyer="buyer"', 'theme="blue"', /"blue"/],
  ["vue", ':buyer="buyer"', ':time-zone="9"', /'number' is not assignable/],
  ["vue", ':performance="performance"', "", /Property 'performance' is missing/],
  ["vue", "@earlybird-token", "@earlybird-tokn", /onEarlybirdTokn/],
  ["vue", "pay(detail)", "pay(detail.amount)", /Property 'amount' does not exist/],
];

/** Further correct uses, which the examples do not show. */
const VARIANTS = [
  ["dom", "return map;", 'document.createElement("earlybird-waiting-room").addEventListener("earlybird-admitted", event => event.detail.remainingMs.toFixed()); return import("@earlybird/seat-map/waiting-room");'],
  ["react", "isMounted && (", '!isMounted ? <earlybird-waiting-room room="r" performance="p" buyer="b" onearlybird-date={event => event.detail.performance} /> : ('],
  ["vue", "<template>", '<template><earlybird-waiting-room room="r" performance="p" buyer="b" @earlybird-date="event => event.detail.performance" />'],
  ["dom", "return map;", 'map.setAttribute("class", "wide"); document.addEventListener("earlybird-error", event => event.detail.reason); return map satisfies HTMLElement;'],
  ["react", "buyer={buyer}", 'className="wide" key="a" theme="dark" time-zone="Asia/Seoul" token-lasts={60} ref={map => void map?.refresh()}'],
  ["vue", ':buyer="buyer"', 'class="wide" id="a" ref="map" theme="dark" time-zone="Asia/Seoul" :token-lasts="60" @click="() => {}"'],
];

const project = await mkdtemp(join(tmpdir(), "earlybird-vite-"));
const run = (program, ...args) => promisify(execFile)(program, args, { cwd: project });
const findHere = path => fileURLToPath(new URL(path, import.meta.url));

before(async () => {
  await cp(findHere("seat-map-project"), project, { recursive: true });
  const tarball = (await run(process.execPath, findHere("../seat-map/pack.mjs"), project)).stdout.trim();
  // The project's lock file pins everything else.
  await run("npm", "install", "--prefer-offline", tarball);
  await mkdir(join(project, "src"));
  for (const [use, language] of Object.entries(LANGUAGES)) await writeFile(join(project, `src/${use}.${language}`), readExample(use));
  await run("node_modules/.bin/vite", "build");
});

after(() => rm(project, { recursive: true }));

/** Writes a changed copy of an example. Returns its path in the project. */
async function writeChanged(name, [use, text, replacement]) {
  assert.ok(readExample(use).includes(text), `the ${use} example has no ${text}`);
  const path = `src/${name}.${LANGUAGES[use]}`;
  await writeFile(join(project, path), readExample(use).replace(text, replacement));
  return path;
}

/** Writes a file that compiles only if the manual's tables name exactly the attributes and events of the types. */
function writeDocumentedNames() {
  const names = [...MANUAL.matchAll(/^\| `([a-z-]+)` \|/gm)].map(([, name]) => [name, true]);
  return writeFile(join(project, "src/names.ts"), `import type { SeatMapAttributes, SeatMapEventMap } from "@earlybird/seat-map";
    export const names: Record<keyof SeatMapAttributes | keyof SeatMapEventMap, true> = ${JSON.stringify(Object.fromEntries(names))};`);
}

test("the type check accepts the examples and reports each mistake", async () => {
  const wrong = await Promise.all(MISTAKES.map((mistake, index) => writeChanged(`wrong-${index}`, mistake)));
  await Promise.all(VARIANTS.map((variant, index) => writeChanged(`right-${index}`, variant)));
  await writeDocumentedNames();
  const { stdout, stderr } = await run("node_modules/.bin/vue-tsc", "--pretty", "false").catch(failure => failure);
  assert.equal(stderr, "");
  const errors = stdout.split(/\n(?=\S)/);
  assert.deepEqual(errors.filter(error => !error.startsWith("src/wrong-")), []);
  for (const [index, [use, , replacement, expected]] of MISTAKES.entries()) {
    const found = errors.filter(error => error.startsWith(`${wrong[index]}(`)).join("\n");
    assert.match(found, expected, `${use} with "${replacement}" gave: ${found || "no error"}`);
  }
});

test("every documented export, attribute, event, part and style of the elements still exists", async () => {
  const declared = listDeclaredNames(join(project, "node_modules/@earlybird/seat-map"));
  checkDocumentedNames("element", [...declared, ...(await listElementNames())]);
});

test("a server without a DOM can import each entry point", async () => {
  const imports = ["", "/react", "/vue", "/waiting-room"].map(entry => `import "@earlybird/seat-map${entry}";`).join("");
  const { stdout } = await run(process.execPath, "--input-type=module", "--eval", `${imports} console.log(typeof HTMLElement);`);
  assert.equal(stdout.trim(), "undefined");
});

for (const use of Object.keys(LANGUAGES)) {
  test(`the built ${use} example holds seats and pays for them`, async () => {
    await openOwnHouse({ payments: true });
    await visit("about:blank");
    const shop = new URL(house.page());
    await page.route("**/assets/*", async route => {
      const script = await readFile(join(project, "dist", new URL(route.request().url()).pathname), "utf8");
      await route.fulfill({ contentType: "text/javascript", body: script.replace("https://seats.example", shop.searchParams.get("server")) });
    });
    await page.route("**/seat-session/**", async route => route.fulfill({ body: await (await fetch(`${shop.origin}/session?buyer=ann`)).text() }));
    await page.exposeFunction("pay", async ({ hold, amountMinor }) => {
      await house.orders.payHold({ hold, buyerId: "ann", amountMinor: BigInt(amountMinor), paymentKey: randomUUID(), requestId: randomUUID() });
    });
    await page.goto(house.serve(await readFile(join(project, `dist/${use}.html`), "utf8")));
    await findMap();
    await press("Find the best 2 seats");
    await press(/^Pay ₩/);
    await shows("Your tickets");
    const script = await readFile(join(project, "node_modules/@earlybird/seat-map/earlybird-seat-map.js"), "utf8");
    const importCopy = async code => void (await import(URL.createObjectURL(new Blob([code], { type: "text/javascript" }))));
    await assert.doesNotReject(page.evaluate(importCopy, script), "a page can load the script twice");
  });
}
