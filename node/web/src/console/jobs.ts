// Work that takes long, such as the refunds of a cancelled performance, and how far it is. Stopping it is asked once more.

import { Job_State, type Job } from "../../api/earlybird/v1/jobs_pb.js";
import { send } from "../element/api";
import { h, update } from "../element/dom";
import type { ConsoleApi } from "./api";
import { caller } from "./caller";
import { clock, count, explainFailure, officeWords, shorten, words } from "./format";

/** The job that refunds the orders of a cancelled performance. */
const REFUNDS = "performance-cancellation";

/** Whether a job refunds the orders of `performance`, a name. */
export const refunds = (job: Job, performance: string): boolean => job.kind === REFUNDS && job.arguments.performance === shorten(performance);

export class JobList {
  readonly element = h("ul", { class: "jobs", "data-key": "jobs" });
  /** Newest first. */
  private jobs: Job[] = [];
  /** The job that may be stopped by a second press. */
  private asked = "";
  private refusal = { job: "", text: "" };
  private isBusy = false;

  constructor(private readonly api: ConsoleApi) {
    this.element.addEventListener("click", event => {
      const { do: does, job: name } = (event.target as HTMLElement).dataset;
      const job = this.jobs.find(each => each.name === name);
      if (!does || !job || this.isBusy) return;
      this.refusal.text = "";
      if (does === "stop" || does === "retry") return void this.act(does, job);
      this.asked = does === "ask" ? job.name : "";
      this.show(this.jobs);
      this.element.querySelector<HTMLElement>(`[data-do="${does === "ask" ? "keep" : "ask"}"][data-job="${name}"]`)?.focus();
    });
  }

  show(jobs: Job[]) {
    this.jobs = jobs;
    update(this.element, jobs.map(job => this.describe(job)));
  }

  private async act(does: "stop" | "retry", job: Job) {
    this.isBusy = true;
    try {
      if (does === "stop") {
        const stopped = await send(() => this.api.jobs.cancelJob({ name: job.name }));
        this.jobs = this.jobs.map(each => (each.name === stopped.name ? stopped : each));
      } else {
        // Who cancelled the performance, and why, is known already, and cannot be said here.
        const { performance } = job.arguments;
        this.jobs = [await send(requestId => this.api.jobs.startJob({ kind: job.kind, arguments: { performance }, requestId })), ...this.jobs];
      }
    } catch (error) {
      this.refusal = { job: job.name, text: explainFailure(error) };
    }
    this.asked = "";
    this.isBusy = false;
    this.show(this.jobs);
  }

  private describe(job: Job): HTMLElement {
    const isOver = job.state > Job_State.RUNNING;
    const isPartly = job.total !== undefined && job.total > 0n && job.done < job.total;
    const done = job.total === undefined ? words.soFar(count(job.done)) : words.countOf(count(job.done), count(job.total));
    const running = job.node ? words.doneBy(done, shorten(job.node)) : done;
    const state = job.cancelling && !isOver ? words.stopping : job.state === Job_State.RUNNING ? running : words.jobStates[Job_State[job.state]];
    const mayStop = caller.isOperator && !isOver && !job.cancelling;
    const isAsked = mayStop && this.asked === job.name;
    // Only the last try can be repeated.
    const mayRetry = caller.isOperator && (job.state === Job_State.FAILED || job.state === Job_State.CANCELLED) && this.jobs.find(each => refunds(each, job.arguments.performance ?? "")) === job;
    return h("li", { class: "job", "data-key": job.name },
      h("b", {}, words.jobs[job.kind]?.(job.arguments) ?? job.kind), h("span", {}, clock(job.createTime)),
      h("strong", {}, isOver && isPartly ? words.stateAfter(state, done) : isOver && job.done > 0n ? `${state}, ${count(job.done)}` : state),
      mayStop && !isAsked && button("ask", words.stop, job),
      mayRetry && button("retry", words.retry, job),
      !isOver && job.total ? h("progress", { max: Number(job.total), value: Number(job.done), "aria-label": done }) : null,
      job.error && h("p", { class: job.state === Job_State.FAILED && "danger", "data-key": "error" }, explainError(job)),
      isAsked && h("p", { "data-key": "question" }, job.kind === REFUNDS ? words.askStopRefunds : words.askStop),
      isAsked && h("div", { class: "acts", "data-key": "acts" }, button("stop", words.stopNow, job, "bad main"), button("keep", words.goOn, job)),
      this.refusal.job === job.name && this.refusal.text && h("p", { class: "danger", role: "alert", "data-key": "refusal" }, this.refusal.text));
  }
}

/** The refund job writes its errors for API users. The orders themselves are listed under "Needs attention". */
function explainError({ kind, error }: Job): string {
  if (kind !== REFUNDS) return error;
  if (error.includes("are not definite yet")) return officeWords.refundsWait;
  const [refused, waiting] = [/the provider refused: (\d+)/, /wait for accounts: (\d+)/].map(pattern => Number(pattern.exec(error)?.[1] ?? 0));
  return refused || waiting ? officeWords.refundsLeft(refused, waiting) : error;
}

const button = (does: string, text: string, job: Job, look?: string) => h("button", { type: "button", class: look, "data-do": does, "data-job": job.name, "data-key": does }, text);
