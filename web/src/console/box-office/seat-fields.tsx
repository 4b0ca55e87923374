// The fields that choose seats.

import type { JSX } from "preact";
import { useLayoutEffect, useState } from "preact/hooks";
import { count, joinFacts, money } from "../text/format";
import { Button, CloseButton } from "../ui/button";
import { Choice, Field, type Option } from "../ui/fields";
import { addSeats, ORDER_SEATS_MAX, removeSeats } from "./choice";
import type { Counter } from "./counter-state";
import { focusMain, onEnter } from "./focus";
import { OwnError } from "./own-error";
import { words } from "./words";

export function BestSeats({ counter: { form, live } }: { counter: Counter }): JSX.Element {
  const { hall } = live.sale;
  const seated = new Set(hall.category.subarray(0, hall.seated));
  const places: Option[] = [
    ["", words.anySeat],
    ...hall.categories.filter((_, index) => seated.has(index)).map((name): Option => [`category:${name}`, name]),
    ...hall.standing.map(({ name }): Option => [`zone:${name}`, words.standingArea(name)]),
  ];
  return (
    <>
      <Field
        form={form}
        name="count"
        label={words.quantity}
        type="number"
        min={1}
        max={ORDER_SEATS_MAX}
        required
        refusals="count NOT_ENOUGH_SEATS"
      />
      <Choice form={form} name="where" label={words.where} options={places} onKeyDown={onEnter(focusMain)} />
    </>
  );
}

export function SeatSource({ counter: { form, allotments } }: { counter: Counter }): JSX.Element | null {
  const options = allotments
    .filter(each => !each.released)
    .map(
      ({ id, displayName, freeSeats }): Option => [id, words.sourceWith(displayName || id, count(freeSeats.length))],
    );
  // The seats of one sale come from one source. A render on `input` would undo the choice before `change` stores it.
  const onInput = ({ currentTarget: { value } }: { currentTarget: HTMLSelectElement }): void =>
    form.set({ allotment: value, chosen: form.values.step.is === "exchange" ? form.values.chosen : [] });
  return options.length ? (
    <Choice
      form={form}
      name="allotment"
      label={words.source}
      options={[["", words.publicSale], ...options]}
      onInput={onInput}
      onKeyDown={onEnter(focusMain)}
    />
  ) : null;
}

export function NamedSeats({ counter }: { counter: Counter }): JSX.Element {
  const { form, live } = counter;
  const { sale } = live;
  const { names } = live.hallData;
  const typed = form.text("typedSeats");
  const [problem, setProblem] = useState("");
  useLayoutEffect(() => setProblem(""), [typed, form.values.chosen]);
  const add = (): void => {
    const seats = names.find(typed);
    const cause = seats.length ? addSeats(counter, seats) : words.noSuchSeat(names.name(0));
    setProblem(cause);
    if (!cause) form.set({ typedSeats: "" });
  };
  const remove = (seat: number): void => {
    removeSeats(counter, [seat]);
    document.querySelector<HTMLElement>(".counter-typed button")?.focus();
  };
  return (
    <>
      <div class="counter-typed">
        <OwnError path="typedSeats" choose={error => problem || (error === words.notAdded && !typed ? "" : error)}>
          <Field
            form={form}
            name="typedSeats"
            label={words.seatNames}
            placeholder={names.name(0)}
            spellcheck={false}
            onKeyDown={typed ? onEnter(add) : undefined}
          />
        </OwnError>
        <Button onPress={add}>{words.add}</Button>
      </div>
      {form.values.chosen.length > 0 && (
        <ul class="counter-lines">
          {form.values.chosen.map(seat => (
            <li key={seat}>
              <b>{names.name(seat)}</b>
              <span class="hint">
                {joinFacts([sale.prices[sale.hall.category[seat]].category, sale.notes.get(seat)])}
              </span>
              <span class="number">{money(sale.amountOf(seat), sale.performance.currencyCode)}</span>
              <CloseButton aria-label={words.remove(names.name(seat))} onPress={() => remove(seat)} />
            </li>
          ))}
        </ul>
      )}
    </>
  );
}
