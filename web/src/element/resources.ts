// The resources of a performance that need no token, so that a proxy can cache them for a whole crowd.

import { fromBinary } from "@bufbuild/protobuf";
import { type Performance, PublicTermsSchema, type SalePause, type Venue } from "../api/earlybird/v1/catalog_pb";

const READ_MS_MAX = 10_000;

/** The parts that the resource `/seats` and the API's `SeatMap` share. */
export interface SeatsSnapshot {
  states: Uint8Array;
  version: bigint;
  generation: bigint;
  performanceEtag: string;
  cancelled: boolean;
  pause?: Pick<SalePause, "reason" | "holdsWait" | "pauseTime">;
  /** Set while the node has no stream for a new map. */
  pollMs?: number;
}

/** Null without a `server`, and after any failure. The same call of the API then tells the cause. */
async function fetchResource<T>(server: string | null, path: string, read: (response: Response) => Promise<T>): Promise<T | null> {
  if (server === null) return null;
  return fetch(`${server.replace(/\/$/, "")}/v1/${path}`, { signal: AbortSignal.timeout(READ_MS_MAX) })
    .then(response => (response.ok ? read(response) : null))
    .catch(() => null);
}

export const fetchTerms = (server: string | null, name: string): Promise<{ performance?: Performance; venue?: Venue } | null> =>
  fetchResource(server, `${name}/terms`, async response => fromBinary(PublicTermsSchema, new Uint8Array(await response.arrayBuffer())));

export const fetchSeats = (server: string | null, name: string): Promise<SeatsSnapshot | null> =>
  fetchResource(server, `${name}/seats`, async response => {
    const body = await response.json();
    const states = Uint8Array.from(body.states);
    return { ...body, states, version: BigInt(body.version), generation: BigInt(body.generation) };
  });
