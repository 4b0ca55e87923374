// Groups dates by their shows.

import { timestampFromMs } from "@bufbuild/protobuf/wkt";
import { keepPreviousData, skipToken, useQuery } from "@tanstack/preact-query";
import type { Show } from "../../../api/earlybird/v1/shows_pb.js";
import { api } from "../api/client";
import { PAGE, type ShowingDate, startOf, useDates } from "../api/queries";
import { readList } from "../api/reads";

const REFRESH_MS = 10_000;

/** A show, or a date that belongs to none. */
export interface Entry {
  name: string;
  title: string;
  show?: Show;
  dates: ShowingDate[];
}

/** The shows of sorted `dates`, and the shows without a date. */
function readShows([first]: ShowingDate[]): Promise<Show[]> {
  const fromTime = timestampFromMs(Math.min(Date.now(), first ? startOf(first) : Infinity));
  return readList(api.shows.listShows, { fromTime, pageSize: PAGE }, "shows");
}

function groupDates(shows: Show[], dates: ShowingDate[]): Entry[] {
  const ranks = new Map(dates.map((date, rank) => [date.performance.name, rank]));
  const grouped = new Set(shows.flatMap(show => show.dates.map(date => date.performance)));
  const findDates = (show: Show): ShowingDate[] =>
    show.dates
      .flatMap(date => ranks.get(date.performance) ?? [])
      .sort((a, b) => a - b)
      .map(rank => dates[rank]);
  return [
    ...shows
      .map(show => ({ name: show.name, title: show.title, show, dates: findDates(show) }))
      .filter(({ show, dates }) => dates.length || !show.dates.length),
    ...dates
      .filter(date => !grouped.has(date.performance.name))
      .map(date => ({ name: date.performance.name, title: date.performance.displayName, dates: [date] })),
  ];
}

/** `isAwaited` says that the entries are still those of before `hasPast` changed. */
export function useEntries(hasPast: boolean): { data: Entry[] | undefined; error: unknown; isAwaited: boolean } {
  const daysBack = hasPast ? Infinity : 2;
  // Reading all years again and again would be costly.
  const {
    data: dates,
    dataUpdatedAt,
    isPlaceholderData,
    error,
  } = useDates(daysBack, !hasPast && REFRESH_MS, { withSummaries: true });
  const query = useQuery({
    queryKey: ["show-list", hasPast, dataUpdatedAt],
    queryFn:
      dates && !isPlaceholderData
        ? async () => ({ hasPast, entries: groupDates(await readShows(dates), dates) })
        : skipToken,
    placeholderData: keepPreviousData,
    gcTime: REFRESH_MS,
  });
  return { data: query.data?.entries, error: error ?? query.error, isAwaited: query.data?.hasPast !== hasPast };
}
