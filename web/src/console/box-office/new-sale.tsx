// The first step at the counter: seats and a customer, for a sale, a reservation or a gift.

import type { JSX } from "preact";
import { toLocal, toMs } from "../../time";
import { caller } from "../api/caller";
import { DAY_MS, type ShowingDate } from "../api/queries";
import { day } from "../text/format";
import { Action } from "../ui/action";
import { Button } from "../ui/button";
import { LineField, TimeField } from "../ui/fields";
import { askForSeats, readWanted } from "./choice";
import { type Counter, readCustomer } from "./counter-state";
import { ContactFields, KnownCustomer } from "./customer-fields";
import { useFirstFocus } from "./focus";
import type { TillRequest } from "./requests";
import { BestSeats, NamedSeats, SeatSource } from "./seat-fields";
import { words } from "./words";

type Purpose = "choose" | "reserve" | "give";

const RESERVATION_MS = { usual: 7 * DAY_MS, beforeStart: 30 * 60_000 };

/** For so long after the start, the till serves latecomers without a question. */
const LATECOMERS_MS = 60 * 60_000;

/** In a week, and half an hour before the start at the latest. */
function suggestDeadline({ performance: { startTime }, timeZone }: ShowingDate): string {
  const [now, beforeStart] = [Date.now(), startTime ? toMs(startTime) - RESERVATION_MS.beforeStart : Infinity];
  const latest = beforeStart > now + 60_000 ? beforeStart : now + RESERVATION_MS.beforeStart;
  return toLocal(Math.min(latest, now + RESERVATION_MS.usual), timeZone);
}

export function NewSale({ counter, purpose }: { counter: Counter; purpose: Purpose }): JSX.Element {
  const { form, date } = counter;
  const { chosen, count } = form.values;
  const root = useFirstFocus(true, purpose === "choose" ? undefined : "[name=name]");
  const [title, label] = {
    choose: [words.newSale, chosen.length ? words.hold(chosen.length) : words.holdBest],
    reserve: [words.reserve, words.reserveNow],
    give: [words.complimentary, words.issue(chosen.length || Number(count))],
  }[purpose];
  const review = (): TillRequest => {
    const common = { ...readCustomer(form), wanted: readWanted(counter) };
    if (purpose === "reserve") return { does: purpose, ...common, untilMs: form.time("until", date.timeZone) ?? 0 };
    return purpose === "give" ? { does: purpose, ...common, note: form.text("note") } : { does: "hold", ...common };
  };
  const askIfOver = (): JSX.Element | null => {
    const { startTime } = date.performance;
    const mayBeOver = startTime && toMs(startTime) + LATECOMERS_MS < Date.now();
    return mayBeOver ? <p>{words.askPastDate(day(startTime, date.timeZone))}</p> : null;
  };
  const turnTo = (is: Purpose) => (): void => form.set({ step: { is }, until: suggestDeadline(date) });
  const others =
    purpose === "choose" ? (
      <>
        <Button onPress={turnTo("reserve")}>{words.reserve}</Button>
        {caller.isAdmin && <Button onPress={turnTo("give")}>{words.complimentary}</Button>}
      </>
    ) : (
      <Button onPress={turnTo("choose")}>{words.back}</Button>
    );
  return (
    <div class="stack" ref={root}>
      <div>
        <h2 tabIndex={-1}>{title}</h2>
        <p class="hint">{words.chooseHint}</p>
      </div>
      <Action label={label} review={review} confirm={askIfOver} run={askForSeats(counter)} extra={others}>
        <div class="fields">
          {!chosen.length && <BestSeats counter={counter} />}
          <SeatSource counter={counter} />
        </div>
        <NamedSeats counter={counter} />
        <KnownCustomer form={form} />
        {purpose !== "choose" && (
          <div class="fields">
            <ContactFields form={form} needsName={purpose === "reserve"} />
            {purpose === "reserve" ? (
              <TimeField form={form} name="until" label={words.reserveUntil} required refusals="expire_time" />
            ) : (
              <LineField form={form} name="note" label={words.note} refusals="note" />
            )}
          </div>
        )}
      </Action>
    </div>
  );
}
