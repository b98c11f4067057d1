# SPDX-License-Identifier: MPL-2.0
"""Gives the same work to HashiCorp Nomad and to this program."""
import re
from collections.abc import Callable
from typing import Any

from harness import programs
from harness.agent import Agent
from harness.scenario import Results


def compare(results: Results, observe: Callable[[Agent], dict[str, Any]], deliberate: dict[str, str] | None = None,
            **settings: str) -> None:
    """Observes HashiCorp Nomad and then this program, and checks that they agree.

    `deliberate` has patterns of the observations that must differ, each with its topic in docs/reference/differences-from-nomad.md."""
    with Agent(True, **settings) as agent:
        theirs = observe(agent)
    with Agent(False, **settings) as agent:
        ours = observe(agent)
    documented = (programs.ROOT / 'docs/reference/differences-from-nomad.md').read_text()
    differing = {key for key in theirs.keys() | ours.keys() if theirs.get(key) != ours.get(key)}
    for pattern, topic in (deliberate or {}).items():
        meant = {key for key in differing if re.fullmatch(pattern, key)}
        results.check(bool(meant), f'{pattern} is listed as a difference, but is none')
        results.check(f'| {topic} |' in documented, f'docs/reference/differences-from-nomad.md has no row "{topic}"')
        differing -= meant
    for key in sorted(theirs.keys() | ours.keys()):
        results.check(key not in differing, f'{key} is {ours.get(key)!r}; in Nomad {theirs.get(key)!r}')
        # Two programs that both fail to run a job agree too.
        results.check(not str(theirs.get(key)).startswith('failed'), f'{key} {theirs.get(key)} in Nomad')
