// The sale over time: what is held, being paid and sold, one above the other.

import { SeatState } from "../seat-state";
import type { Theme } from "../tokens";

/** The length of the track at the beginning. A longer sale stretches it. */
const LENGTH_MS = 30_000;
const POINT_MS = 100;
const LABELS = 6;

export class Track {
  private readonly canvas: HTMLCanvasElement;
  private readonly times: Element;
  /** Shares of all seats, each with those before it: sold, being paid, held. */
  private points: { atMs: number; levels: number[] }[] = [];

  constructor(host: Element, private readonly theme: () => Theme) {
    this.canvas = host.querySelector("canvas")!;
    this.times = host.querySelector("ol")!;
    new ResizeObserver(() => this.draw()).observe(host);
  }

  /** A sale that is over fills the whole length. */
  isOver = false;

  clear() {
    this.points = [];
    this.isOver = false;
  }

  add(atMs: number, counts: number[], seats: number) {
    const last = this.points.at(-1);
    if (last && atMs < last.atMs + POINT_MS) return;
    const sold = counts[SeatState.SOLD] / seats;
    const paying = sold + counts[SeatState.PAYING] / seats;
    this.points.push({ atMs, levels: [sold, paying, paying + counts[SeatState.HELD] / seats] });
    this.draw();
  }

  draw() {
    const { canvas, isOver, points, theme } = this;
    const density = devicePixelRatio || 1;
    const { clientWidth: width, clientHeight: height } = canvas;
    canvas.width = width * density;
    canvas.height = height * density;
    const context = canvas.getContext("2d")!;
    context.scale(density, density);
    const { soft, held, paying, sold, ink } = theme();
    context.fillStyle = soft;
    context.fillRect(0, 0, width, height);
    const now = points.at(-1)?.atMs ?? 0;
    const length = isOver ? now : Math.max(LENGTH_MS, now);
    [held, paying, sold].forEach((color, index) => {
      context.fillStyle = color;
      context.beginPath();
      context.moveTo(0, height);
      for (const { atMs, levels } of points) context.lineTo((atMs / length) * width, height * (1 - levels[2 - index]));
      context.lineTo((now / length) * width, height);
      context.fill();
    });
    context.fillStyle = ink;
    if (!isOver) context.fillRect(Math.min(width - 2, (now / length) * width), 0, 2, height);
    this.label(length);
  }

  private label(lengthMs: number) {
    const step = [5, 10, 20, 30, 60].find(seconds => lengthMs / 1000 / seconds <= LABELS) ?? 120;
    const seconds = Array.from({ length: Math.ceil(lengthMs / 1000 / step) - 1 }, (_, index) => (index + 1) * step);
    const text = seconds.join();
    if (this.times.getAttribute("data-times") !== `${text} ${lengthMs}`) {
      this.times.setAttribute("data-times", `${text} ${lengthMs}`);
      this.times.replaceChildren(...seconds.map(at => {
        const label = document.createElement("li");
        label.textContent = `${at} s`;
        label.style.left = `${(at * 100_000) / lengthMs}%`;
        return label;
      }));
    }
  }
}
