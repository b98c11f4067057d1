# SPDX-License-Identifier: MPL-2.0
"""Data through an operator's procedures: PostgreSQL under inserts, and a drain that cannot hand over."""
import contextlib
import json
import os
import pathlib
import shutil
import signal
import socket
import struct
import threading
import time
from collections.abc import Iterator
from typing import Any

from harness import fleet, host, programs
from harness.client import await_state
from harness.machines import Machine, join_command, plug_in_switch
from harness.scenario import Results, Scenario

STORAGE = host.WORK / 'storage'  # all machines have it, as they would a network file system
VOLUMES = f"""client {{
  host_volume "data" {{ path = "{STORAGE}/data" }}
  host_volume "locks" {{ path = "{STORAGE}/locks" }}
}}
"""
# Each task has a PID namespace of its own, so PostgreSQL's lock file cannot tell a second server that the first still runs.
SCRIPT = """exec 9>/locks/{name}; flock -n 9 || {{ echo {name} $NOMAD_ALLOC_ID >>/locks/overlaps; exit 1; }}
test -e {data} || {bin}/initdb -N -A trust -U postgres --locale=C --wal-segsize=1 {data}
exec {bin}/postgres -D {data} -h 0.0.0.0 -k '' -p {port} -c shared_buffers=2MB -c dynamic_shared_memory_type=mmap"""
ON_VOLUME = 'volume "data" {\ntype = "host"\nsource = "data"\naccess_mode = "single-node-single-writer"\n}'
MIGRATING = 'ephemeral_disk {\nsticky = true\nmigrate = true\n}'


def mount(volume: str) -> str:
    return f'volume_mount {{\nvolume = "{volume}"\ndestination = "/{volume}"\n}}\n'


class Refused(OSError):
    """PostgreSQL has answered with an error."""


class Session:
    """As much of PostgreSQL's protocol as statements need where no password is asked for."""

    def __init__(self, address: str, port: int, connect_seconds: float = 0.2, answer_seconds: float = 3) -> None:
        self.socket = socket.create_connection((address, port), timeout=connect_seconds)
        self.socket.settimeout(answer_seconds)
        self.stream = self.socket.makefile('rb')
        hello = struct.pack('!i', 3 << 16) + b'user\0postgres\0\0'
        self.exchange(struct.pack('!i', len(hello) + 4) + hello)

    def exchange(self, message: bytes) -> list[bytes]:
        self.socket.sendall(message)
        rows = []
        while len(head := self.stream.read(5)) == 5:
            body = self.stream.read(struct.unpack('!i', head[1:])[0] - 4)
            if head[:1] == b'E':
                raise Refused(body)
            if head[:1] == b'D':
                rows.append(body[6:])
            if head[:1] == b'Z':
                return rows
        raise ConnectionResetError

    def ask(self, statement: str) -> list[bytes]:
        """The rows of a statement with one column."""
        return self.exchange(b'Q' + struct.pack('!i', len(statement) + 5) + statement.encode() + b'\0')


class Database:
    """A job, and a writer that inserts one number after the other wherever the job answers."""

    def __init__(self, name: str, port: int, machines: list[Machine]) -> None:
        self.name, self.port, self.machines = name, port, machines
        self.acknowledged: list[int] = []
        self.answers_on: Machine | None = None
        self.ended = threading.Event()
        self.writer = threading.Thread(target=self.write, daemon=True)

    def run(self, admin: Machine, data: str, group: str, task: str = '') -> None:
        script = SCRIPT.format(name=self.name, data=data, port=self.port, bin=pathlib.Path(programs.path('postgres')).parent)
        script = script.replace('\nexec ', f'\necho host all all all trust >{data}/pg_hba.conf\nexec ')
        text = fleet.job(self.name, script, driver='exec', memory=256, task=f'{task}{mount("locks")}kill_timeout = "30s"', group=f"""{group}
            volume "locks" {{\ntype = "host"\nsource = "locks"\n}}
            update {{ min_healthy_time = "10ms" }}
            migrate {{ min_healthy_time = "10ms" }}""")
        admin.ok(f'nomad job run -detach {host.write(f"{self.name}.nomad", text)}')
        self.writer.start()

    def sessions(self) -> Iterator[tuple[Machine, Session]]:
        while not self.ended.wait(0.05):
            for machine in self.machines:
                with contextlib.suppress(OSError):
                    yield machine, Session(machine.ip, self.port)

    def write(self) -> None:
        number = 0
        for machine, session in self.sessions():
            with contextlib.suppress(OSError):
                session.ask('CREATE TABLE IF NOT EXISTS t (n int)')
                while not self.ended.wait(0.02):
                    number += 1
                    session.ask(f'INSERT INTO t VALUES ({number})')
                    self.acknowledged.append(number)
                    self.answers_on = machine

    def goes_on(self, machine: Machine) -> None:
        before = len(self.acknowledged)
        host.until(f'{self.name} takes rows on {machine.name}', lambda: self.answers_on is machine and len(self.acknowledged) >= before + 5)

    def missing_rows(self) -> int:
        self.ended.set()
        self.writer.join()
        assert self.answers_on
        session = Session(self.answers_on.ip, self.port, connect_seconds=30, answer_seconds=30)
        return len(set(self.acknowledged) - {int(row) for row in session.ask('SELECT n FROM t')})


def cut_power(machine: Machine) -> None:
    """The cable goes first, so that no connection is reset."""
    machine.ok('ip link set eth0 down')
    network = os.readlink(f'/proc/{machine.holder.pid}/ns/net')
    for process in pathlib.Path('/proc').glob('[0-9]*'):
        with contextlib.suppress(OSError):
            if os.readlink(process / 'ns/net') == network:
                os.kill(int(process.name), signal.SIGKILL)


def node_ids(admin: Machine) -> dict[str, str]:
    return {node['Name']: node['ID'] for node in admin.get('/v1/nodes') or [] if node['Status'] == 'ready'}


def send_work_to(admin: Machine, target: Machine) -> None:
    for name, node in node_ids(admin).items():
        admin.ok(f'nomad node eligibility -{"enable" if name == target.name else "disable"} {node}')


def move(admin: Machine, database: Database, target: Machine) -> None:
    send_work_to(admin, target)
    running, = (one['ID'] for one in admin.get(f'/v1/job/{database.name}/allocations') if one['DesiredStatus'] == 'run')
    admin.ok(f'nomad alloc stop -detach {running}')
    database.goes_on(target)


def raft_servers(admin: Machine) -> list[Any]:
    return list((admin.get('/v1/operator/raft/configuration') or {}).get('Servers', []))


def set_up_cluster() -> list[Machine]:
    """Three servers and two clients, with the settings that `cluster init` and `join` choose."""
    plug_in_switch()
    host.shell(f'mkdir -p {STORAGE}; mkdir -m 777 {STORAGE}/data {STORAGE}/locks')
    machines = [Machine(name, n) for n, name in enumerate(('one', 'two', 'three', 'four', 'five'), 1)]
    printed = ''
    for n, machine in enumerate(machines):
        command = join_command(printed, 'server' if n < 3 else 'client') if printed else 'nomad cluster init'
        printed += machine.set_up(command)
        machine.crash()
        machine.write('/etc/nomad.d/volumes.hcl', VOLUMES)
        machine.agent = host.start(machine.name, *machine.words('exec nomad agent -config /etc/nomad.d'))
        machine.ok(f'nomad context set -address https://localhost:4646 -token {machines[0].token()}')
        host.until(f'{machine.name} has its volumes',
                   lambda machine=machine: (machine.get(f'/v1/node/{node_ids(machine).get(machine.name)}') or {}).get('HostVolumes'))
    await_state('all servers vote', lambda: sum(one['Voter'] for one in raft_servers(machines[0])) == 3)
    return machines


def postgres(results: Results) -> None:
    *servers, four, five = machines = set_up_cluster()
    admin = five
    shared, migrating = both = Database('shared', 5432, machines), Database('migrating', 5433, machines)
    send_work_to(admin, servers[1])
    shared.run(admin, '/data/db', ON_VOLUME, mount('data'))
    migrating.run(admin, '$NOMAD_ALLOC_DIR/data/db', MIGRATING)
    for database in both:
        database.goes_on(servers[1])

    # When a drain has ended, the node's disk may be thrown away.
    send_work_to(admin, four)
    admin.ok(f'nomad node drain -enable -yes {node_ids(admin)["two"]}')
    servers[1].ok('rm -r /var/lib/nomad/alloc/*/alloc/data/db')
    for database in both:
        database.goes_on(four)

    send_work_to(admin, five)
    admin.ok('nomad cluster remove -force four')  # the servers cannot know that the machines share their volumes
    cut_power(four)
    for database in both:
        database.goes_on(five)

    leader = next(one for one in servers for server in raft_servers(admin) if server['Leader'] and server['Node'] == f'{one.name}.global')
    move(admin, shared, leader)
    send_work_to(admin, five)
    cut_power(leader)
    lost = time.monotonic()
    shared.goes_on(five)
    took = time.monotonic() - lost
    print(f"postgres: takes rows again {took:.1f} s after the loss of the leader's machine")
    results.check(took < 35, f'the replacement took {took:.0f} s: the node has had the failover TTL')
    survivors = [one for one in servers if one is not leader]
    results.equal('the nodes that are ready', sorted(node_ids(admin)), sorted(one.name for one in [*survivors, five]))

    # The backup has the database on one node, while it runs on another.
    admin.ok('nomad operator snapshot save backup.snap')
    move(admin, shared, survivors[0])
    admin.ok('nomad operator snapshot restore backup.snap')
    for database in both:
        database.goes_on(five)

    for database in both:
        results.equal(f'the number of acknowledged rows that {database.name} has lost', database.missing_rows(), 0)
        print(f'postgres: {database.name} has acknowledged {len(database.acknowledged)} rows')
    overlaps = STORAGE / 'locks/overlaps'
    results.equal('the servers that started beside another', overlaps.read_text() if overlaps.exists() else '', '')


def hand_over(results: Results) -> None:
    cluster = fleet.Fleet(1, 2)
    api = cluster.api
    source, target = (node['ID'] for node in sorted(api.get('/v1/nodes'), key=lambda node: node['Name']))
    api.command('node', 'eligibility', '-disable', target)
    lives = host.write('lives')
    fleet.submit(api, fleet.job('db', f'cd $NOMAD_ALLOC_DIR/data; echo life >>diary; wc -l <diary >>{lives}; exec sleep 1000', group=MIGRATING))
    old = host.until('the job runs', lambda: lives.read_text() and fleet.running(api, 'db'))[0]['ID']

    # There is no room for a replacement.
    code, said = api.command('node', 'drain', '-enable', '-yes', '-deadline', '2s', '-m', 'new disks', source)
    results.check(code == 1 and 'deadline has passed' in said and f'the data of allocation {old}' in said, f'the drain ends with {code}: {said}')
    results.equal("the drain's message", api.get(f'/v1/node/{source}')['LastDrain']['Meta'].get('message'), 'new disks')
    api.command('system', 'gc')
    results.equal('the answer to a collection on the node', api.ask(f'/v1/client/gc?node_id={source}', {})[0], 200)

    # The copy fails, as long as the data has a directory that is nested too deeply.
    deep = host.WORK / f'c0/alloc/{old}/alloc/data/deep'
    results.check(deep.parent.exists(), 'the data was collected')
    deep.joinpath(*'d' * 300).mkdir(parents=True)
    drain = cluster.follow('node', 'drain', '-enable', '-yes', source)
    host.until('the drain says what it waits for', lambda: 'but no replacement' in (host.WORK / 'followed.log').read_text())
    api.command('node', 'eligibility', '-enable', target)
    await_state('the failure is reported', lambda: 'nested too deeply' in json.dumps(api.allocations('db')))
    host.until('the copy has failed again', lambda: (host.WORK / 'c1.log').read_text().count('cannot migrate') >= 2)
    results.equal('the exit code of the drain while the copy fails', drain.poll(), None)

    # The replacement is lost before it has the data, and its own replacement is placed on the same node.
    cluster.clients[1].process.kill()
    await_state('it is lost', lambda: any(one['ClientStatus'] == 'lost' for one in api.allocations('db')))
    shutil.rmtree(deep)
    cluster.clients[1].start()
    results.equal('the exit code of the drain', drain.wait(60), 0)
    cluster.clients[0].process.kill()
    host.until('the job runs again', lambda: len(lives.read_text().split()) == 2)
    results.equal('the lines that its starts have found', lives.read_text().split(), ['1', '2'])


SCENARIOS = [Scenario('hand-over', [], hand_over), Scenario('postgres', ['postgres'], postgres)]
