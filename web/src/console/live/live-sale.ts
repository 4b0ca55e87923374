// The seats of one date as they change. Changes go to listeners and not into Preact's state, so a burst of holds renders no page.

import { useEffect, useLayoutEffect, useReducer, useState } from "preact/hooks";
import { Allotments } from "../../element/allotments";
import { explain, type Failure } from "../../element/api";
import { Sale } from "../../element/sale";
import { Streams } from "../../element/streams";
import { SeatState } from "../../seat-state";
import { seatMapApi } from "../api/client";
import { ALLOTTED } from "../ui/seat-states";
import { type HallData, keepHall } from "./hall-data";

const TICK_MS = 500;
const RENDER_MS = 250;

/** Gets the seats that have changed, or null if all seats or the prices may have. */
type Listener = (seats: number[] | null) => void;

export class LiveSale {
  readonly hallData: HallData;
  /** Whether nothing has been heard of the seats for five seconds. */
  isOffline = false;
  private readonly listeners = new Set<Listener>();
  private readonly allotments: Allotments;

  /** The free seats of allotments are `FREE` in `sale.states`, and `sale.allotmentOf` tells them apart. */
  constructor(
    readonly sale: Sale,
    private readonly fail: (failure: Failure) => void,
  ) {
    this.hallData = keepHall(sale.venue.name, sale.hall);
    // The allotment of a free seat may have changed without its state.
    const seats = (changed: number[]): void =>
      this.tell([...changed, ...sale.allotments.flatMap(each => each.freeSeats)]);
    this.allotments = new Allotments(seatMapApi, sale, { buyerId: "", accessCode: "", id: null }, { seats, fail });
  }

  /** A `SeatState`, or `ALLOTTED`. */
  stateOf(seat: number): number {
    const state = this.sale.states[seat];
    return state === SeatState.FREE && this.sale.allotmentOf(seat) ? ALLOTTED : state;
  }

  /** The stream shows free and blocked seats of allotments alike, so a page that changes them calls this. */
  readAllotments(): Promise<void> {
    return this.allotments.read();
  }

  /** Returns the function that ends it. */
  watch(listener: Listener): () => void {
    this.listeners.add(listener);
    return () => void this.listeners.delete(listener);
  }

  follow(signal: AbortSignal): void {
    const streams = new Streams(this.sale, null, { seats: seats => this.tell(seats), fail: this.fail }, true);
    const timer = setInterval(() => {
      this.allotments.tick();
      if (streams.tick() === this.isOffline) return;
      this.isOffline = !this.isOffline;
      this.tell([]);
    }, TICK_MS);
    signal.addEventListener("abort", () => {
      clearInterval(timer);
      streams.close();
    });
  }

  private tell(seats: number[] | null): void {
    for (const listener of this.listeners) listener(seats);
  }
}

interface SaleQuery {
  data: LiveSale | undefined;
  error: unknown;
}

/** Follows the seats of `performances/{performance}` while the component is shown. `<Loaded>` takes the result. */
export function useLiveSale(name: string): SaleQuery {
  const [query, setQuery] = useState<SaleQuery>({ data: undefined, error: null });
  useEffect(() => {
    const shown = new AbortController();
    const { signal } = shown;
    const fail = (error: unknown): void => void (signal.aborted || setQuery(({ data }) => ({ data, error })));
    async function load(): Promise<void> {
      const live = new LiveSale(await Sale.load(seatMapApi, name, null, signal, fail), fail);
      await live.readAllotments();
      if (signal.aborted) return;
      live.follow(signal);
      setQuery({ data: live, error: null });
    }
    // Loading gives up when the sign-in has ended, and the page waits behind the new one.
    const begin = (): Promise<unknown> =>
      load().catch(error => (!signal.aborted && explain(error).isTokenRefused ? begin() : fail(error)));
    void begin();
    return () => shown.abort();
  }, [name]);
  return query;
}

/** Renders the component again when seats change, four times a second at most. With `seats`, only for those. */
export function useSeatChanges(live: LiveSale, seats?: readonly number[]): void {
  const [, render] = useReducer<number, void>(turn => turn + 1, 0);
  const [wanted] = useState<{ seats?: Set<number> }>({});
  wanted.seats = seats && new Set(seats);
  useLayoutEffect(() => {
    let timer = 0;
    const stop = live.watch(changed => {
      if (timer || (wanted.seats && changed && !changed.some(seat => wanted.seats?.has(seat)))) return;
      timer = window.setTimeout(() => {
        timer = 0;
        render();
      }, RENDER_MS);
    });
    return () => {
      stop();
      clearTimeout(timer);
    };
  }, [live, wanted]);
}
