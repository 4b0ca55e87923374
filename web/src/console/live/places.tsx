// How many seats of a date are in each state.

import type { JSX } from "preact";
import { count } from "../text/format";
import { ALLOTTED, SeatBar, STATES } from "../ui/seat-states";
import { type LiveSale, useSeatChanges } from "./live-sale";

/** For each category, the number of its seats at the index of each state. */
export function countByCategory(live: LiveSale): number[][] {
  const { hall, prices } = live.sale;
  const counts = prices.map(() => STATES.map(() => 0));
  for (let seat = 0; seat < hall.count; seat++) counts[hall.category[seat]][live.stateOf(seat)]++;
  return counts;
}

export function countStates(live: LiveSale): number[] {
  const categories = countByCategory(live);
  return STATES.map((_, state) => categories.reduce((sum, counts) => sum + counts[state], 0));
}

export function Places({ live }: { live: LiveSale }): JSX.Element {
  useSeatChanges(live);
  const counts = countStates(live);
  return (
    <div class="live-places stack">
      <SeatBar counts={counts} />
      <dl class="figures">
        {STATES.filter(({ state }) => state !== ALLOTTED || counts[state] > 0).map(({ state, name, color }) => (
          <div key={state}>
            <dt class="dot" style={{ "--color": `var(--${color})` }}>
              {name}
            </dt>
            <dd>{count(counts[state])}</dd>
          </div>
        ))}
      </dl>
    </div>
  );
}
