// The dates of a show, one line each also on a phone.

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { SalePhase_Kind } from "../../../api/earlybird/v1/catalog_pb.js";
import type { Settlement } from "../../../api/earlybird/v1/payments_pb.js";
import { toMs } from "../../time";
import type { ShowingDate } from "../api/queries";
import { count, day, joinFacts } from "../text/format";
import { words as shared } from "../text/words";
import { Button } from "../ui/button";
import { findPeriod } from "../ui/date-chooser";
import { DateBadge, nameStart } from "../ui/date-page";
import { isPlayed, nameClosedSale, type Run } from "./run";
import { words } from "./words";

const SHOWN = 15;

/** For a date with a phase that is open. */
function OpenSale({ date: { performance, timeZone } }: { date: ShowingDate }): JSX.Element {
  const general = performance.phases.find(
    each => each.kind === SalePhase_Kind.GENERAL && toMs(each.closeTime) > Date.now(),
  );
  if (general && toMs(general.openTime) <= Date.now()) return <>{words.onSale}</>;
  return (
    <>
      {words.inPresale} {general && <small>{words.opensToAll(day(general.openTime, timeZone))}</small>}
    </>
  );
}

export function DateTable({ run: { show, dates }, settlements }: { run: Run; settlements: Settlement[] }): JSX.Element {
  const [isWhole, setWhole] = useState(false);
  if (!dates.length) return <p class="empty">{shared.noDates}</p>;
  const next = dates.findIndex(date => findPeriod(date) !== "past");
  const first = Math.max(0, Math.min(next < 0 ? dates.length : next, dates.length - SHOWN));
  const shown = isWhole ? dates : dates.slice(first, first + SHOWN);
  const free = new Map(show.dates.map(date => [date.performance, date.freeSeats]));
  const sold = new Map(settlements.map(each => [each.performance, each.paidTickets]));
  const hasHalls = new Set(dates.map(date => date.venue.name)).size > 1;

  const line = (date: ShowingDate): JSX.Element => {
    const { name, displayName, draft, pause } = date.performance;
    const isPublic = isPlayed(date) && !draft;
    const figure = (value?: number | bigint): string => (isPublic && value !== undefined ? count(value) : "");
    const note = joinFacts([displayName !== show.title && displayName, hasHalls && date.venue.displayName]);
    return (
      <tr key={name} class={isPlayed(date) ? undefined : "show-called-off"}>
        <td>
          <a href={`#/${name}/manage`}>{nameStart(date)}</a>
          {note && <small>{note}</small>}
        </td>
        <td>
          {isPublic && !pause ? (
            nameClosedSale(date) || (free.get(name) ? <OpenSale date={date} /> : words.soldOut)
          ) : (
            <DateBadge performance={date.performance} />
          )}
        </td>
        <td class="number">{figure(sold.get(name))}</td>
        <td class="number">{figure(free.get(name))}</td>
        <td class="show-links">
          <a href={`#/${name}`}>{shared.seats}</a>
          {isPublic && <a href={`#/${name}/box-office`}>{shared.boxOffice}</a>}
          {isPublic && <a href={`#/${name}/door`}>{shared.door}</a>}
        </td>
      </tr>
    );
  };
  return (
    <>
      <table class="show-dates" aria-label={words.dates}>
        <thead>
          <tr>
            <th>{shared.date}</th>
            <th>{words.state}</th>
            <th class="number">{words.sold}</th>
            <th class="number">{words.available}</th>
            <td class="show-links" />
          </tr>
        </thead>
        <tbody>{shown.map(line)}</tbody>
      </table>
      {shown.length < dates.length && <Button onPress={() => setWhole(true)}>{words.showAll(dates.length)}</Button>}
    </>
  );
}
