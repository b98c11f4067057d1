# SPDX-License-Identifier: MPL-2.0
"""Runs scenarios as root, each in namespaces of its own with no way out. Ends with "N passed, N failed"."""
import argparse
import os
import subprocess
import sys
import time
import traceback

import host
import programs
from scenario import Results, Scenario

NAMESPACES = ['unshare', '--net', '--mount', '--pid', '--fork', '--kill-child', '--mount-proc']


def one_line(error: Exception) -> str:
    """The summary of a test run repeats only the first line of each failure."""
    frames = traceback.extract_tb(error.__traceback__)[1:]
    return f'{error!r} at {" > ".join(f"{os.path.basename(frame.filename)}:{frame.lineno}" for frame in frames)}'


def run_inside(scenario: Scenario) -> int:
    results = Results()
    began = time.monotonic()
    try:
        host.prepare()
        scenario.run(results)
    except Exception as error:
        traceback.print_exc(file=sys.stdout)
        results.check(False, one_line(error))
    if results.failures:
        host.print_logs()
    for failure in results.failures:
        print(f'failed: {scenario.name}: {failure}')
    print(f'{scenario.name}: {results.passed} checks hold, {len(results.failures)} do not ({time.monotonic() - began:.0f} s)')
    return 1 if results.failures or not results.passed else 0


def skip_reason(scenario: Scenario) -> str:
    """Installs the programs of the scenario. Returns why it cannot run here; empty if it can."""
    if os.geteuid() != 0:
        return 'it needs root'
    if subprocess.call([*NAMESPACES, 'true']) != 0:
        return 'root lacks the right to make namespaces here'
    return programs.install(scenario.needs)


def main(scenarios: list[Scenario]) -> int:
    by_name = {one.name: one for one in scenarios}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('names', nargs='*', help=f'default: all but the slow ones. Known: {" ".join(by_name)}')
    parser.add_argument('--all', action='store_true', help='without names, run the slow scenarios too')
    parser.add_argument('--inside', help=argparse.SUPPRESS)
    options = parser.parse_args()
    if options.inside:
        return run_inside(by_name[options.inside])
    if unknown := set(options.names) - by_name.keys():
        parser.error(f'no scenario is called {", ".join(sorted(unknown))}')
    passed = failed = 0
    for name in options.names or [one.name for one in scenarios if options.all or not one.slow]:
        if reason := skip_reason(by_name[name]):
            print(f'skipped: {name}: {reason}', flush=True)
        elif subprocess.call([*NAMESPACES, sys.executable, '-B', sys.argv[0], '--inside', name]) == 0:
            passed += 1
        else:
            failed += 1
    print(f'{passed} passed, {failed} failed')
    return 1 if failed else 0
