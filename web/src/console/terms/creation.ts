// Creates a checked show. Its dates are drafts until the last step, and each step can be repeated, also in another tab.

import type { Performance } from "../../../api/earlybird/v1/catalog_pb.js";
import { createUuid } from "../../element/api";
import { api } from "../api/client";
import { unless } from "../api/problem";
import { findPerformance } from "../api/queries";
import { createAccess, createPromo, freePromoCode } from "../codes/code-requests";
import { shorten } from "../text/format";
import { callForEach } from "./batches";
import type { ShowPlan } from "./show-plan";

export const publishDate = (date: { name: string; etag?: string }, requestId: string): Promise<Performance> =>
  api.admin.updatePerformance({ performance: { ...date, draft: false }, updateMask: { paths: ["draft"] }, requestId });

/** Stores the show without dates. This takes its id, so every date that later has this id in its own belongs to it. */
export async function reserveShow({ show, origin }: ShowPlan, requestId: string): Promise<void> {
  await api.shows.createShow({ showId: origin.id, show: { ...show, dates: [] }, requestId });
}

/** `onProgress` gets a share from 0 to 1. */
export async function completeShow(
  plan: ShowPlan,
  isForSale: boolean,
  onProgress: (share: number) => void,
): Promise<void> {
  const { show, dates, promos, accesses } = plan;
  let done = 0;
  const advance = (): void => onProgress(++done / (dates.length * (isForSale ? 2 : 1)));
  await callForEach(dates, date => {
    const request = {
      performanceId: shorten(date.name),
      performance: { ...date, draft: true },
      requestId: createUuid(),
    };
    return unless(api.catalog.createPerformance(request), "PERFORMANCE_EXISTS").then(advance);
  });
  const stored = await api.shows.getShow({ name: show.name });
  if (!stored.dates.length)
    await api.shows.updateShow({ show, updateMask: { paths: ["dates"] }, requestId: createUuid() });
  for (const promo of promos) await createPromo(promo);
  // These come last, because a code cannot leave its set again.
  for (const access of accesses) await createAccess(access);
  if (!isForSale) return;
  await callForEach(dates, ({ name }) => publishDate({ name }, createUuid()).then(advance));
}

/** Deletes what an interrupted creation has left. If a date is published, it deletes nothing and returns false. */
export async function undoShow({ show, dates, promos }: ShowPlan): Promise<boolean> {
  const found = await callForEach(dates, ({ name }) => findPerformance(name));
  const stored = found.filter(date => date !== null);
  if (stored.some(date => !date.draft)) return false;
  for (const { campaign } of promos) await unless(freePromoCode(campaign.name), "CAMPAIGN_NOT_FOUND");
  await callForEach(stored, ({ name }) => api.admin.deletePerformance({ name, requestId: createUuid() }));
  await unless(api.shows.deleteShow({ name: show.name, requestId: createUuid() }), "SHOW_NOT_FOUND");
  return true;
}
