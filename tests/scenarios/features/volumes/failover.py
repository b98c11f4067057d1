# SPDX-License-Identifier: MPL-2.0
"""The tutorial's shop with a standby takes orders, while each of its three machines is taken away in turn."""
import contextlib
import dataclasses
import datetime
import functools
import http.client
import itertools
import pathlib
import re
import threading
import time
from typing import Any

from features.machines import tutorial
from features.network import tunnels
from features.volumes import standby
from harness import acme, host, rebooting
from harness.machines import join_command, plug_in_switch
from harness.scenario import Results, Scenario
from kernel import containers

EVERY_SECONDS = 10
# heartbeat_grace stays, so a busy machine is not taken for a lost one. The first machine keeps the default lease.
SHORT_WAITS = 'server { min_heartbeat_ttl = "2s" }\nautopilot { server_stabilization_time = "3s" }\n'
SHORT_LEASE = 'client { standby_lease = "15s" }\n'
QUICK_DEPLOYMENT = 'services:\n' + ''.join(f'  {name}: {{deploy: {{update_config: {{monitor: 100ms}}}}}}\n' for name in ('web', 'worker', 'redis', 'db'))


class Host(rebooting.Computer):
    has_short_lease = False
    disk_gb = 4

    def power_on(self) -> None:
        """A pool takes a share of the free space, and the scenario's files are in memory."""
        host.shell(f'mountpoint -q {self.home}/lib || mount -t tmpfs -o size={self.disk_gb}g,mode=755 tmpfs {self.home}/lib')
        super().power_on()

    def shorten_waits(self, short_lease: bool) -> None:
        """`cluster init` and `join` accept no other file beside theirs, so the settings need a restart."""
        self.has_short_lease = short_lease
        self.write('/etc/nomad.d/waits.hcl', SHORT_WAITS + SHORT_LEASE * short_lease)
        self.power_off()
        self.boot()


@dataclasses.dataclass
class Loss:
    had_database: bool
    outage: float  # until an order is stored again
    age: float  # of the copy, at the fault
    lost: float  # from when the first missing order was on the page until the fault


def database_servers() -> int:
    """The PID namespaces that have a process of PostgreSQL, at one moment."""
    def namespaces() -> set[pathlib.Path]:
        found = set()
        for name in pathlib.Path('/proc').glob('[0-9]*/comm'):
            with contextlib.suppress(OSError):
                if name.read_text() == 'postgres\n' and (name.parent / 'cmdline').read_bytes():
                    found.add((name.parent / 'ns/pid').readlink())
        return found
    first = namespaces()
    return len(first if len(first) < 2 else first & namespaces())


class Shop:
    def __init__(self, results: Results, shortened: bool) -> None:
        plug_in_switch()
        self.results, self.machines = results, [Host(name, number, False) for number, name in enumerate(('one', 'two', 'three'), 1)]
        self.admin = admin = self.machines[0]  # also the proxy that gets the orders
        self.ordered: list[float] = []  # when each was sent
        self.stored: dict[int, float] = {}  # when each was first on the page
        self.page: list[int] = []
        self.most_servers = 0
        for machine in self.machines:
            acme.equip(machine)
        join = join_command(admin.set_up('nomad cluster init'), 'server')
        for machine in self.machines[1:]:
            machine.set_up(join)
            machine.ok(f'nomad context set -token {admin.token()}')
        if shortened:
            for machine in self.machines:
                machine.shorten_waits(short_lease=machine is not admin)
            admin.write('compose.override.yaml', QUICK_DEPLOYMENT)
        tunnels.await_nodes(admin, 3)
        tutorial.write_stand_ins()
        for _, command, _ in itertools.takewhile(lambda step: step[1].startswith('cat'), tutorial.steps()):
            admin.ok(re.sub(r'x-backup:.*(?=\nEND)', f'x-standby: {{ every: {EVERY_SECONDS}s, failover: true }}', command, flags=re.S)
                     .replace('port: 8000 }', 'port: 8000, https: false }'))
        admin.ok(f"""{tutorial.BUILDER}; buildah pull -q docker-archive:{host.WORK}/debian.tar
            nomad image push {host.WORK}/redis.tar; nomad image push {host.WORK}/postgres.tar
            nomad ingress enable -no-acme -traefik-path {acme.TOOLS}/traefik; nomad compose up""")
        threading.Thread(target=self.visit, daemon=True).start()
        threading.Thread(target=self.count_servers, daemon=True).start()

    def count_servers(self) -> None:
        while not threading.Event().wait(0.5):
            self.most_servers = max(self.most_servers, database_servers())

    def visit(self) -> None:
        while not threading.Event().wait(0.5):
            self.ordered.append(time.time())
            with contextlib.suppress(OSError, http.client.HTTPException), contextlib.closing(http.client.HTTPConnection(self.admin.ip, timeout=5)) as proxy:
                proxy.request('GET', f'/?{len(self.ordered) - 1}', headers={'Host': 'shop.example.com'})
                if listed := re.search(r'Orders: ([\d, ]+)\.', proxy.getresponse().read().decode()):
                    page = [int(number) for number in listed[1].split(', ')]
                    self.stored = dict.fromkeys(page, time.time()) | self.stored
                    self.page = page

    def takes_orders(self) -> None:
        first = len(self.ordered)
        try:
            host.until('a new order is stored', lambda: max(self.page, default=-1) >= first, 300)
        except TimeoutError as error:
            raise TimeoutError(f'{error}: {self.admin.run("nomad why; nomad job status shop; nomad procedure list -all")[1]}') from None

    def ask(self, path: str) -> Any:
        return host.until(f'{self.admin.name} answers {path}', lambda: self.admin.get(path))

    def volume(self) -> Any:
        return next(one for one in self.ask('/v1/volumes?type=host') if one['Name'] == 'shop_data')

    def settle(self) -> Host:
        """Waits until any machine may be lost. Returns that of the database."""
        host.until('there are three voters', lambda: (self.admin.get('/v1/operator/autopilot/health') or {}).get('FailureTolerance') == 1, 180)
        tunnels.await_nodes(self.admin, 3)
        host.until('the standby is current', lambda: self.volume().get('StandbyStatus', {}).get('State') == 'current', 180)
        host.until('the database has a lease', lambda: not self.volume()['StandbyStatus'].get('NoLease'))  # it has none beside two voters
        self.takes_orders()
        name = self.ask(f'/v1/node/{self.volume()["NodeID"]}')['Name']
        return next(one for one in self.machines if one.name == name)

    def lose(self, machine: Host, fault: str) -> Loss:
        self.admin = next(one for one in self.machines if one is not machine)
        had_database, volume = self.settle() is machine, self.volume()
        before, began = self.page, time.time()
        machine.power_off() if fault == 'kill' else host.shell(f'ip link set m{machine.number} nomaster')
        if had_database and fault == 'partition' and machine.has_short_lease:
            host.until('the old database has ended', lambda: database_servers() == 0)
            ended = time.time() - began  # the default lease is renewed every 2 s, and so would last 26 s or more
            self.results.check(ended < 25, f'the database on {machine.name} has run for {ended:.0f} s with a lease of 15 s')
        self.takes_orders()
        outage, after = time.time() - began, self.page
        host.until(f'{machine.name} is down', lambda: any(one['Name'] == machine.name and one['Status'] == 'down' for one in self.ask('/v1/nodes')), 180)
        when = f'after the {fault} of {machine.name}'
        missing = [number for number in before if number not in after]
        self.results.equal(f'the earlier orders {when}', after[:len(before) - len(missing)], before[:len(before) - len(missing)])
        self.results.equal(f'whether the volume has failed over {when}', self.volume()['NodeID'] != volume['NodeID'], had_database)
        copied = datetime.datetime.fromisoformat(self.volume()['StandbyStatus']['LastFailover']['CopyTime']).timestamp() if had_database else time.time()
        self.results.equal(f'the lost orders from before the copy {when}', [number for number in missing if self.stored[number] < copied], [])
        host.until(f'the database is consistent {when}', lambda: self.admin.run(
            'nomad compose -p shop exec -T db pg_amcheck -U postgres --install-missing --heapallindexed postgres')[0] == 0)
        machine.boot() if fault == 'kill' else host.shell(f'ip link set m{machine.number} master switch')
        if had_database:
            host.until('the loss is announced', lambda: any(one['Cause'] == 'failed_over' for one in self.ask('/v1/problems')))
            host.until('the old copy is in the trash', lambda: any(
                (one['NodeName'], one['Reason']) == (machine.name, 'replaced') for one in self.admin.get('/v1/volumes/trash') or []), 180)
        self.results.equal(f'the most servers of the database at a time {when}', self.most_servers, 1)
        return Loss(had_database, outage, began - copied if had_database else 0, began - self.stored[missing[0]] if missing else 0)


def lose_each(fault: str, results: Results, shortened: bool = False) -> list[Loss]:
    """The database's machine is next, unless that has had its turn."""
    shop = Shop(results, shortened)
    left, losses = list(shop.machines), []
    while left:
        primary = shop.settle()
        losses.append(shop.lose(left.pop(left.index(primary) if primary in left else 0), fault))
    results.check(sum(loss.had_database for loss in losses) >= 2, 'the database has not failed over twice')
    return losses


NEEDS = [*containers.NEEDS, *tunnels.NEEDS, *rebooting.NEEDS, *standby.NEEDS, 'traefik', 'lego', 'buildah', 'postgres', 'redis-server']
SCENARIOS = [Scenario(f'failover-{fault}', NEEDS, functools.partial(lose_each, fault, shortened=True), standby.lacks_pool, 1500)
             for fault in ('kill', 'partition')]
