// The rules of docs/api/errors-and-retries.md.

import { type DescMethod, getOption } from "@bufbuild/protobuf";
import { Code } from "@connectrpc/connect";
import type { EarlybirdError, ReasonName } from "./errors.js";
import { AccessCodes } from "./generated/earlybird/v1/access_codes_pb.js";
import { ApiKeys } from "./generated/earlybird/v1/api_keys_pb.js";
import { Catalog } from "./generated/earlybird/v1/catalog_pb.js";
import { CheckIns } from "./generated/earlybird/v1/check_ins_pb.js";
import { Checkouts } from "./generated/earlybird/v1/checkouts_pb.js";
import { Contacts } from "./generated/earlybird/v1/contacts_pb.js";
import { rules } from "./generated/earlybird/v1/options_pb.js";
import { OrderContacts } from "./generated/earlybird/v1/order_contacts_pb.js";
import { Reason } from "./generated/earlybird/v1/reason_pb.js";
import { Ballots } from "./generated/earlybird/v1/ballots_pb.js";
import { SignIn } from "./generated/earlybird/v1/sign_in_pb.js";
import { Staff } from "./generated/earlybird/v1/staff_pb.js";
import { WaitingRooms } from "./generated/earlybird/v1/waiting_rooms_pb.js";

/**
 * - `final`: a retry would fail in the same way.
 * - `unchanged`: the attempt had no effect, so every method can be retried.
 * - `unknown`: the attempt may have had an effect, so only an idempotent method can be retried.
 */
export type Outcome = "final" | "unchanged" | "unknown";

const OUTCOMES: Partial<Record<ReasonName, Outcome>> = {
  NOT_OWNER: "unchanged",
  DRAINING: "unchanged",
  DEADLINE_EXCEEDED: "unchanged",
  OVERLOADED: "unchanged",
  OWNER_LOST: "unknown",
  OWNER_SILENT: "unknown",
  STORE_UNAVAILABLE: "unknown",
  SHARD_RESTARTED: "unknown",
  PAYMENT_UNKNOWN: "unknown",
};
const TLS_FAILURE = /CERT|^ERR_SSL_|^ERR_TLS_|^UNABLE_TO_/;
const BACKOFF_MIN_MS = 50;
const BACKOFF_MAX_MS = 2_000;

export function classify(error: EarlybirdError): Outcome {
  if (error.reason && error.reason in Reason) return OUTCOMES[error.reason] ?? "final";
  for (let cause = error.cause; cause instanceof Error; cause = cause.cause) {
    // A host name with several addresses fails with one error for each.
    const { code, syscall }: NodeJS.ErrnoException = cause instanceof AggregateError ? cause.errors[0] : cause;
    if (TLS_FAILURE.test(String(code))) return "final";
    if (syscall === "connect" || syscall === "getaddrinfo") return "unchanged";
  }
  return error.code === Code.Unavailable || error.code === Code.DeadlineExceeded ? "unknown" : "final";
}

/** Whether the next attempt should go to another node. `failures` counts the earlier attempts of the call. */
export function blamesNode({ reason }: EarlybirdError, failures: number): boolean {
  // These two are about the performance or the provider, so another node would answer alike.
  if (reason === "OVERLOADED" || reason === "PAYMENT_UNKNOWN") return false;
  // The next endpoint may be the very owner that has failed. Only a repeated loss suggests that this node is cut off.
  return failures > 0 || (reason !== "OWNER_LOST" && reason !== "NOT_OWNER");
}

export const isReadOnly = (method: DescMethod): boolean => getOption(method, rules).readOnly;

/** These have no request id, but a repetition changes nothing. */
const REPEATABLE: readonly DescMethod[] = [
  AccessCodes.method.redeemAccessCode,
  AccessCodes.method.revokeAccessCode,
  ApiKeys.method.revokeApiKey,
  CheckIns.method.checkIn,
  CheckIns.method.undoCheckIn,
  CheckIns.method.revokeScanner,
  Contacts.method.updateContact,
  Contacts.method.requestErasure,
  Contacts.method.dismissErasureRequest,
  Checkouts.method.openSale,
  OrderContacts.method.setOrderContact,
  OrderContacts.method.sendOrderLink,
  OrderContacts.method.claimShare,
  OrderContacts.method.separateAccount,
  SignIn.method.endSessions,
  Ballots.method.createBallot,
  Ballots.method.updateBallot,
  Ballots.method.cancelBallot,
  Ballots.method.apply,
  Ballots.method.withdrawApplication,
  Catalog.method.uploadPicture,
  Staff.method.inviteStaff,
  Staff.method.removeStaff,
  Staff.method.endStaffSession,
  WaitingRooms.method.createWaitingRoom,
  WaitingRooms.method.enterWaitingRoom,
  WaitingRooms.method.takeTurn,
  WaitingRooms.method.leaveWaitingRoom,
  WaitingRooms.method.admitBuyer,
  WaitingRooms.method.drawLocally,
];

export const isRepeatable = (method: DescMethod): boolean => isReadOnly(method) || REPEATABLE.includes(method);

export const hasRequestId = (method: DescMethod): boolean => "requestId" in method.input.field;

/** The pause after a number of failed attempts: the node's delay, or else exponential backoff. Both have jitter. */
export function chooseDelayMs(error: EarlybirdError, failures: number): number {
  if (error.retryDelayMs > 0) return error.retryDelayMs + Math.random() * BACKOFF_MIN_MS;
  return Math.min(BACKOFF_MAX_MS, BACKOFF_MIN_MS * 2 ** (failures - 1)) * (0.5 + Math.random() / 2);
}
