// Says the node's commonest refusals of terms and codes in the form's words, and what to do.

import { ConnectError } from "@connectrpc/connect";
import type { Performance } from "../../../api/earlybird/v1/catalog_pb.js";
import { BadRequestSchema } from "../../../api/google/rpc/error_details_pb.js";
import { toMs } from "../../time";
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

/** For an error of `ValidatePerformance`. Others than the known ones stay as they are. */
export function rewordTerms(error: unknown, date: Performance): unknown {
  const problem = readProblem(error);
  const message = describe(problem.field, readCause(error), date);
  return message ? new Refusal(message, findRefused(document.body, error, problem)) : error;
}

/** For the code whose field is at `path`. `CAMPAIGN_EXISTS` stays an error of the node, because another id cures it. */
export function rewordCode(error: unknown, path: string): unknown {
  const { message, reason, isUnknown } = readProblem(error);
  if (isUnknown || reason === "CAMPAIGN_EXISTS") return error;
  return new Refusal(reason === "CODE_EXISTS" ? words.codeTaken : message, path);
}
