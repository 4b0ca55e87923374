// The fields of one promo code and of one access code. They stand in a `.fields` or in a row of `Rows`.

import type { JSX } from "preact";
import { Choice, DecimalField, Field, Tick } from "../ui/fields";
import type { Form, NameOf } from "../ui/form";
import type { PromoValues } from "./code-requests";
import { words } from "./words";

interface CodeProps<Values> {
  form: Form<Values>;
  name: NameOf<Values, string>;
  label: string;
  required?: boolean;
}

/** The text that a buyer types. It is all that an access code needs. */
export function CodeField<Values>(props: CodeProps<Values>): JSX.Element {
  return <Field {...props} maxLength={64} spellcheck={false} />;
}

/** `readPromo` reads them. */
export function PromoFields({ form, currency }: { form: Form<PromoValues>; currency: string }): JSX.Element {
  return (
    <>
      <CodeField form={form} name="code" label={words.promoCode} required />
      <DecimalField
        form={form}
        name="discount"
        label={form.values.kind === "amount" ? words.amountOff(currency) : words.percentOff}
      />
      <Choice
        form={form}
        name="kind"
        label={words.discountKind}
        options={[
          ["percent", words.percent],
          ["amount", words.amount],
        ]}
      />
      <Field form={form} name="orders" label={words.ordersMax} inputMode="numeric" />
      <Tick form={form} name="waivesFee" label={words.waivesFee} />
    </>
  );
}
