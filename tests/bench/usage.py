#!/usr/bin/env python3
# SPDX-License-Identifier: MPL-2.0
"""What it costs a node to keep the usage of 100 tasks, and how fast it is read. Needs root."""
import contextlib
import os
import pathlib
import random
import sqlite3
import statistics
import subprocess
import sys
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / 'scenarios'))
from harness import host, runner  # noqa: E402
from harness.fleet import Member, job, submit  # noqa: E402
from kernel.containers import node, stop  # noqa: E402
from kernel.usage import used  # noqa: E402

COUNT = 100
WATCHED_SECONDS = 120
TIERS = [(30, 6), (300, 72), (1800, 336)]  # seconds of an interval, and hours kept: docs/internals/formats/usage.md


def cpu_seconds(api: Member) -> float:
    threads = pathlib.Path(f'/proc/{api.process.pid}/task').glob('*/schedstat')
    return sum(int(thread.read_text().split()[0]) for thread in threads) / 1e9


def fill(path: pathlib.Path) -> None:
    """Adds the rows of two weeks, in the order of their times, for tasks with up to 2,000 MHz and 1 GiB."""
    chance, now = random.Random(1), int(time.time())
    with contextlib.closing(sqlite3.connect(path)) as db, db:
        series = [row[0] for row in db.execute('SELECT id FROM series')]
        db.execute('DELETE FROM samples')
        for tier, (interval, hours) in enumerate(TIERS):
            ms, last = 1000 * interval, now - now % interval
            db.executemany('INSERT INTO samples VALUES (?, ?, ?, ?, ?, ?, ?, ?, 0)', (
                (tier, at, one, ms, chance.randrange(2000 * ms), (kib := chance.randrange(1 << 20)) * ms, kib, chance.randrange(ms))
                for at in range(last - 3600 * hours, last, interval) for one in series))


def milliseconds(api: Member, *words: str) -> str:
    def spent() -> float:
        return cpu_seconds(api) + os.times().children_user + os.times().children_system
    times, before = [], spent()
    for _ in range(11):
        begin = time.monotonic()
        code, said = api.command(*words)
        times.append(1000 * (time.monotonic() - begin))
        assert code == 0 and str(COUNT) in said, said
    return f'median {statistics.median(times):.0f} ms, slowest {max(times):.0f} ms; CPU of agent and command {1000 * (spent() - before) / len(times):.0f} ms'


def measure() -> None:
    host.prepare()
    api = node('builtin')
    submit(api, job('web', driver='exec', group=f'count = {COUNT}\nephemeral_disk {{ size = 101 }}'))
    host.until('all instances are measured', lambda: (used(api, 'web') or {}).get('Running') == COUNT, 300)
    host.until('the deployment has ended', lambda: api.get('/v1/job/web/deployment')['Status'] == 'successful')
    before = cpu_seconds(api)
    time.sleep(WATCHED_SECONDS)
    print(f'CPU of the whole agent: {100 * (cpu_seconds(api) - before) / WATCHED_SECONDS:.2f} % of a core')
    api.stop()
    fill(host.WORK / 'builtin/client/usage.db')
    api.start()
    host.until('the node answers', lambda: (used(api, 'web') or {}).get('Running') == COUNT)
    print(f'database of 14 days: {sum(file.stat().st_size for file in host.WORK.glob("builtin/client/usage.db*")) / 1e6:.1f} MB')
    for words in ('job usage -since 24h web', 'job usage -since 14d web', 'top'):
        print(f'nomad {words}: {milliseconds(api, *words.split())}')
    stop(api, 'web')


if __name__ == '__main__':
    if sys.argv[1:] == ['--inside']:
        measure()
    elif os.geteuid() != 0:
        print('skipped: usage: it needs root')
    else:
        sys.exit(subprocess.call([*runner.NAMESPACES, sys.executable, '-B', __file__, '--inside']))
