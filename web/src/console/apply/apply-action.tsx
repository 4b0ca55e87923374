// The `Action` of every form that changes a show: the node's plan, its review, and then its job.

import type { ComponentChildren, JSX } from "preact";
import { useState } from "preact/hooks";
import type { Job } from "../../../api/earlybird/v1/jobs_pb.js";
import { toSentence } from "../api/problem";
import { Action, type ActionProps } from "../ui/action";
import { Status } from "../ui/notices";
import { followJob, startJob } from "./job";
import type { Plan } from "./plan";
import { Review } from "./review";
import { words } from "./words";

interface Props<Planned> extends Omit<ActionProps<Planned, Planned>, "review" | "confirm" | "run"> {
  /** Reads the form, and calls `makePlan`. */
  plan: () => Promise<Planned>;
  /** Replaces the usual `Review`. Null skips it. */
  confirm?: (plan: Planned) => ComponentChildren;
  /** For a form that does more. `apply` carries out the plan, and calls `onStart` when the node has taken it over. */
  run?: (plan: Planned, apply: (onStart?: () => void) => Promise<void>) => Promise<void>;
}

function Progress({ job }: { job: Job | "waiting" }): JSX.Element {
  if (job === "waiting") return <Status class="hint">{words.waiting}</Status>;
  return (
    <>
      <progress aria-label={words.progress} max={Number(job.total) || 1} value={Number(job.done)} />
      {job.error && <Status class="hint">{words.retrying(toSentence(job.error))}</Status>}
    </>
  );
}

export function ApplyAction<Planned extends Plan>({ plan, confirm, run, ...props }: Props<Planned>): JSX.Element {
  const [job, setJob] = useState<Job | "waiting" | null>(null);

  async function carryOut(_requestId: string, planned: Planned): Promise<Planned> {
    async function apply(onStart?: () => void): Promise<void> {
      if (!planned.changes.length) return;
      const first = await startJob(planned, () => setJob("waiting"));
      onStart?.();
      await followJob(first, setJob);
    }
    await (run ? run(planned, apply) : apply()).finally(() => setJob(null));
    return planned;
  }

  return (
    <Action
      confirmLabel={words.confirm}
      {...props}
      review={plan}
      confirm={confirm ?? (planned => <Review plan={planned} />)}
      run={carryOut}
      progress={job && <Progress job={job} />}
    />
  );
}
