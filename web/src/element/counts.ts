// What the element says of the seats that are left: their number, when more go on sale, or nothing while many are free.

import { isStanding } from "../hall/standing";
import { nameRelease, type PanelState } from "./describe";

const isCounted = ({ countsFew }: PanelState, free: number, total: number): boolean =>
  !countsFew || free <= Math.max(10, total / 10);

export function nameAllLeft(state: PanelState): string {
  const { sale: { hall, prices }, words } = state;
  const free = prices.reduce((sum, price) => sum + price.free, 0);
  const name = hall.standing.length ? words.placesLeftOf : words.leftOf;
  if (!free) return nameRelease(state, () => true) || name(0, hall.count);
  return isCounted(state, free, hall.count) ? name(free, hall.count) : "";
}

/** `free` and `total` count the seats that `isPart` accepts. */
export function nameLeft(state: PanelState, free: number, total: number, isPart: (seat: number) => boolean): string {
  if (!free) return nameRelease(state, isPart) || state.words.left(0);
  return isCounted(state, free, total) ? state.words.left(free) : "";
}

export function nameLeftInBlock(state: PanelState, block: number): string {
  const { sale: { hall, freeOfBlock }, buyer, words } = state;
  const { first, end } = hall.blocks[block];
  const free = freeOfBlock[block];
  const isInBlock = (seat: number) => hall.block[seat] === block;
  if (!isStanding(hall, first)) return nameLeft(state, free, end - first, isInBlock);
  if (free) return isCounted(state, free, end - first) ? words.placesLeft(free) : "";
  // While picking, the places of another price count as blocked, so an area without free places need not be sold out.
  return nameRelease(state, isInBlock) || (buyer?.isPicking ? "" : words.placesLeft(0));
}
