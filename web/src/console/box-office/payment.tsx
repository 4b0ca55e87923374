// The second step of a sale: the seats are held, and the cashier takes the money.

import { timestampFromMs } from "@bufbuild/protobuf/wkt";
import { useQuery } from "@tanstack/preact-query";
import type { JSX } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import type { PriceQuote } from "../../../api/earlybird/v1/coupons_pb.js";
import { SalesChannel } from "../../../api/earlybird/v1/orders_pb.js";
import { Refusal } from "../api/problem";
import { clock } from "../text/format";
import { Action } from "../ui/action";
import { Button } from "../ui/button";
import { LineField } from "../ui/fields";
import { useForm } from "../ui/form";
import { Loaded } from "../ui/loaded";
import { openCheckout } from "./checkout";
import { type Counter, isHoldGone, type PayStep, readCustomer } from "./counter-state";
import { ContactFields } from "./customer-fields";
import { focusMain, onEnter, useFirstFocus } from "./focus";
import { Price, PromoCode } from "./price";
import type { TillRequest } from "./requests";
import { words } from "./words";

/** The quote also tells when the hold has ended. */
const REFRESH_MS = 3_000;

export function Payment({ counter, step }: { counter: Counter; step: PayStep }): JSX.Element {
  const { form, till, date } = counter;
  const { hold, buyerId } = step;
  const { types, coupon } = form.values;
  const tickets = step.seats.map(seat => ({ seat, ticketType: types[seat] ?? "" })).filter(each => each.ticketType);
  const polling = { refetchInterval: REFRESH_MS, enabled: !till.isLocked };
  const { data: checkout, error } = useQuery({
    queryKey: ["till-checkout", hold, tickets, coupon],
    queryFn: ({ signal }) => openCheckout({ hold, tickets, coupon }, signal),
    ...polling,
  });
  const quote = checkout?.quote;
  // A reservation has an address of its own, which the cashier should read out before the tickets go there.
  const address = step.isReservation ? checkout?.contact?.email : "";
  // The last quote keeps the ticket types on the page, so that a refused choice can be undone.
  const shown = useRef<PriceQuote | undefined>(undefined);
  shown.current = quote ?? shown.current;
  const isCard = useRef(false);
  const typed = useForm(`promo code ${hold}`, { code: "" });
  const [isCodeMissed, setCodeMissed] = useState(false);
  const root = useFirstFocus(!!shown.current || !!error);
  // A sale that is under way has ended the hold itself.
  const isOver = !!error && isHoldGone(error) && !till.isLocked;
  useEffect(() => void (isOver && counter.dropHold()), [isOver]);

  const review = (): TillRequest => {
    if (!quote) throw new Refusal(words.noTotal);
    const channel = isCard.current ? SalesChannel.BOX_OFFICE_CARD : SalesChannel.BOX_OFFICE_CASH;
    const money = { amountMinor: String(quote.payableMinor), channel, reference: form.text("reference") };
    return { does: "sell", ...readCustomer(form), buyerId, hold, tickets, coupon, ...money };
  };
  const beforePayment = (event: SubmitEvent): void => {
    isCard.current = event.submitter?.getAttribute("name") === "card";
    if (["", form.values.code].includes(typed.text("code"))) return;
    event.preventDefault();
    event.stopPropagation();
    setCodeMissed(true);
    root.current?.querySelector<HTMLElement>("[name=code]")?.focus();
  };
  // Enter in a field never takes money: it leads to the button that does.
  const toPayment = onEnter(focusMain);
  return (
    <div class="stack" ref={root}>
      <div>
        <h2 tabIndex={-1} dir="auto">
          {[words.payment, form.text("name") || form.values.known].filter(Boolean).join(": ")}
        </h2>
        <p class="hint">{words.heldUntil(clock(timestampFromMs(step.untilMs), date.timeZone))}</p>
        {address && !form.text("email") && <p dir="auto">{words.ticketsGoTo(address)}</p>}
        {step.isApart && <p class="danger">{words.apart}</p>}
        {form.values.hasLostChoices && !tickets.length && !coupon && <p class="danger">{words.lostChoices}</p>}
      </div>
      <div class="stack" onKeyDownCapture={toPayment}>
        <Loaded query={{ data: shown.current, error: isOver ? null : error }}>
          {last => <Price counter={counter} quote={last} isStale={!quote} />}
        </Loaded>
      </div>
      <div onInput={() => setCodeMissed(false)} onSubmitCapture={() => setCodeMissed(false)}>
        <PromoCode {...{ counter, step, tickets, typed }} isMissed={isCodeMissed} />
      </div>
      <div onKeyDownCapture={toPayment} onSubmitCapture={beforePayment}>
        <Action
          label={words.cash}
          review={review}
          run={till.send}
          extra={
            <Button type="submit" name="card" data-focus={isCard.current || undefined}>
              {words.card}
            </Button>
          }
        >
          <div class="fields">
            <ContactFields form={form} />
            <LineField form={form} name="reference" label={words.reference} refusals="reference" />
          </div>
        </Action>
      </div>
      {step.isReservation ? (
        <Button kind="quiet" onPress={counter.startOver}>
          {words.keepReservation}
        </Button>
      ) : (
        <Action
          label={words.release}
          kind="quiet"
          run={id => till.send(id, { does: "release", ...readCustomer(form), buyerId, hold })}
        />
      )}
    </div>
  );
}
