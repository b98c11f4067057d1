# SPDX-License-Identifier: MPL-2.0
"""The instances of a Compose service on two machines: their names, and their volumes through a failure and a drain."""
import json
import re
from typing import Any

from features.images.pushing import archive
from features.network import tunnels
from harness import host, registry
from harness.client import await_state
from harness.machines import Machine, join_command, plug_in_switch
from harness.registry import entry, layer
from harness.scenario import Results, Scenario
from kernel import containers

IDLE = {'image': 'store:1', 'command': ['sleep', '1000'], 'stop_signal': 'SIGKILL', 'restart': 'always', 'mem_limit': '32m'}
# db keeps the time of its file, so that only the time of the change tells it from one of the image.
SERVICES: dict[str, dict[str, Any]] = {
    'cache': {}, 'late': {}, 'db': {'command': ['sh', '-c', 'cp -pn /etc/passwd /store; exec sleep 1000']},
    'web': {'command': ['sh', '-c', 'hostname >/tmp/name; exec httpd -f -h /tmp'], 'x-image-volumes': False}}


def places(admin: Machine) -> dict[str, str]:
    return {one['Name']: one['NodeName'] for one in admin.get('/v1/job/shop/allocations') if one['ClientStatus'] == 'running'}


def volumes(admin: Machine) -> dict[str, str]:
    return {re.split('[_.]', one['Name'])[1]: one['ID'] for one in admin.get('/v1/volumes?type=host')}


def forks(admin: Machine) -> list[Any]:
    return [one for one in admin.get('/v1/problems') if one['Cause'] == 'volume_forked']


def names(results: Results, a: Machine) -> None:
    first = a.ok('nomad compose ps -q web').strip()
    a.ok('nomad compose scale web=2')
    await_state('the second replica runs on a', lambda: places(a).get('shop.web[1]') == 'a')
    results.check(first in a.ok('nomad compose ps -q web'), 'scaling has replaced the first replica')
    for asker in ('cache', '--index 2 web'):
        for number in (1, 2):
            name = a.ok(f'nomad compose exec -T --index {number} web hostname')
            ask = f'nomad compose exec -T {asker} timeout 10 wget -qO- http://shop-web-{number}/name'
            host.until(f'{asker} reaches replica {number}', lambda: all(a.run(ask)[1] == name for _ in range(3)))  # noqa: B023


def instances(results: Results) -> None:
    plug_in_switch()
    a, b = Machine('a', 1), Machine('b', 2)
    for machine in (a, b):
        machine.ok('for engine in docker dockerd podman; do while path=$(which $engine); do mount --bind /dev/null "$path"; done; done')
    join = join_command(a.set_up('nomad cluster init'), 'client')
    b.set_up(join)
    tunnels.await_nodes(a, 2)
    (a.home / 'store.tar').write_bytes(archive('store:1', [registry.base(), layer([entry('store/'), entry('store/seed', 'seed')])], Volumes={'/store': {}}))
    a.write('compose.yaml', json.dumps({'name': 'shop', 'services': {name: {**IDLE, **own} for name, own in SERVICES.items()}}))
    a.ok('nomad image push store.tar; nomad node eligibility -disable a; nomad compose up')
    a.ok('nomad node eligibility -enable a; nomad node eligibility -disable b')
    names(results, a)
    a.ok('nomad node eligibility -enable b')

    old = volumes(a)
    node = next(one['ID'] for one in a.get('/v1/nodes') if one['Name'] == 'b')
    await_state('b reports the unwritten volumes', lambda: sorted(
        a.get(f'/v1/node/{node}')['Attributes'].get('unique.storage.unwritten', '').split()[1:]) == sorted([old['cache'], old['late']]))
    path = a.get(f'/v1/volume/host/{old["late"]}')['HostPath']
    b.crash()
    b.write(f'{path}/last', 'words')
    await_state('the unwritten services run on a', lambda: [places(a).get(f'shop.{name}[0]') for name in ('cache', 'late')] == ['a', 'a'], 240)
    results.equal('the written volume', (volumes(a)['db'], places(a).get('shop.db[0]')), (old['db'], None))

    b.set_up(join)
    host.until('both copies are in the trash', lambda: all(word in a.ok('nomad volume trash') for word in ('deleted', 'replaced')))
    found = await_state('the late write is a problem', lambda: forks(a))
    results.equal('the volumes that are named', [one['ObjectID'] for one in found], [old['late']])
    a.ok(re.findall(r'nomad volume undelete[^.]*', found[0]['Remedy'])[0])
    host.until('late has its write again', lambda: a.run('nomad compose exec -T late cat /store/last')[1] == 'words')
    await_state('the problem ends', lambda: not forks(a))

    host.until('db runs again', lambda: a.run('nomad compose exec -T db touch /store/rows')[0] == 0)
    a.ok('nomad node drain -enable -yes b')
    await_state('all run on a', lambda: list(places(a).values()) == ['a'] * 5)
    results.equal('the files after a plain drain', a.ok('nomad compose exec -T db ls /store').split(), ['passwd', 'rows', 'seed'])


SCENARIOS = [Scenario('compose-instances', [*containers.NEEDS, *tunnels.NEEDS], instances)]
