// Whether the page is light or dark, for what is drawn on a canvas.

import { useEffect, useState } from "preact/hooks";

export type Scheme = "light" | "dark";

const dark = matchMedia("(prefers-color-scheme: dark)");

export function useScheme(): Scheme {
  const [isDark, setDark] = useState(dark.matches);
  useEffect(() => {
    const update = (): void => setDark(dark.matches);
    dark.addEventListener("change", update);
    return () => dark.removeEventListener("change", update);
  }, []);
  return isDark ? "dark" : "light";
}
