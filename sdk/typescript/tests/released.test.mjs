// Code that follows the manual of the last release must still find its names.

import { test } from "node:test";
import { fileURLToPath } from "node:url";
import * as sdk from "../dist/index.js";
import { listDeclaredNames } from "./declared-names.mjs";
import { checkDocumentedNames } from "./released.mjs";

test("every documented value, type and member is still exported", () => {
  // The compiler also lists a class as a value if only its type is exported.
  const names = listDeclaredNames(fileURLToPath(new URL("..", import.meta.url))).filter(line => {
    const [, value] = / value (\w+)/.exec(line) ?? [];
    return !value || value in sdk;
  });
  checkDocumentedNames("typescript", names);
});
