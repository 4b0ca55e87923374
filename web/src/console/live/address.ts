// What the live view has open is in its address, so that the browser's back button returns to it.

import type { ShowingDate } from "../api/queries";

export type Opened = { seat: string } | { text: string } | { order: string; seat?: string } | { orders: "" };

export const addressOf = ({ performance }: ShowingDate, opened?: Opened): string =>
  `/${performance.name}${opened ? `?${new URLSearchParams(opened)}` : ""}`;
