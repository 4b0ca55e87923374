// The other dates whose door one device can serve.

import { timestampFromMs } from "@bufbuild/protobuf/wkt";
import type { Performance } from "../../../api/earlybird/v1/catalog_pb.js";
import { readPages } from "../../element/api";
import { DOOR_OPEN_MS } from "../../pairing-life";
import { toMs } from "../../time";
import { api } from "../api/client";
import { DAY_MS, PAGE } from "../api/queries";

/** The longest life of a pairing. */
export const PAIRING_DAYS_MAX = 31;

/** The dates in the same hall that are not over, and start within the life of a pairing. The earliest comes first. */
export async function listOtherDates(own: Performance): Promise<Performance[]> {
  const fromTime = timestampFromMs(Date.now() - DOOR_OPEN_MS);
  const dates = await readPages(
    pageToken => api.catalog.listPerformances({ pageSize: PAGE, pageToken, fromTime }),
    page => page.performances,
  );
  return dates
    .filter(({ name, venue, startTime }) => {
      const aheadMs = toMs(startTime) - Date.now();
      return name !== own.name && venue === own.venue && aheadMs > -DOOR_OPEN_MS && aheadMs < PAIRING_DAYS_MAX * DAY_MS;
    })
    .sort((a, b) => toMs(a.startTime) - toMs(b.startTime));
}
