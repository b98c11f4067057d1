# SPDX-License-Identifier: MPL-2.0
"""Runs a test in a control group of its own, which it sees as the root.

Agents put their tasks into the group `nomad`. If all tests shared that, their containers would starve together under load.
The group also tells what the test has used, tasks and engines included. It needs root and control groups v1; otherwise a
test runs without, and is not measured."""
import contextlib
import dataclasses
import itertools
import os
import pathlib
import shlex
import signal
import subprocess
import time
from typing import Any

ROOT = pathlib.Path('/sys/fs/cgroup')
CONTROLLERS = ('cpu', 'cpuacct', 'memory')
CLEANING_SECONDS_MAX = 10
numbers = itertools.count(1)


@dataclasses.dataclass
class Use:
    processor_seconds: float
    memory: int  # bytes at its peak


def own_folders() -> dict[str, pathlib.Path]:
    """By the controllers of their hierarchies, such as "cpu,cpuacct". Empty if no groups can be made."""
    rows = [line.split(':', 2)[1:] for line in pathlib.Path('/proc/self/cgroup').read_text().splitlines()]
    found = {names: ROOT / names / path.lstrip('/') for names, path in rows if set(names.split(',')) & set(CONTROLLERS)}
    is_usable = set(','.join(found).split(',')) >= set(CONTROLLERS) and all(os.access(path, os.W_OK) for path in found.values())
    return found if is_usable and subprocess.call(['unshare', '--cgroup', '--mount', 'true'], stderr=subprocess.DEVNULL) == 0 else {}


class Group:
    def __init__(self, parents: dict[str, pathlib.Path]) -> None:
        name = f'nomad-test-{os.getpid()}-{next(numbers)}'
        self.folders = {names: parent / name for names, parent in parents.items()}
        for folder in self.folders.values():
            folder.mkdir()

    def command(self, words: list[str]) -> list[str]:
        if not self.folders:
            return words
        enter = [f'echo $$ >{shlex.quote(str(folder))}/cgroup.procs' for folder in self.folders.values()]
        mounts = [f'umount {ROOT / names}; mount -t cgroup -o {names} cgroup {ROOT / names}' for names in self.folders]
        return ['sh', '-ec', '; '.join([*enter, 'exec "$@"']), 'sh', 'unshare', '--cgroup', '--mount',
                'sh', '-ec', '; '.join([*mounts, 'exec "$@"']), 'sh', *words]

    def read(self, file: str) -> int:
        folder = next(folder for names, folder in self.folders.items() if file.split('.')[0] in names.split(','))
        return int((folder / file).read_text())

    def use(self) -> Use | None:
        return Use(self.read('cpuacct.usage') / 1e9, self.read('memory.max_usage_in_bytes')) if self.folders else None

    def remove(self) -> None:
        """Also ends what the test has left running."""
        deadline = time.monotonic() + CLEANING_SECONDS_MAX
        for top in self.folders.values():
            while top.exists() and time.monotonic() < deadline:
                for folder, _, _ in os.walk(top, topdown=False):
                    with contextlib.suppress(OSError):
                        for pid in pathlib.Path(folder, 'cgroup.procs').read_text().split():
                            os.kill(int(pid), signal.SIGKILL)
                        os.rmdir(folder)
                if top.exists():
                    time.sleep(0.05)


class Launcher:
    """Starts the one command of a test."""

    def __init__(self, parents: dict[str, pathlib.Path]) -> None:
        self.parents = parents
        self.use: Use | None = None

    def beside(self, pid: int) -> contextlib.AbstractContextManager[None]:
        return contextlib.nullcontext()

    def call(self, words: list[str], timeout: float | None = None, **options: Any) -> int:
        """As subprocess.call()."""
        group = Group(self.parents)
        try:
            with subprocess.Popen(group.command(words), **options) as process, self.beside(process.pid):
                try:
                    return process.wait(timeout)
                finally:
                    process.kill()
        finally:
            self.use = group.use()
            group.remove()
