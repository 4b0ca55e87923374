// Work that waits for a person.

import type { ComponentChildren } from "preact";

/** The first page stays open all day, and each read goes to the database. */
export const REFRESH_MS = 60_000;

export interface Task {
  key: string;
  title: ComponentChildren;
  /** The address, without `#`, of the page where it is done. */
  path?: string;
  /** Such as the customer. */
  about?: string;
  /** The name of its date, or of an order of that date. */
  date?: string;
  note?: string;
  action?: ComponentChildren;
}
