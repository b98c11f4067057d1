# SPDX-License-Identifier: MPL-2.0
"""A Compose project on three machines: it spreads, avoids a dead tunnel, waits for a reboot, and tells the cost of a loss."""
import collections
import json
import re
from typing import Any

from features.images.pushing import archive
from features.network import tunnels
from harness import acme, host, registry
from harness.client import await_state
from harness.machines import join_command, plug_in_switch
from harness.rebooting import Computer
from harness.scenario import Results, Scenario
from kernel import containers

SERVER = {'image': 'site:1', 'command': ['sh', '-c', 'hostname >/tmp/index.html; exec httpd -f -h /tmp'], 'stop_signal': 'SIGKILL',
          'hostname': '{{.Node.Hostname}}'}
STORES = ['db', *(f'store{n}' for n in range(6))]
PORTS = {f'front{n}': 8000 + n for n in range(4)}


def project() -> str:
    services: dict[str, dict[str, Any]] = {name: {'volumes': [f'{name}:/data']} for name in STORES}
    services['db'] |= {'ports': ['5432:80'], 'restart': 'always', 'deploy': {'placement': {'constraints': ['node.hostname != a']}}}
    services |= {name: {'ports': [f'{port}:80']} for name, port in PORTS.items()}
    services['web'] = {'scale': 3, 'x-ingress': {'host': 'shop', 'port': 80, 'https': False}}
    volumes: dict[str, Any] = {name: {} for name in STORES}
    volumes['db'] = {'x-backup': {'every': '24h', 'keep': 2, 'to': '/var/backups/nomad'}}
    return json.dumps({'name': 'shop', 'services': {name: SERVER | own for name, own in services.items()}, 'volumes': volumes})


def instances(admin: Computer, status: str = 'running') -> list[Any]:
    return [one for one in admin.get('/v1/job/shop/allocations') or [] if one['ClientStatus'] == status]


def services_on(admin: Computer, machine: Computer, status: str = 'running') -> dict[str, str]:
    return {one['TaskGroup']: one['ID'] for one in instances(admin, status) if one['NodeName'] == machine.name}


def await_answers(admin: Computer, asker: Computer, nodes: set[str]) -> None:
    """A request that tries an unreachable instance first takes two seconds at the proxy, and hangs by name."""
    service = min(services_on(admin, asker))
    for way, machine, shell, request in (('its proxy', asker, 'sh', f'curl -sm 1.9 -H Host:shop {asker.ip}'),
                                         ('the name', admin, f'nomad compose exec -T {service} sh', 'timeout 2 wget -qO- http://web')):
        script = f"{shell} -c 'for n in $(seq 30); do {request} || exec echo failed; done'"
        host.until(f'{asker.name} reaches just {nodes} by {way}', lambda: set(machine.run(script)[1].split()) == nodes)  # noqa: B023


def says(results: Results, admin: Computer, command: str, *patterns: str) -> None:
    said = admin.run(f'nomad {command}')[1]
    for pattern in patterns:
        results.check(bool(re.search(pattern, said)), f'{pattern} is not in what {command} says: {said}')


def switch_off(admin: Computer, machine: Computer) -> dict[str, str]:
    """Returns its services with published ports or volumes, once they wait for it."""
    waiting = {name: alloc for name, alloc in services_on(admin, machine).items() if name in (*STORES, *PORTS)}
    machine.power_off()
    host.until('just these services wait', lambda: services_on(admin, machine, 'unknown') == waiting)
    return waiting


def three_machines(results: Results) -> None:
    plug_in_switch()
    (host.WORK / 'backups').mkdir()
    a, b, c = machines = [Computer(name, number, False) for number, name in enumerate('abc', 1)]
    for machine in machines:
        acme.equip(machine)
        machine.ok(f'mount --bind {host.WORK}/backups /var/backups')
    join = join_command(a.set_up('nomad cluster init'), 'client')
    for machine in (b, c):
        machine.set_up(join)
    tunnels.await_nodes(a, 3)
    (a.home / 'site.tar').write_bytes(archive('site:1', [registry.base()]))
    a.write('compose.yaml', project())
    a.ok(f'nomad ingress enable -no-acme -traefik-path {acme.TOOLS}/traefik; nomad image push site.tar; nomad compose up')
    await_state('all instances run', lambda: len(instances(a)) == 14)
    for kind, shares in ((STORES, [2, 2, 3]), (list(PORTS), [1, 1, 2]), (['web'], [1, 1, 1])):
        nodes = collections.Counter(one['NodeName'] for one in instances(a) if one['TaskGroup'] in kind)
        results.equal(f'the spread of {kind}', sorted(nodes.values()), shares)

    victim, other = (b, c) if 'db' in services_on(a, b) else (c, b)
    await_answers(a, b, {'a', 'b', 'c'})
    b.ok(f'iptables -t raw -A PREROUTING -s {c.ip} -p udp -j DROP')
    a.ok('nomad compose exec -T db cp /tmp/index.html /data/rows; nomad volume backup shop_db')
    await_answers(a, b, {'a', 'b'})
    b.ok('iptables -t raw -F')
    await_answers(a, b, {'a', 'b', 'c'})
    says(results, a, 'doctor', rf'without {victim.name}: job shop \(http://shop\) loses db, store.* lacks front',
         rf'without {victim.name}: volume shop_db \(.*B\) loses the writes since backup \w+, \w+ old',
         r'without a: volume shop_store.* loses all data')

    waiting = switch_off(a, victim)
    await_answers(a, other, {'a', other.name})
    victim.boot()
    # The servers may still list an instance as running while its node starts it again.
    for name in waiting:
        host.until(f'{name} has started', lambda name=name: a.run(f'nomad compose exec -T {name} true')[0] == 0)
    await_state('the same instances run again', lambda: waiting.items() <= services_on(a, victim).items() and len(instances(a)) == 14)
    for port in (PORTS[name] for name in waiting if name in PORTS):
        host.until('the port answers again', lambda port=port: host.http(f'http://{victim.ip}:{port}/')[0] == 200)

    switch_off(a, victim)
    says(results, a, 'why shop', f'shop_db is on node {victim.name}, and its newest copy is backup', 'nomad volume restore -lost',
         r'shop_store\d is on node \w, and has no copy')
    says(results, a, f'cluster remove {victim.name}', 'shop_db.*newest copy is backup.*restore -lost')
    a.run('nomad volume restore -lost')  # fails for the volumes without backups
    host.until('the restore has ended the wait', lambda: 'db' in services_on(a, other), 60)
    results.equal('the restored data', a.ok('nomad compose exec -T db cat /data/rows').strip(), victim.name)
    for command in re.findall(r'nomad volume delete [^;\n]*', a.ok('nomad why shop')):
        a.ok(command)
    await_state('the other stores start anew', lambda: {one['TaskGroup'] for one in instances(a)} >= set(STORES), 60)


SCENARIOS = [Scenario('losses', [*containers.NEEDS, *tunnels.NEEDS, 'traefik', 'lego', 'restic'], three_machines)]
