# SPDX-License-Identifier: MPL-2.0
"""Three machines are upgraded and rebooted under visitors and writes. A proxy starts without its servers."""
import contextlib
import datetime
import http.client
import itertools
import threading
import time
from collections.abc import Callable
from typing import Any

from features.ingress.https import served
from features.machines import tutorial
from features.machines.certificates import voters
from features.maintenance.upgrades import WithOwnProgram, upgrade
from features.network import tunnels
from features.volumes import failover, standby
from harness import acme, host, rebooting
from harness.machines import Machine, join_command, plug_in_switch
from harness.scenario import Results, Scenario

PROJECT = """name: shop
services:
  web:
    image: debian:12-slim
    init: true
    command:
      - sh
      - -ec
      - |
        mkdir -p /tmp/www/cgi-bin; cd /tmp/www; echo open >index.html
        cat >cgi-bin/order <<'END'
        #!/bin/sh
        printf 'Content-Type: text/plain\\r\\n\\r\\n'
        psql -h db -U postgres -qc "INSERT INTO orders VALUES ($$QUERY_STRING)" 2>&1 && echo stored
        END
        chmod +x cgi-bin/order; exec busybox httpd -f -p 8000
    environment: { PGPASSWORD: secret, PGCONNECT_TIMEOUT: 2 }
    healthcheck: { test: "busybox wget -qO- http://127.0.0.1:8000/", interval: 1s }
    deploy: { replicas: 2, update_config: { monitor: 100ms } }
    x-ingress: { host: shop.example.com, port: 8000, https: false }
  db:
    image: postgres:17
    environment: { POSTGRES_PASSWORD: secret }
    volumes: ["data:/var/lib/postgresql/data"]
    healthcheck: { test: pg_isready -h 127.0.0.1, start_period: 1m, interval: 1s }
    deploy: { update_config: { monitor: 100ms } }
volumes:
  data:
    x-standby: { every: 10s }
"""
# What systemd does at a shutdown: it stops the agent, and then nomad-tasks.service ends the tasks.
END_TASKS = 'pkill -x nomad-executor || true; while pgrep -x -r R,S,D nomad-executor >/dev/null; do sleep 0.1; done'
SHUTDOWN = f"pkill -xf '.*nomad cluster .*-foreground.*'; while pgrep -f '[n]omad agent' >/dev/null; do sleep 0.1; done; {END_TASKS}"


class Host(failover.Host, WithOwnProgram):
    boots = 0
    may_boot: Callable[[], bool] = staticmethod(lambda: True)

    def install(self) -> None:
        super().install()
        self.write('bin/reboot', f'#!/bin/sh\ntouch {self.home}/reboots\n')
        self.ok('chmod +x bin/reboot')
        threading.Thread(target=self.reboot_when_asked, daemon=True).start()

    def reboot_when_asked(self) -> None:
        while not threading.Event().wait(0.1):
            if (self.home / 'reboots').exists():
                (self.home / 'reboots').unlink()
                self.write('shutdown', SHUTDOWN)
                self.ok('sh shutdown')
                self.power_off()
                host.until(f'{self.name} may boot', self.may_boot)
                self.boots += 1
                self.boot()

    def start_agent(self) -> None:
        self.agent = host.start(self.name, *self.words('exec nomad cluster init -foreground'))


def visit(machines: list[Any], path: str) -> str:
    """As a browser with a domain that points at all machines: it asks the first one that accepts its connection."""
    for machine in machines:
        with contextlib.closing(http.client.HTTPConnection(machine.ip, timeout=1)) as proxy:
            try:
                proxy.connect()
            except OSError:
                continue
            try:
                proxy.sock.settimeout(10)
                proxy.request('GET', path, headers={'Host': 'shop.example.com'})
                answer = proxy.getresponse()
                return f'{answer.status} {answer.read().decode().strip()}'
            except (OSError, http.client.HTTPException) as error:
                return f'{error!r} at {machine.name}'
    return 'no machine answers'


class Visitors:
    def __init__(self, machines: list[Any], path: str, wanted: str) -> None:
        self.served: list[int] = []
        self.failed: list[tuple[float, str]] = []
        threading.Thread(target=self.come, args=(machines, path, wanted), daemon=True).start()

    def come(self, machines: list[Any], path: str, wanted: str) -> None:
        for number in itertools.count():
            first, began = number % len(machines), time.time()
            answer = visit(machines[first:] + machines[:first], f'{path}?{number}')
            self.served.append(number) if answer == wanted else self.failed.append((began, answer))
            threading.Event().wait(0.1)

    def await_service(self) -> None:
        count = len(self.served)
        host.until('visitors are served', lambda: len(self.served) > count + 3)


def shop(results: Results) -> None:
    plug_in_switch()
    machines, laptop = [Host(name, number, False) for number, name in enumerate(('one', 'two', 'three'), 1)], Machine('laptop', 9)
    laptop.COMMAND_SECONDS_MAX = 900
    for machine in machines:
        machine.install()
        acme.equip(machine)
    first = machines[0]
    join = join_command(first.set_up('nomad cluster init -allow-maintenance'), 'server')
    for machine in machines[1:]:
        machine.set_up(join.replace('join', 'join -allow-maintenance', 1))
    addresses = ','.join(f'https://{one.ip}:4646' for one in machines)
    laptop.ok(f'nomad context set -address {addresses} -ca-cert {first.home}/etc/nomad.d/tls/ca.pem -token {first.token()} shop; nomad context use shop')
    tunnels.await_nodes(laptop, 3)
    tutorial.write_stand_ins()
    laptop.write('compose.yaml', PROJECT)
    laptop.ok(f"""nomad image push {host.WORK}/debian.tar; nomad image push {host.WORK}/postgres.tar
        nomad ingress enable -no-acme -traefik-path {acme.TOOLS}/traefik; nomad compose up""")

    def ask(statement: str) -> str:
        return laptop.ok(f'nomad compose exec -T db psql -U postgres -Atqc "{statement}"')
    ask('CREATE TABLE orders (number int)')
    host.until('the standby is current', lambda: laptop.get('/v1/volumes?type=host')[0].get('StandbyStatus', {}).get('State') == 'current', 180)
    host.until('all proxies serve', lambda: all(visit([one], '/cgi-bin/order?-1') == '200 stored' for one in machines))
    host.until('there are three voters', lambda: (laptop.get('/v1/operator/autopilot/health') or {}).get('FailureTolerance') == 1)
    laptop.ok('nomad cluster backup -now')  # or the first one is due while the nodes with the images restart
    readers, writers = Visitors(machines, '/', '200 open'), Visitors(machines, '/cgi-bin/order', '200 stored')

    code, said = upgrade(laptop)
    results.check(code == 0 and all(machine.is_upgraded() for machine in machines), f'the upgrade: {said}')
    writers.await_service()
    results.equal('the failed requests of the upgrade', readers.failed + writers.failed, [])

    results.check('nothing to reboot' in (said := laptop.ok('nomad cluster reboot -if-required')), said)
    # A real reboot lasts so long that the server loses its vote, and the node is down.
    machines[1].may_boot = lambda: voters(laptop) == 2 and 'down' in laptop.run('nomad node status')[1]
    code, said = laptop.run('nomad cluster reboot -yes')
    results.check(code == 0 and 'volume shop_data' in said and 'shop.web' in said, f'the reboot: {said}')
    results.equal('the boots', [machine.boots for machine in machines], [1, 1, 1])
    writers.await_service()
    results.equal('the failed requests that need no database', readers.failed, [])
    moves = [[datetime.datetime.fromisoformat(one[key]).timestamp() for key in ('Started', 'Changed')] for one in laptop.get('/v1/volumes/moves')]
    results.equal('the failed writes outside of a hand-over', [
        one for one in writers.failed if not any(began - 1 < one[0] < ended + 5 for began, ended in moves)], [])
    acknowledged = set(writers.served)
    results.equal('the lost writes', acknowledged - set(map(int, ask('SELECT number FROM orders').split())), set())
    results.equal('the machines of the replicas', len({one['NodeID'] for one in laptop.get('/v1/job/shop/allocations')
                                                      if one['TaskGroup'] == 'web' and one['DesiredStatus'] == 'run'}), 2)
    results.equal('the eligibility', {one['SchedulingEligibility'] for one in laptop.get('/v1/nodes')}, {'eligible'})
    print(f'{len(readers.served)} pages, {len(acknowledged)} writes, {len(writers.failed)} failed writes in {len(moves)} hand-overs')


def lone_proxy(results: Results) -> None:
    plug_in_switch()
    server, front, back = (rebooting.Computer(name, number, False) for number, name in enumerate(('server', 'front', 'back'), 1))
    for machine in (front, back):
        acme.equip(machine)
    join = join_command(server.set_up('nomad cluster init -no-client'), 'client')
    for machine in (front, back):
        machine.set_up(join)
    tunnels.await_nodes(server, 2)
    server.write('job.hcl', served('shop', 'ingress {\nhost = "shop.example.com"\nhttps = false\n}',
                                   top='constraint {\nattribute = "${node.unique.name}"\nvalue = "back"\n}'))
    server.ok(f'nomad ingress enable -no-acme -traefik-path {acme.TOOLS}/traefik; nomad job run job.hcl')
    host.until('the site answers', lambda: visit([front], '/page') == '200 shop-0')
    server.power_off()
    front.power_off()
    front.boot()
    deadline = time.monotonic() + 120
    while (first := visit([front], '/page')) == 'no machine answers' and time.monotonic() < deadline:
        pass
    results.equal('the first answer of the proxy without a server', first, '200 shop-0')
    results.equal('the keys of the proxy on disk', host.shell(
        f'grep -rls "PRIVATE KEY" {front.home}/lib/nomad/alloc {front.home}/lib/nomad/client --include="*.yml" --include="template-*" || true'), '')
    server.boot()
    host.until('the job is stopped', lambda: server.run('nomad job stop -detach shop')[0] == 0)
    host.until('the proxy follows the server again', lambda: visit([front], '/page').startswith('404'))


SCENARIOS = [Scenario('upgrade-and-reboot', [*failover.NEEDS, 'next-release', 'pgrep'], shop, standby.lacks_pool, 1500, alone=True),
             Scenario('proxy-after-reboot', [*acme.NEEDS, *tunnels.NEEDS, *rebooting.NEEDS], lone_proxy)]
