// The console's sign-in, which all tabs of a browser share.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { enterKey, openAs, openConsole, openEmptyNode, press, review } from "./console.mjs";

let house;
before(async () => {
  house = await openEmptyNode();
});
after(() => house?.close());

test("a new tab gets its token from an open one, and a sign-out ends both", async () => {
  const page = await openAs(house);
  const tab = await page.context().newPage();
  await tab.goto(house.url);
  await tab.locator("header.top").waitFor();
  assert.ok(!(await tab.evaluate(() => JSON.stringify(localStorage))).includes(house.firstKey));
  await press(tab, "Sign out");
  for (const each of [page, tab]) await each.getByRole("heading", { name: "Sign in" }).waitFor();
  assert.deepEqual(await page.evaluate(() => Object.keys(sessionStorage)), []);
});

test("a wrong key or code is refused, and the error stands beside its field", async () => {
  const page = await openConsole(house);
  await press(page, "Send me a code");
  await page.locator(".field", { hasText: "E-mail address" }).getByText("Fill in this field.").waitFor();
  await page.keyboard.type("nobody@example.com");
  await page.keyboard.press("Enter");
  await page.getByLabel("Code").fill("123456");
  await press(page, "Sign in");
  await page.locator(".field", { hasText: "Code" }).getByRole("alert").waitFor();
  await review(page, "sign-in");
  await press(page, "Go back");
  await page.getByLabel("Access token").fill("wrong");
  await press(page, "Sign in");
  await page.getByText("the key is not valid").waitFor();
  await enterKey(page, house.firstKey);
  assert.deepEqual(page.faults, []);
});
