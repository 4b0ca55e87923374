// The cache of all reads, and the reads that several pages share. Each finished `Action` refreshes it.

import { create } from "@bufbuild/protobuf";
import { timestampFromMs } from "@bufbuild/protobuf/wkt";
import { Code, ConnectError } from "@connectrpc/connect";
import { QueryClient, type UseQueryOptions, type UseQueryResult, useQuery } from "@tanstack/preact-query";
import { type Performance, type Venue, VenueSchema } from "../../../api/earlybird/v1/catalog_pb.js";
import type { Contact } from "../../../api/earlybird/v1/contacts_pb.js";
import type { Seller } from "../../../api/earlybird/v1/sellers_pb.js";
import type { Show } from "../../../api/earlybird/v1/shows_pb.js";
import { explain } from "../../element/api";
import { toMs } from "../../time";
import { BROWSER_ZONE } from "../text/format";
import { api } from "./client";
import { unless } from "./problem";
import { readList, useRead } from "./reads";

/** The largest page of a list. */
export const PAGE = 1000;
export const DAY_MS = 86_400_000;
const RETRIES_MAX = 2;
/** A read that has failed is repeated at this pace, so a page recovers when the node is back. */
const RECOVERY_MS = 3_000;

const isTransient = (error: unknown): boolean =>
  error instanceof ConnectError && explain(error).isTransient && !explain(error).isTokenRefused;

/** Whether a read has failed without a refusal, so that nobody knows its answer. */
export const isUnanswered = (error: unknown): boolean =>
  isTransient(error) || (error instanceof ConnectError && [Code.Internal, Code.DataLoss].includes(error.code));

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

export const listVenues = (): Promise<Venue[]> => readList(api.catalog.listVenues, { pageSize: PAGE }, "venues");

export const useVenues = (): UseQueryResult<Venue[]> => useRead(listVenues, undefined, { staleTime: 10_000 });

const readSeller = (): Promise<Seller> => api.catalog.getSeller({ asShown: true });
const SELLER = { queryKey: ["seller"], queryFn: readSeller, staleTime: 10_000 };

/** The profile as buyers see it: an organiser's, completed by that of the house. */
export const useSeller = (): UseQueryResult<Seller> => useQuery(SELLER);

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

const fetchVenue = (name: string): Promise<Venue | null> =>
  queryClient.fetchQuery({
    queryKey: ["venue", name],
    queryFn: () => unless(api.catalog.getVenue({ name }), "PERMISSION_DENIED"),
    staleTime: 60_000,
  });

/** Reads each hall once. */
export async function addHalls(performances: Performance[]): Promise<ShowingDate[]> {
  const names = [...new Set(performances.map(performance => performance.venue))];
  const [venues, seller] = await Promise.all([Promise.all(names.map(fetchVenue)), queryClient.fetchQuery(SELLER)]);
  return performances.map(performance => toDate(performance, venues[names.indexOf(performance.venue)], seller));
}

export const readDate = async (name: string): Promise<ShowingDate> =>
  (await addHalls([await api.catalog.getPerformance({ name })]))[0];

/** `name` is `performances/{performance}`. */
export const dateQuery = (name: string): UseQueryOptions<ShowingDate> => ({
  queryKey: ["date", name],
  queryFn: () => readDate(name),
});

export const fetchDate = (name: string): Promise<ShowingDate> =>
  queryClient.fetchQuery({ ...dateQuery(name), staleTime: 10_000 });

export const useDate = (name: string): UseQueryResult<ShowingDate> =>
  useQuery({ ...dateQuery(name), refetchInterval: 5_000 });

export const startOf = ({ performance }: ShowingDate): number => toMs(performance.startTime) || Number.MAX_SAFE_INTEGER;

/** Those that start, or whose last phase closes, at `fromMs` or later. */
export const listPerformances = (fromMs: number, withSummaries = false): Promise<Performance[]> =>
  readList(
    api.catalog.listPerformances,
    { pageSize: PAGE, fromTime: timestampFromMs(fromMs), withSummaries },
    "performances",
  );

/** The dates from so many days ago, in their order, and those without a start last. With `Infinity` it lists all. */
export const useDates = (
  daysBack: number,
  refreshMs: number | false = false,
  { withSummaries = false } = {},
): UseQueryResult<ShowingDate[]> =>
  useQuery({
    queryKey: ["dates", String(daysBack), withSummaries],
    queryFn: async () => {
      const performances = await listPerformances(Math.max(0, Date.now() - daysBack * DAY_MS), withSummaries);
      const [venues, seller] = await Promise.all([listVenues(), readSeller()]);
      const findVenue = (name: string): Venue | undefined => venues.find(venue => venue.name === name);
      const dates = performances.map(each => toDate(each, findVenue(each.venue), seller));
      return dates.sort((a, b) => startOf(a) - startOf(b));
    },
    refetchInterval: ({ state }) => (isTransient(state.error) ? RECOVERY_MS : refreshMs),
    placeholderData: previous => previous,
  });

const findShow = async (name: string | undefined): Promise<Show | null> =>
  name ? unless(api.shows.getShow({ name }), "SHOW_NOT_FOUND") : null;

/** The show of a date, or null. */
export const useShowOf = ({ shows: [name] }: Performance): UseQueryResult<Show | null> =>
  useRead(findShow, name, { staleTime: 60_000 });

export const findPerformance = (name: string): Promise<Performance | null> =>
  unless(api.catalog.getPerformance({ name }), "PERFORMANCE_NOT_FOUND");

export const findContact = (buyerId: string, signal?: AbortSignal): Promise<Contact | null> =>
  unless(api.contacts.getContact({ buyerId }, { signal }), "CONTACT_NOT_FOUND");
