// The requests that continue a broken stream without gaps or duplicates: see docs/api/streams.md.

import type { DescMethod, Message } from "@bufbuild/protobuf";
import { Changes, type ReadChangesRequest, type ReadChangesResponse } from "./generated/earlybird/v1/changes_pb.js";
import { Seating, type WatchSeatMapRequest, type WatchSeatMapResponse } from "./generated/earlybird/v1/seating_pb.js";
import { Waitlist, type WatchOffersRequest, type WatchOffersResponse } from "./generated/earlybird/v1/waitlist_pb.js";

/** Returns the request that continues a stream after a message. */
export type Resume = (request: Message, received: Message) => Message;

function resumeChanges(request: ReadChangesRequest, { cursor }: ReadChangesResponse): ReadChangesRequest {
  return { ...request, cursor };
}

function resumeSeatMap(request: WatchSeatMapRequest, { update }: WatchSeatMapResponse): WatchSeatMapRequest {
  if (!update.case) return request;
  const resumeGeneration = update.case === "snapshot" ? update.value.generation : request.resumeGeneration;
  return { ...request, resumeVersion: update.value.version, resumeGeneration };
}

function resumeOffers(request: WatchOffersRequest, { news }: WatchOffersResponse): WatchOffersRequest {
  if (!news.case) return request;
  const others = request.knownOffers.filter(offer => offer.hold !== news.value.hold);
  return { ...request, knownOffers: news.case === "offer" ? [...others, news.value] : others };
}

export const RESUMES = new Map<DescMethod, unknown>([
  [Changes.method.readChanges, resumeChanges],
  [Seating.method.watchSeatMap, resumeSeatMap],
  [Waitlist.method.watchOffers, resumeOffers],
]) as ReadonlyMap<DescMethod, Resume>;
