"""Waits for the end of a job."""

import asyncio
import time
from collections.abc import Callable

from earlybird._async.client import AsyncClient
from earlybird._sync.client import Client
from earlybird.generated.messages import Job

Progress = Callable[[Job], object]

# Most jobs are short, so the pause between two polls starts small, and doubles.
PAUSE_SECONDS_MIN = 0.02
PAUSE_SECONDS_MAX = 1.0


class JobFailed(Exception):
    """A job has failed or was cancelled. What it has done stays done."""

    def __init__(self, job: Job) -> None:
        super().__init__(job)
        self.job = job

    def __str__(self) -> str:
        job = self.job
        return f"{job.name} was cancelled" if job.state == Job.CANCELLED else f"{job.name} failed: {job.error}"


def wait_for_job(client: Client, *, name: str, on_progress: Progress | None = None) -> Job:
    """Polls until a job has succeeded, and returns it. Raises `JobFailed` if it ends otherwise.

    Args:
        client: The client that makes the calls.
        name: `jobs/{job}`.
        on_progress: Called before each pause. Its exception ends the wait, and the job continues.
    """
    pause = PAUSE_SECONDS_MIN
    while not has_succeeded(job := client.jobs.get_job(name=name), on_progress):
        time.sleep(pause)
        pause = min(2 * pause, PAUSE_SECONDS_MAX)
    return job


async def wait_for_job_async(client: AsyncClient, *, name: str, on_progress: Progress | None = None) -> Job:
    """`wait_for_job` for asyncio. If the task is cancelled, the job continues."""
    pause = PAUSE_SECONDS_MIN
    while not has_succeeded(job := await client.jobs.get_job(name=name), on_progress):
        await asyncio.sleep(pause)
        pause = min(2 * pause, PAUSE_SECONDS_MAX)
    return job


def has_succeeded(job: Job, on_progress: Progress | None) -> bool:
    if job.state in (Job.FAILED, Job.CANCELLED):
        raise JobFailed(job)
    if job.state != Job.SUCCEEDED and on_progress:
        on_progress(job)
    return job.state == Job.SUCCEEDED
