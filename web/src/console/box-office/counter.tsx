// The counter: the result for the last customer, and the open step for the present one.

import type { JSX } from "preact";
import { toMs } from "../../time";
import { PrintTickets } from "../door/ticket-sheet";
import { clock, joinFacts, money, nameChannel, shorten } from "../text/format";
import { Alert } from "../ui/notices";
import type { Counter, Receipt } from "./counter-state";
import { Exchange } from "./exchange";
import { ignoreHeldEnter } from "./focus";
import { HoldEnded } from "./hold-ended";
import { NewSale } from "./new-sale";
import { Payment } from "./payment";
import { Unanswered } from "./unanswered";
import { words } from "./words";

function LastCustomer({
  counter: { date, live },
  receipt: { request, answer },
}: {
  counter: Counter;
  receipt: Receipt;
}): JSX.Element {
  const order = answer.$typeName === "earlybird.v1.Order" ? answer : null;
  const isExchange = request.does === "exchange";
  const title =
    answer.$typeName === "earlybird.v1.Hold"
      ? words.reserved(clock(answer.expireTime, date.timeZone))
      : (isExchange ? words.exchanged : words.sold)(shorten(answer.name));
  const endsEarlier = request.does === "reserve" && "expireTime" in answer && toMs(answer.expireTime) < request.untilMs;
  const facts = [
    request.contact.name,
    order && words.bookedAs(order.bookingReference),
    order && !isExchange && `${nameChannel(order.channel)} ${money(order.amountMinor, order.currencyCode)}`,
  ];
  return (
    <div class="counter-receipt">
      <div>
        <h2>{title}</h2>
        <p>{live.hallData.nameSeats(order?.seatsLeft ?? answer.seats)}</p>
        <p class="hint">{joinFacts(facts)}</p>
        {endsEarlier && <p class="danger">{words.endsEarlier}</p>}
      </div>
      {order && (
        <div class="acts">
          <a href={`#/${date.performance.name}/box-office?order=${shorten(order.name)}`}>{words.openOrder}</a>
          <PrintTickets order={order.name} />
        </div>
      )}
    </div>
  );
}

function OpenStep({ counter }: { counter: Counter }): JSX.Element {
  const { step } = counter.form.values;
  if (step.is === "pay") return <Payment key={step.hold} counter={counter} step={step} />;
  if (step.is === "exchange") return <Exchange key={step.order} counter={counter} step={step} />;
  return <NewSale key={step.is} counter={counter} purpose={step.is} />;
}

export function CounterPanel({ counter }: { counter: Counter }): JSX.Element {
  const { till, receipt, notice } = counter;
  const { cancellation, draft, pause } = counter.date.performance;
  const state = (cancellation && words.isCancelled) || (draft && words.isDraft) || (pause && words.isPaused);
  return (
    <div class="stack counter" onKeyDownCapture={ignoreHeldEnter}>
      {state && <p class="counter-state">{state}</p>}
      <div aria-live="polite">{receipt && <LastCustomer counter={counter} receipt={receipt} />}</div>
      {till.unanswered ? (
        <Unanswered counter={counter} />
      ) : (
        !cancellation &&
        !draft && (
          <fieldset disabled={till.isLocked}>
            <OpenStep counter={counter} />
          </fieldset>
        )
      )}
      {typeof notice !== "string" ? (
        <HoldEnded parent={counter.date.performance.name} step={notice} />
      ) : (
        notice && <Alert>{notice}</Alert>
      )}
    </div>
  );
}
