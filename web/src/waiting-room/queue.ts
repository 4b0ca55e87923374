// One buyer's stay in a waiting room. The node keeps the place, so a new page only has to enter again.
//
// One loop makes all requests, one after the other, so a late answer cannot replace a newer one.

import { type Failure, isOwnerChange } from "../element/failure";
import { callRoom, fetchJson } from "./api";
import { computeNumber } from "./draw";
import { findDate, parseDuration, readTickMs, type Entrant, type Status } from "./messages";
import { choosePollMs } from "./polling";

/** The element, as its queue sees it. */
export interface QueueHost {
  server: string;
  room: string;
  buyer: string;
  accessCode: string;
  readPerformance(): string;
  readToken(): string | null;
  /** There is no token, or the node has refused it. */
  needToken(refusal: Failure | null): void;
  tokenAccepted(): void;
  changed(): void;
  failed(failure: Failure): void;
}

/** Five silent ticks remove a buyer from the ready line. */
const TURN_TICKS = { usual: 1, slow: 3 };
/** A tab that is shown again asks the node for the buyer's state at most this often: another device may have changed it. */
const REFRESH_TICKS = 10;
const BACKOFF_TICKS_MAX = 30;
/** One failed request is not worth a warning. */
const OFFLINE_FROM = 2;
/** Ends a step. The next token wakes the loop. */
const NO_TOKEN = Symbol();

export class Queue {
  status: Status | null = null;
  entrant: Entrant | null = null;
  /** The last refusal, unless a later request has succeeded. */
  failure: Failure | null = null;
  /** The buyer's request that has no answer yet. */
  wish: "leave" | "rejoin" | null = null;
  /** The sold-out date whose waitlists the buyer has asked for, although other dates are not sold out. */
  private waitlistDate = "";
  /** By `performance.now()`, as all times here. */
  private statusAt = -Infinity;
  private statusDueAt = 0;
  private isStatusStale = false;
  private entrantAt = 0;
  private isEntrantStale = false;
  private failuresInARow = 0;
  private isWoken = false;
  private endPause = () => {};

  constructor(private readonly host: QueueHost, private readonly signal: AbortSignal) {}

  get isOffline(): boolean {
    return this.failuresInARow >= OFFLINE_FROM;
  }

  get isCalled(): boolean {
    const { state, number = Infinity } = this.entrant ?? {};
    return state === "READY" || (state === "WAITING" && number <= (this.status?.called ?? 0));
  }

  /** Whether the buyer's admission waits for a new opening of the sale. Its time stands still until then. */
  get isPostponed(): boolean {
    const { status, entrant } = this;
    return entrant?.state === "ADMITTED" && !!status && findDate(status, entrant.performance ?? "")?.state === "BEFORE_SALE";
  }

  /** Whether only the selected date is sold out, and the buyer has yet to decide between its waitlists and another date. */
  get offersWaitlist(): boolean {
    const date = this.status && findDate(this.status, this.host.readPerformance());
    return date?.state === "SOLD_OUT" && !!date.waitlistOpen && this.status?.state !== "SOLD_OUT" && this.waitlistDate !== date.performance;
  }

  get remainingMs(): number {
    return Math.max(0, parseDuration(this.entrant?.remaining) - (this.isPostponed ? 0 : performance.now() - this.entrantAt));
  }

  /** The node's time in milliseconds since 1970. */
  get nodeTimeMs(): number {
    return Date.parse(this.status?.updateTime ?? "") + performance.now() - this.statusAt;
  }

  private get tickMs(): number {
    return readTickMs(this.status);
  }

  /** Starts the next step at once. */
  wake() {
    this.isWoken = true;
    this.endPause();
  }

  /** The tab is shown again, or the network is back. */
  refresh() {
    this.isStatusStale = true;
    this.isEntrantStale ||= performance.now() > this.entrantAt + REFRESH_TICKS * this.tickMs;
    this.wake();
  }

  request(wish: "leave" | "rejoin") {
    this.wish = wish;
    this.wake();
  }

  askForWaitlist() {
    this.waitlistDate = this.host.readPerformance();
    this.wake();
  }

  /** Runs until `signal`. */
  async run() {
    this.signal.addEventListener("abort", () => this.wake());
    while (!this.signal.aborted) {
      this.isWoken = false;
      const pauseMs = await this.step().catch(failure => this.fail(failure));
      if (this.signal.aborted) return;
      this.host.changed();
      if (!this.isWoken) await this.pause(pauseMs);
    }
  }

  private pause(ms: number): Promise<void> {
    return new Promise(resolve => {
      const timer = setTimeout(resolve, Math.ceil(ms));
      this.endPause = () => resolve(clearTimeout(timer));
    });
  }

  /** Returns the pause before the next step. */
  private async step(): Promise<number> {
    const isFresh = !this.isStatusStale && performance.now() < this.statusDueAt;
    const status = (isFresh && this.status) || (await this.readStatus());
    const isOpen = status.state !== "NOT_OPEN" && status.state !== "CLOSED";
    if (isOpen) await this.updateEntrant(status);
    this.failuresInARow = 0;
    this.failure = null;
    const number = this.entrant?.state === "WAITING" || this.isCalled ? (this.entrant?.number ?? 0) : 0;
    this.statusDueAt = this.statusAt + choosePollMs(status, number, Math.random());
    const statusMs = this.statusDueAt - performance.now();
    if (!isOpen) return statusMs;
    if (this.entrant?.state === "ADMITTED") return Math.min(statusMs, Math.max(this.remainingMs, this.tickMs));
    if (!this.wantsTurn(status)) return statusMs;
    const isSoldOut = findDate(status, this.host.readPerformance())?.state === "SOLD_OUT";
    return (isSoldOut ? TURN_TICKS.slow : TURN_TICKS.usual) * this.tickMs;
  }

  private async readStatus(): Promise<Status> {
    const wasPostponed = this.isPostponed;
    this.status = await fetchJson<Status>(`${this.host.server}/v1/${this.host.room}`);
    this.isEntrantStale ||= wasPostponed !== this.isPostponed;
    this.statusAt = performance.now();
    this.isStatusStale = false;
    return this.status;
  }

  private wantsTurn(status: Status): boolean {
    return this.isCalled && !this.offersWaitlist && findDate(status, this.host.readPerformance())?.state !== "CLOSED";
  }

  private async updateEntrant(status: Status) {
    const { wish, host } = this;
    const hasEnded = this.entrant?.state === "ADMITTED" && !this.remainingMs;
    if (wish === "leave") this.keep(await this.call("LeaveWaitingRoom", { buyerId: host.buyer }));
    else if (wish || !this.entrant || this.isEntrantStale || hasEnded) await this.enter(wish === "rejoin");
    if (this.wish === wish) this.wish = null;

    const { count = 0, randomness } = status.draw ?? {};
    const { entrant } = this;
    if (entrant?.state === "BEFORE_DRAW" && randomness) {
      if (!crypto.subtle) await this.enter(false);
      else this.entrant = { ...entrant, state: "WAITING", number: await computeNumber(status.name, count, randomness, entrant.arrival ?? 0) };
    }
    if (this.wantsTurn(status)) this.keep(await this.call("TakeTurn", { buyerId: host.buyer, performance: host.readPerformance() }));
  }

  private async enter(rejoin: boolean) {
    const { buyer, accessCode } = this.host;
    const code = accessCode && { accessCode, performance: this.host.readPerformance() };
    const { entrants } = await this.call<{ entrants: Entrant[] }>("EnterWaitingRoom", { buyerIds: [buyer], rejoin, ...code });
    this.keep(entrants[0]);
  }

  private keep(entrant: Entrant) {
    this.entrant = entrant;
    this.entrantAt = performance.now();
    this.isEntrantStale = false;
    this.host.tokenAccepted();
  }

  /** A waiting buyer makes no calls for a long time, so a token is renewed only when a call needs it. */
  private async call<Answer = Entrant>(method: string, request: object): Promise<Answer> {
    const { host, signal } = this;
    signal.throwIfAborted();
    const token = host.readToken();
    let refusal: Failure | null = null;
    try {
      if (token) return await callRoom<Answer>(host.server, token, method, { name: host.room, ...request });
    } catch (error) {
      refusal = error as Failure;
      if (!refusal.isTokenRefused) throw refusal;
    }
    signal.throwIfAborted();
    if (token === host.readToken()) host.needToken(refusal);
    throw NO_TOKEN;
  }

  /** Returns the pause before the next attempt. */
  private fail(failure: Failure | typeof NO_TOKEN): number {
    if (this.signal.aborted) return 0;
    if (failure === NO_TOKEN) return BACKOFF_TICKS_MAX * this.tickMs;
    const jitter = 1 - Math.random() / 2;
    // The room was created again, or the buyer was erased.
    if (failure.reason === "ENTRANT_NOT_FOUND") {
      if (this.wish === "leave") this.keep({ state: "OVER" });
      else this.entrant = null;
      this.wish = null;
      return this.tickMs;
    }
    if (isOwnerChange(failure) && this.isCalled) {
      this.failuresInARow++;
      return failure.retryMs * jitter;
    }
    if (failure.isTransient || failure.reason === "WAITING_ROOM_NOT_OPEN") {
      // A called buyer must be back in the ready line soon after a failover.
      const ticks = Math.min(2 ** this.failuresInARow++, this.isCalled ? TURN_TICKS.slow : BACKOFF_TICKS_MAX);
      return Math.max(failure.retryMs, ticks * this.tickMs * jitter);
    }
    if (failure.reason !== this.failure?.reason) this.host.failed(failure);
    this.failure = failure;
    this.failuresInARow = 0;
    this.wish = null;
    return failure.retryMs || BACKOFF_TICKS_MAX * this.tickMs * jitter;
  }
}
