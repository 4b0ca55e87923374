// Adds a code to a show that exists.

import { timestampFromMs } from "@bufbuild/protobuf/wkt";
import type { JSX } from "preact";
import { toMs } from "../../time";
import { nameGrade } from "../api/ids";
import type { ShowingDate } from "../api/queries";
import { ApplyAction } from "../apply/apply-action";
import { groupDates, nameRooms, type WantedDate } from "../apply/groups";
import { makePlan, type Plan } from "../apply/plan";
import { isComing, isPlayed } from "../shows/run";
import { keepBatchId } from "../shows/step-ids";
import { MINUTE_MS } from "../terms/moments";
import { shorten } from "../text/format";
import { Choice, Field, type Option, TimeField } from "../ui/fields";
import { Form, useForm } from "../ui/form";
import { CodeField, PromoFields } from "./code-fields";
import { BLANK_PROMO, type PromoValues, planAccess, readPromo, stateCodes } from "./code-requests";
import { addPresale } from "./presale";
import { listGrades, listOwnSets, nameAfterShow } from "./show-codes";
import { words } from "./words";

export interface ShowProps {
  /** `shows/{show}`. */
  show: string;
  dates: ShowingDate[];
}

export function AddPromo({ show, dates }: ShowProps): JSX.Element | null {
  const form = useForm(`promo ${show}`, { ...BLANK_PROMO, batch: "" });
  const promo = new Form<PromoValues>(form.values, form.set);
  const { currencyCode } = dates[0].performance;
  if (!dates.some(isPlayed)) return null;
  function plan(): Promise<Plan> {
    const id = nameAfterShow(show, `promo-${keepBatchId(form).slice(0, 8)}`);
    const { wanted, ...help } = stateCodes([], [readPromo(promo, id, currencyCode)]);
    return makePlan({ show: { show: { name: show } }, ...wanted }, help);
  }
  return (
    <ApplyAction opener={words.addPromo} label={words.addCode} form={form} plan={plan} done={words.added}>
      <div class="fields">
        <PromoFields form={promo} currency={currencyCode} />
      </div>
    </ApplyAction>
  );
}

export function AddAccess({ show, dates }: ShowProps): JSX.Element | null {
  const [grades, ownSets] = [listGrades(dates.map(date => date.performance)), listOwnSets(show)];
  const coming = dates.filter(isComing);
  const presaleSet = `${shorten(show)}-presale`;
  const presaleGrade = nameGrade(presaleSet);
  const options = [...grades].map(([each, uses]): Option => [each, ownSets.has(each) ? uses : `${uses} (${each})`]);
  if (coming.length && !grades.has(presaleGrade)) options.push([presaleGrade, words.newPresale]);
  const form = useForm(`access ${show}`, {
    code: "",
    grade: options[0]?.[0] ?? "",
    tickets: "",
    presale: "",
    sale: "",
  });
  if (!options.length || !dates.some(isPlayed)) return null;
  const { grade } = form.values;
  const isNewPresale = !grades.has(grade);
  const { timeZone } = coming[0] ?? dates[0];

  function listPresaleDates(): WantedDate[] {
    const openMs = form.time("presale", timeZone) ?? Math.floor(Date.now() / MINUTE_MS) * MINUTE_MS;
    const presale = { grade, openTime: timestampFromMs(openMs), saleTime: form.timestamp("sale", timeZone) };
    const performances = coming.map(date => addPresale(date.performance, presale));
    if (performances.some(({ phases }) => toMs(phases[0].closeTime) <= Math.max(openMs, Date.now())))
      form.refuse("sale", words.saleIsOpen);
    return performances.map(performance => ({ performance, paths: ["phases"] }));
  }

  function plan(): Promise<Plan> {
    const setId = isNewPresale ? presaleSet : nameAfterShow(show, "codes");
    const access = planAccess(form.text("code"), "code", { setId, grade, ticketsMax: form.integer("tickets") ?? 0 });
    const { wanted, ...help } = stateCodes([access], []);
    const changed = isNewPresale ? listPresaleDates() : [];
    const phases = { groups: groupDates(changed), rooms: nameRooms(changed) };
    return makePlan({ show: { show: { name: show } }, ...phases, ...wanted }, { ...help, timeZone });
  }

  return (
    <ApplyAction opener={words.addAccess} label={words.addCode} form={form} plan={plan} done={words.added}>
      <div class="fields">
        <CodeField form={form} name="code" label={words.accessCode} required />
        <Choice form={form} name="grade" label={words.opens} options={options} />
        <Field form={form} name="tickets" label={words.ticketsMax} inputMode="numeric" />
        {isNewPresale && (
          <>
            <TimeField form={form} name="presale" label={words.presaleOpens} hint={words.presaleHint} />
            <TimeField
              form={form}
              name="sale"
              label={words.saleOpens}
              hint={words.saleHint}
              refusals="performance.phases"
            />
          </>
        )}
      </div>
      {isNewPresale && <p class="hint">{words.timesIn(timeZone)}</p>}
    </ApplyAction>
  );
}
