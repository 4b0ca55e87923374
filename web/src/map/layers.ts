// Which layers make the picture. Each is painted for one scale:
//
//   whole   a board of the whole hall, under everything: there is always something to see
//   exact   a mosaic at the very scale of the view: for a picture that rests or is dragged
//   steps   a board for each doubling of the scale, painted ahead of a zoom; dropped once it rests

import { Board, Easel } from "./board";
import { isSameScale, TILE_STRIDE_PX, type Budget } from "./layer";
import { Mosaic } from "./mosaic";
import type { Painter } from "./painter";
import { findPivot, zoomAround, type Size, type View } from "./view";

/** A drag finds the tiles painted that it reaches within so many frames. */
const FRAMES_AHEAD = 7;
/** Two fingers that drag also zoom. The same mosaic serves them until it is enlarged or reduced so many times. */
const DRAGGED_ZOOM_MAX = 1.5;
/** While the picture moves, changes of seats wait so long. */
const CHANGE_DELAY_MS = 1_000;
/** A step with more pixels would be finished when the zoom has passed it. */
const STEP_PIXELS_MAX = 2_000_000;

type AnyLayer = Board | Mosaic;

interface Zoom {
  /** The pixel that stays where it is. */
  pivot: [number, number];
  /** 1 towards the seats, -1 away from them. */
  direction: number;
  since: number;
}

export class Layers {
  readonly element = document.createElement("div");
  /** How much the coarsest layer is enlarged that was drawn last. A frame rate alone says nothing of the picture. */
  enlargement = 1;
  /** The view of the last frame. */
  private before: View;
  private zoom: Zoom | null = null;
  private readonly whole: Board;
  private exact: Mosaic | null = null;
  /** The `exact` of an earlier scale, until the new one covers the view. */
  private former: Mosaic | null = null;
  /** By how often the scale of the whole hall is doubled. */
  private readonly steps = new Map<number, Board>();
  private readonly easels: Easel[] = [];
  /** The step that is being painted, out of sight. */
  private draft: { step: number; board: Board } | null = null;

  /** Paints the whole hall at once. `home` is the view that shows it. `onLoss` is told when the browser has thrown all pixels away. */
  constructor(private readonly painter: Painter, home: View, private readonly size: Size, readonly density: number, onLoss: () => void) {
    this.before = home;
    this.whole = new Board(painter, home, size, density);
    this.whole.canvas.addEventListener("contextrestored", onLoss);
    this.whole.paint(home, size, { until: Infinity, ageMs: 0 });
  }

  private get all(): AnyLayer[] {
    return [this.whole, ...this.steps.values(), this.former, this.exact].filter(layer => layer !== null);
  }

  markStale(seats: Iterable<number> | null) {
    for (const layer of [...this.all, this.draft?.board]) {
      if (seats) layer?.markStale(seats);
      else layer?.markAllStale();
    }
  }

  /** Paints for as long as there is time, and shows the view. Returns whether all is as it should be. */
  draw(view: View, isMoving: boolean, until: number): boolean {
    const { before, size } = this;
    const now = performance.now();
    // Between two notches of a wheel the view stands still, and is being zoomed all the same.
    if (!isMoving || view.scale !== before.scale || Math.hypot(view.x - before.x, view.y - before.y) * view.scale > 0.01) {
      const pivot = isMoving ? findPivot(before, view, size) : null;
      this.zoom = pivot && { pivot, direction: Math.sign(view.scale - before.scale), since: this.zoom?.since ?? now };
    }
    const isWhole = isSameScale(view.scale, this.whole.scale);
    // Mosaics that are not kept up to date must not be seen again.
    if (isWhole || (this.zoom && now - this.zoom.since > CHANGE_DELAY_MS)) this.exact = this.former = null;

    let isDone = false;
    const budget = { until, ageMs: isMoving ? CHANGE_DELAY_MS : 0 };
    if (isWhole) isDone = this.whole.paint(view, size, budget);
    else if (this.zoom) this.paintSteps(view, this.zoom, budget);
    else isDone = this.paintExact(view, isMoving, budget);
    this.before = view;

    const stack = this.stackLayers(view);
    this.enlargement = view.scale / stack[0].scale;
    this.showStack(stack, view);
    return isDone && !isMoving;
  }

  private paintExact(view: View, isMoving: boolean, budget: Budget): boolean {
    const { size } = this;
    const fits = ({ scale }: Mosaic) => (isMoving ? Math.max(scale / view.scale, view.scale / scale) < DRAGGED_ZOOM_MAX : isSameScale(scale, view.scale));
    if (!this.exact || !fits(this.exact)) {
      [this.former, this.exact] = [this.exact, new Mosaic(this.painter, view.scale, this.density)];
    }
    const { exact } = this;
    const wasCovered = exact.covers(view, size);
    const ahead = this.lookAhead(view, isMoving);
    exact.keep(...ahead);
    // Missing tiles come first in a drag: during a sale, stale ones would take all the time of a slow machine.
    const lacksTilesAhead = isMoving && wasCovered && !exact.covers(...ahead);
    const isDone = lacksTilesAhead ? exact.paint(...ahead, { ...budget, ageMs: Infinity }) : exact.paint(view, size, budget);
    if (wasCovered || isDone) this.former = null;
    // Around a picture that rests, for the next drag: one tile in each frame.
    if (!isMoving && wasCovered && isDone && performance.now() < budget.until) exact.paint(...ahead, { ...budget, until: 0 });
    return isDone && exact.covers(...ahead);
  }

  /** The view, and what a drag comes to next. While the picture rests, that may be on any side. */
  private lookAhead({ scale, x, y }: View, isMoving: boolean): [View, Size] {
    const most = TILE_STRIDE_PX / this.density;
    const reach = (moved: number) => (isMoving ? Math.max(0, Math.min(most, moved * scale * FRAMES_AHEAD)) : most / 2);
    const [dx, dy] = [x - this.before.x, y - this.before.y];
    const [left, top, right, bottom] = [-dx, -dy, dx, dy].map(reach);
    return [{ scale, x: x - left / scale, y: y - top / scale }, { width: this.size.width + left + right, height: this.size.height + top + bottom }];
  }

  /** Paints the step of the view, or else the one that the zoom comes to next, or else what has changed in the picture. */
  private paintSteps(view: View, { pivot, direction }: Zoom, budget: Budget) {
    const { size, steps, whole } = this;
    const current = Math.floor(Math.log2(view.scale / whole.scale));
    const foresee = (step: number) => zoomAround(view, whole.scale * 2 ** step, ...pivot);
    const wanted = [current, current + direction].filter(step => step > 0);
    // A draft is finished also if the zoom turns, as a pinch does all the time.
    if (!this.draft || Math.abs(this.draft.step - current) > 1) {
      this.draft?.board.close();
      const step = wanted.find(each => !steps.get(each)?.covers(each === current ? view : foresee(each), size));
      const density = Math.min(this.density, Math.sqrt(STEP_PIXELS_MAX / size.width / size.height));
      this.draft = step ? { step, board: new Board(this.painter, foresee(step), size, density) } : null;
    }
    if (!this.draft) this.stackLayers(view)[0].paint(view, size, budget);
    // Changes wait, or a slow machine would never finish it during a sale.
    else if (this.draft.board.paint(view, size, { ...budget, ageMs: Infinity })) {
      steps.get(this.draft.step)?.close();
      steps.set(this.draft.step, this.draft.board);
      this.draft = null;
    }
  }

  /** What is shown, from the bottom: the best layer that covers the view, and better ones that cover a part of it. */
  private stackLayers(view: View): AnyLayer[] {
    // The layer that is kept up to date lies over all others.
    const rank = (layer: AnyLayer) => (!this.zoom && layer === (this.exact ?? this.whole) ? Infinity : layer.scale);
    const usable = this.all.filter(layer => layer === this.whole || layer.scale < view.scale * 2).sort((a, b) => rank(a) - rank(b));
    const [base, ...better] = usable.slice(usable.findLastIndex(layer => layer === this.whole || layer.covers(view, this.size)));
    // Without a graphics card, a board over another one takes long to draw. It is worth that only over a coarse one.
    return [base, ...better.filter(layer => layer instanceof Mosaic || base.scale * 2 < view.scale)];
  }

  private showStack(stack: AnyLayer[], view: View) {
    let boards = 0;
    const elements = stack.map(layer => (layer instanceof Board ? (this.easels[boards++] ??= new Easel()).show(layer) : layer.element));
    for (const shown of [...this.element.children]) if (!elements.includes(shown as HTMLElement)) shown.remove();
    elements.forEach((element, height) => {
      stack[height].place(element, view);
      if (this.element.children[height] !== element) this.element.insertBefore(element, this.element.children[height] ?? null);
    });
  }

  /** Frees what only a moving picture needs. */
  rest() {
    for (const board of [...this.steps.values(), this.draft?.board]) board?.close();
    this.steps.clear();
    this.easels.splice(1);
    this.draft = null;
  }
}
