// A refund policy as the form's fields hold it, and back.

import { create, equals, fromJson } from "@bufbuild/protobuf";
import {
  type Performance,
  type RefundPolicy,
  RefundPolicySchema,
  RefundStepSchema,
} from "../../../api/earlybird/v1/catalog_pb.js";
import KOREAN_USUAL from "../../../../venues/refunds-korea.json" with { type: "json" };
import KOREAN_STANDARD from "../../../../venues/refunds-korea-standard.json" with { type: "json" };
import { formatAmount } from "../../money.mjs";
import type { Form } from "../ui/form";
import { AT_START, showMoment, writeMoment } from "./moments";
import { words } from "./words";

export const REFUND_CLOSE = "refund_policy.close_time";

export const BLANK_STEP = {
  daysBefore: "",
  daysAfter: "",
  hoursAfter: "",
  percent: "",
  perSeat: "",
  returnsFee: false,
};

export const BLANK_REFUNDS = {
  kind: "untilStart" as keyof typeof words.refundKinds,
  ends: AT_START,
  /** A time of day, if `ends` counts days. */
  endsAt: "",
  percent: "",
  perSeat: "",
  steps: [] as (typeof BLANK_STEP)[],
};

export type Refunds = typeof BLANK_REFUNDS;

const TABLES = { standard: KOREAN_STANDARD, usual: KOREAN_USUAL };

const readTable = (kind: keyof typeof TABLES, timeZone: string): RefundPolicy =>
  fromJson(RefundPolicySchema, { ...JSON.parse(JSON.stringify(TABLES[kind])), time_zone: timeZone });

export function showRefunds(date: Performance, currency: string, timeZone: string): Refunds {
  const policy = date.refundPolicy ?? create(RefundPolicySchema);
  const { fee, closeTime, closeBeforeStart: close } = policy;
  const percent = (points: number | undefined): string => (points === undefined ? "" : String(points / 100));
  const amount = (minor: bigint | undefined): string => (minor === undefined ? "" : formatAmount(minor, currency));
  const own: Refunds = {
    kind: "own",
    ends: close
      ? { unit: "days", value: String(close.days) }
      : closeTime
        ? showMoment(date, REFUND_CLOSE, closeTime, timeZone)
        : AT_START,
    endsAt: close?.time ?? "",
    percent: fee.case === "feeBasisPoints" && fee.value ? percent(fee.value) : "",
    perSeat: fee.case === "feePerSeatMinor" && fee.value ? amount(fee.value) : "",
    steps: policy.steps.map(step => ({
      daysBefore: String(step.daysBeforeStartMin || ""),
      daysAfter: String(step.daysAfterPaymentMax ?? ""),
      hoursAfter: String(step.hoursAfterPaymentMax || ""),
      percent: percent(step.feeBasisPoints),
      perSeat: amount(step.feePerSeatMinor),
      returnsFee: step.bookingFeeReturned,
    })),
  };
  if (policy.buyersForbidden) return { ...own, kind: "none" };
  if (fee.value || (!close && own.ends.unit !== "start")) return own;
  if (!close && !own.steps.length) return { ...own, kind: "untilStart" };
  const stated: RefundPolicy = { ...policy, closeTime: undefined, fee: { case: undefined } };
  const isTable = (kind: keyof typeof TABLES): boolean =>
    equals(RefundPolicySchema, readTable(kind, policy.timeZone), stated);
  return { ...own, kind: (["standard", "usual"] as const).find(isTable) ?? "own" };
}

/** `date` still has its former policy, and may get a relative time. */
export function writeRefunds(form: Form<Refunds>, date: Performance, currency: string, timeZone: string): RefundPolicy {
  const { kind, ends, endsAt } = form.values;
  // Its fee of 4,000 for each seat is an amount in won.
  if (kind === "usual" && currency !== "KRW") form.refuse("kind", words.onlyInWon);
  if (kind === "standard" || kind === "usual") return readTable(kind, timeZone);
  const remainingSeatsMustQualify = date.refundPolicy?.remainingSeatsMustQualify;
  if (kind !== "own")
    return create(RefundPolicySchema, { buyersForbidden: kind === "none", remainingSeatsMustQualify });
  const [points, perSeat, end] = [form.percent("percent", 2), form.amount("perSeat", currency), form.group("ends")];
  if (points && perSeat) form.refuse("perSeat", words.oneRefundFee);
  const steps = form.rows("steps").map(row =>
    create(RefundStepSchema, {
      daysBeforeStartMin: row.integer("daysBefore") ?? 0,
      daysAfterPaymentMax: row.integer("daysAfter") ?? undefined,
      hoursAfterPaymentMax: row.integer("hoursAfter") ?? 0,
      feeBasisPoints: row.percent("percent", 2) ?? undefined,
      feePerSeatMinor: row.amount("perSeat", currency) ?? undefined,
      bookingFeeReturned: row.values.returnsFee,
    }),
  );
  const isByDay = ends.unit === "days" && endsAt !== "";
  return create(RefundPolicySchema, {
    remainingSeatsMustQualify,
    steps,
    fee: perSeat ? { case: "feePerSeatMinor", value: perSeat } : { case: "feeBasisPoints", value: points ?? 0 },
    timeZone: isByDay || steps.length ? timeZone : "",
    closeBeforeStart: isByDay
      ? { days: end.integer("value") ?? end.refuse("value", words.required), time: endsAt }
      : undefined,
    closeTime: isByDay || ends.unit === "start" ? undefined : writeMoment(end, date, REFUND_CLOSE, timeZone),
  });
}
