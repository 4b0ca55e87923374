// Dates with how they have sold.

import type { JSX } from "preact";
import type { SaleSummary } from "../../../api/earlybird/v1/catalog_pb.js";
import { toMs } from "../../time";
import type { ShowingDate } from "../api/queries";
import { findNextPhase } from "../shows/run";
import { clock, hour } from "../text/format";
import { LinkButton } from "../ui/button";
import { DateBadge, nameStart } from "../ui/date-page";
import { SeatBar } from "../ui/seat-states";
import { todayWords as text } from "./words";

export const DateRows = ({ dates, isToday = false }: { dates: ShowingDate[]; isToday?: boolean }): JSX.Element => (
  <ul class="rows today-dates">
    {dates.map(date => (
      <DateRow key={date.performance.name} date={date} isToday={isToday} />
    ))}
  </ul>
);

function DateRow({ date, isToday }: { date: ShowingDate; isToday: boolean }): JSX.Element {
  const { performance, venue, timeZone } = date;
  const { name, displayName, startTime, cancellation, summary } = performance;
  return (
    <li>
      <p>
        <a href={`#/${name}`}>{displayName}</a> <DateBadge performance={performance} />{" "}
        <span>
          {isToday ? hour(startTime, timeZone) : nameStart(date)} · {venue.displayName}
        </span>
      </p>
      {summary && !cancellation && <Sold date={date} summary={summary} />}
      {isToday && (
        <div class="acts">
          <LinkButton href={`#/${name}/box-office`}>{text.boxOffice}</LinkButton>
          <LinkButton href={`#/${name}/door`}>{text.door}</LinkButton>
        </div>
      )}
    </li>
  );
}

function Sold({ date, summary }: { date: ShowingDate; summary: SaleSummary }): JSX.Element {
  const { freeSeats: free, heldSeats: held = 0, soldSeats: sold = 0 } = summary;
  return (
    <div class="sold">
      <b>{text.sold(sold)}</b> <span class="hint">{nameSale(date, free, held)}</span>
      <SeatBar counts={[free, held, 0, sold, date.performance.capacity - free - held - sold]} />
    </div>
  );
}

function nameSale({ performance, timeZone }: ShowingDate, free: number, held: number): string {
  const phase = findNextPhase(performance.phases);
  if (!phase) return text.saleClosed;
  if (toMs(phase.openTime) > Date.now()) return text.opens(clock(phase.openTime, timeZone));
  return free + held ? text.left(free) : text.soldOut;
}
