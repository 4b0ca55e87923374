// The consequences of an edit that are allowed, and easy to overlook.

import { type Allotment, SalePhase_Kind } from "../../../api/earlybird/v1/catalog_pb.js";
import { toMs } from "../../time";
import { groupBy } from "../groups";
import type { DateChange } from "../apply/plan";
import type { HallData } from "../live/hall-data";
import { listDates } from "./edit-texts";
import { showSeats } from "./seat-text";
import { words } from "./words";

/** A presale that loses its last grade is a general sale. */
function warnOfPresale({ before, after }: DateChange): string[] {
  const [old, next] = [before?.performance.phases ?? [], after.performance.phases];
  const isOpened = old.some(({ kind }, index) => kind === SalePhase_Kind.PRESALE && next[index]?.kind !== kind);
  return isOpened && old.length === next.length ? [words.presaleOpened] : [];
}

function warnOfSeats({ before, after }: DateChange, hall: HallData, released: string[] | undefined): string[] {
  const isAside = ({ id, releaseTime }: Allotment): boolean =>
    !released?.includes(id) && (!releaseTime || toMs(releaseTime) > Date.now());
  const aside = new Set(after.performance.allotments.filter(isAside).flatMap(each => each.seats));
  return (before?.performance.allotments ?? []).flatMap(old => {
    const name = old.displayName || old.id;
    const freed = isAside(old) ? old.seats.filter(seat => !aside.has(seat)) : [];
    const next = after.performance.allotments.find(each => each.id === old.id);
    const gainsSeats = next?.seats.some(seat => !old.seats.includes(seat));
    return [
      freed.length ? words.goOnSale(name, showSeats(freed, hall)) : "",
      gainsSeats && !isAside(old) ? words.releasedForGood(name) : "",
      gainsSeats && isAside(old) && !released ? words.releasedSomewhere(name) : "",
    ].filter(Boolean);
  });
}

/** `released` has the ids of released allotments. Each date takes a call for them, so a run does not know them. */
export function listWarnings(dates: DateChange[], hall: HallData, released: string[] | undefined): string[] {
  const warnings = dates.flatMap(date =>
    [...warnOfPresale(date), ...warnOfSeats(date, hall, released)].map(text => ({ text, date: date.after })),
  );
  return groupBy(warnings, ({ text }) => text).map(same =>
    same.length < dates.length ? `${listDates(same.map(({ date }) => date))}: ${same[0].text}` : same[0].text,
  );
}
