// Ends the sale of a performance that will not take place, which cannot be undone: so it is asked once more. Then it shows how far
// the refunds are.

import type { PerformanceCancellation } from "../../api/earlybird/v1/catalog_pb.js";
import { send, sleep } from "../element/api";
import { h, update } from "../element/dom";
import type { Sale } from "../element/sale";
import { SeatState } from "../seat-state";
import type { ConsoleApi } from "./api";
import { describeTasks, findRefundTasks, type Task } from "./attention";
import { caller } from "./caller";
import { button } from "./controls";
import { clock, count, explainFailure, money, officeWords, words } from "./format";
import { JobList, refunds } from "./jobs";
import { listReservations } from "./reservation-list";
import type { Takings } from "./takings";

const REFRESH_MS = 2_000;

export class Cancellation {
  /** What has happened; over the numbers of the sale. */
  readonly band = h("section", { class: "band", "data-key": "band", "aria-live": "polite", hidden: true });
  /** The way to it; below them. */
  readonly door = h("form", { class: "cancel", "data-key": "cancel" });
  private isAsked = false;
  private isBusy = false;
  private message = "";
  private done: PerformanceCancellation | undefined;
  private tasks: Task[] = [];
  private reservations = 0;
  private readonly jobs: JobList;

  constructor(private readonly api: ConsoleApi, private readonly sale: Sale, private readonly takings: Takings, signal: AbortSignal) {
    this.jobs = new JobList(api);
    // Enter must not cancel anything, neither in the field for the reason nor when it is held on the button that asks.
    this.door.addEventListener("submit", event => event.preventDefault());
    this.door.addEventListener("click", event => {
      const does = (event.target as HTMLElement).dataset.do;
      if (!does) return;
      if (does === "yes") return void this.cancel(this.door.querySelector("input")!.value);
      this.isAsked = does === "ask";
      this.message = "";
      this.render();
      if (this.isAsked) void this.countReservations();
      this.door.querySelector<HTMLElement>('[data-do="keep"], [data-do="ask"]')?.focus();
    });
    this.done = sale.performance.cancellation;
    this.render();
    void this.follow(signal);
  }

  /** Somebody else may cancel it, too. */
  private async follow(signal: AbortSignal) {
    while (!signal.aborted) {
      await this.refresh().catch(() => {});
      await sleep(REFRESH_MS);
    }
  }

  private async refresh() {
    this.done = (await this.api.catalog.getPerformance({ name: this.sale.performance.name })).cancellation;
    this.render();
    if (!this.done) return;
    // The refunds may have been begun again, by another job. An organiser can read only the first.
    const jobs = caller.isOperator ? (await this.api.jobs.listJobs({ pageSize: 1000 })).jobs : [await this.api.jobs.getJob({ name: this.done.job })];
    const latest = jobs.filter(job => refunds(job, this.sale.performance.name)).slice(0, 1);
    this.jobs.show(latest);
    this.tasks = latest[0]?.error ? await findRefundTasks(this.api, this.sale.performance.name) : [];
    this.render();
  }

  private async countReservations(): Promise<void> {
    this.reservations = (await listReservations(this.api, this.sale.performance.name).catch(() => [])).length;
    this.render();
  }

  private async cancel(why: string) {
    this.isBusy = true;
    this.message = "";
    this.render();
    try {
      await send(() => this.api.admin.cancelPerformance({ name: this.sale.performance.name, reason: why }));
      await this.refresh();
    } catch (error) {
      this.message = explainFailure(error);
    }
    this.isBusy = false;
    this.render();
  }

  private render() {
    const { band, door, done, jobs, isBusy, message, sale: { performance } } = this;
    band.hidden = !done;
    door.hidden = Boolean(done);
    if (done) {
      update(band, [h("h2", {}, words.cancelledAt(clock(done.cancelTime), done.cancelledBy)), h("p", { hidden: !done.reason }, done.reason), jobs.element, describeTasks(this.tasks)]);
    } else if (this.isAsked) {
      update(door, [
        h("h2", {}, words.askCancel(performance.displayName)), h("p", {}, this.describeLoss()),
        h("p", { "data-key": "reservations", hidden: !this.reservations }, officeWords.reservationsEnd(count(this.reservations))),
        h("label", { "data-key": "reason" }, words.why, h("input", { name: "reason", maxlength: 200, autocomplete: "off" })),
        h("p", { "data-key": "message", role: "alert", hidden: !message }, message),
        h("div", { class: "acts" }, button("yes", words.cancelNow, { class: "bad main", disabled: isBusy }), button("keep", words.keep, { disabled: isBusy })),
      ]);
    } else update(door, [button("ask", words.cancel, { class: "bad" })]);
  }

  private describeLoss(): string {
    const { sale: { states, performance }, takings: { total } } = this;
    const sold = states.reduce((sum, state) => sum + Number(state === SeatState.SOLD), 0);
    return words.loss(sold, total === null ? "" : money(total, performance.currencyCode));
  }
}
