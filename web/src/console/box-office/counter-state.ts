// The state of the counter, which survives a reload, and the ways between its steps:
//
//   choose ──► pay ──► choose        choose ──► reserve or give ──► choose        exchange ──► choose

import { useState } from "preact/hooks";
import type { AllotmentStatus } from "../../../api/earlybird/v1/allotments_pb.js";
import type { LongHold } from "../../../api/earlybird/v1/box_office_pb.js";
import type { Order } from "../../../api/earlybird/v1/orders_pb.js";
import type { Hold } from "../../../api/earlybird/v1/seating_pb.js";
import { createUuid, explain } from "../../element/api";
import { toMs } from "../../time";
import { readProblem } from "../api/problem";
import type { ShowingDate } from "../api/queries";
import type { LiveSale } from "../live/live-sale";
import { language } from "../text/language";
import { readDraft } from "../ui/drafts";
import { type Form, useForm } from "../ui/form";
import { useAllotments } from "./allotments";
import type { Answer, Contact, TillRequest } from "./requests";
import { type Till, useTill } from "./till";
import { words } from "./words";

export interface PayStep {
  is: "pay";
  hold: string;
  buyerId: string;
  seats: number[];
  untilMs: number;
  isApart: boolean;
  isReservation: boolean;
}

export interface ExchangeStep {
  is: "exchange";
  order: string;
  seats: number[];
}

export const BLANK = {
  step: { is: "choose" } as { is: "choose" | "reserve" | "give" } | PayStep | ExchangeStep,
  chosen: [] as number[],
  typedSeats: "",
  count: "2",
  /** For best available: `category:{name}`, `zone:{name}`, or empty. */
  where: "",
  /** Empty for the public sale. */
  allotment: "",
  search: "",
  /** How the known customer is shown. */
  known: "",
  /** Empty for a new customer. */
  buyerId: "",
  name: "",
  phone: "",
  email: "",
  /** The ticket types by seat. */
  types: {} as Record<number, string | undefined>,
  coupon: "",
  code: "",
  /** A hold has ended with ticket types or a code, which the next one does not have. */
  hasLostChoices: false,
  reference: "",
  note: "",
  until: "",
  /** The seats that an exchange gives back. */
  oldSeats: [] as number[],
};
export type Values = typeof BLANK;

export interface Receipt {
  request: TillRequest;
  answer: Answer;
}

export interface Counter {
  date: ShowingDate;
  live: LiveSale;
  allotments: AllotmentStatus[];
  form: Form<Values>;
  till: Till;
  /** Of the last customer, until the next one has seats. */
  receipt: Receipt | null;
  /** A text, or the step whose hold has ended. */
  notice: string | PayStep;
  tell(notice: string): void;
  startOver(): void;
  /** Returns to the choice of seats, with the same customer. */
  dropHold(): void;
  /** These two return false while another sale is open. */
  beginPayment(reservation: LongHold): boolean;
  beginExchange(order: Order): boolean;
}

export const isHoldGone = (error: unknown): boolean =>
  ["HOLD_EXPIRED", "HOLD_NOT_FOUND"].includes(explain(error).reason);

/** A new customer gets mail in the console's language. A known one, or one with a reservation, has a stored language. */
export function readCustomer(form: Form<Values>): { buyerId: string; contact: Contact } {
  const { buyerId, step } = form.values;
  const typed = { name: form.text("name"), phone: form.text("phone"), email: form.text("email") };
  const isNew = !buyerId && !(step.is === "pay" && step.isReservation) && Object.values(typed).some(Boolean);
  return {
    buyerId: buyerId || `counter-${createUuid().replaceAll("-", "").slice(0, 12)}`,
    contact: isNew ? { ...typed, language } : typed,
  };
}

function toPayStep(
  { name, buyerId, seats, expireTime, together, entryNumbers }: Hold,
  isReservation: boolean,
): PayStep {
  const isApart = together === false && !entryNumbers.length;
  return { is: "pay", hold: name, buyerId, seats, untilMs: toMs(expireTime), isApart, isReservation };
}

/** The holds that wait for payment in this tab, on all dates. */
export const listCounterHolds = (): PayStep[] =>
  [...new Set(Object.keys(sessionStorage).flatMap(name => name.match(/counter performances\/\S+$/) ?? []))]
    .map(key => readDraft<{ edits: Partial<Values> }>("tab", key)?.edits.step)
    .filter(step => step?.is === "pay");

export function useCounter(date: ShowingDate, live: LiveSale): Counter {
  const { name } = date.performance;
  const form = useForm(`counter ${name}`, BLANK);
  const [receipt, setReceipt] = useState<Receipt | null>(null);
  const [notice, tell] = useState<string | PayStep>("");

  function startOver(values: Partial<Values> = {}): void {
    form.reset();
    form.set(values);
    setReceipt(null);
    tell("");
  }

  function dropHold(): void {
    const { step, types, coupon } = form.values;
    if (step.is !== "pay") return;
    const hasLostChoices = !!coupon || Object.values(types).some(Boolean);
    if (step.isReservation) startOver();
    else form.set({ step: BLANK.step, types: {}, coupon: "", code: "", reference: "", hasLostChoices });
    tell(step);
  }

  const till = useTill(name, {
    answered(request: TillRequest, answer: Answer): void {
      if (request.does === "release") startOver();
      else if (request.does === "hold" && answer.$typeName === "earlybird.v1.Hold")
        startOver({ ...form.edits, coupon: "", step: toPayStep(answer, false) });
      else {
        startOver();
        setReceipt({ request, answer });
      }
    },
    refused(request: TillRequest, error: unknown, isLate: boolean): void {
      if (request.does === "release" && isHoldGone(error)) startOver();
      else if (form.values.step.is === "pay" && isHoldGone(error)) dropHold();
      else if (isLate) tell(readProblem(error).message);
    },
  });

  function begin(values: Partial<Values>): boolean {
    const isFree = !till.isLocked && form.values.step.is !== "pay";
    if (isFree) startOver(values);
    else tell(words.finishFirst);
    return isFree;
  }

  return {
    ...{ date, live, form, till, receipt, notice, tell, dropHold },
    allotments: useAllotments(live),
    startOver: () => startOver(),
    beginPayment: ({ hold, buyerName, buyerPhone }) =>
      !!hold && begin({ step: toPayStep(hold, true), name: buyerName, phone: buyerPhone }),
    beginExchange: ({ name, seatsLeft, buyerName }) =>
      begin({ step: { is: "exchange", order: name, seats: seatsLeft }, oldSeats: seatsLeft, name: buyerName }),
  };
}
