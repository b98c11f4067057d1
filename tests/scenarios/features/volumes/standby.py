# SPDX-License-Identifier: MPL-2.0
"""A volume with a standby beside the other procedures, through restarts, and on disks that fill up."""
import os
import pathlib
import struct
import time
from typing import Any

from features.volumes.backups import back_up, block, fails, restarts
from features.volumes.volume_copies import Writer, await_entry, lines, node_of, trash
from features.volumes.volumes import CREATE, SPECIFICATION, facts, folder, homes, plant, succeeds
from harness import fleet, host, programs
from harness.client import await_state
from harness.fleet import Fleet, Member
from harness.scenario import Results, Scenario

STANDBY = 'standby {\nevery = "1s"\n}\n'
LEASE_SECONDS = 33


def lacks_pool() -> str:
    has_btrfs = os.path.exists('/dev/btrfs-control') or os.path.exists('/sys/fs/btrfs')
    return '' if has_btrfs and os.path.exists('/dev/loop-control') else 'the kernel has no Btrfs, or no loop devices'


def disk_of(node: str) -> pathlib.Path:
    return host.WORK / node / 'host_volumes'


def small_disks(*nodes: str) -> None:
    """A pool takes a share of the free space, and the scenario's files are in memory."""
    for node in nodes:
        host.shell(f'mkdir -p {disk_of(node)}; mount -t tmpfs -o size=1200m,mode=711 tmpfs {disk_of(node)}')


def status(api: Member, name: str = 'rows') -> Any:
    return next((one.get('StandbyStatus', {}) for one in api.get('/v1/volumes?type=host') or [] if one['Name'] == name), {})


def await_status(api: Member, text: str = 'at most') -> Any:
    try:
        return host.until(f'the standby says "{text}"', lambda: text in (now := status(api)).get('Description', '') and now, 150)
    except TimeoutError as error:
        raise TimeoutError(f'{error}: {status(api)}') from None


def standby_node(cluster: Fleet) -> Member:
    node = await_status(cluster.api)['NodeID']
    return next(one for one in cluster.clients if node_of(cluster.api, one)['ID'] == node)


def received(node: Member) -> str:
    """Of whole copies. A snapshot shows its files while it still arrives, and counts only once its receipt names it."""
    return host.shell(f'for one in {disk_of(node.name)}/.pool/received/*/*; do '
                      'grep -qsF "${one##*/}" "${one%/*}.json" && cat "$one"/*/lines; done 2>/dev/null || true')


def outlasts_lease(path: pathlib.Path, standby: Member) -> None:
    began = time.time()
    host.until('the task writes after the end of a lease', lambda: (path / 'lines').stat().st_mtime > began + LEASE_SECONDS)
    last = lines(path)[-1]
    host.until('the standby gets its lines', lambda: last in received(standby))


def procedures(results: Results) -> None:
    small_disks('c0', 'c1', 'c2')
    cluster = Fleet(1, 3, patient=True)
    api, plain = cluster.api, SPECIFICATION.format(name='rows') + block()
    succeeds(api, 'volume', 'create', host.write('volume.hcl', plain))
    writer = Writer(results, cluster, '')
    plant(folder(api, 'rows') / 'tree')
    tree = facts(folder(api, 'rows') / 'tree')
    fails(results, api, 'has no standby block', 'volume', 'failover', 'rows')
    succeeds(api, 'volume', 'create', '-id', 'rows', host.write('volume.hcl', plain + STANDBY))
    standby = standby_node(cluster)
    writer.has_all('in the pool')
    results.equal('the restarts for the move into the pool', restarts(api), [1])

    succeeds(api, 'volume', 'move', 'rows')
    writer.has_all('after a move to the standby', standby)
    results.equal('the bytes that the move has sent as files', api.get('/v1/volumes/moves')[0]['Bytes'], 0)
    standby = standby_node(cluster)
    results.check('is not down' in succeeds(api, 'volume', 'failover', 'rows'), 'no warning that the node works')
    writer.has_all('after a failover from a node that works', standby)
    results.equal('the files after a move and a failover', facts(folder(api, 'rows') / 'tree'), tree)

    earlier = writer.lines()
    backup = back_up(api, 'rows')
    last = writer.writes()[-1]
    succeeds(api, 'volume', 'restore', 'rows', backup)
    writer.continues('after a restore', earlier, last)
    standby = standby_node(cluster)
    host.until('the standby has the restored data', lambda: earlier[-1] in (now := received(standby)) and last not in now)
    succeeds(api, 'volume', 'undelete', '-replace', await_entry(api, 'replaced', last)['ID'])
    host.until('the standby has the undeleted data', lambda: last in received(standby))
    writer.rest_is_in_trash()

    writer.stop()
    succeeds(api, 'volume', 'delete', '-type', 'host', '-purge', 'rows')
    host.until('the pools are empty', lambda: api.command('volume', 'trash', '-empty', '-yes') and not host.shell(
        f'find {host.WORK}/c?/host_volumes/.pool -type f 2>/dev/null | cat -v'))


def leases(results: Results) -> None:
    small_disks('c0', 'c1')
    cluster = Fleet(1, 2)
    api = cluster.api
    writer = Writer(results, cluster, CREATE.replace('{', '{\n' + STANDBY.replace('}', 'failover = true\n}'), 1))
    primary, standby = writer.nodes()
    await_status(api)
    path = folder(api, 'rows')
    for agent in (api, primary, standby):
        agent.stop()
    primary.start()
    standby.start()
    outlasts_lease(path, standby)
    api.start()
    await_status(api)
    primary.command('node', 'meta', 'apply', 'back=yes')
    await_state('the node has reported', lambda: 'back' in (api.get(f'/v1/node/{node_of(api, primary)["ID"]}')['Meta'] or {}))
    results.equal('the restarts of a new task, also without the servers', restarts(api), [0])

    earlier = writer.writes()
    host.until('the standby has the last line', lambda: earlier[-1] in received(standby))
    primary.process.terminate()
    primary.process.wait()
    problem = await_state('the problem names the command', lambda: next((
        one for one in api.get('/v1/problems') if one['Cause'] == 'standby_lagging' and 'nomad volume failover' in one['Remedy']), None))
    results.check('was stopped' in problem['Detail'], f'the orderly stop is not the reason in: {problem["Detail"]}')
    results.equal('the failover after an orderly stop', status(api).get('LastFailover'), None)
    fails(results, api, 'run: nomad volume failover', 'volume', 'restore', '-lost')
    said = succeeds(api, 'volume', 'failover', 'rows')
    results.check('with the copy of 2' in said and 's old' in said, f'the age of the copy is not in: {said}')
    old = lines(path)
    writer.continues('after the failover', earlier, old[-1], standby)
    results.equal('the lines of the task whose agent has stopped', len(lines(path)), len(old))
    primary.start()
    await_entry(api, 'replaced', old[-1])
    results.equal('the new standby', standby_node(cluster).name, primary.name)
    results.equal('the trash', [one['Reason'] for one in trash(api)], ['replaced'])


def command(kind: int, attributes: dict[int, bytes]) -> bytes:
    """One command of the stream of `btrfs send`."""
    body = b''.join(struct.pack('<HH', key, len(value)) + value for key, value in attributes.items())
    checksum = 0
    for byte in struct.pack('<IHI', len(body), kind, 0) + body:
        checksum ^= byte
        for _ in range(8):
            checksum = checksum >> 1 ^ 0x82f63b78 * (checksum & 1)
    return struct.pack('<IHI', len(body), kind, checksum) + body


def escaping_stream() -> bytes:
    """A subvolume, a link to the scenario's directory, and a file behind that link."""
    uuid, transaction, inode, path, target, one = 1, 2, 3, 15, 17, struct.pack('<Q', 1)
    return b''.join([b'btrfs-stream\0\1\0\0\0', command(1, {path: b'wrong', uuid: b'u' * 16, transaction: one}),
                     command(8, {path: b'out', inode: one, target: bytes(host.WORK)}), command(3, {path: b'out/escaped', inode: one}), command(21, {})])


def fill_until_reported(api: Member, path: pathlib.Path) -> None:
    """In steps, since Btrfs only estimates its free space, and frees deleted snapshots later."""
    def reported() -> bool:
        if (free := os.statvfs(path).f_bavail * 4096) > 110 << 20:
            host.shell(f'fallocate -l {(free - (80 << 20)) // 2} $(mktemp {path}/fillerXXXX) || true; sync -f {path}')
        return 'too full' in status(api).get('Description', '')
    host.until(f'the standby says that {path} is too full', reported, 150)


def disks(results: Results) -> None:
    """c0 has an image file, c1 has Btrfs, and c2 has neither."""
    small_disks('c0')
    host.shell(f"""cd {host.WORK}; truncate -s 2g disk; mkfs.btrfs -q disk; mkdir -p sbin {disk_of('c1')}; mount -o loop disk {disk_of('c1')}""")
    host.write('sbin/btrfs', f'#!/bin/sh\n[ $1 = send -a -e {host.WORK}/stream ] && exec cat {host.WORK}/stream\n'
               f'exec {programs.path("btrfs")} "$@"\n').chmod(0o755)
    os.environ['PATH'] = f'{host.WORK}/sbin:{os.environ["PATH"]}'
    cluster = Fleet(1, 3, patient=True)
    api, (_, native, bare) = cluster.api, cluster.clients
    bare.stop()
    host.start('c2', 'unshare', '--mount', 'sh', '-c', f'mount --bind /dev/null {programs.path("mkfs.btrfs")}; exec {programs.OURS} agent -config {bare.config}')
    await_state('c2 lacks its tools', lambda: 'btrfs-progs' in str(api.get(f'/v1/node/{node_of(api, bare)["ID"]}')) and node_of(api, bare)['Status'] == 'ready')

    def on(node: Member) -> pathlib.Path:
        return host.write('volume.hcl', SPECIFICATION.format(name='rows') + STANDBY + f'node_id = "{node_of(api, node)["ID"]}"')
    fails(results, api, 'btrfs-progs is missing', 'volume', 'create', on(bare))
    succeeds(api, 'volume', 'create', on(cluster.clients[0]))
    writer = Writer(results, cluster, '')
    await_status(api)
    fails(results, api, 'btrfs-progs is missing', 'volume', 'move', 'rows', 'c2')

    (host.WORK / 'stream').write_bytes(escaping_stream())
    await_status(api, 'out/escaped')
    results.check(not (host.WORK / 'escaped').exists(), 'a stream has written outside of its folder')
    (host.WORK / 'stream').unlink()
    await_status(api)

    image, path = disk_of('c0') / '.pool.img', folder(api, 'rows')
    size = image.stat().st_size
    host.shell(f'fallocate -l 400m {path}/large')
    host.until('the image file grows', lambda: image.stat().st_size > size and os.statvfs(path).f_bavail * 4096 > 300 << 20)
    results.check(image.stat().st_blocks * 512 >= image.stat().st_size, 'the image file has holes')
    host.shell(f'mount -o remount,size={image.stat().st_size + (64 << 20)} {disk_of("c0")}')
    for full in (path, disk_of('c1')):
        earlier = writer.writes()
        host.until('the standby has the last line', lambda: earlier[-1] in received(native))  # noqa: B023
        fill_until_reported(api, full)
        results.check(earlier[-1] in received(native), f'the standby has lost its copy when {full} was full')
        writer.has_all(f'while {full} is full')
        host.shell(f'rm {full}/filler*; btrfs -q subvolume sync {full}/.; sync -f {full}')
        await_status(api)
    (path / 'large').unlink()
    succeeds(api, 'volume', 'move', 'rows')
    writer.has_all('on the Btrfs of the node', native)
    results.equal('the node and the standby', (homes(api)['rows'], standby_node(cluster).name), ('c1', 'c0'))
    results.equal('the running tasks', len(fleet.running(api, 'writer')), 1)


NEEDS = ['btrfs', 'mkfs.btrfs']
SCENARIOS = [Scenario('standby-procedures', [*NEEDS, 'restic'], procedures, lacks_pool), Scenario('standby-leases', NEEDS, leases, lacks_pool),
             Scenario('standby-disks', NEEDS, disks, lacks_pool)]
