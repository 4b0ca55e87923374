// The fields of a time that is set, or counted from the start.

import type { JSX } from "preact";
import { Choice, Field, TimeField } from "../ui/fields";
import { Form } from "../ui/form";
import type { Moment, Unit } from "./moments";
import { words } from "./words";

interface Props {
  form: Form<Moment>;
  label: string;
  hint?: string;
  refusals: string;
  isOptional?: boolean;
}

export function MomentField({ form, label, hint, refusals, isOptional }: Props): JSX.Element {
  const { unit } = form.values;
  const units = Object.entries(words.units).filter(([each]) => isOptional || each !== "none");
  // A number of hours must not silently become a number of days.
  const choose = (changes: { unit?: Unit }): void => form.set({ ...changes, value: "" });
  const prefix = form.pathOf("unit").slice(0, -"unit".length);
  return (
    <>
      <Choice
        form={new Form(form.values, choose, prefix)}
        name="unit"
        label={label}
        hint={hint}
        options={units}
        refusals={refusals}
      />
      {unit === "at" && <TimeField form={form} name="value" label={words.timeOf(label)} required />}
      {unit !== "at" && unit !== "none" && unit !== "start" && (
        <Field
          form={form}
          name="value"
          label={words.distanceOf(label, words.units[unit])}
          inputMode="numeric"
          required
        />
      )}
    </>
  );
}
