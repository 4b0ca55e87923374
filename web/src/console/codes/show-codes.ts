// Finds the codes that apply to a show, and what an access code can open there.

import type { AccessCode } from "../../../api/earlybird/v1/access_codes_pb.js";
import type { Performance } from "../../../api/earlybird/v1/catalog_pb.js";
import type { Campaign } from "../../../api/earlybird/v1/coupons_pb.js";
import { api } from "../api/client";
import { findOrganiser, nameGrade } from "../api/ids";
import { unless } from "../api/problem";
import { PAGE } from "../api/queries";
import { readList } from "../api/reads";
import { shorten } from "../text/format";
import { words } from "./words";

/** A set may have thousands of personal codes. */
const CODES_OF_SET_MAX = 50;
const ALLOTMENTS_MAX = 32;
const SET_ID = /^[a-z]([a-z0-9-]{0,61}[a-z0-9])?$/;

export interface ShowCodes {
  campaigns: Campaign[];
  accessCodes: { parent: string; code: AccessCode }[];
  hasMore: boolean;
}

/** An id that begins with that of a show, and so has its organiser. */
export const nameAfterShow = (show: string, suffix: string): string =>
  `${shorten(show)
    .slice(0, 62 - suffix.length)
    .replace(/-+$/, "")}-${suffix}`;

/** What each grade of these dates opens, in words. */
export function listGrades(dates: Performance[]): Map<string, string> {
  const uses = dates.flatMap(({ phases, allotments, ticketTypes }) => [
    ...phases.map(({ grades }) => ({ grades, name: words.presale })),
    ...allotments.map(({ grades, id, displayName }) => ({ grades, name: displayName || id })),
    ...ticketTypes,
  ]);
  const nameUses = (grade: string): string =>
    [...new Set(uses.filter(use => use.grades.includes(grade)).map(use => use.name))].join(", ");
  return new Map([...new Set(uses.flatMap(use => use.grades))].map(grade => [grade, nameUses(grade)]));
}

/** The sets that a new show gets, by their grades. No other show knows those grades. */
export function listOwnSets(show: string): Map<string, string> {
  const purposes = ["presale", ...Array.from({ length: ALLOTMENTS_MAX }, (_, index) => `seats-${index + 1}`)];
  return new Map(purposes.map(purpose => `${shorten(show)}-${purpose}`).map(id => [nameGrade(id), id]));
}

export const listCampaigns = (): Promise<Campaign[]> =>
  readList(api.coupons.listCampaigns, { pageSize: PAGE }, "campaigns");

/** No call lists the sets of access codes, so their ids are derived from the show and from its grades. */
export async function readCodes(show: string, dates: Performance[]): Promise<ShowCodes> {
  const [grades, ownSets, organiser] = [listGrades(dates), listOwnSets(show), findOrganiser(show)];
  const names = new Set([...dates.map(date => date.name), `performances/${organiser}--`]);
  const applies = ({ performances }: { performances: string[] }): boolean =>
    !performances.length || performances.some(name => names.has(name));
  const parents = [
    ...new Set([nameAfterShow(show, "codes"), ...[...grades.keys()].map(grade => ownSets.get(grade) ?? grade)]),
  ]
    .filter(id => SET_ID.test(id))
    .map(id => `accessCodeSets/${id}`)
    .filter(parent => findOrganiser(parent) === organiser);
  const [campaigns, pages] = await Promise.all([
    listCampaigns(),
    Promise.all(
      parents.map(parent =>
        unless(api.accessCodes.listAccessCodes({ parent, pageSize: CODES_OF_SET_MAX }), "ACCESS_CODE_NOT_FOUND"),
      ),
    ),
  ]);
  // An ended campaign has given up its code.
  const wasOwn = ({ name, endTime }: Campaign): boolean =>
    !!endTime && shorten(name).startsWith(nameAfterShow(show, "promo"));
  return {
    campaigns: campaigns.filter(campaign => (campaign.promoCode || wasOwn(campaign)) && applies(campaign)),
    accessCodes: pages.flatMap((page, index) =>
      (page?.accessCodes ?? []).filter(applies).map(code => ({ parent: parents[index], code })),
    ),
    hasMore: pages.some(page => page?.nextPageToken),
  };
}
