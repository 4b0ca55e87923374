// The telephone reservations of a date.

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import type { LongHold } from "../../../api/earlybird/v1/box_office_pb.js";
import { toSearchKey } from "../../names";
import { api } from "../api/client";
import { PAGE } from "../api/queries";
import { useList } from "../api/reads";
import { clock, count, joinFacts } from "../text/format";
import { describeResaleDelay } from "../text/resale-delay";
import { Action } from "../ui/action";
import { Button } from "../ui/button";
import { Loaded } from "../ui/loaded";
import { Section } from "../ui/page";
import { FilterField } from "../ui/search";
import type { Counter } from "./counter-state";
import { words } from "./words";

const REFRESH_MS = 5_000;
const SHOWN_MAX = 10;

/** Ignores case, accents, and the spaces and punctuation of a phone number. */
const squeeze = (typed: string): string => toSearchKey(typed).replace(/[\s\-.()/+]/g, "");

function Reservation({ counter, reservation }: { counter: Counter; reservation: LongHold }): JSX.Element {
  const { hold, buyerName, buyerPhone } = reservation;
  const customer = buyerName || words.noName;
  return (
    <li>
      <p>
        <b dir="auto">{customer}</b>
        <span>{counter.live.hallData.nameSeats(hold?.seats ?? [])}</span>
        <span>{joinFacts([buyerPhone, words.reserved(clock(hold?.expireTime, counter.date.timeZone))])}</span>
      </p>
      <div class="acts">
        <Button aria-label={`${words.takePayment}: ${customer}`} onPress={() => counter.beginPayment(reservation)}>
          {words.takePayment}
        </Button>
        <Action
          label={words.endReservation}
          ariaLabel={`${words.endReservation}: ${customer}`}
          confirm={`${words.askEndReservation(customer)} ${describeResaleDelay(counter.date.performance) || words.onSaleAtOnce}`}
          run={requestId => api.seating.releaseHold({ name: hold?.name, buyerId: hold?.buyerId, requestId })}
        />
      </div>
    </li>
  );
}

export function Reservations({ counter }: { counter: Counter }): JSX.Element | null {
  const parent = counter.date.performance.name;
  const [text, setText] = useState("");
  const query = useList(api.boxOffice.listLongHolds, { parent, pageSize: PAGE }, "longHolds", {
    refetchInterval: REFRESH_MS,
  });
  const all = query.data ?? [];
  const found = all.filter(({ buyerName, buyerPhone }) =>
    [buyerName, buyerPhone].some(known => squeeze(known).includes(squeeze(text))),
  );
  if (!all.length && !query.error) return null;
  return (
    <Section title={words.reservations(count(all.length))}>
      <FilterField label={words.findReservation} value={text} onText={setText} />
      <Loaded query={query}>
        {() => (
          <ul class="rows">
            {found.slice(0, SHOWN_MAX).map(each => (
              <Reservation key={each.hold?.name} counter={counter} reservation={each} />
            ))}
            {found.length > SHOWN_MAX && <li class="hint">{words.andMore(count(found.length - SHOWN_MAX))}</li>}
            {!found.length && <li class="hint">{words.noCustomers}</li>}
          </ul>
        )}
      </Loaded>
    </Section>
  );
}
