#!/usr/bin/env -S python3 -B
# SPDX-License-Identifier: MPL-2.0
"""Every check of the project, in steps of at most 30 minutes, or 90 for a whole suite.

Each step records the commit at which it last passed, so a run that was interrupted goes on with the steps that are
still due. Ends with a table of all steps and "N passed, N failed"."""
import argparse
import dataclasses
import datetime
import os
import pathlib
import signal
import subprocess
import sys
import time

ROOT = pathlib.Path(__file__).resolve().parents[1]
RECORDS = pathlib.Path(os.environ.get('XDG_CACHE_HOME') or pathlib.Path.home() / '.cache') / 'nomad-cpp/check-all'
STEP_SECONDS_MAX = 30 * 60
STOP_SECONDS = 60  # for a step to clean up after SIGTERM
SANITIZED = 'SAN=address,undefined'
MUTANTS_PER_STEP = 10
SCENARIO_SHARDS = 8


@dataclasses.dataclass
class Step:
    name: str
    command: list[str]
    report: pathlib.Path | None = None  # the step only writes this file, which is shown at the end; it never fails
    periods: int = 1  # multiplies the time limit


@dataclasses.dataclass
class Record:
    commit: str
    date: str
    seconds: int


def make(name: str, *arguments: str) -> Step:
    return Step(name, ['make', *arguments])


def suite(name: str, *arguments: str) -> Step:
    return Step(name, ['make', *arguments], periods=3)


def fresh(release: int, name: str, goal: str) -> Step:
    return Step(f'debian-{release}-{name}', ['tests/fresh_machine.sh', str(release), 'make', goal])


def fresh_steps(release: int) -> list[Step]:
    return [fresh(release, 'demo', 'demo'), fresh(release, 'test', 'test'), fresh(release, 'build', 'all'),
            dataclasses.replace(fresh(release, 'test-all', 'test-all'), periods=3)]


def sanitized_steps() -> list[Step]:
    parts = sorted(path.name for path in (ROOT / 'tests/unit').iterdir() if path.is_dir())
    return [make('build-sanitized', SANITIZED, 'program', 'build/address-undefined/fuzz'),
            *((suite if part == 'core' else make)(f'sanitized-unit-{part}', SANITIZED, 'unit', f'ONLY={part}') for part in parts),
            *(make(f'sanitized-scenarios-{number}', SANITIZED, 'scenarios', f'SHARD={number}/{SCENARIO_SHARDS}')
              for number in range(1, SCENARIO_SHARDS + 1)),
            make('fuzz', SANITIZED, 'fuzz', 'FUZZ_SECONDS=20')]


def mutant_steps() -> list[Step]:
    steps = []
    for folder in sorted(path for path in (ROOT / 'tests/mutants').iterdir() if path.is_dir()):
        names = sorted(f'{folder.name}/{patch.name}' for patch in folder.glob('*.patch'))
        for number, first in enumerate(range(0, len(names), MUTANTS_PER_STEP), 1):
            steps.append(make(f'mutants-{folder.name}-{number}', 'mutants', f'MUTANT={" ".join(names[first:first + MUTANTS_PER_STEP])}'))
    return steps


def all_steps() -> list[Step]:
    """Long builds are steps of their own, before the steps that use them."""
    return [
        make('build', 'all'), make('build-released', 'released'), make('build-tests', 'test-programs'),
        make('build-test-all', 'test-all-programs'), make('lint', 'lint'), Step('ci', ['.ci/run'], periods=3),
        suite('real', 'test-real'), suite('soak', 'soak'),
        *(make(f'guest-{part}', 'guest-test', f'ONLY={part}') for part in ('package', 'signals', 'standby', 'maintenance', 'upgrade')),
        suite('guest-network', 'guest-test', 'ONLY=network'),
        *fresh_steps(12), *fresh_steps(13), fresh(13, 'build-bench', 'bench-programs'),
        make('build-arm64', 'ARCH=arm64', 'deb'), make('dist', 'dist-test'), suite('install', 'install-test'), suite('arm64', 'ARCH=arm64', 'unit'),
        make('sim', 'sim', 'SIM_SEEDS=200', 'SIM_FROM=201'),  # `make test-all` runs the first 200
        make('sim-gossip', 'sim-gossip', 'SIM_SEEDS=100'), make('sim-client', 'sim-client', 'SIM_SEEDS=5000'),
        make('sim-cluster', 'sim-cluster', 'SIM_SEEDS=1000', 'SIM_FROM=51'),  # `make test-all` runs the first 50
        *(make(f'standalone-{part}', 'standalone', f'FILES={files}') for part, files in (
            ('core', 'core store net'), ('agent', 'agent cli'), ('unit', 'tests/unit'), ('tests', other_tests()))),
        *sanitized_steps(), *mutant_steps(),
        make('build-bench', 'bench-programs'), make('build-bench-released', 'released-optimized'),
        Step('bench-quick', ['make', 'bench-quick'], ROOT / 'build/bench-quick.txt')]


def other_tests() -> str:
    return ' '.join(sorted(f'tests/{path.name}' for path in (ROOT / 'tests').iterdir() if path.name != 'unit'))


def git(*arguments: str) -> str:
    return subprocess.run(['git', *arguments], cwd=ROOT, check=True, stdout=subprocess.PIPE, text=True).stdout.strip()


def clean_commit() -> str | None:
    """The commit of the checkout; None if it has changes."""
    return None if git('status', '--porcelain') else git('rev-parse', 'HEAD')


def read_record(step: Step) -> Record | None:
    try:
        commit, date, seconds = (RECORDS / step.name).read_text().split()
        return Record(commit, date, int(seconds))
    except (OSError, ValueError):
        return None


def write_record(step: Step, record: Record) -> None:
    RECORDS.mkdir(parents=True, exist_ok=True)
    (RECORDS / step.name).write_text(f'{record.commit} {record.date} {record.seconds}\n')


def is_due(step: Step, commit: str | None) -> bool:
    record = read_record(step)
    return record is None or record.commit != commit


def stop(process: subprocess.Popen[bytes]) -> None:
    os.killpg(process.pid, signal.SIGTERM)
    try:
        process.wait(STOP_SECONDS)
    except subprocess.TimeoutExpired:
        os.killpg(process.pid, signal.SIGKILL)
        process.wait()


def run(step: Step, seconds_max: float) -> str:
    """Returns "passed", "failed" or "timed out"."""
    print(f'=== {time.strftime("%T")} {step.name}', flush=True)
    # Each step is a make of its own.
    environment = {name: value for name, value in os.environ.items() if name not in ('MAKEFLAGS', 'MAKELEVEL', 'ONLY')}
    process = subprocess.Popen(step.command, cwd=ROOT, env={**environment, 'REQUIRE_PROGRAMS': '1'},
                               stdin=subprocess.DEVNULL, start_new_session=True)
    try:
        return 'passed' if process.wait(seconds_max * step.periods) == 0 else 'failed'
    except subprocess.TimeoutExpired:
        return 'timed out'
    finally:
        if process.poll() is None:
            stop(process)


def run_and_record(step: Step, seconds_max: float) -> str:
    commit, began = clean_commit(), time.monotonic()
    if step.report:
        step.report.unlink(missing_ok=True)
    outcome = run(step, seconds_max)
    if step.report and outcome != 'passed':
        print(f'{step.name} {outcome}, which does not count: it is a report')
        outcome = 'passed'
    if commit and commit == clean_commit():
        if outcome == 'passed':
            write_record(step, Record(commit, datetime.date.today().isoformat(), round(time.monotonic() - began)))
        elif not is_due(step, commit):
            (RECORDS / step.name).unlink()
    return outcome


def print_reports(steps: list[Step]) -> None:
    for step in steps:
        if step.report and step.report.exists():
            print(f'=== the report of {step.name}\n{step.report.read_text()}')


def print_table(steps: list[Step], outcomes: dict[str, str], commit: str | None) -> None:
    print(f'{"step":26}{"now":11}{"last passed":25}took')
    for step in steps:
        record = read_record(step)
        state = outcomes.get(step.name, 'due' if is_due(step, commit) else 'passed')
        last = f'{record.commit[:10]} {record.date}    {record.seconds // 60}m{record.seconds % 60:02}s' if record else 'never'
        print(f'{step.name:26}{state:11}{last}')


def main(steps: list[Step], arguments: list[str], seconds_max: float = STEP_SECONDS_MAX) -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('names', nargs='*', help='run the steps whose names begin so, also if they have passed')
    parser.add_argument('--table', action='store_true', help='only print the table')
    options = parser.parse_args(arguments)
    if unknown := [name for name in options.names if not any(step.name.startswith(name) for step in steps)]:
        parser.error(f'no step is called {", ".join(unknown)}; --table lists the steps')
    commit = clean_commit()
    if options.table:
        print_table(steps, {}, commit)
        return 0
    if commit is None:
        print('the checkout has uncommitted changes, so every step is due and none is recorded')
    chosen = [step for step in steps if (step.name.startswith(tuple(options.names)) if options.names else is_due(step, commit))]
    outcomes: dict[str, str] = {}
    try:
        for step in chosen:
            outcomes[step.name] = 'stopped'
            outcomes[step.name] = run_and_record(step, seconds_max)
    except KeyboardInterrupt:
        print('interrupted; the next run goes on with the steps that are due')
    print_reports(chosen if options.names else steps)
    print_table(steps, outcomes, commit)
    failed = sum(outcomes.get(step.name) != 'passed' for step in chosen)
    print(f'{len(chosen if options.names else steps) - failed} passed, {failed} failed')
    return 1 if failed else 0


if __name__ == '__main__':
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    sys.exit(main(all_steps(), sys.argv[1:]))
