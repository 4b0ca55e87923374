// Has the node plan a change of a show. Forms describe what is wanted, and the node decides what that takes.

import { create, type MessageInitShape } from "@bufbuild/protobuf";
import {
  type ApplyShowRequest,
  ApplyShowRequestSchema,
  type PlannedChange,
  type PlannedResource,
} from "../../../api/earlybird/v1/apply_show_pb.js";
import type { Performance } from "../../../api/earlybird/v1/catalog_pb.js";
import { createUuid } from "../../element/api";
import { api } from "../api/client";
import { Violations } from "../api/problem";
import { addHalls, type ShowingDate } from "../api/queries";
import { explainFindings, type FindingHelp } from "./findings";

/** The node checks up to 1,000 dates in one call. */
export const LONG_CALL = { timeoutMs: 60_000 };

export type WantedShow = MessageInitShape<typeof ApplyShowRequestSchema>;

export interface DateChange {
  change: PlannedChange;
  /** Not set for a new date. */
  before?: ShowingDate;
  after: ShowingDate;
}

export interface Plan {
  /** With the etag of the plan, and with an id of its own. */
  request: ApplyShowRequest;
  changes: PlannedChange[];
  /** Those of `changes` that concern dates. */
  dates: DateChange[];
  warnings: string[];
  /** Of the times of rooms and ballots. */
  timeZone: string;
}

interface Options extends FindingHelp {
  /** The default is the browser's. */
  timeZone?: string;
}

/** A mask of stated fields. Without `paths`, a resource is only named. */
export const state = (...paths: string[]): { paths: string[] } => ({ paths });

const listPerformance = (planned: PlannedResource | undefined): Performance[] =>
  planned?.resource.case === "performance" ? [planned.resource.value] : [];

async function listDateChanges(all: PlannedChange[]): Promise<DateChange[]> {
  const changes = all.filter(change => listPerformance(change.after).length);
  const dates = await addHalls(changes.flatMap(change => listPerformance(change.after)));
  const [hall] = all.flatMap(({ after }) => (after?.resource.case === "venue" ? after.resource.value : []));
  return dates.map((date, index) => {
    const [performance] = listPerformance(changes[index].before);
    const timeZone = (hall?.name === date.venue.name && hall.timeZone) || date.timeZone;
    return { change: changes[index], before: performance && { ...date, performance }, after: { ...date, timeZone } };
  });
}

/** Changes nothing. Throws `Violations`, which `Action` shows at their fields. */
export async function makePlan(wanted: WantedShow, { timeZone = "", ...help }: Options = {}): Promise<Plan> {
  const request = create(ApplyShowRequestSchema, wanted);
  const dryRun = { ...request, validateOnly: true, listViolations: true };
  const { changes, warnings, violations, planEtag, performances } = await api.productions.applyShow(dryRun, LONG_CALL);
  if (violations.length) throw new Violations(await explainFindings(violations, performances.length, help));
  const explained = await explainFindings(warnings, performances.length, help);
  return {
    request: { ...request, planEtag, requestId: createUuid() },
    changes,
    dates: await listDateChanges(changes),
    warnings: [...new Set(explained.map(warning => warning.message))],
    timeZone,
  };
}

/** Whether the plan has no warning and mails nobody, so that a small form may skip its review. */
export const isRoutine = ({ warnings, changes }: Plan): boolean =>
  !warnings.length && changes.every(change => !change.mailedSeats);
