// Long work with its progress, and what people did by hand.

import type { AdminCall } from "../../api/earlybird/v1/admin_pb.js";
import { Job_State } from "../../api/earlybird/v1/jobs_pb.js";
import { explain, readPages, sleep } from "../element/api";
import { h, update } from "../element/dom";
import type { ConsoleApi } from "./api";
import { clock, reason, words } from "./format";
import { JobList } from "./jobs";
import { describeMenu, describeMore, heading, type Page } from "./sales";
import { describeTable } from "./table";

const REFRESH_MS = 3_000;
/** The entries that each press adds. */
const MORE = 50;
/** The largest page of a list. */
const PAGE = 1000;

export async function openActivity(api: ConsoleApi, { head, main }: Page, signal: AbortSignal): Promise<void> {
  update(head, describeMenu("activity"));
  const work = new JobList(api);
  const shown = { jobs: 5, calls: 20 };
  const describe = async (): Promise<HTMLElement[]> => {
    const [jobs, { calls, nextPageToken }] = await Promise.all([
      readPages(pageToken => api.jobs.listJobs({ pageSize: PAGE, pageToken }), page => page.jobs), api.admin.listAdminCalls({ pageSize: Math.min(shown.calls, PAGE) }),
    ]);
    const hidden = new Set(jobs.filter(job => job.state > Job_State.RUNNING).slice(shown.jobs));
    work.show(jobs.filter(job => !hidden.has(job)));
    return [
      ...(jobs.length ? [heading(words.longWork), work.element, describeMore("jobs", words.earlierWork, hidden.size > 0)] : []),
      heading(words.byHand),
      calls.length ? describeCalls(calls) : h("p", { class: "empty", "data-key": "no-calls" }, words.nothingYet),
      describeMore("calls", words.earlierCalls, nextPageToken !== "" && shown.calls < PAGE),
    ];
  };
  const refresh = async (): Promise<void> => {
    const content = await describe().catch(error => [h("p", { class: "empty", role: "alert" }, words.noAnswer(explain(error).message))]);
    if (!signal.aborted) update(main, content);
  };
  main.addEventListener("click", event => {
    const list = (event.target as HTMLElement).dataset.more as keyof typeof shown | undefined;
    if (!list) return;
    shown[list] += MORE;
    void refresh();
  }, { signal });
  for (; !signal.aborted; await sleep(REFRESH_MS)) await refresh();
}

function describeCalls(calls: AdminCall[]): HTMLElement {
  const rows = calls.map(call => h("tr", {}, h("td", {}, clock(call.callTime)), h("td", {}, call.caller || call.address), h("td", {}, h("b", {}, call.method.split("/").at(-1))),
    h("td", { class: "request", title: call.request }, call.request), h("td", {}, call.outcome === "OK" ? words.done : reason(call.outcome))));
  return h("div", { class: "calls", "data-key": "calls" }, describeTable(words.byHand, [words.when, words.who, words.what, words.about, words.outcome], rows));
}
