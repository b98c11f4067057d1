#!/usr/bin/env -S python3 -B
# SPDX-License-Identifier: MPL-2.0
"""Runs integration cases, scenarios and other test programs from one queue, the longest first. Ends with
"N passed, N failed". tests/run.sh, which calls it, judges the skips."""
import argparse
import functools
import os
import pathlib
import sys
import time

import costs
import groups
import pool
import sources
import stress

MEASURED = pathlib.Path(__file__).resolve().parents[2] / 'build/costs.txt'
LONGEST_SHOWN = 10


def print_costs(measured: dict[str, costs.Cost], elapsed: float) -> None:
    print(f'the queue took {elapsed:.0f} s; its tests together {sum(cost.seconds for cost in measured.values()):.0f} s, '
          f'and {sum(cost.processor_seconds for cost in measured.values()):.0f} s of the processors')
    for name, cost in sorted(measured.items(), key=lambda row: -row[1].seconds)[:LONGEST_SHOWN]:
        print(f'{cost.seconds:6.0f} s {cost.processor_seconds:5.0f} s {cost.memory // costs.MIB:5} MiB  {name}')


def run_all(found: list[sources.Source], limits: pool.Limits, board: pool.Board, seeds: range | None, table_of_run: pathlib.Path) -> int:
    table, parents, began = costs.read(), groups.own_folders(), time.monotonic()
    tests, launchers = [], {}
    for source in sorted(found, key=lambda source: -costs.expected(table, source.name).seconds):
        cost = costs.expected(table, source.name)
        for seed in seeds or [None]:
            name = source.name if seed is None else f'{source.name}, with the pauses of seed {seed}'
            launchers[name] = groups.Launcher(parents) if seed is None else stress.Pausing(parents, seed)
            tests.append(pool.Test(name, functools.partial(source.run, launchers[name].call),
                                   pool.Claim(source.resource, cost.memory, cost.processors, source.alone)))
    measured, passed, failed = {}, 0, 0
    for test, outcome, seconds in pool.run(tests, limits, pool.Load().has_room, board):
        print(f'-- {time.strftime("%T")} {test.name} ({seconds:.0f} s)\n{outcome.output}', end='', flush=True)
        use = launchers[test.name].use or groups.Use(test.claim.processors * seconds, test.claim.memory)
        measured[test.name] = costs.Cost(seconds, use.processor_seconds, use.memory)
        passed += outcome.passed
        failed += outcome.failed
    if not seeds:
        costs.write(table_of_run, measured)
    print_costs(measured, time.monotonic() - began)
    print(f'{passed} passed, {failed} failed')
    return 1 if failed else 0


def seed_range(text: str) -> range:
    first, _, last = text.partition('-')
    if not (seeds := range(int(first), int(last or first) + 1)):
        raise ValueError(text)
    return seeds


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('--cases', metavar='PROGRAM', help='each case of this Catch2 program, or those that match $NAME')
    parser.add_argument('--scenarios', nargs='*', metavar='NAME', help='these scenarios, or folders such as features/volumes/; without names, all that CI runs')
    parser.add_argument('--programs', nargs='+', default=[], metavar='PATH', help='programs that end with "N passed, N failed"')
    parser.add_argument('--jobs', type=int, default=os.environ.get('JOBS') or None, help='how many run at a time; default: $JOBS, or by the load')
    parser.add_argument('--costs', type=pathlib.Path, default=MEASURED, metavar='FILE', help='gets the measured costs; default: build/costs.txt')
    parser.add_argument('--stress', type=seed_range, metavar='SEEDS', help='1-5, or 3: runs each test once for each seed, with pauses of its agents')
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
    with pool.shared_board() as board:
        (shared := board.folder / 'shared').mkdir(exist_ok=True)
        os.environ['TEST_SHARED'] = str(shared)  # tests/scenarios/harness/made.py
        return run_all(tests, pool.limits(options.jobs), board, options.stress, options.costs)


if __name__ == '__main__':
    sys.exit(main())
