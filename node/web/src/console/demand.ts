// How often each seat was asked for, in five steps. Each step has some times as many requests as the one before: in an on-sale a few
// seats are wanted a thousand times as often as most.

import { h } from "../element/dom";
import { count, words } from "./format";

export const DEMAND_STEPS = 5;

export class Demand {
  /** From how many requests on each step begins. */
  private limits = [0, 1, 2, 3, 4];
  private most = 0;

  /** `requests` by seat; none if no seat was asked for. */
  constructor(private requests: number[] = []) {
    // Not `Math.max(...)`, which takes no fifty thousand arguments everywhere.
    for (const request of requests) this.most = Math.max(this.most, request);
    for (let step = 2; step < DEMAND_STEPS; step++) {
      const share = (step - 1) / (DEMAND_STEPS - 1);
      this.limits[step] = Math.max(this.limits[step - 1] + 1, Math.ceil((this.most + 1) ** share));
    }
  }

  stepOf(seat: number): number {
    const requests = this.requests[seat] ?? 0;
    return this.limits.findLastIndex(limit => limit <= requests);
  }

  /** Which colour means how many requests. */
  describe(colors: string[]): HTMLElement {
    const steps = this.limits.filter(limit => limit <= this.most);
    const name = (from: number, to: number | undefined) => {
      if (from === 0) return words.never;
      if (to === undefined) return from === this.most ? count(from) : words.range(count(from), count(this.most));
      return to === from + 1 ? count(from) : words.range(count(from), count(to - 1));
    };
    return h("p", { class: "legend", "data-key": "legend" }, words.askedFor, steps.map((from, step) => h("span", { "--color": colors[step] }, name(from, steps[step + 1]))));
  }
}
