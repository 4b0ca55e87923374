// Which tiles make the picture. Tiles are painted for one scale, so there are layers of several:
//
//   whole   the whole hall, under everything: there is always something to see
//   exact   at the very scale of the view: for a picture that rests or is dragged
//   steps   one for each doubling of the scale: for a picture that is being zoomed; dropped once it rests
//
// A layer is an element, with a canvas for each tile. The browser moves and enlarges it beside the page's thread, which only paints new tiles.

import type { Hall } from "../hall/hall";
import type { Painter } from "./painter";
import type { Holes } from "./raster";
import { STEP_PX, Tile } from "./tile";
import type { Size, View } from "./view";

/** A layer with more tiles forgets those that are out of sight. */
const TILES_MAX = 48;
/** A drag finds the tiles painted that it reaches within so many frames. */
const FRAMES_AHEAD = 6;
/** What a seat and its line reach from its middle, in parts of the distance of neighbours. */
const SEAT_REACH = 0.62;

/** In place of a height among the layers, for one that is not shown. */
const HIDDEN = -1;

/** Tiles that are in no layer now. */
type Pool = Tile[];

export class Layer {
  readonly element = document.createElement("div");
  private readonly tiles = new Map<number, Tile>();
  private height = HIDDEN;

  /** `scale` is device pixels for each unit of the plan. */
  constructor(readonly scale: number, private readonly holes: Holes, private readonly hall: Hall, private readonly pool: Pool) {
    this.element.style.cssText = "display:none;position:absolute;left:0;top:0;transform-origin:0 0;will-change:transform";
  }

  /** Calls `take` with the place of each tile of a view, and `ring` more on each side, until it returns false. */
  private visit(view: View, size: Size, ring: number, take: (column: number, line: number) => boolean | void): boolean {
    const [left, top, right, bottom] = this.hall.box;
    const index = (at: number) => Math.floor((at * this.scale) / STEP_PX);
    const lastColumn = index(Math.min(view.x + size.width / view.scale, right)) + ring;
    const lastLine = index(Math.min(view.y + size.height / view.scale, bottom)) + ring;
    for (let line = index(Math.max(view.y, top)) - ring; line <= lastLine; line++) {
      for (let column = index(Math.max(view.x, left)) - ring; column <= lastColumn; column++) {
        if (take(column, line) === false) return false;
      }
    }
    return true;
  }

  private tile(column: number, line: number): Tile {
    const key = keyOf(column, line);
    let tile = this.tiles.get(key);
    if (!tile) this.tiles.set(key, (tile = (this.pool.pop() ?? new Tile()).reset(column, line)));
    return tile;
  }

  /** Paints until a time: what is missing, from the middle outwards, then what is out of date, the oldest first. Returns whether all is done. */
  paint(painter: Painter, view: View, size: Size, density: number, until: number, isMoving = false, ring = 0): boolean {
    const todo: Tile[] = [];
    this.visit(view, size, ring, (column, line) => {
      const tile = this.tile(column, line);
      if (tile.needsPaint(isMoving)) todo.push(tile);
    });
    const middle = (at: number, length: number) => ((at + length / 2 / view.scale) * this.scale) / STEP_PX - 0.5;
    const x = middle(view.x, size.width);
    const y = middle(view.y, size.height);
    const away = (tile: Tile) => (tile.column - x) ** 2 + (tile.line - y) ** 2;
    todo.sort((a, b) => a.paintedAt - b.paintedAt || away(a) - away(b));
    const start = performance.now();
    for (const [done, tile] of todo.entries()) {
      // At least one, or a slow machine would never get on. Further ones only if they will be finished in time.
      const now = performance.now();
      if (done > 0 && now + (now - start) / done > until) return false;
      if (!tile.isPainted) this.element.append(tile.canvas);
      tile.show(painter.paint(tile.column * STEP_PX, tile.line * STEP_PX, this.scale, this.holes, density));
    }
    return true;
  }

  covers(view: View, size: Size): boolean {
    return this.visit(view, size, 0, (column, line) => this.tiles.get(keyOf(column, line))?.isPainted ?? false);
  }

  /** Shows it as a view has it, at a height among the layers. */
  show(view: View, density: number, height: number) {
    const wanted = view.scale * density;
    const ratio = isSameScale(wanted, this.scale) ? 1 : wanted / this.scale;
    // Whole pixels, or the picture would be blurred.
    const [left, top] = [view.x, view.y].map(at => -Math.round(at * wanted) / density);
    this.element.style.transform = `translate(${left}px,${top}px) scale(${ratio / density})`;
    this.setHeight(height);
  }

  hide() {
    this.setHeight(HIDDEN);
  }

  private setHeight(height: number) {
    if (height !== this.height) Object.assign(this.element.style, { display: height === HIDDEN ? "none" : "", zIndex: height });
    this.height = height;
  }

  /** Marks seats as out of date, and the counts of their blocks. */
  markStale(seats: Iterable<number>) {
    const { hall, holes, scale } = this;
    const reach = hall.pitch * scale * SEAT_REACH + 1;
    let block = -1;
    for (const seat of seats) {
      const x = hall.x[seat] * scale;
      const y = hall.y[seat] * scale;
      this.markRect(x - reach, y - reach, x + reach, y + reach);
      if (!holes || block === hall.block[seat]) continue;
      block = hall.block[seat];
      if (holes[block * 4] < holes[block * 4 + 2]) this.markRect(holes[block * 4], holes[block * 4 + 1], holes[block * 4 + 2], holes[block * 4 + 3]);
    }
  }

  private markRect(x0: number, y0: number, x1: number, y1: number) {
    for (let column = Math.floor((x0 - 1) / STEP_PX); column <= Math.floor(x1 / STEP_PX); column++) {
      for (let line = Math.floor((y0 - 1) / STEP_PX); line <= Math.floor(y1 / STEP_PX); line++) {
        const tile = this.tiles.get(keyOf(column, line));
        if (tile) tile.isStale = true;
      }
    }
  }

  markAllStale() {
    for (const tile of this.tiles.values()) tile.isStale = true;
  }

  /** Forgets tiles that are out of sight. */
  trim(view: View, size: Size) {
    if (this.tiles.size <= TILES_MAX) return;
    const kept = new Set<number>();
    this.visit(view, size, 1, (column, line) => void kept.add(keyOf(column, line)));
    for (const [key, tile] of this.tiles) {
      if (kept.has(key)) continue;
      this.tiles.delete(key);
      tile.canvas.remove();
      this.pool.push(tile);
    }
  }

  /** Gives its tiles to other layers. */
  close() {
    this.pool.push(...this.tiles.values());
    this.tiles.clear();
    this.element.replaceChildren();
    this.element.remove();
  }
}

/** A number for each place; no hall has so many lines of tiles. */
const keyOf = (column: number, line: number) => column * 65_536 + line;

const isSameScale = (a: number, b: number) => Math.abs(a / b - 1) < 1e-4;

export class Layers {
  readonly element = document.createElement("div");
  /** How much the coarsest layer is enlarged that was drawn last. A frame rate alone says nothing of the picture. */
  enlargement = 1;
  /** The view of the last frame. */
  private before?: View;
  private exact: Layer | null = null;
  /** The next `exact`, until it covers the view. */
  private next: Layer | null = null;
  private steps = new Map<number, Layer>();
  private readonly whole: Layer;
  private readonly pool: Pool = [];

  /** `home` is the scale at which the whole hall fits, in CSS pixels. */
  constructor(private readonly hall: Hall, private readonly painter: Painter, home: number, private readonly density: number) {
    this.element.style.isolation = "isolate";
    this.whole = this.create(home * density);
  }

  private create(scale: number): Layer {
    const holes = this.painter.names?.holes(scale / this.density, this.density) ?? null;
    const layer = new Layer(scale, holes, this.hall, this.pool);
    this.element.append(layer.element);
    return layer;
  }

  private get all(): Layer[] {
    return [this.whole, this.exact, this.next, ...this.steps.values()].filter(layer => layer !== null);
  }

  markStale(seats: Iterable<number> | null) {
    for (const layer of this.all) {
      if (seats) layer.markStale(seats);
      else layer.markAllStale();
    }
  }

  /** Paints for as long as there is time, and shows the view. Returns whether all is as it should be. */
  draw(view: View, size: Size, isMoving: boolean, until: number): boolean {
    const paint = (layer: Layer, end = until) => layer.paint(this.painter, view, size, this.density, end, isMoving);
    const wanted = view.scale * this.density;
    let isDone = !isMoving;
    // The first picture is the whole hall, at once.
    if (!this.whole.covers(view, size)) paint(this.whole, Infinity);

    let stack: Layer[];
    if (isSameScale(wanted, this.whole.scale)) stack = [this.whole];
    else if (this.exact && isSameScale(wanted, this.exact.scale)) stack = [this.whole, this.exact];
    else {
      if (!isMoving) {
        if (!this.next || !isSameScale(wanted, this.next.scale)) {
          this.next?.close();
          this.next = this.create(wanted);
        }
        // It is enough that it covers the view: in a sale, a slow machine may never have all of it up to date.
        isDone = paint(this.next) || this.next.covers(view, size);
        if (isDone) {
          this.exact?.close();
          [this.exact, this.next] = [this.next, null];
        }
      }
      const step = Math.max(0, Math.round(Math.log2(wanted / this.whole.scale)));
      // All coarser steps lie under it, since a quick zoom leaves several unfinished.
      const below = [...this.steps].filter(([each]) => each < step).map(([, layer]) => layer);
      if (this.exact) below.unshift(this.exact);
      stack = [this.whole, ...below.sort((a, b) => a.scale - b.scale), isDone && this.exact ? this.exact : this.step(step)];
    }
    const top = stack[stack.length - 1];
    const wasCovered = top.covers(view, size);
    const isPainted = paint(top);
    isDone &&= isPainted;
    // One more tile of what a drag shows next: all around a picture that rests, ahead of one that moves.
    if (wasCovered && isPainted && top === this.exact && performance.now() < until) {
      top.paint(this.painter, this.lookAhead(view), size, this.density, 0, isMoving, isMoving ? 0 : 1);
    }
    this.before = view;

    let first = stack.length - 1;
    while (first > 0 && !stack[first].covers(view, size)) first--;
    this.enlargement = wanted / stack[first].scale;
    for (const layer of this.all) {
      const height = stack.lastIndexOf(layer);
      if (height >= first) layer.show(view, this.density, height);
      else layer.hide();
      if (layer !== this.whole) layer.trim(view, size);
    }
    return isDone;
  }

  private lookAhead({ scale, x, y }: View): View {
    const most = STEP_PX / scale / this.density;
    const ahead = (at: number, before = at) => at + Math.max(-most, Math.min(most, (at - before) * FRAMES_AHEAD));
    return { scale, x: ahead(x, this.before?.x), y: ahead(y, this.before?.y) };
  }

  private step(step: number): Layer {
    if (step === 0) return this.whole;
    let layer = this.steps.get(step);
    if (!layer) this.steps.set(step, (layer = this.create(this.whole.scale * 2 ** step)));
    return layer;
  }

  /** Frees what only a moving picture needs. */
  rest() {
    for (const layer of this.steps.values()) layer.close();
    this.steps.clear();
    this.pool.length = 0;
  }
}
