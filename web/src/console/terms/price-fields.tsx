// The fields of prices, fee, tax and ticket types.

import type { ComponentChildren, JSX } from "preact";
import { createUuid } from "../../element/api";
import { Choice, DecimalField, Field, LineField, Rows, Tick } from "../ui/fields";
import type { Form } from "../ui/form";
import { Group } from "./groups";
import type { Prices, Terms, TypeRow } from "./values";
import { words } from "./words";

interface Props {
  form: Form<Terms>;
  categories: string[];
  /** The field of the currency, where it can be chosen. */
  children?: ComponentChildren;
}

export function PriceFields({ form, categories, children }: Props): JSX.Element {
  const listPrices = (prices: Form<Prices>, list: string, required: boolean): JSX.Element[] =>
    categories.map((category, index) => (
      <DecimalField
        key={category}
        form={prices}
        name={category}
        label={words.priceOf(category)}
        required={required}
        refusals={required ? `${list}[${index}]` : list}
      />
    ));
  const blank: TypeRow = { key: createUuid(), name: "", prices: {}, grades: "", soldAt: "", waivesFee: false };
  return (
    <>
      <Group title={words.prices}>
        <div class="fields">{listPrices(form.group("prices"), "performance.prices", true)}</div>
        <div class="fields">
          {children}
          <DecimalField form={form} name="fee" label={words.fee} refusals="performance.booking_fee_minor" />
          <DecimalField form={form} name="tax" label={words.taxPercent} refusals="performance.tax_rates" />
          <LineField form={form} name="taxName" label={words.taxName} refusals="performance.tax_rates[0].name" />
        </div>
      </Group>
      <Group title={words.types} hint={words.typesHint}>
        <Rows form={form} name="types" addLabel={words.addType} blank={blank}>
          {(row, index) => {
            const path = `performance.ticket_types[${index}]`;
            return (
              <>
                <LineField form={row} name="name" label={words.type} required refusals={path} />
                {listPrices(row.group("prices"), `${path}.prices`, false)}
                <Field form={row} name="grades" label={words.grades} refusals={`${path}.grades`} />
                <Choice form={row} name="soldAt" label={words.soldAt} options={Object.entries(words.salePlaces)} />
                <Tick form={row} name="waivesFee" label={words.waivesFee} />
              </>
            );
          }}
        </Rows>
      </Group>
    </>
  );
}
