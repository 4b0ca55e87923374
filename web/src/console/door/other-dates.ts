// The other dates whose door one device can serve.

import type { Performance } from "../../../api/earlybird/v1/catalog_pb.js";
import { DOOR_OPEN_MS } from "../../pairing-life";
import { toMs } from "../../time";
import { DAY_MS, listPerformances } from "../api/queries";

/** The longest life of a pairing. */
export const PAIRING_DAYS_MAX = 31;

/** The dates in the same hall that are not over, and start within the life of a pairing. The earliest comes first. */
export async function listOtherDates(own: Performance): Promise<Performance[]> {
  const dates = await listPerformances(Date.now() - DOOR_OPEN_MS);
  return dates
    .filter(({ name, venue, startTime }) => {
      const aheadMs = toMs(startTime) - Date.now();
      return name !== own.name && venue === own.venue && aheadMs > -DOOR_OPEN_MS && aheadMs < PAIRING_DAYS_MAX * DAY_MS;
    })
    .sort((a, b) => toMs(a.startTime) - toMs(b.startTime));
}
