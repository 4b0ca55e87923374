// Adds dates with the usual terms of a show, or with those of one date. The node adds them to the show's codes.

import { timestampFromMs } from "@bufbuild/protobuf/wkt";
import type { JSX } from "preact";
import { Refusal } from "../api/problem";
import type { ShowingDate } from "../api/queries";
import { ApplyAction } from "../apply/apply-action";
import { findPosition } from "../apply/findings";
import { makePlan, type Plan, state } from "../apply/plan";
import { shorten } from "../text/format";
import { nameStart } from "../ui/date-page";
import { Choice, type Option, Rows, Tick, TimeField } from "../ui/fields";
import { useForm } from "../ui/form";
import { isPlayed } from "./run";
import { words } from "./words";

/** The times that move with the start, while the opening before them stays. */
const SALE_END = /^(phases\[\d+\]\.close_time|allotments\[\d+\]\.release_time)$/;

interface Props {
  opener: string;
  /** The name of the page's show or date. New dates get its terms, unless the manager chooses one of `originals`. */
  subject: string;
  /** The show that the new dates join. */
  show: string | undefined;
  originals: ShowingDate[];
}

const listCreated = ({ dates }: Plan): JSX.Element[] =>
  dates.map(({ after }) => (
    <p key={after.performance.name}>
      <a href={`#/${after.performance.name}/manage`}>{words.created(nameStart(after), after.performance.draft)}</a>
    </p>
  ));

export function AddDates({ opener, subject, show, originals }: Props): JSX.Element | null {
  const dated = originals.filter(date => date.performance.startTime);
  const form = useForm(`copy ${subject}`, { original: "", starts: [{ start: "" }], isPublished: false });
  const chosen = dated.find(date => date.performance.name === form.values.original);
  const timeZone = (chosen ?? dated.findLast(isPlayed) ?? dated.at(-1))?.timeZone;
  if (!timeZone) return null;
  const rows = form.rows("starts");
  const canPublish = dated.some(date => !date.performance.draft);

  const plan = (): Promise<Plan> => {
    const starts = rows.map(row => Number(row.time("start", timeZone)));
    for (const [index, start] of starts.entries()) {
      if (start <= Date.now()) rows[index].refuse("start", words.notInFuture);
      if (starts.indexOf(start) < index) rows[index].refuse("start", words.dateTwice);
    }
    if (!starts.length) throw new Refusal(words.noDates);
    const original = chosen?.performance.name ?? subject;
    const dates = starts.map(ms => ({ id: shorten(original), isIdDerived: true, startTime: timestampFromMs(ms) }));
    const terms = { draft: !(canPublish && form.values.isPublished) };
    return makePlan(
      {
        show: show ? { show: { name: show } } : undefined,
        groups: [{ original, terms, stated: state("draft"), dates }],
      },
      {
        locate: finding => (finding.origin.includes("dates") ? rows[findPosition(finding)].pathOf("start") : undefined),
        reword: ({ field }) => (SALE_END.test(field) ? words.startsTooEarly : ""),
      },
    );
  };

  const options = dated.map((date): Option => [date.performance.name, words.termsOf(nameStart(date))]);
  return (
    <ApplyAction opener={opener} label={words.createDates(rows.length)} form={form} plan={plan} done={listCreated}>
      <p class="hint">
        {words.copyHint} {words.timesIn(timeZone)}
      </p>
      <Rows form={form} name="starts" addLabel={words.addAnother} blank={{ start: "" }}>
        {row => <TimeField form={row} name="start" label={words.start} required />}
      </Rows>
      <div class="fields">
        {dated.length > 1 && (
          <Choice form={form} name="original" label={words.original} options={[["", words.usualTerms], ...options]} />
        )}
        {canPublish && <Tick form={form} name="isPublished" label={words.publishAtOnce} />}
      </div>
    </ApplyAction>
  );
}
