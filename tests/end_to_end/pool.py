# SPDX-License-Identifier: MPL-2.0
"""Runs tests side by side, as many as fit by their measured costs."""
import concurrent.futures
import contextlib
import dataclasses
import os
import pathlib
import tempfile
import time
from collections.abc import Callable, Iterator

from board import VARIABLE, Board, Claim

# The tests mostly wait, so many fit. Their costs are means, and may be from a faster machine: so a test beyond the first
# for each processor also starts only while the processors have room.
JOBS_PER_PROCESSOR_MAX = 8
PROCESSOR_SHARE = 0.8
BUSY_SHARE_MAX = 0.75
SAMPLE_SECONDS = 0.25
MEMORY_SHARE = 0.8  # the rest is for the system, and for the work beside the tests


@dataclasses.dataclass
class Outcome:
    output: str
    passed: int
    failed: int


@dataclasses.dataclass
class Test:
    name: str
    run: Callable[[], Outcome]
    claim: Claim = Claim()


@dataclasses.dataclass
class Limits:
    least: int
    most: int
    memory: int  # bytes for all running tests
    processors: float = float('inf')  # for them too, beyond the least number


def limits(jobs: int | None) -> Limits:
    """For this machine. With `jobs`, so many run at a time whatever the load is."""
    processors = len(os.sched_getaffinity(0))
    memory = os.sysconf('SC_PAGE_SIZE') * os.sysconf('SC_PHYS_PAGES')
    return Limits(jobs or processors, jobs or JOBS_PER_PROCESSOR_MAX * processors, int(memory * MEMORY_SHARE), processors * PROCESSOR_SHARE)


def processor_ticks() -> tuple[int, int]:
    """The busy ticks and all ticks. Work at low priority gives way to tests, so its time is not busy."""
    user, nice, system, idle, iowait, irq, softirq, steal = map(int, pathlib.Path('/proc/stat').read_text().split()[1:9])
    busy = user + system + irq + softirq + steal
    return busy, busy + nice + idle + iowait


class Load:
    def __init__(self) -> None:
        self.sampled_at, self.ticks = time.monotonic(), processor_ticks()

    def has_room(self) -> bool:
        """True at most once for each sample, so that the next answer includes the test that was started."""
        if time.monotonic() - self.sampled_at < SAMPLE_SECONDS:
            return False
        before, self.sampled_at, self.ticks = self.ticks, time.monotonic(), processor_ticks()
        busy, total = self.ticks[0] - before[0], self.ticks[1] - before[1]
        return busy <= BUSY_SHARE_MAX * total


def timed(test: Test) -> tuple[Test, Outcome, float]:
    began = time.monotonic()
    try:
        outcome = test.run()
    except OSError as error:
        outcome = Outcome(f'failed: {test.name}: {error}\n', 0, 1)
    return test, outcome, time.monotonic() - began


@contextlib.contextmanager
def shared_board() -> Iterator[Board]:
    """The tests do not inherit the variable: one that has a queue of its own would wait for itself."""
    with tempfile.TemporaryDirectory() as own:
        yield Board(pathlib.Path(os.environ.pop(VARIABLE, '') or own))


def fits(claim: Claim, others: list[Claim], allowed: Limits) -> bool:
    if not others:
        return True
    if claim.alone or any(one.alone for one in others) or len(others) >= allowed.most:
        return False
    if len(others) >= allowed.least and claim.processors + sum(one.processors for one in others) > allowed.processors:
        return False
    return claim.memory + sum(one.memory for one in others) <= allowed.memory


def run(tests: list[Test], allowed: Limits, has_room: Callable[[], bool], board: Board) -> Iterator[tuple[Test, Outcome, float]]:
    """Starts the first test that fits, again and again. Yields each when it has ended, with its seconds."""
    waiting = sorted(tests, key=lambda test: test.claim.alone)
    running: dict[concurrent.futures.Future[tuple[Test, Outcome, float]], pathlib.Path] = {}

    def start_next() -> bool:
        """Keeps the turn while its tests only lack room. Otherwise the small tests of others would keep a large one out."""
        if not board.take_turn():
            return False
        others = board.claims()
        taken = {one.resource for one in others} - {''}
        ready = [test for test in waiting if test.claim.resource not in taken]
        may_add = len(others) < allowed.least or has_room()
        test = next((test for test in ready if may_add and fits(test.claim, others, allowed)), None)
        if test:
            waiting.remove(test)
            claim = board.add(test.claim)
            running[threads.submit(timed, test)] = claim
        if test or not ready:
            board.end_turn()
        return test is not None and len(others) + 1 < allowed.least

    with concurrent.futures.ThreadPoolExecutor(allowed.most) as threads:
        while waiting or running:
            while waiting and start_next():
                pass
            if not running:
                time.sleep(SAMPLE_SECONDS)
            for ended in concurrent.futures.wait(running, SAMPLE_SECONDS, concurrent.futures.FIRST_COMPLETED).done:
                running.pop(ended).unlink()
                yield ended.result()
