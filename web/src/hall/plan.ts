// Reads a seating plan, the file that a venue is imported from. Seats are numbered in its order, as by the server.

import { buildArea } from "./area";
import { buildHall } from "./hall";
import type { Area, Hall, RowPlaces } from "./types";

interface Point {
  x: number;
  y: number;
}

interface PlanArea {
  position?: Point;
  /** In degrees, clockwise around its position. */
  rotation?: number;
  rectangle?: { width: number; height: number };
  polygon?: { points: Point[] };
  circle?: { radius: number };
  ellipse?: { radius: Point };
  text?: { text: string; size?: number; position?: Point };
}

export interface SeatingPlan {
  categories: { name: string }[];
  zones: {
    name: string;
    position: Point;
    areas?: PlanArea[];
    rows: { row_number: string; position?: Point; seats: { seat_number: string; position: Point; category: string }[] }[];
  }[];
}

export function readPlan(plan: SeatingPlan): Hall {
  const categories = plan.categories.map(category => category.name);
  const rows: RowPlaces[] = [];
  const areas: Area[] = [];
  for (const zone of plan.zones) {
    for (const area of zone.areas ?? []) areas.push(...readArea(area, add(zone.position, area.position)));
    for (const row of zone.rows) {
      const { x, y } = add(zone.position, row.position);
      rows.push({
        zone: zone.name, row: row.row_number,
        seats: row.seats.map(seat => seat.seat_number), categories: row.seats.map(seat => categories.indexOf(seat.category)),
        x: row.seats.map(seat => x + seat.position.x), y: row.seats.map(seat => y + seat.position.y),
      });
    }
  }
  return buildHall(rows, categories, areas);
}

const add = (a: Point, b: Point = { x: 0, y: 0 }): Point => ({ x: a.x + b.x, y: a.y + b.y });

/** A circle is drawn with so many corners, as by the server. */
const ROUND_CORNERS = 48;
/** The size of a text that has none, as in pretix. */
const TEXT_SIZE = 16;

/** The corners of an area that is not turned; none for a shape that is only text. */
function listCorners({ polygon, rectangle, circle, ellipse }: PlanArea): Point[] | undefined {
  if (polygon) return polygon.points;
  if (rectangle) {
    const { width, height } = rectangle;
    return [{ x: 0, y: 0 }, { x: width, y: 0 }, { x: width, y: height }, { x: 0, y: height }];
  }
  const radius = circle ? { x: circle.radius, y: circle.radius } : ellipse?.radius;
  return radius && Array.from({ length: ROUND_CORNERS }, (_, index) => {
    const angle = (index / ROUND_CORNERS) * 2 * Math.PI;
    return { x: radius.x * Math.cos(angle), y: radius.y * Math.sin(angle) };
  });
}

function readArea(area: PlanArea, at: Point): Area[] {
  const angle = ((area.rotation ?? 0) * Math.PI) / 180;
  const [cos, sin] = [Math.cos(angle), Math.sin(angle)];
  const place = ({ x, y }: Point): [number, number] => [at.x + x * cos - y * sin, at.y + x * sin + y * cos];
  const corners = listCorners(area)?.map(place) ?? [];
  const { text } = area;
  const [x, y] = place(text?.position ?? { x: 0, y: 0 });
  return buildArea(corners, text && (text.position || !corners.length) ? { text: text.text, size: text.size ?? TEXT_SIZE, x, y } : undefined);
}
