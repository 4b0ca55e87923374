// The form of one seller's profile. It saves only the fields that were touched.

import type { JSX } from "preact";
import type { Seller } from "../../../api/earlybird/v1/sellers_pb.js";
import { api } from "../api/client";
import { listZones } from "../halls/time-zones";
import { showTax } from "../terms/values";
import { Action } from "../ui/action";
import { Button } from "../ui/button";
import { Choice, DecimalField, FieldFrame, LineField, type Option, TextArea, Tick } from "../ui/fields";
import { bindFields, type Form, toApiName, useForm } from "../ui/form";
import { PictureField } from "../ui/picture";
import { useEtag } from "./etag";
import { words } from "./words";
import "./settings.css";

const NOT_SET: Option = ["", words.notSet];

/** The path of a field in the update's mask. */
const toPath = (name: string): string => (name === "taxName" || name === "tax" ? "tax_rate" : toApiName(name));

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
    ...showTax(taxRate),
  });
  const bind = bindFields(form, "seller");
  const guard = useEtag(form, () => api.catalog.getSeller({ organiser }));
  const currencies = [...new Set([seller.currencyCode, ...Intl.supportedValuesOf("currency")])].filter(Boolean);

  async function save(requestId: string): Promise<void> {
    const paths = [...new Set(Object.keys(form.edits).map(toPath))].filter(path => path !== "etag");
    if (!paths.length) return;
    const [name, thousandths] = [form.text("taxName"), form.percent("tax", 3)];
    if (!name !== (thousandths === null)) form.refuse(name ? "tax" : "taxName", words.required);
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
      label={words.save}
      form={form}
      run={save}
      done={words.saved}
      extra={form.isChanged && <Button onPress={form.reset}>{words.discard}</Button>}
    >
      <div class="halves">
        <div class="stack">
          <LineField {...bind("displayName")} label={words.name} />
          <TextArea {...bind("address")} label={words.address} rows={3} maxLength={500} />
          <TextArea {...bind("contact")} label={words.contact} hint={words.contactHint} rows={2} maxLength={500} />
        </div>
        <div class="stack">
          <LineField {...bind("taxNumber")} label={words.taxNumber} />
          <div class="fields">
            <Choice
              {...bind("timeZone")}
              label={words.timeZone}
              hint={words.zoneHint}
              options={[NOT_SET, ...listZones(seller.timeZone)]}
            />
            <ColourField form={form} />
          </div>
          <PictureField {...bind("logo")} label={words.logo} />
        </div>
      </div>
      <fieldset>
        <legend>{words.forNewShows}</legend>
        <div class="fields">
          <Choice
            {...bind("currencyCode")}
            label={words.currency}
            options={[NOT_SET, ...currencies.map((code): Option => [code, code])]}
          />
          <LineField form={form} name="taxName" label={words.taxName} refusals="seller.tax_rate.name" />
          <DecimalField form={form} name="tax" label={words.taxPercent} refusals="seller.tax_rate" />
        </div>
      </fieldset>
      <fieldset>
        <legend>{words.forBuyers}</legend>
        <TextArea {...bind("terms")} label={words.terms} hint={words.termsHint} rows={6} />
        <Tick form={form} name="birthdayMail" label={words.birthdayMail} />
      </fieldset>
    </Action>
  );
}
