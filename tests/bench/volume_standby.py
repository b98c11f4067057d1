#!/usr/bin/env python3
# SPDX-License-Identifier: MPL-2.0
"""The price of a standby, and the cost of a failover. Needs root. The arguments choose among pgbench, kill and partition."""
import pathlib
import re
import statistics
import subprocess
import sys
import tempfile

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / 'scenarios'))
from features.volumes import failover  # noqa: E402
from features.volumes.database import mount  # noqa: E402
from harness import fleet, host, programs, runner  # noqa: E402
from harness.scenario import Results  # noqa: E402

SCALE, CLIENTS, SECONDS, ROUNDS = 20, 4, 20, 3
SCRIPT = """test -e /data/db || {bin}/initdb -N -A trust -U postgres --locale=C /data/db
exec {bin}/postgres -D /data/db -h 127.0.0.1 -p {port} -k '' -c dynamic_shared_memory_type=mmap"""
VOLUME = 'volume "data" {{\ntype = "host"\nsource = "{name}"\ncreate {{\n{more}\nparameters {{\nuid = "65534"\n}}\n}}\n}}'


def pgbench(disk: str) -> None:
    for node in ('c0', 'c1'):  # the scenario's own directory is in memory
        host.shell(f'mkdir -p {disk}/{node} {host.WORK}/{node}/host_volumes; mount --bind {disk}/{node} {host.WORK}/{node}/host_volumes')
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
        pgbench(sys.argv[3]) if sys.argv[2] == 'pgbench' else losses(sys.argv[2])
    elif reason := runner.skip_reason(failover.SCENARIOS[0]):
        print(f'skipped: standby: {reason}')
    else:
        for name in sys.argv[1:] or ['pgbench', 'kill', 'partition']:
            with tempfile.TemporaryDirectory(dir='/var/tmp') as folder:
                subprocess.check_call([*runner.NAMESPACES, sys.executable, '-B', __file__, '--inside', name, folder])
