// Groups dates by their shows. A search for shows omits cancelled dates and all after the first hundred, and lags behind.

import { timestampFromMs } from "@bufbuild/protobuf/wkt";
import { keepPreviousData, skipToken, useQuery } from "@tanstack/preact-query";
import type { Show } from "../../../api/earlybird/v1/shows_pb.js";
import { api } from "../api/client";
import { unless } from "../api/problem";
import { DAY_MS, type ShowingDate, useDates } from "../api/queries";
import { readList } from "../api/reads";

const REFRESH_MS = 10_000;
const FOUND_DATES_MAX = 100;
/** The id of a date as the console and `apply` make it, which begins with that of its show. */
const DATE_OF_SHOW = /^performances\/(.+)-\d{8}-\d{4}(-\d+)?$/;

/** A show, or a date that belongs to none. */
export interface Entry {
  name: string;
  title: string;
  show?: Show;
  dates: ShowingDate[];
}

/** The shows of `dates`, which reach `daysBack`, and the shows without a date. */
async function readShows(dates: ShowingDate[], daysBack: number): Promise<Show[]> {
  // Only a search without a period finds what has no start.
  const periods = [undefined, timestampFromMs(Math.max(1_000, Date.now() - daysBack * DAY_MS))];
  const found = await Promise.all(
    periods.map(fromTime => readList(api.shows.searchShows, { fromTime, pageSize: 100 }, "shows")),
  );
  const shows = new Map(found.flat().map(show => [show.name, show]));
  const known = new Set([...shows.values()].flatMap(show => show.dates.map(date => date.performance)));
  const others = dates.map(date => date.performance).filter(({ name }) => !known.has(name));
  const titles = new Set(others.map(performance => performance.displayName));
  const unsure = new Set([
    ...[...shows.values()]
      .filter(show => show.dates.length >= FOUND_DATES_MAX || titles.has(show.title))
      .map(show => show.name),
    ...others.filter(({ name }) => DATE_OF_SHOW.test(name)).map(({ name }) => name.replace(DATE_OF_SHOW, "shows/$1")),
  ]);
  for (const show of await Promise.all(
    [...unsure].map(name => unless(api.shows.getShow({ name }), "SHOW_NOT_FOUND")),
  )) {
    if (show) shows.set(show.name, show);
  }
  return [...shows.values()];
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
  const { data: dates, dataUpdatedAt, isPlaceholderData, error } = useDates(daysBack, !hasPast && REFRESH_MS);
  const query = useQuery({
    queryKey: ["show-list", hasPast, dataUpdatedAt],
    queryFn:
      dates && !isPlaceholderData
        ? async () => ({ hasPast, entries: groupDates(await readShows(dates, daysBack), dates) })
        : skipToken,
    placeholderData: keepPreviousData,
    gcTime: REFRESH_MS,
  });
  return { data: query.data?.entries, error: error ?? query.error, isAwaited: query.data?.hasPast !== hasPast };
}
