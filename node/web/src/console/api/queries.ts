// The cache of all reads, and the reads that several pages share. Each finished `Action` refreshes it.

import { create } from "@bufbuild/protobuf";
import { timestampFromMs } from "@bufbuild/protobuf/wkt";
import { ConnectError } from "@connectrpc/connect";
import { QueryClient, type UseQueryResult, useQuery } from "@tanstack/preact-query";
import { type Performance, type Venue, VenueSchema } from "../../../api/earlybird/v1/catalog_pb.js";
import type { Seller } from "../../../api/earlybird/v1/sellers_pb.js";
import type { Show } from "../../../api/earlybird/v1/shows_pb.js";
import { explain, readPages } from "../../element/api";
import { BROWSER_ZONE } from "../text/format";
import { api } from "./client";
import { unless } from "./problem";

/** The largest page of a list. */
export const PAGE = 1000;
export const DAY_MS = 86_400_000;
const RETRIES_MAX = 2;
/** A read that has failed is repeated at this pace, so a page recovers when the node is back. */
const RECOVERY_MS = 3_000;

const isTransient = (error: unknown): boolean =>
  error instanceof ConnectError && explain(error).isTransient && !explain(error).isTokenRefused;

export const queryClient = new QueryClient({
  defaultOptions: {
    queries: {
      // A node in the house can be reached while the browser has no internet.
      networkMode: "always",
      retry: (failures, error) => failures < RETRIES_MAX && isTransient(error),
      retryDelay: 300,
      refetchInterval: ({ state }) => isTransient(state.error) && RECOVERY_MS,
    },
  },
});

/** Repeats the reads of the open page. A first read is not cancelled by that, and may be from before the change, so it is read twice. */
export async function refreshReads(): Promise<void> {
  const first = queryClient
    .getQueryCache()
    .findAll({ fetchStatus: "fetching", predicate: ({ state }) => state.data === undefined });
  await queryClient.invalidateQueries();
  if (first.length) await queryClient.invalidateQueries({ predicate: query => first.includes(query) });
}

export const useVenues = (): UseQueryResult<Venue[]> =>
  useQuery({
    queryKey: ["venues"],
    queryFn: () =>
      readPages(
        pageToken => api.catalog.listVenues({ pageSize: PAGE, pageToken }),
        page => page.venues,
      ),
    staleTime: 10_000,
  });

/** The profile as buyers see it: an organiser's, completed by that of the house. */
export const useSeller = (): UseQueryResult<Seller> =>
  useQuery({ queryKey: ["seller"], queryFn: () => api.catalog.getSeller({ asShown: true }), staleTime: 10_000 });

/** The seller's time zone, and then those of the halls, with the browser's first and UTC last. Empty until they are read. */
export function useTimeZones(): string[] {
  const [{ data: seller }, { data: venues }] = [useSeller(), useVenues()];
  if (!seller || !venues) return [];
  const rank = (zone: string): number => (zone === "UTC" ? 2 : Number(zone !== BROWSER_ZONE));
  const zones = [seller.timeZone, ...venues.map(venue => venue.timeZone).sort((a, b) => rank(a) - rank(b))].filter(
    Boolean,
  );
  return zones.length ? [...new Set(zones)] : [BROWSER_ZONE];
}

/** A performance with its hall. */
export interface ShowingDate {
  performance: Performance;
  venue: Venue;
  /** Of all its times. */
  timeZone: string;
}

/** An organiser cannot read a hall of the house, but its dates there are still shown. */
const toDate = (performance: Performance, venue: Venue | null | undefined, seller: Seller): ShowingDate => ({
  performance,
  venue: venue ?? create(VenueSchema, { name: performance.venue }),
  timeZone: venue?.timeZone || seller.timeZone || BROWSER_ZONE,
});

export async function readDate(name: string): Promise<ShowingDate> {
  const performance = await api.catalog.getPerformance({ name });
  const [venue, seller] = await Promise.all([
    queryClient.fetchQuery({
      queryKey: ["venue", performance.venue],
      queryFn: () => unless(api.catalog.getVenue({ name: performance.venue }), "PERMISSION_DENIED"),
      staleTime: 60_000,
    }),
    queryClient.fetchQuery({
      queryKey: ["seller"],
      queryFn: () => api.catalog.getSeller({ asShown: true }),
      staleTime: 10_000,
    }),
  ]);
  return toDate(performance, venue, seller);
}

/** `name` is `performances/{performance}`. */
export const useDate = (name: string): UseQueryResult<ShowingDate> =>
  useQuery({ queryKey: ["date", name], queryFn: () => readDate(name), refetchInterval: 5_000 });

const startOf = ({ performance }: ShowingDate): number =>
  Number(performance.startTime?.seconds ?? Number.MAX_SAFE_INTEGER);

/** The dates from so many days ago, in their order, and those without a start last. With `Infinity` it lists all. */
export const useDates = (daysBack: number): UseQueryResult<ShowingDate[]> =>
  useQuery({
    queryKey: ["dates", String(daysBack)],
    queryFn: async () => {
      const fromTime = timestampFromMs(Math.max(0, Date.now() - daysBack * DAY_MS));
      const performances = await readPages(
        pageToken => api.catalog.listPerformances({ pageSize: PAGE, pageToken, fromTime }),
        page => page.performances,
      );
      const [venues, seller] = await Promise.all([
        readPages(
          pageToken => api.catalog.listVenues({ pageSize: PAGE, pageToken }),
          page => page.venues,
        ),
        api.catalog.getSeller({ asShown: true }),
      ]);
      const dates = performances.map(each =>
        toDate(
          each,
          venues.find(venue => venue.name === each.venue),
          seller,
        ),
      );
      return dates.sort((a, b) => startOf(a) - startOf(b));
    },
    placeholderData: previous => previous,
  });

const SHOWS_MAX = 1_000;

/** The show of a date, or null. A search omits cancelled dates and all after the first hundred, so a show of the same title and hall is read in full too. */
export async function findShow({ name, venue, displayName }: Performance): Promise<Show | null> {
  const hasDate = ({ dates }: Show): boolean => dates.some(date => date.performance === name);
  const found = await readPages(
    pageToken => api.shows.searchShows({ fromTime: timestampFromMs(1_000), pageSize: 100, pageToken }),
    page => page.shows,
    SHOWS_MAX,
  );
  const likely = found.filter(
    show => hasDate(show) || (show.title === displayName && show.dates.some(date => date.venue === venue)),
  );
  return (await Promise.all(likely.map(show => api.shows.getShow({ name: show.name })))).find(hasDate) ?? null;
}

export const useShowOf = (performance: Performance): UseQueryResult<Show | null> =>
  useQuery({ queryKey: ["show-of", performance.name], queryFn: () => findShow(performance), staleTime: 60_000 });
