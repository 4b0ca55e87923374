// What is sold: the hall with its prices, and the state of each seat as it changes.

import type { AllotmentStatus } from "../api/earlybird/v1/allotments_pb";
import type { SeatMapDelta } from "../api/earlybird/v1/seating_pb";
import type { Performance, Venue } from "../api/earlybird/v1/catalog_pb";
import type { Hall } from "../hall/types";
import { SeatState } from "../seat-state";
import { toMs } from "../time";
import { explain, sleep, type Api, type Failure } from "./api";
import { fetchSeats, fetchTerms, type SeatsSnapshot } from "./resources";
import { loadVenue } from "./venue";

export interface Price {
  category: string;
  amount: number;
  /** The number of its colour: 0 for the dearest, the next one for the next price, unless there are more prices than colours. */
  color: number;
  free: number;
  total: number;
  /** Its seats without wheelchair places and companion seats, for which no group can wait. */
  ordinary: number;
}

/** Nobody tells more colours apart. */
const COLORS_MAX = 32;
/** A hall that has not come by then is on a slow network. */
const IDLE_MS = 200;
const RETRY_MS = { first: 200, max: 5_000 };
/** A node that hangs keeps its streams open, so a stream that has been silent for this long is opened anew. */
const SILENCE_MS = 30_000;
/** A page that has given no better token by then has none. */
const REFUSALS_MAX = 6;
/** Some nodes are a moment behind with what an administrator has changed, or cannot be reached. The pauses double. */
const TERMS = { attempts: 8, retryMs: 500 };

/** Until the node names an interval. */
const POLL_MS = 1_500;
/** A stream or a cache shows what has become of a seat within this time, also to thousands of viewers. */
const LAG_MS = 2_000;

export class Sale {
  /** The free seats of `allotments` are free here, although the node sends them as blocked. */
  readonly states: Uint8Array;
  /** The states as the node sends them. */
  private readonly publicStates: Uint8Array;
  /** The allotments that this page may use. */
  allotments: AllotmentStatus[] = [];
  /** Whether `allotments` may lack a free seat, or has never been read. */
  areAllotmentsStale = true;
  /** The allotment of each seat that was free in the last list. */
  private allotted = new Map<number, AllotmentStatus>();
  readonly freeOfBlock: Uint32Array;
  /** By index of the category. They stay the same objects when the prices change. */
  readonly prices: Price[];
  /** What single seats cost that have a price of their own. */
  private ownAmounts = new Map<number, number>();
  /** The venue's remark on a seat, such as "Restricted view". */
  notes = new Map<number, string>();
  /** When each allotted seat goes to the public, if that is planned. */
  private releaseTimes = new Map<number, number>();
  /** The prices that can be chosen; none for all. */
  private amounts: number[] | undefined;
  /** How many colours they have. */
  colors = 0;
  /** As it was last read: an administrator may change what is sold, and how. */
  performance!: Performance;
  /** That nobody can hold seats for now. */
  pause: SeatsSnapshot["pause"];
  /** Whether nobody can any more, as the performance will not take place. */
  isCancelled: boolean;
  /** Since when the seats are followed without a break, by `performance.now()`; infinite while they are not. */
  liveSince = Infinity;
  private version = 0n;
  private generation = 0n;
  /** A cache may still have the seats as the previous owner knew them. */
  private formerGeneration = -1n;
  /** 0 while the seats come by a stream. A map that has begun to poll stays with it. */
  private pollMs: number;
  /** The seats that were refused as taken, each with the time until which a poll may still show it as free. */
  private readonly refused = new Map<number, number>();
  /** Whether the terms have changed, and all attempts to read the new ones have failed. */
  private hasOldTerms = false;
  private readonly loadedAt = performance.now();
  private onChange?: (seats: number[]) => void;
  /** The `etag` that the performance has, which may be newer than what was read. */
  private etag: string;

  private constructor(private readonly api: Api, private readonly server: string | null, performance: Performance, seats: SeatsSnapshot, readonly venue: Venue, readonly hall: Hall) {
    // No seat is counted as free yet.
    this.states = new Uint8Array(hall.count).fill(SeatState.BLOCKED);
    this.publicStates = new Uint8Array(hall.count);
    this.freeOfBlock = new Uint32Array(hall.blocks.length);
    this.prices = hall.categories.map(category => ({ category, amount: 0, color: 0, free: 0, total: 0, ordinary: 0 }));
    for (let seat = 0; seat < hall.count; seat++) this.prices[hall.category[seat]].total++;
    for (const price of this.prices) price.ordinary = price.total;
    for (const seat of new Set([...hall.wheelchair, ...hall.companionOf.keys()])) this.prices[hall.category[seat]].ordinary--;
    this.pause = performance.pause;
    this.isCancelled = performance.cancellation !== undefined;
    this.etag = performance.etag;
    this.pollMs = seats.pollMs ?? 0;
    this.setTerms(performance);
    this.startOver(seats);
  }

  private setTerms(performance: Performance) {
    this.areAllotmentsStale ||= performance.etag !== this.performance.etag;
    this.performance = performance;
    // What an ordinary ticket costs with its booking fee, as a hold does.
    const amounts = new Map(performance.prices.map(price => [price.category, Number(price.amountMinor + performance.bookingFeeMinor)]));
    const ranking = [...new Set(amounts.values())].sort((a, b) => b - a);
    this.colors = Math.min(ranking.length, COLORS_MAX);
    for (const price of this.prices) {
      price.amount = amounts.get(price.category) ?? 0;
      price.color = Math.floor((Math.max(0, ranking.indexOf(price.amount)) * this.colors) / ranking.length);
    }
    this.ownAmounts = new Map(performance.seatPrices.flatMap(({ seats, price }) => {
      const amount = price.case === "amountMinor" ? Number(price.value + performance.bookingFeeMinor) : amounts.get(price.value ?? "") ?? 0;
      return seats.map((seat): [number, number] => [seat, amount]);
    }));
    this.notes = new Map(performance.seatNotes.flatMap(({ seats, text }) => seats.map(seat => [seat, text] as const)));
    this.releaseTimes = new Map(performance.allotments.flatMap(({ seats, releaseTime }) =>
      releaseTime ? seats.map(seat => [seat, toMs(releaseTime)] as const) : []));
  }

  /** How far the map may be behind the node. */
  get lagMs(): number {
    return LAG_MS + this.pollMs;
  }

  /** Shows a refusal before the next poll does. */
  markTaken(seats: number[]): void {
    if (!this.pollMs) return;
    for (const seat of seats) {
      this.refused.set(seat, performance.now() + LAG_MS);
      this.set(seat, SeatState.HELD);
    }
    this.onChange?.(seats);
  }

  /** What a seat costs as an ordinary ticket. */
  amountOf(seat: number): number {
    return this.ownAmounts.get(seat) ?? this.prices[this.hall.category[seat]].amount;
  }

  /** Derives all `states` anew. With `amounts`, a free seat of another price is shown as blocked. */
  deriveStates(amounts: number[] | undefined = this.amounts): void {
    this.amounts = amounts;
    this.publicStates.forEach((state, seat) => this.set(seat, state));
  }

  /** The allotment from which a free seat would be held; none for a public seat. */
  allotmentOf(seat: number): AllotmentStatus | undefined {
    return this.publicStates[seat] === SeatState.BLOCKED ? this.allotted.get(seat) : undefined;
  }

  /** The time at which the first of the wanted seats that are set aside goes on sale; infinite if none will. */
  findRelease(isWanted: (seat: number) => boolean): number {
    const now = Date.now();
    let first = Infinity;
    for (const [seat, time] of this.releaseTimes) {
      if (time > now && time < first && this.states[seat] === SeatState.BLOCKED && isWanted(seat)) first = time;
    }
    return first;
  }

  /** Returns the seats whose state has changed by it. */
  setAllotments(allotments: AllotmentStatus[]): number[] {
    const before = this.allotted;
    this.allotments = allotments;
    this.allotted = new Map(allotments.flatMap(allotment => allotment.freeSeats.map(seat => [seat, allotment] as const)));
    return [...before.keys(), ...this.allotted.keys()].filter(seat => {
      const state = this.states[seat];
      this.set(seat, this.publicStates[seat]);
      return this.states[seat] !== state;
    });
  }

  /** The wheelchair place without which a companion seat is not sold now; -1 for other seats. */
  wheelchairPlaceOf(seat: number): number {
    const { companionReleaseTime } = this.performance;
    return companionReleaseTime && toMs(companionReleaseTime) <= Date.now() ? -1 : (this.hall.companionOf.get(seat) ?? -1);
  }

  /** Up to `count` free seats that are wanted, the lowest indexes first. */
  findFree(count: number, isWanted: (seat: number) => boolean): number[] {
    const found: number[] = [];
    for (let seat = 0; seat < this.states.length && found.length < count; seat++) if (this.states[seat] === SeatState.FREE && isWanted(seat)) found.push(seat);
    return found;
  }

  /**
   * Reads a performance, as soon as the node answers. `server` is its port for browsers, which has a quicker way to the hall.
   * Throws a `Failure` when trying again is of no use. `onRetry` receives every other failure.
   */
  static async load(api: Api, name: string, server: string | null, signal: AbortSignal, onRetry?: (failure: Failure) => void): Promise<Sale> {
    let refusals = 0;
    for (let pause = RETRY_MS.first; ; pause = Math.min(pause * 2, RETRY_MS.max)) {
      try {
        // With the states of the seats, or the first picture would show all of them as free.
        const [terms, cached] = await Promise.all([fetchTerms(server, name), fetchSeats(server, name)]);
        const [performance, seats] = await Promise.all([terms?.performance ?? api.catalog.getPerformance({ name }), cached ?? api.seating.getSeatMap({ performance: name })]);
        // The two may be of different moments. The first message is then a snapshot, which corrects the terms.
        if (seats.performanceEtag !== performance.etag || !seats.pause !== !performance.pause || seats.cancelled) seats.version = 0n;
        const coming = loadVenue(api, performance.venue, server, terms?.venue);
        // A browser takes long to load its languages. If it has to wait anyway, it does so now, and not after the first picture.
        const idle = setTimeout(() => new Intl.DateTimeFormat().format(), IDLE_MS);
        const { venue, hall } = await coming.finally(() => clearTimeout(idle));
        return new Sale(api, cached && server, performance, seats, venue, hall);
      } catch (error) {
        const failure = explain(error);
        if (failure.isTokenRefused) refusals++;
        if (!failure.isTransient || refusals === REFUSALS_MAX || signal.aborted) throw failure;
        onRetry?.(failure);
      }
      await sleep(pause);
      signal.throwIfAborted();
    }
  }

  /**
   * Follows the seats until `signal`, through whatever breaks. `onChange` is told which ones changed, or null for all.
   * Returns early with the failure when trying again is of no use.
   */
  async follow(signal: AbortSignal, onChange: (seats: number[] | null) => void): Promise<Failure | null> {
    let pause = RETRY_MS.first;
    this.onChange = onChange;
    while (!signal.aborted) {
      if (this.pollMs) return this.poll(signal, onChange);
      const request = { performance: this.performance.name, resumeVersion: this.version, resumeGeneration: this.generation, canPoll: this.server !== null };
      let liveSince = 0;
      const onHeader = () => (liveSince = this.liveSince = performance.now());
      const stream = new AbortController();
      const endStream = (): void => stream.abort();
      signal.addEventListener("abort", endStream);
      let silence = setTimeout(endStream, SILENCE_MS);
      const options = { signal: stream.signal, timeoutMs: 0, onHeader };
      if (this.hasOldTerms) void this.readTerms(onChange);
      try {
        for await (const { update } of this.api.seating.watchSeatMap(request, options)) {
          // What another stream has told since is newer.
          if (signal.aborted) break;
          pause = RETRY_MS.first;
          clearTimeout(silence);
          silence = setTimeout(endStream, SILENCE_MS);
          if (update.value) this.followTerms(update.value, onChange);
          if (update.case === "snapshot") onChange(this.startOver(update.value));
          else if (update.case === "delta" && !this.apply(update.value, onChange)) break;
        }
      } catch (error) {
        const failure = explain(error);
        if (!signal.aborted && !failure.isTransient) return failure;
        if (failure.reason === "OVERLOADED" && request.canPoll) this.pollMs = POLL_MS;
      } finally {
        if (this.liveSince === liveSince) this.liveSince = Infinity;
        clearTimeout(silence);
        signal.removeEventListener("abort", endStream);
      }
      if (stream.signal.aborted) pause = RETRY_MS.first;
      await sleep(pause);
      pause = Math.min(pause * 2, RETRY_MS.max);
    }
    return null;
  }

  private async poll(signal: AbortSignal, onChange: (seats: number[] | null) => void): Promise<null> {
    signal.addEventListener("abort", () => (this.liveSince = Infinity));
    // The first picture is fresh, and that of a tab which is shown again is not.
    if (performance.now() < this.loadedAt + POLL_MS) {
      this.liveSince = this.loadedAt;
      await sleep(this.pollMs);
    }
    while (!signal.aborted) {
      const map = await fetchSeats(this.server, this.performance.name);
      if (signal.aborted) break;
      this.liveSince = map ? Math.min(this.liveSince, performance.now()) : Infinity;
      if (map && (map.generation === this.generation ? map.version >= this.version : map.generation !== this.formerGeneration)) {
        this.followTerms(map, onChange);
        onChange(this.applySnapshot(map));
        this.pollMs = map.pollMs ?? POLL_MS;
      }
      await sleep(this.pollMs);
    }
    return null;
  }

  /** Returns the seats that have changed. */
  private applySnapshot({ states, version, generation }: SeatsSnapshot): number[] {
    const isOutdated = (seat: number) => performance.now() < (this.refused.get(seat) ?? 0);
    const seats = [...this.publicStates.keys()].filter(seat => states[seat] !== this.publicStates[seat] && !isOutdated(seat));
    for (const seat of seats) this.change(seat, states[seat]);
    if (generation !== this.generation) this.formerGeneration = this.generation;
    [this.version, this.generation] = [version, generation];
    return seats;
  }

  /** What a message says of the performance itself. */
  private followTerms({ pause, cancelled, performanceEtag }: SeatsSnapshot | SeatMapDelta, onChange: (seats: null) => void) {
    this.pause = pause;
    // A cancellation cannot be undone, and a cached answer may be from before it.
    this.isCancelled ||= cancelled;
    if (performanceEtag === this.etag && !this.hasOldTerms) return;
    this.etag = performanceEtag;
    void this.readTerms(onChange);
  }

  /** Reads anew for how much and when the seats are sold. */
  private async readTerms(onChange: (seats: null) => void) {
    this.hasOldTerms = false;
    for (let attempt = 1; attempt <= TERMS.attempts; attempt++) {
      const { name } = this.performance;
      const performance = this.pollMs ? (await fetchTerms(this.server, name))?.performance : await this.api.catalog.getPerformance({ name }).catch(() => null);
      if (performance) {
        const isNew = performance.etag !== this.performance.etag;
        this.setTerms(performance);
        if (isNew) onChange(null);
        if (performance.etag === this.etag) return;
      }
      await sleep(TERMS.retryMs * 2 ** (attempt - 1));
    }
    this.hasOldTerms = true;
  }

  private startOver({ states, version, generation }: SeatsSnapshot): null {
    this.publicStates.set(states.subarray(0, this.states.length));
    this.deriveStates();
    this.areAllotmentsStale ||= this.allotments.length > 0;
    [this.version, this.generation] = [version, generation];
    return null;
  }

  /** Returns false when something is missing between the map and the delta: then the map starts over. */
  private apply(delta: SeatMapDelta, onChange: (seats: number[]) => void): boolean {
    if (delta.fromVersion > this.version) {
      this.version = 0n;
      return false;
    }
    const seats: number[] = [];
    let seat = -1;
    for (const change of delta.changes) {
      seat += 1 + (change >> 3);
      this.change(seat, change & 7);
      seats.push(seat);
    }
    this.version = delta.version;
    onChange(seats);
    return true;
  }

  private change(seat: number, state: number) {
    // A seat has come back to an allotment, or an allotment was released.
    this.areAllotmentsStale ||= state === SeatState.BLOCKED ? this.allotments.length > 0 : state === SeatState.FREE && this.allotted.has(seat);
    this.set(seat, state);
  }

  private set(seat: number, publicState: number) {
    this.publicStates[seat] = publicState;
    let state = this.allotmentOf(seat) ? SeatState.FREE : publicState;
    if (state === SeatState.FREE && this.amounts?.includes(this.amountOf(seat)) === false) state = SeatState.BLOCKED;
    const freed = Number(state === SeatState.FREE) - Number(this.states[seat] === SeatState.FREE);
    this.states[seat] = state;
    this.freeOfBlock[this.hall.block[seat]] += freed;
    this.prices[this.hall.category[seat]].free += freed;
  }
}
