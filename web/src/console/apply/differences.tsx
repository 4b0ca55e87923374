// The terms in which dates change, in the words of the form of terms. Dates with the same change share a line.

import type { JSX } from "preact";
import type { WaitingRoom } from "../../../api/earlybird/v1/waiting_rooms_pb.js";
import { toSentence } from "../api/problem";
import type { ShowingDate } from "../api/queries";
import { groupBy } from "../groups";
import type { HallData } from "../live/hall-data";
import { listDates, nameTerm, nameValue } from "../terms/edit-texts";
import { type Edit, listEdits } from "../terms/edits";
import { showTerms, type Terms } from "../terms/values";
import type { DateChange } from "./plan";
import { words } from "./words";

export interface Difference extends Edit {
  /** The name of the term. */
  label: string;
  date: ShowingDate;
}

export function listDifferences({ change, before, after }: DateChange, hall?: HallData): Difference[] {
  if (!before) return [];
  const show = ({ performance, timeZone }: ShowingDate): Terms =>
    showTerms(performance, { timeZone, hall, currency: performance.currencyCode });
  const [old, next] = [show(before), show(after)];
  // The key of a phase comes from its kind, which changes with its grades.
  if (old.phases.length === next.phases.length)
    next.phases = next.phases.map((phase, index) => ({ ...phase, key: old.phases[index].key }));
  const repeated = old.start.slice(0, 10) === next.start.slice(0, 10) ? "start" : "time";
  const edits = listEdits(old, next).filter(({ path }) => path[0] !== repeated);
  if (edits.length) return edits.map(edit => ({ ...edit, label: nameTerm(edit.path, [next, old]), date: before }));
  // The form does not show every term. A start that changes and looks the same has a new time zone.
  const label = change.fields.includes("start_time") ? words.keepsLocalTime : toSentence(change.fields.join(", "));
  return [{ path: [], from: label, to: label, label, date: before }];
}

interface Props {
  differences: Difference[];
  /** The number of all dates in question. */
  dateCount: number;
  rooms: WaitingRoom[];
  /** The dates keep the value that they have. */
  isKept?: boolean;
}

/** The items of a list. */
export function TermList({ differences, dateCount, rooms, isKept }: Props): JSX.Element[] {
  const keyOf = ({ path, from, to }: Difference): string => JSON.stringify([path, from, to]);
  return groupBy(differences, keyOf).map(group => {
    const [{ path, from, to, label, date }] = group;
    const name = (value: unknown): string => nameValue(path, value, date.performance.currencyCode, rooms);
    // Most dates need no names, but the exceptions do.
    const isUsual = group.length > 1 && (group.length === dateCount || (!isKept && group.length > dateCount / 2));
    return (
      <li key={keyOf(group[0])} class="plan-term">
        <div>{label}</div>
        {isKept && <div>{name(from)}</div>}
        {!isKept && path.length > 0 && (
          <div>
            {name(from)} → <b>{name(to)}</b>
          </div>
        )}
        <div class="hint">{isUsual ? words.countDates(group.length) : listDates(group.map(each => each.date))}</div>
      </li>
    );
  });
}
