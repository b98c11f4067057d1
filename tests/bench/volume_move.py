#!/usr/bin/env python3
# SPDX-License-Identifier: MPL-2.0
"""How long PostgreSQL is down while its volume moves. Needs root. The argument is its size in MB, by default 5000."""
import contextlib
import itertools
import os
import pathlib
import random
import shutil
import subprocess
import sys
import tempfile
import threading
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / 'scenarios'))
from features.volumes.database import Session, mount  # noqa: E402
from harness import fleet, host, programs, runner  # noqa: E402

ROWS_PER_MB = 488  # four rows in each page of 8,192 bytes
UPDATES_PER_SECOND = 100
SCRIPT = """test -e /data/db || {bin}/initdb -N -A trust -U postgres --locale=C /data/db
exec {bin}/postgres -D /data/db -h 127.0.0.1 -k '' -c dynamic_shared_memory_type=mmap -c wal_level=minimal -c max_wal_senders=0"""
VOLUME = 'volume "data" {\ntype = "host"\nsource = "data"\ncreate {\nparameters {\nuid = "65534"\n}\n}\n}'


def connect() -> Session | None:
    with contextlib.suppress(OSError):
        return Session('127.0.0.1', 5432)
    return None


def update(pages: int, committed: list[float], ended: threading.Event) -> None:
    """The pages are chosen at random, so every file of the table changes between two passes."""
    while not ended.wait(0.02):
        with contextlib.suppress(OSError):
            session = Session('127.0.0.1', 5432)
            while not ended.wait(1 / UPDATES_PER_SECOND):
                session.ask(f"WITH u AS (UPDATE t SET n = n + 1 WHERE ctid = '({random.randrange(pages)},1)') INSERT INTO log VALUES (1)")
                committed.append(time.monotonic())


def measure(megabytes: int, disk: str) -> None:
    host.prepare()
    for node in ('c0', 'c1'):  # the scenario's own directory is in memory
        host.shell(f'mkdir -p {disk}/{node} {host.WORK}/{node}/host_volumes; mount --bind {disk}/{node} {host.WORK}/{node}/host_volumes')
    api = fleet.Fleet(1, 2).api
    script = SCRIPT.format(bin=pathlib.Path(programs.path('postgres')).parent)
    fleet.submit(api, fleet.job('db', script, driver='exec', memory=1024, group=VOLUME, task=mount('data') + 'kill_timeout = "30s"'))
    session = host.until('PostgreSQL answers', connect)
    session.socket.settimeout(3600)
    session.ask(f'CREATE TABLE t AS SELECT 0 AS n, repeat(md5(i::text), 59) AS text FROM generate_series(1, {megabytes * ROWS_PER_MB}) i')
    session.ask('CREATE TABLE log (n int); CHECKPOINT')
    size = int(session.ask("SELECT pg_relation_size('t')")[0])
    committed: list[float] = []
    ended = threading.Event()
    writer = threading.Thread(target=update, args=(size // 8192, committed, ended))
    writer.start()
    host.until('rows are updated', lambda: len(committed) > UPDATES_PER_SECOND)

    begun = time.monotonic()
    subprocess.run([programs.OURS, 'volume', 'move', 'data'], env={**os.environ, 'NOMAD_ADDR': api.url}, check=True, stdout=subprocess.DEVNULL)
    moved = time.monotonic()
    host.until('rows are updated again', lambda: committed[-1] > moved)
    ended.set()
    writer.join()
    kept = int(host.until('PostgreSQL answers', connect).ask('SELECT count(*) FROM log')[0])
    assert kept >= len(committed), f'{len(committed) - kept} commits are lost'
    move, = api.get('/v1/volumes/moves')
    down = max(after - before for before, after in itertools.pairwise(committed))
    print(f'volume move of PostgreSQL with {size / 1e6:.0f} MB: down for {down:.1f} s of {moved - begun:.1f} s; '
          f'{move["Bytes"] / 1e6:.0f} MB sent while it ran, {move["LastBytes"] / 1e6:.0f} MB while it was down')


if __name__ == '__main__':
    if sys.argv[1:2] == ['--inside']:
        measure(int(sys.argv[2]), sys.argv[3])
    elif os.geteuid() != 0:
        print('skipped: volume move: it needs root')
    else:
        wanted = int(sys.argv[1]) if sys.argv[1:] else 5000
        with tempfile.TemporaryDirectory(dir='/var/tmp') as folder:
            if shutil.disk_usage(folder).free < 3_000_000 * wanted:
                sys.exit(f'volume move: /var/tmp needs {3 * wanted} MB of free space')
            sys.exit(subprocess.call([*runner.NAMESPACES, sys.executable, '-B', __file__, '--inside', str(wanted), folder]))
