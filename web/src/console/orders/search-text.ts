// The text of a search that runs while a person types.

import { useEffect, useState } from "preact/hooks";

export const TEXT_CHARS_MAX = 200;
const PAUSE_MS = 200;

/** `typed` as it was at the last pause. It leaves out a Korean syllable that is only begun, which would match nothing. */
export function useSearchText(typed: string): string {
  const wanted = typed.replace(/[ㄱ-ㅣ]+$/, "").trim();
  const [text, setText] = useState(wanted);
  useEffect(() => {
    const timer = setTimeout(() => setText(wanted), PAUSE_MS);
    return () => clearTimeout(timer);
  }, [wanted]);
  return text;
}
