// Amounts have the decimals of ISO 4217, on their way to the screen and back.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { decimalsOf, formatAmount, formatMoney, parseAmount, parsePercent } from "../src/money.mjs";

const LETTERS = [..."ABCDEFGHIJKLMNOPQRSTUVWXYZ"];
/** Those that `Intl` knows, and those of the table that it does not. */
const CURRENCIES = new Set([
  ...Intl.supportedValuesOf("currency"),
  ...LETTERS.flatMap(a => LETTERS.flatMap(b => LETTERS.map(c => a + b + c))).filter(code => decimalsOf(code) !== 2),
]);

test("amounts are shown with the decimals of ISO 4217, also where `Intl` has others", () => {
  for (const [amountMinor, currency, language, text] of [
    [50_000_000n, "IDR", "en", "Rp 500,000"],
    [50_000_050, "IDR", "ko", "Rp 500,000.50"],
    [1_200_000n, "HUF", "en", "Ft 12,000"],
    [25_000_500n, "IQD", "en", "IQD 25,000.500"],
    [2_550, "USD", "en", "$25.50"],
    [2_550, "USD", "ko", "US$25.50"],
    [2_550, "CAD", "en", "CA$25.50"],
    [-5n, "EUR", "en", "-€0.05"],
    [3_000n, "JPY", "en", "¥3,000"],
  ]) {
    assert.equal(formatMoney(amountMinor, currency, language).replace("\u00a0", " "), text);
  }
});

test("won are written as `Intl` writes them", () => {
  for (const amount of [0, 999, 1_000, 132_000, -132_000, Number.MAX_SAFE_INTEGER]) {
    assert.equal(formatMoney(amount, "KRW", "en"), amount.toLocaleString("en", { style: "currency", currency: "KRW" }));
    assert.equal(formatMoney(amount, "KRW", "ko"), `${amount.toLocaleString("ko")}원`);
  }
});

test("a typed amount is read in major units, or refused", () => {
  for (const [text, currency, amountMinor] of [
    ["600000", "IDR", 60_000_000n], [" 25.5 ", "USD", 2_550n], ["1.005", "KWD", 1_005n], ["９９０００", "KRW", 99_000n],
    ["-1", "USD", null], ["1e3", "USD", null], ["", "USD", null],
    ["9223372036854775808", "KRW", null],
  ]) {
    assert.equal(parseAmount(text, currency), amountMinor, `${text} ${currency}`);
  }
});

test("every currency round-trips through display and input", () => {
  assert.ok(CURRENCIES.size > 150);
  let state = 36n;
  const draw = bits => {
    state = BigInt.asUintN(64, state * 6_364_136_223_846_793_005n + 1n);
    return state >> BigInt(64 - bits);
  };
  for (const currency of CURRENCIES) {
    const drawn = Array.from({ length: 21 }, (_, index) => draw(3 * index + 3));
    for (const amountMinor of [...drawn, 0n, 10_000n, 2n ** 63n - 1n]) {
      assert.equal(parseAmount(formatAmount(amountMinor, currency), currency), amountMinor, currency);
      for (const language of ["en", "ko"]) {
        const shown = formatMoney(amountMinor, currency, language);
        assert.equal(parseAmount(/\d[\d,.]*/.exec(shown)[0].replaceAll(",", ""), currency), amountMinor, shown);
      }
    }
  }
});

test("a typed number means what it means to the command line", () => {
  const table = readFileSync(new URL("../../libs/text/tests/typed_numbers.tsv", import.meta.url), "utf8");
  for (const line of table.trim().split("\n")) {
    const [typed, unit, expected] = line.split("\t");
    assert.equal(String((unit === "%" ? parsePercent(typed, 3) : parseAmount(typed, unit)) ?? "refused"), expected, line);
  }
});
