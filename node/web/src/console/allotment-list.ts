// The allotments of a performance as a table. A release is final, so it is confirmed first.

import type { AllotmentStatus } from "../../api/earlybird/v1/allotments_pb.js";
import { send } from "../element/api";
import { h, update } from "../element/dom";
import type { Sale } from "../element/sale";
import type { ConsoleApi } from "./api";
import { caller } from "./caller";
import { button } from "./controls";
import { clock, count, counterWords as text, explainFailure, words } from "./format";

type Status = Pick<AllotmentStatus, "id" | "displayName" | "capacity" | "freeSeats" | "releaseTime" | "released">;

export class AllotmentList {
  readonly element = h("section", { class: "part", "data-key": "allotments", tabindex: -1, hidden: true });
  message = "";
  /** The id of the allotment whose release waits for a second press. */
  private asked = "";

  constructor(private readonly api: ConsoleApi, private readonly sale: Sale, private readonly reread: () => Promise<void>) {
    this.element.addEventListener("click", event => {
      const { do: does, id = "" } = (event.target as HTMLElement).dataset;
      if (!does || event.detail > 1) return;
      if (does === "release") void this.release(this.asked);
      Object.assign(this, { asked: id, message: "" });
      this.render();
      (this.element.querySelector<HTMLElement>("[data-do=keep]") ?? this.element).focus();
    });
  }

  private async release(allotment: string): Promise<void> {
    try {
      await send(requestId => this.api.allotments.releaseAllotment({ performance: this.sale.performance.name, allotment, requestId }));
      await this.reread();
    } catch (error) {
      this.message = explainFailure(error);
    }
    this.render();
  }

  render(): void {
    const { allotments } = this.sale;
    const asked = allotments.find(({ id, released }) => id === this.asked && !released);
    this.element.hidden = !allotments.length && !this.message;
    update(this.element, [
      h("h2", {}, text.allotments),
      h("table", {}, h("thead", {}, h("tr", {}, [text.allotment, text.seats, text.available, text.releaseTime].map(name => h("th", {}, name)), h("td"))), h("tbody", {}, allotments.map(describeRow))),
      ...(asked ? [h("div", { class: "asked", "data-key": "asked" },
        h("p", { role: "alert" }, text.askRelease(asked.displayName || asked.id, count(asked.freeSeats.length))),
        h("div", { class: "acts" }, button("release", text.releaseNow, { class: "bad" }), button("keep", words.keep)))] : []),
      h("p", { "data-key": "message", role: "alert", class: "danger", hidden: !this.message }, this.message),
    ]);
  }
}

function describeRow({ id, displayName, capacity, freeSeats, releaseTime, released }: Status): HTMLElement {
  const name = displayName || id;
  return h("tr", { "data-key": id },
    h("td", {}, h("b", {}, name)), h("td", {}, count(capacity)), h("td", {}, released ? "–" : count(freeSeats.length)), h("td", {}, released ? text.released : clock(releaseTime) || text.byHand),
    h("td", {}, caller.isAdmin && !released && button("ask", text.releaseOne, { "data-id": id, "aria-label": text.releaseNamed(name) })));
}
