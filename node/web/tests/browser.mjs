// Debian's Chromium, driven by Playwright.

import { chromium } from "playwright-core";

const PROGRAM = process.env.CHROMIUM ?? "/usr/bin/chromium";

/** Opens a browser for as long as a test file runs. */
export const openBrowser = (args = []) => chromium.launch({ executablePath: PROGRAM, args });

/** Opens a page, and fails the test on what the browser finds wrong with it, such as a violation of its policy. */
export async function openPage(browser, url, options = {}) {
  const context = await browser.newContext({ viewport: { width: 1280, height: 800 }, ...options });
  const page = await context.newPage();
  page.faults = [];
  page.on("pageerror", error => page.faults.push(error.message));
  page.on("console", message => message.type() === "error" && page.faults.push(message.text()));
  await page.goto(url);
  return page;
}
