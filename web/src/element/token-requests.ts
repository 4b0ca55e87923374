// Asks the page for another token, until it gives one, and never so often that its backend is flooded.

import type { Failure } from "./api";

/** From one request to the next, if the page gives no token, or only such as are refused. */
const RETRY_MS = 5_000;
/** So many tokens in a row may be refused without a fault of the page: the one from before a change of buyer, and one that was on its way. */
const AT_ONCE_MAX = 2;
/** A token that is no good is refused at once. One that lasted so long has served, and the next refusal is a new matter. */
const SERVED_MS = 2_000;

export class TokenRequests {
  /** Runs while a token is wanted. */
  private timer = 0;
  private inARow = 0;
  private askedAt = 0;
  private stoppedAt = 0;
  /** Why the present token was refused. */
  private failure: Failure | null = null;

  /** `giveUp` is told when asking has not helped. The page is asked on all the same. */
  constructor(private readonly ask: () => void, private readonly giveUp: (failure: Failure) => void) {}

  /** The present token is nearly over. */
  renew() {
    if (this.timer) return;
    this.inARow = 0;
    this.request();
  }

  /** The present token was refused. Several calls may fail for it: the page hears of it once. */
  replace(failure: Failure) {
    this.failure = failure;
    if (this.timer) return;
    if (performance.now() > this.stoppedAt + SERVED_MS) this.inARow = 0;
    this.request();
  }

  /** The element begins anew, or for another buyer or performance, so a refusal is to be expected. */
  forgive() {
    this.inARow = 0;
  }

  /** Another token has come, or none is needed any more. */
  stop() {
    clearTimeout(this.timer);
    this.timer = 0;
    this.stoppedAt = performance.now();
    this.failure = null;
  }

  private request() {
    if (this.inARow < AT_ONCE_MAX) return this.askNow();
    this.timer = window.setTimeout(() => this.askNow(), this.askedAt + RETRY_MS - performance.now());
    if (this.failure) this.giveUp(this.failure);
  }

  private askNow() {
    this.inARow++;
    this.askedAt = performance.now();
    // Before the page is asked, which may answer at once.
    this.timer = window.setTimeout(() => this.request(), RETRY_MS);
    this.ask();
  }
}
