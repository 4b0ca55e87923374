// Describes the wanted terms of existing dates. Dates that state the same share a group, which keeps a request small.

import { clone, create, toJsonString } from "@bufbuild/protobuf";
import {
  type DateGroup,
  DateGroupSchema,
  StatedDateSchema,
  type StatedRoom,
  StatedRoomSchema,
} from "../../../api/earlybird/v1/apply_show_pb.js";
import { type Performance, PerformanceSchema, type RelativeTime } from "../../../api/earlybird/v1/catalog_pb.js";
import { groupBy } from "../groups";
import { shorten } from "../text/format";

export interface WantedDate {
  /** With its new values, and the etag that was read. */
  performance: Performance;
  /** The stated fields, such as `prices` or `limits.hold_ttl`. */
  paths: string[];
}

type Fields = Record<string, unknown>;

const toLocalName = (name: string): string => name.replace(/_(.)/g, (_, letter) => letter.toUpperCase());

/** The field that a path begins with, such as `phases` of `phases[0].close_time`. */
export const findField = (path: string): string => path.split(/[[.]/)[0];

function clearTime(terms: Performance, { field }: RelativeTime): void {
  const path = field.split(/[[\].]+/).map(toLocalName);
  const holder = path.slice(0, -1).reduce((outer, name) => outer[name] as Fields, terms as unknown as Fields);
  holder[path[path.length - 1]] = undefined;
}

/** The times that follow the start differ from date to date, so only their rules are stated. */
function pickTerms({ performance, paths }: WantedDate): Performance {
  const fields = new Set(paths.map(findField).filter(field => field !== "start_time"));
  const values = [...fields].map(toLocalName).map(name => [name, (performance as unknown as Fields)[name]]);
  const terms = clone(PerformanceSchema, create(PerformanceSchema, Object.fromEntries(values)));
  terms.relativeTimes = performance.relativeTimes.filter(rule => fields.has(findField(rule.field)));
  for (const rule of terms.relativeTimes) clearTime(terms, rule);
  return terms;
}

export function groupDates(wanted: WantedDate[]): DateGroup[] {
  const dates = wanted.filter(date => date.paths.length).map(date => ({ ...date, terms: pickTerms(date) }));
  return groupBy(dates, ({ paths, terms }) => paths + toJsonString(PerformanceSchema, terms)).map(group => {
    const [{ paths, terms }] = group;
    const stated = group.map(({ performance: { name, etag, startTime } }) =>
      create(StatedDateSchema, { id: shorten(name), etag, ...(paths.includes("start_time") && { startTime }) }),
    );
    return create(DateGroupSchema, { terms, stated: { paths }, dates: stated });
  });
}

/** Names the waiting rooms of changed phases, so that the node gives each a draw at the opening of the sale. */
export function nameRooms(wanted: WantedDate[]): StatedRoom[] {
  const phases = wanted.filter(date => date.paths.includes("phases")).flatMap(date => date.performance.phases);
  const names = new Set(phases.map(phase => phase.waitingRoom).filter(Boolean));
  return [...names].map(name => create(StatedRoomSchema, { waitingRoom: { name } }));
}

/** Gives all `dates` the same `values`. `paths` names them. */
export const groupWith = (dates: Performance[], values: Partial<Performance>, ...paths: string[]): DateGroup[] =>
  groupDates(dates.map(date => ({ performance: { ...date, ...values }, paths })));
