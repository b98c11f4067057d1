#!/usr/bin/env python3
# SPDX-License-Identifier: MPL-2.0
"""The requests that bad releases fail, and the good releases that are stopped, at 20 requests a second. Needs root."""
import concurrent.futures
import http.client
import os
import pathlib
import random
import shutil
import statistics
import subprocess
import sys
import threading
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / 'scenarios'))
from features.ingress import visitors  # noqa: E402
from features.network import tunnels  # noqa: E402
from harness import acme, host, programs, runner  # noqa: E402
from harness.machines import Machine  # noqa: E402

RATE, PATIENCE_SECONDS = 20, 10
PATHS = {'/': 8, '/search': 7, '/checkout': 4, '/legacy': 1}  # of twenty requests
FAULTS = ('root-500', 'root-breaks-off', 'root-hangs', 'checkout-500', 'pages-break-off')
SHAPES = {'two replicas': (2, ''), 'start-first': (1, 'canary = 1\nauto_promote = true')}
GOOD_SITES, GOOD_RELEASES = 10, int(os.environ.get('GOOD_RELEASES', '100'))


class Site:
    """A routed job and its visitors. They arrive at a fixed rate, whether or not the earlier ones have an answer."""

    def __init__(self, machine: Machine, name: str, shape: str) -> None:
        self.machine, self.name, self.shape = machine, name, shape
        self.outcomes: list[concurrent.futures.Future[bool]] = []
        self.closed = threading.Event()
        self.arrivals = threading.Thread(target=self.arrive)

    def __enter__(self) -> 'Site':
        assert self.release('first'), f'the first release of {self.name} has failed'
        self.await_release('first')
        self.arrivals.start()
        host.until('the site has had visitors for a while', lambda: len(self.outcomes) > 15 * RATE)
        return self

    def __exit__(self, *_: object) -> None:
        self.closed.set()
        self.arrivals.join()
        self.machine.ok(f'nomad job stop -purge -detach {self.name}')

    def arrive(self) -> None:
        dice, began = random.Random(self.name), time.monotonic()
        with concurrent.futures.ThreadPoolExecutor(RATE * PATIENCE_SECONDS) as pool:
            while not self.closed.wait(began + len(self.outcomes) / RATE - time.monotonic()):
                self.outcomes.append(pool.submit(self.fails, dice.choices(list(PATHS), list(PATHS.values()))[0]))

    def fails(self, path: str) -> bool:
        """The faults that all releases share do not count."""
        connection = http.client.HTTPConnection(self.machine.ip, timeout=PATIENCE_SECONDS)
        try:
            connection.request('GET', path, headers={'Host': self.name})
            answer = connection.getresponse()
            answer.read()
            return answer.status != 200 and answer.getheader('X-Shared-Fault') != 'True'
        except (OSError, http.client.HTTPException):
            return True
        finally:
            connection.close()

    def failed_requests(self) -> int:
        return sum(outcome.result() for outcome in self.outcomes)

    def release(self, word: str) -> bool:
        """Whether the deployment succeeds."""
        count, canary = SHAPES[self.shape]
        group = tunnels.group('g', f'exec python3 {acme.TOOLS}/released_app.py {word}', f"""count = {count}
            service {{\nname = "{self.name}"\nport = "8080"\n{visitors.block(host=self.name, https=False)}}}
            update {{\nmin_healthy_time = "1s"\nauto_revert = true\n{canary}\n}}""")
        self.machine.write(f'{self.name}.hcl', f'job "{self.name}" {{\n{group}}}')
        return self.machine.run(f'nomad job run {self.name}.hcl')[0] == 0

    def await_release(self, word: str) -> None:
        host.until(f'{self.name} is healthy', lambda: self.machine.get(f'/v1/job/{self.name}/health')['Health'] == 'healthy' and
                   self.machine.get(f'/v1/job/{self.name}/deployment')['Status'] == 'successful')
        host.until(f'{self.name} serves {word}', lambda: visitors.curl(self.machine.ip, f'http://{self.name}/') == f'200 {word}')


def bad_release(machine: Machine, shape: str, fault: str) -> str:
    with Site(machine, f'{shape.replace(" ", "-")}-{fault}', shape) as site:
        began = time.monotonic()
        if site.release(fault):
            return f'{shape}, {fault}: NOT STOPPED'
        took = time.monotonic() - began
        site.await_release('first')
    return f'{shape}, {fault}: {site.failed_requests()} failed requests; the command ended after {took:.0f} s'


def good_releases(machine: Machine, number: int) -> tuple[int, int, list[float]]:
    """The stopped releases, the failed requests, and the seconds of each release."""
    stopped, seconds = 0, []
    with Site(machine, f'good-{number}', list(SHAPES)[number % len(SHAPES)]) as site:
        for release in range(number, GOOD_RELEASES, GOOD_SITES):
            began = time.monotonic()
            stopped += not site.release(f'good-{release}')
            seconds.append(time.monotonic() - began)
    return stopped, site.failed_requests(), seconds


def measure() -> None:
    host.prepare()
    one, _ = visitors.start()
    shutil.copy(programs.ROOT / 'tests/scenarios/jobs/released_app.py', one.home / 'etc/tools')
    with concurrent.futures.ThreadPoolExecutor(GOOD_SITES) as pool:
        for line in [pool.submit(bad_release, one, shape, fault) for shape in SHAPES for fault in FAULTS]:
            print(line.result(), flush=True)
        stopped, failed, seconds = zip(*pool.map(lambda number: good_releases(one, number), range(GOOD_SITES)), strict=True)
    times = [took for site in seconds for took in site]
    print(f'{len(times)} good releases: {sum(stopped)} stopped; {sum(failed)} failed requests; median {statistics.median(times):.0f} s')


if __name__ == '__main__':
    if sys.argv[1:] == ['--inside']:
        measure()
    elif missing := programs.install(visitors.NEEDS) if os.geteuid() == 0 else 'it needs root':
        print(f'skipped: bad releases: {missing}')
    else:
        sys.exit(subprocess.call([*runner.NAMESPACES, sys.executable, '-B', __file__, '--inside']))
