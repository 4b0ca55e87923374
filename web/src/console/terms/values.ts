// The terms of a date as the form's fields hold them.

import type { Duration } from "@bufbuild/protobuf/wkt";
import { type Performance, type Price, SalePhase_Kind, type Venue } from "../../../api/earlybird/v1/catalog_pb.js";
import type { TaxRate } from "../../../api/earlybird/v1/tax_pb.js";
import { formatAmount } from "../../money.mjs";
import { toLocal, toMs } from "../../time";
import type { HallData } from "../live/hall-data";
import { HOUR_MS, MINUTE_MS, type Moment, showMoment } from "./moments";
import { BLANK_REFUNDS, type Refunds, showRefunds } from "./refunds";
import { showSeats } from "./seat-text";

/** What all dates of one form have in common. */
export interface Place {
  venue: Venue;
  hall: HallData;
  timeZone: string;
  currency: string;
}

/** By category. */
export type Prices = Record<string, string>;

/** The `key` of a row finds the same row in each date of a run. */
export interface TypeRow {
  key: string;
  name: string;
  prices: Prices;
  grades: string;
  /** Empty leaves it to the node, which keeps a free type for the box office. */
  soldAt: "" | "everywhere" | "counter";
  waivesFee: boolean;
}

export interface PhaseRow {
  key: string;
  /** Empty for a general sale. */
  grades: string;
  opens: Moment;
  closes: Moment;
  room: string;
  hasWaitlist: boolean;
}

export interface AllotmentRow {
  key: string;
  name: string;
  seats: string;
  release: Moment;
  grades: string;
  /** Only a new show has it. */
  code: string;
}

export interface NoteRow {
  key: string;
  /** The text for buyers. */
  name: string;
  seats: string;
}

export const BLANK_TERMS = {
  name: "",
  start: "",
  /** The time of day of the start, which the form of a run changes. */
  time: "",
  prices: {} as Prices,
  fee: "",
  taxName: "",
  tax: "",
  types: [] as TypeRow[],
  phases: [] as PhaseRow[],
  allotments: [] as AllotmentRow[],
  notes: [] as NoteRow[],
  refunds: BLANK_REFUNDS as Refunds,
  hasTransfer: false,
  transferHours: "2",
  hasResale: false,
  resaleHours: "2",
  /** Whether returned seats have a draw or a delay. The node turns them on with resale. */
  hasReturnRules: false,
  exchanges: "",
  seatsPerOrder: "",
  seatsPerBuyer: "",
  waitlistEntries: "",
  holdMinutes: "",
  holdTotalMinutes: "",
  offerHours: "12",
  needsSignIn: false,
};

export type Terms = typeof BLANK_TERMS;

/** The rate of ordinary tickets. */
export const findTaxRate = ({ taxRates, defaultTaxRate }: Performance): TaxRate | undefined =>
  taxRates.find(rate => rate.name === defaultTaxRate) ?? taxRates[0];

export const showTax = (rate: TaxRate | undefined): Pick<Terms, "taxName" | "tax"> => ({
  taxName: rate?.name ?? "",
  tax: rate ? String((rate.basisPoints * 10 + rate.basisPointTenths) / 1000) : "",
});

const showSpan = (span: Duration | undefined, unitMs: number): string =>
  span ? String(Number((toMs(span) / unitMs).toFixed(3))) : "";

/** Without a hall, seats have no text. */
export function showTerms(date: Performance, place: Pick<Place, "timeZone" | "currency"> & Partial<Place>): Terms {
  const { limits, phases, transferPolicy, resalePolicy } = date;
  const start = date.startTime ? toLocal(toMs(date.startTime), place.timeZone) : "";
  const nameSeats = (seats: number[]): string => (place.hall ? showSeats(seats, place.hall) : "");
  const showPrices = (prices: Price[]): Prices =>
    Object.fromEntries(prices.map(price => [price.category, formatAmount(price.amountMinor, place.currency)]));
  return {
    name: date.displayName,
    start,
    time: start.slice(11),
    prices: showPrices(date.prices),
    fee: date.bookingFeeMinor ? formatAmount(date.bookingFeeMinor, place.currency) : "",
    ...showTax(findTaxRate(date)),
    types: date.ticketTypes.map(type => ({
      key: type.name,
      name: type.name,
      prices: showPrices(type.prices),
      grades: type.grades.join(", "),
      soldAt: type.boxOfficeOnly ? "counter" : "everywhere",
      waivesFee: type.waivesBookingFee,
    })),
    phases: phases.map((phase, index) => ({
      key: `${SalePhase_Kind[phase.kind]} ${phases.slice(0, index).filter(other => other.kind === phase.kind).length}`,
      grades: phase.grades.join(", "),
      opens: showMoment(date, `phases[${index}].open_time`, phase.openTime, place.timeZone),
      closes: showMoment(date, `phases[${index}].close_time`, phase.closeTime, place.timeZone),
      room: phase.waitingRoom,
      hasWaitlist: phase.waitlistOpen,
    })),
    allotments: date.allotments.map((allotment, index) => ({
      key: allotment.id,
      name: allotment.displayName || allotment.id,
      seats: nameSeats(allotment.seats),
      release: showMoment(date, `allotments[${index}].release_time`, allotment.releaseTime, place.timeZone),
      grades: allotment.grades.join(", "),
      code: "",
    })),
    notes: date.seatNotes.map(({ text, seats }, index) => ({
      key: `${index} ${text}`,
      name: text,
      seats: nameSeats(seats),
    })),
    refunds: showRefunds(date, place.currency, place.timeZone),
    hasTransfer: !!transferPolicy,
    transferHours: transferPolicy ? showSpan(transferPolicy.closeBeforeStart, HOUR_MS) : BLANK_TERMS.transferHours,
    hasResale: !!resalePolicy,
    resaleHours: resalePolicy ? showSpan(resalePolicy.closeBeforeStart, HOUR_MS) : BLANK_TERMS.resaleHours,
    hasReturnRules: !!date.returnPolicy,
    exchanges: String(date.exchangesMax || ""),
    seatsPerOrder: String(limits?.seatsPerHoldMax ?? ""),
    seatsPerBuyer: String(limits?.seatsPerBuyerMax ?? ""),
    waitlistEntries: String(limits?.waitlistEntriesPerBuyerMax ?? ""),
    holdMinutes: showSpan(limits?.holdTtl, MINUTE_MS),
    holdTotalMinutes: showSpan(limits?.holdTotalMax, MINUTE_MS),
    offerHours: showSpan(date.offerTtlMax, HOUR_MS),
    needsSignIn: date.signInRequired,
  };
}
