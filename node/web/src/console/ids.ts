// Ids for what a manager creates, who gives only names.

import { createUuid } from "../element/api";
import { toSearchKey } from "../names";

/** Leaves room for an organiser and a date. */
const ID_CHARS_MAX = 28;

/** `The Paper Orchard` becomes `the-paper-orchard`. A name without Latin letters gets `fallback`. */
export function suggestId(name: string, fallback: string): string {
  const id = toSearchKey(name).replace(/[^a-z0-9]+/g, "-").replace(/^[^a-z]+/, "").slice(0, ID_CHARS_MAX).replace(/-$/, "");
  return id || fallback;
}

export const createFallbackId = (noun: string): string => `${noun}-${createUuid().slice(0, 6)}`;

/** Puts an id among those of an organiser, unless it names one itself. */
export const addOrganiser = (id: string, organiser: string): string => (organiser && !id.includes("--") ? `${organiser}--${id}` : id);

/** The organiser in a name such as `venues/blue--hall`; empty for none. */
export const findOrganiser = (name: string): string => /\/([a-z0-9-]+?)--/.exec(name)?.[1] ?? "";

/** The id of one date, as `apply` makes it. `start` is a time at the venue, such as `2027-04-07T19:30`. */
export const nameDate = (id: string, start: string): string => `${id}-${start.replace(/[-:]/g, "").replace("T", "-")}`;
