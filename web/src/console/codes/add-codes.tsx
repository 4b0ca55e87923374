// Adds a code to a show that exists.

import type { JSX } from "preact";
import type { ShowingDate } from "../api/queries";
import { Action } from "../ui/action";
import { Choice, Field } from "../ui/fields";
import { useForm } from "../ui/form";
import { CodeField, PromoFields } from "./code-fields";
import {
  BLANK_PROMO,
  checkNotAccess,
  checkNotPromo,
  createAccess,
  createPromo,
  planAccess,
  readPromo,
} from "./code-requests";
import { listGrades, listOwnSets, nameAfterShow } from "./show-codes";
import { words } from "./words";

export interface ShowProps {
  /** `shows/{show}`. */
  show: string;
  dates: ShowingDate[];
}

/** A code follows a show to new dates only if it names the past ones too. */
const listPlayed = (dates: ShowingDate[]): string[] =>
  dates.filter(date => !date.performance.cancellation).map(date => date.performance.name);

export function AddPromo({ show, dates }: ShowProps): JSX.Element | null {
  const form = useForm(`promo ${show}`, BLANK_PROMO);
  const names = listPlayed(dates);
  const { currencyCode } = dates[0].performance;
  // Without dates, the code would apply to every show.
  if (!names.length) return null;
  async function add(requestId: string): Promise<void> {
    const promo = readPromo(form, nameAfterShow(show, `promo-${requestId.slice(0, 8)}`), names, currencyCode);
    await checkNotAccess(promo);
    await createPromo(promo, requestId);
  }
  return (
    <Action opener={words.addPromo} label={words.addCode} form={form} run={add} done={words.added}>
      <div class="fields">
        <PromoFields form={form} currency={currencyCode} />
      </div>
    </Action>
  );
}

export function AddAccess({ show, dates }: ShowProps): JSX.Element | null {
  const grades = [...listGrades(dates.map(date => date.performance))];
  const form = useForm(`access ${show}`, { code: "", grade: grades[0]?.[0] ?? "", tickets: "" });
  const { grade } = form.values;
  const ownSets = listOwnSets(show);
  const names = listPlayed(dates);
  if (!names.length) return null;
  async function add(): Promise<void> {
    const access = planAccess(form.text("code"), "code", {
      setId: nameAfterShow(show, "codes"),
      grade,
      performances: ownSets.has(grade) ? [] : names,
      ticketsMax: form.integer("tickets") ?? 0,
    });
    await checkNotPromo(access);
    await createAccess(access);
  }
  const fields = (
    <div class="fields">
      <CodeField form={form} name="code" label={words.accessCode} required />
      <Choice
        form={form}
        name="grade"
        label={words.opens}
        options={grades.map(([each, uses]) => [each, ownSets.has(each) ? uses : `${uses} (${each})`])}
      />
      <Field form={form} name="tickets" label={words.ticketsMax} inputMode="numeric" />
    </div>
  );
  return grades.length ? (
    <Action opener={words.addAccess} label={words.addCode} form={form} run={add} done={words.added}>
      {fields}
    </Action>
  ) : (
    <p class="hint">{words.nothingToOpen}</p>
  );
}
