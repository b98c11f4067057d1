#!/usr/bin/env python3
# SPDX-License-Identifier: MPL-2.0
"""The agent has no timers of its own and the CLI does not sleep: step functions in core decide when to act."""

import pathlib
import re
import sys
from collections.abc import Iterator

import design
import steps

# The shared ways to wait. A command may call poll_progress(); each call of pause_for() counts as a sleep.
SHARED = ('cli/common/progress.h', 'cli/common/pause.h')
TIMER = re.compile(r'\bTimer\b(?!\s*(?:[&*]|::))(?:[>\s]*(\w+(?:\s*,\s*\w+(?=\s*[,;]))*))?')
SLEEP = re.compile(
    r'(?<![\w.>])(pause_for|sleep_for|sleep_until|[ua]?sleep|(?:clock_)?nanosleep|uv_sleep|alarm|setitimer'
    r'|timer(?:fd)?_create)\s*\('
    r'|\b(p?poll|p?select)\(\s*(?:nullptr|NULL|0|\{\})\s*,'
)
NOW = re.compile(r'[\w.>()-]*\bnow(?:\(\))?')


def files_of_class(source: design.Source) -> list[design.Source]:
    """The file, and for a header the sources that include it and begin with its name."""
    path = pathlib.Path(source.path)
    siblings = sorted(path.parent.glob(f'{path.stem}*.cpp')) if path.suffix == '.h' else []
    return [source, *(design.read(str(one)) for one in siblings if source.path in steps.includes(str(one)))]


def is_deadline(expression: str, before: str, members: str) -> bool:
    """Whether the expression, or the variable that it names, is just the deadline of a step function in core."""
    if variable := re.fullmatch(r'\*?(\w+)(?:\.value\(\))?', expression):
        values = re.findall(rf'\b{variable[1]} [-+]?= ([^;{{]*?)(?:;|\)\s+[\w{{])', before)
        expression = values[-1] if values else ''
    call = re.fullmatch(rf'\*?(\w+)(?:\.|->){steps.DEADLINE}\([^()]*\)', expression)
    kinds = '|'.join(machine.name for machine in steps.machines())
    return call is not None and re.search(rf'\b(?:{kinds})[>&*]* {call[1]}\b', members) is not None


def only_wakes(name: str, source: design.Source) -> bool:
    """Whether the timer is armed only at a step function's deadline (or at once), and then makes one call."""
    files = files_of_class(source)
    members = ''.join(file.code for file in files)
    deadlines = 0
    for file in files:
        for use in re.finditer(rf'\b{name}(?:(\.|->)(arm|emplace))?\s*[({{]', file.code):
            argument = file.code[use.end() : file.closing(use.end() - 1)].strip()
            if use[2] != 'arm':
                if not re.search(r'\]\s*\{[^;]*\);\s*\}$', argument) or re.search(r'\b(if|for|while)\b|\?', argument):
                    return False
            elif is_deadline(argument, file.code[: use.end()], members):
                deadlines += 1
            elif not NOW.fullmatch(argument):
                return False
    return deadlines > 0


def waits(folder: str) -> Iterator[design.Finding]:
    for source in design.sources(folder):
        if source.path in SHARED:
            continue
        for timer in TIMER.finditer(source.code):
            for name in re.findall(r'\w+', timer[1] or 'Timer'):
                if not only_wakes(name, source):
                    problem = f'the timer {name} does more than wake a step function'
                    yield design.Finding(source.path, source.line(timer.start()), name, problem)
        for sleep in SLEEP.finditer(source.code):
            name = sleep[1] or sleep[2]
            yield design.Finding(source.path, source.line(sleep.start()), name, f'{name}() waits for a time')


def main() -> int:
    agent = 'Move the decision into a step function in core, and arm one timer at its next_deadline().'
    cli = 'Let the servers run the procedure, and show its progress with a blocking query or cli/common/progress.h.'
    return design.report(
        design.unlisted('agent_timers.txt', waits('agent'), agent)
        + design.unlisted('cli_sleeps.txt', waits('cli'), cli)
    )


if __name__ == '__main__':
    sys.exit(main())
