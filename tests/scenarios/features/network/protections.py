# SPDX-License-Identifier: MPL-2.0
"""Protections that cannot be set up: the task waits or fails, and nothing is opened."""
import ctypes
import json
import os
import pathlib
import re
import shutil
from typing import Any

from features.ingress import https
from features.network.names import Instance, group, run, running, two_machines
from features.network.tunnels import NEEDS
from harness import acme, host
from harness.client import await_state
from harness.fleet import job, submit
from harness.machines import Machine
from harness.scenario import Results, Scenario
from kernel import containers, policies


def state_dir(machine: Machine) -> pathlib.Path:
    return pathlib.Path(host.until('the peers are stored', lambda: list((machine.home / 'lib').glob('nomad/client/peers.json')))[0]).parent


def task_of(admin: Machine, alloc: str) -> Any:
    return (admin.get(f'/v1/allocation/{alloc}') or {}).get('TaskStates', {}).get('t', {})


def lost_files(results: Results) -> None:
    a, b, join = two_machines()
    run(a, 'shop', group('web', 'a'), group('db', 'b', 'allow {\ngroup = "web"\nports = [8080]\n}'))
    web, db = Instance(a, 'shop', 'web'), Instance(a, 'shop', 'db')
    host.until('web reaches db', lambda: web.get(f'{db.ip}:8080') == db.id)
    host.until('db reaches web', lambda: db.get(f'{web.ip}:8080') == web.id)
    state = state_dir(b)
    a.crash()
    for lost in (['wireguard.key'], ['peers.json', 'cluster_names']):
        b.crash()
        for name in lost:
            (state / name).write_text('damaged')
        b.ok('nft delete table inet nomad')
        b.set_up(join)
        host.until(f'db has rules without {lost}', lambda: f'{db.ip} : jump' in b.run('nft list table inet nomad')[1])
        host.until(f'the tunnel works without {lost}', lambda: db.get(f'{web.ip}:8080') == web.id)
        results.equal(f'a port that no block allows, without {lost}', web.get(f'{db.ip}:8081'), '')
    a.set_up('nomad cluster init')
    host.until('the files are replaced', lambda: (state / 'peers.json').read_text() != 'damaged')
    device, key = (state / 'wireguard.key').read_text().split()
    public = b.ok(f'echo {key} | wg pubkey')
    host.until('the device has the new key', lambda: b.run(f'wg show {device} public-key')[1] == public)
    host.until('web reaches the same db', lambda: web.get(f'{db.ip}:8080') == db.id)


def node_ports(results: Results) -> None:
    one, _ = https.lone_machine()
    folder = host.write('index.html', 'of the host').parent
    for port in (7200, 7201):
        host.start(f'own-{port}', *one.words(f'exec busybox httpd -f -p {port} -h {folder}'))
        host.until('a program of the host listens', lambda: host.http(f'http://{one.ip}:{port}')[0] == 200)  # noqa: B023
    one.ok(f'nomad ingress enable {acme.Authority().flags} {acme.LOCAL_PROGRAMS}')
    https.run_job(one, https.served('site', 'ingress { tcp_port = 7200 }\ningress { tcp_port = 7202 }'))
    ports = 'port "taken" { static = 7201 }\nport "used" { static = 8080 }'
    run(one, 'shop', group('web'), group('claim', network=ports, mode='host').replace('{ to = 8080 }', '{}'))
    web, claim = Instance(one, 'shop', 'web'), running(one, 'shop', 'claim')[0]['ID']
    await_state('the proxy of the taken port is on the node',
               lambda: any(alloc['TaskStates'] for alloc in one.get('/v1/job/tcp-7200/allocations?namespace=nomad-ingress') or []))
    host.until('a group reaches the port of a job', lambda: web.get(f'{one.ip}:8080') == claim)
    gateway = web.run('ip', 'route', 'show', 'default').split()[2]  # the source of the answer
    host.until('a group reaches it by UDP', lambda: web.datagram(gateway) == claim)
    host.until('a group reaches a tcp_port', lambda: web.get(f'{one.ip}:7202/page') == 'site-0')
    results.equal("the host's ports that jobs name, and one that none names", [web.get(f'{one.ip}:{port}') for port in (7200, 7201, 8081)], [''] * 3)


def container_ports(results: Results) -> None:
    containers.push_tools()
    host.start_docker()
    policies.start_podman()
    api = policies.node('node', policies.plugin('docker', f'endpoint = "{host.DOCKER}"') + policies.plugin('podman', f'endpoint = "{policies.PODMAN}"'))
    host.until('the network is on', lambda: api.command('network', 'enable')[0] == 0)
    drivers, script = ['docker', 'podman', 'oci'], ''
    for port, driver in enumerate(drivers, 7300):
        submit(api, containers.container(driver, f'echo {driver} >/page; exec httpd -f -p {port} -h /', 'network_mode = "host"', driver=driver,
                                         group=f'network {{\nport "http" {{ static = {port} }}\n}}'))
        api.wait(driver, 'running')
        script += f'until wget -qO- {host.ADDRESS}:{port}/page; do sleep 0.2; done; '
    containers.batch(api, 'visitor', script, group='network { mode = "cluster" }', driver='oci')
    results.equal("the containers in the host's network that a group reaches", containers.outcome(api, 'visitor').split(), drivers)


def missing_rules(results: Results) -> None:
    one, _ = https.lone_machine()
    run(one, 'shop', group('web'), group('db'))
    web, db = Instance(one, 'shop', 'web'), Instance(one, 'shop', 'db')
    state = state_dir(one)
    one.crash()
    (state / 'networks' / db.id / 'record').write_text('damaged')
    nft = shutil.which('nft')
    one.ok(f'nft delete table inet nomad; mount --bind /bin/false {nft}')
    one.set_up('nomad cluster init')
    host.until('a group without a record is cut off', lambda: re.findall(r'^\w+', db.run('ip', '-br', 'link'), re.M) == ['lo'])
    host.until('the restart is accepted', lambda: one.run(f'nomad alloc restart {web.id}')[0] == 0)
    await_state('the start is refused', lambda: 'apply the firewall rules' in json.dumps(task_of(one, web.id)))
    results.equal('the starts of the task', [event['Type'] for event in task_of(one, web.id)['Events']].count('Started'), 1)


def apparmor(results: Results) -> None:
    """The scenario's own /sys says that the kernel has no AppArmor, and later that it has."""
    containers.push_tools()
    host.shell('mount -t tmpfs tmpfs /sys/module; mount -t tmpfs tmpfs /sys/kernel/security')
    host.start_docker()
    host.write('apparmor_parser', '#!/bin/sh\ncat >/dev/null; echo Permission denied; exit 1\n').chmod(0o755)
    os.environ['PATH'] = f'{host.WORK}:{os.environ["PATH"]}'
    api = policies.node('node', policies.plugin('docker', f'endpoint = "{host.DOCKER}"'))
    unconfined = policies.Case('ran', 'security_opt = ["apparmor=unconfined"]')
    policies.judge(results, api, policies.in_containers(['docker'], [
        policies.Case('!the container engine has no AppArmor', 'security_opt = ["apparmor=strict"]'), unconfined]))
    host.shell("""mkdir -p /sys/module/apparmor/parameters /sys/kernel/security/apparmor
        echo Y >/sys/module/apparmor/parameters/enabled; touch /sys/kernel/security/apparmor/profiles""")
    policies.judge(results, api, policies.in_containers(['oci'], [
        policies.Case('!"nomad-default" cannot be applied: apparmor_parser: Permission denied'), unconfined]))
    while parser := shutil.which('apparmor_parser', path=os.environ['PATH'] + ':/usr/sbin:/sbin'):
        host.shell(f'mount --bind {host.write("no-program")} {parser}')
    containers.batch(api, 'no-parser', 'echo ran', driver='oci')
    said = containers.outcome(api, 'no-parser')
    results.check('failed: ' in said and 'install the package apparmor' in said, f'without the parser: {said}')


def read_only_below(results: Results) -> None:
    containers.push_tools()
    tree = host.WORK / 'tree'
    host.shell(f'mkdir -p {tree}/disk && mount -t tmpfs tmpfs {tree}/disk && echo seen >{tree}/disk/file')
    host.start_docker()
    api = policies.node('node', policies.plugin('docker', f'endpoint = "{host.DOCKER}"\nvolumes {{ enabled = true }}'))

    def case(wanted: str, bind: str, disk: str = '/x/disk') -> policies.Case:
        return policies.Case(wanted, f'volumes = ["{bind}"]', script=f'echo $(cat {disk}/file; touch {disk}/new && echo written)')
    policies.judge(results, api, policies.in_containers(['docker', 'oci'], [
        case('seen written', f'{tree}:/x'), case('seen', f'{tree}:/x:ro'), case('seen', f'{tree}:/x:ro,rslave'),
        case('seen', '/:/x:ro,rslave', f'/x{tree}/disk'), case('', '.:/x:ro', '/x/secrets')]))
    results.check(os.access(tree / 'disk/file', os.W_OK), "the node's own mount has changed")


def make_capabilities_inheritable() -> None:
    libc, header, sets = ctypes.CDLL(None), (ctypes.c_uint32 * 2)(0x20080522, 0), (ctypes.c_uint32 * 6)()
    assert libc.capget(header, sets) == 0
    sets[2] = sets[1]
    assert libc.capset(header, sets) == 0


def process_rights(results: Results) -> None:
    make_capabilities_inheritable()
    users = host.write('passwd', pathlib.Path('/etc/passwd').read_text() + 'leaver:x:4321:4321::/:/bin/sh\n')
    host.shell(f'chmod 644 {users}; mount --bind {users} /etc/passwd')
    api = policies.node('node', policies.plugin('raw_exec', 'enabled = true'))
    submit(api, job('root', driver='exec', config='command = "/bin/grep"\nargs = ["CapEff", "/proc/self/status"]\ncap_drop = ["all"]',
                    top='type = "batch"', group=containers.ONCE, task='user = "root"'))
    results.equal('the capabilities of root with cap_drop', containers.outcome(api, 'root').split(), ['CapEff:', '0' * 16])
    submit(api, job('left', task='user = "leaver"'))
    alloc = api.wait('left', 'running')[0]['ID']
    api.stop()
    users.write_text(users.read_text().replace('leaver', 'another'))
    api.start()
    host.until('a command is refused without its user', lambda: 'unknown user' in api.command('alloc', 'exec', '-i=false', alloc, 'id')[1])


SCENARIOS = [Scenario('protections-lost-files', NEEDS, lost_files),
             Scenario('protections-node-ports', [*NEEDS, *acme.NEEDS], node_ports),
             Scenario('protections-container-ports', [*containers.NEEDS, 'dockerd', 'podman'], container_ports),
             Scenario('protections-rules', [*NEEDS, *acme.NEEDS], missing_rules),
             Scenario('protections-apparmor', [*containers.NEEDS, 'dockerd'], apparmor),
             Scenario('protections-read-only', [*containers.NEEDS, 'dockerd'], read_only_below),
             Scenario('protections-rights', [], process_rights)]
