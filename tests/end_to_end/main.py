#!/usr/bin/env -S python3 -B
# SPDX-License-Identifier: MPL-2.0
"""Runs integration cases, scenarios and other test programs from one queue, the longest first. Ends with
"N passed, N failed". tests/run.sh, which calls it, judges the skips."""
import argparse
import collections
import os
import pathlib
import sys
import time

import durations
import pool
import sources

MEASURED = pathlib.Path(__file__).resolve().parents[2] / 'build/durations.txt'
LONGEST_SHOWN = 10


def print_times(measured: dict[str, float], elapsed: float) -> None:
    by_kind: collections.Counter[str] = collections.Counter()
    for name, seconds in measured.items():
        by_kind[name.split()[0]] += round(seconds)
    print(f'the queue took {elapsed:.0f} s, its tests together:', ', '.join(f'{kind}s {seconds} s' for kind, seconds in sorted(by_kind.items())))
    for name, seconds in collections.Counter(measured).most_common(LONGEST_SHOWN):
        print(f'{seconds:6.0f} s  {name}')


def run_all(tests: list[pool.Test], limits: pool.Limits, times: pathlib.Path) -> int:
    table, began = durations.read(), time.monotonic()
    longest_first = sorted(tests, key=lambda test: -durations.expected(table, test.name))
    measured, passed, failed = {}, 0, 0
    for test, outcome, seconds in pool.run(longest_first, limits, pool.Load().has_room):
        print(f'-- {time.strftime("%T")} {test.name} ({seconds:.0f} s)\n{outcome.output}', end='', flush=True)
        measured[test.name] = seconds
        passed += outcome.passed
        failed += outcome.failed
    durations.write(times, measured)
    print_times(measured, time.monotonic() - began)
    print(f'{passed} passed, {failed} failed')
    return 1 if failed else 0


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('--cases', metavar='PROGRAM', help='each case of this Catch2 program, or those that match $NAME')
    parser.add_argument('--scenarios', nargs='*', metavar='NAME', help='these scenarios, or folders such as features/volumes/; without names, all that CI runs')
    parser.add_argument('--programs', nargs='+', default=[], metavar='PATH', help='programs that end with "N passed, N failed"')
    parser.add_argument('--jobs', type=int, default=os.environ.get('JOBS') or None, help='how many run at a time; default: $JOBS, or by the load')
    parser.add_argument('--times', type=pathlib.Path, default=MEASURED, metavar='FILE', help='gets the measured times; default: build/durations.txt')
    options = parser.parse_args()
    if options.jobs is not None and options.jobs < 1:
        parser.error('at least one test must run at a time')
    tests = sources.programs(options.programs)
    if options.scenarios is not None:
        tests += sources.scenarios(options.scenarios)
    if options.cases:
        tests += sources.cases(options.cases, os.environ.get('NAME', ''))
    if not tests:
        parser.error('no tests are named')
    return run_all(tests, pool.limits(options.jobs), options.times)


if __name__ == '__main__':
    sys.exit(main())
