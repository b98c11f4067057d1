# SPDX-License-Identifier: MPL-2.0
"""Earlier moments of a volume: a dropped table of PostgreSQL, single files from each kind of copy, a migration, and shutdowns."""
import contextlib
import datetime
import json
import os
import pathlib
import re
import threading
from typing import Any

from features.compose.compose_commands import shop_on
from features.volumes import standby
from features.volumes.backups import back_up, block, fails
from features.volumes.database import Refused, Session, mount
from features.volumes.volume_copies import Writer, lines, node_of
from features.volumes.volumes import SPECIFICATION, folder, homes, succeeds
from harness import fleet, host, programs, registry
from harness.client import await_state
from harness.fleet import Fleet, Member
from harness.scenario import Results, Scenario
from kernel import containers

SNAPSHOTS = 'snapshots {\nkeep = "1h"\nevery = "1s"\n}\n'
POSTGRES = """test -e /data/pg || {bin}/initdb -N -A trust -U postgres --locale=C --wal-segsize=1 /data/pg
exec {bin}/postgres -D /data/pg -h 127.0.0.1 -k '' -p 5433 -c shared_buffers=2MB -c dynamic_shared_memory_type=mmap"""


def now() -> str:
    return datetime.datetime.now(datetime.UTC).isoformat()


def copies(api: Member, name: str, kind: str = '') -> list[Any]:
    return [one for one in json.loads(succeeds(api, 'volume', 'copies', '-json', name)) if kind in ('', one['Kind'])]


def snapshots_on(node: Member) -> list[int]:
    return sorted(int(one.name.split('_')[0]) for one in standby.disk_of(node.name).glob('.pool/snapshots/*/*_*'))


def next_moment(*nodes: Member) -> str:
    """A time of which each node has a snapshot with all that was written before this call."""
    began = datetime.datetime.now(datetime.UTC).timestamp() * 1e9
    for node in nodes:
        host.until(f'{node.name} takes a snapshot', lambda one=node: max(snapshots_on(one), default=0) > began)
    return now()


def ask(statement: str) -> list[bytes]:
    def answer() -> list[list[bytes]]:
        with contextlib.suppress(OSError):
            return [Session('127.0.0.1', 5433, 2, 20).ask(statement)]
        return []
    rows: list[bytes] = host.until(f'PostgreSQL answers {statement}', answer)[0]
    return rows


def insert_until(ended: threading.Event, acknowledged: list[int]) -> None:
    session = Session('127.0.0.1', 5433, 5, 20)
    with contextlib.suppress(Refused):
        while not ended.wait(0.01):
            session.ask(f'INSERT INTO t VALUES ({len(acknowledged)})')
            acknowledged.append(len(acknowledged))


def dropped_table(results: Results) -> None:
    standby.small_disks('c0', 'c1')
    cluster = Fleet(1, 2, patient=True)
    api, script = cluster.api, POSTGRES.format(bin=pathlib.Path(programs.path('postgres')).parent)
    fleet.submit(api, fleet.job('db', script, driver='exec', memory=256, task=mount('data'), group=f"""volume "data" {{
        type = "host"\nsource = "rows"\ncreate {{\nparameters {{ mode = "0777" }}\n{SNAPSHOTS}{standby.STANDBY}}}\n}}"""))
    ask('CREATE TABLE IF NOT EXISTS t (n int)')
    second = standby.standby_node(cluster)
    first = next(one for one in cluster.clients if one is not second)
    ended, acknowledged = threading.Event(), list[int]()
    threading.Thread(target=insert_until, args=(ended, acknowledged), daemon=True).start()
    host.until('rows are inserted', lambda: len(acknowledged) > 20)
    before = len(acknowledged)
    moment = next_moment(first, second)
    ask('DROP TABLE IF EXISTS t')
    ended.set()
    ask('CREATE TABLE IF NOT EXISTS later (n int)')

    def tables() -> list[bytes]:
        return ask("SELECT tablename FROM pg_tables WHERE schemaname = 'public'")
    said = succeeds(api, 'volume', 'restore', 'rows', '-at', moment)
    results.check(int(ask('SELECT count(*) FROM t')[0]) >= before, 'the restored table lacks rows')
    undo = re.search(r'undoes the restore: nomad (.*)', said)
    assert undo, said
    succeeds(api, *undo[1].split())
    results.equal('the tables after undoing the restore', tables(), [b'later'])

    await_state('the standby has the undeleted data', lambda: standby.status(api).get('State') == 'current')
    succeeds(api, 'volume', 'failover', 'rows')
    succeeds(api, 'volume', 'restore', 'rows', '-at', moment)
    results.equal('the node after a failover and a restore', homes(api)['rows'], second.name)
    results.check(int(ask('SELECT count(*) FROM t')[0]) >= before, 'the table lacks rows after a failover')


def same_in_sql(api: Member) -> bool:
    listed = sorted(one['Kind'] for one in copies(api, 'rows'))
    rows = succeeds(api, 'operator', 'sql', "SELECT kind FROM volume_copies WHERE volume = 'rows'")
    return listed == sorted(word for word in rows.split() if word in listed)


def kinds(results: Results) -> None:
    standby.small_disks('c0', 'c1')
    cluster = Fleet(1, 2, patient=True)
    api = cluster.api
    succeeds(api, 'volume', 'create', host.write('volume.hcl', SPECIFICATION.format(name='rows') + block() + SNAPSHOTS + standby.STANDBY))
    second = standby.standby_node(cluster)
    first = next(one for one in cluster.clients if one is not second)

    def write(text: str) -> None:
        host.shell(f'cd {folder(api, "rows")}/; mkdir -p up; echo {text} | tee up/logo >other; ln -sfn /etc link')
        os.setxattr(folder(api, 'rows'), 'user.nomad.seed', text.encode())
    write('backup')
    chosen = {'backup': ['-copy', back_up(api, 'rows')]}
    write('snapshot')
    chosen['snapshot'] = ['-at', next_moment(first)]
    write('trash')
    succeeds(api, 'volume', 'restore', 'rows', *chosen['snapshot'])
    chosen['trash'] = ['-copy', host.until('the replaced data is listed', lambda: [one for one in copies(api, 'rows', 'trash') if one['Replaced']])[0]['ID']]
    standby.await_status(api)
    write('standby')
    host.until('the standby has it', lambda: 'standby' in host.shell(f'cat {standby.disk_of(second.name)}/.pool/received/*/*/*/other || true'))
    next_moment(second)
    chosen['standby'] = ['-copy', host.until('the standby has reported', lambda: copies(api, 'rows', 'standby'))[0]['ID']]
    host.until('the SQL view has the same copies', lambda: same_in_sql(api))
    for kind, flags in reversed(chosen.items()):  # the standby first, since it follows the restores
        succeeds(api, 'volume', 'export', 'rows', *flags, '-path', 'up/logo', host.WORK / kind)
        succeeds(api, 'volume', 'restore', 'rows', *flags, '-into', f'from-{kind}')
        results.equal(f'the files from the {kind}', [(host.WORK / kind).read_text(), (folder(api, f'from-{kind}') / 'other').read_text()], [f'{kind}\n'] * 2)
        results.equal(f'the record of a seeding from the {kind}', os.getxattr(folder(api, f'from-{kind}'), 'user.nomad.seed'), kind.encode())
        fails(results, api, 'has no "up/missing"', 'volume', 'export', 'rows', *flags, '-path', 'up/missing', host.WORK / 'missing')
        fails(results, api, 'has no "link/passwd"', 'volume', 'export', 'rows', *flags, '-path', 'link/passwd', host.WORK / 'missing')
        if kind != 'standby':
            succeeds(api, 'volume', 'restore', 'rows', *flags, '-path', 'up')
            results.equal(f'the volume after a folder from the {kind}', host.shell(f'cd {folder(api, "rows")}/; cat up/logo other').split(), [kind, 'standby'])
    results.check('standby' in host.shell(f'cat {standby.disk_of(first.name)}/.nomad/trash/*/up/logo'), 'the replaced folder is not in the trash')
    fails(results, api, 'has no copy of', 'volume', 'restore', 'rows', '-at', '24h')
    fails(results, api, 'already', 'volume', 'restore', 'rows', '-into', 'from-trash')

    host.shell(f'head -c 140M /dev/zero >{folder(api, "rows")}/large')
    next_moment(first)
    (folder(api, 'rows') / 'large').unlink()
    next_moment(first)
    next_moment(first)
    newest = snapshots_on(first)[-1]
    host.shell(f'cat /dev/zero >{standby.disk_of(first.name)}/filler || cat /dev/zero >{folder(api, "rows")}/filler || true')
    await_state('a problem says that snapshots give way', lambda: 'snapshots_missing' in [one['Cause'] for one in api.get('/v1/problems')])
    host.until('those that take space are erased', lambda: not list(standby.disk_of(first.name).glob('.pool/snapshots/*/*/*/large')))
    results.check(newest in snapshots_on(first), 'a snapshot that takes no space was erased')


def project(release: int) -> str:
    """Its migration replaces the data over the network, so it does not mount the volume."""
    image = registry.push('box', [registry.base()])
    return json.dumps({'services': {
        'db': {'image': image, 'restart': 'always', 'stop_signal': 'SIGKILL', 'volumes': ['data:/data'],
               'x-ingress': {'host': 'shop.example.com', 'port': 80},
               'command': ['nc', '-ll', '-p', '80', '-e', 'sh', '-c', 'read -r line && echo $$line >/data/lines && echo done']},
        'migrate': {'image': image, 'depends_on': ['db'], 'command': ['sh', '-c', f'until echo schema-{release} | nc db 80 | grep done; do sleep 0.1; done']}},
        'volumes': {'data': {'x-snapshots': {'keep': '1h', 'every': '1h'}, 'x-backup': {'to': '/var/backups/nomad'}}}})


def deployments(results: Results) -> None:
    registry.start()
    standby.small_disks('node')
    shop = shop_on(results, containers.node('builtin', name='node'), {'compose.yaml': project(1)})
    api = shop.api

    def deploy(release: int) -> None:
        host.write('shop/compose.yaml', project(release))
        shop.out('up')
        host.until('the migration has run', lambda: lines(folder(api, 'shop_data')) == [f'schema-{release}'])
    deploy(1)
    host.shell(f'echo order >>{folder(api, "shop_data")}/lines')
    good = shop.version()
    shop.out('up', '-p', 'staging', '-data-from', 'shop', 'db')
    results.equal('the copy', lines(folder(api, 'staging_data')), ['schema-1', 'order'])
    shop.out('up', '-p', 'staging', 'db')
    staging = json.dumps(api.get('/v1/job/staging')['TaskGroups'])
    results.check('shop.example.com' not in staging and '/var/backups' not in staging, 'the copy has the domain or the backups of the original')
    deploy(2)
    fails(results, api, 'gives up the writes since', 'job', 'revert', '-with-data', 'shop', str(good))
    results.equal('the data after a declined revert', lines(folder(api, 'shop_data')), ['schema-2'])
    succeeds(api, 'job', 'revert', '-with-data', '-yes', '-detach', 'shop', str(good))
    taken = next(one for one in copies(api, 'shop_data', 'snapshot') if one['Before'] and one['Before']['FromVersion'] == good)
    succeeds(api, 'volume', 'export', 'shop_data', '-copy', taken['ID'], '-path', 'lines', host.WORK / 'before')
    results.equal('the snapshot before the migration', (host.WORK / 'before').read_text().split(), ['schema-1', 'order'])
    results.check('schema-2' not in lines(folder(api, 'shop_data')), 'the revert has kept the migrated data')


def hand_over_command() -> str:
    """The command of nomad-handover.service, as systemd would run it at a shutdown."""
    unit = (programs.ROOT / 'agent/package/nomad-handover.service').read_text().replace('\\\n', '').replace('$$', '$')
    command = next(line for line in unit.splitlines() if line.startswith('ExecStop=')).removeprefix('ExecStop=')
    (host.WORK / 'stopping').mkdir(exist_ok=True)
    host.write('stopping/systemctl', '#!/bin/sh\n[ "$1" = is-active ] || echo stopping\n').chmod(0o755)
    return f'PATH={host.WORK}/stopping:{os.environ["PATH"]}; {command}'


def shut_down(api: Member, node: Member) -> None:
    host.shell(hand_over_command().replace('standbys.*', f'standbys.{node_of(api, node)["ID"]}'))
    node.stop()


def shutdowns(results: Results) -> None:
    standby.small_disks('c0', 'c1')
    cluster = Fleet(1, 2, patient=True)
    api = cluster.api

    def set_block(failover: str, *flags: str) -> None:
        text = SPECIFICATION.format(name='rows') + f'standby {{\nevery = "1h"\nmax_age = "2h"\nfailover = {failover}\n}}\n'
        succeeds(api, 'volume', 'create', *flags, host.write('volume.hcl', text))
    set_block('true')
    writer = Writer(results, cluster, '')
    second = standby.standby_node(cluster)
    first = writer.nodes()[0]
    last = writer.stop()[-1]
    host.until('the standby gets the rest after the last writer', lambda: last in standby.received(second))

    writer.run('')
    shut_down(api, first)
    writer.has_all('after a shutdown', second)
    first.start()
    standby.await_status(api)
    succeeds(api, 'node', 'drain', '-enable', '-yes', node_of(api, second)['ID'])
    writer.has_all('after a drain', first)
    succeeds(api, 'node', 'eligibility', '-enable', node_of(api, second)['ID'])

    set_block('false', '-id', 'rows')
    await_state('the standby follows the block', lambda: (now := standby.status(api)).get('State') == 'current' and not now['Policy']['Failover'])
    writer.writes()
    shut_down(api, first)
    results.equal('the last line of the standby', standby.received(second).split()[-1], writer.lines()[-1].split()[-1])


SCENARIOS = [Scenario('snapshots-dropped-table', [*standby.NEEDS, 'postgres'], dropped_table, standby.lacks_pool),
             Scenario('snapshots-kinds', [*standby.NEEDS, 'restic'], kinds, standby.lacks_pool),
             Scenario('snapshots-deployments', [*standby.NEEDS, *containers.NEEDS, 'nft'], deployments, standby.lacks_pool),
             Scenario('standby-shutdowns', standby.NEEDS, shutdowns, standby.lacks_pool)]
