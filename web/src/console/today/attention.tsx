// What needs a person. Each kind of task is read by itself, so that one failed read hides no others.

import { useQueries, useQuery } from "@tanstack/preact-query";
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { Job_State } from "../../../api/earlybird/v1/jobs_pb.js";
import { caller, type Right } from "../api/caller";
import { api } from "../api/client";
import { dateQuery, PAGE, type ShowingDate } from "../api/queries";
import { customerPath } from "../customers/matches";
import { groupBy } from "../groups";
import { buyerOf, JobName } from "../on-sale/jobs";
import { performanceOf } from "../orders/order-state";
import { joinFacts } from "../text/format";
import { Action } from "../ui/action";
import { Button } from "../ui/button";
import { nameShowing } from "../ui/date-page";
import { Loaded } from "../ui/loaded";
import { Status } from "../ui/notices";
import { Section } from "../ui/page";
import { findFailedMail, findMailFault } from "./mail-tasks";
import { findDifferences, findOpenOrders, findSetUpFault } from "./money-tasks";
import { REFRESH_MS, type Task } from "./task";
import { todayWords as text } from "./words";

/** Of each kind, so that one kind cannot bury the others. */
const SHOWN = { first: 5, more: 50 };

const READS: [name: string, Right, () => Promise<Task[]>][] = [
  ["set-up", "isAdmin", findSetUpFault],
  ["mail-server", "isAdmin", findMailFault],
  ["orders", "isCashier", findOpenOrders],
  ["differences", "isOperator", findDifferences],
  ["jobs", "isOperator", findFailedJobs],
  ["erasures", "isOperator", findErasures],
  // It is last, so that the button to resend stands below it.
  ["mail", "isCashier", findFailedMail],
];

async function findFailedJobs(): Promise<Task[]> {
  const { jobs } = await api.jobs.listJobs({ pageSize: PAGE });
  // Jobs are listed newest first, and only the last try at the same work counts.
  const tries = groupBy(
    jobs,
    job => `${job.kind} ${job.arguments.performance ?? job.arguments.campaign ?? buyerOf(job)}`,
  );
  return tries
    .filter(([job]) => job.state === Job_State.FAILED)
    .map(([job]) => ({
      key: job.name,
      title: (
        <>
          {text.jobFailed} <JobName job={job} />
        </>
      ),
      path: buyerOf(job) ? customerPath(buyerOf(job)) : "/activity",
    }));
}

async function findErasures(): Promise<Task[]> {
  const { length } = (await api.contacts.listErasureRequests({ pageSize: PAGE })).erasureRequests;
  return length ? [{ key: "erasures", title: text.erasures(length), path: "/customers" }] : [];
}

/** Paused sales, and one task for the drafts of each show. */
function listDateTasks(dates: ShowingDate[]): Task[][] {
  const open = dates.map(date => date.performance).filter(each => caller.isAdmin && !each.cancellation);
  const drafts = open.filter(each => each.draft);
  return [
    open
      .filter(each => each.pause && !each.draft)
      .map(({ name }) => ({ key: name, title: text.paused, path: `/${name}`, date: name })),
    groupBy(drafts, each => each.shows[0] ?? each.displayName).map(([{ name, displayName, shows }, ...others]) => ({
      key: name,
      title: text.draft(displayName),
      path: `/${shows[0] ?? `${name}/manage`}`,
      about: text.draftDates(others.length + 1),
    })),
  ];
}

/** `dates` are those that are not over. */
export function Attention({ dates }: { dates: ShowingDate[] }): JSX.Element {
  const reads = READS.filter(([, right]) => caller[right]);
  const queries = useQueries({
    queries: reads.map(([name, , queryFn]) => ({
      queryKey: ["tasks", name],
      queryFn,
      refetchInterval: REFRESH_MS,
      structuralSharing: false,
    })),
  });
  const [paused, drafts] = listDateTasks(dates);
  const [resent, setResent] = useState("");
  const groups = [paused, drafts, ...queries.map(query => query.data ?? [])];
  const hasFailedMail = !!queries[reads.findIndex(([name]) => name === "mail")]?.data?.length;
  const status = {
    data: queries.every(query => query.data) || undefined,
    error: queries.find(query => query.error)?.error,
  };
  return (
    <Section title={text.attention}>
      <ul class="rows tasks">
        {groups.map((tasks, kind) => (
          <TaskGroup key={kind} tasks={tasks} />
        ))}
      </ul>
      {hasFailedMail && caller.isAdmin && (
        <Action
          label={text.resend}
          confirm={text.askResend}
          run={() => api.mail.resendFailedMail({})}
          onDone={({ messages }) => setResent(text.resent(messages))}
        />
      )}
      {resent && <Status class="result">{resent}</Status>}
      <Loaded query={status}>{() => !groups.flat().length && <p class="empty">{text.noTasks}</p>}</Loaded>
    </Section>
  );
}

function TaskGroup({ tasks }: { tasks: Task[] }): JSX.Element {
  const [shown, setShown] = useState(SHOWN.first);
  return (
    <>
      {tasks.slice(0, shown).map(task => (
        <TaskRow key={task.key} task={task} />
      ))}
      {tasks.length > shown && (
        <li>
          <Button kind="quiet" onPress={() => setShown(shown + SHOWN.more)}>
            {text.andMore(Math.min(SHOWN.more, tasks.length - shown))}
          </Button>
        </li>
      )}
    </>
  );
}

function TaskRow({ task: { title, path, about, date = "", note, action } }: { task: Task }): JSX.Element {
  const name = performanceOf(date);
  const { data } = useQuery({ ...dateQuery(name), enabled: name !== "", staleTime: REFRESH_MS });
  return (
    <li>
      <p>
        {path ? <a href={`#${path}`}>{title}</a> : <b>{title}</b>}{" "}
        <span>{joinFacts([about, data && nameShowing(data)])}</span> <span>{note}</span>
      </p>
      {action}
    </li>
  );
}
