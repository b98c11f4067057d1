#!/usr/bin/env python3
# SPDX-License-Identifier: MPL-2.0
"""The price of a standby, and the outages that it leaves. Needs root. The arguments choose among pgbench, kill, partition, reboot and restore."""
import contextlib
import pathlib
import re
import statistics
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Callable

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / 'scenarios'))
from features.volumes import failover, snapshots, standby, volumes  # noqa: E402
from features.volumes.database import Session, mount  # noqa: E402
from harness import fleet, host, programs, runner  # noqa: E402
from harness.scenario import Results  # noqa: E402

SCALE, CLIENTS, SECONDS, ROUNDS = 20, 4, 20, 3
RESTORED_GB = 5
SCRIPT = """test -e /data/db || {bin}/initdb -N -A trust -U postgres --locale=C /data/db
exec {bin}/postgres -D /data/db -h 127.0.0.1 -p {port} -k '' -c dynamic_shared_memory_type=mmap"""
VOLUME = 'volume "data" {{\ntype = "host"\nsource = "{name}"\ncreate {{\n{more}\nparameters {{\nuid = "65534"\n}}\n}}\n}}'


def use_disk(disk: str) -> None:
    for node in ('c0', 'c1'):  # the scenario's own directory is in memory
        host.shell(f'mkdir -p {disk}/{node} {host.WORK}/{node}/host_volumes; mount --bind {disk}/{node} {host.WORK}/{node}/host_volumes')


def run_database(disk: str, blocks: str) -> fleet.Fleet:
    use_disk(disk)
    cluster, tools = fleet.Fleet(1, 2, patient=True), pathlib.Path(programs.path('postgres')).resolve().parent
    fleet.submit(cluster.api, fleet.job('db', SCRIPT.format(bin=tools, port=5433), driver='exec', memory=512,
                                        group=VOLUME.format(name='rows', more=blocks), task=mount('data')))
    snapshots.ask('CREATE TABLE IF NOT EXISTS t (n int)')
    return cluster


def outage_of(action: Callable[[], object]) -> float:
    """The longest time between two inserts."""
    times, ended = [time.time()], threading.Event()

    def insert() -> None:
        while not ended.wait(0.05):
            with contextlib.suppress(OSError):
                Session('127.0.0.1', 5433).ask('INSERT INTO t VALUES (1)')
                times.append(time.time())
    threading.Thread(target=insert, daemon=True).start()
    action()
    done = time.time()
    host.until('rows are inserted again', lambda: times[-1] > done + 2)
    ended.set()
    return max(later - earlier for earlier, later in zip(times, times[1:], strict=False))


def reboot(disk: str) -> None:
    cluster, outages = run_database(disk, 'standby {\nfailover = true\n}'), []
    for _ in range(ROUNDS):
        second = standby.standby_node(cluster)
        first = next(one for one in cluster.clients if one is not second)
        outages.append(outage_of(lambda node=first: snapshots.shut_down(cluster.api, node)))
        first.start()
    print(f'a planned reboot of the machine with the database: no insert for {statistics.median(outages):.1f} s')


def restore(disk: str) -> None:
    cluster = run_database(disk, 'snapshots {}')
    api = cluster.api
    node = next(one for one in cluster.clients if one.name == volumes.homes(api)['rows'])
    host.shell(f'head -c {RESTORED_GB}G /dev/zero | split -b 10M - {volumes.folder(api, "rows")}/filler; sync')
    outages = [outage_of(lambda: volumes.succeeds(api, 'volume', 'restore', 'rows', '-at', snapshots.next_moment(node))) for _ in range(ROUNDS)]
    print(f'a restore of {RESTORED_GB} GB to a snapshot: no insert for {statistics.median(outages):.1f} s')


def pgbench(disk: str) -> None:
    use_disk(disk)
    api, tools = fleet.Fleet(1, 2, patient=True).api, pathlib.Path(programs.path('postgres')).resolve().parent
    rates: dict[int, list[float]] = {5432: [], 5433: []}
    for port, more in zip(rates, ('', 'standby {}'), strict=True):
        fleet.submit(api, fleet.job(f'db{port}', SCRIPT.format(bin=tools, port=port), driver='exec', memory=2048,
                                    group=VOLUME.format(name=f'data{port}', more=more), task=mount('data')))
        host.until('PostgreSQL answers', lambda port=port: subprocess.call([tools / 'pg_isready', '-qh', '127.0.0.1', '-p', str(port)]) == 0)
        host.shell(f'{tools}/pgbench -h 127.0.0.1 -p {port} -U postgres -qis {SCALE} postgres 2>&1; sync')
    for _ in range(ROUNDS):
        for port, measured in rates.items():
            host.until('the standby is current', lambda: "'current'" in str(api.get('/v1/volumes?type=host')))
            said = host.shell(f'{tools}/pgbench -h 127.0.0.1 -p {port} -U postgres -nc {CLIENTS} -T {SECONDS} postgres')
            measured.append(float(re.findall(r'tps = ([\d.]+)', said)[0]))
    plain, copied = map(statistics.median, rates.values())
    print(f'pgbench with a standby: {copied:.0f} a second, {copied / plain:.2f} of the {plain:.0f} on a plain volume')


def losses(fault: str) -> None:
    results = Results()
    for loss in failover.lose_each(fault, results):
        print(f'{fault} of a machine {"with" if loss.had_database else "without"} the database: no order is stored for {loss.outage:.0f} s; '
              f'the rows of the last {loss.lost:.1f} s are lost; the copy was {loss.age:.1f} s old, with one every {failover.EVERY_SECONDS} s')
    assert not results.failures, results.failures


if __name__ == '__main__':
    if sys.argv[1:2] == ['--inside']:
        host.prepare()
        on_disk = {'pgbench': pgbench, 'reboot': reboot, 'restore': restore}
        on_disk[sys.argv[2]](sys.argv[3]) if sys.argv[2] in on_disk else losses(sys.argv[2])
    elif reason := runner.skip_reason(failover.SCENARIOS[0]):
        print(f'skipped: standby: {reason}')
    else:
        for name in sys.argv[1:] or ['pgbench', 'kill', 'partition', 'reboot', 'restore']:
            with tempfile.TemporaryDirectory(dir='/var/tmp') as folder:
                subprocess.check_call([*runner.NAMESPACES, sys.executable, '-B', __file__, '--inside', name, folder])
