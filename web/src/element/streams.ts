// What comes in by itself: the seats, and offers to the buyer.
//
// Without TLS a browser has six connections to a node, for all of its tabs, and a stream takes one for as long as it is open. So a page
// that nobody sees has none, but for that of offers while its buyer waits for a seat.

import type { Failure } from "./api";
import type { Buyer } from "./buyer";
import type { Sale } from "./sale";

/** When two clocks differ by so much more than before, the machine has slept. */
const SLEEP_MS = 2_000;
/** A connection that is back by then was never away. */
const OFFLINE_MS = 5_000;

export interface Listener {
  /** Seats have changed; all of them if none are named. */
  seats(seats: number[] | null): void;
  /** The seats cannot be followed any more. */
  fail(failure: Failure): void;
}

export class Streams {
  private current = new AbortController();
  private offers: AbortController | null = null;
  private drift = Date.now() - performance.now();
  private heardAt = performance.now();

  /** With `hasNoClaims`, the page knows that the buyer neither holds nor waits. */
  constructor(private readonly sale: Sale, private readonly buyer: Buyer | null, private readonly on: Listener, hasNoClaims: boolean) {
    document.addEventListener("visibilitychange", this.resume);
    this.open();
    if (!hasNoClaims) this.refresh();
  }

  close() {
    document.removeEventListener("visibilitychange", this.resume);
    this.current.abort();
    this.followOffers(false);
  }

  /** Opens them anew. What was missed in between is told first. */
  private open() {
    this.current.abort();
    const { signal } = (this.current = new AbortController());
    if (!document.hidden) void this.sale.follow(signal, this.on.seats).then(failure => failure && this.on.fail(failure));
    this.followOffers(false);
    this.followOffers();
  }

  /** Only a buyer who waits can get an offer. The stream begins with the offers that are open, so none is missed. */
  private followOffers(isWanted = !!(this.buyer?.waiting.size || this.buyer?.groups.size)) {
    if (isWanted === !!this.offers) return;
    this.offers?.abort();
    this.offers = isWanted ? new AbortController() : null;
    if (this.offers) void this.buyer?.hearOffers(this.offers.signal);
  }

  /** The page was shown or hidden, it has a new token, or the machine has slept, which ends connections without a word. */
  readonly resume = () => {
    this.open();
    if (!document.hidden) this.refresh();
  };

  private refresh() {
    this.buyer?.refresh().catch((failure: Failure) => !failure.isTransient && this.on.fail(failure));
  }

  /** Looks after them, some times a second. Returns whether nothing is heard of the seats. */
  tick(): boolean {
    const now = performance.now();
    // This clock stands still while a machine sleeps, and the other one does not.
    const drift = Date.now() - now;
    if (Math.abs(drift - this.drift) > SLEEP_MS) this.resume();
    this.drift = drift;
    this.followOffers();
    if (this.sale.liveSince <= now || document.hidden) this.heardAt = now;
    return now > this.heardAt + OFFLINE_MS;
  }
}
