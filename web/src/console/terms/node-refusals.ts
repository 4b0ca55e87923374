// Says the node's commonest refusals of terms in the form's words, and what to do.

import { ConnectError } from "@connectrpc/connect";
import type { Performance, Venue } from "../../../api/earlybird/v1/catalog_pb.js";
import { BadRequestSchema } from "../../../api/google/rpc/error_details_pb.js";
import { toMs } from "../../time";
import { api } from "../api/client";
import { Refusal, readProblem } from "../api/problem";
import { findRefused } from "../ui/field-errors";
import { MINUTE_MS } from "./moments";
import { words } from "./words";

const readCause = (error: unknown): string =>
  (error instanceof ConnectError && error.findDetails(BadRequestSchema)[0]?.fieldViolations[0]?.description) || "";

function describe(field: string, cause: string, { phases, limits }: Performance): string {
  if (cause === "must not be less than hold_ttl") return words.belowHold(words.holdMinutes);
  if (cause === "must not be less than offer_ttl")
    return words.belowOffer(Math.ceil(toMs(limits?.offerTtl) / MINUTE_MS));
  if (!cause.startsWith("overlaps phases")) return "";
  const [first, second] = [cause, field].map(text =>
    words.phaseOf(phases[Number(/\[(\d+)\]/.exec(text)?.[1])].grades.join()),
  );
  return words.overlap(words.closes(first), words.opens(second));
}

/** Has the node check a new date, or the `paths` of a stored one. Other refusals than the known ones stay as they are. */
export async function validateTerms(performance: Performance, venue: Venue, paths?: string[]): Promise<void> {
  const { categories, capacity, timeZone } = venue;
  const request = { performance, updateMask: paths && { paths }, venue: { categories, capacity, timeZone } };
  await api.catalog.validatePerformance(request).catch(error => {
    const problem = readProblem(error);
    const message = describe(problem.field, readCause(error), performance);
    throw message ? new Refusal(message, findRefused(document.body, error, problem)) : error;
  });
}
