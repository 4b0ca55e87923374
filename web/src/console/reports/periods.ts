// Periods of calendar days. A day is written as 2027-05-01, and has no time zone.

import { timestampFromMs } from "@bufbuild/protobuf/wkt";
import { date } from "../text/format";
import { language } from "../text/language";

export interface Days {
  firstDay: string;
  lastDay: string;
}

const writeDay = (ms: number): string => new Date(ms).toISOString().slice(0, 10);

export const showDay = (day: string): string => date(timestampFromMs(Date.parse(day)), "UTC");

const MONTH = new Intl.DateTimeFormat(language, { year: "numeric", month: "long", timeZone: "UTC" });

/** `month` is written as 2027-05, or as one of its days. */
export const showMonth = (month: string): string => MONTH.format(Date.parse(month));

export function findDay(today: string, daysBack: number): Days {
  const day = writeDay(new Date(today).setUTCHours(-24 * daysBack));
  return { firstDay: day, lastDay: day };
}

/** The month, quarter or year of `today`, which has so many `months`, or the one `back` before it. */
export function findMonths(today: string, months: 1 | 3 | 12, back: number): Days {
  const [year, month] = today.split("-").map(Number);
  const first = (Math.floor((month - 1) / months) - back) * months;
  return { firstDay: writeDay(Date.UTC(year, first, 1)), lastDay: writeDay(Date.UTC(year, first + months, 0)) };
}
