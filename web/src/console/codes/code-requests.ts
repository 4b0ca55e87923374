// Reads promo codes and access codes from their fields, and has the node check and create them.

import { create } from "@bufbuild/protobuf";
import {
  type CreateAccessCodesRequest,
  CreateAccessCodesRequestSchema,
} from "../../../api/earlybird/v1/access_codes_pb.js";
import { type Campaign, CampaignSchema } from "../../../api/earlybird/v1/coupons_pb.js";
import { createUuid } from "../../element/api";
import { api } from "../api/client";
import { Refusal, readProblem, unless } from "../api/problem";
import { shorten } from "../text/format";
import type { Form } from "../ui/form";
import { words } from "./words";

/** A shared code must admit some number of buyers. */
const CODE_BUYERS = 100_000;
/** How long a buyer who has typed a promo code can pay with it. */
const COUPON_DAYS = 30;
const PROMO_TERMS = { claimable: true, perMemberMax: 1, validDays: COUPON_DAYS };

export interface PromoValues {
  code: string;
  /** `percent` or `amount`. */
  kind: string;
  discount: string;
  orders: string;
  waivesFee: boolean;
}

export const BLANK_PROMO: PromoValues = { code: "", kind: "percent", discount: "", orders: "", waivesFee: false };

/** A code as it is sent, and the path of the field that answers for its refusal. */
export interface PlannedPromo {
  campaign: Campaign;
  path: string;
}

export interface PlannedAccess {
  creation: CreateAccessCodesRequest;
  path: string;
}

/** `id` is that of the new campaign. `performances` are names, and need not exist yet. */
export function readPromo(form: Form<PromoValues>, id: string, performances: string[], currency: string): PlannedPromo {
  const isAmount = form.values.kind === "amount";
  const [amount, points] = isAmount ? [form.amount("discount", currency), null] : [null, form.percent("discount", 2)];
  if (!amount && !points && !form.values.waivesFee) form.refuse("discount", words.noDiscount);
  const campaign = create(CampaignSchema, {
    name: `campaigns/${id}`,
    displayName: form.text("code"),
    promoCode: form.text("code"),
    performances,
    waivesBookingFee: form.values.waivesFee,
    ordersMax: form.integer("orders") ?? 0,
    ...PROMO_TERMS,
    ...(amount && { discount: { case: "amountMinor", value: amount }, currencyCode: currency }),
    ...(points && { discount: { case: "percentBasisPoints", value: points } }),
  });
  return { campaign, path: form.pathOf("code") };
}

/**
 * A shared code for `grade`, whose field is at `path`. No call lists sets, so the show's page finds only those named
 * `{show}-presale`, `{show}-seats-{n}` with the grade `nameGrade(setId)`, and `{show}-codes`. A grade that only one show
 * knows needs no `performances`.
 */
export function planAccess(
  code: string,
  path: string,
  terms: { setId: string; grade: string; performances?: string[]; ticketsMax?: number },
): PlannedAccess {
  const { setId, ...rest } = terms;
  const creation = create(CreateAccessCodesRequestSchema, {
    ...rest,
    parent: `accessCodeSets/${setId}`,
    codes: [code],
    buyersMax: CODE_BUYERS,
    freesWhenUnused: true,
  });
  return { creation, path };
}

/** Puts a refusal beside the code's field. `CAMPAIGN_EXISTS` stays an error of the node, because another id cures it. */
export const refuseAt =
  (path: string, ifTaken?: string) =>
  (error: unknown): never => {
    const { message, reason, isUnknown } = readProblem(error);
    throw isUnknown || reason === "CAMPAIGN_EXISTS"
      ? error
      : new Refusal((reason === "CODE_EXISTS" && ifTaken) || message, path);
  };

/** Buyers type both kinds into one field, where an access code wins. The node compares only codes of one kind, so it is asked about the text as the other kind. */
export async function checkNotAccess({ campaign, path }: PlannedPromo, planned: PlannedAccess[] = []): Promise<void> {
  const { creation } = planAccess(campaign.promoCode, path, { setId: shorten(campaign.name), grade: "any" });
  const plannedCodes = planned.flatMap(each => each.creation.codes);
  await api.accessCodes.validateAccessCodes({ creation, plannedCodes }).catch(refuseAt(path, words.isAccess));
}

/** The reverse of `checkNotAccess`. */
export async function checkNotPromo({ creation, path }: PlannedAccess): Promise<void> {
  const [promoCode] = creation.codes;
  const campaign = {
    ...PROMO_TERMS,
    name: `campaigns/${shorten(creation.parent)}`,
    displayName: promoCode,
    promoCode,
    waivesBookingFee: true,
  };
  await unless(api.coupons.validateCampaign({ campaign }), "CAMPAIGN_EXISTS", "INVALID_CAMPAIGN").catch(
    refuseAt(path, words.isPromo),
  );
}

/** Safe to repeat, also with another request id: a campaign of this name and code counts as created. */
export async function createPromo({ campaign, path }: PlannedPromo, requestId: string = createUuid()): Promise<void> {
  try {
    await api.coupons.createCampaign({ campaignId: shorten(campaign.name), campaign, requestId });
  } catch (error) {
    const isTaken = ["CAMPAIGN_EXISTS", "CODE_EXISTS"].includes(readProblem(error).reason);
    const stored = isTaken
      ? await unless(api.coupons.getCampaign({ name: campaign.name }), "CAMPAIGN_NOT_FOUND")
      : null;
    if (stored?.promoCode !== campaign.promoCode) refuseAt(path)(error);
  }
}

/** Safe to repeat: a code that its set already has stays as it is. */
export async function createAccess({ creation, path }: PlannedAccess): Promise<void> {
  await api.accessCodes
    .createAccessCodes({ ...creation, requestId: createUuid() })
    .catch(refuseAt(path, words.accessTaken));
}

/** Takes the code from a campaign, so that another show can have it. */
export async function freePromoCode(name: string): Promise<void> {
  await api.coupons.updateCampaign({
    campaign: { name },
    updateMask: { paths: ["promo_code", "claimable"] },
    requestId: createUuid(),
  });
}
