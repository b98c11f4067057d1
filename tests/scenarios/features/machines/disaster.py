# SPDX-License-Identifier: MPL-2.0
"""The bucket and the recovery key suffice: `cluster init -restore` from S3 and from a directory, pushed images, and -trial."""
import json
import pathlib
import re
import shutil

from features.images.pushing import NO_NETWORK, archive, edition
from features.volumes.backups import S3_KEYS, block
from features.volumes.database import cut_power
from features.volumes.volumes import SPECIFICATION
from harness import host, programs
from harness.client import await_state
from harness.machines import SWITCH, Machine, join_command, plug_in_switch, recovery_key
from harness.scenario import Results, Scenario
from kernel.containers import NEEDS, container

BUCKET = 's3://bucket/nomad'
KEYS = f'export {S3_KEYS} AWS_DEFAULT_REGION=eu-west-1'


def push(machine: Machine, text: str) -> None:
    (machine.home / 'image.tar').write_bytes(archive('shop/web:1', edition(text)))
    machine.ok('nomad image push image.tar')


def run_shop(machine: Machine, text: str) -> None:
    push(machine, text)
    machine.write('shop.nomad', container('shop', 'cat /edition; trap exit TERM; sleep 1000 & wait', NO_NETWORK, 'shop/web:1', 'oci',
                                          group='update { min_healthy_time = "1ms" }\ndisconnect { lost_after = "1h" }'))
    machine.ok('nomad job run -detach shop.nomad')
    await_shop(machine, text)


def await_shop(machine: Machine, text: str) -> None:
    host.until(f'{machine.name} runs the image', lambda: [
        machine.run(f'nomad alloc logs {one["ID"]}')[1].strip()
        for one in machine.get('/v1/allocations') or [] if one['ClientStatus'] == 'running'] == [text])


def back_up(machine: Machine) -> str:
    return str(json.loads(machine.ok('nomad cluster backup -now -json'))['Where'])


def await_nodes(machine: Machine, *expected: str) -> None:
    await_state(f'the nodes are {expected}', lambda: sorted(
        f'{one["Name"]} {one["Status"]}' for one in machine.get('/v1/nodes') or []) == list(expected))


def written(folder: pathlib.Path, pattern: str) -> dict[pathlib.Path, int]:
    return {path: path.stat().st_mtime_ns for path in folder.rglob(pattern)}


def drill(results: Results, production: Machine, restore: str, stored: pathlib.Path) -> None:
    trial, before = Machine('drill', 4), written(stored, '*')
    trial.ok('iptables -A OUTPUT -d 10.8.0.0/30')
    printed = trial.set_up(f'{restore} -trial')
    results.check('the jobs do run' in printed, printed)
    await_nodes(trial, 'drill ready', 'one down', 'two down')
    await_shop(trial, 'one')
    for secret in ('/etc/nomad.d/tls/ca.pem', '/var/lib/nomad/server/serf.keyring'):
        results.check(trial.ok(f'cat {secret}') != production.ok(f'cat {secret}'), f'the trial has the same {secret}')
    results.check('hush' in trial.ok('nomad var get secret'), 'the trial cannot read a variable')
    trial.ok('nomad operator snapshot save trial.snap')
    results.check('of a trial' in production.run(f'nomad operator snapshot restore {trial.home}/trial.snap')[1], 'production takes a trial')
    production.ok('nomad operator snapshot save real.snap')
    trial.ok(f'nomad operator snapshot restore {production.home}/real.snap; nomad context set -token {production.token()}')
    await_nodes(trial, 'drill ready', 'one down', 'two down')
    results.check('a trial cluster makes no' in trial.run('nomad cluster backup -now')[1], 'a restore ends the trial')
    results.equal('the packets to production', re.findall(r'-d 10.8.0.0/30 -c (\d+)', trial.ok('iptables -v -S OUTPUT')), ['0'])
    results.equal('the bucket', written(stored, '*'), before)
    cut_power(trial)


def bucket(results: Results) -> None:
    plug_in_switch()
    stored = host.WORK / 'minio/bucket'
    stored.mkdir(parents=True)
    host.start('minio', programs.path('minio'), 'server', '--address', f'{SWITCH}:9000', stored.parent, env={
        'HOME': str(host.WORK), 'MINIO_ROOT_USER': 'backup', 'MINIO_ROOT_PASSWORD': 'se/cret+key', 'MINIO_UPDATE': 'off',
        'MINIO_BROWSER': 'off', 'MINIO_REGION': 'eu-west-1'})
    host.until('MinIO answers', lambda: host.http(f'http://{SWITCH}:9000/minio/health/cluster')[0] == 200)
    # They fill the first page of each list of the images.
    host.shell(f"""curl -sf --aws-sigv4 aws:amz:eu-west-1:s3 -u backup:se/cret+key -H x-amz-content-sha256:UNSIGNED-PAYLOAD \\
        -X PUT -d '' 'http://{SWITCH}:9000/bucket/nomad/pushed-images/a[1-1000]'""")
    one, two, other = Machine('one', 1), Machine('two', 2), Machine('other', 3)
    printed = one.set_up(f'{KEYS}; nomad cluster init -backup-to {BUCKET}')
    restore = f'{KEYS} NOMAD_RECOVERY_KEY={recovery_key(printed)}; nomad cluster init -restore {BUCKET}'
    first = back_up(one)
    run_shop(one, 'one')
    two.set_up(join_command(printed, 'client'))
    push(one, 'unused')  # takes the name from the image that runs
    one.ok('nomad var put secret word=hush')
    back_up(one)
    pieces = written(stored, 'blob-*')
    newest = back_up(one)
    other.set_up(f'{KEYS}; nomad cluster init -backup-to {BUCKET}')
    back_up(other)
    cut_power(other)
    results.check(bool(pieces) and written(stored, 'blob-*') == pieces, 'the images are not saved exactly once')

    fresh = Machine('fresh', 5)
    for command, expected in [(restore, newest), (restore.replace(BUCKET, first), first), (restore + '/none', 'has no backups'),
                              (f'export AWS_REGION=us-west-2; {restore}', 'set AWS_REGION=eu-west-1'),
                              (restore.replace(recovery_key(printed), 'A' * 43 + '='), 'does not decrypt any')]:
        said = fresh.run(f'{command} -plan')[1]
        results.check(expected in said and not fresh.files(), f'{command}: {said}')
    drill(results, one, restore, stored)

    cut_power(one)
    cut_power(two)
    printed = fresh.set_up(f'{restore} -name one')
    results.check(newest in printed and 'is not restored' not in printed, printed)
    results.equal('the nodes that are down at once', [node['Name'] for node in fresh.get('/v1/nodes') if node['Status'] == 'down'], ['one'])
    fresh.ok('nomad cluster remove -force two')
    await_shop(fresh, 'one')
    results.equal('the names of the image', [image['Names'] or [] for image in fresh.get('/v1/images') if image['Jobs']], [[]])
    results.check(back_up(fresh) in fresh.ok(f'{restore} -plan'), 'the backups do not go on in the bucket')
    results.equal('the saved images', written(stored, 'blob-*'), pieces)


def directory(results: Results) -> None:
    plug_in_switch()
    place, moved = host.WORK / 'place', host.WORK / 'moved'
    one, two, three = Machine('one', 1), Machine('two', 2), Machine('three', 3)
    key = recovery_key(one.set_up(f'nomad cluster init -backup-to {place}'))
    back_up(one)
    run_shop(one, 'one')
    layer = max((one.home / 'lib/nomad/client/pushed').glob('*/*'), key=lambda file: file.stat().st_size)
    whole = layer.read_bytes()
    layer.write_bytes(b'!' + whole[1:])
    code, said = one.run('nomad cluster backup -now')
    results.check(code == 1 and 'shop/web:1' in said and 'does not match' in said, said)
    await_state('the failure is a problem', lambda: 'pushed images' in json.dumps(one.get('/v1/problems')))
    layer.write_bytes(whole)
    back_up(one)
    first = set(place.rglob('blob-*'))
    results.check(all(b'edition' not in file.read_bytes() for file in first), 'a layer is not encrypted')
    run_shop(one, 'two')
    back_up(one)
    results.check(first < set(place.rglob('blob-*')), 'a kept backup has lost its image')
    for file in place.glob('*.snap'):
        file.unlink()
    one.write('volume.hcl', SPECIFICATION.format(name='data') + block())
    one.ok('nomad volume create volume.hcl')
    back_up(one)
    results.equal('the pruned pieces: a layer and a configuration', len(first - set(place.rglob('blob-*'))), 2)
    pathlib.Path(back_up(one)).write_text('damaged')
    cut_power(one)

    shutil.move(place, moved)
    restore = f'export NOMAD_RECOVERY_KEY={key}; nomad cluster init -restore {moved}'
    printed = two.set_up(restore)
    results.check('skipping the damaged' in printed, printed)
    host.until('the next command is named', lambda: 'nomad volume restore -lost' in (host.WORK / 'two.log').read_text())
    await_shop(two, 'two')
    await_state('the copy is complete', lambda: any(
        (copy['NodeName'], copy['State']) == ('two', 'complete') for copy in two.get('/v1/image?name=shop/web:1')['Copies']))
    results.equal('the place of the next backup', pathlib.Path(back_up(two)).parent, moved)
    cut_power(two)
    next(moved.rglob('blob-*')).write_text('damaged')
    printed = three.set_up(restore)
    results.check('shop/web:1 of namespace default is not restored' in printed, printed)


SCENARIOS = [Scenario('disaster-bucket', ['minio', 'curl', 'iptables', *NEEDS], bucket), Scenario('disaster-directory', ['restic', *NEEDS], directory)]
