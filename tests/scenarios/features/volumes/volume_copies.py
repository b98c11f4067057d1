# SPDX-License-Identifier: MPL-2.0
"""No acknowledged line is lost among the copies of a volume: the trash, older snapshots, forks, and nodes of the last release."""
import json
import os
import pathlib
import signal
import struct
from typing import Any

from features.volumes.backups import S3_KEYS, USES, back_up, block, create, fails, is_any_frozen, problems, state
from features.volumes.database import mount
from features.volumes.lost_machines import BUCKET, start_minio
from features.volumes.volumes import CREATE, copies, folder, homes, places, succeeds
from harness import fleet, host, programs
from harness.client import await_state
from harness.fleet import Fleet, Member
from harness.scenario import Results, Scenario

TO_BUCKET = CREATE.replace('{', '{\n' + block(to=BUCKET), 1)
# A line is acknowledged, outside the volume, once it is written.
APPEND = ('while touch /data/lines; do line="$(($(wc -l </data/lines) + 1)) $NOMAD_ALLOC_ID"; '
          'echo $line >>/data/lines && echo $line >>/alloc/acknowledged-$NOMAD_JOB_NAME; sleep 0.1; done')


def lines(directory: str | pathlib.Path) -> list[str]:
    file = pathlib.Path(directory, 'lines')
    return file.read_text().splitlines() if file.exists() else []


def trash(api: Member) -> list[Any]:
    return json.loads(succeeds(api, 'volume', 'trash', '-json')) or []


def await_entry(api: Member, reason: str, line: str) -> Any:
    return host.until(f'the trash has "{line}" as {reason}', lambda: [
        one for one in trash(api) if one['Reason'] == reason and line in lines(one['Path'])])[0]


def causes(api: Member) -> list[str]:
    return [one['Cause'] for one in api.get('/v1/problems') if one['Cause'].startswith('volume_')]


def node_of(api: Member, member: Member) -> Any:
    return next(one for one in api.get('/v1/nodes') if one['Name'] == member.name)


def cut_off(api: Member, node: Member) -> None:
    """Its tasks go on."""
    node.process.send_signal(signal.SIGSTOP)
    await_state(f'{node.name} is down', lambda: node_of(api, node)['Status'] == 'down')


class Writer:
    """A job that appends to a volume."""

    def __init__(self, results: Results, cluster: Fleet, more: str = CREATE, job: str = 'writer', volume: str = 'rows') -> None:
        self.results, self.cluster, self.api, self.job, self.volume = results, cluster, cluster.api, job, volume
        self.seen: set[str] = set()
        self.run(more)

    def submit(self, more: str = CREATE) -> None:
        fleet.submit(self.api, fleet.job(self.job, APPEND, driver='exec', task=mount('data'), group=USES.format(name=self.volume, more=more)))

    def run(self, more: str = CREATE) -> list[str]:
        self.submit(more)
        return self.writes()

    def stop(self) -> list[str]:
        succeeds(self.api, 'job', 'stop', '-detach', self.job)
        await_state(f'{self.job} has stopped', lambda: not fleet.running(self.api, self.job))
        return self.lines()

    def lines(self) -> list[str]:
        return lines(folder(self.api, self.volume))

    def nodes(self) -> list[Member]:
        """That with the volume comes first."""
        return sorted(self.cluster.clients, key=lambda one: one.name != homes(self.api)[self.volume])

    def writes(self, node: Member | None = None) -> list[str]:
        await_state(f'{self.job} runs on {node.name if node else "its volume"}', lambda: places(self.api, self.job) == [
            node.name if node else homes(self.api).get(self.volume)])
        before = len(self.lines())
        return host.until(f'{self.job} writes', lambda: len(now := self.lines()) > before and now)

    def acknowledged(self) -> set[str]:
        for file in host.WORK.glob(f'c*/alloc/*/alloc/acknowledged-{self.job}'):
            self.seen.update(file.read_text().splitlines())
        assert self.seen
        return self.seen

    def has_all(self, when: str, node: Member | None = None) -> None:
        self.writes(node)
        self.results.equal(f'the number of lost lines {when}', len(self.acknowledged() - set(self.lines())), 0)

    def continues(self, when: str, earlier: list[str], without: str = '', node: Member | None = None) -> list[str]:
        now = self.writes(node)
        self.results.check(now[:len(earlier)] == earlier and without not in now, f'{when}, the volume has the lines of another copy')
        return now

    def rest_is_in_trash(self) -> None:
        host.until('each acknowledged line is in the volume or the trash', lambda: not self.acknowledged().difference(
            self.lines(), *(lines(one['Path']) for one in trash(self.api))))


def backed_up(results: Results, cluster: Fleet) -> tuple[Writer, list[str]]:
    """Also returns lines that the backup has."""
    create(cluster.api, 'rows')
    writer = Writer(results, cluster)
    saved = writer.lines()
    back_up(cluster.api, 'rows')
    return writer, saved


def undelete(results: Results) -> None:
    writer, saved = backed_up(results, Fleet(1, 2))
    api = writer.api
    before = state(api, 'rows')
    writer.stop()
    succeeds(api, 'volume', 'delete', '-type', 'host', 'rows')
    succeeds(api, 'volume', 'undelete', 'rows')
    writer.run()
    writer.has_all('after undelete')
    for key in ('VolumeID', 'Policy'):
        results.equal(f'{key} after undelete', state(api, 'rows')[key], before[key])

    latest = writer.lines()
    succeeds(api, 'volume', 'restore', 'rows')
    restored = writer.continues('after the restore', saved, latest[-1])
    succeeds(api, 'volume', 'undelete', '-replace', await_entry(api, 'replaced', latest[-1])['ID'][:8])
    writer.continues('after the restore is taken back', latest, restored[-1])

    first = writer.stop()
    succeeds(api, 'volume', 'delete', '-type', 'host', 'rows')
    second = writer.run()
    results.check(first[0] not in second, 'the new volume has the deleted lines')
    fails(results, api, '-replace', 'volume', 'undelete', 'rows')
    succeeds(api, 'volume', 'undelete', '-replace', 'rows')
    latest = writer.continues('after undelete -replace', first, second[0])
    await_entry(api, 'replaced', second[0])
    said = api.command('volume', 'backups', 'rows')[1]
    results.check(before['Backups'][0]['ID'][:8] in said, f'undelete -replace has not brought the backups back: {said}')
    writer.rest_is_in_trash()
    succeeds(api, 'volume', 'trash', '-empty', '-yes', 'rows')
    host.until('the trash is empty', lambda: not trash(api) and not list(host.WORK.glob('c*/host_volumes/.nomad/trash/*')))
    writer.continues('with an empty trash', latest)


def older_snapshot(results: Results) -> None:
    cluster = Fleet(1, 2)
    api, writer = cluster.api, Writer(results, cluster)
    source, target = writer.nodes()
    succeeds(api, 'operator', 'snapshot', 'save', 'older.snap')
    succeeds(api, 'volume', 'move', 'rows')
    writer.writes(target)
    late = Writer(results, cluster, job='late', volume='newer')
    create(api, 'saved')
    (folder(api, 'saved') / 'lines').write_text('kept\n')

    succeeds(api, 'operator', 'snapshot', 'restore', 'older.snap')
    writer.has_all('after servers have forgotten the move', target)
    await_state('the newer volume is adopted', lambda: 'newer' in homes(api))
    late.run()
    late.has_all('of a volume that is newer than the snapshot')
    await_state('the volume with a backup block is a problem', lambda: causes(api) == ['volume_unknown'])
    succeeds(api, 'volume', 'undelete', 'saved')
    results.equal('the lines of that volume', lines(folder(api, 'saved')), ['kept'])
    await_state('the problem is over', lambda: not causes(api))
    succeeds(api, 'volume', 'move', 'rows')
    writer.has_all('after the move back', source)


def returning_node(results: Results) -> None:
    writer, saved = backed_up(results, Fleet(1, 2))
    api, (old, new) = writer.api, writer.nodes()
    left = folder(api, 'rows')
    cut_off(api, old)
    succeeds(api, 'volume', 'restore', '-lost')
    stray = lines(left)[-1]
    restored = writer.continues('after the restore', saved, stray, new)
    old.process.send_signal(signal.SIGCONT)
    entry = await_entry(api, 'replaced', stray)
    writer.continues('after the node has returned', restored, stray, new)
    results.equal('the copies', copies(), [new.name])
    writer.rest_is_in_trash()
    unsaved = lines(entry['Path'])
    succeeds(api, 'volume', 'undelete', '-replace', entry['ID'])
    writer.continues('after the return to the old copy', unsaved, restored[-1], old)
    writer.rest_is_in_trash()


def fork(results: Results) -> None:
    """The old node never learns of the restore, and the servers forget it."""
    writer, _ = backed_up(results, Fleet(1, 2))
    api, (old, new) = writer.api, writer.nodes()
    succeeds(api, 'operator', 'snapshot', 'save', 'older.snap')
    old.stop()
    await_state('the node is down', lambda: node_of(api, old)['Status'] == 'down')
    succeeds(api, 'volume', 'restore', 'rows', new.name)
    of_new = writer.writes(new)
    new.stop()
    succeeds(api, 'operator', 'snapshot', 'restore', 'older.snap')
    old.start()
    mark, = (host.WORK / old.name).glob('host_volumes/.nomad/marks/*.json')
    host.until('the old copy is in use again', lambda: json.loads(mark.read_text()).get('Epoch'))
    of_old = writer.writes(old)
    new.start()
    await_state('the fork is a problem', lambda: 'volume_forked' in causes(api))
    said = succeeds(api, 'why')
    results.check(all(f'{node.name}/host_volumes/' in said for node in (old, new)), f'why does not name both copies: {said}')
    writer.continues('during the fork', of_old, node=old)
    succeeds(api, 'volume', 'adopt', 'rows', new.name)
    writer.continues('after adopt', of_new, of_old[-1], new)
    writer.rest_is_in_trash()
    await_state('the problem is over', lambda: not causes(api))


def stand_in(results: Results) -> None:
    """An empty directory takes the place of the volume's, as when a disk is not mounted."""
    writer, saved = backed_up(results, Fleet(1, 1))
    api, (node,) = writer.api, writer.nodes()
    top = folder(api, 'rows')

    def lose(aside: str) -> None:
        writer.stop()
        top.rename(host.WORK / aside)
        top.mkdir()
        top.chmod(0o777)

    def check_waits(when: str) -> None:
        writer.submit()
        host.until('the volume is missing, or in use', lambda: 'volume_missing' in causes(api) or lines(top))
        results.equal(f'the lines in the stand-in {when}', lines(top), [])
    lose('disk')
    node.stop()
    node.start()
    check_waits('after a restart')
    (host.WORK / 'disk').rename(top)
    writer.has_all('after the directory is back')
    await_state('the problem is over', lambda: not causes(api))

    lose('lost')
    check_waits('without a restart')
    results.equal('the exit code of its backup', api.command('volume', 'backup', 'rows')[0], 1)
    succeeds(api, 'volume', 'restore', 'rows')
    writer.continues('after the restore', saved)


def emptied(results: Results) -> None:
    """The backup of an emptied directory neither pushes out the last good one nor counts as the newest."""
    cluster = Fleet(1, 1)
    api = cluster.api
    create(api, 'rows', keep=1)
    writer = Writer(results, cluster)
    writer.stop()
    back_up(api, 'rows')
    (folder(api, 'rows') / 'lines').unlink()
    api.command('volume', 'backup', 'rows')
    succeeds(api, 'volume', 'restore', 'rows')
    writer.run()
    writer.has_all('after the restore')


def with_bucket(results: Results) -> Writer:
    """Version 1 of the job has a backup block, and version 0 has none."""
    writer = Writer(results, Fleet(1, 1))
    api = writer.api
    succeeds(api, 'var', 'put', 'volume-backups', *S3_KEYS.split())
    writer.submit(TO_BUCKET)
    await_state('the job is updated', lambda: [one['JobVersion'] for one in fleet.running(api, 'writer')] == [1])
    host.until('the volume has the block', lambda: BUCKET in api.command('volume', 'backups', 'rows')[1])
    return writer


def revert(results: Results) -> None:
    start_minio()
    writer = with_bucket(results)
    api, saved = writer.api, writer.writes()
    back_up(api, 'rows')
    succeeds(api, 'job', 'revert', 'writer', '0')
    await_state('the end is a problem', lambda: problems(api) == ['volume rows: backups have ended'])
    writer.has_all('after the revert')
    latest = writer.lines()
    succeeds(api, 'volume', 'restore', 'rows')
    writer.continues('after a restore without the block', saved, latest[-1])
    results.equal('the problems after the restore', problems(api), ['volume rows: backups have ended'])
    succeeds(api, 'volume', 'backups', '-end', 'rows')
    await_state('the problem is over', lambda: not problems(api))


def namesake(results: Results) -> None:
    """The job makes a new volume in place of a deleted one, and that is backed up before the owner undeletes the first."""
    start_minio()
    writer = with_bucket(results)
    api, saved = writer.api, writer.writes()
    wanted = back_up(api, 'rows')[:8]
    writer.stop()
    succeeds(api, 'volume', 'delete', '-type', 'host', 'rows')
    writer.run(TO_BUCKET)
    back_up(api, 'rows')
    fails(results, api, wanted, 'volume', 'restore', 'rows')
    succeeds(api, 'volume', 'undelete', '-replace', 'rows')
    writer.continues('after undelete -replace', saved)
    said = api.command('volume', 'restore', 'rows')[1]
    results.check(wanted in said, f'the restore neither takes nor offers the backup {wanted} of the undeleted data: {said}')


def stalled_bucket(results: Results) -> None:
    minio = start_minio()
    writer = with_bucket(results)
    api = writer.api
    succeeds(api, 'volume', 'backup', '-detach', 'rows')
    host.until('the last pass has begun', is_any_frozen)
    minio.send_signal(signal.SIGSTOP)
    host.until('the task goes on', lambda: not is_any_frozen(), seconds=40)
    writer.has_all('while the bucket stalls')
    await_state('the failure is a problem', lambda: problems(api) == ['volume rows: backups fail'])
    minio.send_signal(signal.SIGCONT)
    saved = writer.lines()
    back_up(api, 'rows')

    minio.send_signal(signal.SIGSTOP)
    succeeds(api, 'volume', 'restore', '-detach', 'rows')
    query = ('operator', 'sql', "SELECT kind || ' of ' || subject FROM procedures")
    results.check('restore of rows' in succeeds(api, *query), 'the SQL view lacks the restore')
    results.equal('the procedures', [row.split()[1] for row in succeeds(api, 'procedure', 'list').splitlines()[1:]], ['restore'])
    fails(results, api, 'restore', 'volume', 'backup', 'rows')
    succeeds(api, 'procedure', 'cancel', 'rows')
    host.until('the restore has ended', lambda: 'restore of rows' not in succeeds(api, *query))
    minio.send_signal(signal.SIGCONT)
    writer.has_all('after a canceled restore')
    succeeds(api, 'volume', 'restore', 'rows')
    writer.continues('after the next restore', saved)
    for words in (['procedure', 'list', '-all'], ['history', '-since', '1h'], ['history', 'rows']):
        code, said = api.command(*words)
        results.check(code == 0 and 'restore' in said and 'canceled' in said, f'{words} ends with {code}, without the canceled restore: {said}')


def root_acl(results: Results) -> None:
    cluster = Fleet(1, 1)
    api = cluster.api
    # The kernel's form of user::rwx, user:1234:rwx, group::---, mask::rwx, other::---.
    acl = struct.pack('<I', 2) + b''.join(struct.pack('<HHi', *entry) for entry in [(1, 7, -1), (2, 7, 1234), (4, 0, -1), (16, 7, -1), (32, 0, -1)])
    attributes = {'system.posix_acl_access': acl, 'system.posix_acl_default': acl}
    create(api, 'made')
    (host.WORK / 'mine').mkdir()
    succeeds(api, 'volume', 'register', host.write('mine.hcl', f"""type = "host"\nname = "registered"
        node_id = "{node_of(api, cluster.clients[0])['ID']}"\nhost_path = "{host.WORK}/mine"\n{block()}"""))

    def rights(path: pathlib.Path) -> Any:
        return path.stat().st_mode, path.stat().st_uid, {key: os.getxattr(path, key) for key in os.listxattr(path)}
    for name in ('made', 'registered'):
        top = folder(api, name)
        (top / 'lines').write_text('older than the default ACL\n')
        os.chown(top, 1000, 1000)
        for key, value in attributes.items():
            os.setxattr(top, key, value)
        before = {path: rights(path) for path in (top, top / 'lines')}
        back_up(api, name)
        os.removexattr(top, 'system.posix_acl_access')
        succeeds(api, 'volume', 'restore', name)
        for path, wanted in before.items():
            results.equal(f'the rights of {path} in the volume {name}', rights(path), wanted)


def upgrade_agent(api: Member, member: Member) -> None:
    member.stop()
    member.program = programs.OURS
    member.start()
    host.until('there is a leader', lambda: api.get('/v1/status/leader') and api.get('/v1/nodes'))


def level_of(api: Member, member: Member) -> str:
    return str(api.get(f'/v1/node/{node_of(api, member)["ID"]}')['Attributes']['nomad.feature_level'])


def upgrade(results: Results) -> None:
    """The last release makes the volume and its repository. The server and one node are upgraded first."""
    ours, programs.OURS = programs.OURS, programs.path('last-release')
    writer, saved = backed_up(results, Fleet(1, 2))
    programs.OURS = ours
    api, (new, old) = writer.api, writer.nodes()
    upgrade_agent(api, api)
    upgrade_agent(api, new)
    await_state('one node is upgraded', lambda: level_of(api, new) != level_of(api, old) and all(
        one['Status'] == 'ready' for one in api.get('/v1/nodes')))
    writer.has_all('after the upgrade', new)
    for node in (old, new):
        succeeds(api, 'volume', 'move', 'rows', node.name)
        writer.has_all(f'after the move to {node.program}', node)
    for node in (old, new):
        latest = writer.writes()
        succeeds(api, 'volume', 'restore', 'rows', node.name)
        saved = writer.continues(f'after the restore on {node.program}', saved, latest[-1], node)
        back_up(api, 'rows')
    upgrade_agent(api, old)
    await_state('both nodes are upgraded', lambda: level_of(api, new) == level_of(api, old))
    writer.rest_is_in_trash()
    succeeds(api, 'volume', 'move', 'rows', old.name)
    writer.continues('after the last upgrade', saved, node=old)
    results.equal('the problems of the volume', causes(api) + problems(api), [])


def dump_on_last_release(results: Results) -> None:
    """Such a node would not keep the data that the dump overwrites."""
    ours, programs.OURS = programs.OURS, programs.path('last-release')
    cluster = Fleet(1, 1)
    programs.OURS = ours
    api, node = cluster.api, cluster.clients[0]
    create(api, 'rows', command='echo dump', restore_command='cat >/data/fed')
    writer = Writer(results, cluster)
    back_up(api, 'rows')
    upgrade_agent(api, api)
    fails(results, api, f'node {node.name} needs release 0.7', 'volume', 'restore', 'rows')
    results.check(not (folder(api, 'rows') / 'fed').exists(), 'restore_command has run')
    writer.has_all('after the refusal')


SCENARIOS = [Scenario('copies-undelete', ['restic'], undelete), Scenario('copies-older-snapshot', ['restic'], older_snapshot),
             Scenario('copies-returning-node', ['restic'], returning_node), Scenario('copies-fork', ['restic'], fork),
             Scenario('copies-stand-in', ['restic'], stand_in), Scenario('copies-emptied', ['restic'], emptied),
             Scenario('copies-revert', ['restic', 'minio'], revert), Scenario('copies-stalled-bucket', ['restic', 'minio'], stalled_bucket),
             Scenario('copies-namesake', ['restic', 'minio'], namesake),
             Scenario('copies-root-acl', ['restic'], root_acl), Scenario('copies-of-last-release', ['restic', 'last-release'], upgrade),
             Scenario('dump-on-last-release', ['restic', 'last-release'], dump_on_last_release)]
