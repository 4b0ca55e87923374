// Says the node's commonest violations of terms in the form's words, and what to do.

import type { Finding } from "../../../api/earlybird/v1/apply_show_pb.js";
import type { Performance } from "../../../api/earlybird/v1/catalog_pb.js";
import { toMs } from "../../time";
import { MINUTE_MS } from "./moments";
import { words } from "./words";

/** Empty for other violations than the known ones. */
export function rewordTerms({ field, message }: Finding, terms: Performance | undefined): string {
  if (field === "venue" && message.includes("has no time zone")) return words.noZone;
  if (message === "must not be less than hold_ttl") return words.belowHold(words.holdMinutes);
  if (message === "must not be less than offer_ttl" && terms?.limits?.offerTtl)
    return words.belowOffer(Math.ceil(toMs(terms.limits.offerTtl) / MINUTE_MS));
  if (!terms || !message.startsWith("overlaps phases")) return "";
  const [first, second] = [message, field].map(text =>
    words.phaseOf(terms.phases[Number(/\[(\d+)\]/.exec(text)?.[1])].grades.join()),
  );
  return words.overlap(words.closes(first), words.opens(second));
}
