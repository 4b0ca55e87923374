// The settings of a ballot, for a new ballot and for an existing one.

import type { MessageInitShape } from "@bufbuild/protobuf";
import { durationFromMs } from "@bufbuild/protobuf/wkt";
import type { JSX } from "preact";
import type { Ballot, BallotSchema } from "../../../../api/earlybird/v1/ballots_pb.js";
import { toMs } from "../../../time";
import { HOUR_MS } from "../../terms/moments";
import { readGrades } from "../../terms/write-terms";
import { Field, LineField, TimeField } from "../../ui/fields";
import { bindFields, type Form } from "../../ui/form";
import { writeTime } from "../settings";
import { words } from "./words";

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
  openTime: form.timestamp("openTime", timeZone),
  closeTime: form.timestamp("closeTime", timeZone),
  drawTime: form.timestamp("drawTime", timeZone),
  grades: readGrades(form.text("grades")),
  seatsMax: form.integer("seatsMax") ?? 0,
  choicesMax: form.integer("choicesMax") ?? 0,
  payWithin: durationFromMs(Math.round(Number(form.text("payWithin")) * HOUR_MS)),
  rounds: form.integer("rounds") ?? 0,
});

interface Props {
  form: Form<Values>;
  timeZone: string;
  /** Buyers may have applied, so the terms of an application are fixed. */
  isOpen?: boolean;
}

export function BallotFields({ form, timeZone, isOpen }: Props): JSX.Element {
  const bind = bindFields(form, "ballot");
  const number = { type: "number", required: true, min: 1 } as const;
  return (
    <>
      <div class="fields">
        <LineField {...bind("displayName")} label={words.name} hint={words.nameHint} required />
        <TimeField {...bind("openTime")} label={words.opens} hint={words.opensHint} disabled={isOpen} />
        <TimeField {...bind("closeTime")} label={words.closes} required />
        <TimeField {...bind("drawTime")} label={words.draw} hint={words.drawHint} />
        <Field {...bind("seatsMax")} {...number} label={words.seatsMax} disabled={isOpen} />
        <Field {...bind("choicesMax")} {...number} label={words.choicesMax} disabled={isOpen} />
        <Field {...bind("payWithin")} {...number} label={words.payWithin} min={0} max={100_000} step="any" />
        <Field {...bind("rounds")} {...number} label={words.rounds} />
        <Field {...bind("grades")} label={words.grades} hint={words.gradesHint} disabled={isOpen} />
      </div>
      <p class="hint">{words.timesIn(timeZone)}</p>
    </>
  );
}
