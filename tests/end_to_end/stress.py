# SPDX-License-Identifier: MPL-2.0
"""Pauses the agents of a test now and then, as a busy machine does. A test that acts too early then fails."""
import contextlib
import ctypes
import os
import pathlib
import random
import threading
from collections.abc import Iterator

import groups

MEAN_SECONDS_APART = 1.5
# Well below the timeout of an election, and the time in which a heartbeat is missed.
PAUSE_SECONDS = (0.02, 0.4)
PTRACE_DETACH, PTRACE_SEIZE, PTRACE_INTERRUPT = 17, 0x4206, 0x4207
WAIT_ALL = 0x40000000


def agents_below(pid: int) -> list[int]:
    found = []
    with contextlib.suppress(OSError):
        words = pathlib.Path(f'/proc/{pid}/cmdline').read_bytes().split(b'\0')
        if words[1:2] == [b'agent'] and b'nomad' in os.path.basename(words[0]):
            found.append(pid)
        for children in pathlib.Path(f'/proc/{pid}/task').glob('*/children'):
            for child in children.read_text().split():
                found += agents_below(int(child))
    return found


@contextlib.contextmanager
def paused(pid: int) -> Iterator[None]:
    """Stops the agent's event loop. SIGCONT would also end a pause that the test has made itself."""
    def ptrace(request: int, data: int = 0) -> bool:
        return bool(ctypes.CDLL(None).ptrace(request, pid, None, ctypes.c_void_p(data)) == 0)
    if not ptrace(PTRACE_SEIZE):  # it has ended
        yield
        return
    ptrace(PTRACE_INTERRUPT)
    status = os.waitpid(pid, WAIT_ALL)[1]
    is_signal = os.WIFSTOPPED(status) and status >> 16 == 0
    try:
        yield
    finally:
        if os.WIFSTOPPED(status) and not ptrace(PTRACE_DETACH, os.WSTOPSIG(status) if is_signal else 0):
            os.waitpid(pid, WAIT_ALL)  # it was killed meanwhile, and only this lets its parent know


class Pausing(groups.Launcher):
    def __init__(self, parents: dict[str, pathlib.Path], seed: int) -> None:
        super().__init__(parents)
        self.draw = random.Random(seed)

    @contextlib.contextmanager
    def beside(self, pid: int) -> Iterator[None]:
        ended = threading.Event()

        def pause_agents() -> None:
            while not ended.wait(self.draw.expovariate(1 / MEAN_SECONDS_APART)):
                which, seconds = self.draw.random(), self.draw.uniform(*PAUSE_SECONDS)
                if agents := agents_below(pid):
                    with paused(agents[int(which * len(agents))]):
                        ended.wait(seconds)
        pauser = threading.Thread(target=pause_agents)
        pauser.start()
        try:
            yield
        finally:
            ended.set()
            pauser.join()
