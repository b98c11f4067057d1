# SPDX-License-Identifier: MPL-2.0
"""Backups of host volumes, with restic."""
import contextlib
import json
import os
import pathlib
import signal
from typing import Any

from features.alerts.delivery import new_token
from features.volumes.database import Session, cut_power, mount
from features.volumes.volumes import SPECIFICATION, facts, folder, homes, places, plant, succeeds
from harness import fleet, host, programs
from harness.agent import Agent
from harness.client import await_state
from harness.fleet import Fleet, Member
from harness.machines import SWITCH, Machine, plug_in_switch, recovery_key
from harness.scenario import Results, Scenario
from kernel import containers

PLACE = host.WORK / 'backups'
# At any moment the two files have the same number of lines, or the first has one more.
WRITER = 'while :; do echo >>/data/a; echo >>/data/z; sleep 0.01; done'
USES = 'update {{ min_healthy_time = "10ms" }}\nvolume "data" {{\ntype = "host"\nsource = "{name}"\n{more}\n}}'
POSTGRES = """test -e /data/db || {bin}/initdb -N -A trust -U postgres --locale=C --wal-segsize=1 /data/db
echo host all all all trust >/data/db/pg_hba.conf
exec {bin}/postgres -D /data/db -h 0.0.0.0 -k '' -c shared_buffers=2MB -c dynamic_shared_memory_type=mmap"""
S3_KEYS = f'AWS_ACCESS_KEY_ID=backup AWS_SECRET_ACCESS_KEY=se/cret+key AWS_ENDPOINT_URL=http://{SWITCH}:9000'


def block(**keys: Any) -> str:
    return 'backup {\n' + ''.join(f'{key} = {json.dumps(value)}\n' for key, value in {'to': str(PLACE), **keys}.items()) + '}\n'


def create(api: Agent, name: str, *flags: str, **keys: Any) -> None:
    succeeds(api, 'volume', 'create', *flags, host.write('volume.hcl', SPECIFICATION.format(name=name) + block(**keys)))


def state(api: Agent, name: str) -> Any:
    return json.loads(succeeds(api, 'volume', 'backups', '-json', name))


def back_up(api: Agent, name: str) -> str:
    succeeds(api, 'volume', 'backup', name)
    return str(state(api, name)['Backups'][0]['ID'])


def fails(results: Results, api: Agent, text: str, *words: Any) -> None:
    code, said = api.command(*words)
    results.check(code == 1 and text in said, f'{words} ends with {code}, and without "{text}": {said}')


def problems(api: Agent) -> list[str]:
    return [one['Summary'] for one in api.get('/v1/problems') if one['ID'].startswith('backup/default/')]


def run_writer(api: Member, text: str = '') -> None:
    fleet.submit(api, text or fleet.job('writer', WRITER, driver='exec', group=USES.format(name='rows', more=''), task=mount('data')))
    goes_on(api)


def goes_on(api: Member) -> None:
    file = folder(api, 'rows') / 'z'
    size = host.until('the task has written', lambda: file.exists() and file.stat().st_size)
    host.until('the task writes', lambda: file.stat().st_size > size and fleet.running(api, 'writer'))


def restarts(api: Member) -> list[int]:
    return [one['TaskStates']['t']['Restarts'] for one in api.allocations('writer')]


def contents(top: pathlib.Path) -> dict[str, Any]:
    """restic 0.14 restores no holes, and no attributes of links and pipes."""
    return {name: (*known[:4], known[4], known[5][:2]) if isinstance(known[5], tuple) else (*known[:3], known[5])
            for name, known in facts(top).items()}


def check_restored_moment(results: Results, api: Member) -> None:
    succeeds(api, 'job', 'stop', 'writer')
    succeeds(api, 'volume', 'restore', 'rows')
    first, last = ((folder(api, 'rows') / name).stat().st_size for name in 'az')
    results.check(last > 0 and first - last in (0, 1), f'the backup has files of different moments: {first} and {last} lines')


def files(results: Results) -> None:
    api = Fleet(1, 2).api
    create(api, 'rows', keep=2)
    run_writer(api)
    top = folder(api, 'rows')
    plant(top / 'middle')
    os.rename(top / 'middle' / os.fsdecode(b'dir/no utf-8 \xff'), top / 'middle/dir/first')
    planted = contents(top / 'middle')
    oldest = back_up(api, 'rows')
    goes_on(api)
    results.equal('the restarts of a task that was paused', restarts(api), [0])
    results.check(not any(b'middle' in file.read_bytes() for file in PLACE.rglob('*') if file.is_file()), 'the backup is not encrypted')
    wanted = back_up(api, 'rows')
    (top / 'later').write_text('later')
    back_up(api, 'rows')
    listed = succeeds(api, 'volume', 'backups', 'rows')
    results.check(wanted[:8] in listed and oldest[:8] not in listed, f'with keep = 2, the list is: {listed}')
    results.equal('the snapshots in the repository', len(list(PLACE.glob('default/rows/snapshots/*'))), 2)

    said = succeeds(api, 'volume', 'restore', 'rows', wanted[:8])
    results.equal('the restored files', (contents(top / 'middle'), (top / 'later').exists()), (planted, False))
    results.check((pathlib.Path(said.split(':')[-1].split()[0]) / 'later').exists(), f'the replaced data is not there: {said}')
    goes_on(api)

    other = 'c1' if homes(api)['rows'] == 'c0' else 'c0'
    succeeds(api, 'volume', 'restore', 'rows', other)
    goes_on(api)
    results.equal('the volume and its job after a restore elsewhere', (homes(api), places(api, 'writer')), ({'rows': other}, [other]))
    results.equal('the files there', contents(folder(api, 'rows') / 'middle'), planted)

    allocations = len(api.allocations('writer'))
    max(PLACE.glob('default/rows/data/*/*'), key=lambda file: file.stat().st_size).unlink()
    fails(results, api, 'restic', 'volume', 'restore', 'rows')
    goes_on(api)
    results.equal('the files and allocations after a damaged backup',
                  (contents(folder(api, 'rows') / 'middle'), len(api.allocations('writer'))), (planted, allocations))
    fails(results, api, 'restic', 'volume', 'backup', 'rows')
    results.equal('the problems', await_state('there is a problem', lambda: problems(api)), ['volume rows: backups fail'])


def quiet(results: Results) -> None:
    cluster = Fleet(1, 1, patient=True)
    api, node = cluster.api, cluster.clients[0]
    create(api, 'rows', quiesce='stop')
    run_writer(api)
    back_up(api, 'rows')
    goes_on(api)
    results.equal('the restarts of a task that was stopped', restarts(api), [1])
    check_restored_moment(results, api)

    create(api, 'rows', '-id', state(api, 'rows')['VolumeID'])
    run_writer(api)
    succeeds(api, 'volume', 'backup', '-detach', 'rows')
    host.until('the task is paused', is_any_frozen)
    node.stop()
    reap_restic()
    goes_on(api)
    node.start()
    host.until('the backup is done', lambda: len(state(api, 'rows')['Backups']) == 2)
    goes_on(api)


def reap_restic() -> None:
    """The scenario is process 1, and inherits the restic that ends with its agent. The lock of a zombie does not count as stale."""
    for process in pathlib.Path('/proc').glob('[0-9]*'):
        with contextlib.suppress(OSError):
            if (process / 'comm').read_text() == 'restic\n':
                os.waitpid(int(process.name), 0)


def is_any_frozen() -> bool:
    """Of the processes of this scenario."""
    for process in pathlib.Path('/proc').glob('[0-9]*'):
        with contextlib.suppress(OSError):
            groups = dict(line.split(':', 2)[1:] for line in (process / 'cgroup').read_text().splitlines())
            file = f'freezer{groups["freezer"]}/freezer.state' if 'freezer' in groups else f'.{groups[""]}/cgroup.freeze'
            if (pathlib.Path('/sys/fs/cgroup') / file).read_text().strip() in ('FROZEN', '1'):
                return True
    return False


def in_container(results: Results, engine: str) -> None:
    containers.push_tools()
    if engine == 'docker':
        host.start_docker()
    api = containers.node(engine, client=f'volume_backup_dirs = ["{PLACE}"]', name='one')

    def job(**keys: Any) -> str:
        return containers.container('writer', 'trap exit TERM; ' + WRITER, task=mount('data') + '\nattach "load" {}',
                                    top='attachment "load" { value = "cat >/data/fed; echo sesame >&2; test ! -e /data/bad" }',
                                    group=USES.format(name='rows', more=f'create {{\n{block(**keys)}}}'))
    fleet.submit(api, job())
    api.wait('writer', 'running')
    goes_on(api)
    back_up(api, 'rows')
    goes_on(api)
    results.equal('the restarts of a container that was paused', restarts(api), [0])
    check_restored_moment(results, api)

    run_writer(api, job(command='cat /data/dump', restore_command='$${secret.load.value}'))
    host.until('the volume has the new block', lambda: state(api, 'rows')['Policy']['Command'])
    dump = os.urandom(5_000_000)
    (folder(api, 'rows') / 'dump').write_bytes(dump)
    back_up(api, 'rows')
    (folder(api, 'rows') / 'fed').write_text('later')
    said = api.on_terminal('n', 'volume', 'restore', 'rows', '-at', '0s')[1]
    results.check('goes back by' in said and (folder(api, 'rows') / 'fed').read_text() == 'later', f'a restore that is declined: {said}')
    undo = succeeds(api, 'volume', 'restore', 'rows').split('`nomad ')[-1].split('`')[0].split()
    results.check((folder(api, 'rows') / 'fed').read_bytes() == dump, 'restore_command has not got the dump')
    host.until('the servers list the earlier data', lambda: undo[-1] in succeeds(api, 'volume', 'copies', 'rows'))
    succeeds(api, *undo)
    results.equal('the file after the restore is undone', (folder(api, 'rows') / 'fed').read_bytes()[:9], b'later')
    goes_on(api)

    (folder(api, 'rows') / 'dump').write_bytes(b'hollow')
    said = succeeds(api, 'volume', 'backup', 'rows')
    results.check('has only 6 B, but backup' in said, f'no warning of a hollow dump in: {said}')
    fails(results, api, 'has 4.8 MiB', 'volume', 'restore', 'rows')
    results.check((folder(api, 'rows') / 'fed').read_bytes() == b'later', 'restore_command has got the hollow dump')

    (folder(api, 'rows') / 'bad').touch()
    run_writer(api, job(command='$${secret.load.value}', restore_command='cat'))
    host.until('the dump command is secret', lambda: 'secret' in str(state(api, 'rows')['Policy']['Command']))
    fails(results, api, 'ended with code 1. Its output is not shown', 'volume', 'backup', 'rows')


def schedule(results: Results) -> None:
    cluster = Fleet(1, 1)
    api, node = cluster.api, cluster.clients[0]
    create(api, 'rows', every='2s', keep=1, command='echo dump; exit $(cat /data/code)', restore_command=['sh', '-c', 'cat; echo no >&2; exit 4'])
    code = folder(api, 'rows') / 'code'
    code.write_text('0')
    run_writer(api)
    host.until('a backup is made', lambda: state(api, 'rows')['Backups'] and not problems(api))
    code.write_text('3')
    good = host.until('a backup fails', lambda: (now := state(api, 'rows'))['Failures'] and now['Backups'])
    host.until('another one fails', lambda: state(api, 'rows')['Failures'] > 1)
    results.equal('the backups and problems', (state(api, 'rows')['Backups'], problems(api)), (good, ['volume rows: backups fail']))
    results.check('3' in state(api, 'rows')['Error'], f'the failure is: {state(api, "rows")["Error"]}')
    code.write_text('0')
    await_state('the problem is over', lambda: not problems(api))

    fails(results, api, 'code 4', 'volume', 'restore', 'rows')
    await_state('the failed restore is a problem', lambda: problems(api) == ['volume rows: its restore did not finish'])
    back_up(api, 'rows')
    await_state('the data is accepted', lambda: not problems(api))
    node.process.send_signal(signal.SIGSTOP)
    await_state('a node that is down makes a problem', lambda: problems(api))
    node.process.send_signal(signal.SIGCONT)
    await_state('the backups go on', lambda: not problems(api))


def guards(results: Results) -> None:
    token = '2b778dd9-f5f1-6f29-b4b4-9a5fa948757a'
    os.environ |= {'AWS_ACCESS_KEY_ID': 'agent', 'AWS_SECRET_ACCESS_KEY': 'agent-secret'}
    api = Fleet(1, 1, token=token).api
    author = new_token(api, 'author', 'namespace "default" {\npolicy = "write"\n}\nhost_volume "*" { policy = "write" }')['SecretID']
    (host.WORK / 'private').mkdir()
    for name, to, why in [('folder', str(host.WORK / 'private'), 'volume_backup_dirs'), ('below', '/var/backups/nomad/other', 'volume_backup_dirs'),
                          ('keys', 's3:http://127.0.0.1:9000/bucket', 'credentials for S3 are missing')]:
        api.token = author
        fleet.submit(api, fleet.job(name, driver='exec', task=mount('data'), group=USES.format(name=name, more=f'create {{\n{block(to=to)}}}')))
        api.wait(name, 'running')
        api.token = token
        fails(results, api, why, 'volume', 'backup', name)
    results.equal('the files in a directory that the node does not allow', os.listdir(host.WORK / 'private'), [])
    create(api, 'state', to=str(host.WORK / 'c0/client/backups'))
    fails(results, api, 'belongs to', 'volume', 'backup', 'state')
    for keys, why in [({'to': 'relative'}, 'absolute directory'), ({'keep': 0}, 'keep must'), ({'credentials': 'other'}, 'volume-backups')]:
        fails(results, api, why, 'volume', 'create', host.write('bad.hcl', SPECIFICATION.format(name='bad') + block(**keys)))
    api.token = new_token(api, 'reader', 'namespace "default" { policy = "read" }')['SecretID']
    succeeds(api, 'volume', 'backups', 'state')
    for command in ('backup', 'restore'):
        fails(results, api, '403', 'volume', command, 'state')


def rows_on(machine: Machine, statement: str = 'SELECT n FROM t ORDER BY n') -> list[bytes]:
    def attempt() -> Session | None:
        with contextlib.suppress(OSError):
            return Session(machine.ip, 5432)
        return None
    session = host.until(f'PostgreSQL answers on {machine.name}', attempt)
    session.socket.settimeout(30)
    return list(session.ask(statement))


def lost_cluster(results: Results) -> None:
    plug_in_switch()
    (host.WORK / 'minio/bucket').mkdir(parents=True)
    host.start('minio', programs.path('minio'), 'server', '--address', f'{SWITCH}:9000', host.WORK / 'minio', env={
        'HOME': str(host.WORK), 'MINIO_ROOT_USER': 'backup', 'MINIO_ROOT_PASSWORD': 'se/cret+key', 'MINIO_UPDATE': 'off', 'MINIO_BROWSER': 'off'})
    host.until('MinIO answers', lambda: host.http(f'http://{SWITCH}:9000/minio/health/cluster')[0] == 200)
    tools, to = pathlib.Path(programs.path('postgres')).resolve().parent, 's3://bucket/volumes'
    login = ['-h', '127.0.0.1', '-U', 'postgres']
    backup = block(to=to, command=[f'{tools}/pg_dump', '--clean', '--if-exists', *login],
                   restore_command=[f'{tools}/psql', '--single-transaction', '-v', 'ON_ERROR_STOP=1', *login])
    job = host.write('db.nomad', fleet.job('db', POSTGRES.format(bin=tools), driver='exec', memory=256, task=mount('data'), group=USES.format(
        name='db', more=f'create {{\nparameters {{\nmode = "0777"\n}}\n{backup}}}')))

    def set_up(machine: Machine) -> str:
        printed = machine.set_up('nomad cluster init')
        machine.ok(f'nomad var put volume-backups {S3_KEYS}; nomad job run -detach {job}')
        return recovery_key(printed)
    one, two = Machine('one', 1), Machine('two', 2)
    key = set_up(one)
    rows_on(one, 'CREATE TABLE t AS SELECT generate_series(1, 20000) AS n')
    saved = rows_on(one)
    one.ok('nomad volume backup db')
    rows_on(one, 'DELETE FROM t WHERE n > 5')
    one.ok('nomad volume restore db')
    results.check(rows_on(one) == saved, 'the restore has not brought the rows back')
    cut_power(one)

    other_key = set_up(two)
    rows_on(two, 'SELECT 1')
    code, said = two.run(f'NOMAD_RECOVERY_KEY={other_key} nomad volume restore db')
    results.check(code == 1 and 'does not open' in said, f'another recovery key ends with {code}: {said}')
    two.ok(f'NOMAD_RECOVERY_KEY={key} nomad volume restore db')
    results.check(rows_on(two) == saved, 'the new cluster does not have the rows')
    code, said = two.run('nomad volume backup db')
    results.check(code == 1 and 'only reads it' in said, f'a backup to the repository of another cluster ends with {code}: {said}')
    two.ok('nomad volume backup -take-over db')
    # Without any cluster.
    dump = two.ok(f"""export {S3_KEYS} RESTIC_REPOSITORY=s3:http://{SWITCH}:9000/bucket/volumes/default/db NOMAD_ADDR=http://127.0.0.1:1
        RESTIC_PASSWORD=$(NOMAD_RECOVERY_KEY={other_key} nomad volume backup-password $RESTIC_REPOSITORY) restic dump --tag complete latest /dump""")
    results.check('\n20000\n' in dump, f'restic itself gets: {dump[:300]}')


SCENARIOS = [Scenario('volume-backups', ['restic'], files), Scenario('backup-quiet', ['restic'], quiet),
             Scenario('backup-schedule', ['restic'], schedule), Scenario('backup-guards', ['restic'], guards),
             Scenario('backup-no-engine', ['restic', *containers.NEEDS], lambda results: in_container(results, 'builtin')),
             Scenario('backup-docker', ['restic', 'dockerd', *containers.NEEDS], lambda results: in_container(results, 'docker')),
             Scenario('backup-lost-cluster', ['restic', 'minio', 'postgres'], lost_cluster)]
