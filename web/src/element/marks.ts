// What is drawn over the seats: those that are the buyer's business, the pointer's ring and the keyboard's.

import type { SeatMap } from "../map/seat-map";
import type { Pen } from "../map/sheet";
import { traceStanding } from "../map/standing";
import type { Theme } from "../tokens";
import { FONT } from "../tokens";
import type { Buyer } from "./buyer";
import { surroundBlock } from "../hall/geometry";
import { isStanding } from "../hall/standing";
import type { Block, Hall } from "../hall/types";

/** A seat or a block; -1 for none. */
export interface Spot {
  seat: number;
  block: number;
}

export interface Marks {
  hall: Hall;
  theme: Theme;
  buyer: Buyer | null;
  /** What is under the pointer. */
  pointed: Spot;
  /** What the keyboard has reached, while the map has the focus. */
  reached: Spot;
}

/** The buyer's seats are never smaller, so that they are seen in the whole hall. */
const SIDE_PX_MIN = 9;
/** A seat that was lost is crossed out for so long. */
const CROSS_MS = 4_000;
/** An offer pulses in this time. */
const PULSE_MS = 1_600;

type Paint = { fill: string; line?: string; ink: string; text: string; size?: number; ring?: string };

const paintMine = (theme: Theme): Paint => ({ fill: theme.ink, ink: theme.onink, text: "✓" });

/** Draws only a selection, for a page without a buyer. */
export const drawChosen = (pen: Pen, map: SeatMap, hall: Hall, theme: Theme, seats: Iterable<number>): void => drawSeats(pen, map, hall, seats, paintMine(theme), theme.soft);

function drawSeats(pen: Pen, map: SeatMap, hall: Hall, seats: Iterable<number>, paint: Paint, gap: string) {
  for (const seat of seats) {
    if (isStanding(hall, seat)) outline(pen(), map, hall.blocks[hall.block[seat]], paint.ring ?? paint.line ?? paint.fill, paint.ring ? 8 : 2.5);
    else drawSeat(pen(), map, hall, seat, hall.pitch * map.view.scale, paint, gap);
  }
}

/** Draws the marks. Returns whether one of them moves. */
export function drawMarks(pen: Pen, map: SeatMap, marks: Marks, now: number): boolean {
  const { buyer, hall, theme } = marks;
  const unit = hall.pitch * map.view.scale;
  const draw = (seats: Iterable<number>, paint: Paint) => drawSeats(pen, map, hall, seats, paint, theme.soft);
  const mine = paintMine(theme);
  let isMoving = false;
  if (buyer) {
    for (const [seat, position] of buyer.waiting) draw([seat], { fill: theme.panel, line: theme.ink, ink: theme.ink, text: `#${position}` });
    draw(buyer.bought, mine);
    draw(buyer.chosen, mine);
    // The rings first, so that those of neighbours join.
    for (const paint of [{ ...mine, ring: theme.amber }, mine]) draw(buyer.hold?.seats ?? [], paint);
    if (buyer.notice?.kind === "lost" && performance.now() < buyer.notice.at + CROSS_MS) draw(buyer.notice.seats, { fill: theme.panel, line: theme.danger, ink: theme.danger, text: "×" });
    for (const { seats } of buyer.offers) {
      const isStill = matchMedia("(prefers-reduced-motion: reduce)").matches;
      isMoving = !isStill;
      pen().globalAlpha = isStill ? 1 : 0.65 + 0.35 * Math.cos((now / PULSE_MS) * 2 * Math.PI);
      draw(seats, { fill: theme.amber, ink: "#17161d", text: "", size: 1.24, ring: theme.amber });
      pen().globalAlpha = 1;
      for (const seat of seats) draw([seat], { fill: theme.amber, ink: "#17161d", text: hall.number[seat], size: 1.24 });
    }
  }
  drawRing(pen, map, marks, marks.pointed, unit, 2);
  drawRing(pen, map, marks, marks.reached, unit, 3.5);
  return isMoving;
}

/** A standing place has no position, so its whole area is marked. */
function outline(context: CanvasRenderingContext2D, { view: { scale, x, y } }: SeatMap, area: Block, color: string, width: number) {
  traceStanding(context, area, scale, x * scale, y * scale);
  context.strokeStyle = color;
  context.lineWidth = width;
  context.stroke();
}

function place(context: CanvasRenderingContext2D, map: SeatMap, hall: Hall, seat: number) {
  const [x, y] = map.locate(seat);
  context.translate(x, y);
  context.rotate(Math.atan2(hall.sin[seat], hall.cos[seat]));
}

function square(context: CanvasRenderingContext2D, side: number) {
  context.beginPath();
  context.roundRect(-side / 2, -side / 2, side, side, side * 0.22);
}

function drawSeat(context: CanvasRenderingContext2D, map: SeatMap, hall: Hall, seat: number, unit: number, paint: Paint, gap: string) {
  const side = Math.max(SIDE_PX_MIN, unit * 0.8 * (paint.size ?? 1.1));
  context.save();
  place(context, map, hall, seat);
  if (paint.ring) {
    square(context, side * 1.36);
    context.fillStyle = paint.ring;
    context.fill();
  }
  square(context, side * 1.14);
  context.fillStyle = gap;
  context.fill();
  square(context, side);
  context.fillStyle = paint.fill;
  context.fill();
  if (paint.line) {
    context.strokeStyle = paint.line;
    context.lineWidth = Math.max(1, unit * 0.06);
    context.stroke();
  }
  // Text stands upright in the seat, wherever its row turns.
  context.rotate(-Math.atan2(hall.sin[seat], hall.cos[seat]));
  context.fillStyle = paint.ink;
  context.font = `700 ${side * 0.6}px ${FONT}`;
  context.textAlign = "center";
  context.textBaseline = "middle";
  if (side > 12) context.fillText(paint.text, 0, side * 0.04, side * 0.9);
  context.restore();
}

function drawRing(pen: Pen, map: SeatMap, { hall, theme }: Marks, { seat, block }: Spot, unit: number, width: number) {
  if (hall.blocks[block]?.corners) return outline(pen(), map, hall.blocks[block], theme.ink, width);
  if ((map.showsBlocks ? block : seat) < 0) return;
  const context = pen();
  context.strokeStyle = theme.ink;
  context.lineWidth = width;
  context.save();
  if (!map.showsBlocks) {
    place(context, map, hall, seat);
    square(context, unit * 1.06);
    context.stroke();
  } else {
    const { scale, x, y } = map.view;
    context.lineJoin = "round";
    context.beginPath();
    for (const [cornerX, cornerY] of surroundBlock(hall, hall.blocks[block])) context.lineTo((cornerX - x) * scale, (cornerY - y) * scale);
    context.closePath();
    context.stroke();
  }
  context.restore();
}
