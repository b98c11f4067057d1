#!/usr/bin/env python3
# SPDX-License-Identifier: MPL-2.0
"""Runs an instrumented program through its usual work, for the profile of `make dist`. Needs root.

The compiler optimizes for size what does not run here. Only processes that exit leave their counts.
"""
import os
import pathlib
import signal
import subprocess
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent))
import compose_up  # noqa: E402
from harness import programs, runner  # noqa: E402
from kernel.containers import NEEDS  # noqa: E402

LOAD = pathlib.Path(__file__).resolve().parents[2] / 'build/release/nomad-load'
SCENARIOS = ['portable', 'first-list', 'plain', 'secured-place', 'place-rate', 'place-small', 'heartbeat', 'objects', 'tasks', 'dns',
             'history-writes']


def run_containers() -> None:
    api = compose_up.start_node()
    for number in range(2):
        compose_up.measure(api, [programs.OURS, 'compose'], f'round{number}')
    api.process.send_signal(signal.SIGINT)
    api.process.wait()


def main() -> int:
    if missing := programs.install(NEEDS) if os.geteuid() == 0 else 'it needs root':
        print(f'cannot train the program: {missing}', file=sys.stderr)
        return 1
    settings = {**os.environ, 'BENCH_TRAINING': '1', 'BENCH_ROUNDS': '1', 'BENCH_SCALE': '0.1'}
    return subprocess.call([LOAD, *SCENARIOS], env=settings) or subprocess.call([*runner.NAMESPACES, sys.executable, '-B', __file__, '--inside'])


if __name__ == '__main__':
    if sys.argv[1:] == ['--inside']:
        run_containers()
    else:
        sys.exit(main())
