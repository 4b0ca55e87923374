// Reads QR codes with the camera.

import decodeQR from "qr/decode.js";

const FRAME_MS = 80;
/** A code is a new scan after it has been out of view for this long, and for this many frames. A stalled page sees no frames. */
const ABSENCE_MS = 1500;
const ABSENCE_FRAMES = 8;

export type CameraState = "off" | "starting" | "on" | "insecure" | "denied" | "missing" | "failed";

/** Tells a code that comes into view from one that stays there. */
export class Sightings {
  private readonly seen = new Map<string, { atMs: number; misses: number }>();

  /** Takes the text in a frame, if it has one, and returns whether that is a new scan. */
  isNew(text: string | undefined, nowMs: number): boolean {
    for (const [other, last] of this.seen) {
      if (other !== text && ++last.misses >= ABSENCE_FRAMES && nowMs - last.atMs >= ABSENCE_MS) this.seen.delete(other);
    }
    if (!text) return false;
    const isNew = !this.seen.has(text);
    this.seen.set(text, { atMs: nowMs, misses: 0 });
    return isNew;
  }
}

export class Camera {
  state: CameraState = "off";
  private stream?: MediaStream;
  private timer = 0;
  private readonly sightings = new Sightings();
  private readonly context = document.createElement("canvas").getContext("2d", { willReadFrequently: true }) as CanvasRenderingContext2D;

  constructor(private readonly video: HTMLVideoElement, private readonly read: (text: string) => void, private readonly changed: () => void) {
    // A phone takes the camera away while it is locked.
    document.addEventListener("visibilitychange", () => {
      if (!document.hidden && this.state === "failed") void this.start();
      else if (!document.hidden && this.state === "on") video.play().catch(() => this.stop("failed"));
    });
  }

  async start(): Promise<void> {
    if (this.state === "on" || this.state === "starting") return;
    if (!navigator.mediaDevices) return this.stop(isSecureContext ? "missing" : "insecure");
    this.setState("starting");
    try {
      const stream = await navigator.mediaDevices.getUserMedia({ video: { facingMode: "environment", width: { ideal: 1280 }, height: { ideal: 720 } } });
      this.release();
      this.stream = stream;
      // The camera was turned off while the browser asked for permission.
      if (this.state === "off") return this.release();
      stream.getVideoTracks()[0].addEventListener("ended", () => this.stop("failed"));
      this.video.srcObject = stream;
      await this.video.play();
      this.setState("on");
      this.readFrame();
    } catch (error) {
      const { name } = error as Error;
      if (this.state !== "off") this.stop(name === "NotAllowedError" ? "denied" : ["NotFoundError", "NotSupportedError"].includes(name) ? "missing" : "failed");
    }
  }

  stop(state: CameraState = "off"): void {
    this.release();
    this.setState(state);
  }

  private release(): void {
    clearTimeout(this.timer);
    for (const track of this.stream?.getTracks() ?? []) track.stop();
    this.video.srcObject = null;
  }

  private setState(state: CameraState): void {
    this.state = state;
    this.changed();
  }

  private readFrame(): void {
    this.timer = window.setTimeout(() => this.readFrame(), FRAME_MS);
    const { video, context } = this;
    const { videoWidth: width, videoHeight: height } = video;
    if (document.hidden || !width) return;
    if (context.canvas.width !== width || context.canvas.height !== height) Object.assign(context.canvas, { width, height });
    context.drawImage(video, 0, 0);
    const text = findCode(context.getImageData(0, 0, width, height));
    if (this.sightings.isNew(text, performance.now()) && text) this.read(text);
  }
}

function findCode(image: ImageData): string | undefined {
  try {
    return decodeQR(image);
  } catch {
    // The decoder throws for a frame without a code.
    return undefined;
  }
}
