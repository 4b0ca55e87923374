// Code that was written for a released SDK must still find its names.

import { test } from "node:test";
import { fileURLToPath } from "node:url";
import * as sdk from "../dist/index.js";
import { listDeclaredNames } from "./declared-names.mjs";
import { checkReleasedNames } from "./released.mjs";

test("every released value, type and member is still exported", () => {
  // The compiler also lists a class as a value if only its type is exported.
  const names = listDeclaredNames(fileURLToPath(new URL("..", import.meta.url))).filter(line => {
    const [, value] = / value (\w+)/.exec(line) ?? [];
    return !value || value in sdk;
  });
  checkReleasedNames("sdk-typescript.txt", names);
});
