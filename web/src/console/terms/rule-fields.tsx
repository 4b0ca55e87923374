// The fields of the rarer terms: allotments, seat notes, refunds, transfer, resale and limits.

import type { JSX } from "preact";
import { createUuid } from "../../element/api";
import { CodeField } from "../codes/code-fields";
import type { HallData } from "../live/hall-data";
import { Choice, DecimalField, Field, LineField, Rows, Tick } from "../ui/fields";
import type { Form, NameOf } from "../ui/form";
import { Fold, Group } from "./groups";
import { MomentField } from "./moment-field";
import { BLANK_STEP, type Refunds } from "./refunds";
import type { AllotmentRow, Terms } from "./values";
import { words } from "./words";

const POLICY = "performance.refund_policy";

interface Props {
  form: Form<Terms>;
  hall: HallData | undefined;
  /** The codes of an existing show are on the show's page. */
  hasCodes?: boolean;
  /** Says that the allotment with this id is released, if it is. */
  noteRelease?: (id: string) => string | undefined;
  /** The stored terms have a draw or a delay for returned seats, which a date without resale can drop. */
  hadReturnRules?: boolean;
}

function AllotmentFields({ form, hall, hasCodes, noteRelease }: Props): JSX.Element {
  const release = { unit: "none", value: "" } as const;
  const blank: AllotmentRow = { key: createUuid(), name: "", seats: "", release, grades: "", code: "" };
  const hint = hall && words.allotmentsHint(hall.names.name(0));
  return (
    <Fold title={words.allotments} hint={hint} isUsed={form.values.allotments.length > 0}>
      <Rows form={form} name="allotments" addLabel={words.addAllotment} blank={blank}>
        {(row, index) => {
          const path = `performance.allotments[${index}]`;
          return (
            <>
              <LineField form={row} name="name" label={words.allotment} required refusals={path} />
              <Field
                form={row}
                name="seats"
                label={words.seats}
                required
                spellcheck={false}
                refusals={`${path}.seats`}
              />
              <MomentField
                form={row.group("release")}
                label={words.release}
                hint={noteRelease?.(row.values.key)}
                refusals={`${path}.release_time`}
                isOptional
              />
              <Field form={row} name="grades" label={words.allotmentGrades} refusals={`${path}.grades`} />
              {hasCodes && <CodeField form={row} name="code" label={words.accessCode} />}
            </>
          );
        }}
      </Rows>
    </Fold>
  );
}

function NoteFields({ form, hall }: Props): JSX.Element {
  const hint = hall && words.notesHint(hall.names.name(0));
  return (
    <Fold title={words.notes} hint={hint} isUsed={form.values.notes.length > 0}>
      <Rows form={form} name="notes" addLabel={words.addNote} blank={{ key: createUuid(), name: "", seats: "" }}>
        {(row, index) => {
          const path = `performance.seat_notes[${index}]`;
          return (
            <>
              <LineField form={row} name="name" label={words.note} required refusals={path} />
              <Field
                form={row}
                name="seats"
                label={words.seats}
                required
                spellcheck={false}
                refusals={`${path}.seats`}
              />
            </>
          );
        }}
      </Rows>
    </Fold>
  );
}

function OwnRefundFields({ form }: { form: Form<Refunds> }): JSX.Element {
  return (
    <>
      <div class="fields">
        <MomentField
          form={form.group("ends")}
          label={words.refundsEnd}
          refusals={`${POLICY}.close_time ${POLICY}.close_before_start`}
        />
        {form.values.ends.unit === "days" && <Field form={form} name="endsAt" label={words.endsAt} type="time" />}
      </div>
      <p class="hint">{words.stepsHint}</p>
      <Rows form={form} name="steps" addLabel={words.addStep} blank={BLANK_STEP}>
        {(row, index) => (
          <>
            {(["daysBefore", "daysAfter", "hoursAfter", "percent", "perSeat"] as const).map(name => (
              <DecimalField
                key={name}
                form={row}
                name={name}
                label={words.step[name]}
                refusals={`${POLICY}.steps[${index}]`}
              />
            ))}
            <Tick form={row} name="returnsFee" label={words.step.returnsFee} />
          </>
        )}
      </Rows>
      <div class="fields">
        <DecimalField form={form} name="percent" label={words.otherPercent} />
        <DecimalField form={form} name="perSeat" label={words.otherPerSeat} refusals={`${POLICY}.fee_per_seat_minor`} />
      </div>
    </>
  );
}

export function RuleFields(props: Props): JSX.Element {
  const { form } = props;
  const { refunds, hasTransfer, hasResale } = form.values;
  const number = (name: NameOf<Terms, string> & keyof typeof words, field: string, hint?: string): JSX.Element => (
    <DecimalField form={form} name={name} label={words[name]} hint={hint} refusals={`performance.${field}`} />
  );
  return (
    <>
      <Group title={words.afterPurchase}>
        <div class="fields">
          <Choice
            form={form.group("refunds")}
            name="kind"
            label={words.refunds}
            options={Object.entries(words.refundKinds)}
            refusals={POLICY}
          />
          {number("exchanges", "exchanges_max")}
        </div>
        {refunds.kind === "own" && <OwnRefundFields form={form.group("refunds")} />}
        <div class="halves">
          <div class="stack">
            <Tick form={form} name="hasTransfer" label={words.hasTransfer} />
            {hasTransfer && number("transferHours", "transfer_policy")}
          </div>
          <div class="stack">
            <Tick form={form} name="hasResale" label={words.hasResale} />
            {hasResale && number("resaleHours", "resale_policy", words.resaleHint)}
            {!hasResale && props.hadReturnRules && (
              <Tick form={form} name="hasReturnRules" label={words.hasReturnRules} />
            )}
          </div>
        </div>
      </Group>
      <AllotmentFields {...props} />
      <NoteFields {...props} />
      <Fold title={words.limits} hint={words.limitsHint}>
        <div class="fields">
          {number("seatsPerOrder", "limits.seats_per_hold_max")}
          {number("seatsPerBuyer", "limits.seats_per_buyer_max")}
          {number("holdMinutes", "limits.hold_ttl")}
          {number("holdTotalMinutes", "limits.hold_total_max")}
          {number("waitlistEntries", "limits.waitlist_entries_per_buyer_max")}
          {number("offerHours", "offer_ttl_max", words.offerHint)}
        </div>
      </Fold>
    </>
  );
}
