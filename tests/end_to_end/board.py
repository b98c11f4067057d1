# SPDX-License-Identifier: MPL-2.0
"""The tests that run now. All processes that are given the same folder in $TEST_QUEUE share one budget, as one queue."""
import dataclasses
import fcntl
import itertools
import json
import os
import pathlib

VARIABLE = 'TEST_QUEUE'
GIB = 1 << 30
numbers = itertools.count(1)


@dataclasses.dataclass(frozen=True)
class Claim:
    resource: str = ''  # tests that name the same one take turns
    memory: int = GIB  # bytes at its peak
    processors: float = 0  # its mean use
    alone: bool = False  # runs at the end, with no other beside it


class Board:
    """One file for each claim. Only the process that has the turn may add one."""

    def __init__(self, folder: pathlib.Path) -> None:
        self.folder = folder
        self.turn = os.open(folder / 'turn', os.O_CREAT | os.O_RDWR)

    def take_turn(self) -> bool:
        try:
            fcntl.flock(self.turn, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            return False
        return True

    def end_turn(self) -> None:
        fcntl.flock(self.turn, fcntl.LOCK_UN)

    def add(self, claim: Claim) -> pathlib.Path:
        """The claim lasts until that file is removed, or this process has ended."""
        path = self.folder / f'{os.getpid()}.{next(numbers)}.claim'
        path.write_text(json.dumps(dataclasses.asdict(claim)))
        return path

    def claims(self) -> list[Claim]:
        found = []
        for path in self.folder.glob('*.claim'):
            try:
                os.kill(int(path.name.split('.')[0]), 0)
                found.append(Claim(**json.loads(path.read_text())))
            except (FileNotFoundError, ProcessLookupError):
                continue
        return found
