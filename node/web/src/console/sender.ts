// Sends the requests of one part of a page, one at a time. A request without a definite answer can be repeated only with its first id,
// so neither a double click nor a lost reply makes it take effect twice.

import { createUuid, explain, send } from "../element/api";
import { h } from "../element/dom";
import { button } from "./controls";
import { counterWords, explainFailure } from "./format";

/** Without a deadline, a request on a dead connection would lock its part for minutes. */
export const CALL = { timeoutMs: 10_000 };

export class Sender {
  private isBusy = false;
  private message = "";
  /** The request whose outcome is unknown. */
  private pending: (() => Promise<void>) | null = null;

  constructor(private readonly render: () => void) {}

  get isLocked(): boolean {
    return this.isBusy || this.pending !== null;
  }

  /** Calls `request` with one id until it succeeds or is refused. Does nothing while another request is open. */
  async run(request: (id: string) => Promise<void>): Promise<void> {
    if (this.isLocked) return;
    const id = createUuid();
    this.pending = () => request(id);
    await this.retry();
  }

  async retry(): Promise<void> {
    if (this.isBusy || !this.pending) return;
    Object.assign(this, { isBusy: true, message: "" });
    this.render();
    try {
      await send(this.pending);
      this.pending = null;
    } catch (error) {
      const { isTransient } = explain(error);
      this.message = isTransient ? counterWords.unknown : explainFailure(error);
      if (!isTransient) this.pending = null;
    }
    this.isBusy = false;
    this.render();
  }

  /** Removes the message of a refusal. */
  dismiss(): void {
    if (!this.pending) this.message = "";
  }

  /** The state of the request. The owner calls `retry` for the button `data-do=retry`. */
  describe(): HTMLElement {
    return h("div", { class: "sender", "data-key": "sender", hidden: !this.isBusy && !this.message },
      h("p", { role: "alert", class: this.isBusy ? "hint" : "danger" }, this.isBusy ? counterWords.sending : this.message),
      !this.isBusy && this.pending && button("retry", counterWords.retry, { class: "main" }));
  }
}
