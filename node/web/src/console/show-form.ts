// The form of a new show, and how it is read into a draft.

import type { JsonObject } from "@bufbuild/protobuf";
import KOREAN_STANDARD from "../../../../venues/refunds-korea-standard.json" with { type: "json" };
import KOREAN_USUAL from "../../../../venues/refunds-korea.json" with { type: "json" };
import type { Venue } from "../api/earlybird/v1/catalog_pb";
import type { Seller } from "../../api/earlybird/v1/sellers_pb.js";
import { h } from "../element/dom";
import type { Hall } from "../hall/types";
import { choice, createRows, field, fields, type FormReader, hint, readId, tick, timeField } from "./form";
import { BROWSER_ZONE, counterWords, officeWords, setUpWords as text, shorten, words } from "./format";
import { findOrganiser, nameDate, nameGrade, suggestId } from "./ids";
import { SeatNames } from "./seat-names";
import type { DraftAllotment, ShowDraft } from "./show-draft";

const REFUND_POLICIES: Record<string, object> = { untilStart: {}, none: { buyers_forbidden: true }, standard: KOREAN_STANDARD, usual: KOREAN_USUAL };
const CLOSING = { close_before_start: "7200s" };
/** The delay and the draw keep a seller from passing a seat to a partner. */
const RESALE_TERMS = { resale_policy: CLOSING, return_policy: { rest_min: "60s", rest_max: "600s", draw: true } };
/** A campaign can name so many performances. */
const PROMO_DATES_MAX = 100;
/** A shared code must admit some number of buyers. */
const CODE_BUYERS = 100_000;

export interface ChosenHall {
  venue: Venue;
  hall: Hall;
}

const section = (title: string, ...children: HTMLElement[]): HTMLElement => h("fieldset", { class: "part" }, h("legend", {}, title), children);
const codeField = (name: string, label: string, required = false): HTMLElement => field(name, label, { required, minlength: 3, maxlength: 64, spellcheck: "false" });

export function describeShowForm({ venue, hall }: ChosenHall, { currencyCode, taxRate }: Seller): HTMLElement[] {
  const prices = (required: boolean): HTMLElement[] => venue.categories.map((category, index) => field(`price-${index}`, words.priceOf(category, ""), { required, inputmode: "decimal" }));
  const name = (label: string): HTMLElement => field("name", label, { required: true, maxlength: 200 });
  const currencies = Intl.supportedValuesOf("currency").map((code): [string, string] => [code, code]);
  const currency = choice("currency", officeWords.currency, [["", ""], ...currencies], currencyCode);
  currency.querySelector("select")?.setAttribute("required", "");
  return [
    section(text.show, fields(
      field("title", text.title, { required: true, maxlength: 200 }), field("artist", text.artist, { maxlength: 200 }), field("genre", text.genre, { maxlength: 200 }),
      field("minutes", text.minutes, { type: "number", min: 1, max: 1440 }), field("poster", text.poster, { type: "url", maxlength: 1000 }), field("id", text.id, { maxlength: 45 }))),
    section(text.dates, hint(text.timesIn(venue.timeZone || BROWSER_ZONE)), createRows("dates", text.addDate, () => [timeField("start", words.begins, { required: true })], 1)),
    section(text.sale, hint(text.saleHint), fields(
      timeField("opens", text.saleOpens), timeField("presale", text.presaleOpens), field("grades", text.presaleGrades), codeField("presale-code", text.presaleCode),
      field("offer-hours", text.offerHours, { type: "number", min: 1, max: 24, value: 12 })),
      choice("refunds", text.refunds, Object.keys(REFUND_POLICIES).map(key => [key, text.refundPolicies[key]])), tick("transfer", text.transfer), tick("resale", text.resale)),
    section(text.prices, fields(currency, ...prices(true), field("fee", text.bookingFee, { inputmode: "decimal" })),
      fields(field("tax-name", text.taxName, { maxlength: 200, value: taxRate?.name ?? "" }),
        field("tax", text.taxPercent, { inputmode: "decimal", value: taxRate ? (taxRate.basisPoints * 10 + taxRate.basisPointTenths) / 1000 : "" }))),
    section(text.ticketTypes, hint(text.typesHint), createRows("types", text.addType, () => [name(officeWords.ticketType), ...prices(false), tick("counter", text.onlyAtCounter)])),
    section(counterWords.allotments, hint(text.allotmentsHint(new SeatNames(hall).name(0))), createRows("allotments", text.addAllotment, () => [
      name(counterWords.allotment), field("seats", counterWords.seats, { required: true, spellcheck: "false" }),
      field("release", text.releaseHours, { type: "number", min: 1, max: 8760 }), codeField("code", text.accessCode),
    ])),
    section(text.promoCodes, createRows("promos", text.addPromo, () => [
      codeField("code", text.promoCode, true), field("percent", text.percentOff, { required: true, inputmode: "decimal" }), field("orders", text.ordersMax, { type: "number", min: 1, max: 1_000_000 }),
    ])),
  ];
}

/** `nowMs` is when a sale without an opening time opens. `attempt` numbers an id that is derived from the title. */
export function readShowForm(form: FormReader, { venue, hall }: ChosenHall, fallbackId: string, nowMs: number, attempt: number): ShowDraft {
  const timeZone = venue.timeZone || BROWSER_ZONE;
  const id = readId(form, "title", { fallbackId, organiser: findOrganiser(venue.name), attempt });
  const openMs = form.time("opens", timeZone) ?? nowMs;
  const dates = readDates(form, id, timeZone, Math.max(openMs, nowMs));
  const accessCodes: ShowDraft["accessCodes"] = [];
  /** Each code gets a grade that only this show knows, so it also works on dates that are added later. */
  const readCode = (row: FormReader, name: string, purpose: string): string[] => {
    const grade = nameGrade(`${id}-${purpose}`);
    if (row.text(name)) accessCodes.push({ id: `${id}-${purpose}`, grade, codes: [row.text(name)], buyers_max: CODE_BUYERS, frees_when_unused: true });
    return row.text(name) ? [grade] : [];
  };
  const presaleMs = form.time("presale", timeZone);
  const grades = [...form.text("grades").split(",").map(grade => grade.trim()).filter(Boolean), ...readCode(form, "presale-code", "presale")];
  if (presaleMs === null ? grades.length : presaleMs >= openMs) form.refuse("presale", text.presaleNotBefore);
  if (presaleMs !== null && !grades.length) form.refuse("grades", text.presaleForNobody);
  const allotments = readAllotments(form, hall, readCode);
  const show = { title: form.text("title"), artist: form.text("artist"), genre: form.text("genre"), poster_url: form.text("poster"), running_time: form.text("minutes") && `${Number(form.text("minutes")) * 60}s` };
  const campaigns = form.rows("promos").map((row, index) => ({
    id: `${id}-promo-${index + 1}`, display_name: row.text("code"), promo_code: dates.length > PROMO_DATES_MAX ? row.refuse("code", text.tooManyDates(PROMO_DATES_MAX)) : row.text("code"),
    percent_basis_points: row.percent("percent", 2) || row.refuse("percent", text.noPercent(2)), orders_max: Number(row.text("orders")), claimable: true, per_member_max: 1, valid_days: 30,
  }));
  return {
    id, venue: { id: shorten(venue.name), timeZone, hall }, show: Object.fromEntries(Object.entries(show).filter(([, value]) => value)), dates, terms: readTerms(form, venue, timeZone),
    openMs, presale: presaleMs === null ? null : { openMs: presaleMs, grades }, allotments, accessCodes, campaigns,
  };
}

function readDates(form: FormReader, id: string, timeZone: string, earliestMs: number): ShowDraft["dates"] {
  const starts = new Set<number>();
  const dates = form.rows("dates").map(row => {
    const startMs = Number(row.time("start", timeZone));
    if (startMs <= earliestMs) row.refuse("start", text.notAfterOpening);
    if (starts.has(startMs)) row.refuse("start", text.dateTwice);
    starts.add(startMs);
    return { id: nameDate(id, row.text("start")), startMs };
  });
  return dates.length ? dates.sort((a, b) => a.startMs - b.startMs) : form.refuse("title", text.noDates);
}

function readTerms(form: FormReader, { categories }: Venue, timeZone: string): JsonObject {
  const currency = form.text("currency");
  const readAmount = (scope: FormReader, name: string): number | null => {
    const minor = scope.amount(name, currency);
    return minor === null ? null : minor > Number.MAX_SAFE_INTEGER ? scope.refuse(name, text.tooMuch) : Number(minor);
  };
  const readPrices = (scope: FormReader): JsonObject[] =>
    categories.map((category, index) => ({ category, amount_minor: readAmount(scope, `price-${index}`) })).filter(price => price.amount_minor !== null);
  const taxPoints = form.percent("tax", 3);
  if (form.text("tax-name") && taxPoints === null) form.refuse("tax", text.noPercent(3));
  // Its fee of 4,000 per seat is an amount in won.
  if (form.text("refunds") === "usual" && currency !== "KRW") form.refuse("refunds", text.onlyInWon);
  const policy = REFUND_POLICIES[form.text("refunds")] as JsonObject;
  return {
    // The ordinary prices come first in the form, so these fields are theirs.
    display_name: form.text("title"), currency_code: currency, prices: readPrices(form), booking_fee_minor: readAmount(form, "fee") ?? 0,
    ticket_types: form.rows("types").map(row => {
      const prices = readPrices(row);
      return { name: row.text("name"), prices: prices.length ? prices : row.refuse("price-0", text.typeWithoutPrice), box_office_only: row.input("counter").checked };
    }),
    tax_rates: taxPoints === null ? [] : [{ name: form.text("tax-name") || officeWords.tax, basis_points: Math.floor(taxPoints / 10), ...(taxPoints % 10 > 0 && { basis_point_tenths: taxPoints % 10 }) }],
    ...(Object.keys(policy).length > 0 && { refund_policy: policy.steps ? { ...policy, time_zone: timeZone } : policy }),
    ...(form.text("offer-hours") !== "" && { offer_ttl_max: `${Number(form.text("offer-hours")) * 3600}s` }),
    ...(form.input("transfer").checked && { transfer_policy: CLOSING }),
    ...(form.input("resale").checked && RESALE_TERMS),
  };
}

function readAllotments(form: FormReader, hall: Hall, readCode: (row: FormReader, name: string, purpose: string) => string[]): DraftAllotment[] {
  const [names, taken, ids] = [new SeatNames(hall), new Set<number>(), new Set<string>()];
  return form.rows("allotments").map((row, index) => {
    const seats = row.text("seats").split(";").map(part => part.trim()).filter(Boolean).flatMap(part => {
      const found = names.find(part);
      return found.length ? found : row.refuse("seats", text.noSuchSeats(part));
    });
    for (const seat of seats) {
      if (taken.has(seat)) row.refuse("seats", text.seatTwice(names.name(seat)));
      taken.add(seat);
    }
    let id = suggestId(row.text("name"), "");
    for (let number = index + 1; !id || ids.has(id); number++) id = `allotment-${number}`;
    ids.add(id);
    return { id, name: row.text("name"), seats, grades: readCode(row, "code", `seats-${index + 1}`), releaseHours: row.text("release") ? Number(row.text("release")) : null };
  });
}
