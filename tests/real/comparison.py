# SPDX-License-Identifier: MPL-2.0
"""Scenarios and their checks."""
import dataclasses
import re
from collections.abc import Callable
from typing import Any

import programs
from agent import Agent


@dataclasses.dataclass
class Results:
    passed: int = 0
    failures: list[str] = dataclasses.field(default_factory=list)

    def check(self, holds: bool, failure: str) -> None:
        self.passed += holds
        self.failures += [] if holds else [failure]

    def equal(self, what: str, seen: Any, wanted: Any) -> None:
        self.check(seen == wanted, f'{what} is {seen!r}, not {wanted!r}')

    def compare(self, observe: Callable[[Agent], dict[str, Any]], deliberate: dict[str, str] | None = None,
                **settings: str) -> None:
        """Observes HashiCorp Nomad and then this program, and checks that they agree.

        `deliberate` has patterns of the observations that must differ, each with its topic in docs/differences.md."""
        with Agent(True, **settings) as agent:
            theirs = observe(agent)
        with Agent(False, **settings) as agent:
            ours = observe(agent)
        documented = (programs.ROOT / 'docs/differences.md').read_text()
        differing = {key for key in theirs.keys() | ours.keys() if theirs.get(key) != ours.get(key)}
        for pattern, topic in (deliberate or {}).items():
            meant = {key for key in differing if re.fullmatch(pattern, key)}
            self.check(bool(meant), f'{pattern} is listed as a difference, but is none')
            self.check(f'| {topic} |' in documented, f'docs/differences.md has no row "{topic}"')
            differing -= meant
        for key in sorted(theirs.keys() | ours.keys()):
            self.check(key not in differing, f'{key} is {ours.get(key)!r}; in Nomad {theirs.get(key)!r}')
            # Two programs that both fail to run a job agree too.
            self.check(not str(theirs.get(key)).startswith('failed'), f'{key} {theirs.get(key)} in Nomad')


@dataclasses.dataclass
class Scenario:
    name: str
    needs: list[str]  # programs
    run: Callable[[Results], None]
