// Waits for a buyer's turn in a waiting room.

import { durationMs } from "@bufbuild/protobuf/wkt";
import type { Earlybird } from "./client.js";
import { type Entrant, Entrant_State, type WaitingRoomStatus, WaitingRoomStatus_State } from "./generated/earlybird/v1/waiting_rooms_pb.js";
import { pausesOf } from "./pauses.js";

export interface TurnRequest {
  /** `waitingRooms/{room}`. */
  name: string;
  buyerId: string;
  /** `performances/{performance}` that the buyer wants. */
  performance: string;
  /** Whether a buyer whose turn is over gets a new number at the end of the queue. */
  rejoin?: boolean;
  /** A code that stands for one of the room's grades. */
  accessCode?: string;
}

export interface TurnOptions {
  /** Ends the wait with the code `Canceled`. The buyer keeps the number. */
  signal?: AbortSignal;
  /** Whether to keep waiting while the performance is sold out and its waitlists are open. The admission then lets the buyer join them. */
  waitlist?: boolean;
  /** Called before each pause, for showing the buyer's position. */
  onProgress?: (entrant: Entrant, status: WaitingRoomStatus) => void;
}

export interface Turn {
  /** `SOLD_OUT` and `CLOSED` are about the performance, and the buyer keeps the number. */
  outcome: "ADMITTED" | "OVER" | "NOT_ELIGIBLE" | "SOLD_OUT" | "CLOSED";
  entrant: Entrant;
}

const ENTRANT_OUTCOMES: Partial<Record<Entrant_State, Turn["outcome"]>> = {
  [Entrant_State.ADMITTED]: "ADMITTED",
  [Entrant_State.OVER]: "OVER",
};
/** A ready buyer calls every tick, to stay in the ready line. */
const WAITING_TICKS = 5;

/** Enters a waiting room, and polls until the buyer is admitted or cannot be. Calling it again continues with the same number. */
export async function waitForTurn(client: Earlybird, request: TurnRequest, { signal, waitlist, onProgress }: TurnOptions = {}): Promise<Turn> {
  const { waitingRooms } = client;
  const { buyerId, ...entry } = request;
  const { name, performance } = request;
  const entered = await waitingRooms.enterWaitingRoom({ ...entry, buyerIds: [buyerId] }, { signal });
  const refused = entered.entrants.find(({ state }) => state === Entrant_State.NOT_ELIGIBLE);
  if (refused) return { outcome: "NOT_ELIGIBLE", entrant: refused };
  for (;;) {
    const entrant = await waitingRooms.takeTurn({ name, buyerId, performance }, { signal });
    const outcome = ENTRANT_OUTCOMES[entrant.state];
    if (outcome) return { outcome, entrant };
    const status = await waitingRooms.getWaitingRoomStatus({ name }, { signal });
    const { state: sale, waitlistOpen } = status.dates.find(date => date.performance === performance) ?? {};
    if (sale === WaitingRoomStatus_State.SOLD_OUT && !(waitlist && waitlistOpen)) return { outcome: "SOLD_OUT", entrant };
    if (sale === WaitingRoomStatus_State.CLOSED) return { outcome: "CLOSED", entrant };
    onProgress?.(entrant, status);
    const tickMs = status.tick ? durationMs(status.tick) : 1_000;
    // The next call reports an abort.
    await pausesOf(client).wait(tickMs * (entrant.state === Entrant_State.READY ? 1 : WAITING_TICKS), signal);
  }
}
