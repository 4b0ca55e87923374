// Why an action or a read has failed, in a manager's words.

import { ConnectError } from "@connectrpc/connect";
import { BadRequestSchema } from "../../../api/google/rpc/error_details_pb.js";
import { explain } from "../../element/api";
import { language } from "../text/language";
import { REASONS } from "../text/reasons";
import { words } from "../text/words";

/** A refusal by the console itself. `path` is that of a form's field, or empty. */
export class Refusal extends Error {
  constructor(
    message: string,
    readonly path: string = "",
  ) {
    super(message);
  }
}

/** One cause of a refusal. It stands at the field with its `path`, or else at one whose `refusals` name it. */
export interface Violation extends Pick<Problem, "message" | "reason" | "field"> {
  path: string;
}

export class Violations extends Refusal {
  constructor(readonly list: Violation[]) {
    super(list.map(each => each.message).join(" "));
  }
}

export interface Problem {
  message: string;
  /** The API's reason, such as `CODE_EXISTS`; may be empty. */
  reason: string;
  /** The refused field of the request, such as `performance.prices[0]`; may be empty. */
  field: string;
  /** The request may have taken effect, and may be repeated with its id. */
  isUnknown: boolean;
}

const RESOURCE_NAME =
  /["`]?\b(performances|venues|shows|campaigns|coupons|jobs|members|contacts|waitingRooms|ballots|apiKeys|staff|pictures|nodes|accessCodeSets|mail)\/[\w/%:@-]+["`]?/g;
const API_NAME = /\b[a-z]+(_[a-z]+)+\b/g;
/** The node explains these to programmers. */
const TECHNICAL = ["PERMISSION_DENIED", "ETAG_MISMATCH", "REQUEST_ID_REUSED"];

/** Turns a message for programmers into a sentence without names of the API. */
export function toSentence(message: string): string {
  const plain = message
    .replace(RESOURCE_NAME, "this one")
    .replace(API_NAME, name => name.replace(/_minor$/, "").replaceAll("_", " "))
    .replaceAll("`", "");
  return plain.charAt(0).toUpperCase() + plain.slice(1);
}

export function readProblem(error: unknown): Problem {
  if (error instanceof Refusal) return { message: error.message, reason: "", field: "", isUnknown: false };
  if (error instanceof Error && !(error instanceof ConnectError)) {
    reportError(error);
    return { message: words.pageFailed, reason: "", field: "", isUnknown: false };
  }
  const { reason, message, isTransient } = explain(error);
  const violation =
    error instanceof ConnectError ? error.findDetails(BadRequestSchema)[0]?.fieldViolations[0] : undefined;
  const [exact, general] = [violation?.description ?? message, REASONS[reason]];
  // The node writes English, and is more exact than its reason.
  const isReadable =
    language === "en" && exact !== "" && !TECHNICAL.includes(reason) && exact.search(RESOURCE_NAME) < 0;
  const text = general && !isReadable ? general : words.refused(toSentence(exact));
  return {
    message: isTransient ? (general ?? words.noAnswer) : text,
    reason,
    field: violation?.field ?? "",
    isUnknown: isTransient,
  };
}

/** Resolves to null if the node refuses `call` for one of `reasons`. */
export const unless = <Result>(call: Promise<Result>, ...reasons: string[]): Promise<Result | null> =>
  call.catch(error => (reasons.includes(explain(error).reason) ? null : Promise.reject(error)));
