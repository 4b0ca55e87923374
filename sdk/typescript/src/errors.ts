// The errors of a call, which are the same for unary calls and for commands of a session.

import { durationMs } from "@bufbuild/protobuf/wkt";
import { Code, ConnectError } from "@connectrpc/connect";
import type { Reason } from "./generated/earlybird/v1/reason_pb.js";
import type { SessionError } from "./generated/earlybird/v1/seating_pb.js";
import { BadRequestSchema, ErrorInfoSchema, RetryInfoSchema } from "./generated/google/rpc/error_details_pb.js";

/** A name from reason.proto. A newer node may send others. */
export type ReasonName = keyof typeof Reason;

export interface ErrorFacts {
  code: Code;
  reason?: string;
  metadata?: Record<string, string>;
  seats?: number[];
  retryDelayMs?: number;
  violations?: { field: string; description: string }[];
  cause?: unknown;
}

/** A failed call. Reasons that a shop often meets have subclasses. */
export class EarlybirdError extends Error {
  /** The gRPC code. */
  readonly code: Code;
  /** The stable reason. Empty if the error is not from a node, as with a lost connection. */
  readonly reason: ReasonName | "";
  readonly metadata: Record<string, string>;
  /** The seats that the error is about. */
  readonly seats: number[];
  /** The time that the node asks the caller to wait, or 0. */
  readonly retryDelayMs: number;
  /** The invalid fields of the request. */
  readonly violations: { field: string; description: string }[];
  /** Whether the call may have taken effect. If so, repeat it only with `requestId`. */
  outcomeUnknown = false;
  /** The id that was sent, if the method has one. */
  requestId?: string;

  constructor(message: string, facts: ErrorFacts) {
    super(message, facts.cause === undefined ? undefined : { cause: facts.cause });
    this.name = new.target.name;
    this.code = facts.code;
    this.reason = (facts.reason ?? "") as ReasonName | "";
    this.metadata = facts.metadata ?? {};
    this.seats = facts.seats ?? [];
    this.retryDelayMs = facts.retryDelayMs ?? 0;
    this.violations = facts.violations ?? [];
  }
}

/** The `seats` are taken. No seat was held. */
export class SeatTaken extends EarlybirdError {}
/** The buyer has just given up the `seats`, and must wait for `retryDelayMs`. */
export class SeatGivenBack extends EarlybirdError {}
/** Too few seats are free. */
export class NotEnoughSeats extends EarlybirdError {
  readonly free = Number(this.metadata.free ?? 0);
}
/** No sale phase is open: see `metadata.open_time`. */
export class SaleNotOpen extends EarlybirdError {}
/** Only a presale is open, and not for this buyer. */
export class PresaleOnly extends EarlybirdError {}
/** The sale is paused: see `metadata.pause_reason`. */
export class SalePaused extends EarlybirdError {}
/** The buyer has reached a limit of the performance: see `metadata.max`. */
export class LimitReached extends EarlybirdError {}
/** The hold's deadline has passed. */
export class HoldExpired extends EarlybirdError {}
/** The hold does not exist, or has ended. */
export class HoldNotFound extends EarlybirdError {}
/** The amount differs from the price. */
export class AmountMismatch extends EarlybirdError {
  readonly expectedMinor = BigInt(this.metadata.expected_minor ?? 0);
}
/** The provider declined the payment. */
export class PaymentDeclined extends EarlybirdError {
  readonly providerReason = this.metadata.provider_reason ?? "";
}
/** The hold is already being paid: poll the order in `metadata.order`. */
export class PaymentInProgress extends EarlybirdError {}
/** The provider has not answered yet. Never start a second payment. */
export class PaymentUnknown extends EarlybirdError {}
/** The provider refused the refund. */
export class RefundFailed extends EarlybirdError {}
/** The allotment has not opened, was released, or is not for this buyer: see `metadata.cause`. */
export class AllotmentClosed extends EarlybirdError {}
/** The access code is unknown, revoked, or not for this performance. */
export class AccessCodeInvalid extends EarlybirdError {}
/** The access code has as many buyers as it allows. */
export class AccessCodeUsed extends EarlybirdError {}
/** No campaign for this performance has the promo code. */
export class PromoCodeInvalid extends EarlybirdError {}
/** The buyer may not make this exchange: see `metadata.cause`. */
export class ExchangeNotAllowed extends EarlybirdError {}
/** The ticket type is only for the box office, or for other grades. */
export class TicketTypeRestricted extends EarlybirdError {}
/** The buyer has no valid admission from the room in `metadata.waiting_room`. */
export class NotAdmitted extends EarlybirdError {}
/** Buyers cannot enter the waiting room yet. */
export class WaitingRoomNotOpen extends EarlybirdError {}

const CLASSES: Partial<Record<ReasonName, typeof EarlybirdError>> = {
  SEAT_TAKEN: SeatTaken,
  SEAT_GIVEN_BACK: SeatGivenBack,
  NOT_ENOUGH_SEATS: NotEnoughSeats,
  SALE_NOT_OPEN: SaleNotOpen,
  PRESALE_ONLY: PresaleOnly,
  SALE_PAUSED: SalePaused,
  LIMIT_REACHED: LimitReached,
  HOLD_EXPIRED: HoldExpired,
  HOLD_NOT_FOUND: HoldNotFound,
  AMOUNT_MISMATCH: AmountMismatch,
  PAYMENT_DECLINED: PaymentDeclined,
  PAYMENT_IN_PROGRESS: PaymentInProgress,
  PAYMENT_UNKNOWN: PaymentUnknown,
  REFUND_FAILED: RefundFailed,
  ALLOTMENT_CLOSED: AllotmentClosed,
  ACCESS_CODE_INVALID: AccessCodeInvalid,
  ACCESS_CODE_USED: AccessCodeUsed,
  PROMO_CODE_INVALID: PromoCodeInvalid,
  EXCHANGE_NOT_ALLOWED: ExchangeNotAllowed,
  TICKET_TYPE_RESTRICTED: TicketTypeRestricted,
  NOT_ADMITTED: NotAdmitted,
  WAITING_ROOM_NOT_OPEN: WaitingRoomNotOpen,
};

function createError(message: string, facts: ErrorFacts): EarlybirdError {
  const Class = CLASSES[facts.reason as ReasonName] ?? EarlybirdError;
  return new Class(message, facts);
}

/** Converts the failure of a call or of a whole stream. Each call returns a new object. */
export function fromStatus(thrown: unknown, address: string): EarlybirdError {
  const error = ConnectError.from(thrown);
  const [info] = error.findDetails(ErrorInfoSchema);
  if (!info) {
    if (error.rawMessage.startsWith("serialize binary")) return invalidRequest(error.rawMessage);
    // The library reports a broken connection with several codes, among them the code of SEAT_TAKEN.
    const isBroken =
      [Code.Aborted, Code.Canceled, Code.Internal, Code.Unknown].includes(error.code) ||
      error.rawMessage.startsWith("protocol error");
    const code = isBroken ? Code.Unavailable : error.code;
    return new EarlybirdError(`${address}: ${error.rawMessage}`, { code, cause: error.cause });
  }
  const delay = error.findDetails(RetryInfoSchema)[0]?.retryDelay;
  const violations = error.findDetails(BadRequestSchema).flatMap(detail => detail.fieldViolations);
  return createError(error.rawMessage, {
    code: error.code,
    reason: info.reason,
    metadata: info.metadata,
    seats: info.metadata.seats?.match(/\d+/g)?.map(Number),
    retryDelayMs: delay && durationMs(delay),
    violations: violations.map(({ field, description }) => ({ field, description })),
  });
}

/** Converts the rejection of one command in a session. */
export function fromSessionError({ message, code, reason, metadata, seats, retryDelayMs }: SessionError): EarlybirdError {
  return createError(message, { code, reason, metadata, seats, retryDelayMs });
}

/** The error for a request that cannot be encoded, such as one with a negative seat. */
export function invalidRequest(problem: string): EarlybirdError {
  return new EarlybirdError(`invalid request: ${problem}`, { code: Code.InvalidArgument });
}
