// Mouse, touch and wheel, as what they mean.

export interface Gestures {
  drag(dx: number, dy: number): void;
  zoom(factor: number, x: number, y: number): void;
  press(x: number, y: number, isTouch: boolean): void;
  /** The pointer is there, without a button pressed; null when it has left. */
  point(at: [x: number, y: number] | null): void;
}

/** A pointer that moved further than this, in pixels, has dragged and does not press. */
const PRESS_PX = 4;

type Point = [number, number];

export function listenToGestures(surface: HTMLElement, gestures: Gestures) {
  const down = new Map<number, Point>();
  let middle: Point = [0, 0];
  let span = 0;
  let moved = 0;

  const at = (event: MouseEvent): Point => {
    const { left, top } = surface.getBoundingClientRect();
    return [event.clientX - left, event.clientY - top];
  };
  /** Where the fingers are together, and how far apart. */
  const measure = (): [Point, number] => {
    const points = [...down.values()];
    const mean = (axis: 0 | 1) => points.reduce((sum, point) => sum + point[axis], 0) / points.length;
    return [[mean(0), mean(1)], points.length > 1 ? Math.hypot(points[0][0] - points[1][0], points[0][1] - points[1][1]) : 0];
  };

  surface.addEventListener("pointerdown", event => {
    if (event.button !== 0) return;
    surface.setPointerCapture(event.pointerId);
    if (down.size === 0) moved = 0;
    down.set(event.pointerId, at(event));
    [middle, span] = measure();
  });
  surface.addEventListener("pointermove", event => {
    if (down.size === 0) return gestures.point(event.pointerType === "touch" ? null : at(event));
    if (!down.has(event.pointerId)) return;
    down.set(event.pointerId, at(event));
    const [to, width] = measure();
    // A pinch is no press, also when its fingers leave one after the other.
    moved += width > 0 ? PRESS_PX + 1 : Math.hypot(to[0] - middle[0], to[1] - middle[1]);
    if (moved <= PRESS_PX) return;
    gestures.drag(to[0] - middle[0], to[1] - middle[1]);
    if (span > 0 && width > 0) gestures.zoom(width / span, ...to);
    [middle, span] = [to, width];
  });
  const lift = (event: PointerEvent) => {
    if (!down.delete(event.pointerId)) return;
    if (down.size > 0) [middle, span] = measure();
    else if (event.type === "pointerup" && moved <= PRESS_PX) gestures.press(...at(event), event.pointerType === "touch");
  };
  surface.addEventListener("pointerup", lift);
  surface.addEventListener("pointercancel", lift);
  surface.addEventListener("pointerleave", () => gestures.point(null));
  surface.addEventListener("wheel", event => {
    event.preventDefault();
    // A pinch on a touchpad comes as a wheel with the control key, in smaller steps.
    gestures.zoom(Math.exp(-event.deltaY * (event.ctrlKey ? 0.01 : 0.0022)), ...at(event));
  }, { passive: false });
}
