// The description of a page for the frame, and the address of the open page.

import type { ComponentType } from "preact";
import { useHashLocation } from "wouter-preact/use-hash-location";
import type { Right } from "../api/caller";

export type SectionName = "today" | "shows" | "customers" | "boxOffice" | "door" | "reports" | "onSale" | "settings";

export interface PageProps {
  /** The parts of the path that the route names, such as `id` of `/shows/:id`. */
  params: Record<string, string>;
  query: URLSearchParams;
}

export interface Route {
  /** A pattern such as `/performances/:id/door`. The first route counts that matches and that the caller may use. */
  path: string;
  right: Right;
  section: SectionName;
  /** Its label among the pages of its section. The navigation leads to the section's first route that has one. */
  tab?: string;
  Page: ComponentType<PageProps>;
}

/** The path and query after the `#`. */
export const useAddress = (): string => useHashLocation()[0];

/** `address` begins with `/`. */
export function navigate(address: string, { replace = false }: { replace?: boolean } = {}): void {
  location[replace ? "replace" : "assign"](`#${address}`);
}
