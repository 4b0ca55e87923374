// Has the node carry out a reviewed plan, and follows its job. The job also goes on if the tab closes.

import { type Job, Job_State as State } from "../../../api/earlybird/v1/jobs_pb.js";
import { explain, sleep } from "../../element/api";
import { api } from "../api/client";
import { Refusal, toSentence } from "../api/problem";
import { refreshReads } from "../api/queries";
import { LONG_CALL, type Plan } from "./plan";
import { words } from "./words";

const PAUSE_MS_MIN = 40;
const PAUSE_MS_MAX = 1_000;
/** About two minutes. */
const WAITS_MAX = 120;

const pause = (attempt: number): Promise<unknown> => sleep(Math.min(PAUSE_MS_MAX, PAUSE_MS_MIN * 1.5 ** attempt));

/** A job that has ended before its last step. Its earlier steps stay done. */
export class JobFailure extends Refusal {}

/** An organiser has one open job, so the call waits for another person's. It is safe to repeat. */
export async function startJob({ request }: Plan, onWait: () => void): Promise<Job> {
  for (let attempt = 0; attempt < WAITS_MAX; attempt++) {
    try {
      return (await api.productions.applyShow(request, LONG_CALL)).job as Job;
    } catch (error) {
      if (explain(error).reason !== "OVERLOADED") throw error;
      onWait();
      await Promise.all([pause(attempt), sleep(explain(error).retryMs)]);
    }
  }
  throw new Refusal(words.stillBusy);
}

export async function followJob(first: Job, onProgress: (job: Job) => void): Promise<void> {
  let job = first;
  for (let attempt = 0; job.state <= State.RUNNING; attempt++) {
    onProgress(job);
    await pause(attempt);
    job = await api.jobs.getJob({ name: job.name });
  }
  if (job.state === State.SUCCEEDED) return;
  void refreshReads();
  throw new JobFailure(words.jobEnded(toSentence(job.error)));
}
