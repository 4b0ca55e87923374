// The allotments that a buyer, or the box office, may use. The stream shows their free seats as blocked, so `ListAllotments` says which are free.

import type { AllotmentStatus } from "../api/earlybird/v1/allotments_pb";
import { toMs } from "../time";
import { send, type Api, type Failure } from "./api";
import type { Sale } from "./sale";

/** The shortest time between two calls. It also lets the list catch up with the stream. */
const READ_MS = 2_000;

export interface AllotmentFilter {
  /** Empty for the box office. */
  buyerId: string;
  accessCode: string;
  /** Only this allotment; null for all. */
  id: string | null;
}

export const isOpen = ({ openTime }: AllotmentStatus): boolean => toMs(openTime) <= Date.now();

export class Allotments {
  private readAt = -Infinity;
  private isReading = false;

  constructor(
    private readonly api: Api,
    private readonly sale: Sale,
    private readonly filter: AllotmentFilter,
    private readonly on: { seats(seats: number[]): void; fail(failure: Failure): void },
  ) {}

  /** Reads the list again if it is out of date. Call it a few times a second. */
  tick(): void {
    if (this.sale.areAllotmentsStale && !this.isReading && performance.now() > this.readAt + READ_MS) void this.read();
  }

  async read(): Promise<void> {
    const { api, sale, filter: { buyerId, accessCode, id } } = this;
    sale.areAllotmentsStale = false;
    // Most performances have no allotments, and need no call. A code is checked once.
    if (!sale.performance.allotments.length && !sale.allotments.length && (!accessCode || this.readAt > 0)) return;
    this.isReading = true;
    try {
      const { allotments } = await send(() => api.allotments.listAllotments({ parent: sale.performance.name, buyerId, accessCode }));
      this.on.seats(sale.setAllotments(allotments.filter(each => id === null || each.id === id)));
    } catch (error) {
      const failure = error as Failure;
      sale.areAllotmentsStale ||= failure.isTransient;
      if (!failure.isTransient) {
        this.on.seats(sale.setAllotments([]));
        this.on.fail(failure);
      }
    }
    this.isReading = false;
    this.readAt = performance.now();
  }
}
