// The totals of a show, and its tickets by the day on which they were sold or came back.

import { timestampFromMs } from "@bufbuild/protobuf/wkt";
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { type ReportGroup, ReportGrouping } from "../../../api/earlybird/v1/payments_pb.js";
import { toLocal } from "../../time";
import { api } from "../api/client";
import { DAY_MS, startOf } from "../api/queries";
import { useRead } from "../api/reads";
import { words as reportWords } from "../reports/words";
import { count, date, money } from "../text/format";
import { Button } from "../ui/button";
import { Loaded } from "../ui/loaded";
import { Figure } from "../ui/page";
import type { Run } from "./run";
import { words } from "./words";

const DAYS = 14;
/** Each read goes through all orders of the show. */
const REFRESH_MS = 60_000;

/** A calendar day is its midnight in UTC, so each has 24 hours. */
const toDay = (ms: number, timeZone: string): number => Date.parse(toLocal(ms, timeZone).slice(0, 10));
const nameDay = (day: number): string => date(timestampFromMs(day), "UTC");

function Totals({ currencyCode, paidTickets, complimentaryTickets, sums, owedMinor }: ReportGroup): JSX.Element {
  return (
    <dl class="figures">
      <Figure name={words.tickets}>{count(paidTickets)}</Figure>
      <Figure name={words.complimentary}>{count(complimentaryTickets)}</Figure>
      <Figure name={words.takings}>{money(sums?.keptMinor ?? 0, currencyCode)}</Figure>
      {!!owedMinor && <Figure name={reportWords.owed}>{money(owedMinor, currencyCode)}</Figure>}
    </dl>
  );
}

/** `groups` are the days of one currency. A day with more refunds than sales has its number, and no bar. */
function Bars({ groups, lastDay }: { groups: ReportGroup[]; lastDay: number }): JSX.Element {
  const sold = new Map(groups.map(group => [Date.parse(group.firstDay), Number(group.paidTickets)]));
  const days = Array.from({ length: DAYS }, (_, index) => {
    const day = lastDay - (DAYS - 1 - index) * DAY_MS;
    return { day, tickets: sold.get(day) ?? 0 };
  });
  const most = Math.max(1, ...days.map(each => each.tickets));
  return (
    <>
      <p class="hint">{words.ticketsOfDays(`${nameDay(days[0].day)} – ${nameDay(lastDay)}`)}</p>
      {days.some(each => each.tickets) ? (
        <ol class="show-bars">
          {days.map(({ day, tickets }) => (
            <li key={day}>
              <span class="spoken">{nameDay(day)}: </span>
              <b class={tickets ? undefined : "spoken"}>{tickets}</b>
              <i style={{ "--share": String(Math.max(0, tickets) / most) }} />
              <span aria-hidden="true">{new Date(day).getUTCDate()}</span>
            </li>
          ))}
        </ol>
      ) : (
        <p class="empty">{words.noTickets}</p>
      )}
    </>
  );
}

export function SalesByDay({ run: { show, dates } }: { run: Run }): JSX.Element {
  const [back, setBack] = useState(0);
  const last = dates[dates.length - 1];
  const lastDay = toDay(Math.min(Date.now(), startOf(last)), last.timeZone) - back * DAYS * DAY_MS;
  const request = { show: show.name, groupBy: [ReportGrouping.BY_DAY], timeZone: last.timeZone };
  const query = useRead(api.payments.getReport, request, { refetchInterval: REFRESH_MS });
  return (
    <Loaded query={query}>
      {({ groups, totals }) => (
        <>
          {totals.map(total => (
            <div key={total.currencyCode} class="stack">
              <Totals {...total} />
              <Bars groups={groups.filter(group => group.currencyCode === total.currencyCode)} lastDay={lastDay} />
            </div>
          ))}
          {totals.length ? (
            <div class="acts">
              <Button kind="quiet" onPress={() => setBack(back + 1)}>
                {words.earlier}
              </Button>
              {back > 0 && (
                <Button kind="quiet" onPress={() => setBack(back - 1)}>
                  {words.later}
                </Button>
              )}
            </div>
          ) : (
            <p class="empty">{reportWords.nothingSold}</p>
          )}
        </>
      )}
    </Loaded>
  );
}
