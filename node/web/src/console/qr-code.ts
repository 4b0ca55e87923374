// Draws a QR code.

import { encode } from "uqr";
import { h } from "../element/dom";

const SVG = "http://www.w3.org/2000/svg";
/** The quiet zone that the standard asks for, in modules. */
const BORDER = 4;

/** Black on white in both themes, because many scanners cannot read an inverted code. */
export function drawQrCode(text: string, label: string): HTMLElement {
  const { data, size } = encode(text, { ecc: "M", border: BORDER });
  const svg = document.createElementNS(SVG, "svg");
  svg.setAttribute("viewBox", `0 0 ${size} ${size}`);
  const path = svg.appendChild(document.createElementNS(SVG, "path"));
  path.setAttribute("d", data.flatMap((row, y) => row.map((isDark, x) => (isDark ? `M${x} ${y}h1v1h-1z` : ""))).join(""));
  return h("div", { class: "qr", role: "img", "aria-label": label }, svg);
}
