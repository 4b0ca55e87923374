// The settings of a ballot, for a new ballot and for an existing one.

import type { MessageInitShape } from "@bufbuild/protobuf";
import { durationFromMs } from "@bufbuild/protobuf/wkt";
import type { JSX } from "preact";
import type { Ballot, BallotSchema } from "../../../../api/earlybird/v1/ballots_pb.js";
import { toMs } from "../../../time";
import { type ShowingDate, startOf } from "../../api/queries";
import { nameStart } from "../../ui/date-page";
import { Field, TimeField } from "../../ui/fields";
import type { Form } from "../../ui/form";
import { readTime, splitGrades, writeTime } from "../settings";
import { words } from "./words";

const HOUR_MS = 3_600_000;

export const BLANK = {
  displayName: "",
  openTime: "",
  closeTime: "",
  drawTime: "",
  grades: "",
  seatsMax: "2",
  choicesMax: "5",
  payWithin: "48",
  rounds: "2",
};

type Values = typeof BLANK;

export const writeSettings = (ballot: Ballot, timeZone: string): Values => ({
  displayName: ballot.displayName,
  openTime: writeTime(ballot.openTime, timeZone),
  closeTime: writeTime(ballot.closeTime, timeZone),
  drawTime: writeTime(ballot.drawTime, timeZone),
  grades: ballot.grades.join(", "),
  seatsMax: String(ballot.seatsMax),
  choicesMax: String(ballot.choicesMax),
  payWithin: String(toMs(ballot.payWithin) / HOUR_MS),
  rounds: String(ballot.rounds),
});

export const readSettings = (form: Form<Values>, timeZone: string): MessageInitShape<typeof BallotSchema> => ({
  displayName: form.text("displayName"),
  openTime: readTime(form, "openTime", timeZone),
  closeTime: readTime(form, "closeTime", timeZone),
  drawTime: readTime(form, "drawTime", timeZone),
  grades: splitGrades(form.text("grades")),
  seatsMax: form.integer("seatsMax") ?? 0,
  choicesMax: form.integer("choicesMax") ?? 0,
  payWithin: durationFromMs(Math.round(Number(form.text("payWithin")) * HOUR_MS)),
  rounds: form.integer("rounds") ?? 0,
});

/** The node accepts a ballot that is drawn when its dates are over. */
export function checkBeforeDates(form: Form<Values>, timeZone: string, dates: ShowingDate[]): void {
  const first = dates
    .filter(date => date.performance.startTime && !date.performance.cancellation)
    .sort((a, b) => startOf(a) - startOf(b))
    .at(0);
  for (const field of ["closeTime", "drawTime"] as const) {
    if (first && (form.time(field, timeZone) ?? 0) >= startOf(first))
      form.refuse(field, words.afterStart(nameStart(first)));
  }
}

interface Props {
  form: Form<Values>;
  timeZone: string;
  /** Buyers may have applied, so the terms of an application are fixed. */
  isOpen?: boolean;
}

export function BallotFields({ form, timeZone, isOpen }: Props): JSX.Element {
  const number = { form, type: "number", required: true, min: 1 } as const;
  return (
    <>
      <div class="fields">
        <Field
          form={form}
          name="displayName"
          label={words.name}
          hint={words.nameHint}
          refusals="ballot.display_name BALLOT_EXISTS"
          required
          maxLength={200}
        />
        <TimeField
          form={form}
          name="openTime"
          label={words.opens}
          hint={words.opensHint}
          refusals="ballot.open_time"
          disabled={isOpen}
        />
        <TimeField form={form} name="closeTime" label={words.closes} refusals="ballot.close_time" required />
        <TimeField form={form} name="drawTime" label={words.draw} hint={words.drawHint} refusals="ballot.draw_time" />
        <Field {...number} name="seatsMax" label={words.seatsMax} refusals="ballot.seats_max" disabled={isOpen} />
        <Field {...number} name="choicesMax" label={words.choicesMax} refusals="ballot.choices_max" disabled={isOpen} />
        <Field
          {...number}
          name="payWithin"
          label={words.payWithin}
          refusals="ballot.pay_within"
          min={0}
          max={100_000}
          step="any"
        />
        <Field {...number} name="rounds" label={words.rounds} refusals="ballot.rounds" />
        <Field
          form={form}
          name="grades"
          label={words.grades}
          hint={words.gradesHint}
          refusals="ballot.grades"
          disabled={isOpen}
        />
      </div>
      <p class="hint">{words.timesIn(timeZone)}</p>
    </>
  );
}
