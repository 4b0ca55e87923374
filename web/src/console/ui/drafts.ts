// What a person has typed and not yet sent. It outlasts a reload and a new sign-in of the same person, but no sign-out.

import { caller } from "../api/caller";

const PREFIX = "earlybird-draft ";

/** `browser` also outlasts the tab, so it is not for a customer's data. `page` is for secrets. */
export type Keep = "page" | "tab" | "browser";

const storageOf = (keep: Keep): Storage | undefined =>
  ({ page: undefined, tab: sessionStorage, browser: localStorage })[keep];
const nameOf = (key: string): string => `${PREFIX}${caller.subject} ${key}`;

export const readDraft = <Draft>(keep: Keep, key: string): Draft | null =>
  JSON.parse(storageOf(keep)?.getItem(nameOf(key)) ?? "null");

export function writeDraft(keep: Keep, key: string, draft: object | null): void {
  try {
    if (draft) storageOf(keep)?.setItem(nameOf(key), JSON.stringify(draft));
    else storageOf(keep)?.removeItem(nameOf(key));
  } catch {
    // With a full storage, the form still works until a reload.
  }
}

export function clearDrafts(): void {
  for (const storage of [sessionStorage, localStorage]) {
    for (const name of Object.keys(storage)) if (name.startsWith(PREFIX)) storage.removeItem(name);
  }
}
