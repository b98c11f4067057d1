# SPDX-License-Identifier: MPL-2.0
"""Scenarios and their checks."""
import dataclasses
from collections.abc import Callable
from typing import Any


@dataclasses.dataclass
class Results:
    passed: int = 0
    failures: list[str] = dataclasses.field(default_factory=list)

    def check(self, holds: bool, failure: str) -> None:
        self.passed += holds
        self.failures += [] if holds else [failure]

    def equal(self, what: str, seen: Any, wanted: Any) -> None:
        self.check(seen == wanted, f'{what} is {seen!r}, not {wanted!r}')


@dataclasses.dataclass
class Scenario:
    name: str
    needs: list[str]  # programs
    run: Callable[[Results], None]
    prepare: Callable[[], str] = str  # runs before the scenario loses the network, and returns why it cannot run
    seconds_max: int = 900
    aborts_in: str = ''  # the function in which it makes an agent abort
    alone: bool = False  # it allows each request only a second or two, so the queue runs nothing beside it
    module: str = ''  # that lists it; set by run.py
