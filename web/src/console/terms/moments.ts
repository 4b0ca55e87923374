// A time of the terms: either a set time, or a distance from the start, which the node resolves for each date.

import { create } from "@bufbuild/protobuf";
import { durationFromMs, type Timestamp, timestampFromMs } from "@bufbuild/protobuf/wkt";
import { type Performance, RelativeTimeSchema } from "../../../api/earlybird/v1/catalog_pb.js";
import { toLocal, toMs } from "../../time";
import { words as shared } from "../text/words";
import type { Form } from "../ui/form";

export const MINUTE_MS = 60_000;
export const HOUR_MS = 3_600_000;

export type Unit = "none" | "at" | "start" | "minutes" | "hours" | "days" | "after";

export interface Moment {
  unit: Unit;
  value: string;
}

export const AT_START: Moment = { unit: "start", value: "" };

const OFFSETS_MS: Partial<Record<Unit, number>> = { minutes: -MINUTE_MS, hours: -HOUR_MS, after: MINUTE_MS };

/** `field` is the time's path, as `relative_times` has it. */
export function showMoment(date: Performance, field: string, time: Timestamp | undefined, timeZone: string): Moment {
  if (!time) return { unit: "none", value: "" };
  if (toMs(time) === toMs(date.startTime)) return AT_START;
  const rule = date.relativeTimes.find(each => each.field === field);
  const [days, offsetMs] = [rule?.days ?? 0, toMs(rule?.offset)];
  if (days < 0 && !offsetMs) return { unit: "days", value: String(-days) };
  for (const unit of ["hours", "minutes", "after"] as const) {
    const value = offsetMs / Number(OFFSETS_MS[unit]);
    if (!days && value > 0 && Number.isInteger(value)) return { unit, value: String(value) };
  }
  return { unit: "at", value: toLocal(toMs(time), timeZone) };
}

/** Returns a set time. A distance from the start is added to the `relativeTimes` of `date` instead. */
export function writeMoment(
  form: Form<Moment>,
  date: Performance,
  field: string,
  timeZone: string,
): Timestamp | undefined {
  const { unit } = form.values;
  if (unit === "none") return undefined;
  if (unit === "at") return timestampFromMs(form.time("value", timeZone) ?? form.refuse("value", shared.required));
  const value = unit === "start" ? 0 : (form.integer("value") ?? form.refuse("value", shared.required));
  const offsetMs = value * (OFFSETS_MS[unit] ?? 0);
  const distance = unit === "days" ? { days: 0 - value } : offsetMs ? { offset: durationFromMs(offsetMs) } : {};
  date.relativeTimes.push(create(RelativeTimeSchema, { field, ...distance }));
  return undefined;
}
