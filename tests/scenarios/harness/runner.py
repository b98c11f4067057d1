# SPDX-License-Identifier: MPL-2.0
"""Runs scenarios as root, side by side, each in namespaces of its own with no way out. Ends with "N passed, N failed"."""
import argparse
import concurrent.futures
import contextlib
import os
import pathlib
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import time
import traceback
from collections.abc import Callable

from harness import host, programs
from harness.scenario import Results, Scenario

NAMESPACES = ['unshare', '--net', '--mount', '--pid', '--fork', '--kill-child', '--mount-proc']
# Scenarios mostly wait. Their files are in memory.
JOBS_PER_PROCESSOR = 3
BYTES_PER_JOB = 2 << 30
# Tells the process of one scenario which module to load: all of them take half a second.
MODULE_VARIABLE = 'SCENARIO_MODULE'
FAILED = programs.ROOT / 'build/failed'
SANITIZER_REPORTS = pathlib.Path('/dev/shm/sanitizer-reports')  # tests/sanitizer_reports.cpp


def one_line(error: Exception) -> str:
    """The summary of a test run repeats only the first line of each failure."""
    frames = traceback.extract_tb(error.__traceback__)[1:]
    return f'{error!r} at {" > ".join(f"{os.path.basename(frame.filename)}:{frame.lineno}" for frame in frames)}'


def end_processes() -> None:
    if os.getpid() != 1:
        return
    with contextlib.suppress(ProcessLookupError):
        os.kill(-1, signal.SIGKILL)
    for groups in pathlib.Path('/proc').glob('[0-9]*/cgroup'):
        with contextlib.suppress(OSError):
            host.thaw(groups.read_text())


def sanitizer_findings(aborts_in: str) -> list[str]:
    reports = SANITIZER_REPORTS.read_text(errors='replace') if SANITIZER_REPORTS.exists() else ''
    findings = sorted({summary for stack, summary in re.findall(r'(?s)(.*?)(SUMMARY: [^\n]*|\Z)', reports)
                       if summary and not (aborts_in and aborts_in in stack and ': ABRT ' in summary)})
    if findings:
        print(reports[:100_000])
    return findings


def run_inside(scenario: Scenario) -> int:
    results = Results()
    began = time.monotonic()
    try:
        host.prepare()
        SANITIZER_REPORTS.touch()
        SANITIZER_REPORTS.chmod(0o666)
        scenario.run(results)
    except Exception as error:
        traceback.print_exc(file=sys.stdout)
        results.check(False, one_line(error))
    results.failures += sanitizer_findings(scenario.aborts_in)
    if results.failures:
        host.print_logs()
        host.print_processes()
        shutil.rmtree(FAILED / scenario.name, ignore_errors=True)
        host.keep_evidence(FAILED / scenario.name)
    for failure in results.failures:
        print(f'failed: {scenario.name}: {failure}')
    print(f'{scenario.name}: {results.passed} checks hold, {len(results.failures)} do not ({time.monotonic() - began:.0f} s)')
    end_processes()
    return 1 if results.failures or not results.passed else 0


def skip_reason(scenario: Scenario) -> str:
    """Installs the programs of the scenario. Returns why it cannot run here; empty if it can."""
    if os.geteuid() != 0:
        return 'it needs root'
    if subprocess.call([*NAMESPACES, 'true'], stderr=subprocess.DEVNULL) != 0:
        return 'root lacks the right to make namespaces here'
    return programs.install(scenario.needs) or scenario.prepare()


def run_apart(scenario: Scenario, script: str, call: Callable[..., int] = subprocess.call) -> tuple[bool, str]:
    """Runs a scenario in its namespaces, through the script that lists it. Returns whether it has passed, and its output."""
    name, seconds_max = scenario.name, scenario.seconds_max * host.PATIENCE
    with tempfile.TemporaryFile('w+', errors='replace') as output:
        try:
            code = call([*NAMESPACES, sys.executable, '-uB', script, '--inside', name], stdin=subprocess.DEVNULL,
                        stdout=output, stderr=output, timeout=seconds_max, env={**os.environ, MODULE_VARIABLE: scenario.module})
        except subprocess.TimeoutExpired:
            code = None
        output.seek(0)
        text = output.read()
    if code is None:
        text += f'failed: {name}: it did not end within {seconds_max} s\n'
    elif code != 0 and f'failed: {name}: ' not in text:  # unshare also exits with 1 if its child is killed
        text += f'failed: {name}: it ended with status {code}\n'
    return code == 0, text


def run_and_print(scenario: Scenario) -> bool:
    passed, output = run_apart(scenario, sys.argv[0])
    print(output, end='', flush=True)
    return passed


def install_programs(scenarios: list[Scenario]) -> None:
    """A scenario whose program cannot be had says so when it is run."""
    if os.geteuid() == 0:
        for name in sorted({name for one in scenarios for name in one.needs}):
            programs.install([name])


def usual_jobs() -> int:
    memory = os.sysconf('SC_PAGE_SIZE') * os.sysconf('SC_PHYS_PAGES')
    return max(1, min(JOBS_PER_PROCESSOR * len(os.sched_getaffinity(0)), memory // BYTES_PER_JOB))


def shard(text: str) -> slice:
    number, count = map(int, text.split('/'))
    if not 1 <= number <= count:
        raise ValueError(text)
    return slice(number - 1, None, count)


def main(scenarios: list[Scenario]) -> int:
    by_name = {one.name: one for one in scenarios}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('names', nargs='*', help=f'default: all. Known: {" ".join(by_name)}')
    parser.add_argument('--jobs', type=int, default=os.environ.get('JOBS') or usual_jobs(), help='how many run at a time; default: $JOBS, or %(default)s')
    parser.add_argument('--shard', type=shard, default=os.environ.get('SHARD') or '1/1', help='2/8: the second of every eight; default: $SHARD, or all')
    parser.add_argument('--install', action='store_true', help='only install the programs that they need')
    parser.add_argument('--inside', help=argparse.SUPPRESS)
    options = parser.parse_args()
    if options.inside:
        return run_inside(by_name[options.inside])
    if unknown := set(options.names) - by_name.keys():
        parser.error(f'no scenario is called {", ".join(sorted(unknown))}')
    names, runnable = (options.names or list(by_name))[options.shard], []
    if options.install:
        install_programs([by_name[name] for name in names])
        return 0
    for name in names:
        if reason := skip_reason(by_name[name]):
            print(f'skipped: {name}: {reason}', flush=True)
        else:
            runnable.append(by_name[name])
    with concurrent.futures.ThreadPoolExecutor(options.jobs) as pool:
        passed = sum(pool.map(run_and_print, runnable))
    failed = len(names if os.environ.get('REQUIRE_PROGRAMS') else runnable) - passed
    print(f'{passed} passed, {failed} failed')
    return 1 if failed else 0
