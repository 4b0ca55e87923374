// Finds a free id for a new show, and has the node check all its parts. It changes nothing.

import type { Performance } from "../../../api/earlybird/v1/catalog_pb.js";
import { toMs } from "../../time";
import { api } from "../api/client";
import {
  addOrganiser,
  createFallbackId,
  findOrganiser,
  ID_ATTEMPTS_MAX,
  suggestId,
  WHOLE_ID_CHARS_MAX,
} from "../api/ids";
import { Refusal, unless } from "../api/problem";
import { listPerformances } from "../api/queries";
import { checkNotAccess, checkNotPromo, refuseAt } from "../codes/code-requests";
import type { Form } from "../ui/form";
import { callForEach } from "./batches";
import { MINUTE_MS } from "./moments";
import { validateTerms } from "./node-refusals";
import { type NewShow, planShow, type ShowPlan } from "./show-plan";
import { nameLocal } from "./starts";
import type { Place } from "./values";
import { words } from "./words";

/** A typed id is the only one. One that is derived from the title gets a number if it is taken, as for a revival. */
function listIds(form: Form<NewShow>, organiser: string): string[] {
  const typed = form.text("id");
  const id = addOrganiser(typed || suggestId(form.text("name"), createFallbackId("show")), organiser);
  if (typed) {
    const isValid = /^[a-z]([a-z0-9-]*[a-z0-9])?$/.test(id) && id.length <= WHOLE_ID_CHARS_MAX;
    return isValid ? [id] : form.refuse("id", words.noId(WHOLE_ID_CHARS_MAX - id.length + typed.length));
  }
  return Array.from({ length: ID_ATTEMPTS_MAX }, (_, index) => {
    const number = index ? `-${index + 1}` : "";
    return id.slice(0, WHOLE_ID_CHARS_MAX - number.length).replace(/-$/, "") + number;
  });
}

async function checkCodes({ promos, accesses }: ShowPlan): Promise<void> {
  const codes = accesses.flatMap(each => each.creation.codes);
  for (const [index, { creation, path }] of accesses.entries())
    await api.accessCodes
      .validateAccessCodes({ creation, plannedCodes: codes.slice(0, index) })
      .catch(refuseAt(path, words.codeTaken));
  for (const [index, { campaign, path }] of promos.entries()) {
    await api.coupons
      .validateCampaign({ campaign, plannedCampaigns: promos.slice(0, index).map(each => each.campaign) })
      .catch(refuseAt(path, words.codeTaken));
  }
  for (const access of accesses) await checkNotPromo(access);
  for (const promo of promos) await checkNotAccess(promo, accesses);
}

async function validate(plan: ShowPlan, { venue }: Place): Promise<ShowPlan> {
  const { show, dates } = plan;
  await api.shows.validateShow({ show, isNew: true, plannedPerformances: dates.map(date => date.name) });
  await callForEach(dates, performance => validateTerms(performance, venue));
  await checkCodes(plan);
  return plan;
}

export async function checkShow(form: Form<NewShow>, place: Place): Promise<ShowPlan> {
  const nowMs = Math.floor(Date.now() / MINUTE_MS) * MINUTE_MS;
  for (const id of listIds(form, findOrganiser(place.venue.name))) {
    const checking = validate(planShow(form, place, { id, nowMs }), place);
    const plan = await unless(checking, "SHOW_EXISTS", "PERFORMANCE_EXISTS", "CAMPAIGN_EXISTS");
    if (plan) return plan;
  }
  return form.refuse("id", words.idTaken);
}

/** Refuses a show that would sell the same seats a second time. True if only drafts have its title, hall and a start. */
export async function checkTwins({ dates, starts }: ShowPlan): Promise<boolean> {
  const [{ venue, displayName }] = dates;
  const stored = await listPerformances(starts[0].ms);
  const findStart = (date: Performance): ShowPlan["starts"][number] | undefined =>
    starts.find(start => start.ms === toMs(date.startTime));
  const twins = stored.filter(
    date => date.venue === venue && date.displayName === displayName && !date.cancellation && findStart(date),
  );
  const [onSale] = twins.filter(date => !date.draft).map(findStart);
  if (onSale) throw new Refusal(words.dateExists(nameLocal(onSale.local)), onSale.path);
  return twins.length > 0;
}
