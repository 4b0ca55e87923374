// Edits the terms of one date, or of all dates of a run in one hall.

import { useQuery } from "@tanstack/preact-query";
import type { JSX } from "preact";
import { useMemo, useState } from "preact/hooks";
import type { Performance } from "../../../api/earlybird/v1/catalog_pb.js";
import { api } from "../api/client";
import { Refusal, readProblem, unless } from "../api/problem";
import { PAGE } from "../api/queries";
import { useList } from "../api/reads";
import { day } from "../text/format";
import { words as shared } from "../text/words";
import { Action } from "../ui/action";
import { findRefused } from "../ui/field-errors";
import { LineField, Tick, TimeField } from "../ui/fields";
import { checkAllotments, readReleases } from "./allotment-check";
import { callForEach } from "./batches";
import { type DatePlan, type Finding, findUsualTerms, listOpenedPresales, planDate, type Warning } from "./edit-plan";
import { EditReview } from "./edit-review";
import { listDates } from "./edit-texts";
import { gradesOf, listUnusedGrades } from "./grade-check";
import { validateTerms } from "./node-refusals";
import { PhaseFields } from "./phase-fields";
import { PriceFields } from "./price-fields";
import { RuleFields } from "./rule-fields";
import { Unsaved } from "./unsaved";
import { useEdits } from "./use-edits";
import { type Place, showTerms } from "./values";
import { words } from "./words";

interface Props {
  /** The name of the show or of the date. */
  subject: string;
  dates: Performance[];
  place: Place;
  /** Reads the dates afresh. */
  read: () => Promise<Performance[]>;
}

interface Review {
  plans: DatePlan[];
  warnings: Warning[];
}

/** Says which date of a run the node has refused. */
function nameRefusedDate(error: unknown, date: Performance, timeZone: string): unknown {
  const problem = readProblem(error);
  if (problem.isUnknown) return error;
  return new Refusal(
    `${day(date.startTime, timeZone)}: ${problem.message}`,
    findRefused(document.body, error, problem),
  );
}

export function EditForm({ subject, dates, place, read }: Props): JSX.Element {
  const { venue, hall, timeZone, currency } = place;
  const isRun = subject.startsWith("shows/");
  const usual = useMemo(() => findUsualTerms(dates.map(date => showTerms(date, place))), [dates, timeZone]);
  const { stored, form, seen, edits } = useEdits(`edit ${subject} ${venue.name} ${currency}`, usual);
  const [hasOthers, setHasOthers] = useState(false);
  const [progress, setProgress] = useState<number | null>(null);
  const { data: rooms = [] } = useList(api.waitingRooms.listWaitingRooms, { pageSize: PAGE }, "waitingRooms");

  const { data: releases } = useQuery({
    queryKey: ["releases-of-terms", dates.map(date => date.name)],
    queryFn: () => readReleases(dates),
  });
  const noteRelease = (id: string): string | undefined => {
    const released = releases?.get(id);
    return released && (isRun ? words.releasedFor(listDates(released, timeZone)) : words.released);
  };

  async function review(): Promise<Review> {
    if (!edits.length) throw new Refusal(words.untouched);
    const plans = (await read()).map(date => planDate(date, place, form.values, edits, stored.values.overwrites));
    const warnings = [...(await checkAllotments(plans, form, seen, place)), ...listOpenedPresales(plans)];
    await callForEach(
      plans.filter(plan => plan.paths.length),
      ({ performance, paths }) =>
        validateTerms(performance, venue, paths).catch(error =>
          Promise.reject(isRun ? nameRefusedDate(error, performance, timeZone) : error),
        ),
    );
    const edited = plans.map(plan => plan.performance);
    for (const grade of await listUnusedGrades(edited, dates.flatMap(gradesOf)))
      for (const { performance, before } of plans)
        if (gradesOf(performance).includes(grade)) warnings.push({ text: words.gradeOfNobody(grade), date: before });
    setHasOthers(plans.some(plan => plan.kept.length));
    return { plans, warnings };
  }

  async function save(_requestId: string, { plans }: Review): Promise<number> {
    const changing = plans.filter(plan => plan.paths.length);

    let done = 0;
    await callForEach(changing, async ({ performance, paths, requestId }) => {
      const updating = api.admin.updatePerformance({ performance, updateMask: { paths }, requestId });
      if (!(await unless(updating, "ETAG_MISMATCH"))) throw new Refusal(words.changedMeanwhile);
      setProgress(++done / changing.length);
    }).finally(() => setProgress(null));
    // Success empties the form, which would lose an entry that no date has taken.
    const isKeptByAll = ({ path }: Finding): boolean => plans.every(plan => plan.kept.some(each => each.path === path));
    if (plans[0]?.kept.some(isKeptByAll)) throw new Refusal(changing.length ? words.notSaved : words.nothingChanges);
    setHasOthers(false);
    return changing.length;
  }

  const done = (count: number): JSX.Element => (
    <>
      {isRun && count ? words.saved(count) : shared.saved}{" "}
      <a href={isRun ? `#/${subject}` : `#/${subject}/manage`}>{isRun ? words.backToShow : words.backToDate}</a>
    </>
  );

  return (
    <div class="stack terms-form">
      <p class="hint">{words.editHint(timeZone, currency)}</p>
      <Unsaved form={stored} />
      <Action
        label={words.review}
        form={stored}
        review={review}
        confirm={reviewed => <EditReview {...{ ...reviewed, place, rooms }} versions={[form.values, seen]} />}
        confirmLabel={shared.save}
        run={save}
        done={done}
      >
        {!isRun && (
          <div class="fields">
            <LineField form={form} name="name" label={words.name} required refusals="performance.display_name" />
            <TimeField
              form={form}
              name="start"
              label={words.start}
              hint={words.startHint}
              refusals="performance.start_time performance.relative_times"
            />
          </div>
        )}
        <PriceFields form={form} categories={venue.categories} />
        <PhaseFields form={form} rooms={rooms} />
        <RuleFields form={form} hall={hall} noteRelease={noteRelease} />
        {(hasOthers || stored.values.overwrites) && <Tick form={stored} name="overwrites" label={words.overwrite} />}
      </Action>
      {progress !== null && <progress aria-label={words.progress} value={progress} />}
    </div>
  );
}
