// The offer to wait as a group, where a category has too few seats left.

import { mainButton, partyOf, type PanelState } from "./describe";
import { isClosed } from "./notices";

/** A button for the first of `categories` in which the buyer does not wait yet. */
export function offerGroup(state: PanelState, categories: string[]): HTMLElement | false {
  const { sale, buyer, words } = state;
  const category = categories.find(each => !buyer?.groups.has(each));
  if (category === undefined || !buyer || buyer.isPicking || !sale.performance.phases.some(phase => phase.waitlistOpen)) return false;
  return mainButton(state, "group", words.waitAsGroup(partyOf(state), category), { "data-name": category, disabled: isClosed(sale) });
}
