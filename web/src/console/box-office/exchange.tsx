// Other seats for an order. No money moves.

import type { JSX } from "preact";
import { shorten } from "../text/format";
import { Action } from "../ui/action";
import { Button } from "../ui/button";
import { askForSeats, readWanted } from "./choice";
import { type Counter, type ExchangeStep, readCustomer } from "./counter-state";
import { useFirstFocus } from "./focus";
import type { TillRequest } from "./requests";
import { NamedSeats, SeatSource } from "./seat-fields";
import { words } from "./words";

export function Exchange({ counter, step: { order, seats } }: { counter: Counter; step: ExchangeStep }): JSX.Element {
  const { form, live } = counter;
  const { oldSeats } = form.values;
  const root = useFirstFocus(true, "[name=typedSeats]");
  const toggle = (seat: number): void =>
    form.set({ oldSeats: seats.filter(each => oldSeats.includes(each) !== (each === seat)) });
  const review = (): TillRequest => {
    const newSeats = readWanted(counter).seats;
    if (!newSeats.length || newSeats.length !== oldSeats.length)
      form.refuse("typedSeats", words.sameCount(oldSeats.length, newSeats.length));
    return { does: "exchange", ...readCustomer(form), order, oldSeats, newSeats };
  };
  return (
    <div class="stack" ref={root}>
      <div>
        <h2 tabIndex={-1}>{words.exchangeOf(shorten(order))}</h2>
        <p class="hint">{words.exchangeHint}</p>
      </div>
      <Action
        label={words.exchangeNow(oldSeats.length)}
        review={review}
        run={askForSeats(counter)}
        extra={<Button onPress={counter.startOver}>{words.back}</Button>}
      >
        <fieldset class="counter-old">
          <legend>{words.giveBack}</legend>
          {seats.map(seat => (
            <label key={seat} class="acts">
              <input type="checkbox" checked={oldSeats.includes(seat)} onChange={() => toggle(seat)} />
              {live.hallData.names.name(seat)}
            </label>
          ))}
        </fieldset>
        {live.sale.hall.standing.length > 0 && <SeatSource counter={counter} />}
        <NamedSeats counter={counter} />
      </Action>
    </div>
  );
}
