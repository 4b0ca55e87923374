// The other performances whose door one device can serve.

import { timestampFromMs } from "@bufbuild/protobuf/wkt";
import type { Performance } from "../../api/earlybird/v1/catalog_pb.js";
import { DOOR_OPEN_MS } from "../pairing-life";
import { toMs } from "../time";
import type { DoorContext } from "./door-context";
import { CALL } from "./sender";

/** The longest life of a pairing. */
export const PAIRING_DAYS_MAX = 31;

/** The performances at the same venue that are not over, and start within the life of a pairing. The earliest comes first. */
export async function listOtherDates({ api, sale: { performance: own } }: DoorContext): Promise<Performance[]> {
  const dates: Performance[] = [];
  let pageToken = "";
  do {
    const page = await api.catalog.listPerformances({ pageSize: 200, pageToken, fromTime: timestampFromMs(Date.now() - DOOR_OPEN_MS) }, CALL);
    dates.push(...page.performances.filter(({ name, venue, startTime }) => {
      const aheadMs = toMs(startTime) - Date.now();
      return name !== own.name && venue === own.venue && aheadMs > -DOOR_OPEN_MS && aheadMs < PAIRING_DAYS_MAX * 86_400_000;
    }));
    pageToken = page.nextPageToken;
  } while (pageToken);
  return dates.sort((a, b) => toMs(a.startTime) - toMs(b.startTime));
}
