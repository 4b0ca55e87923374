// Downloads the seats of a venue, and builds its hall. Standing places come from `Venue.standing_areas`, not from a list.

import type { Seat, Venue, VenueArea } from "../api/earlybird/v1/catalog_pb";
import { buildArea } from "../hall/area";
import { buildHall } from "../hall/hall";
import { unpackPlaces } from "../hall/places";
import type { Area, Hall, RowPlaces } from "../hall/types";
import { readPages, type Api } from "./api";

/** The largest page of seats that a node sends, and how long it may take. */
const PAGE = 10_000;
const PAGE_MS_MAX = 60_000;
/** The seats are listed, if their rows take longer. */
const ROWS_MS_MAX = 20_000;
/** A listed seat takes about as many bytes as this many places of `/places`, which includes the standing places. */
const PLACES_PER_LISTED_SEAT = 5;

/** `server` is the node's browser port, or null to use only the API. */
export async function loadVenue(api: Api, name: string, server: string | null, known?: Venue): Promise<{ venue: Venue; hall: Hall }> {
  // Both start at once, which saves a round trip. The download stops if the venue is mostly standing places.
  const download = new AbortController();
  const coming = server === null ? null : fetchRows(server, name, download);
  const venue = known ?? (await api.catalog.getVenue({ name }));
  const seated = venue.standingAreas[0]?.firstSeat ?? venue.capacity;
  if (venue.capacity > seated * PLACES_PER_LISTED_SEAT) download.abort();
  const rows = (!download.signal.aborted && (await coming)) || (await listRows(api, venue, seated));
  return { venue, hall: assembleHall(venue, rows) };
}

export function assembleHall(venue: Venue, rows: RowPlaces[]): Hall {
  const standing = venue.standingAreas.map(({ zone, category, capacity, corners }) => ({ zone, capacity, category: venue.categories.indexOf(category), corners: toPoints(corners) }));
  // A plan's standing area is also one of its areas, which would draw its shape and name twice.
  const areas = venue.areas.filter(area => !venue.standingAreas.some(({ corners }) => corners.join() === area.corners.join()));
  const seatRows = rows.filter(row => !standing.some(({ zone }) => zone === row.zone));
  return buildHall(seatRows, venue.categories, areas.flatMap(readArea), standing);
}

/** Reads the rows of a venue as the plain resource that caches keep; null if it cannot be read. */
async function fetchRows(server: string, venue: string, download: AbortController): Promise<RowPlaces[] | null> {
  const timer = setTimeout(() => download.abort(), ROWS_MS_MAX);
  try {
    const response = await fetch(`${server.replace(/\/$/, "")}/v1/${venue}/places`, { signal: download.signal });
    return response.ok ? unpackPlaces(await response.arrayBuffer()) : null;
  } catch {
    return null;
  } finally {
    clearTimeout(timer);
  }
}

/** The same from the list of the first `count` seats. */
async function listRows(api: Api, { name: parent, categories }: Venue, count: number): Promise<RowPlaces[]> {
  if (!count) return [];
  const pageSize = Math.ceil(count / Math.ceil(count / PAGE));
  const seats = await readPages(pageToken => api.catalog.listSeats({ parent, pageSize, pageToken }, { timeoutMs: PAGE_MS_MAX }), page => page.seats, count);
  return toRows(seats, categories);
}

/** Each seat as a row of its own. */
export function toRows(seats: Seat[], categories: string[]): RowPlaces[] {
  return seats.map(({ zone, row, number, category, x, y, wheelchair, companionOf = -1 }) =>
    ({ zone, row, seats: [number], categories: [categories.indexOf(category)], x: [x], y: [y], wheelchair: [Number(wheelchair)], companionOf: [companionOf] }));
}

const toPoints = (corners: number[]): [number, number][] => Array.from({ length: corners.length / 2 }, (_, index) => [corners[2 * index], corners[2 * index + 1]]);

const readArea = ({ corners, text, textX, textY, textSize }: VenueArea): Area[] => buildArea(toPoints(corners), { text, size: textSize, x: textX, y: textY });
