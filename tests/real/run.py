#!/usr/bin/env python3
# SPDX-License-Identifier: MPL-2.0
"""Runs the scenarios of this folder against the real programs; arguments choose some by name.

Everything runs as root in namespaces of its own, with no way out. Ends with "N passed, N failed"."""
import os
import pathlib
import subprocess
import sys
import traceback

import alerts
import breakages
import changes
import cluster
import comparison
import containers
import host
import images
import logins
import mesh
import moving
import neighbours
import programs
import reaching
import tasks
import templates
import tools

SCENARIOS = [*tasks.SCENARIOS, *templates.SCENARIOS, *logins.SCENARIOS, *mesh.SCENARIOS, *tools.SCENARIOS,
             *neighbours.SCENARIOS, *cluster.SCENARIOS, *moving.SCENARIOS, *breakages.SCENARIOS, *alerts.SCENARIOS,
             *changes.SCENARIOS, *reaching.SCENARIOS, *containers.SCENARIOS, *images.SCENARIOS]
INSIDE = '--inside'
NAMESPACES = ['unshare', '--net', '--mount', '--pid', '--fork', '--kill-child', '--mount-proc']


def run_inside(name: str) -> int:
    scenario = next(one for one in SCENARIOS if one.name == name)
    results = comparison.Results()
    try:
        host.prepare()
        scenario.run(results)
    except Exception:
        results.check(False, traceback.format_exc())
    if results.failures:
        host.print_logs()
    for failure in results.failures:
        print(f'failed: {name}: {failure}')
    print(f'{name}: {results.passed} checks hold, {len(results.failures)} do not')
    return 1 if results.failures or not results.passed else 0


def main(names: list[str]) -> int:
    if names[:1] == [INSIDE]:
        return run_inside(names[1])
    if unknown := set(names) - {one.name for one in SCENARIOS}:
        sys.exit(f'no scenario is called {", ".join(sorted(unknown))}')
    passed = failed = 0
    for scenario in SCENARIOS:
        if names and scenario.name not in names:
            continue
        missing = programs.install(scenario.needs) if os.geteuid() == 0 else 'it needs root'
        if not missing and subprocess.call([*NAMESPACES, 'true']) != 0:
            missing = 'namespaces cannot be made here'
        if missing:
            print(f'skipped: {scenario.name}: {missing}', flush=True)
        elif subprocess.call([*NAMESPACES, sys.executable, '-B', pathlib.Path(__file__), INSIDE, scenario.name]) == 0:
            passed += 1
        else:
            failed += 1
    print(f'{passed} passed, {failed} failed')
    return 1 if failed else 0


if __name__ == '__main__':
    sys.exit(main(sys.argv[1:]))
