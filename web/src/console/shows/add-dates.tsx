// Adds dates with the terms of an existing one. The node also adds them to its show and that show's codes.

import { timestampFromMs } from "@bufbuild/protobuf/wkt";
import type { JSX } from "preact";
import type { Performance } from "../../../api/earlybird/v1/catalog_pb.js";
import { api } from "../api/client";
import { Refusal, readProblem } from "../api/problem";
import type { ShowingDate } from "../api/queries";
import { day } from "../text/format";
import { Action } from "../ui/action";
import { nameStart } from "../ui/date-page";
import { Choice, Rows, Tick, TimeField } from "../ui/fields";
import { Form, useForm } from "../ui/form";
import { publish } from "./drafts";
import { isPlayed } from "./run";
import { deriveId, keepBatchId } from "./step-ids";
import { words } from "./words";

/** The times that move with the start, while the opening before them stays. */
const SALE_END = /^performance\.(phases\[\d+\]\.close_time|allotments\[\d+\]\.release_time)$/;

interface Props {
  opener: string;
  /** The name of the page's show or date. */
  subject: string;
  originals: ShowingDate[];
}

export function AddDates({ opener, subject, originals }: Props): JSX.Element | null {
  const dated = originals.filter(date => date.performance.startTime);
  const form = useForm(`copy ${subject}`, { original: "", starts: [{ start: "" }], isPublished: false, batch: "" });
  const original =
    dated.find(date => date.performance.name === form.values.original) ?? dated.findLast(isPlayed) ?? dated.at(-1);
  if (!original) return null;
  const {
    performance: { name, draft },
    timeZone,
  } = original;
  const rows = form.rows("starts");

  /** The node cannot check a copy without making it, so a slip in the last line is caught here. */
  function review(): { batch: string; starts: number[] } {
    const starts = rows.map(row => Number(row.time("start", timeZone)));
    for (const [index, start] of starts.entries()) {
      if (start <= Date.now()) rows[index].refuse("start", words.notInFuture);
      if (starts.indexOf(start) < index) rows[index].refuse("start", words.dateTwice);
    }
    if (!starts.length) throw new Refusal(words.noDates);
    // The default is the last date, which the first copy would replace.
    form.put("original", name);
    return { batch: keepBatchId(form), starts };
  }

  /** A copy that fails half way exists outside its show, so none is published before all have succeeded. */
  async function copy(_: string, { batch, starts }: ReturnType<typeof review>): Promise<Performance[]> {
    const copies: Performance[] = [];
    for (const [index, start] of starts.entries()) {
      const request = {
        name,
        startTime: timestampFromMs(start),
        draft: true,
        requestId: deriveId(batch, String(start)),
      };
      try {
        copies.push(await api.admin.copyPerformance(request));
      } catch (error) {
        const { isUnknown, message, field } = readProblem(error);
        throw isUnknown
          ? error
          : new Refusal(SALE_END.test(field) ? words.startsTooEarly : message, rows[index].pathOf("start"));
      }
    }
    if (draft || !form.values.isPublished) return copies;
    await publish(
      batch,
      copies.filter(each => each.draft),
    );
    return copies.map(each => ({ ...each, draft: false }));
  }

  const listCopies = (copies: Performance[]): JSX.Element[] =>
    copies.map(each => (
      <p key={each.name}>
        <a href={`#/${each.name}/manage`}>{words.created(day(each.startTime, timeZone), each.draft)}</a>
      </p>
    ));
  return (
    <Action
      opener={opener}
      label={words.createDates(rows.length)}
      form={form}
      review={review}
      run={copy}
      done={listCopies}
    >
      <p class="hint">{words.copyHint(timeZone)}</p>
      <Rows form={form} name="starts" addLabel={words.addAnother} blank={{ start: "" }}>
        {row => <TimeField form={row} name="start" label={words.start} required />}
      </Rows>
      <div class="fields">
        {dated.length > 1 && (
          <Choice
            form={new Form({ ...form.values, original: name }, form.set)}
            name="original"
            label={words.original}
            options={dated.map(date => [date.performance.name, nameStart(date)])}
          />
        )}
        {!draft && <Tick form={form} name="isPublished" label={words.publishAtOnce} />}
      </div>
    </Action>
  );
}
