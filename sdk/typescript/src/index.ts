export { create, fromJson, toJson } from "@bufbuild/protobuf";
export { durationFromMs, durationMs, timestampDate, timestampFromDate } from "@bufbuild/protobuf/wkt";
export { Code } from "@connectrpc/connect";
export type { CallOptions, ClientOptions } from "./caller.js";
export { Earlybird } from "./client.js";
export type { TlsOptions } from "./connection.js";
export {
  AccessCodeInvalid,
  AccessCodeUsed,
  AllotmentClosed,
  AmountMismatch,
  EarlybirdError,
  ExchangeNotAllowed,
  HoldExpired,
  HoldNotFound,
  LimitReached,
  NotAdmitted,
  NotEnoughSeats,
  PaymentDeclined,
  PaymentInProgress,
  PaymentUnknown,
  PresaleOnly,
  PromoCodeInvalid,
  type ReasonName,
  RefundFailed,
  SaleNotOpen,
  SalePaused,
  SeatGivenBack,
  SeatTaken,
  TicketTypeRestricted,
  WaitingRoomNotOpen,
} from "./errors.js";
export * from "./generated/earlybird/v1/access_codes_pb.js";
export * from "./generated/earlybird/v1/admin_pb.js";
export * from "./generated/earlybird/v1/allotments_pb.js";
export * from "./generated/earlybird/v1/api_keys_pb.js";
export * from "./generated/earlybird/v1/apply_show_pb.js";
export * from "./generated/earlybird/v1/box_office_pb.js";
export * from "./generated/earlybird/v1/browsers_pb.js";
export * from "./generated/earlybird/v1/catalog_pb.js";
export * from "./generated/earlybird/v1/changes_pb.js";
export * from "./generated/earlybird/v1/check_ins_pb.js";
export * from "./generated/earlybird/v1/checkouts_pb.js";
export * from "./generated/earlybird/v1/cluster_pb.js";
export * from "./generated/earlybird/v1/contact_details_pb.js";
export * from "./generated/earlybird/v1/contacts_pb.js";
export * from "./generated/earlybird/v1/coupons_pb.js";
export * from "./generated/earlybird/v1/jobs_pb.js";
export * from "./generated/earlybird/v1/mail_pb.js";
export * from "./generated/earlybird/v1/members_pb.js";
export * from "./generated/earlybird/v1/order_contacts_pb.js";
export * from "./generated/earlybird/v1/orders_pb.js";
export * from "./generated/earlybird/v1/payments_pb.js";
export * from "./generated/earlybird/v1/seating_pb.js";
export * from "./generated/earlybird/v1/shows_pb.js";
export * from "./generated/earlybird/v1/sign_in_pb.js";
export * from "./generated/earlybird/v1/tax_pb.js";
export * from "./generated/earlybird/v1/tickets_pb.js";
export * from "./generated/earlybird/v1/waiting_rooms_pb.js";
export * from "./generated/earlybird/v1/waitlist_pb.js";
export * from "./generated/earlybird/v1/webhooks_pb.js";
export { JobFailed, type JobOptions, waitForJob } from "./jobs.js";
export type { Items, ServiceClient } from "./service.js";
export type { Session } from "./session.js";
export { type TicketRefusal, type TicketVerification, verifyTicket } from "./tickets.js";
export type { TokenSource } from "./tokens.js";
export { type Turn, type TurnOptions, type TurnRequest, waitForTurn } from "./waiting-room.js";
export { verifyWebhook, type WebhookEvent, WebhookVerificationError } from "./webhooks.js";
