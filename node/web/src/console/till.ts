// Sends the counter's requests, so that each takes effect once. A request stays in the tab's storage until it has a definite answer: after a
// lost reply, a reload or a new sign-in, the only way on is to send the same request with the same id.

import { timestampFromMs } from "@bufbuild/protobuf/wkt";
import type { Order, SalesChannel } from "../../api/earlybird/v1/orders_pb.js";
import type { Hold } from "../../api/earlybird/v1/seating_pb.js";
import { createUuid, explain, send } from "../element/api";
import type { ConsoleApi } from "./api";

const CALL = { timeoutMs: 10_000 };
/** The node remembers a request id for 30 minutes. */
const RETRY_MS_MAX = 25 * 60_000;

/** Named seats, or else the best `count`. */
export interface Wanted {
  seats: number[];
  count: number;
  category: string;
  zone: string;
  allotment: string;
}

/** Only values that JSON can hold. */
export type TillRequest = { buyerId: string; contact?: Record<string, string> } & (
  | { does: "hold"; wanted: Wanted }
  | { does: "reserve"; wanted: Wanted; untilMs: number }
  | { does: "give"; wanted: Wanted; note: string }
  | { does: "sell"; hold: string; amountMinor: string; channel: SalesChannel; tickets: { seat: number; ticketType: string }[]; reference: string }
  | { does: "exchange"; order: string; oldSeats: number[]; newSeats: number[] }
);

interface Stored {
  pending?: { request: TillRequest; requestId: string; sentAt: number } | undefined;
  /** The hold that is on the counter. */
  hold?: { name: string; buyerId: string; isReservation?: boolean } | undefined;
}

export class Till {
  private stored: Stored;
  private readonly key: string;

  constructor(private readonly api: ConsoleApi, private readonly performance: string) {
    this.key = `earlybird-till ${performance}`;
    this.stored = JSON.parse(sessionStorage.getItem(this.key) ?? "{}");
  }

  /** The request that has no definite answer yet. */
  get pending(): TillRequest | undefined {
    return this.stored.pending?.request;
  }

  get canRetry(): boolean {
    return Date.now() < (this.stored.pending?.sentAt ?? 0) + RETRY_MS_MAX;
  }

  get hold(): Stored["hold"] {
    return this.stored.hold;
  }

  /** Forgets the request and the hold. */
  clear(): void {
    this.store({});
  }

  /** Puts a telephone reservation on the counter. */
  takeReservation({ name, buyerId }: Hold): void {
    this.store({ hold: { name, buyerId, isReservation: true } });
  }

  /** Notes a request for `finish`. There must be no pending one. */
  begin(request: TillRequest): void {
    this.store({ ...this.stored, pending: { request, requestId: createUuid(), sentAt: Date.now() } });
  }

  /** Sends the pending request. After a failure it is still pending if its outcome is unknown. */
  async finish(): Promise<Hold | Order> {
    if (!this.stored.pending) throw new Error("no request is pending");
    const { request, requestId } = this.stored.pending;
    try {
      const answer = await send(() => this.call(request, requestId));
      this.store(request.does === "hold" ? { hold: { name: answer.name, buyerId: answer.buyerId } } : {});
      return answer;
    } catch (error) {
      if (!explain(error).isTransient) this.store({ hold: this.hold });
      throw error;
    }
  }

  private call(request: TillRequest, requestId: string): Promise<Hold | Order> {
    const { api, performance } = this;
    const { buyerId, contact = {} } = request;
    switch (request.does) {
      case "hold": {
        const { seats, count, category, zone, allotment } = request.wanted;
        const common = { performance, buyerId, allotment, boxOffice: true, requestId };
        return seats.length ? api.seating.holdSeats({ ...common, seats }, CALL) : api.seating.holdBestAvailable({ ...common, count, category, zone }, CALL);
      }
      case "reserve":
        return api.boxOffice.createLongHold({ ...request.wanted, performance, buyerId, contact, expireTime: timestampFromMs(request.untilMs), requestId }, CALL);
      case "give":
        return api.boxOffice.issueComplimentary({ ...request.wanted, performance, buyerId, contact, note: request.note, requestId }, CALL);
      case "sell": {
        const { hold, amountMinor, channel, tickets, reference } = request;
        return api.boxOffice.sellHold({ hold, buyerId, contact, amountMinor: BigInt(amountMinor), channel, tickets, reference, requestId }, CALL);
      }
      case "exchange":
        return api.orders.exchangeSeats({ name: request.order, oldSeats: request.oldSeats, newSeats: request.newSeats, requestId }, CALL);
    }
  }

  private store(stored: Stored): void {
    this.stored = stored;
    sessionStorage.setItem(this.key, JSON.stringify(stored));
  }
}
