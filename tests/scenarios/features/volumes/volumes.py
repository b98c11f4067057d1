# SPDX-License-Identifier: MPL-2.0
"""Host volumes that move, that jobs create, and that have twins; and what a copy keeps of files."""
import hashlib
import os
import pathlib
import re
import signal
import stat
from typing import Any

from harness import fleet, host, programs
from harness.client import await_state
from harness.fleet import Fleet, Member
from harness.machines import Machine, join_command, plug_in_switch
from harness.scenario import Results, Scenario

# Appends the next number to a file in each volume. A gap or a repeat shows that a task had an incomplete copy.
COUNTER = 'while :; do for v in {volumes}; do f=/$v/count-$NOMAD_GROUP_NAME; touch $f; echo $(($(wc -l <$f) + 1)) >>$f; done; sleep 0.1; done'
CREATE = 'create {\nparameters {\nmode = "0777"\n}\n}'
SPECIFICATION = 'type = "host"\nname = "{name}"\nplugin_id = "mkdir"\nparameters {{\nmode = "0777"\n}}\n'


def counting_job(name: str, groups: dict[str, list[str]], more: str = '') -> str:
    text = ''
    for group, volumes in groups.items():
        one = fleet.job(name, COUNTER.format(volumes=' '.join(volumes)), driver='exec',
                        group='update { min_healthy_time = "10ms" }\n' + ''.join(
                            f'volume "{volume}" {{\ntype = "host"\nsource = "{volume}"\n{more}\n}}\n' for volume in volumes),
                        task=''.join(f'volume_mount {{\nvolume = "{volume}"\ndestination = "/{volume}"\n}}\n' for volume in volumes))
        text += one[one.index('group "g"'):one.rindex('}')].replace('group "g"', f'group "{group}"')
    return f'job "{name}" {{\n{text}}}\n'


def plant(top: pathlib.Path) -> None:
    """One file of each kind that a copy must keep."""
    (top / 'dir/empty').mkdir(parents=True)
    odd = top / os.fsdecode(b'dir/no utf-8 \xff')
    odd.write_bytes(os.urandom(9_000_000))
    os.link(odd, top / 'second')
    with open(top / 'sparse', 'wb') as file:
        file.seek(20_000_000)
        file.write(b'middle')
        file.truncate(50_000_000)
    (top / 'link').symlink_to('/etc/passwd')
    os.mkfifo(top / 'pipe')
    for number, path in enumerate([odd, top / 'link', top / 'pipe', top / 'sparse', top / 'dir'], 1):
        os.chown(path, 1000 + number, 2000 + number, follow_symlinks=False)
        os.setxattr(path, 'trusted.note', b'a\0b', follow_symlinks=False)
        os.utime(path, ns=(10 ** 15, number * 10 ** 17 + 123), follow_symlinks=False)
    odd.chmod(0o4751)
    (top / 'dir').chmod(0o2550)


def facts(top: pathlib.Path) -> dict[str, Any]:
    found = {}
    for path in [top, *top.rglob('*')]:
        info = path.lstat()
        content = (hashlib.sha256(path.read_bytes()).hexdigest(), info.st_nlink, info.st_blocks * 512 < info.st_size // 2) \
            if stat.S_ISREG(info.st_mode) else os.readlink(path) if path.is_symlink() else None
        attributes = {name: os.getxattr(path, name, follow_symlinks=False) for name in os.listxattr(path, follow_symlinks=False)}
        found[str(path.relative_to(top))] = (info.st_mode, info.st_uid, info.st_gid, info.st_mtime_ns, attributes, content)
    return found


def homes(api: Member) -> dict[str, str]:
    names = {node['ID']: node['Name'] for node in api.get('/v1/nodes')}
    return {volume['Name']: names[volume['NodeID']] for volume in api.get('/v1/volumes?type=host')}


def folder(api: Member, name: str) -> pathlib.Path:
    volume, = api.get(f'/v1/volumes?type=host&prefix={name}')
    return pathlib.Path(api.get(f'/v1/volume/host/{volume["ID"]}')['HostPath'])


def await_offer(api: Member, name: str) -> None:
    """`volume create` and `register` may end before the servers have the node's new list of volumes, which a move needs."""
    await_state(f'{name} is ready', lambda: [one['State'] for one in api.get(f'/v1/volumes?type=host&prefix={name}') or []] == ['ready'])


def copies() -> list[str]:
    """The node of each directory of a volume."""
    return sorted(path.parts[-3] for path in host.WORK.glob('*/host_volumes/*-*'))


def places(api: Member, job: str) -> list[str]:
    return [one['NodeName'] for one in fleet.running(api, job) if one['DesiredStatus'] == 'run']


def counts_on(results: Results, file: pathlib.Path, at_least: int = 0) -> int:
    before = len(file.read_text().split()) if file.exists() else 0
    results.check(before >= at_least, f'{file} has {before} numbers, but had {at_least}')
    numbers = host.until(f'{file} grows', lambda: file.exists() and len(now := file.read_text().split()) > before and now)
    results.equal(f'the numbers in {file}', numbers, [str(number) for number in range(1, len(numbers) + 1)])
    return len(numbers)


def succeeds(api: Member, *words: Any) -> str:
    code, said = api.command(*words)
    assert code == 0, f'{words}: {said}'
    return said


def move(results: Results) -> None:
    api = Fleet(1, 2).api
    fleet.submit(api, counting_job('shop', {'db': ['rows'], 'cache': ['keys'], 'tool': ['rows', 'keys']}, CREATE))
    source, = set(await_state('the job runs', lambda: len(found := places(api, 'shop')) == 3 and found))
    target = 'c1' if source == 'c0' else 'c0'
    results.equal('the volumes that the job has created', homes(api), {'rows': source, 'keys': source})
    plant(folder(api, 'rows') / 'tree')
    planted, counted = facts(folder(api, 'rows') / 'tree'), counts_on(results, folder(api, 'keys') / 'count-cache')

    succeeds(api, 'volume', 'move', 'rows', target)
    results.equal('the nodes of the volumes', homes(api), {'rows': target, 'keys': target})
    results.equal('the nodes of the groups', places(api, 'shop'), [target] * 3)
    results.equal('the copies', copies(), [target] * 2)
    results.equal('the moved files', facts(folder(api, 'rows') / 'tree'), planted)
    counted = counts_on(results, folder(api, 'keys') / 'count-cache', counted)

    # What cannot be copied undoes the move before the job is stopped.
    os.mknod(folder(api, 'rows') / 'device', stat.S_IFCHR | 0o600, os.makedev(1, 3))
    allocations = len(api.allocations('shop'))
    code, said = api.command('volume', 'move', 'keys')
    results.check(code == 1 and 'device file' in said, f'the move of a device ends with {code}: {said}')
    await_state('the copy is deleted', lambda: {one['Stage'] for one in api.get('/v1/volumes/moves')} == {'done', 'undone'})
    results.equal('the copies and allocations after that', (copies(), len(api.allocations('shop'))), ([target] * 2, allocations))
    (folder(api, 'rows') / 'device').unlink()

    succeeds(api, 'node', 'drain', '-enable', '-yes', '-move-volumes', target)
    results.equal('the copies and groups after a drain', (copies(), places(api, 'shop')), ([source] * 2, [source] * 3))
    results.equal('the files after a drain', facts(folder(api, 'rows') / 'tree'), planted)
    counts_on(results, folder(api, 'keys') / 'count-cache', counted)
    code, said = api.command('node', 'drain', '-enable', '-yes', '-move-volumes', source)
    results.check(code == 1 and 'no other node can take it' in said, f'a drain without a target ends with {code}: {said}')
    results.check(not any(node['Drain'] for node in api.get('/v1/nodes')), 'the refused drain has begun')


def kinds(results: Results) -> None:
    """Volumes of each instance and of each node, a pinned volume, a registered directory, and a canceled move."""
    cluster = Fleet(1, 2)
    api = cluster.api
    apart = counting_job('apart', {'g': ['own']}, f'per_alloc = true\n{CREATE}')
    fleet.submit(api, apart.replace('update {', 'count = 2\nconstraint { distinct_hosts = true }\nupdate {'))
    fleet.submit(api, counting_job('local', {'g': ['local']}, CREATE).replace('{', '{\ntype = "system"', 1))
    fleet.submit(api, counting_job('bound', {'g': ['paths']}, CREATE.replace('{', '{\npinned = true', 1)))
    await_state('the jobs run', lambda: [len(places(api, job)) for job in ('apart', 'local', 'bound')] == [2, 2, 1])
    results.equal('the volumes', sorted(one['Name'] for one in api.get('/v1/volumes?type=host')), ['local', 'local', 'own[0]', 'own[1]', 'paths'])
    for name, cause in (('paths', 'uses paths of the host'), ('own[0]', 'distinct_hosts'), ('none', 'No host volume')):
        code, said = api.command('volume', 'move', name)
        results.check(code == 1 and cause in said, f'the move of {name} ends with {code}: {said}')

    plant(host.WORK / 'mine/tree')
    source = next(node['ID'] for node in api.get('/v1/nodes') if node['Name'] == 'c0')
    succeeds(api, 'volume', 'register', host.write('mine.hcl', f'type = "host"\nname = "mine"\nnode_id = "{source}"\nhost_path = "{host.WORK}/mine"'))
    await_offer(api, 'mine')
    cluster.clients[1].process.send_signal(signal.SIGSTOP)
    succeeds(api, 'volume', 'move', '-detach', 'mine')
    results.check('is under way' in api.command('volume', 'delete', '-type', 'host', 'mine')[1], 'a volume is deleted during its move')
    succeeds(api, 'volume', 'move', '-cancel', 'mine')
    cluster.clients[1].process.send_signal(signal.SIGCONT)
    await_state('the move is undone', lambda: [one['Stage'] for one in api.get('/v1/volumes/moves')] == ['undone'])
    results.check('so it is kept' in succeeds(api, 'volume', 'move', 'mine'), 'the registered directory is not named')
    results.equal('the copy of a registered directory', facts(folder(api, 'mine')), facts(host.WORK / 'mine'))


def twins(results: Results) -> None:
    api = Fleet(1, 2).api
    file = host.write('rows.hcl', SPECIFICATION.format(name='rows'))
    results.check('Warning' not in succeeds(api, 'volume', 'create', file), 'the first volume has a warning')
    job = counting_job('db', {'db': ['rows']})
    fleet.submit(api, job)
    home, = await_state('the job runs', lambda: places(api, 'db'))
    said = succeeds(api, 'volume', 'create', file)
    results.check('Warning' in said and home in said, f'a repeated create says: {said}')
    results.equal('the volumes', copies(), ['c0', 'c1'])

    succeeds(api, 'node', 'drain', '-enable', '-yes', home)
    succeeds(api, 'job', 'stop', '-purge', 'db')
    succeeds(api, 'system', 'gc')
    code, said = fleet.submit(api, job, '-detach=false')
    results.check(code == 2 and 'allow_empty' in said and not places(api, 'db'), f'beside an empty twin the job ends with {code}: {said}')
    fleet.submit(api, counting_job('db', {'db': ['rows']}, 'allow_empty = true'))
    results.check(await_state('the job runs on the twin', lambda: places(api, 'db')) != [home], 'it runs on the drained node')


def carry_disk(api: Member, source: str) -> pathlib.Path:
    """Drains the node, and returns the new place of the planted files."""
    succeeds(api, 'node', 'drain', '-enable', '-yes', source)
    succeeds(api, 'node', 'eligibility', '-enable', source)
    one, = await_state('the job runs again', lambda: fleet.running(api, 'cache'))
    return host.WORK / f'{one["NodeName"]}/alloc/{one["ID"]}/alloc/data/tree'


def planted_disk(api: Member) -> tuple[str, pathlib.Path]:
    fleet.submit(api, fleet.job('cache', group='ephemeral_disk { migrate = true }\nupdate { min_healthy_time = "10ms" }'))
    one, = await_state('the job runs', lambda: fleet.running(api, 'cache'))
    tree = host.WORK / f'{one["NodeName"]}/alloc/{one["ID"]}/alloc/data/tree'
    plant(tree)
    return one['NodeName'], tree


def disks(results: Results) -> None:
    api = Fleet(1, 2).api
    source, tree = planted_disk(api)
    planted = facts(tree)
    results.equal('the migrated files', facts(carry_disk(api, source)), planted)


def disks_of_last_release(results: Results) -> None:
    cluster = Fleet(1, 2)
    api, old = cluster.api, cluster.clients[1]
    old.stop()
    old.program = programs.path('last-release')
    old.start()
    await_state('the node has the last release', lambda: len({api.get(f'/v1/node/{node["ID"]}')['Attributes']['nomad.feature_level']
                                                             for node in api.get('/v1/nodes')}) == 2)
    node, tree = planted_disk(api)
    planted = facts(tree)
    for _ in range(2):
        results.equal(f'the files from {node}', facts(carry_disk(api, node)), planted)
        node = 'c1' if node == 'c0' else 'c0'


def interrupted(results: Results) -> None:
    """The source, the target and the leader each crash in the stages of a move."""
    cluster = Fleet(3, 2)
    api = cluster.api
    slow = counting_job('db', {'db': ['rows']}, CREATE).replace('update {', 'shutdown_delay = "1s"\nupdate {')
    fleet.submit(api, slow)
    await_state('the job runs', lambda: places(api, 'db'))
    with open(folder(api, 'rows') / 'large', 'wb') as file:
        for _ in range(100):
            file.write(os.urandom(1 << 20))
    large, counted = facts(folder(api, 'rows'))['large'], 0
    order = ['copying', 'stopping', 'finishing', 'starting', 'cleaning', 'done', 'undoing', 'undone']
    for stage, victim in [('copying', 'source'), ('copying', 'target'), ('stopping', 'leader'), ('finishing', 'target'),
                          ('finishing', 'source'), ('starting', 'source'), ('starting', 'target')]:
        source, target = cluster.clients if homes(api)['rows'] == 'c0' else reversed(cluster.clients)
        agent = {'source': source, 'target': target, 'leader': await_state('there is a leader', cluster.leader)}[victim]
        path = '/v1/volumes/move/' + re.findall(r'[0-9a-f-]{36}', succeeds(api, 'volume', 'move', '-detach', 'rows'))[0]

        def reached(path: str = path) -> int:
            return order.index((api.get(path) or {'Stage': 'copying'})['Stage'])
        await_state(f'the move is {stage}', lambda stage=stage: reached() >= order.index(stage))
        agent.process.send_signal(signal.SIGKILL)
        agent.process.wait()
        agent.start()
        host.until(f'the move ends after a crash of the {victim} while {stage}', lambda: order[reached()] in ('done', 'undone'))
        await_state('the job runs on its volume', lambda: places(api, 'db') == [homes(api)['rows']])
        results.equal(f'the copies after a crash of the {victim} while {stage}', copies(), [homes(api)['rows']])
        results.equal('the large file', facts(folder(api, 'rows'))['large'], large)
        counted = counts_on(results, folder(api, 'rows') / 'count-db', counted)


def removal(results: Results) -> None:
    """With TLS and access control. The HTTP port of the machine that leaves is closed, so the data takes the tunnel."""
    plug_in_switch()
    one, two = Machine('one', 1), Machine('two', 2)
    two.set_up(join_command(one.set_up('nomad cluster init'), 'client'))
    await_state('both nodes are ready', lambda: [node['Status'] for node in one.get('/v1/nodes') or []] == ['ready'] * 2)
    one.write('db.hcl', counting_job('db', {'db': ['rows']}, CREATE))
    one.ok('nomad node eligibility -disable one; nomad job run db.hcl; nomad node eligibility -enable one')
    old, = two.home.glob('lib/nomad/host_volumes/*-*')
    plant(old / 'tree')
    planted, counted = facts(old / 'tree'), counts_on(results, old / 'count-db')
    two.ok('iptables -A INPUT -i eth0 -p tcp --dport 4646 -j DROP')
    said = one.ok('nomad cluster remove two')
    results.check('Moved volume "rows" to one' in said and 'strands' not in said, f'the removal says: {said}')
    new, = one.home.glob('lib/nomad/host_volumes/*-*')
    results.equal('the moved files', facts(new / 'tree'), planted)
    results.check(not old.exists(), 'the source is kept')
    counts_on(results, new / 'count-db', counted)


SCENARIOS = [Scenario('volume-move', [], move), Scenario('volume-twins', [], twins), Scenario('volume-kinds', [], kinds),
             Scenario('disk-attributes', [], disks),
             Scenario('disk-of-last-release', ['last-release'], disks_of_last_release),
             Scenario('volume-move-interrupted', [], interrupted), Scenario('volume-move-removal', [], removal)]
