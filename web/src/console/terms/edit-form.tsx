// Edits the terms of one date, or of all dates of a run in one hall.

import type { JSX } from "preact";
import { useMemo, useState } from "preact/hooks";
import { Finding_Kind } from "../../../api/earlybird/v1/apply_show_pb.js";
import { api } from "../api/client";
import { Refusal } from "../api/problem";
import { PAGE, type ShowingDate } from "../api/queries";
import { useList, useRead } from "../api/reads";
import { ApplyAction } from "../apply/apply-action";
import { type Difference, TermList } from "../apply/differences";
import { groupDates, nameRooms } from "../apply/groups";
import { makePlan, type Plan } from "../apply/plan";
import { Review } from "../apply/review";
import { groupBy } from "../groups";
import { words as shared } from "../text/words";
import { Choice, Field, LineField, Tick, TimeField } from "../ui/fields";
import { findUsualTerms, planDate } from "./edit-plan";
import { nameTerm } from "./edit-texts";
import { listWarnings } from "./edit-warnings";
import { gradesOf, listUnusedGrades } from "./grade-check";
import { rewordTerms } from "./node-refusals";
import { PhaseFields } from "./phase-fields";
import { PriceFields } from "./price-fields";
import { RuleFields } from "./rule-fields";
import { Unsaved } from "./unsaved";
import { type Editing, useEdits } from "./use-edits";
import { type Place, showTerms } from "./values";
import { words } from "./words";

interface Props {
  /** The name of the show or of the date. */
  subject: string;
  dates: ShowingDate[];
  place: Place;
  /** Reads the dates afresh. */
  read: () => Promise<ShowingDate[]>;
}

interface EditPlan extends Plan {
  /** The edits that dates with values of their own do not take. */
  kept: Difference[];
  dateCount: number;
}

const START = "performance.start_time performance.relative_times";

async function readReleased(parent: string): Promise<string[]> {
  const { allotments } = await api.allotments.listAllotments({ parent });
  return allotments.filter(each => each.released).map(each => each.id);
}

function StartFields({ editing: { form, stored, edits }, isRun }: { editing: Editing; isRun: boolean }): JSX.Element {
  const isMoved = edits.some(({ path }) => path[0] === "start" || path[0] === "time");
  return (
    <div class="fields">
      {isRun ? (
        <Field form={form} name="time" label={words.time} hint={words.timeHint} type="time" refusals={START} />
      ) : (
        <>
          <LineField form={form} name="name" label={words.name} required refusals="performance.display_name" />
          <TimeField form={form} name="start" label={words.start} refusals={START} />
        </>
      )}
      {isMoved && <Choice form={stored} name="move" label={words.move} options={Object.entries(words.moves)} />}
    </div>
  );
}

export function EditForm({ subject, dates, place, read }: Props): JSX.Element {
  const { venue, hall, timeZone, currency } = place;
  const isRun = subject.startsWith("shows/");
  const usual = useMemo(() => findUsualTerms(dates.map(date => showTerms(date.performance, place))), [dates, timeZone]);
  const editing = useEdits(`edit ${subject} ${venue.name} ${currency}`, usual);
  const { stored, form, seen, edits } = editing;
  const [hasOthers, setHasOthers] = useState(false);
  const { data: rooms = [] } = useList(api.waitingRooms.listWaitingRooms, { pageSize: PAGE }, "waitingRooms");
  const { data: released } = useRead(readReleased, subject, { enabled: !isRun && seen.allotments.length > 0 });

  async function plan(): Promise<EditPlan> {
    if (!edits.length) throw new Refusal(words.untouched);
    const { overwrites, move } = stored.values;
    const present = await read();
    const wanted = present.map(date => planDate(date.performance, place, form.values, edits, overwrites));
    const planned = await makePlan(
      { groups: groupDates(wanted), rooms: nameRooms(wanted), correction: move === "correction" },
      {
        timeZone,
        locate: ({ kind }) => (kind === Finding_Kind.CORRECTION_NEEDED ? stored.pathOf("move") : undefined),
        reword: finding =>
          rewordTerms(finding, wanted.find(date => date.performance.name === finding.name)?.performance),
      },
    );
    if (!move && planned.changes.some(change => change.isPostponement)) stored.refuse("move", words.chooseMove);

    const known = present.flatMap(date => gradesOf(date.performance));
    const unused = await listUnusedGrades(
      wanted.map(date => date.performance),
      known,
    );
    const warnings = [
      ...planned.warnings,
      ...listWarnings(planned.dates, hall, released),
      ...unused.map(words.gradeOfNobody),
    ];
    const kept = wanted.flatMap((each, index) =>
      each.kept.map(edit => ({ ...edit, label: nameTerm(edit.path, [form.values, seen]), date: present[index] })),
    );
    setHasOthers(kept.length > 0);
    return { ...planned, warnings, kept, dateCount: present.length };
  }

  async function save({ kept, dateCount, changes }: EditPlan, apply: () => Promise<void>): Promise<void> {
    await apply();
    // Success empties the form, which would lose an entry that no date has taken.
    if (groupBy(kept, edit => edit.path.join()).some(same => same.length === dateCount))
      throw new Refusal(changes.length ? words.notSaved : words.nothingTaken);
    setHasOthers(false);
  }

  const confirm = (planned: EditPlan): JSX.Element => (
    <Review plan={planned} hall={hall} rooms={rooms}>
      {planned.kept.length > 0 && (
        <>
          <h2>{words.kept}</h2>
          <p class="hint">{words.keptHint}</p>
          <ul class="rows" aria-label={words.kept}>
            <TermList differences={planned.kept} dateCount={planned.dateCount} rooms={rooms} isKept />
          </ul>
        </>
      )}
    </Review>
  );

  const done = ({ dates: { length } }: Plan): JSX.Element => (
    <>
      {isRun && length ? words.saved(length) : shared.saved}{" "}
      <a href={isRun ? `#/${subject}` : `#/${subject}/manage`}>{isRun ? words.backToShow : words.backToDate}</a>
    </>
  );

  return (
    <div class="stack terms-form">
      <p class="hint">{words.editHint(timeZone, currency)}</p>
      <Unsaved form={stored} />
      <ApplyAction
        label={words.review}
        form={stored}
        confirmLabel={shared.save}
        run={save}
        {...{ plan, confirm, done }}
      >
        <StartFields editing={editing} isRun={isRun} />
        <PriceFields form={form} categories={venue.categories} />
        <PhaseFields form={form} rooms={rooms} />
        <RuleFields
          form={form}
          hall={hall}
          noteRelease={id => (released?.includes(id) ? words.released : undefined)}
          hadReturnRules={seen.hasReturnRules}
        />
        {(hasOthers || stored.values.overwrites) && <Tick form={stored} name="overwrites" label={words.overwrite} />}
      </ApplyAction>
    </div>
  );
}
