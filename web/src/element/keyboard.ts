// The map by keyboard: arrows go from block to block, or from seat to seat; Enter opens a block and chooses a seat.

import type { Hall } from "../hall/types";
import { nextBlock, nextSeat, type Direction } from "../hall/neighbours";
import type { SeatMap } from "../map/seat-map";
import type { Spot } from "./marks";

const ARROWS: Record<string, Direction> = { ArrowLeft: [-1, 0], ArrowRight: [1, 0], ArrowUp: [0, -1], ArrowDown: [0, 1] };
const ZOOM = 1.5;

export interface Keyboard {
  hall: Hall;
  map: SeatMap;
  /** What was reached before. */
  at: Spot;
  /** The block that is open. */
  openBlock: number;
  reach(to: Spot): void;
  open(block: number): void;
  press(seat: number): void;
}

/** Does what a key means. Returns false if it means nothing here. */
export function pressKey(key: string, { hall, map, at, openBlock, reach, open, press }: Keyboard): boolean {
  const direction = ARROWS[key];
  if (direction && map.showsBlocks) {
    reach({ seat: -1, block: at.block < 0 ? openBlock : nextBlock(hall, at.block, direction) });
  } else if (direction) {
    const seat = at.seat < 0 ? hall.blocks[openBlock].first : nextSeat(hall, at.seat, direction);
    map.showSeat(seat);
    reach({ seat, block: hall.block[seat] });
  } else if ((key === "Enter" || key === " ") && hall.blocks[at.block]?.corners) {
    press(hall.blocks[at.block].first);
  } else if ((key === "Enter" || key === " ") && map.showsBlocks && at.block >= 0) {
    open(at.block);
    reach({ seat: hall.blocks[at.block].first, block: at.block });
  } else if ((key === "Enter" || key === " ") && at.seat >= 0) press(at.seat);
  else if (key === "Escape" || key === "0") {
    map.showHall();
    reach({ seat: -1, block: Math.max(0, at.block) });
  } else if (key === "+") map.zoomBy(ZOOM);
  else if (key === "-") map.zoomBy(1 / ZOOM);
  else return false;
  return true;
}
