"""The CPU time and the memory of servers, each with its child processes."""

import ctypes
import os
import threading
import time
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

SAMPLE_EVERY_S = 1
PAGE_MB = os.sysconf("SC_PAGE_SIZE") / 1e6


@dataclass
class Usage:
    seconds: float
    cpu_s: dict[str, float]
    # The peak of resident memory that is neither shared nor a file.
    memory_mb: dict[str, float]


def read_processes(roots: dict[int, str]) -> dict[int, tuple[str, float, float]]:
    """The name of the root, the CPU seconds and the megabytes of each process under one of the roots."""
    stats, found = {}, {}
    for folder in Path("/proc").glob("[0-9]*"):
        with suppress(OSError):
            stats[int(folder.name)] = (folder / "stat").read_text().rsplit(")", 1)[1].split()
    for process, fields in stats.items():
        root = process
        while root not in roots and root in stats:
            root = int(stats[root][1])
        if root in roots:
            with suppress(OSError):
                _, resident, shared, *_ = map(int, Path(f"/proc/{process}/statm").read_text().split())
                ticks = int(fields[11]) + int(fields[12])
                found[process] = (roots[root], ticks / os.sysconf("SC_CLK_TCK"), (resident - shared) * PAGE_MB)
    return found


def read_cpu_s(process: int) -> float:
    """The CPU seconds of one process with all its threads. They are finer than the ticks of `read_processes`."""
    clock = ctypes.c_int()
    if error := ctypes.CDLL(None).clock_getcpuclockid(process, ctypes.byref(clock)):
        raise OSError(error, os.strerror(error))
    return time.clock_gettime(clock.value)


class Meter:
    """Measures from its creation until `finish`. A process that ends counts until its last sample."""

    def __init__(self, roots: dict[int, str]) -> None:
        self.roots, self.began = roots, time.monotonic()
        self.cpu_seen = {process: cpu_s for process, (_, cpu_s, _) in read_processes(roots).items()}
        self.usage = Usage(0, dict.fromkeys(roots.values(), 0), dict.fromkeys(roots.values(), 0))
        self.done = threading.Event()
        self.thread = threading.Thread(target=self.keep_sampling, daemon=True)
        self.thread.start()

    def keep_sampling(self) -> None:
        is_done = False
        while not is_done:
            is_done = self.done.wait(SAMPLE_EVERY_S)
            memory_mb = dict.fromkeys(self.roots.values(), 0.0)
            for process, (name, cpu_s, megabytes) in read_processes(self.roots).items():
                self.usage.cpu_s[name] += cpu_s - self.cpu_seen.get(process, 0)
                self.cpu_seen[process] = cpu_s
                memory_mb[name] += megabytes
            self.usage.memory_mb = {name: max(peak, memory_mb[name]) for name, peak in self.usage.memory_mb.items()}

    def finish(self) -> Usage:
        self.usage.seconds = time.monotonic() - self.began
        self.done.set()
        self.thread.join()
        return self.usage
