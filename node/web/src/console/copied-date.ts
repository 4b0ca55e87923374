// The terms of a further date, made from those of an existing one.

import { clone } from "@bufbuild/protobuf";
import { type Timestamp, timestampFromMs } from "@bufbuild/protobuf/wkt";
import { type Performance, PerformanceSchema, SalePhase_Kind } from "../../api/earlybird/v1/catalog_pb.js";
import { toMs } from "../time";

const DAY_MS = 86_400_000;

/** Moves the times that a postponement moves. The node ignores the fields that it sets itself. */
export function copyDate(original: Performance, startMs: number): Performance {
  const copy = clone(PerformanceSchema, original);
  const formerMs = toMs(original.startTime);
  const shift = (time?: Timestamp): Timestamp | undefined => time && timestampFromMs(toMs(time) + startMs - formerMs);
  copy.startTime = timestampFromMs(startMs);
  copy.companionReleaseTime = shift(copy.companionReleaseTime);
  for (const allotment of copy.allotments) allotment.releaseTime = shift(allotment.releaseTime);
  if (copy.refundPolicy) copy.refundPolicy.closeTime = copy.refundPolicy.closeBeforeStart ? undefined : shift(copy.refundPolicy.closeTime);
  for (const [index, phase] of [...copy.phases.entries()].reverse()) {
    phase.closeTime = shift(phase.closeTime);
    const isAtDoor = copy.phases[index - 1]?.kind === SalePhase_Kind.GENERAL && toMs(phase.openTime) + DAY_MS >= formerMs;
    if (!isAtDoor) break;
    phase.openTime = shift(phase.openTime);
  }
  return copy;
}
