// Reads promo codes and access codes from their fields, as parts of a request.

import { create } from "@bufbuild/protobuf";
import {
  type CreateAccessCodesRequest,
  CreateAccessCodesRequestSchema,
} from "../../../api/earlybird/v1/access_codes_pb.js";
import type { Finding } from "../../../api/earlybird/v1/apply_show_pb.js";
import { type Campaign, CampaignSchema } from "../../../api/earlybird/v1/coupons_pb.js";
import { createUuid } from "../../element/api";
import { api } from "../api/client";
import { type FindingHelp, findPosition } from "../apply/findings";
import { findField } from "../apply/groups";
import type { WantedShow } from "../apply/plan";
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

/** `id` is that of the new campaign. */
export function readPromo(form: Form<PromoValues>, id: string, currency: string): PlannedPromo {
  const isAmount = form.values.kind === "amount";
  const [amount, points] = isAmount ? [form.amount("discount", currency), null] : [null, form.percent("discount", 2)];
  if (!amount && !points && !form.values.waivesFee) form.refuse("discount", words.noDiscount);
  const campaign = create(CampaignSchema, {
    name: `campaigns/${id}`,
    displayName: form.text("code"),
    promoCode: form.text("code"),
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
 * `{show}-presale`, `{show}-seats-{n}` with the grade `nameGrade(setId)`, and `{show}-codes`.
 */
export function planAccess(
  code: string,
  path: string,
  terms: { setId: string; grade: string; ticketsMax?: number },
): PlannedAccess {
  const { setId, ...rest } = terms;
  const creation = create(CreateAccessCodesRequestSchema, {
    ...rest,
    parent: `accessCodeSets/${setId}`,
    codes: [code],
    buyersMax: CODE_BUYERS,
    // The node turns this on only for personal codes. Without it, typing a shared code would use up its buyers.
    freesWhenUnused: true,
  });
  return { creation, path };
}

/** The codes as parts of a request. They state no scope, so the node makes them valid for the request's show alone. */
export function stateCodes(
  accesses: PlannedAccess[],
  promos: PlannedPromo[],
): Required<FindingHelp> & { wanted: Pick<WantedShow, "codeSets" | "campaigns"> } {
  const lists: Record<string, { path: string }[] | undefined> = { code_sets: accesses, campaigns: promos };
  const locate = (finding: Finding): string | undefined =>
    lists[findField(finding.origin)]?.[findPosition(finding)]?.path;
  return {
    wanted: {
      codeSets: accesses.map(({ creation }) => ({ codeSet: creation })),
      campaigns: promos.map(({ campaign }) => ({ campaign })),
    },
    locate,
    reword: finding => (locate(finding) && finding.related.length ? words.codeTaken : ""),
  };
}

/** Takes the code from a campaign, so that another show can have it. */
export async function freePromoCode(name: string): Promise<void> {
  await api.coupons.updateCampaign({
    campaign: { name },
    updateMask: { paths: ["promo_code", "claimable"] },
    requestId: createUuid(),
  });
}
