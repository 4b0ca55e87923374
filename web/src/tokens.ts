// The colours of all pages, for style sheets and for canvases. Prices are cool colours, time is warm, and what is settled is ink.

import { isDark, mixColors } from "./colors";

export interface Theme {
  ground: string;
  panel: string;
  soft: string;
  line: string;
  edge: string;
  taken: string;
  stage: string;
  ink: string;
  ink2: string;
  ink3: string;
  onink: string;
  amber: string;
  danger: string;
  good: string;
  free: string;
  held: string;
  paying: string;
  sold: string;
  /** From the dearest to the cheapest. Each has its own lightness, so that the order survives colour blindness. */
  prices: string[];
  /** Text on each price. */
  onPrices: string[];
}

export const THEMES: Record<"light" | "dark", Theme> = {
  light: {
    ground: "#ffffff", panel: "#ffffff", soft: "#f3f3f7", line: "#e3e3ea", edge: "#85849a", taken: "#85849a", stage: "#e4e4ec",
    ink: "#17161d", ink2: "#565564", ink3: "#6c6b7a", onink: "#ffffff", amber: "#f5a524", danger: "#c2242f", good: "#16794c",
    free: "#cfced9", held: "#d97f06", paying: "#cf1c72", sold: "#2b2a35",
    prices: ["#540095", "#2653d8", "#008295", "#649a1c"], onPrices: ["#ffffff", "#ffffff", "#ffffff", "#17161d"],
  },
  dark: {
    ground: "#101016", panel: "#15151c", soft: "#1d1d25", line: "#2b2b36", edge: "#737284", taken: "#6b6a7c", stage: "#2a2a35",
    ink: "#f1f0f6", ink2: "#b0afbd", ink3: "#8f8e9e", onink: "#17161d", amber: "#ffb433", danger: "#ff7d7d", good: "#5fd39a",
    free: "#3d3c4a", held: "#ffb020", paying: "#f4508f", sold: "#eceaf4",
    prices: ["#a167f1", "#62a3e6", "#45c5cb", "#b5de68"], onPrices: ["#17161d", "#17161d", "#17161d", "#17161d"],
  },
};

/** The colours of so many prices. Those that the theme lacks lie between its own, so each still has its own lightness. */
export function spreadPrices({ prices, onPrices }: Theme, count: number): Pick<Theme, "prices" | "onPrices"> {
  if (count <= prices.length) return { prices, onPrices };
  const last = prices.length - 1;
  const spread = Array.from({ length: count }, (_, rank) => {
    const at = (rank * last) / (count - 1);
    const from = Math.min(Math.floor(at), last - 1);
    return mixColors(prices[from], prices[from + 1], at - from);
  });
  return { prices: spread, onPrices: spread.map(color => (isDark(color) ? "#ffffff" : "#17161d")) };
}

/** How often seats were asked for, from never to most often, and text on it. It always leads away from the ground. */
export const DEMAND = {
  light: { colors: ["#e4e3ec", "#f7bd5a", "#e0662e", "#b01566", "#4a0b5e"], inks: ["#17161d", "#17161d", "#17161d", "#ffffff", "#ffffff"] },
  dark: { colors: ["#2b2a36", "#6a2275", "#cf2f6f", "#ff8a3c", "#ffe39a"], inks: ["#f1f0f6", "#f1f0f6", "#f1f0f6", "#17161d", "#17161d"] },
};

export const FONT =
  'Pretendard, system-ui, -apple-system, "Segoe UI", "Apple SD Gothic Neo", "Malgun Gothic", "Noto Sans KR", "Noto Sans CJK KR", sans-serif';

/** The theme as custom properties: `--ground`, `--price-0` and so on. */
export function themeRules(theme: Theme): string {
  const { prices, onPrices, ...colors } = theme;
  return [
    ...Object.entries(colors).map(([name, color]) => `--${name}:${color}`),
    ...prices.map((color, rank) => `--price-${rank}:${color}`),
    ...onPrices.map((color, rank) => `--on-price-${rank}:${color}`),
  ].join(";");
}

/** The theme as the page has it: a style sheet may have changed its custom properties. */
export function readTheme(element: HTMLElement): Theme {
  const style = getComputedStyle(element);
  let context: CanvasRenderingContext2D | undefined;
  const read = (name: string): string => {
    const color = style.getPropertyValue(`--${name}`);
    if (/^#[\da-f]{6}$/.test(color)) return color;
    // Any other way of writing a colour: a canvas paints it on the ground, and tells that pixel as `#rrggbb`.
    context ??= document.createElement("canvas").getContext("2d", { willReadFrequently: true })!;
    for (const each of ["#fff", "var(--ground)", color]) {
      // A canvas does not know `light-dark()`. So CSS works the colour out, in a property that does nothing here.
      element.style.floodColor = each;
      context.fillStyle = style.floodColor;
      context.fillRect(0, 0, 1, 1);
    }
    context.fillStyle = `rgb(${context.getImageData(0, 0, 1, 1).data.slice(0, 3)})`;
    return String(context.fillStyle);
  };
  const { prices, onPrices, ...colors } = THEMES.light;
  return {
    ...(Object.fromEntries(Object.keys(colors).map(name => [name, read(name)])) as unknown as Theme),
    prices: prices.map((_, rank) => read(`price-${rank}`)),
    onPrices: onPrices.map((_, rank) => read(`on-price-${rank}`)),
  };
}
