# SPDX-License-Identifier: MPL-2.0
"""Turns the cases of a Catch2 program, the scenarios, and whole test programs into tests of the queue."""
import dataclasses
import functools
import importlib
import os
import pathlib
import re
import subprocess
import sys
import tempfile
from collections.abc import Callable

from pool import Outcome

SCENARIOS = pathlib.Path(__file__).resolve().parents[1] / 'scenarios'
SUMMARY = re.compile(r'^(\d+) passed, (\d+) failed$\n?', re.M)
Call = Callable[..., int]  # as subprocess.call()


@dataclasses.dataclass
class Source:
    name: str
    run: Callable[[Call], Outcome]
    resource: str = ''  # these two as in board.Claim
    alone: bool = False


def run_counted(name: str, command: list[str], call: Call) -> Outcome:
    """Runs a command that ends with "N passed, N failed". It fails if it has neither counted nor skipped a test."""
    # Not a pipe, which a process that outlives the test would keep open.
    with tempfile.TemporaryFile('w+', errors='replace') as file:
        code = call(command, stdin=subprocess.DEVNULL, stdout=file, stderr=file)
        file.seek(0)
        text = file.read()
    counts = SUMMARY.findall(text)
    passed, failed = map(int, counts[-1]) if counts else (0, 0)
    text = SUMMARY.sub('', text)
    text += '\n' if text and not text.endswith('\n') else ''
    has_run = counts and (passed or re.search('^skipped: ', text, re.M))
    if not failed and (code != 0 or not has_run):
        return Outcome(f'{text}failed: {name}: it ended with status {code} after {passed} tests\n', passed, 1)
    return Outcome(text, passed, failed)


def run_case(program: str, case: str, call: Call) -> Outcome:
    with tempfile.NamedTemporaryFile('w') as names:
        # Commas, brackets, quotes and tildes in a name would be read as patterns.
        print(re.sub(r'[][,"~\\]', r'\\\g<0>', case), file=names, flush=True)
        outcome = run_counted(case, [program, '--input-file', names.name], call)
    if not outcome.failed:
        outcome.output = re.sub(r'(?m)^(Filters: .*|={20,}|All tests passed .*|)\n', '', outcome.output)
    return outcome


def cases(program: str, pattern: str) -> list[Source]:
    listing = ['--list-tests', '--verbosity', 'quiet'] if os.path.exists('/usr/lib/libCatch2.a') else ['--list-test-names-only']
    # The status is no sign of a failure: Catch2 v2 exits with the number of cases.
    listed = subprocess.run([program, *listing, *([pattern] if pattern else [])], stdout=subprocess.PIPE, text=True).stdout
    names = [line for line in SUMMARY.sub('', listed).splitlines() if line]
    if not names or not SUMMARY.search(listed):
        return [Source(f'program {program}', lambda _: Outcome(f'failed: {program} lists no test cases\n', 0, 1))]
    return [Source(f'case {name}', functools.partial(run_case, program, name)) for name in names]


def scenarios(names: list[str]) -> list[Source]:
    """A name that ends with a slash is a folder. Without names, all. Installs their programs."""
    sys.path.insert(0, str(SCENARIOS))
    runner, listing = importlib.import_module('harness.runner'), importlib.import_module('run')
    by_name = {one.name: one for one in listing.scenarios_in('features/', 'kernel/')}
    chosen = []
    for name in names or ['features/', 'kernel/']:
        if not name.endswith('/') and name not in by_name:
            sys.exit(f'no scenario is called {name}')
        chosen += [one.name for one in listing.scenarios_in(name)] if name.endswith('/') else [name]

    def run(name: str, skip_reason: str, call: Call) -> Outcome:
        if skip_reason:
            return Outcome(f'skipped: {name}: {skip_reason}\n', 0, 0)
        passed, output = runner.run_apart(by_name[name], str(SCENARIOS / 'run.py'), call)
        return Outcome(output, int(passed), int(not passed))
    return [Source(f'scenario {name}', functools.partial(run, name, runner.skip_reason(by_name[name])), alone=by_name[name].alone)
            for name in chosen]


def programs(paths: list[str]) -> list[Source]:
    """Those of one folder take turns, because they choose their ports from one range."""
    return [Source(f'program {path}', functools.partial(run_counted, path, [path]), os.path.dirname(path)) for path in paths]
