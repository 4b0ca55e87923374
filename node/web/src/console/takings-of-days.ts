// The venues, and the time zones in which takings are counted.

import type { Venue } from "../../api/earlybird/v1/catalog_pb.js";
import { readPages } from "../element/api";
import type { ConsoleApi } from "./api";
import { BROWSER_ZONE } from "./format";

export const listVenues = (api: ConsoleApi): Promise<Venue[]> => readPages(pageToken => api.catalog.listVenues({ pageSize: 1000, pageToken }), page => page.venues);

/** The seller's time zone, and then those of the venues, with the browser's first and UTC last. Only the browser's if none is set. */
export async function listTimeZones(api: ConsoleApi, venues: Venue[]): Promise<string[]> {
  const rank = (zone: string): number => (zone === "UTC" ? 2 : Number(zone !== BROWSER_ZONE));
  const ofVenues = venues.map(venue => venue.timeZone).sort((a, b) => rank(a) - rank(b));
  const zones = [(await api.catalog.getSeller({ asShown: true })).timeZone, ...ofVenues].filter(Boolean);
  return zones.length ? [...new Set(zones)] : [BROWSER_ZONE];
}
