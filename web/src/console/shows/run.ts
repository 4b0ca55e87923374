// A show with its dates as they are now, and how dates are put into words.

import type { SalePhase } from "../../../api/earlybird/v1/catalog_pb.js";
import type { Show } from "../../../api/earlybird/v1/shows_pb.js";
import { toMs } from "../../time";
import { api } from "../api/client";
import { addHalls, PAGE, type ShowingDate, startOf } from "../api/queries";
import { readList } from "../api/reads";
import { date as nameDay, day } from "../text/format";
import { nameStart } from "../ui/date-page";
import { words } from "./words";

export interface Run {
  show: Show;
  /** In their order, those without a start last. */
  dates: ShowingDate[];
}

/** The dates of a `Show` lag behind and have no terms, so they come from the list of performances. */
export async function readRun(name: string): Promise<Run> {
  const [show, performances] = await Promise.all([
    api.shows.getShow({ name }),
    readList(api.catalog.listPerformances, { show: name, pageSize: PAGE }, "performances"),
  ]);
  return { show, dates: (await addHalls(performances)).sort((a, b) => startOf(a) - startOf(b)) };
}

/** The first and the last day of sorted dates, with their number. One date has its time instead. */
export function nameSpan(dates: ShowingDate[]): string {
  if (dates.length === 1) return nameStart(dates[0]);
  const days = dates
    .filter(date => date.performance.startTime)
    .filter((_, index, all) => index === 0 || index === all.length - 1)
    .map(date => nameDay(date.performance.startTime, date.timeZone));
  return days.length
    ? `${words.dateCount(dates.length)}, ${[...new Set(days)].join(" – ")}`
    : words.dateCount(dates.length);
}

export const nameHalls = (dates: ShowingDate[]): string =>
  [...new Set(dates.map(date => date.venue.displayName))].join(", ");

export const isComing = (date: ShowingDate): boolean => isPlayed(date) && startOf(date) > Date.now();

export const isPlayed = ({ performance }: ShowingDate): boolean => !performance.cancellation;

/** The phase that is open, or else the next one. */
export const findNextPhase = (phases: SalePhase[]): SalePhase | undefined =>
  phases.filter(each => toMs(each.closeTime) > Date.now()).sort((a, b) => toMs(a.openTime) - toMs(b.openTime))[0];

/** Why a date is not being sold by its times; empty while it is. */
export function nameClosedSale({ performance: { phases }, timeZone }: ShowingDate): string {
  const phase = findNextPhase(phases);
  if (!phase) return words.saleClosed;
  return toMs(phase.openTime) > Date.now() ? words.opens(day(phase.openTime, timeZone)) : "";
}
