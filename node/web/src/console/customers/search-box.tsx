import type { JSX } from "preact";

export function SearchBox(): JSX.Element | null {
  return null;
}
