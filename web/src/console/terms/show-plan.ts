// Reads the form of a new show into the messages that create it.

import { create } from "@bufbuild/protobuf";
import { durationFromMs, timestampFromMs } from "@bufbuild/protobuf/wkt";
import {
  type Performance,
  PerformanceSchema,
  RelativeTimeSchema,
  SalePhase_Kind,
  SalePhaseSchema,
} from "../../../api/earlybird/v1/catalog_pb.js";
import { type Show, ShowSchema } from "../../../api/earlybird/v1/shows_pb.js";
import { nameDate, nameGrade } from "../api/ids";
import { type PlannedAccess, type PlannedPromo, type PromoValues, planAccess, readPromo } from "../codes/code-requests";
import type { Form } from "../ui/form";
import { MINUTE_MS } from "./moments";
import { BLANK_DATE, readStarts, type Start } from "./starts";
import { BLANK_TERMS, type Place, type Terms } from "./values";
import { words } from "./words";
import { readGrades, writeTerms } from "./write-terms";

/** With the same values and origin, the form gives the same plan. */
export interface Origin {
  id: string;
  /** When a sale without an opening time opens. */
  nowMs: number;
}

export const BLANK_SHOW = {
  ...BLANK_TERMS,
  /** `venues/{venue}`. */
  hall: "",
  currency: "",
  description: "",
  poster: "",
  artist: "",
  genre: "",
  minutes: "",
  id: "",
  dates: [BLANK_DATE],
  opens: "",
  presale: "",
  presaleGrades: "",
  presaleCode: "",
  promos: [] as PromoValues[],
  /** Set from the first stored part of the show until its last. */
  begun: null as Origin | null,
};

export type NewShow = typeof BLANK_SHOW;

export interface ShowPlan {
  origin: Origin;
  show: Show;
  starts: Start[];
  /** One for each start. */
  dates: Performance[];
  promos: PlannedPromo[];
  accesses: PlannedAccess[];
}

/** The part of the form that an existing date has too. */
export const toTermsForm = (form: Form<NewShow>): Form<Terms> => form as unknown as Form<Terms>;

export function planShow(form: Form<NewShow>, place: Place, origin: Origin): ShowPlan {
  const { id, nowMs } = origin;
  const openMs = form.time("opens", place.timeZone) ?? nowMs;
  const starts = readStarts(form.rows("dates"), place.timeZone, Math.max(openMs, nowMs));
  if (!starts.length) form.refuse("dates", words.noDates);
  const blank = create(PerformanceSchema, { venue: place.venue.name, currencyCode: place.currency });
  const terms = writeTerms(toTermsForm(form), {}, blank, place);

  const accesses: PlannedAccess[] = [];
  /** Each code gets a grade that only this show knows, so it also works on dates that are added later. */
  const addCode = (code: string, path: string, purpose: string): string[] => {
    const setId = `${id}-${purpose}`;
    if (code) accesses.push(planAccess(code, path, { setId, grade: nameGrade(setId) }));
    return code ? [nameGrade(setId)] : [];
  };
  const presaleGrades = addCode(form.text("presaleCode"), form.pathOf("presaleCode"), "presale");
  addPhases(form, terms, { openMs, presaleMs: form.time("presale", place.timeZone), presaleGrades });
  for (const [index, row] of form.rows("allotments").entries())
    terms.allotments[index].grades.push(...addCode(row.text("code"), row.pathOf("code"), `seats-${index + 1}`));

  const dates = starts.map(({ local, ms }) => ({
    ...terms,
    name: `performances/${nameDate(id, local)}`,
    startTime: timestampFromMs(ms),
  }));
  const names = dates.map(date => date.name);
  const promos = form
    .rows("promos")
    .map((row, index) => readPromo(row, `${id}-promo-${index + 1}`, names, place.currency));
  const minutes = form.integer("minutes");
  const show = create(ShowSchema, {
    name: `shows/${id}`,
    title: form.text("name"),
    description: form.text("description"),
    poster: form.values.poster,
    artist: form.text("artist"),
    genre: form.text("genre"),
    runningTime: minutes === null ? undefined : durationFromMs(minutes * MINUTE_MS),
    dates: names.map(performance => ({ performance })),
  });
  return { origin, show, starts, dates, promos, accesses };
}

function addPhases(
  form: Form<NewShow>,
  terms: Performance,
  sale: { openMs: number; presaleMs: number | null; presaleGrades: string[] },
): void {
  const { openMs, presaleMs } = sale;
  const grades = [...readGrades(form.text("presaleGrades")), ...sale.presaleGrades];
  if (presaleMs === null ? grades.length : presaleMs >= openMs) form.refuse("presale", words.presaleNotBefore);
  if (presaleMs !== null && !grades.length) form.refuse("presaleGrades", words.presaleForNobody);
  const general = create(SalePhaseSchema, {
    kind: SalePhase_Kind.GENERAL,
    openTime: timestampFromMs(openMs),
    waitlistOpen: true,
  });
  if (presaleMs !== null)
    terms.phases.push({
      ...general,
      kind: SalePhase_Kind.PRESALE,
      grades,
      openTime: timestampFromMs(presaleMs),
      closeTime: general.openTime,
    });
  terms.relativeTimes.push(create(RelativeTimeSchema, { field: `phases[${terms.phases.length}].close_time` }));
  terms.phases.push(general);
}
