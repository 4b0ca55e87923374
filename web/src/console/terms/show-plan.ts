// Reads the form of a new show into the request that creates it.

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
import { api } from "../api/client";
import { addOrganiser, createFallbackId, findFreeId, nameGrade, suggestId, WHOLE_ID_CHARS_MAX } from "../api/ids";
import { unless } from "../api/problem";
import { findPosition } from "../apply/findings";
import { makePlan, type Plan } from "../apply/plan";
import { type PlannedAccess, type PromoValues, planAccess, readPromo, stateCodes } from "../codes/code-requests";
import type { Form } from "../ui/form";
import { MINUTE_MS } from "./moments";
import { rewordTerms } from "./node-refusals";
import { BLANK_DATE, readStarts } from "./starts";
import { BLANK_TERMS, type Place, type Terms } from "./values";
import { words } from "./words";
import { readGrades, writeTerms } from "./write-terms";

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
  /** The id of a show whose creation has failed halfway. The next attempt finishes it. */
  unfinished: "",
};

export type NewShow = typeof BLANK_SHOW;

/** The part of the form that an existing date has too. */
export const toTermsForm = (form: Form<NewShow>): Form<Terms> => form as unknown as Form<Terms>;

export async function planShow(form: Form<NewShow>, place: Place, id: string, isDraft: boolean): Promise<Plan> {
  const nowMs = Math.floor(Date.now() / MINUTE_MS) * MINUTE_MS;
  const openMs = form.time("opens", place.timeZone) ?? nowMs;
  const starts = readStarts(form.rows("dates"), place.timeZone, Math.max(openMs, nowMs));
  if (!starts.length) form.refuse("dates", words.noDates);
  const blank = create(PerformanceSchema, { venue: place.venue.name, currencyCode: place.currency, draft: isDraft });
  const terms = writeTerms(toTermsForm(form), {}, blank, place);

  const accesses: PlannedAccess[] = [];
  /** Each code gets a grade that only this show knows. */
  const addCode = (code: string, path: string, purpose: string): string[] => {
    const setId = `${id}-${purpose}`;
    if (code) accesses.push(planAccess(code, path, { setId, grade: nameGrade(setId) }));
    return code ? [nameGrade(setId)] : [];
  };
  const presaleGrades = addCode(form.text("presaleCode"), form.pathOf("presaleCode"), "presale");
  addPhases(form, terms, { openMs, presaleMs: form.time("presale", place.timeZone), presaleGrades });
  for (const [index, row] of form.rows("allotments").entries())
    terms.allotments[index].grades.push(...addCode(row.text("code"), row.pathOf("code"), `seats-${index + 1}`));
  const promos = form.rows("promos").map((row, index) => readPromo(row, `${id}-promo-${index + 1}`, place.currency));
  const codes = stateCodes(accesses, promos);

  const dates = starts.map(({ ms }) => ({ isIdDerived: true, startTime: timestampFromMs(ms) }));
  return makePlan(
    { show: { show: readShow(form, id) }, groups: [{ terms, dates }], ...codes.wanted },
    {
      locate: finding => (finding.field === "start_time" ? starts[findPosition(finding)]?.path : codes.locate(finding)),
      reword: finding => rewordTerms(finding, terms) || codes.reword(finding),
    },
  );
}

function readShow(form: Form<NewShow>, id: string): Show {
  const minutes = form.integer("minutes");
  return create(ShowSchema, {
    name: `shows/${id}`,
    title: form.text("name"),
    description: form.text("description"),
    poster: form.values.poster,
    artist: form.text("artist"),
    genre: form.text("genre"),
    runningTime: minutes === null ? undefined : durationFromMs(minutes * MINUTE_MS),
  });
}

/** A typed id is the only one. One that is derived from the title gets a number if it is taken. */
export async function chooseShowId(form: Form<NewShow>, organiser: string): Promise<string> {
  if (form.values.unfinished) return form.values.unfinished;
  const typed = form.text("id");
  const id = addOrganiser(typed || suggestId(form.text("name"), createFallbackId("show")), organiser);
  const isFree = async (each: string): Promise<boolean> =>
    !!(await unless(
      api.shows.validateShow({ show: { name: `shows/${each}`, title: each }, isNew: true }),
      "SHOW_EXISTS",
    ));
  if (!typed) return findFreeId(id, isFree);
  if (!/^[a-z]([a-z0-9-]*[a-z0-9])?$/.test(id) || id.length > WHOLE_ID_CHARS_MAX)
    form.refuse("id", words.noId(WHOLE_ID_CHARS_MAX - id.length + typed.length));
  return (await isFree(id)) ? id : form.refuse("id", words.idTaken);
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
