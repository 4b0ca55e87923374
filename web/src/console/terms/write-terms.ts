// Writes the form's values into a date. What the form does not show, or shows rounded and nobody has touched, stays as it was.

import { clone, create } from "@bufbuild/protobuf";
import { type Duration, durationFromMs, type Timestamp, timestampFromMs } from "@bufbuild/protobuf/wkt";
import {
  AllotmentSchema,
  LimitsSchema,
  type Performance,
  PerformanceSchema,
  type Price,
  PriceSchema,
  ResalePolicySchema,
  SalePhase_Kind,
  SalePhaseSchema,
  SeatNoteSchema,
  TicketTypeSchema,
  TransferPolicySchema,
} from "../../../api/earlybird/v1/catalog_pb.js";
import { TaxRateSchema } from "../../../api/earlybird/v1/tax_pb.js";
import { fromLocal } from "../../time";
import { suggestId } from "../api/ids";
import type { Form, NameOf } from "../ui/form";
import { isSame } from "./edits";
import { HOUR_MS, MINUTE_MS, writeMoment } from "./moments";
import { REFUND_CLOSE, writeRefunds } from "./refunds";
import { readSeats } from "./seat-text";
import { findTaxRate, type Place, type Prices, type Terms } from "./values";
import { words } from "./words";

interface Writing {
  form: Form<Terms>;
  /** How the form shows `before`; empty for a new date. */
  shown: Partial<Terms>;
  before: Performance;
  place: Place;
  /** The copy of `before` that is written to. */
  date: Performance;
  isTouched: (...names: (keyof Terms)[]) => boolean;
}

export function writeTerms(form: Form<Terms>, shown: Partial<Terms>, before: Performance, place: Place): Performance {
  const date = clone(PerformanceSchema, before);
  const isTouched: Writing["isTouched"] = (...names) => names.some(name => !isSame(form.values[name], shown[name]));
  const writing = { form, shown, before, place, date, isTouched };
  if (isTouched("name")) date.displayName = form.text("name");
  if (isTouched("start")) date.startTime = form.timestamp("start", place.timeZone);
  if (isTouched("time")) writeTimeOfDay(writing);
  if (isTouched("prices")) date.prices = readPrices(form.group("prices"), place);
  if (isTouched("fee")) date.bookingFeeMinor = form.amount("fee", place.currency) ?? 0n;
  if (isTouched("types")) writeTypes(writing);
  if (isTouched("tax", "taxName")) writeTax(writing);
  if (isTouched("phases")) writePhases(writing);
  if (isTouched("allotments")) writeAllotments(writing);
  if (isTouched("notes")) writeNotes(writing);
  if (isTouched("refunds")) {
    dropRules(date, REFUND_CLOSE);
    date.refundPolicy = writeRefunds(form.group("refunds"), date, place.currency, place.timeZone);
  }
  writeHandovers(writing);
  writeLimits(writing);
  date.relativeTimes.sort((a, b) => a.field.localeCompare(b.field));
  return date;
}

export const readGrades = (text: string): string[] =>
  text
    .split(",")
    .map(grade => grade.trim())
    .filter(Boolean);

const readPrices = (form: Form<Prices>, { venue, currency }: Place): Price[] =>
  venue.categories.flatMap(category => {
    const amountMinor = form.amount(category, currency);
    return amountMinor === null ? [] : create(PriceSchema, { category, amountMinor });
  });

function readSpan(form: Form<Terms>, name: NameOf<Terms, string>, unitMs: number): Duration | undefined {
  const text = form.text(name).normalize("NFKC").replace(",", ".");
  if (!text) return undefined;
  return /^\d{1,6}(\.\d+)?$/.test(text)
    ? durationFromMs(Math.round(Number(text) * unitMs))
    : form.refuse(name, words.noSpan);
}

/** Where a row was in the stored list; -1 for a new one. */
const findOrigin = (rows: { key: string }[] | undefined, key: string): number =>
  rows?.findIndex(row => row.key === key) ?? -1;

function dropRules(date: Performance, prefix: string): void {
  date.relativeTimes = date.relativeTimes.filter(rule => !rule.field.startsWith(prefix));
}

/** A rule names its time by a position, which changes with the list. */
function keepRule({ before, date }: Writing, from: string, field: string): boolean {
  const rule = before.relativeTimes.find(each => each.field === from);
  if (rule) date.relativeTimes.push({ ...rule, field });
  return !!rule;
}

/** A date without a start has no day for the time, and stays as it is. */
function writeTimeOfDay({ form, shown, place: { timeZone }, date }: Writing): void {
  if (!shown.start) return;
  const local = `${shown.start.slice(0, 10)}T${form.text("time") || form.refuse("time", words.required)}`;
  const ms = fromLocal(local, timeZone) ?? form.refuse("time", words.noSuchTime(local.replace("T", " "), timeZone));
  date.startTime = timestampFromMs(ms);
}

function writeTypes({ form, shown, before, place, date }: Writing): void {
  date.ticketTypes = form.rows("types").map(row => {
    const prices = readPrices(row.group("prices"), place);
    if (!prices.length) row.group("prices").refuse(place.venue.categories[0], words.typeWithoutPrice);
    const old = before.ticketTypes[findOrigin(shown.types, row.values.key)];
    const { soldAt } = row.values;
    const isAsBefore = !soldAt || (!!old && !!old.boxOfficeOnly === (soldAt === "counter"));
    return create(TicketTypeSchema, {
      name: row.text("name"),
      prices,
      grades: readGrades(row.text("grades")),
      boxOfficeOnly: isAsBefore ? old?.boxOfficeOnly : soldAt === "counter",
      waivesBookingFee: row.values.waivesFee,
      taxRate: old?.taxRate,
    });
  });
}

function writeTax({ form, date }: Writing): void {
  const [old, points] = [findTaxRate(date), form.percent("tax", 3)];
  if (points === null && (form.text("taxName") || date.taxRates.length > 1)) form.refuse("tax", words.noPercent(3));
  const name = points === null ? "" : form.text("taxName") || words.tax;
  const rates =
    points === null
      ? []
      : [create(TaxRateSchema, { name, basisPoints: Math.floor(points / 10), basisPointTenths: points % 10 })];
  date.taxRates = old ? date.taxRates.flatMap(rate => (rate === old ? rates : rate)) : rates;
  const rename = (named: string): string => (named === old?.name ? name : named);
  date.defaultTaxRate = rename(date.defaultTaxRate);
  date.feeTaxRate = rename(date.feeTaxRate);
  for (const type of date.ticketTypes) type.taxRate = rename(type.taxRate);
}

function writePhases(writing: Writing): void {
  const { form, shown, before, place, date } = writing;
  dropRules(date, "phases");
  date.phases = form.rows("phases").map((row, index) => {
    const origin = findOrigin(shown.phases, row.values.key);
    const writeTime = (name: "opens" | "closes", field: string, old: Timestamp | undefined): Timestamp | undefined => {
      const path = `phases[${index}].${field}`;
      if (!isSame(row.values[name], shown.phases?.[origin]?.[name]))
        return writeMoment(row.group(name), date, path, place.timeZone);
      const hasRule = keepRule(writing, `phases[${origin}].${field}`, path);
      // Without a rule, the node moves a close with the start only if the phases are otherwise the same.
      if (!hasRule && row.values[name].unit === "start") writeMoment(row.group(name), date, path, place.timeZone);
      return old;
    };
    const grades = readGrades(row.text("grades"));
    return create(SalePhaseSchema, {
      kind: grades.length ? SalePhase_Kind.PRESALE : SalePhase_Kind.GENERAL,
      grades,
      openTime: writeTime("opens", "open_time", before.phases[origin]?.openTime),
      closeTime: writeTime("closes", "close_time", before.phases[origin]?.closeTime),
      waitingRoom: row.values.room,
      waitlistOpen: row.values.hasWaitlist,
    });
  });
}

function writeAllotments(writing: Writing): void {
  const { form, shown, before, place, date } = writing;
  const [ids, taken] = [new Set(before.allotments.map(allotment => allotment.id)), new Set<number>()];
  const createId = (name: string): string => {
    let id = suggestId(name, "");
    for (let number = 1; !id || ids.has(id); number++) id = `allotment-${number}`;
    ids.add(id);
    return id;
  };
  dropRules(date, "allotments");
  date.allotments = form.rows("allotments").map((row, index) => {
    const origin = findOrigin(shown.allotments, row.values.key);
    const isNew = (name: keyof typeof row.values): boolean =>
      !isSame(row.values[name], shown.allotments?.[origin]?.[name]);
    const [from, to] = [`allotments[${origin}]`, `allotments[${index}]`];
    const allotment =
      origin < 0 ? create(AllotmentSchema, { id: createId(row.text("name")) }) : { ...before.allotments[origin] };
    if (isNew("name")) allotment.displayName = row.text("name");
    if (isNew("grades")) allotment.grades = readGrades(row.text("grades"));
    if (isNew("seats")) allotment.seats = readSeats(row, place.hall);
    for (const seat of allotment.seats) {
      if (taken.has(seat)) row.refuse("seats", words.seatTwice(place.hall.names.name(seat)));
      taken.add(seat);
    }
    keepRule(writing, `${from}.open_time`, `${to}.open_time`);
    if (isNew("release"))
      allotment.releaseTime = writeMoment(row.group("release"), date, `${to}.release_time`, place.timeZone);
    else keepRule(writing, `${from}.release_time`, `${to}.release_time`);
    return allotment;
  });
}

function writeNotes({ form, place, date }: Writing): void {
  date.seatNotes = form
    .rows("notes")
    .map(row => create(SeatNoteSchema, { text: row.text("name"), seats: readSeats(row, place.hall) }));
}

function writeHandovers({ form, date, isTouched }: Writing): void {
  const { hasTransfer, hasResale } = form.values;
  if (isTouched("hasTransfer", "transferHours"))
    date.transferPolicy = hasTransfer
      ? create(TransferPolicySchema, { closeBeforeStart: readSpan(form, "transferHours", HOUR_MS) })
      : undefined;
  if (isTouched("hasResale", "resaleHours"))
    date.resalePolicy = hasResale
      ? {
          ...(date.resalePolicy ?? create(ResalePolicySchema)),
          closeBeforeStart: readSpan(form, "resaleHours", HOUR_MS),
        }
      : undefined;
  if (isTouched("hasReturnRules") && !form.values.hasReturnRules) date.returnPolicy = undefined;
  date.exchangesMax = form.integer("exchanges") ?? 0;
}

function writeLimits({ form, date, isTouched }: Writing): void {
  date.limits ??= create(LimitsSchema);
  date.limits.seatsPerHoldMax = form.integer("seatsPerOrder") ?? undefined;
  date.limits.seatsPerBuyerMax = form.integer("seatsPerBuyer") ?? undefined;
  date.limits.waitlistEntriesPerBuyerMax = form.integer("waitlistEntries") ?? undefined;
  if (isTouched("holdMinutes")) date.limits.holdTtl = readSpan(form, "holdMinutes", MINUTE_MS);
  if (isTouched("holdTotalMinutes")) date.limits.holdTotalMax = readSpan(form, "holdTotalMinutes", MINUTE_MS);
  if (isTouched("offerHours")) date.offerTtlMax = readSpan(form, "offerHours", HOUR_MS);
  date.signInRequired = form.values.needsSignIn;
}
