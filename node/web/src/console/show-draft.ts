// A show before it is created, with the keys of a sale file. It becomes that file, or the messages of the API.

import type { JsonObject, JsonValue } from "@bufbuild/protobuf";
import { stringify } from "smol-toml";
import { isStanding } from "../hall/standing";
import type { Hall } from "../hall/types";
import { toLocal } from "../time";

const HOUR_S = 3_600;

export interface DraftAllotment {
  id: string;
  name: string;
  seats: number[];
  grades: string[];
  /** Hours before the start; null for a release by hand. */
  releaseHours: number | null;
}

export interface ShowDraft {
  id: string;
  venue: { id: string; timeZone: string; hall: Hall };
  show: JsonObject;
  dates: { id: string; startMs: number }[];
  /** The terms that are the same on each date. */
  terms: JsonObject;
  openMs: number;
  presale: { openMs: number; grades: string[] } | null;
  allotments: DraftAllotment[];
  accessCodes: ({ id: string } & JsonObject)[];
  campaigns: ({ id: string } & JsonObject)[];
}

/** The values that a sale file writes differently from the API. */
interface Notation {
  time(ms: number): string;
  beforeStart(hours: number, field: string): string | null;
  seats(seats: number[]): JsonValue[];
}

function writeTerms({ terms, openMs, presale, allotments }: ShowDraft, { time, beforeStart, seats }: Notation): JsonObject {
  const phases: JsonObject[] = [{ kind: "GENERAL", open_time: time(openMs), close_time: beforeStart(0, `phases[${presale ? 1 : 0}].close_time`), waitlist_open: true }];
  if (presale) phases.unshift({ kind: "PRESALE", grades: presale.grades, open_time: time(presale.openMs), close_time: time(openMs), waitlist_open: true });
  return {
    ...terms,
    phases,
    allotments: allotments.map((each, index) =>
      ({ id: each.id, display_name: each.name, grades: each.grades, seats: seats(each.seats), ...(each.releaseHours !== null && { release_time: beforeStart(each.releaseHours, `allotments[${index}].release_time`) }) })),
  };
}

const writeInstant = (ms: number): string => new Date(ms).toISOString();

/** A `Performance` in the JSON form of the API. */
export function writePerformance(draft: ShowDraft, { id, startMs }: ShowDraft["dates"][number]): JsonObject {
  const relative: JsonObject[] = [];
  const beforeStart = (hours: number, field: string): null => {
    relative.push({ field, offset: `${Math.round(-hours * HOUR_S)}s` });
    return null;
  };
  const terms = writeTerms(draft, { time: writeInstant, beforeStart, seats: seats => seats });
  return { ...terms, relative_times: relative, name: `performances/${id}`, venue: `venues/${draft.venue.id}`, start_time: writeInstant(startMs) };
}

export function writeSaleFile(draft: ShowDraft): string {
  const { id, venue, show, dates, accessCodes, campaigns } = draft;
  const time = (ms: number): string => toLocal(ms, venue.timeZone).replace("T", " ");
  const file = {
    venue: { id: venue.id, time_zone: venue.timeZone },
    show: { id, ...show },
    defaults: writeTerms(draft, { time, beforeStart: hours => (hours ? `${hours}h before start` : "start"), seats: seats => nameSeats(venue.hall, seats) }),
    performances: dates.map(date => ({ id: date.id, start_time: time(date.startMs) })),
    access_codes: accessCodes,
    campaigns: campaigns.map(campaign => ({ ...campaign, performances: dates.map(date => date.id) })),
  };
  return stringify(dropEmptyLists(file));
}

function nameSeats(hall: Hall, seats: number[]): JsonObject[] {
  const rows = new Map<string, { zone: string; row?: string; numbers: string[] }>();
  for (const seat of seats) {
    const place = { zone: hall.blocks[hall.block[seat]].name, ...(!isStanding(hall, seat) && { row: hall.row[seat] }) };
    const group = rows.get(JSON.stringify(place)) ?? { ...place, numbers: [] };
    group.numbers.push(hall.number[seat]);
    rows.set(JSON.stringify(place), group);
  }
  return [...rows.values()];
}

const dropEmptyLists = (file: JsonObject): JsonObject => JSON.parse(JSON.stringify(file, (_, value) => (Array.isArray(value) && !value.length ? undefined : value)));
