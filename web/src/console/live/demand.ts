// How often each seat was asked for, in five steps. The steps grow by ratio: in an on-sale a few seats are wanted a thousand times as often as most.

import { count } from "../text/format";
import { text } from "./words";

const STEPS = 5;

export class Demand {
  /** From how many requests on each step begins. */
  private readonly limits = [0, 1];
  private readonly most: number;

  /** `requests` by seat; none if no seat was asked for. */
  constructor(private readonly requests: number[] = []) {
    this.most = requests.reduce((most, each) => Math.max(most, each), 0);
    for (let step = 2; step < STEPS; step++) {
      const share = (step - 1) / (STEPS - 1);
      this.limits[step] = Math.max(this.limits[step - 1] + 1, Math.ceil((this.most + 1) ** share));
    }
  }

  readonly stepOf = (seat: number): number => this.limits.findLastIndex(limit => limit <= (this.requests[seat] ?? 0));

  /** The requests of each step that can occur, such as "3–9". */
  nameSteps(): string[] {
    const steps = this.limits.filter(limit => limit <= this.most);
    return steps.map((from, step) => {
      const to = (steps[step + 1] ?? this.most + 1) - 1;
      return from === to ? count(from) : text.range(count(from), count(to));
    });
  }
}
