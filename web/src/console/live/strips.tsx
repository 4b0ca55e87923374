// Charts on one axis of time, one below the other: the number stands left, its history right.

import "./strips.css";
import type { JSX } from "preact";
import { useMemo, useRef } from "preact/hooks";
import { count } from "../text/format";
import { text as words } from "./words";

/** So much of the past is shown: less of it while there is less. */
const SPAN_MS = { min: 30_000, max: 120_000 };
/** Of the charts' coordinates. */
const SIZE = 100;

export interface Strip {
  name: string;
  /** The first is the number, and the others are drawn quieter. */
  values: (number | null)[];
  text: string;
  unit?: string;
  isFilled?: boolean;
  /** Steps by ratio, for times between a tenth of a millisecond and ten seconds. */
  isRatio?: boolean;
  /** Its values are still recorded. */
  isHidden?: boolean;
}

export const toCountStrip = (name: string, value: number, unit?: string): Strip => ({
  name,
  values: [value],
  text: count(value),
  unit,
  isFilled: true,
});

interface Props {
  /** The present values. */
  strips: Strip[];
  /** When they were read, as a query's `dataUpdatedAt`. Each new time adds a point. */
  at: number;
  /** Dotted lines, such as the opening of a sale phase. */
  marks?: { at: number; name: string }[];
}

interface Point {
  at: number;
  values: Map<string, Strip["values"]>;
}

function drawLines(
  { name, values, isFilled, isRatio }: Strip,
  points: Point[],
  toX: (at: number) => number,
): JSX.Element[] {
  const most = Math.max(1, ...points.map(point => point.values.get(name)?.[0] ?? 0));
  const toShare = (value: number): number => (isRatio ? Math.log10(Math.max(0.1, value) / 0.1) / 5 : value / most);
  return values.flatMap((_, part) => {
    const line = points.flatMap(point => {
      const value = point.values.get(name)?.[part] ?? null;
      return value === null ? [] : [[toX(point.at), SIZE - 3 - Math.min(1, toShare(value)) * (SIZE - 8)]];
    });
    if (!line.length) return [];
    const area = [[line[0][0], SIZE], ...line, [line[line.length - 1][0], SIZE]];
    return (
      <g key={part} class={part ? "quiet" : undefined}>
        {isFilled && <polygon points={area.join(" ")} />}
        <polyline points={line.join(" ")} />
      </g>
    );
  });
}

export function Strips({ strips, at, marks = [] }: Props): JSX.Element {
  const past = useRef<Point[]>([]);
  const points = useMemo(() => {
    const point = { at, values: new Map(strips.map(({ name, values }) => [name, values])) };
    past.current = [...past.current.filter(each => each.at > at - SPAN_MS.max), point];
    return past.current;
  }, [at]);
  const spanMs = Math.max(SPAN_MS.min, at - points[0].at);
  const toX = (time: number): number => SIZE * (1 - (at - time) / spanMs);
  const shown = marks.map(mark => ({ ...mark, x: toX(mark.at) })).filter(({ x }) => x > 0 && x < SIZE);
  return (
    <div class="strips">
      {strips
        .filter(strip => !strip.isHidden)
        .map(strip => (
          <div class="strip" key={strip.name}>
            <dl>
              <dt>{strip.name}</dt>
              <dd>
                {strip.text} <small>{strip.unit}</small>
              </dd>
            </dl>
            <svg viewBox={`0 0 ${SIZE} ${SIZE}`} preserveAspectRatio="none" aria-hidden="true">
              {shown.map(({ x }) => (
                <line key={x} x1={x} x2={x} y2={SIZE} />
              ))}
              {drawLines(strip, points, toX)}
            </svg>
          </div>
        ))}
      <div class="axis" aria-hidden="true">
        <span>{words.secondsAgo(Math.round(spanMs / 1000))}</span>
        {shown.map(
          ({ name, x }) =>
            x > 25 &&
            x < 80 && (
              <b key={x} style={{ left: `${x}%` }}>
                {name}
              </b>
            ),
        )}
        <span>{words.now}</span>
      </div>
    </div>
  );
}
