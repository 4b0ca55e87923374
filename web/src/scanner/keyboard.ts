// Reads scanners that act as a keyboard, and the field for pasted codes.

import { CODE_LENGTH } from "./code";

/** A longer pause between two keys starts a new text. */
const PAUSE_MS = 500;
/** The wait for an Enter after a complete code, and for a second Enter after the first. */
const SUFFIX_MS = 150;
/** After fewer keys, Tab moves the focus. */
const KEYS_BEFORE_TAB_MIN = 8;

/** The keys of the Korean two-set layout, for the jamo from each of these code points on. */
const JAMO_KEYS: [first: number, keys: string][] = [
  [0x1100, "r r s e e f a q q t t d w w c z x v g"],
  [0x111a, "fg"],
  [0x1121, "qt"],
  [0x1161, "k o i o j p u p h hk ho hl y n nj np nl b m ml l"],
  [0x11a8, "r r rt s sw sg e f fr fa fq ft fx fv fg a q qt t t d w c z x v g"],
];
const KEYS_OF_JAMO = new Map(JAMO_KEYS.flatMap(([first, keys]) => keys.split(" ").map((key, index) => [String.fromCharCode(first + index), key])));

/** Returns the letters that a Korean input method turned into Hangul. */
export const undoHangul = (text: string): string => Array.from(text.normalize("NFKD"), jamo => KEYS_OF_JAMO.get(jamo) ?? jamo).join("");

/**
 * Calls `read` with the possible readings of each text. If a scanner is set to the device's layout, the characters are right. If it is not,
 * or an input method is on, the positions of the keys are right.
 */
export function listenToKeys(field: HTMLInputElement, read: (readings: string[]) => void): void {
  let characters = "";
  let positions = "";
  let lastKeyMs = -Infinity;
  let finishMs = -Infinity;
  let timer = 0;

  function finish(): void {
    clearTimeout(timer);
    const readings = [field.value, characters, positions, undoHangul(field.value)].filter(text => text.trim());
    characters = positions = field.value = "";
    if (readings.length) read(readings);
  }

  field.form?.addEventListener("submit", event => {
    event.preventDefault();
    if (event.timeStamp - lastKeyMs > PAUSE_MS) characters = positions = "";
    finish();
  });

  addEventListener("keydown", event => {
    if (event.ctrlKey || event.metaKey) return;
    if (event.timeStamp - lastKeyMs > PAUSE_MS) characters = positions = "";
    const count = Math.max(characters.length, positions.length);
    const isEnter = event.key === "Enter" || event.code.endsWith("Enter");
    if (isEnter || event.key === "Tab") {
      const isSuffix = count === 0 && event.timeStamp - finishMs < SUFFIX_MS;
      if (!isSuffix && count < (isEnter ? 1 : KEYS_BEFORE_TAB_MIN)) return;
      // Otherwise the scanner's Enter presses the button that has the focus.
      event.preventDefault();
      if (isSuffix) field.value = "";
      else finishMs = event.timeStamp;
      return finish();
    }
    const character = event.key.length === 1 ? event.key : "";
    const position = /^(?:Key|Digit|Numpad)(.)$/.exec(event.code)?.[1] ?? "";
    if (!(character || position) || (character === " " && count === 0)) return;
    if (event.target !== field) event.preventDefault();
    characters += character;
    positions += position;
    lastKeyMs = event.timeStamp;
    clearTimeout(timer);
    // Some scanners send nothing after the code.
    if (count + 1 >= CODE_LENGTH) timer = window.setTimeout(finish, PAUSE_MS);
  }, { capture: true });
}
