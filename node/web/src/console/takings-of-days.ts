// Reads the takings of whole days at the venues.

import { type Timestamp, timestampFromMs } from "@bufbuild/protobuf/wkt";
import type { CashUp } from "../../api/earlybird/v1/box_office_pb.js";
import type { Venue } from "../../api/earlybird/v1/catalog_pb.js";
import { readPages } from "../element/api";
import { fromLocal } from "../time";
import type { ConsoleApi } from "./api";
import { BROWSER_ZONE } from "./format";

const DAY_MS = 86_400_000;

export const listVenues = (api: ConsoleApi): Promise<Venue[]> => readPages(pageToken => api.catalog.listVenues({ pageSize: 1000, pageToken }), page => page.venues);

/** The time zones of the venues, with the browser's first if it is one of them. Only the browser's if no venue has one. */
export function listTimeZones(venues: Venue[]): string[] {
  const zones = venues.map(venue => venue.timeZone).filter(Boolean);
  return [...new Set(!zones.length || zones.includes(BROWSER_ZONE) ? [BROWSER_ZONE, ...zones] : zones)];
}

/** `from` and `to` are days such as `2027-05-01`, and both count. */
export function readCashUp(api: ConsoleApi, from: string, to: string, timeZone: string): Promise<CashUp> {
  // Some zones skip midnight when their clocks go forward.
  const startOf = (day: string): Timestamp => timestampFromMs(fromLocal(`${day}T00:00`, timeZone) ?? Number(fromLocal(`${day}T01:00`, timeZone)));
  const dayAfter = new Date(Date.parse(to) + DAY_MS).toISOString().slice(0, 10);
  return api.boxOffice.getCashUp({ fromTime: startOf(from), toTime: startOf(dayAfter), timeZone });
}
