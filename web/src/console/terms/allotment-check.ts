// What an edit does to the seats of allotments. The node accepts changes that empty a ballot, or that set nothing aside.

import { BallotStatus_State } from "../../../api/earlybird/v1/ballots_pb.js";
import type { Performance } from "../../../api/earlybird/v1/catalog_pb.js";
import { toMs } from "../../time";
import { api } from "../api/client";
import { Refusal } from "../api/problem";
import { readList } from "../api/reads";
import { shorten } from "../text/format";
import type { Form } from "../ui/form";
import { callForEach } from "./batches";
import type { DatePlan, Warning } from "./edit-plan";
import { showSeats } from "./seat-text";
import type { Place, Terms } from "./values";
import { words } from "./words";

/** The dates on which an allotment is released, by its id. */
export type Releases = Map<string, Performance[]>;

export async function readReleases(dates: Performance[]): Promise<Releases> {
  const asked = dates.filter(date => date.allotments.length);
  const lists = await callForEach(asked, date => api.allotments.listAllotments({ parent: date.name }));
  const releases: Releases = new Map();
  for (const [index, { allotments }] of lists.entries())
    for (const { id, released } of allotments)
      if (released) releases.set(id, [...(releases.get(id) ?? []), asked[index]]);
  return releases;
}

/** The field whose change would sell seats of the allotment past its ballot; `name` if the allotment is removed. */
function findLeak({ before, performance }: DatePlan, id: string): "name" | "seats" | "grades" | "release" | null {
  const [old, next] = [before, performance].map(date => date.allotments.find(each => each.id === id));
  if (!old) return null;
  if (!next) return "name";
  if (old.seats.some(seat => !next.seats.includes(seat))) return "seats";
  if (next.grades.some(grade => !old.grades.includes(grade))) return "grades";
  const field = `allotments[${performance.allotments.indexOf(next)}].release_time`;
  return next.releaseTime || performance.relativeTimes.some(rule => rule.field === field) ? "release" : null;
}

async function protectBallots(plans: DatePlan[], form: Form<Terms>, seen: Terms): Promise<void> {
  const ballots = await readList(api.ballots.listBallots, { unfinishedOnly: true }, "ballots");
  for (const { name, displayName, performances, allotment, status } of ballots) {
    if (status?.state === BallotStatus_State.CANCELLED) continue;
    const field = plans
      .filter(plan => performances.includes(plan.before.name))
      .map(plan => findLeak(plan, allotment))
      .find(Boolean);
    if (!field) continue;
    const cause = words.usedByBallot(displayName || shorten(name));
    const origin = seen.allotments.findIndex(row => row.key === allotment);
    const rows = form.values.allotments;
    const row = form.rows("allotments").find(each => each.values.key === allotment);
    if (row) throw new Refusal(cause, field === "release" ? row.group(field).pathOf("unit") : row.pathOf(field));
    if (origin < 0) throw new Refusal(cause);
    // The removed row comes back, and the refusal stands beside it.
    form.put("allotments", rows.toSpliced(origin, 0, seen.allotments[origin]));
    throw new Refusal(cause, `allotments.${Math.min(origin, rows.length)}.name`);
  }
}

/** Refuses what breaks a ballot or has no effect on any date, and returns what the review must say. */
export async function checkAllotments(
  all: DatePlan[],
  form: Form<Terms>,
  seen: Terms,
  { hall }: Place,
): Promise<Warning[]> {
  const plans = all.filter(plan => plan.changed.some(({ path }) => path[0] === "allotments"));
  if (!plans.length) return [];
  await protectBallots(plans, form, seen);
  const releases = await readReleases(plans.map(plan => plan.before));
  const isReleased = (id: string, date: Performance): boolean => !!releases.get(id)?.includes(date);

  const warnings: Warning[] = [];
  for (const row of form.rows("allotments")) {
    const { key, name } = row.values;
    const findings = plans
      .flatMap(plan => plan.changed)
      .filter(({ path }) => path[0] === "allotments" && path[1] === key && path[2] !== "name");
    const idle = findings.filter(({ date }) => isReleased(key, date));
    if (idle.length && idle.length === findings.length) row.refuse("seats", words.releasedForGood(name));
    warnings.push(...idle.map(({ date }) => ({ text: words.releasedForGood(name), date })));
  }
  for (const { before: date, performance } of plans) {
    const holding = performance.allotments.filter(
      ({ id, releaseTime }) => !isReleased(id, date) && (!releaseTime || toMs(releaseTime) > Date.now()),
    );
    const aside = new Set(holding.flatMap(each => each.seats));
    for (const { id, displayName, seats } of date.allotments) {
      const freed = isReleased(id, date) ? [] : seats.filter(seat => !aside.has(seat));
      if (freed.length) warnings.push({ text: words.goOnSale(displayName || id, showSeats(freed, hall)), date });
    }
  }
  return warnings;
}
