// Debian's Chromium, driven by Playwright.

import { createRequire } from "node:module";

// An `import` would scan Playwright's bundle for its exports, for half a second in each test file.
const { chromium } = createRequire(import.meta.url)("playwright-core");

const PROGRAM = process.env.CHROMIUM ?? "/usr/bin/chromium";
const DELAY_MS_MAX = Number(process.env.WEB_TEST_DELAY_MS ?? 0);
/** With WEB_DIST, the console and the seat map come from that build, so a change can be tried before the node is compiled again. */
const DIST = process.env.WEB_DIST;

const DISABLED_FEATURES = [
  // The full browser loads its address bar as web pages in each context, which costs more than most tests.
  "WebUIOmniboxPopup", "WebUIOmniboxAimPopup", "WebUIOmniboxFullPopup", "PreloadTopChromeWebUI",
  // A spare process belongs to one context, so the next test cannot use it.
  "SpareRendererForSitePerProcess",
  // Chromium reads only the last list, so these repeat Playwright's.
  "AimEnabled", "AvoidCorsURLLoaderRestartOnRedirect", "AvoidUnnecessaryBeforeUnloadCheckSync", "DestroyProfileOnBrowserClose",
  "HttpsFirstBalancedModeAutoEnable", "HttpsUpgrades", "LensOverlay", "MediaRouter", "NetworkTimeServiceQuerying", "OptimizationHints",
  "PaintHolding", "PreconnectToSearch", "ThirdPartyStoragePartitioning",
];

/** Options for a page with animations. Other pages have none, because each frame costs CPU time. */
export const ANIMATED = { reducedMotion: "no-preference" };

/** Opens a browser for as long as a test file runs. */
export const openBrowser = (args = []) => chromium.launch({ executablePath: PROGRAM, args: [`--disable-features=${DISABLED_FEATURES}`, ...args] });

/** Runs in the page. It keeps the real timer, because a test may stop the page's clock. */
function delayRequests(delayMsMax) {
  const { fetch, setTimeout } = window;
  const pause = () => new Promise(resolve => setTimeout(resolve, Math.random() * delayMsMax));
  window.fetch = (...request) => pause().then(() => fetch(...request)).finally(pause);
}

/** Opens a page, and fails the test on what the browser finds wrong with it, such as a violation of its policy. */
export async function openPage(browser, url, options = {}) {
  const context = await browser.newContext({ viewport: { width: 1280, height: 800 }, reducedMotion: "reduce", ...options });
  if (DELAY_MS_MAX) await context.addInitScript(delayRequests, DELAY_MS_MAX);
  if (DIST) await context.route(/\/console\.(js|css)$/, route => route.fulfill({ path: `${DIST}/console${new URL(route.request().url()).pathname}` }));
  if (DIST) await context.route(/\/earlybird-seat-map\.js$/, route => route.fulfill({ path: `${DIST}/element/earlybird-seat-map.js` }));
  const page = await context.newPage();
  page.faults = [];
  page.on("pageerror", error => page.faults.push(error.message));
  page.on("console", message => message.type() === "error" && page.faults.push(message.text()));
  await page.goto(url);
  return page;
}
