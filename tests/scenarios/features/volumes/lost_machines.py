# SPDX-License-Identifier: MPL-2.0
"""PostgreSQL comes back from MinIO with the commands of docs/guides/backups.md: after the loss of a machine, of all, and in a drill."""
import pathlib
import re
import shlex
import subprocess
import time

from features.machines.disaster import await_nodes, written
from features.network import tunnels
from features.volumes.backups import POSTGRES, S3_KEYS, USES, block, rows_on
from features.volumes.database import cut_power, mount
from features.volumes.volumes import CREATE
from harness import fleet, host, programs
from harness.machines import SWITCH, Machine, join_command, plug_in_switch, recovery_key
from harness.scenario import Results, Scenario
from kernel.restoring import on

NEEDS = ['restic', 'minio', 'postgres']
STORED = host.WORK / 'minio/backups'
BUCKET = 's3://backups/shop'
COUNT = 'SELECT count(*) FROM t'
RESTORE_WAIT_SECONDS = 20  # by default five minutes
NETWORK = """network {
  mode = "cluster"
  port "sql" {
    static = 5432
    to     = 5432
  }
}
service {
  name     = "db"
  provider = "nomad"
  port     = "sql"
  check {
    type     = "tcp"
    interval = "1s"
    timeout  = "5s"
  }
}
"""


def start_minio() -> subprocess.Popen[bytes]:
    plug_in_switch()
    STORED.mkdir(parents=True)
    minio = host.start('minio', programs.path('minio'), 'server', '--address', f'{SWITCH}:9000', STORED.parent, env={
        'HOME': str(host.WORK), 'MINIO_ROOT_USER': 'backup', 'MINIO_ROOT_PASSWORD': 'se/cret+key', 'MINIO_UPDATE': 'off', 'MINIO_BROWSER': 'off'})
    host.until('MinIO answers', lambda: host.http(f'http://{SWITCH}:9000/minio/health/cluster')[0] == 200)
    return minio


def manual(heading: str) -> list[str]:
    """The first block of commands below this heading."""
    section = (programs.ROOT / 'docs/guides/backups.md').read_text().split(f'# {heading}\n')[1]
    return [line.strip() for line in re.findall(r'(?:^    .*\n)+', section, re.M)[0].splitlines()]


def tools() -> pathlib.Path:
    return pathlib.Path(programs.path('postgres')).resolve().parent


def psql(address: str, statement: str) -> str:
    """psql has no limit of its own for the answer of a machine that is lost during the statement."""
    return f'PGCONNECT_TIMEOUT=2 timeout 15 {tools()}/psql -h {address} -U postgres -Atc {shlex.quote(statement)}'


def production(network: str = '', **backup: str) -> tuple[Machine, Machine, str]:
    """A server, a client with the database, and the recovery key. The servers' backup is older than all rows and their backups."""
    start_minio()
    one, two = Machine('one', 1), Machine('two', 2)
    printed = one.set_up(f'export {S3_KEYS}; nomad cluster init -backup-to s3://backups/cluster')
    two.set_up(join_command(printed, 'client'))
    await_nodes(one, 'one ready', 'two ready')
    if network:
        tunnels.await_nodes(one, 2)
    one.write('db.nomad', fleet.job('db', POSTGRES.format(bin=tools()), driver='exec', memory=256, task=mount('data'), group=network + USES.format(
        name='db', more=CREATE.replace('{', '{\n' + block(to=BUCKET, **backup), 1))))
    one.ok(f"""nomad var put volume-backups {S3_KEYS}
        nomad node eligibility -disable one; nomad job run db.nomad; nomad node eligibility -enable one""")
    rows_on(two, 'CREATE TABLE t (n serial)')
    one.ok('nomad cluster backup -now')
    return one, two, recovery_key(printed)


def save_rows(admin: Machine, database: Machine) -> list[bytes]:
    """Adds rows and backs them up. Returns all rows."""
    rows_on(database, 'INSERT INTO t SELECT FROM generate_series(1, 1000)')
    admin.ok('nomad volume backup db')
    return rows_on(database)


def check_rows(results: Results, machine: Machine, saved: list[bytes]) -> None:
    rows = rows_on(machine)
    results.check(rows == saved, f'{machine.name} has {len(rows)} rows that differ from the {len(saved)} of the last backup')


def shorten_restore_wait(machine: Machine) -> None:
    """`cluster init` accepts no other file beside its own, so the settings need a restart. The wait then begins again."""
    machine.write('/etc/nomad.d/waits.hcl', f'server {{\nrestore_heartbeat_ttl = "{RESTORE_WAIT_SECONDS}s"\n'
                  f'failover_heartbeat_ttl = "{RESTORE_WAIT_SECONDS}s"\n}}\n')
    machine.crash()
    machine.set_up('nomad cluster init')
    host.until('there is a leader', lambda: machine.get('/v1/status/leader'))


def restore_cluster(results: Results, machine: Machine, key: str, flags: str = '') -> None:
    """Except in a trial, the second command waits for the lost client."""
    variables = f'export {S3_KEYS} NOMAD_RECOVERY_KEY={key}'
    first, second = manual('After the cluster is lost')
    machine.set_up(f'{variables}; {first} {flags}')
    wait = 0 if '-trial' in flags else RESTORE_WAIT_SECONDS
    began = time.monotonic()
    if wait:
        shorten_restore_wait(machine)
    restore = host.start('restore', *machine.words(f'{variables}; {second}'))
    results.equal(f'the exit code of {second}', restore.wait(180 * host.PATIENCE), 0)
    results.check(time.monotonic() - began >= wait, f'{second} has not waited for the lost client')


def one_then_all(results: Results) -> None:
    """The restored servers know neither the volume's last node nor any of its backups."""
    one, two, key = production()
    saved = save_rows(one, two)
    cut_power(two)
    await_nodes(one, 'one ready', 'two down')
    for command in manual('After a machine is lost'):
        one.ok(command.replace('NAME', 'two'))
    check_rows(results, one, saved)
    saved = save_rows(one, one)
    cut_power(one)

    fresh = Machine('fresh', 3)
    restore_cluster(results, fresh, key)
    check_rows(results, fresh, saved)
    save_rows(fresh, fresh)


def removed_first(results: Results) -> None:
    one, two, key = production()
    saved = save_rows(one, two)
    cut_power(one)
    cut_power(two)
    fresh = Machine('fresh', 3)
    fresh.set_up(f'export {S3_KEYS} NOMAD_RECOVERY_KEY={key}; {manual("After the cluster is lost")[0]}')
    fresh.ok('nomad cluster remove -force two; nomad volume restore -lost')
    check_rows(results, fresh, saved)
    save_rows(fresh, fresh)


def drill(results: Results) -> None:
    one, two, key = production()
    save_rows(one, two)
    one.ok('nomad cluster backup -now')
    saved = save_rows(one, two)
    host.until('the backup has ended', lambda: 'No procedure' in one.ok('nomad procedure list'))
    trial, before = Machine('drill', 3), written(STORED, '*')
    restore_cluster(results, trial, key, '-trial')
    check_rows(results, trial, saved)
    for flags in ('', '-take-over'):
        code, said = trial.run(f'NOMAD_RECOVERY_KEY={key} nomad volume backup {flags} db')
        results.check(code == 1 and 'trial' in said, f'volume backup {flags} in a trial ends with {code}: {said}')
    results.equal('the changes in the bucket', written(STORED, '*').items() ^ before.items(), set())
    check_rows(results, two, saved)
    save_rows(one, two)


def closed_until_loaded(results: Results, network: str = NETWORK) -> None:
    """A client that reaches the empty database would take it for the real one."""
    login = '-h 127.0.0.1 -U postgres'
    one, two, _ = production(network, command=f'{tools()}/pg_dump --clean --if-exists {login}', restore_command=(
        f'touch /data/waits; until test -e /data/go; do sleep 0.1; done; {tools()}/psql --single-transaction -v ON_ERROR_STOP=1 {login}'))
    saved = save_rows(one, two)

    def asking(address: str, file: object) -> str:
        return f'while :; do {psql(address, COUNT)} >>{file} 2>&1; sleep 0.3; done'
    one.write('web.nomad', fleet.job('web', asking('db' if network == NETWORK else f'{one.ip},{two.ip}', '/alloc/answers'), driver='exec', top=on('one'),
                                     group='network { mode = "cluster" }\nupdate { min_healthy_time = "10ms" }'))
    one.ok('nomad job run web.nomad')
    of_group, = host.until('the client runs', lambda: list(one.home.glob('lib/nomad/alloc/*/alloc/answers')))
    host.until('the client gets the rows', lambda: of_group.read_text().endswith('1000\n'))
    cut_power(two)
    await_nodes(one, 'one ready', 'two down')
    clients = {'another group': of_group, 'another machine': host.write('answers')}
    of_group.write_text('')
    host.start('client', 'sh', '-c', asking(one.ip, clients['another machine']))

    restore = host.start('restore', *one.words(manual('After a machine is lost')[0]))
    waits, = host.until('restore_command runs', lambda: list(one.home.glob('lib/nomad/host_volumes/*/waits')))
    for name, file in clients.items():
        lines = file.read_text().count('\n')
        host.until(f'{name} has tried again', lambda file=file, lines=lines: file.read_text().count('\n') >= lines + 3)
    waits.with_name('go').touch()
    results.equal('the exit code of the restore', restore.wait(90), 0)
    for name, file in clients.items():
        host.until(f'{name} gets the rows', lambda file=file: file.read_text().endswith('1000\n'))
        results.equal(f'what the empty database has said to {name}', set(re.findall('(?:ERROR|FATAL):.*', file.read_text())), set())
    check_rows(results, one, saved)


SCENARIOS = [Scenario('lost-machines', NEEDS, one_then_all), Scenario('lost-machines-drill', NEEDS, drill),
             Scenario('lost-machines-removed', NEEDS, removed_first),
             Scenario('lost-machines-dump', [*NEEDS, *tunnels.NEEDS], closed_until_loaded),
             Scenario('lost-machines-dump-host', [*NEEDS, *tunnels.NEEDS],
                      lambda results: closed_until_loaded(results, NETWORK.replace('cluster', 'host')))]
