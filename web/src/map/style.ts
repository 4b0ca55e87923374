// How seats look. Lengths are parts of the distance of two neighbours, so that a seat looks the same at every scale.

export interface SeatStyle {
  /** Its colour: see `packColor`. */
  pixel: number;
  /** Half of its side. */
  half: number;
  /** 0 for a square, 1 for a circle. */
  round: number;
  /** Width of the line, for a seat that is empty; 0 for a filled one. */
  line: number;
  /** Colour of the number in it; none for no number. */
  ink?: string;
  /** From afar, where a seat is a few pixels: how much it covers, 0 to 255, and half of its width. */
  far: { cover: number; half: number };
}

export const filled = (color: string, ink?: string): SeatStyle => ({
  pixel: packColor(color), half: 0.4, round: 0.44, line: 0, ...(ink && { ink }), far: { cover: 255, half: 0.42 },
});

export const hollow = (color: string): SeatStyle => ({
  pixel: packColor(color), half: 0.37, round: 0.44, line: 0.065, far: { cover: 90, half: 0.36 },
});

export const dot = (color: string): SeatStyle => ({
  pixel: packColor(color), half: 0.14, round: 1, line: 0, far: { cover: 110, half: 0.22 },
});

/** How a standing area looks. */
export interface StandingStyle {
  fill: string;
  edge: string;
  /** The lines under its name, the most important first. */
  facts: string[];
}

/** The colours around the seats. */
export interface Skin {
  ground: string;
  /** Under the seats of a block. */
  plate: string;
  ink: string;
  muted: string;
  stage: string;
  stageInk: string;
  font: string;
  /** The label under the name of a block, such as "313 left". Without it a block shows only its name. */
  formatSeatsLeft?: (count: number) => string;
  /** Called with the index of a block each time its standing area is painted. */
  styleStanding?: (block: number) => StandingStyle;
  /** The styles that `looks` of a map refers to. */
  seats: SeatStyle[];
}

/** `#rrggbb` as canvas pixels want it: little-endian, without alpha. */
export function packColor(hex: string): number {
  const value = parseInt(hex.slice(1), 16);
  return ((value & 0xff) << 16) | (value & 0xff00) | (value >> 16);
}
