// The sale as it is sent: one JSON value a line, from its first second on, whenever one begins to read.

import { SeatState } from "../seat-state";

/** What is known when the sale is over and checked. */
export interface Outcome {
  requests: number;
  latencyMedianMs: number;
  latencyP99Ms: number;
  soldMinor: number;
  currency: string;
  waited: number;
  offered: number;
  isProven: boolean;
  doLedgersAgree: boolean;
}

type Line =
  | { kind: "sale"; buyers: number }
  | { kind: "seats"; atMs: number; changes: [seat: number, state: number][] }
  | { kind: "answers"; atMs: number; perSecond: number }
  | ({ kind: "outcome" } & Outcome);

interface Change {
  atMs: number;
  seat: number;
  state: number;
}

export class Recording {
  buyers = 0;
  outcome: Outcome | null = null;
  readonly changes: Change[] = [];
  readonly answers: { atMs: number; perSecond: number }[] = [];

  /** Reads until the server has said everything. `onLine` is called when there is more. */
  async read(url: string, onLine: () => void) {
    const response = await fetch(url);
    const reader = response.body!.pipeThrough(new TextDecoderStream()).getReader();
    for (let rest = ""; ; ) {
      const { done, value } = await reader.read();
      if (done) return;
      const lines = (rest + value).split("\n");
      rest = lines.pop()!;
      for (const line of lines) this.take(JSON.parse(line) as Line);
      onLine();
    }
  }

  private take(line: Line) {
    if (line.kind === "sale") this.buyers = line.buyers;
    else if (line.kind === "answers") this.answers.push(line);
    else if (line.kind === "outcome") this.outcome = line;
    else for (const [seat, state] of line.changes) this.changes.push({ atMs: line.atMs, seat, state });
  }

  get hasBegun(): boolean {
    return this.changes.length > 0;
  }
}

/** A recording being played: the states of all seats at one time. */
export class Playback {
  readonly states: Uint8Array;
  /** When each seat changed last. */
  readonly changedMs: Float64Array;
  readonly counts = [0, 0, 0, 0, 0];
  private next = 0;

  constructor(private readonly recording: Recording, seats: number) {
    this.states = new Uint8Array(seats);
    this.changedMs = new Float64Array(seats).fill(-Infinity);
    this.counts[SeatState.FREE] = seats;
  }

  /** Goes on to a time, in milliseconds since the opening. Returns the seats that changed. */
  playTo(atMs: number): number[] {
    const { changes } = this.recording;
    const changed: number[] = [];
    for (; this.next < changes.length && changes[this.next].atMs <= atMs; this.next++) {
      const { seat, state } = changes[this.next];
      this.counts[this.states[seat]]--;
      this.counts[state]++;
      this.states[seat] = state;
      this.changedMs[seat] = changes[this.next].atMs;
      changed.push(seat);
    }
    return changed;
  }

  get isSoldOut(): boolean {
    return this.counts[SeatState.SOLD] === this.states.length;
  }

  /** Whether nothing follows. On a machine that is too slow for its buyers, seats are left. */
  get isOver(): boolean {
    return this.isSoldOut || (this.recording.outcome !== null && this.next === this.recording.changes.length);
  }
}
