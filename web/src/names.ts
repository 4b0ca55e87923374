// Compares names that people type, by the rules of the server's `earlybird_text::names`.

/** The byte order mark, zero-width characters, direction marks and the soft hyphen. */
const INVISIBLE = /[\u00ad\u200b-\u200f\u202a-\u202e\u2060\ufeff]/g;
/** Unicode does not decompose these letters. */
const PLAIN_LETTERS: Record<string, string> = { ø: "o", ł: "l", đ: "d", æ: "ae", œ: "oe" };

/** Ignores surrounding and repeated spaces, invisible characters, letter case and the Unicode normal form. */
export const toNameKey = (text: string): string =>
  // JavaScript has no case folding. Going through upper case makes "ß" and "ss" equal.
  text.replace(INVISIBLE, "").toLowerCase().toUpperCase().toLowerCase().normalize("NFC").trim().replace(/\s+/g, " ");

/** Also ignores character width, and the accents of Latin, Greek and Cyrillic letters. */
export const toSearchKey = (text: string): string =>
  toNameKey(text.normalize("NFKD").replace(/[\u0300-\u036f]/g, "")).replace(/[øłđæœ]/g, letter => PLAIN_LETTERS[letter]);
