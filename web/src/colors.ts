// Colours between colours, mixed in OKLab, where equal steps look equal: https://bottosson.github.io/posts/oklab/

type Triple = [number, number, number];

const toLinear = (part: number): number => (part > 0.04045 ? ((part + 0.055) / 1.055) ** 2.4 : part / 12.92);
const fromLinear = (part: number): number => (part > 0.0031308 ? 1.055 * part ** (1 / 2.4) - 0.055 : part * 12.92);

/** Red, green and blue of `#rrggbb`, as light: 0 to 1. */
const readLight = (hex: string): Triple => [1, 3, 5].map(at => toLinear(parseInt(hex.slice(at, at + 2), 16) / 255)) as Triple;

function toLab([r, g, b]: Triple): Triple {
  const l = Math.cbrt(0.4122214708 * r + 0.5363325363 * g + 0.0514459929 * b);
  const m = Math.cbrt(0.2119034982 * r + 0.6806995451 * g + 0.1073969566 * b);
  const s = Math.cbrt(0.0883024619 * r + 0.2817188376 * g + 0.6299787005 * b);
  return [
    0.2104542553 * l + 0.793617785 * m - 0.0040720468 * s,
    1.9779984951 * l - 2.428592205 * m + 0.4505937099 * s,
    0.0259040371 * l + 0.7827717662 * m - 0.808675766 * s,
  ];
}

function fromLab([lightness, a, b]: Triple): string {
  const l = (lightness + 0.3963377774 * a + 0.2158037573 * b) ** 3;
  const m = (lightness - 0.1055613458 * a - 0.0638541728 * b) ** 3;
  const s = (lightness - 0.0894841775 * a - 1.291485548 * b) ** 3;
  const light = [
    4.0767416621 * l - 3.3077115913 * m + 0.2309699292 * s,
    -1.2684380046 * l + 2.6097574011 * m - 0.3413193965 * s,
    -0.0041960863 * l - 0.7034186147 * m + 1.707614701 * s,
  ];
  const parts = light.map(part => Math.round(255 * Math.min(1, Math.max(0, fromLinear(Math.max(0, part))))));
  return `#${parts.map(part => part.toString(16).padStart(2, "0")).join("")}`;
}

/** The colour that is `share` of the way from one to the other. */
export function mixColors(from: string, to: string, share: number): string {
  const end = toLab(readLight(to));
  return fromLab(toLab(readLight(from)).map((part, index) => part + (end[index] - part) * share) as Triple);
}

/** Whether white is easier to read on a colour than ink. */
export function isDark(hex: string): boolean {
  const [r, g, b] = readLight(hex);
  return 0.2126 * r + 0.7152 * g + 0.0722 * b < 0.197;
}
