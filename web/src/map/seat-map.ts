// A hall on canvases, that one can move and zoom. It knows seats and how they look; what they mean is its user's.

import type { Box, Hall } from "../hall/types";
import { findSeat } from "../hall/hall";
import { findStanding, isStanding } from "../hall/standing";
import { listenToGestures } from "./gestures";
import { drawRowLetters, ROW_EDGE_PX, showsBlocks } from "./labels";
import { Layers } from "./layers";
import { Painter } from "./painter";
import { Sheet, type Pen } from "./sheet";
import type { Skin } from "./style";
import { centerOn, fitBox, flyBetween, keepInSight, zoomAround, type Inset, type Size, type View } from "./view";

/** How long a flight takes. */
const FLIGHT_MS = 420;
/** So long after the last movement the picture rests. */
const REST_MS = 90;
/** Tiles that only a movement needs are kept for so long. */
const KEEP_MS = 1500;
/** Time for painting in each frame. */
const BUDGET_MS = { moving: 4, resting: 8 };
/** Neighbours are so far apart, in pixels, when a seat is looked at, and at the most. */
const SEAT_PX = { comfortable: 34, max: 60 };
/** Around what is shown. */
const INSET: Inset = [24, 24, 24, 24];
/** Seats nearer to each other than this are too small for a finger. */
const FINGER_PX = 24;

export interface SeatMapOptions {
  hall: Hall;
  /** The style of each seat, as an index into `skin.seats`. Call `update` after changing it. */
  looks: Uint8Array;
  skin: Skin;
  inset?: Inset;
  /** From near, rows have letters and seats numbers. From afar, blocks have their names if their free places are given. */
  labels?: { freeOfBlock?: ArrayLike<number> };
  /** Draws over the seats. Returns whether it moves, and wants a further frame. */
  drawOver?: (pen: Pen, map: SeatMap, now: number) => boolean;
  /** None of these for a map that is only looked at. */
  on?: {
    /** A press on a standing area names its first place. */
    press(seat: number): void;
    openBlock(block: number): void;
    /** The seat or the block under the pointer; -1 for none. */
    point(seat: number, block: number): void;
    move(): void;
  };
}

export class SeatMap {
  /** Lies over the picture, and takes pointers and keys. */
  readonly surface = document.createElement("div");
  size: Size = { width: 0, height: 0 };
  view: View = { scale: 1, x: 0, y: 0 };
  private readonly picture = document.createElement("div");
  private readonly marks = new Sheet();
  private readonly rowLetters = new Sheet();
  private readonly painter: Painter;
  private readonly observer = new ResizeObserver(() => {
    this.isLaidOut = true;
    this.resize();
  });
  /** Whether the page has given it its size. What is painted before that would be painted again. */
  private isLaidOut = false;
  private layers: Layers | null = null;
  /** The scale at which the whole hall fits. */
  private home = 1;
  private frame = 0;
  private movedAt = 0;
  private restTimer = 0;
  private flight: { from: View; to: View; start: number } | null = null;
  private pointed = [-1, -1];

  constructor(readonly host: Element, private readonly options: SeatMapOptions) {
    this.painter = new Painter({ hall: options.hall, looks: options.looks, labels: Boolean(options.labels), freeOfBlock: options.labels?.freeOfBlock }, options.skin);
    this.surface.className = "surface";
    this.surface.style.cssText = "position:absolute;inset:0";
    this.picture.style.cssText = "position:absolute;inset:0;contain:strict;pointer-events:none";
    this.picture.ariaHidden = "true";
    host.append(this.picture, this.surface);
    this.observer.observe(host);
    this.resize();
    if (options.on) this.listen();
  }

  /** Stops, and leaves the page as it was. */
  close() {
    this.observer.disconnect();
    cancelAnimationFrame(this.frame);
    clearTimeout(this.restTimer);
    this.picture.remove();
    this.surface.remove();
  }

  get skin(): Skin {
    return this.painter.skin;
  }

  set skin(skin: Skin) {
    this.painter.setSkin(skin);
    this.paintAnew();
  }

  private paintAnew() {
    this.layers = null;
    this.redraw();
  }

  /** Draws seats again whose looks changed; all of them when none are named. */
  update(seats: Iterable<number> | null = null) {
    this.layers?.markStale(seats);
    this.redraw();
  }

  redraw() {
    if (!this.frame) this.frame = requestAnimationFrame(now => this.draw(now));
  }

  /** Whether it is being dragged or zoomed: whatever else takes long would be seen as a jerk. */
  get isMoving(): boolean {
    return Boolean(this.flight) || performance.now() - this.movedAt < REST_MS;
  }

  /** Whether blocks are shown rather than seats to choose; during a flight, at its end. */
  get showsBlocks(): boolean {
    return showsBlocks(this.options.hall, (this.flight?.to ?? this.view).scale);
  }

  /** Whether all of the hall is in view; during a flight, at its end. */
  get showsHall(): boolean {
    const { scale, x, y } = this.flight?.to ?? this.view;
    const [left, top, right, bottom] = this.options.hall.box;
    return x <= left && y <= top && x + this.size.width / scale >= right && y + this.size.height / scale >= bottom;
  }

  /** The block that is looked at from near: `known` while it is near the middle of the view, else that of the seat nearest to there. */
  findBlockInSight(known: number): number {
    const { options: { hall }, size: { width, height }, view } = this;
    const { middle } = hall.blocks[known];
    const [x, y] = [(middle[0] - view.x) * view.scale, (middle[1] - view.y) * view.scale];
    if (this.showsBlocks || (Math.abs(x / width - 0.5) < 0.2 && Math.abs(y / height - 0.5) < 0.2)) return known;
    const place = this.standingAt(width / 2, height / 2);
    const seat = place >= 0 ? place : this.seatAt(width / 2, height / 2, Math.max(width, height) / 2 / view.scale);
    return seat < 0 ? known : hall.block[seat];
  }

  /** Where a seat is in the element, in CSS pixels. */
  locate(seat: number): [number, number] {
    const { hall } = this.options;
    return [(hall.x[seat] - this.view.x) * this.view.scale, (hall.y[seat] - this.view.y) * this.view.scale];
  }

  /** Where the top of a block is, halfway along it. */
  locateTop(block: number): [number, number] {
    const [left, top, right] = this.options.hall.blocks[block].box;
    return [((left + right) / 2 - this.view.x) * this.view.scale, (top - this.view.y) * this.view.scale];
  }

  showHall(isFlight = true) {
    this.go(this.fit(this.options.hall.box), isFlight);
  }

  /** Of several insets the one is taken with which the block is largest. */
  showBlock(block: number, insets: Inset[] = [INSET]) {
    const { hall } = this.options;
    const margin = hall.pitch * 2;
    const [left, top, right, bottom] = hall.blocks[block].box;
    const box: Box = [left - margin, top - margin, right + margin, bottom + margin];
    const views = insets.map(inset => fitBox(box, this.size, inset, SEAT_PX.comfortable / hall.pitch));
    const view = views.reduce((best, next) => (next.scale > best.scale ? next : best));
    // In a small window a whole block may be too small for its seats: then only its middle is shown.
    const least = (hall.pitch * view.scale < 16 ? FINGER_PX : 0) / hall.pitch;
    this.go(least ? centerOn(...hall.blocks[block].middle, least, this.size) : view);
  }

  /** Whether a seat is well inside the view, and near enough to choose it. */
  showsSeat(seat: number): boolean {
    const [x, y] = this.locate(seat);
    const margin = SEAT_PX.comfortable;
    return !this.showsBlocks && x > margin && y > margin && x < this.size.width - margin && y < this.size.height - margin;
  }

  /** Moves as little as is needed for a seat to be seen, near enough to choose it. */
  showSeat(seat: number) {
    const { hall } = this.options;
    if (this.showsSeat(seat) || (isStanding(hall, seat) && this.showsHall)) return;
    const scale = Math.max(this.view.scale, SEAT_PX.comfortable / hall.pitch);
    this.go(centerOn(hall.x[seat], hall.y[seat], this.showsBlocks ? scale : this.view.scale, this.size));
  }

  /** Puts a place of the plan into the middle. */
  lookAt(x: number, y: number) {
    this.go(centerOn(x, y, this.view.scale, this.size), false);
  }

  /** Zooms around the middle. */
  zoomBy(factor: number) {
    this.zoomTo(this.view.scale * factor, this.size.width / 2, this.size.height / 2, true);
  }

  private zoomTo(wanted: number, x: number, y: number, isFlight: boolean) {
    const { box, pitch } = this.options.hall;
    const scale = Math.min(Math.max(wanted, this.home), Math.max(SEAT_PX.max / pitch, this.home));
    this.go(scale === this.home ? this.fit(box) : keepInSight(zoomAround(this.view, scale, x, y), this.size, box), isFlight);
  }

  private fit(box: Box): View {
    return fitBox(box, this.size, this.options.inset ?? INSET);
  }

  private go(to: View, isFlight = true) {
    const isStill = !isFlight || matchMedia("(prefers-reduced-motion: reduce)").matches;
    this.flight = isStill ? null : { from: this.view, to, start: performance.now() };
    if (isStill) this.look(to);
    this.redraw();
  }

  private look(view: View) {
    this.view = view;
    this.movedAt = performance.now();
    this.options.on?.move();
    this.redraw();
  }

  private resize() {
    const { width, height } = this.host.getBoundingClientRect();
    if (!width || !height) return;
    const isFirst = this.size.width === 0;
    // What a flight leads to counts, not where it is now.
    const { scale, x, y } = this.flight?.to ?? this.view;
    const wasWhole = isFirst || scale < this.home * 1.01;
    const middle = [x + this.size.width / 2 / scale, y + this.size.height / 2 / scale];
    this.size = { width, height };
    this.home = this.fit(this.options.hall.box).scale;
    this.layers = null;
    // A sheet that grows beside the map must not throw the buyer back to the whole hall.
    if (wasWhole || scale < this.home) this.showHall(false);
    else this.go(centerOn(middle[0], middle[1], scale, this.size), Boolean(this.flight));
    // To wait for the next frame would show the old picture in the new size.
    this.draw(performance.now());
  }

  private draw(now: number) {
    cancelAnimationFrame(this.frame);
    this.frame = 0;
    if (!this.size.width || !this.isLaidOut) return;
    if (this.flight) this.fly(now);
    const start = performance.now();
    const { hall, labels, drawOver } = this.options;
    const { isMoving, marks, picture, rowLetters, size, skin, view } = this;
    // The window may have been moved to another screen.
    const density = Math.min(2, devicePixelRatio || 1);
    if (this.layers?.density !== density) {
      this.layers = new Layers(this.painter, this.fit(hall.box), size, density, () => this.paintAnew());
      picture.style.background = skin.ground;
      picture.replaceChildren(this.layers.element, marks.canvas, rowLetters.canvas);
    }
    const isDone = this.layers.draw(view, isMoving, start + (isMoving ? BUDGET_MS.moving : BUDGET_MS.resting));
    const wantsMore = (isMoving && marks.follow(view, size)) || marks.draw(view, size, density, pen => drawOver?.(pen, this, now));
    rowLetters.draw(view, { ...size, width: ROW_EDGE_PX }, density, pen => labels && !isMoving && drawRowLetters(pen, hall, skin, view, size));
    if (!isDone || wantsMore) this.redraw();
    if (isDone) this.restTimer ||= window.setTimeout(() => this.rest(), KEEP_MS);
  }

  private rest() {
    this.restTimer = 0;
    if (!this.isMoving) this.layers?.rest();
  }

  private fly(now: number) {
    const { from, to, start } = this.flight!;
    const progress = Math.min(1, Math.max(0, (now - start) / FLIGHT_MS));
    if (progress === 1) this.flight = null;
    this.look(progress === 1 ? to : flyBetween(from, to, this.size, progress));
  }

  private listen() {
    this.surface.style.touchAction = "none";
    listenToGestures(this.surface, {
      drag: (dx, dy) => {
        const { scale, x, y } = this.view;
        this.go(keepInSight({ scale, x: x - dx / scale, y: y - dy / scale }, this.size, this.options.hall.box), false);
      },
      zoom: (factor, x, y) => this.zoomTo(this.view.scale * factor, x, y, false),
      press: (x, y, isTouch) => this.press(x, y, isTouch),
      point: at => this.point(at),
    });
  }

  private seatAt(x: number, y: number, reach: number): number {
    const { scale } = this.view;
    return findSeat(this.options.hall, this.view.x + x / scale, this.view.y + y / scale, reach);
  }

  /** The first place of the standing area at a pixel, or -1. A seat right there wins, because shapes may reach under seats. */
  private standingAt(x: number, y: number): number {
    const { options: { hall }, view } = this;
    return this.seatAt(x, y, hall.pitch * 0.5) < 0 ? findStanding(hall, view.x + x / view.scale, view.y + y / view.scale) : -1;
  }

  private press(x: number, y: number, isTouch: boolean) {
    const { hall, on } = this.options;
    const place = this.standingAt(x, y);
    if (place >= 0) return on?.press(place);
    const unit = hall.pitch * this.view.scale;
    if (this.showsBlocks) {
      const seat = this.seatAt(x, y, hall.pitch * 3);
      if (seat >= 0) on?.openBlock(hall.block[seat]);
      return;
    }
    const seat = this.seatAt(x, y, Math.max(hall.pitch * 0.7, (isTouch ? 22 : 10) / this.view.scale));
    if (seat < 0) return;
    if (isTouch && unit < FINGER_PX) this.go(centerOn(hall.x[seat], hall.y[seat], SEAT_PX.comfortable / hall.pitch, this.size));
    else on?.press(seat);
  }

  private point(at: [number, number] | null) {
    const { hall, on } = this.options;
    const reach = this.showsBlocks ? hall.pitch * 3 : Math.max(hall.pitch * 0.7, 10 / this.view.scale);
    const place = at ? this.standingAt(...at) : -1;
    const seat = at && place < 0 ? this.seatAt(...at, reach) : place;
    const pointed = seat < 0 ? [-1, -1] : this.showsBlocks || place >= 0 ? [-1, hall.block[seat]] : [seat, -1];
    if (pointed[0] === this.pointed[0] && pointed[1] === this.pointed[1]) return;
    this.pointed = pointed;
    this.surface.style.cursor = seat < 0 ? "grab" : "pointer";
    on?.point(pointed[0], pointed[1]);
    this.redraw();
  }
}
