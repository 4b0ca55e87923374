// Draws a QR code.

import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import { encode } from "uqr";
import "./door.css";

/** The quiet zone that the standard asks for, in modules. */
const BORDER = 4;

/** Black on white in both themes, because many scanners cannot read an inverted code. */
export function QrCode({ text, label }: { text: string; label: string }): JSX.Element {
  const { data, size } = useMemo(() => encode(text, { ecc: "M", border: BORDER }), [text]);
  const path = data.flatMap((row, y) => row.map((isDark, x) => (isDark ? `M${x} ${y}h1v1h-1z` : ""))).join("");
  return (
    <svg class="qr" role="img" aria-label={label} viewBox={`0 0 ${size} ${size}`}>
      <path d={path} />
    </svg>
  );
}
