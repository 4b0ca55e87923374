// The starts of a new show's dates. Each row is one date, or a repetition.

import { timestampFromMs } from "@bufbuild/protobuf/wkt";
import { fromLocal } from "../../time";
import { DAY_MS } from "../api/queries";
import { day } from "../text/format";
import type { Form } from "../ui/form";
import { words } from "./words";

export const DATES_MAX = 1_000;

export interface DateRow {
  start: string;
  lastDay: string;
  /** By the numbers of `Date.getDay`. */
  weekdays: Record<string, boolean>;
}

export const WEEKDAYS: string[] = ["1", "2", "3", "4", "5", "6", "0"];

export const BLANK_DATE: DateRow = {
  start: "",
  lastDay: "",
  weekdays: Object.fromEntries(WEEKDAYS.map(weekday => [weekday, true])),
};

interface Start {
  /** As the hall's clocks show it. */
  local: string;
  ms: number;
  /** Of the field that it comes from. */
  path: string;
}

/** Times at the hall. The list ends after the first date too many. */
export function expandRow({ start, lastDay, weekdays }: DateRow): string[] {
  if (!start || !lastDay) return start ? [start] : [];
  const [starts, lastMs] = [[] as string[], Date.parse(lastDay)];
  if (!Object.values(weekdays).includes(true)) return starts;
  for (let ms = Date.parse(start.slice(0, 10)); ms <= lastMs && starts.length <= DATES_MAX; ms += DAY_MS) {
    const date = new Date(ms);
    if (weekdays[date.getUTCDay()]) starts.push(date.toISOString().slice(0, 10) + start.slice(10));
  }
  return starts;
}

export const nameLocal = (local: string): string => day(timestampFromMs(Date.parse(`${local}Z`) || 0), "UTC");

export function readStarts(rows: Form<DateRow>[], timeZone: string, earliestMs: number): Start[] {
  const starts = new Map<string, Start>();
  for (const row of rows) {
    const locals = expandRow(row.values);
    if (!locals.length) row.refuse("lastDay", words.noRepeats);
    if (starts.size + locals.length > DATES_MAX) row.refuse("lastDay", words.tooManyDates(DATES_MAX));
    for (const local of locals) {
      const ms = fromLocal(local, timeZone) ?? row.refuse("start", words.noSuchTime(local.replace("T", " "), timeZone));
      if (ms <= earliestMs) row.refuse("start", words.notAfterOpening);
      if (starts.has(local)) row.refuse("start", words.dateTwice(nameLocal(local)));
      starts.set(local, { local, ms, path: row.pathOf("start") });
    }
  }
  return [...starts.values()].sort((a, b) => a.ms - b.ms);
}
