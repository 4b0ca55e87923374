// Shows a date, which the API gives only by name, with its show and start.

import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import { type ShowingDate, useDates } from "../api/queries";
import { DateBadge, nameStart } from "../ui/date-page";

/** By `performances/{performance}`; empty until the dates are read. */
export function useDatesByName(): Map<string, ShowingDate> {
  const { data } = useDates(Infinity);
  return useMemo(() => new Map(data?.map(date => [date.performance.name, date])), [data]);
}

/** For a cell of a table. */
export const DateLink = ({ date }: { date: ShowingDate | undefined }): JSX.Element | null =>
  date ? (
    <>
      <a href={`#/${date.performance.name}`}>{date.performance.displayName}</a>{" "}
      <small>
        {nameStart(date)} <DateBadge performance={date.performance} />
      </small>
    </>
  ) : null;
