// Creates a show with its dates and codes. The node checks all of them first, and the dates are drafts until the last step.

import { fromJson } from "@bufbuild/protobuf";
import { CreateAccessCodesRequestSchema } from "../../api/earlybird/v1/access_codes_pb.js";
import { PerformanceSchema, type Venue } from "../../api/earlybird/v1/catalog_pb.js";
import { CampaignSchema } from "../../api/earlybird/v1/coupons_pb.js";
import { ShowSchema } from "../../api/earlybird/v1/shows_pb.js";
import { createUuid, explain } from "../element/api";
import { toMs } from "../time";
import type { ConsoleApi } from "./api";
import { CALL } from "./sender";
import { type ShowDraft, writePerformance } from "./show-draft";

interface Step {
  check?(): Promise<unknown>;
  send(requestId: string): Promise<unknown>;
  undo?(requestId: string): Promise<unknown>;
}

export class ShowCreation {
  private readonly steps: (Step & { sendId: string; undoId: string })[];
  private done = 0;

  constructor(api: ConsoleApi, readonly draft: ShowDraft, venue: Venue) {
    this.steps = listSteps(api, draft, venue).map(step => ({ ...step, sendId: createUuid(), undoId: createUuid() }));
  }

  async check(): Promise<void> {
    for (const step of this.steps) await step.check?.();
  }

  /** After a failure, it goes on where it stopped. */
  async run(): Promise<void> {
    for (; this.done < this.steps.length; this.done++) await this.steps[this.done].send(this.steps[this.done].sendId);
  }

  /** Deletes the drafts and the show, and frees the promo codes. Their ids are not given again. */
  async abandon(): Promise<void> {
    for (; this.done > 0; this.done--) await this.steps[this.done - 1].undo?.(this.steps[this.done - 1].undoId);
  }
}

/** Whether a check has failed only for its ids. A date that is on sale in the same hall at the same time must not be created twice. */
export async function needsOtherId(api: ConsoleApi, draft: ShowDraft, error: unknown): Promise<boolean> {
  const { reason } = explain(error);
  if (reason !== "PERFORMANCE_EXISTS") return reason === "SHOW_EXISTS" || reason === "CAMPAIGN_EXISTS";
  for (const { id, startMs } of draft.dates) {
    const found = await api.catalog.getPerformance({ name: `performances/${id}` }, CALL)
      .catch(missing => (explain(missing).reason === "PERFORMANCE_NOT_FOUND" ? null : Promise.reject(missing)));
    if (found?.venue === `venues/${draft.venue.id}` && toMs(found.startTime) === startMs && !found.cancellation && !found.draft) return false;
  }
  return true;
}

/** Access codes keep their sets, because a code cannot move to another. */
export function withFreshIds(draft: ShowDraft): ShowDraft {
  const fresh = `${draft.id}-${createUuid().slice(0, 3)}`;
  const rename = <Named extends { id: string }>(named: Named): Named => ({ ...named, id: named.id.replace(draft.id, fresh) });
  return { ...rename(draft), dates: draft.dates.map(rename), campaigns: draft.campaigns.map(rename) };
}

function listSteps(api: ConsoleApi, draft: ShowDraft, { name, categories, capacity, timeZone }: Venue): Step[] {
  const performances = draft.dates.map(date => `performances/${date.id}`);
  const dates = draft.dates.map((date): Step => {
    const performance = fromJson(PerformanceSchema, { ...writePerformance(draft, date), draft: true });
    return {
      check: () => api.catalog.validatePerformance({ performance, venue: { name, categories, capacity, timeZone } }, CALL),
      send: requestId => api.catalog.createPerformance({ performanceId: date.id, performance, requestId }, CALL),
      undo: requestId => api.admin.deletePerformance({ name: performance.name, requestId }, CALL),
    };
  });
  const show = fromJson(ShowSchema, { ...draft.show, name: `shows/${draft.id}`, dates: performances.map(performance => ({ performance })) });
  const sets = draft.accessCodes.map(({ id, ...set }) => fromJson(CreateAccessCodesRequestSchema, { ...set, parent: `accessCodeSets/${id}` }));
  const campaigns = draft.campaigns.map(({ id, ...campaign }) => fromJson(CampaignSchema, { ...campaign, name: `campaigns/${id}`, performances }));
  return [
    ...dates,
    {
      check: () => api.shows.validateShow({ show, isNew: true, plannedPerformances: performances }, CALL),
      send: requestId => api.shows.createShow({ showId: draft.id, show, requestId }, CALL),
      undo: requestId => api.shows.deleteShow({ name: show.name, requestId }, CALL),
    },
    ...campaigns.map((campaign, index): Step => ({
      check: () => api.coupons.validateCampaign({ campaign, plannedCampaigns: campaigns.slice(0, index) }, CALL),
      send: requestId => api.coupons.createCampaign({ campaignId: draft.campaigns[index].id, campaign, requestId }, CALL),
      undo: requestId => api.coupons.updateCampaign({ campaign: { name: campaign.name }, updateMask: { paths: ["promo_code", "claimable"] }, requestId }, CALL),
    })),
    ...sets.map((creation, index): Step => ({
      check: () => api.accessCodes.validateAccessCodes({ creation, plannedCodes: sets.slice(0, index).flatMap(set => set.codes) }, CALL),
      send: requestId => api.accessCodes.createAccessCodes({ ...creation, requestId }, CALL),
    })),
    ...performances.map((date): Step => ({
      send: requestId => api.admin.updatePerformance({ performance: { name: date, draft: false }, updateMask: { paths: ["draft"] }, requestId }, CALL),
    })),
  ];
}
