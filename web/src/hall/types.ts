// The types of a hall and of its parts.

/** Left, top, right and bottom. */
export type Box = [number, number, number, number];

export interface Grid {
  /** The seats of the cells that a box touches, a list for each line of cells. */
  find(left: number, top: number, right: number, bottom: number): Uint32Array[];
  /** Calls `take` with each seat of the cells that a box touches. */
  visit(left: number, top: number, right: number, bottom: number, take: (seat: number) => void): void;
}

/** A row as a node describes it, with an item for each of its seats in all lists. */
export interface RowPlaces {
  zone: string;
  row: string;
  /** Their numbers. */
  seats: string[];
  /** Indexes into the categories of the hall. */
  categories: ArrayLike<number>;
  x: ArrayLike<number>;
  y: ArrayLike<number>;
  /** 1 for each wheelchair place. */
  wheelchair?: ArrayLike<number>;
  /** For each companion seat the index of its wheelchair place; -1 for other seats. */
  companionOf?: ArrayLike<number>;
}

/** A standing area as a node describes it. */
export interface StandingPlaces {
  zone: string;
  /** An index into the categories of the hall. */
  category: number;
  capacity: number;
  corners: [number, number][];
}

/** A shape that is drawn beside the seats, such as the stage. */
export interface Area {
  corners: [number, number][];
  box: Box;
  text?: { text: string; size: number; x: number; y: number };
}

/** Neighbouring seats of one row, from `first` until before `end`. */
export interface Row {
  label: string;
  first: number;
  end: number;
}

/** A zone, or a part of it that stands together in the plan. */
export interface Block {
  name: string;
  first: number;
  end: number;
  rows: Row[];
  /** Left, top, right and bottom of its seats. */
  box: Box;
  /** Where its name stands. */
  middle: [number, number];
  /** Distance from row to row. */
  depth: number;
  /** Whether each row stands right behind the one before it. Boxes along a balcony do not. */
  isSolid: boolean;
  /** The shape of a standing area. A block of seats has none. */
  corners?: [number, number][];
}

export interface Hall {
  count: number;
  /** The number of seats. The standing places follow them, up to `count`. */
  seated: number;
  x: Float32Array;
  y: Float32Array;
  /** The direction of each seat's row, as cosine and sine. */
  cos: Float32Array;
  sin: Float32Array;
  /** Index into `categories` of each seat. */
  category: Uint16Array;
  /** Index into `blocks` of each seat. */
  block: Uint16Array;
  row: string[];
  number: string[];
  /** Places for people in wheelchairs. */
  wheelchair: Set<number>;
  /** The wheelchair place of each companion seat. */
  companionOf: Map<number, number>;
  categories: string[];
  blocks: Block[];
  /** The blocks that are standing areas. */
  standing: Block[];
  areas: Area[];
  box: Box;
  /** The usual distance of two neighbours. */
  pitch: number;
  grid: Grid;
}
