// Amounts of money for the console, the seat map and the demo page.
//
// The API counts in the minor units of ISO 4217. `Intl` supplies only symbols and separators: its decimals differ from ISO 4217
// for currencies such as IDR, HUF and IQD, and between browsers.

/** The currencies without two decimals. `libs/text/tests/web_currencies.rs` compares these lines with the server's. */
const CURRENCIES_BY_DECIMALS = {
  0: "BIF CLP DJF GNF ISK JPY KMF KRW PYG RWF UGX UYI VND VUV XAF XAG XAU XBA XBB XBC XBD XDR XOF XPD XPF XPT XSU XTS XUA XXX",
  3: "BHD IQD JOD KWD LYD OMR TND",
  4: "CLF UYW",
};

/** @type {(currency: string) => number} */
export const decimalsOf = currency => Number(Object.entries(CURRENCIES_BY_DECIMALS).find(([, codes]) => codes.includes(currency))?.[0] ?? 2);

/**
 * A whole number as English and Korean write it. Without `Intl`, whose first use would delay the seat map's first picture.
 * @type {(count: number | bigint) => string}
 */
export const groupDigits = count => String(count).replace(/\B(?=(\d{3})+$)/g, ",");

/**
 * An amount in major units, for an input field or a payment provider: 2550 in USD is `25.50`.
 * @type {(amountMinor: number | bigint, currency: string) => string}
 */
export function formatAmount(amountMinor, currency) {
  const decimals = decimalsOf(currency);
  const digits = String(amountMinor).replace("-", "").padStart(decimals + 1, "0");
  return (amountMinor < 0 ? "-" : "") + (decimals ? `${digits.slice(0, -decimals)}.${digits.slice(-decimals)}` : digits);
}

/** @type {Record<string, string>} */
const UNIT_WORDS = { KRW: "원", JPY: "円", CNY: "元", TWD: "元" };
const GROUPED = /^[1-9]\d{0,2}([., '’])(?:\d{2,3}\1)*\d{3}$/;

/**
 * A number with a decimal point or comma, times ten to the power of `decimals`; null unless it has one meaning.
 * `libs/text/src/decimals.rs` has the same rules.
 * @type {(text: string, decimals: number) => bigint | null}
 */
function scaleDecimal(text, decimals) {
  const mayHaveDecimals = decimals > 0 && /^\d+[.,]\d+$/.test(text);
  if (GROUPED.test(text) && mayHaveDecimals && (decimals < 3 || text.includes(","))) return null;
  const [, whole = text, mark, fraction = ""] = ((mayHaveDecimals || !GROUPED.test(text)) && /^(.*)([.,])(\d*)$/.exec(text)) || [];
  const isFormed = /^\d*$/.test(whole) || (GROUPED.test(whole) && !(mark && whole.includes(mark)));
  return isFormed && whole + fraction && fraction.length <= decimals ? BigInt(whole.replace(/\D/g, "") + fraction.padEnd(decimals, "0")) : null;
}

/**
 * The minor units of a typed amount; null unless it is 0 or more, fits the API, and has at most the currency's decimals.
 * @type {(text: string, currency: string) => bigint | null}
 */
export function parseAmount(text, currency) {
  const [symbol] = new Intl.NumberFormat("en", { style: "currency", currency, currencyDisplay: "narrowSymbol" }).formatToParts(0);
  const parts = text.normalize("NFKC").split(currency).flatMap(part => part.split(symbol.value)).flatMap(part => part.split(UNIT_WORDS[currency] ?? currency)).filter(part => part.trim());
  const amountMinor = parts.length === 1 ? scaleDecimal(parts[0].trim().replace(/[.,][-–]$/, ""), decimalsOf(currency)) : null;
  return amountMinor !== null && amountMinor < 2n ** 63n ? amountMinor : null;
}

/**
 * A typed percentage up to 100, times ten to the power of `decimals`; otherwise null.
 * @type {(text: string, decimals: number) => number | null}
 */
export function parsePercent(text, decimals) {
  const scaled = scaleDecimal(text.normalize("NFKC").trim().replace(/ *%$/, "").replaceAll(",", "."), decimals);
  return scaled !== null && scaled <= 100 * 10 ** decimals ? Number(scaled) : null;
}

/** @type {Map<string, Intl.NumberFormat>} */
const formats = new Map();

/**
 * Formats are cached: making one is slow, and the seat map's panel is written four times a second.
 * @type {(currency: string, language: string, decimals: number) => Intl.NumberFormat}
 */
function findFormat(currency, language, decimals) {
  const key = `${currency} ${language} ${decimals}`;
  const cached = formats.get(key);
  if (cached) return cached;
  /** @type {(currencyDisplay: "symbol" | "narrowSymbol") => Intl.NumberFormat} */
  const create = currencyDisplay =>
    new Intl.NumberFormat(language, { style: "currency", currency, currencyDisplay, minimumFractionDigits: decimals, maximumFractionDigits: decimals });
  // The local symbol, such as "Rp", unless many currencies share it.
  const local = create("narrowSymbol");
  const format = /[$£¥₩]/.test(local.format(0)) ? create("symbol") : local;
  formats.set(key, format);
  return format;
}

/**
 * An amount as people write it: "₩132,000", "132,000원", "$25.50", "Rp 500,000". A whole amount has no decimals.
 * @type {(amountMinor: number | bigint, currency: string, language: string) => string}
 */
export function formatMoney(amountMinor, currency, language) {
  if (currency === "KRW" && language === "ko") return `${groupDigits(amountMinor)}원`;
  if (currency === "KRW" && amountMinor >= 0) return `₩${groupDigits(amountMinor)}`;
  // `Intl` reads a numeric string exactly, also past 2^53.
  const amount = /** @type {`${number}`} */ (formatAmount(amountMinor, currency));
  return findFormat(currency, language, /\.0+$/.test(amount) ? 0 : decimalsOf(currency)).format(amount);
}
