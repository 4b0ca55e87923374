// The totals of a show, and its tickets by the day of their order. No call adds those up, so the page counts orders.

import { timestampFromMs } from "@bufbuild/protobuf/wkt";
import { keepPreviousData, useQuery } from "@tanstack/preact-query";
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { SalesChannel } from "../../../api/earlybird/v1/orders_pb.js";
import type { Settlement } from "../../../api/earlybird/v1/payments_pb.js";
import { toLocal, toMs } from "../../time";
import { api } from "../api/client";
import { DAY_MS, PAGE, startOf } from "../api/queries";
import { readList } from "../api/reads";
import { ALL_DATES } from "../customers/matches";
import { count, date, money } from "../text/format";
import { Button } from "../ui/button";
import { Loaded } from "../ui/loaded";
import { Figure } from "../ui/page";
import type { Run } from "./run";
import { words } from "./words";

const DAYS = 14;
const ORDERS_MAX = 10_000;

/** A calendar day is its midnight in UTC, so each has 24 hours. */
const toDay = (ms: number, timeZone: string): number => Date.parse(toLocal(ms, timeZone).slice(0, 10));
const nameDay = (day: number): string => date(timestampFromMs(day), "UTC");

interface Chart {
  days: { day: number; tickets: number }[];
  isCut: boolean;
}

async function readChart(show: string, lastDay: number, timeZone: string): Promise<Chart> {
  const firstDay = lastDay - (DAYS - 1) * DAY_MS;
  // A day more on each side covers every time zone.
  const [fromTime, toTime] = [timestampFromMs(firstDay - DAY_MS), timestampFromMs(lastDay + 2 * DAY_MS)];
  const request = { parent: ALL_DATES, show, fromTime, toTime, pageSize: PAGE };
  const orders = await readList(api.orders.listOrders, request, "orders", { wanted: ORDERS_MAX });
  const days = Array.from({ length: DAYS }, (_, index) => ({ day: firstDay + index * DAY_MS, tickets: 0 }));
  for (const { payTime, createTime, channel, seatsLeft } of orders) {
    if (!payTime || channel === SalesChannel.COMPLIMENTARY) continue;
    const ordered = days[(toDay(toMs(createTime), timeZone) - firstDay) / DAY_MS];
    if (ordered) ordered.tickets += seatsLeft.length;
  }
  return { days, isCut: orders.length >= ORDERS_MAX };
}

function Bars({ days, isCut }: Chart): JSX.Element {
  const most = Math.max(...days.map(each => each.tickets));
  return (
    <>
      <p class="hint">{words.ticketsOfDays(`${nameDay(days[0].day)} – ${nameDay(days[DAYS - 1].day)}`)}</p>
      {most ? (
        <ol class="show-bars">
          {days.map(({ day, tickets }) => (
            <li key={day}>
              <span class="spoken">{nameDay(day)}: </span>
              <b class={tickets ? undefined : "spoken"}>{tickets}</b>
              <i style={{ "--share": String(tickets / most) }} />
              <span aria-hidden="true">{new Date(day).getUTCDate()}</span>
            </li>
          ))}
        </ol>
      ) : (
        <p class="empty">{words.noTickets}</p>
      )}
      {isCut && <p class="danger">{words.tooManyOrders(ORDERS_MAX)}</p>}
    </>
  );
}

export function SalesByDay({ run: { show, dates }, totals }: { run: Run; totals: Settlement[] }): JSX.Element {
  const [back, setBack] = useState(0);
  const last = dates[dates.length - 1];
  const lastDay = toDay(Math.min(Date.now(), startOf(last)), last.timeZone) - back * DAYS * DAY_MS;
  const chart = useQuery({
    queryKey: ["sales-by-day", show.name, lastDay],
    queryFn: () => readChart(show.name, lastDay, last.timeZone),
    placeholderData: keepPreviousData,
    refetchInterval: 60_000,
  });
  return (
    <>
      {totals.map(({ currencyCode, paidTickets, complimentaryTickets, total }) => (
        <dl key={currencyCode} class="figures">
          <Figure name={words.tickets}>{count(paidTickets)}</Figure>
          <Figure name={words.complimentary}>{count(complimentaryTickets)}</Figure>
          <Figure name={words.takings}>{money(total?.keptMinor ?? 0, currencyCode)}</Figure>
        </dl>
      ))}
      <Loaded query={chart}>{loaded => <Bars {...loaded} />}</Loaded>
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
    </>
  );
}
