// Work that takes long, such as the refunds of a cancelled date, and its progress.

import { skipToken, useQuery } from "@tanstack/preact-query";
import type { JSX } from "preact";
import { type Job, Job_State as State } from "../../../api/earlybird/v1/jobs_pb.js";
import { caller } from "../api/caller";
import { api } from "../api/client";
import { readDate, type ShowingDate, useTimeZones } from "../api/queries";
import { useRead } from "../api/reads";
import { readPerson } from "../customers/customer";
import { explainFailure } from "../customers/erasure";
import { customerPath } from "../customers/matches";
import { isErased } from "../orders/order-state";
import { clock, count, shorten } from "../text/format";
import { Action } from "../ui/action";
import { nameShowing } from "../ui/date-page";
import { words } from "./job-words";

const REFUNDS = "performance-cancellation";
const ERASURE = "buyer-erasure";

/** Whose erasure it is. Empty for other jobs, and once the buyer is erased. */
export const buyerOf = ({ arguments: { buyer = "" } }: Job): string => (isErased(buyer) ? "" : buyer);

export const isOver = (job: Job): boolean => job.state > State.RUNNING;

/** Whether a job refunds the orders of `performance`, a name. */
export const refunds = (job: Job, performance: string): boolean =>
  job.kind === REFUNDS && job.arguments.performance === shorten(performance);

/** A job holds only the id of its date. `JobName` reads the date itself. */
export function nameJob(job: Job, date?: ShowingDate): string {
  if (date && job.kind === REFUNDS) return words.refundsOf(nameShowing(date));
  return job.kind === "birthday" ? words.birthdayOf(job.arguments.date) : (words.kinds[job.kind] ?? job.kind);
}

/** Names a job with its show and date, its promotion or its customer. */
export function JobName({ job }: { job: Job }): JSX.Element {
  const { performance, campaign } = job.arguments;
  const buyer = buyerOf(job);
  const readName = async (): Promise<string> => {
    if (buyer) return words.erasureOf((await readPerson(buyer)).title);
    if (performance) return nameJob(job, await readDate(`performances/${performance}`));
    return words.couponsOf((await api.coupons.getCampaign({ name: `campaigns/${campaign}` })).displayName);
  };
  const { data } = useQuery({
    queryKey: ["job-name", job.name, buyer],
    queryFn: buyer || performance || job.kind === "issue-coupons" ? readName : skipToken,
    staleTime: 60_000,
  });
  return <>{data ?? nameJob(job)}</>;
}

function describeState(job: Job): string {
  const { done, total } = job;
  const progress = total === undefined ? words.soFar(count(done)) : words.countOf(count(done), count(total));
  const state = words.states[State[job.state]];
  if (!isOver(job)) return job.cancelling ? words.stopping : job.state === State.RUNNING ? progress : state;
  if (total && done < total) return words.stateAfter(state, progress);
  return done ? `${state}, ${words.soFar(count(done))}` : state;
}

/** The refund job writes its errors for API users. */
function explainError({ kind, error }: Job): string {
  if (kind !== REFUNDS) return error;
  if (error.includes("are not definite yet")) return words.refundsWait;
  const [refused, waiting] = [/the provider refused: (\d+)/, /wait for accounts: (\d+)/].map(pattern =>
    Number(pattern.exec(error)?.[1] ?? 0),
  );
  const causes = [refused && words.refundsRefused(refused), waiting && words.refundsNeedAccount(waiting)].filter(
    Boolean,
  );
  return causes.length ? [...causes, words.settleFirst].join(" ") : error;
}

function ErasureError({ error }: { error: string }): JSX.Element {
  const query = useRead(explainFailure, error, { staleTime: 60_000 });
  return <>{query.data ?? (query.isError && error)}</>;
}

function JobRow({ job, isLastTry }: { job: Job; isLastTry: boolean }): JSX.Element {
  const { name, kind, state, done, total } = job;
  const [timeZone = ""] = useTimeZones();
  return (
    <li>
      <p>
        <b>
          {buyerOf(job) ? (
            <a href={`#${customerPath(buyerOf(job))}`}>
              <JobName job={job} />
            </a>
          ) : (
            <JobName job={job} />
          )}
        </b>{" "}
        <span>{clock(job.createTime, timeZone)}</span>
      </p>
      <div class="acts">
        <b>{describeState(job)}</b>
        {caller.isOperator && !isOver(job) && !job.cancelling && (
          <Action
            label={words.stop}
            kind="danger"
            confirm={kind === REFUNDS ? words.askStopRefunds : words.askStop}
            confirmLabel={words.stopNow}
            run={() => api.jobs.cancelJob({ name })}
          />
        )}
        {caller.isOperator && isLastTry && (state === State.FAILED || state === State.CANCELLED) && (
          <Action
            label={words.retry}
            run={requestId =>
              api.jobs.startJob({ kind, arguments: { performance: job.arguments.performance }, requestId })
            }
          />
        )}
      </div>
      {!isOver(job) && !!total && <progress max={Number(total)} value={Number(done)} aria-label={nameJob(job)} />}
      {job.error && (
        <p class={state === State.FAILED ? "wide danger" : "wide"}>
          {kind === ERASURE && state === State.FAILED ? <ErasureError error={job.error} /> : explainError(job)}
        </p>
      )}
    </li>
  );
}

/** `jobs` are newest first, and the page polls them. Only the last try of a date's refunds can be repeated. */
export const JobList = ({ jobs }: { jobs: Job[] }): JSX.Element => (
  <ul class="rows jobs">
    {jobs.map(job => (
      <JobRow
        key={job.name}
        job={job}
        isLastTry={jobs.find(each => refunds(each, job.arguments.performance ?? "")) === job}
      />
    ))}
  </ul>
);
