# SPDX-License-Identifier: MPL-2.0
"""Runs the commands of docs/start/tutorial.md as they are printed, without the internet.

What differs: `init` and `join` get -foreground, since there is no systemd. `ingress enable` gets the flags for pebble and
for local programs. The three public images are stand-ins made of this machine's packages.
"""
import glob
import pathlib
import re
import time

from features.images.pushing import archive
from harness import acme, host, programs, registry
from harness.agent import last_events
from harness.client import await_state
from harness.machines import SWITCH, Machine, join_command, plug_in_switch
from harness.registry import entry, with_parents
from harness.scenario import Results, Scenario
from kernel import containers

BUILDER = 'export BUILDAH_ISOLATION=chroot STORAGE_DRIVER=vfs'
START_POSTGRES = """chown app $PGDATA; chmod 700 $PGDATA; echo "$POSTGRES_PASSWORD" >/tmp/password
[ -e $PGDATA/PG_VERSION ] || su app -c 'initdb -N -U postgres --pwfile /tmp/password --auth-host scram-sha-256 --auth-local trust &&
  echo "host all all all scram-sha-256" >>$PGDATA/pg_hba.conf'
exec su app -c 'exec postgres -h "*"'"""


def write_stand_ins() -> None:
    postgres = pathlib.Path(max(glob.glob('/usr/lib/postgresql/*/bin')))
    path, base = f'PATH={postgres}:/usr/bin:/bin', registry.base()
    clients = registry.installed(str(postgres / 'psql'), '/usr/bin/redis-cli')
    server = registry.installed(str(postgres.parent), '/usr/share/postgresql')
    folders = with_parents([entry('var/lib/postgresql/data/', uid=70), entry('var/run/postgresql/', uid=70)])
    for name, data in (
            ('debian', archive('docker.io/library/debian:12-slim', [base, *clients, with_parents([entry('bin/apt-get', '#!/bin/sh\n')])], Env=[path])),
            ('redis', archive('redis:7', [base, *registry.installed(programs.path('redis-server'))], Env=[path], User='app',
                              WorkingDir='/tmp', Cmd=['redis-server', '--protected-mode', 'no'])),
            ('postgres', archive('postgres:17', [base, *server, folders], Env=[path, 'PGDATA=/var/lib/postgresql/data'],
                                 Cmd=['sh', '-ec', START_POSTGRES], StopSignal='SIGINT', Volumes={'/var/lib/postgresql/data': {}}))):
        (host.WORK / f'{name}.tar').write_bytes(data)


def steps() -> list[tuple[str, str, str]]:
    """The machine, the command, and a part of what it prints."""
    blocks = re.findall(r'^```console\n(.*?)^```', (programs.ROOT / 'docs/start/tutorial.md').read_text(), re.M | re.S)
    return re.findall(r"^(\w+)\$ ([^\n]*<<'?END'?\n.*?^END|[^\n]*)\n(.*?)(?=^\w+\$ |\Z)", ''.join(blocks), re.M | re.S)


def database_node(admin: Machine) -> str:
    return str(next(one['NodeName'] for one in admin.get('/v1/job/shop/allocations')
                    if one['TaskGroup'] == 'db' and one['ClientStatus'] == 'running'))


def ingress_state(admin: Machine) -> str:
    """For a failure: the agents log neither why an order waits nor why it has failed."""
    tasks = {f'{one["Name"]} on {one["NodeName"]}': last_events(one) for one in admin.get('/v1/allocations?namespace=nomad-ingress') or []}
    return f'{" ".join(admin.run("nomad ingress status")[1].split())}; {tasks}'


def tutorial(results: Results) -> None:
    plug_in_switch()
    machines = {name: Machine(name, n) for n, name in enumerate(('one', 'two', 'three'), 1)}
    admin, ca = machines['one'], acme.Authority()
    for machine in machines.values():
        acme.equip(machine)
        machine.ok('''mount -t tmpfs -o mode=755 tmpfs /var/backups
            for engine in docker dockerd podman; do while path=$(which $engine); do mount --bind /dev/null "$path"; done; done''')
    acme.point('shop.example.com', machines['two'].ip)
    write_stand_ins()
    admin.ok(f"""{BUILDER}; buildah pull -q docker-archive:{host.WORK}/debian.tar
        curl -s --cacert {host.WORK}/directory.crt https://{SWITCH}:15000/roots/0 >/etc/ssl/certs/ca-certificates.crt""")
    ticket, ours, places = '', [], []
    for name, command, shown in steps():
        machine, shown = machines[name], shown.strip()
        if command.startswith('nomad ingress enable'):
            admin.ok(f'nomad image push {host.WORK}/redis.tar; nomad image push {host.WORK}/postgres.tar')
            command += f' -acme-directory {acme.DIRECTORY} -acme-ca {host.WORK}/directory.crt {acme.LOCAL_PROGRAMS}'
        if command.startswith('nomad volume move'):
            places.append(database_node(admin))
        began = time.monotonic()
        if command.startswith('sudo nomad cluster'):
            said = machine.set_up(command.replace('<ticket>', ticket))
            ticket = ticket or join_command(said, 'server').split()[-1]
        elif shown and command.startswith(('curl', 'nomad doctor')):
            # A reader who sees something else looks again a moment later.
            while shown not in (said := machine.run(command)[1]) and time.monotonic() < began + 90:
                time.sleep(0.2)
        else:
            said = machine.ok(f'{BUILDER}; {command}')
        with open(host.WORK / 'typed.log', 'a') as log:
            log.write(f'{name}$ {command.splitlines()[0]}  # {time.monotonic() - began:.1f} s\n{said}\n')
        assert shown in said, f'{name}$ {command} prints {said}; {ingress_state(admin)}'
        results.passed += 1
        if 'nomad ' in command:
            ours.append(command)
        if shown == 'Hello. Orders: .':
            results.equal('the commands until a valid certificate', len(ours), 5)
    version = admin.get('/v1/job/shop')['Version']
    admin.ok(f'{BUILDER}; nomad compose up')
    results.equal('the version after a build without a change', admin.get('/v1/job/shop')['Version'], version)
    results.check(database_node(admin) not in places, 'the database has not moved')
    results.equal('the certificates that the CA has issued', ca.issued(), 1)
    admin.ok('nomad compose down; nomad ingress disable')
    await_state('the tasks have ended', lambda: all(one['ClientStatus'] in ('complete', 'failed') for one in admin.get('/v1/allocations?namespace=*')))


SCENARIOS = [Scenario('tutorial', [*acme.NEEDS, *containers.NEEDS, 'wireguard-go', 'buildah', 'restic', 'postgres', 'redis-server'],
                      tutorial)]
