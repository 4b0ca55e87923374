// Waits for the end of a job.

import type { Earlybird } from "./client.js";
import { type Job, Job_State } from "./generated/earlybird/v1/jobs_pb.js";
import { pausesOf } from "./pauses.js";

export interface JobOptions {
  /** Ends the wait with the code `Canceled`. The job continues. */
  signal?: AbortSignal;
  /** Called before each pause, for showing `done` and `total`. */
  onProgress?: (job: Job) => void;
}

/** A job has failed or was cancelled. What it has done stays done. */
export class JobFailed extends Error {
  override readonly name = "JobFailed";
  readonly job: Job;

  constructor(job: Job) {
    super(job.state === Job_State.CANCELLED ? `${job.name} was cancelled` : `${job.name} failed: ${job.error}`);
    this.job = job;
  }
}

/** Most jobs are short, so the pause between two polls starts small, and doubles. */
const PAUSE_MIN_MS = 20;
const PAUSE_MAX_MS = 1_000;

/** Polls until a job has succeeded, and returns it. It takes the `job` of a response, or `{ name }`. */
export async function waitForJob(
  client: Earlybird,
  started: Pick<Job, "name"> | undefined,
  { signal, onProgress }: JobOptions = {},
): Promise<Job> {
  if (!started) throw new TypeError("there is no job to wait for; a call with validateOnly starts none");
  for (let pauseMs = PAUSE_MIN_MS; ; pauseMs = Math.min(2 * pauseMs, PAUSE_MAX_MS)) {
    const job = await client.jobs.getJob({ name: started.name }, { signal });
    if (job.state === Job_State.SUCCEEDED) return job;
    if (job.state === Job_State.FAILED || job.state === Job_State.CANCELLED) throw new JobFailed(job);
    onProgress?.(job);
    // The next call reports an abort.
    await pausesOf(client).wait(pauseMs, signal);
  }
}
