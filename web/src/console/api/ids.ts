// Ids for what a manager creates, who gives only names.

import { createUuid } from "../../element/api";
import { toSearchKey } from "../../names";
import { words } from "../text/words";
import { Refusal } from "./problem";

const ID_CHARS_MAX = 28;
/** With its organiser and number. Of the API's 63, this leaves room for the start of a date. */
export const WHOLE_ID_CHARS_MAX = 45;
const GRADE_CHARS_MAX = 32;
/** How many numbers are tried for a derived id that is taken. */
const ID_ATTEMPTS_MAX = 100;

/** `The Paper Orchard` becomes `the-paper-orchard`. A name without Latin letters gets `fallback`. */
export function suggestId(name: string, fallback: string): string {
  const id = toSearchKey(name)
    .replace(/[^a-z0-9]+/g, "-")
    .replace(/^[^a-z]+/, "")
    .slice(0, ID_CHARS_MAX)
    .replace(/-$/, "");
  return id || fallback;
}

export const createFallbackId = (noun: string): string => `${noun}-${createUuid().slice(0, 6)}`;

/** Puts an id among those of an organiser, unless it names one itself. */
export const addOrganiser = (id: string, organiser: string): string =>
  organiser && !id.includes("--") ? `${organiser}--${id}` : id;

/** The grade of a set of access codes. A long id ends in its hash, because two shows with one grade would accept each other's codes. */
export function nameGrade(setId: string): string {
  const hash = [...setId]
    .reduce((sum, sign) => BigInt.asUintN(48, sum * 1_000_003n + BigInt(sign.charCodeAt(0))), 0n)
    .toString(36);
  return setId.length <= GRADE_CHARS_MAX ? setId : `${setId.slice(0, GRADE_CHARS_MAX - hash.length - 1)}-${hash}`;
}

/** The organiser in a name such as `venues/blue--hall`; empty for none. */
export const findOrganiser = (name: string): string => /\/([a-z0-9-]+?)--/.exec(name)?.[1] ?? "";

/** `id`, or else `id` with the first number for which `isFree` says so, as for a revival. */
export async function findFreeId(id: string, isFree: (id: string) => Promise<boolean>): Promise<string> {
  for (let attempt = 1; attempt <= ID_ATTEMPTS_MAX; attempt++) {
    const number = attempt > 1 ? `-${attempt}` : "";
    const numbered = id.slice(0, WHOLE_ID_CHARS_MAX - number.length).replace(/-$/, "") + number;
    if (await isFree(numbered)) return numbered;
  }
  throw new Refusal(words.noFreeId);
}
