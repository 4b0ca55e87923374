// What a hold costs, as the node quotes it, with the choices that change the price: ticket types and a promo code.

import type { JSX } from "preact";
import type { PriceQuote } from "../../../api/earlybird/v1/coupons_pb.js";
import type { SeatCharge } from "../../../api/earlybird/v1/orders_pb.js";
import { Refusal, unless } from "../api/problem";
import { joinFacts, money } from "../text/format";
import { Action } from "../ui/action";
import { Button } from "../ui/button";
import { Field, Options } from "../ui/fields";
import type { RootForm } from "../ui/form";
import { Status } from "../ui/notices";
import { applyCode } from "./checkout";
import type { Counter, PayStep } from "./counter-state";
import { focusMain } from "./focus";
import { OwnError } from "./own-error";
import type { Ticket } from "./requests";
import { words } from "./words";

/** Shown for several seats while their types differ. No ticket type has this name, which is a control character. */
const VARIOUS = "\t";

interface Props {
  counter: Counter;
  quote: PriceQuote;
}

function TypeChoice({
  counter: { form },
  quote,
  charges,
  label,
}: Props & { charges: SeatCharge[]; label: string }): JSX.Element | null {
  const { types } = form.values;
  // A type is sold only in the categories for which it has a price.
  const offered = quote.ticketTypes.filter(
    ({ name, prices }) => !name || charges.every(charge => prices.some(({ category }) => category === charge.category)),
  );
  const [common, ...others] = new Set(charges.map(({ seat }) => types[seat] ?? ""));
  const choose = (type: string): void =>
    form.set({ types: { ...types, ...Object.fromEntries(charges.map(({ seat }) => [seat, type])) } });
  if (offered.length < 2) return null;
  return (
    <select
      aria-label={label}
      value={others.length ? VARIOUS : common}
      onChange={event => choose(event.currentTarget.value)}
    >
      <Options options={offered.map(({ name }) => [name, name || words.standard])} />
      {others.length > 0 && (
        <option value={VARIOUS} disabled>
          {words.variousTypes}
        </option>
      )}
    </select>
  );
}

/** While `isStale`, the quote is not yet that of the present choices. */
export function Price({ counter, quote, isStale }: Props & { isStale: boolean }): JSX.Element {
  const { names } = counter.live.hallData;
  const { charges, amountMinor, discountMinor, payableMinor, currencyCode } = quote;
  const amount = (minor: bigint): JSX.Element => (
    <span class="number">{isStale ? "…" : money(minor, currencyCode)}</span>
  );
  // The charges lack the fees that a code waives, which are part of the discount.
  const feesMinor = charges.reduce((rest, charge) => rest - charge.priceMinor, amountMinor);
  return (
    <>
      <ul class="counter-lines">
        {charges.length > 1 && (
          <li class="counter-all">
            <span class="hint">{words.allTypes}</span>
            <TypeChoice {...{ counter, quote, charges }} label={words.allTypes} />
            <span class="number" />
          </li>
        )}
        {charges.map(charge => (
          <li key={charge.seat}>
            <b>{names.name(charge.seat)}</b>
            <span class="hint">{joinFacts([charge.category, counter.live.sale.notes.get(charge.seat)])}</span>
            <TypeChoice {...{ counter, quote }} charges={[charge]} label={words.ticketType(names.name(charge.seat))} />
            {amount(charge.priceMinor)}
          </li>
        ))}
        {feesMinor > 0n && (
          <li>
            <span class="hint">{words.fees}</span>
            {amount(feesMinor)}
          </li>
        )}
        {discountMinor > 0n && (
          <li>
            <span class="hint">{words.discount}</span>
            {amount(-discountMinor)}
          </li>
        )}
      </ul>
      <Status class="counter-total">
        {words.total} {amount(payableMinor)}
      </Status>
    </>
  );
}

export function PromoCode({
  counter: { form },
  step,
  tickets,
  typed,
  isMissed,
}: {
  counter: Counter;
  step: PayStep;
  tickets: Ticket[];
  typed: RootForm<{ code: string }>;
  /** The cashier wanted to take money while the typed code was not applied. */
  isMissed: boolean;
}): JSX.Element {
  const apply = async (requestId: string): Promise<void> => {
    const code = typed.text("code");
    const coupon = await unless(
      applyCode({ hold: step.hold, tickets, coupon: "" }, code, requestId),
      "PROMO_CODE_INVALID",
    );
    if (!coupon) throw new Refusal(words.noSuchCode, "code");
    form.set({ coupon, code });
    focusMain();
  };
  const remove = (): void => {
    form.set({ coupon: "", code: "" });
    focusMain();
  };
  if (form.values.coupon)
    return (
      <Button kind="quiet" onPress={remove}>
        {words.removeCode(form.values.code)}
      </Button>
    );
  return (
    <Action opener={words.addCode} label={words.applyCode} kind="quiet" form={typed} run={apply}>
      <OwnError path="code" choose={error => (isMissed && typed.text("code") ? words.notApplied : error)}>
        <Field
          form={typed}
          name="code"
          label={words.promoCode}
          required
          maxLength={64}
          spellcheck={false}
          refusals="promo_code CAMPAIGN_ENDED CAMPAIGN_NOT_OPEN CAMPAIGN_OUT_OF_STOCK COUPON_NOT_APPLICABLE MINIMUM_SPEND LIMIT_REACHED"
        />
      </OwnError>
    </Action>
  );
}
