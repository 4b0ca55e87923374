"""Runs lanes of stages beside each other, and reports the time and the CPU time of each stage."""

import os
import subprocess
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

from suite.stages import Stage

REPEATED_LINES = 60


@dataclass(frozen=True)
class Result:
    has_passed: bool
    start_s: float
    duration_s: float
    # Of the processes whose parents have waited for them.
    cpu_s: float


class Runner:
    """A failed stage stops only the stages that need it, so one run shows all failures."""

    def __init__(self, lanes: list[list[Stage]], checkout: Path, logs: Path) -> None:
        self.lanes, self.checkout, self.logs = lanes, checkout, logs
        self.ended = {stage.name: threading.Event() for lane in lanes for stage in lane}
        self.results: dict[str, Result] = {}
        self.is_interrupted = False
        self.began = time.monotonic()

    def run(self) -> bool:
        """Returns whether every stage passed."""
        self.logs.mkdir(parents=True, exist_ok=True)
        with ThreadPoolExecutor(len(self.lanes)) as threads:
            try:
                list(threads.map(self.run_lane, self.lanes))
            except KeyboardInterrupt:
                # The terminal sends the signal to the running stages too.
                self.is_interrupted = True
        self.print_times()
        self.print_failures()
        return all(map(self.has_passed, self.ended))

    def has_passed(self, name: str) -> bool:
        return name in self.results and self.results[name].has_passed

    def run_lane(self, lane: list[Stage]) -> None:
        try:
            for stage in lane:
                is_ready = all(self.ended[name].wait() and self.has_passed(name) for name in stage.needs)
                if is_ready and not self.is_interrupted:
                    self.results[stage.name] = self.run_stage(stage)
                self.ended[stage.name].set()
        finally:
            # After an exception, the other lanes must not wait for this one.
            for stage in lane:
                self.ended[stage.name].set()

    def run_stage(self, stage: Stage) -> Result:
        log = self.logs / f"{stage.name}.log"
        print(f"== {stage.name} has started; its output is in {log}\n", end="", flush=True)
        command = ["nice", "-n", str(stage.niceness)] if stage.niceness else []
        command += ["make", "--no-print-directory", *(f"--old-file={name}" for name in stage.needs), stage.name]
        began = time.monotonic()
        with log.open("wb") as file:
            process = subprocess.Popen(command, cwd=self.checkout, stdin=subprocess.DEVNULL, stdout=file, stderr=file)
            _, status, usage = os.wait4(process.pid, 0)
            code = process.returncode = os.waitstatus_to_exitcode(status)
        output = self.read_log(stage.name)
        print(f"{output}== {stage.name} has {'FAILED' if code else 'passed'}\n", end="", flush=True)
        return Result(code == 0, began - self.began, time.monotonic() - began, usage.ru_utime + usage.ru_stime)

    def print_times(self) -> None:
        print(f"\n{'stage':<22}{'start':>8}{'time':>8}{'CPU':>8}  result")
        for name, result in sorted(self.results.items(), key=lambda item: item[1].start_s):
            outcome = "passed" if result.has_passed else f"FAILED, see {self.logs / name}.log"
            times = "".join(f"{format_time(each):>8}" for each in (result.start_s, result.duration_s, result.cpu_s))
            print(f"{name:<22}{times}  {outcome}")
        for name in self.ended:
            if name not in self.results:
                print(f"{name:<46}  not run")
        cpu_s = sum(result.cpu_s for result in self.results.values())
        print(f"{'total':<30}{format_time(time.monotonic() - self.began):>8}{format_time(cpu_s):>8}")

    def print_failures(self) -> None:
        """Later stages print thousands of lines, and a CI service may keep only the end of the output."""
        for name, result in self.results.items():
            if not result.has_passed:
                lines = self.read_log(name).splitlines()
                print(f"\n== The last output of {name}", *lines[-REPEATED_LINES:], sep="\n")

    def read_log(self, name: str) -> str:
        return (self.logs / f"{name}.log").read_text(encoding="utf-8", errors="replace")


def format_time(duration_s: float) -> str:
    minutes, seconds = divmod(round(duration_s), 60)
    return f"{minutes}:{seconds:02}"
