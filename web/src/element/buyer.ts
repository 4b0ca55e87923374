// What one buyer has and does: seats chosen, held, waited for, offered and bought.
//
//   a press ──► act() ──────┐
//                           ├──► one after the other ──► the node      A list that was asked for before a hold, and answered after
//   refresh(), tick() ──► read()                                       it, would take the hold away again.

import { Hold_State, type Hold } from "../api/earlybird/v1/seating_pb";
import { SeatState } from "../seat-state";
import { toMs } from "../time";
import { isOpen } from "./allotments";
import { explain, send, sleep, type Api, type Failure } from "./api";
import type { Sale } from "./sale";

/** A hold or an offer. Its time is measured from its answer on, by a clock that nobody sets. */
export interface Claim {
  name: string;
  seats: number[];
  amount: number;
  isOffer: boolean;
  isPaying: boolean;
  /** By `performance.now()`, as all times here. */
  endsAt: number;
  lengthMs: number;
  /** When the node was asked what has become of it. */
  askedAt: number;
  /** When the node was found to have it no more, without our doing. */
  goneAt: number | null;
  /** Whether the map, which is up to a second behind, has shown its seats as they are. */
  isOnMap: boolean;
}

/** Something that the buyer should know, until their next step. */
export type Notice =
  /** `wanted` is the size of the selection before the loss. */
  | { kind: "lost"; seats: number[]; wanted: number; at: number }
  | { kind: "lapsed" }
  /** It lapsed or was paid for while nobody looked. */
  | { kind: "over" }
  | { kind: "noMoreTime" }
  /** One hold cannot have seats of an allotment and other seats. */
  | { kind: "mixed" }
  /** The selection has as many seats as the page allows. */
  | { kind: "enough" }
  | { kind: "failed"; failure: Failure };

export interface BuyerOptions {
  accessCode: string;
  /** Above 0, the buyer only picks up to this many seats, and holds none. */
  pickMax: number;
}

const OFFERS_RETRY_MS = { first: 200, next: 1_000 };
/** After a deadline the node may take 200 ms to let a hold lapse. */
const LAPSE_GRACE_MS = 300;
/** The node is asked again so often. A payment may take days, if it is a bank transfer, and the map shows its end. */
const ASK_MS = { usual: 1_000, paying: 10_000 };
/** The pause before the claims are read again, after the node has not answered. */
const READ_AGAIN_MS = 5_000;
/** So long after its deadline nobody else can have bought a seat. */
const RESALE_MS = 5_000;

/** Refusals that say what the page should have known. */
const OUTDATED = ["ALREADY_HOLDER", "ALREADY_WAITING", "HOLD_EXPIRED", "HOLD_NOT_FOUND", "NOT_WAITING", "PAYMENT_IN_PROGRESS"];

export class Buyer {
  readonly chosen = new Set<number>();
  readonly bought = new Set<number>();
  /** The place in line by seat; 1 is the first. */
  readonly waiting = new Map<number, number>();
  /** The places in line as a group, by category. */
  readonly groups = new Map<string, { count: number; position: number }>();
  readonly claims = new Map<string, Claim>();
  notice: Notice | null = null;
  /** Whether an answer is awaited. */
  isBusy = false;
  /** How often each hold has got more time. */
  private readonly extensions = new Map<string, number>();
  private last: Promise<unknown> = Promise.resolve();
  private tickedAt = performance.now();
  /** The `etag` of the performance when the claims were read. */
  private pricedBy: string;
  /** A refresh that has not begun. */
  private coming: Promise<void> | null = null;
  /** When a failed refresh is repeated. Otherwise the buyer's own hold would look like that of another. */
  private readAgainAt = Infinity;

  constructor(
    private readonly api: Api,
    private readonly sale: Sale,
    readonly id: string,
    private readonly onChange: () => void,
    readonly options: BuyerOptions = { accessCode: "", pickMax: 0 },
  ) {
    this.pricedBy = sale.performance.etag;
  }

  get isPicking(): boolean {
    return this.options.pickMax > 0;
  }

  get hold(): Claim | undefined {
    return [...this.claims.values()].find(claim => !claim.isOffer);
  }

  get offers(): Claim[] {
    return [...this.claims.values()].filter(claim => claim.isOffer);
  }

  /** Whether a seat is held for the buyer. */
  hasClaim(seat: number): boolean {
    return [...this.claims.values()].some(claim => claim.seats.includes(seat));
  }

  private get performance(): string {
    return this.sale.performance.name;
  }

  /** Reads what the buyer has, once all that is under way is done: after loading a page, and after a payment. */
  refresh(): Promise<void> {
    this.coming ??= this.enqueue(() => {
      this.coming = null;
      this.readAgainAt = Infinity;
      return this.read().catch((failure: Failure) => {
        // A new token brings its own refresh.
        if (failure.isTransient && !failure.isTokenRefused) this.readAgainAt = performance.now() + READ_AGAIN_MS;
        throw failure;
      });
    });
    return this.coming;
  }

  private enqueue(step: () => Promise<void>): Promise<void> {
    const done = this.last.then(step);
    this.last = done.catch(() => {});
    return done;
  }

  /** The fields that holds and waitlist requests share. */
  private get request(): { performance: string; buyerId: string; accessCode: string } {
    return { performance: this.performance, buyerId: this.id, accessCode: this.options.accessCode };
  }

  private async read() {
    if (this.isPicking) return;
    const parent = this.performance;
    // In this order, a place that becomes an offer meanwhile is in one of the lists.
    const { entries, groupEntries } = await send(() => this.api.waitlist.listWaitlistEntries({ parent, buyerId: this.id }));
    const { holds } = await send(() => this.api.seating.listHolds({ parent, buyerId: this.id }));
    const live = new Set(holds.map(hold => hold.name));
    const now = performance.now();
    for (const claim of [...this.claims.values()]) {
      if (live.has(claim.name)) continue;
      claim.goneAt ??= now;
      // What ends before its time was paid for.
      claim.isPaying ||= now < claim.endsAt;
      this.conclude(claim);
    }
    for (const hold of holds) this.keep(hold);
    this.waiting.clear();
    for (const entry of entries) this.waiting.set(entry.seat, entry.position);
    this.groups.clear();
    for (const entry of groupEntries) this.groups.set(entry.category, entry);
    this.onChange();
  }

  /** Looks after what is held, some times a second. The node decides when a hold is over; clock and map only say when to ask. */
  tick() {
    const now = performance.now();
    const passedMs = now - this.tickedAt;
    this.tickedAt = now;
    const { etag } = this.sale.performance;
    // What is held costs what it costs now.
    if ((etag !== this.pricedBy && this.claims.size) || now >= this.readAgainAt) void this.refresh().catch(() => {});
    this.pricedBy = etag;
    for (const claim of [...this.claims.values()]) {
      if (this.sale.pause?.holdsWait) claim.endsAt += passedMs;
      if (claim.goneAt !== null) {
        this.conclude(claim);
      } else if (this.isDue(claim, now)) {
        claim.askedAt = now;
        void this.refresh().catch(() => {});
      }
    }
  }

  /** Hears of offers until `signal`. */
  async hearOffers(signal: AbortSignal) {
    while (!signal.aborted && !this.isPicking) {
      const openedAt = performance.now();
      try {
        for await (const { news } of this.api.waitlist.watchOffers({ performance: this.performance, buyerId: this.id }, { signal, timeoutMs: 0 })) {
          if (news.case) await this.refresh();
        }
      } catch (error) {
        if (!explain(error).isTransient) return;
      }
      // A stream that has lasted ends when its node fails, and another node can take it at once.
      await sleep(performance.now() - openedAt > OFFERS_RETRY_MS.next ? OFFERS_RETRY_MS.first : OFFERS_RETRY_MS.next);
    }
  }

  /** Chooses a seat, or gives it up again. A companion seat brings its free wheelchair place along, and leaves with it. */
  toggle(seat: number) {
    const { chosen, sale } = this;
    this.notice = null;
    if (chosen.delete(seat)) {
      for (const other of chosen) if (sale.wheelchairPlaceOf(other) === seat) chosen.delete(other);
    } else if (sale.states[seat] === SeatState.FREE) {
      const place = sale.wheelchairPlaceOf(seat);
      // The buyer may have bought a taken place earlier, which only the node knows.
      this.choose(sale.states[place] === SeatState.FREE && !chosen.has(place) ? [place, seat] : [seat]);
    }
    this.onChange();
  }

  private choose(seats: number[]) {
    const { chosen, sale, options: { pickMax } } = this;
    if (pickMax === 1 && seats.length === 1) chosen.clear();
    const all = [...chosen, ...seats];
    if (this.isPicking && all.length > pickMax) this.notice = { kind: "enough" };
    else if (!this.isPicking && new Set(all.map(seat => sale.allotmentOf(seat)?.id)).size > 1) this.notice = { kind: "mixed" };
    else for (const seat of seats) chosen.add(seat);
  }

  /** Holds places of a standing area, or picks its lowest free entry numbers. */
  async takeStanding(count: number, block: number) {
    const { sale } = this;
    if (!this.isPicking) return this.holdBest(count, "", block);
    this.notice = null;
    this.choose(sale.findFree(count, seat => sale.hall.block[seat] === block && !this.chosen.has(seat)));
    this.onChange();
  }

  /** Shows the failure of a call that was made for the buyer elsewhere. */
  report(failure: Failure) {
    this.notice = { kind: "failed", failure };
    this.onChange();
  }

  /** Looks at seats that have changed: a chosen one may be gone, and a bought one given back. */
  checkSeats(seats: number[] | null) {
    const { states } = this.sale;
    for (const seat of this.bought) if (states[seat] !== SeatState.SOLD) this.bought.delete(seat);
    const lost = (seats ?? [...this.chosen]).filter(seat => this.chosen.has(seat) && states[seat] !== SeatState.FREE);
    if (lost.length > 0 && !this.isBusy) this.lose(lost);
  }

  holdChosen() {
    const seats = [...this.chosen];
    return this.act(async () => {
      const request = { ...this.request, seats, allotment: this.sale.allotmentOf(seats[0])?.id ?? "" };
      this.keep(await send(requestId => this.api.seating.holdSeats({ ...request, requestId })));
      this.chosen.clear();
    });
  }

  /** Holds the best seats of a category, or places of the standing area `block`. The buyer's allotments come before the public sale. */
  holdBest(count: number, category: string, block = -1) {
    return this.act(async () => {
      const { sale } = this;
      const { hall } = sale;
      const isWanted = (seat: number) => (block < 0 ? !category || hall.categories[hall.category[seat]] === category : hall.block[seat] === block);
      const hasEnough = (id?: string) => sale.findFree(count, seat => isWanted(seat) && sale.allotmentOf(seat)?.id === id).length === count;
      // An allotment that opens later is the last resort, because its refusal tells the opening time.
      const allotment = sale.allotments.find(each => isOpen(each) && hasEnough(each.id)) ?? sale.allotments.find(each => hasEnough(each.id) && !hasEnough());
      const request = { ...this.request, count, category, zone: hall.blocks[block]?.name ?? "" };
      const hold = (id = "") => send(requestId => this.api.seating.holdBestAvailable({ ...request, allotment: id, requestId }));
      this.keep(await hold(allotment?.id).catch((failure: Failure) => (allotment && failure.reason === "NOT_ENOUGH_SEATS" ? hold() : Promise.reject(failure))));
      this.chosen.clear();
    });
  }

  /** Whether a hold may get more time, as far as this page knows. */
  canExtend({ name }: Claim): boolean {
    return (this.extensions.get(name) ?? 0) < (this.sale.performance.limits?.holdExtensionsMax ?? 1);
  }

  extend({ name }: Claim) {
    return this.act(async () => {
      this.keep(await send(requestId => this.api.seating.extendHold({ name, buyerId: this.id, requestId })).catch((failure: Failure) => {
        // Another page has had more time for it.
        if (failure.reason === "LIMIT_REACHED") this.extensions.set(name, Infinity);
        throw failure;
      }));
      this.extensions.set(name, (this.extensions.get(name) ?? 0) + 1);
    }, { LIMIT_REACHED: { kind: "noMoreTime" } });
  }

  release(claim: Claim) {
    return this.act(async () => {
      await send(requestId => this.api.seating.releaseHold({ name: claim.name, buyerId: this.id, requestId }));
      this.claims.delete(claim.name);
    });
  }

  wait(seats: number[], mayJoin?: () => Promise<boolean>) {
    return this.act(async () => {
      if (mayJoin && !(await mayJoin())) return;
      for (const seat of seats) {
        const request = { ...this.request, seat };
        const entry = await send(requestId => this.api.waitlist.joinWaitlist({ ...request, requestId }));
        this.waiting.set(seat, entry.position);
      }
    });
  }

  stopWaiting(seat: number) {
    return this.act(async () => {
      const request = { performance: this.performance, buyerId: this.id, seat };
      await send(requestId => this.api.waitlist.leaveWaitlist({ ...request, requestId }));
      this.waiting.delete(seat);
    });
  }

  waitAsGroup(category: string, count: number, mayJoin?: () => Promise<boolean>): Promise<void> {
    return this.act(async () => {
      if (mayJoin && !(await mayJoin())) return;
      this.groups.set(category, await send(requestId => this.api.waitlist.joinWaitlist({ ...this.request, category, count, requestId })));
    });
  }

  leaveGroup(category: string): Promise<void> {
    return this.act(async () => {
      await send(requestId => this.api.waitlist.leaveWaitlist({ performance: this.performance, buyerId: this.id, category, requestId }));
      this.groups.delete(category);
    });
  }

  /** Does one thing at a time, and keeps what went wrong as a notice. `notices` has those that only this step gives, by reason. */
  private async act(step: () => Promise<void>, notices: Record<string, Notice> = {}) {
    if (this.isBusy) return;
    this.isBusy = true;
    this.notice = null;
    this.onChange();
    try {
      await this.enqueue(step);
    } catch (error) {
      const failure = error as Failure;
      const notice = notices[failure.reason];
      if (notice) this.notice = notice;
      else this.fail(failure);
    }
    this.isBusy = false;
    this.onChange();
  }

  private fail(failure: Failure) {
    // Nobody knows whether it was done, or the page has shown something that is not so any more.
    if (failure.isTransient || OUTDATED.includes(failure.reason)) void this.refresh().catch(() => {});
    if (/^(ALLOTMENT_|ACCESS_CODE_|SEAT_BLOCKED)/.test(failure.reason)) this.sale.areAllotmentsStale = true;
    // It may have been paid for: the refresh tells.
    if (failure.reason === "HOLD_EXPIRED" || failure.reason === "HOLD_NOT_FOUND") return;
    const taken = failure.metadata.seats?.split(",").map(Number).filter(seat => this.chosen.has(seat)) ?? [];
    if (failure.reason === "SEAT_TAKEN" && taken.length > 0) {
      this.sale.markTaken(taken);
      this.lose(taken);
    } else this.notice = { kind: "failed", failure };
  }

  private lose(seats: number[]) {
    const wanted = this.notice?.kind === "lost" ? this.notice.wanted : this.chosen.size;
    for (const seat of seats) this.chosen.delete(seat);
    this.notice = { kind: "lost", seats, wanted, at: performance.now() };
    this.onChange();
  }

  private keep(hold: Hold) {
    const lengthMs = toMs(hold.remaining);
    const isPaying = hold.state === Hold_State.PAYING;
    const known = this.claims.get(hold.name);
    this.claims.set(hold.name, {
      name: hold.name,
      seats: hold.seats,
      amount: Number(hold.amountMinor),
      isOffer: hold.offer,
      isPaying,
      endsAt: performance.now() + lengthMs,
      lengthMs: Math.max(known?.lengthMs ?? 0, lengthMs),
      askedAt: known?.askedAt ?? -Infinity,
      goneAt: null,
      isOnMap: known?.isPaying === isPaying && known.isOnMap,
    });
    for (const seat of hold.seats) this.waiting.delete(seat);
  }

  private hasState(claim: Claim, state: SeatState): boolean {
    return claim.seats.every(seat => this.sale.states[seat] === state);
  }

  /** Whether the node is to be asked what has become of a claim: its time is over, or the map shows its seats in another state. */
  private isDue(claim: Claim, now: number): boolean {
    const isShown = this.hasState(claim, claim.isPaying ? SeatState.PAYING : SeatState.HELD);
    claim.isOnMap ||= isShown;
    const hasChanged = (claim.isOnMap && !isShown) || this.hasState(claim, SeatState.SOLD);
    const isOver = now > claim.endsAt + LAPSE_GRACE_MS;
    return (hasChanged || isOver) && now > claim.askedAt + (claim.isPaying && !hasChanged ? ASK_MS.paying : ASK_MS.usual);
  }

  /** Finds out from the map what has become of a claim that the node has no more. Until the map shows it, the claim stays as it is. */
  private conclude(claim: Claim) {
    const now = performance.now();
    const isSold = this.hasState(claim, SeatState.SOLD);
    const isFree = claim.isOnMap && claim.seats.some(seat => this.sale.states[seat] === SeatState.FREE);
    if (!isSold && !isFree && now < Math.max(claim.goneAt!, this.sale.liveSince) + this.sale.lagMs) return;
    this.claims.delete(claim.name);
    if (!isSold) this.notice = { kind: "lapsed" };
    else if (claim.isPaying || now < claim.endsAt + RESALE_MS) claim.seats.forEach(seat => this.bought.add(seat));
    else this.notice = { kind: "over" };
    this.onChange();
  }
}
