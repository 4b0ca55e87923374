// Dates with how they have sold.

import type { JSX } from "preact";
import type { SeatCounts } from "../../../api/earlybird/v1/seating_pb.js";
import { toMs } from "../../time";
import { type ShowingDate, useSeatCounts } from "../api/queries";
import { findNextPhase } from "../shows/run";
import { clock, hour } from "../text/format";
import { LinkButton } from "../ui/button";
import { DateBadge, nameStart } from "../ui/date-page";
import { SeatBar } from "../ui/seat-states";
import { todayWords as text } from "./words";

/** Counting the seats of a date loads it on the node. */
const COUNTED_MAX = 20;

export const DateRows = ({ dates, isToday = false }: { dates: ShowingDate[]; isToday?: boolean }): JSX.Element => (
  <ul class="rows today-dates">
    {dates.map((date, index) => (
      <DateRow key={date.performance.name} date={date} isToday={isToday} isCounted={index < COUNTED_MAX} />
    ))}
  </ul>
);

function DateRow({
  date,
  isToday,
  isCounted,
}: {
  date: ShowingDate;
  isToday: boolean;
  isCounted: boolean;
}): JSX.Element {
  const { performance, venue, timeZone } = date;
  const { name, displayName, startTime, cancellation } = performance;
  // A date that cannot be counted at the moment is listed all the same.
  const counts = useSeatCounts(name, isCounted && !cancellation);
  return (
    <li>
      <p>
        <a href={`#/${name}`}>{displayName}</a> <DateBadge performance={performance} />{" "}
        <span>
          {isToday ? hour(startTime, timeZone) : nameStart(date)} · {venue.displayName}
        </span>
      </p>
      {counts && !cancellation && (
        <div class="sold">
          <b>{text.sold(counts.sold)}</b> <span class="hint">{nameSale(date, counts)}</span>
          <SeatBar counts={[counts.free, counts.held, counts.paying, counts.sold, counts.blocked]} />
        </div>
      )}
      {isToday && (
        <div class="acts">
          <LinkButton href={`#/${name}/box-office`}>{text.boxOffice}</LinkButton>
          <LinkButton href={`#/${name}/door`}>{text.door}</LinkButton>
        </div>
      )}
    </li>
  );
}

function nameSale({ performance, timeZone }: ShowingDate, { free, held, paying }: SeatCounts): string {
  const phase = findNextPhase(performance.phases);
  if (!phase) return text.saleClosed;
  if (toMs(phase.openTime) > Date.now()) return text.opens(clock(phase.openTime, timeZone));
  return free + held + paying ? text.left(free) : text.soldOut;
}
