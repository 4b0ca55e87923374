// Tells staff that a seat which comes back cannot be sold at once. The node keeps the exact end of the delay secret.

import type { Performance } from "../../../api/earlybird/v1/catalog_pb.js";
import { formatSpan } from "../../element/words";
import { language, t } from "./language";

/** Empty for a date without a resale delay. */
export function describeResaleDelay({ returnPolicy }: Performance): string {
  const seconds = Number(returnPolicy?.restMax?.seconds);
  if (!seconds) return "";
  const span = formatSpan(seconds, language);
  return t(
    `After a refund or a release, nobody can sell or book a seat for up to ${span}. A buyer on the waitlist then gets it first.`,
    `환불되거나 해제된 좌석은 최대 ${span} 동안 매표소에서도 판매할 수 없으며, 그 뒤 예매 대기자에게 먼저 배정됩니다.`,
  );
}
