// The form of one seller's profile. It saves only the fields that were touched.

import type { JSX } from "preact";
import type { Seller } from "../../../api/earlybird/v1/sellers_pb.js";
import { api } from "../api/client";
import { listZones } from "../halls/time-zones";
import { words as common } from "../text/words";
import { Action } from "../ui/action";
import { Button } from "../ui/button";
import { Choice, Field, FieldFrame, type Option, TextArea, Tick } from "../ui/fields";
import { type Form, useForm } from "../ui/form";
import { PictureField } from "../ui/picture";
import { useEtag } from "./etag";
import { words } from "./words";
import "./settings.css";

const NOT_SET: Option = ["", words.notSet];

/** The path of a field in the update's mask. */
const toPath = (name: string): string =>
  name === "taxName" || name === "taxPercent"
    ? "tax_rate"
    : name.replace(/[A-Z]/g, letter => `_${letter.toLowerCase()}`);

const ColourField = ({ form }: { form: Form<{ colour: string }> }): JSX.Element => {
  const { colour } = form.values;
  const change = (event: { currentTarget: HTMLInputElement }): void => form.set({ colour: event.currentTarget.value });
  return (
    <FieldFrame path="colour" label={words.colour} refusals="seller.colour">
      {attributes => (
        <div class="profile-colour">
          <input {...attributes} autocomplete="off" placeholder="#7a1f3d" value={colour} onInput={change} />
          <input
            type="color"
            aria-label={words.pickColour}
            value={/^#[\da-f]{6}$/i.test(colour) ? colour : "#17161d"}
            onInput={change}
          />
        </div>
      )}
    </FieldFrame>
  );
};

export function ProfileForm({ organiser, seller }: { organiser: string; seller: Seller }): JSX.Element {
  const { $typeName, $unknown, taxRate, ...plain } = seller;
  const form = useForm(`profile ${organiser}`, {
    ...plain,
    taxName: taxRate?.name ?? "",
    taxPercent: taxRate ? String((taxRate.basisPoints * 10 + taxRate.basisPointTenths) / 1000) : "",
  });
  const guard = useEtag(form, () => api.catalog.getSeller({ organiser }));
  const currencies = [...new Set([seller.currencyCode, ...Intl.supportedValuesOf("currency")])].filter(Boolean);

  async function save(requestId: string): Promise<void> {
    const paths = [...new Set(Object.keys(form.edits).map(toPath))].filter(path => path !== "etag");
    if (!paths.length) return;
    const [name, thousandths] = [form.text("taxName"), form.percent("taxPercent", 3)];
    if (!name !== (thousandths === null)) form.refuse(name ? "taxPercent" : "taxName", common.required);
    const changed = {
      ...form.values,
      organiser,
      displayName: form.text("displayName"),
      colour: form.text("colour"),
      taxRate:
        thousandths === null
          ? undefined
          : { name, basisPoints: Math.floor(thousandths / 10), basisPointTenths: thousandths % 10 },
    };
    await guard(api.catalog.updateSeller({ seller: changed, updateMask: { paths }, requestId }));
  }

  return (
    <Action
      label={common.save}
      form={form}
      run={save}
      done={common.saved}
      extra={form.isChanged && <Button onPress={form.reset}>{words.discard}</Button>}
    >
      <div class="halves">
        <div class="stack">
          <Field form={form} name="displayName" label={words.name} refusals="seller.display_name" maxLength={200} />
          <TextArea
            form={form}
            name="address"
            label={words.address}
            refusals="seller.address"
            rows={3}
            maxLength={500}
          />
          <TextArea
            form={form}
            name="contact"
            label={words.contact}
            hint={words.contactHint}
            refusals="seller.contact"
            rows={2}
            maxLength={500}
          />
        </div>
        <div class="stack">
          <Field form={form} name="taxNumber" label={words.taxNumber} refusals="seller.tax_number" maxLength={200} />
          <div class="fields">
            <Choice
              form={form}
              name="timeZone"
              label={words.timeZone}
              hint={words.zoneHint}
              refusals="seller.time_zone"
              options={[NOT_SET, ...listZones(seller.timeZone)]}
            />
            <ColourField form={form} />
          </div>
          <PictureField form={form} name="logo" label={words.logo} refusals="seller.logo" />
        </div>
      </div>
      <fieldset>
        <legend>{words.forNewShows}</legend>
        <div class="fields">
          <Choice
            form={form}
            name="currencyCode"
            label={words.currency}
            refusals="seller.currency_code"
            options={[NOT_SET, ...currencies.map((code): Option => [code, code])]}
          />
          <Field form={form} name="taxName" label={words.taxName} refusals="seller.tax_rate.name" maxLength={200} />
          <Field
            form={form}
            name="taxPercent"
            label={words.taxPercent}
            refusals="seller.tax_rate"
            inputMode="decimal"
          />
        </div>
      </fieldset>
      <fieldset>
        <legend>{words.forBuyers}</legend>
        <TextArea
          form={form}
          name="terms"
          label={words.terms}
          hint={words.termsHint}
          refusals="seller.terms"
          rows={6}
        />
        <Tick form={form} name="birthdayMail" label={words.birthdayMail} />
      </fieldset>
    </Action>
  );
}
