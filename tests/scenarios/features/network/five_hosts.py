# SPDX-License-Identifier: MPL-2.0
"""An application on five hosts, one of them behind NAT: private between its parts, and public through HTTPS."""
import collections
import contextlib
import json
import os
import pathlib
import shutil
import threading
import time
from collections.abc import Callable, Iterator
from typing import Any

from features.network import tunnels
from harness import acme, host, programs
from harness.machines import Machine, join_command
from harness.scenario import Results, Scenario
from jobs.shop_app import SECRET

# A slow machine needs more: a renewal must end within a third of it.
CERTIFICATE_SECONDS = int(os.environ.get('CERTIFICATE_SECONDS', '120'))
SHOP, OTHER_NAME = 'shop.example.com', 'www.example.com'
APP = f'exec python3 {acme.TOOLS}/shop_app.py'
POSTGRES = """{bin}/initdb -N -A trust -U postgres --locale=C --wal-segsize=1 local/data; echo host all all all trust >>local/data/pg_hba.conf
exec {bin}/postgres -D local/data -h 0.0.0.0 -k '' -c shared_buffers=2MB -c dynamic_shared_memory_type=mmap"""
WEB = f"""count = 2
    spread {{ attribute = "${{node.unique.id}}" }}
    update {{ min_healthy_time = "1s" }}
    migrate {{ min_healthy_time = "1s" }}
    service {{
      name = "shop"
      port = "8080"
      ingress {{ host = "{SHOP}" }}
      ingress {{ host = "{OTHER_NAME}" }}
      check {{
        type     = "http"
        path     = "/"
        interval = "1s"
        timeout  = "10s"
      }}
    }}"""
FIREWALL = 'flush ruleset\ntable inet filter {\nchain input { type filter hook input priority 0; }\n}\n'


def until(what: str, attempt: Callable[[], Any], seconds: int = 300) -> Any:
    """Leaves most of the time to the cluster, since on an emulated machine each attempt takes a processor for a second."""
    deadline = time.monotonic() + seconds
    while True:
        began = time.monotonic()
        if result := attempt():
            return result
        if began > deadline:
            raise TimeoutError(f'waited {seconds} s until {what}')
        time.sleep(min(3 * (time.monotonic() - began) + 0.1, 5))


def on(operator: str, nodes: str) -> str:
    return f'constraint {{\nattribute = "${{node.unique.name}}"\noperator = "{operator}"\nvalue = "{nodes}"\n}}\n'


def shop(version: str) -> str:
    postgres = POSTGRES.format(bin=pathlib.Path(programs.path('postgres')).resolve().parent)
    return 'job "shop" {\n' + ''.join((
        tunnels.group('web', f'export VERSION={version}; {APP} web', WEB + '\n' + on('regexp', '[bcd]')),
        tunnels.group('worker', f'{APP} worker', on('=', 'a')),
        tunnels.group('db', postgres, on('=', 'e')),
        tunnels.group('redis', 'exec redis-server --protected-mode no --dir local', on('=', 'a')))) + '}\n'


def running(admin: Machine, group: str) -> list[Any]:
    return [one for one in admin.get('/v1/job/shop/allocations') or []
            if one['TaskGroup'] == group and (one['ClientStatus'], one['DesiredStatus']) == ('running', 'run')]


def probe(targets: list[tuple[str, int]], seconds: int = 2) -> str:
    """A command that prints the targets that accept a connection."""
    program = (f'import socket\nfor target in {targets}:\n  try: socket.create_connection(target, {seconds}); print("reached", target)\n'
               '  except OSError: pass\nprint("tried")')
    return f"python3 -c '{program.replace(chr(39), chr(34))}'"


@contextlib.contextmanager
def visitors(results: Results, what: str, ca: acme.Authority, machines: list[Machine], wanted: set[str]) -> Iterator[None]:
    """Asks every proxy in turn, and requires that each request gets one of these answers."""
    answers: collections.Counter[tuple[int, str]] = collections.Counter()
    done = threading.Event()

    def visit() -> None:
        while not done.wait(0.05):
            for machine in machines:
                answers.update(ca.get(machine.ip, f'https://{SHOP}/{path}') for path in ('', 'orders'))
    visitor = threading.Thread(target=visit, daemon=True)
    visitor.start()
    until('the first requests are answered', answers.total)
    try:
        yield
        before = answers.total()
        until('further requests are answered', lambda: answers.total() > before + 4 * len(machines))
    finally:
        done.set()
        visitor.join()
    print(f'{what}: {answers.total()} requests', flush=True)
    results.check(set(answers) == {(200, text) for text in wanted | {SECRET}}, f'during {what} the answers are {answers}')


def set_up() -> list[Machine]:
    tunnels.lay_out_internet()
    machines = [tunnels.machine_at(name, number, bridge, net) for number, (name, bridge, net) in enumerate((
        ('a', 'east', '198.51.100'), ('b', 'east', '198.51.100'), ('c', 'west', '203.0.113'), ('d', 'west', '203.0.113'),
        ('e', 'home', tunnels.HOME)), 1)]
    for machine in machines:
        acme.equip(machine)
        shutil.copy(programs.ROOT / 'tests/scenarios/jobs/shop_app.py', machine.home / 'etc/tools')
    join = join_command(machines[0].set_up('nomad cluster init'), 'client')
    for machine in machines[1:]:
        machine.set_up(join)
    tunnels.await_nodes(machines[0], len(machines))
    return machines


def check_privacy(results: Results, ca: acme.Authority, machines: list[Machine]) -> None:
    admin = machines[0]
    until('the worker has made its table', lambda: ca.get(admin.ip, f'https://{SHOP}/orders') == (200, ''))
    capture = host.start('tcpdump', 'tcpdump', '-Z', 'root', '-i', 'any', '-U', '-B', '32768', '-w', 'capture')
    until('the capture runs', lambda: 'listening' in (host.WORK / 'tcpdump.log').read_text())
    results.equal('an order', ca.get(admin.ip, f'https://{SHOP}/order')[0], 200)
    for machine in machines:
        until('the worker has stored it', lambda: ca.get(machine.ip, f'https://{SHOP}/orders') == (200, SECRET))  # noqa: B023
    ca.get(admin.ip, f'http://{SHOP}/in-the-clear')
    until('the capture shows what is not encrypted', lambda: b'in-the-clear' in (host.WORK / 'capture').read_bytes())
    capture.terminate()
    seen = (host.WORK / 'capture').read_bytes()
    results.equal('the clear text between the hosts', [word for word in (SECRET, 'SELECT', 'LPUSH', 'GET /order') if word.encode() in seen], [])

    inside = [(admin.ok(f'nomad alloc exec {running(admin, group)[0]["ID"]} /bin/busybox ip -4 -o address show scope global').split()[3].split('/')[0], port)
              for group, port in (('db', 5432), ('redis', 6379), ('web', 8080))]
    outsider = tunnels.machine_at('outsider', 9, 'east', '198.51.100')
    outsider.ok(f'for address in {" ".join(address for address, _ in inside)}; do ip route add $address via {admin.ip}; done')
    hosts = [(machine.ip, port) for machine in machines[:4] for port in (5432, 6379, 8080)]
    results.equal('what an outside host reaches', outsider.ok(probe([*inside, *hosts, (admin.ip, 443)])), f"reached ('{admin.ip}', 443)\ntried\n")
    admin.ok('nomad namespace apply other')
    # Other nodes drop the packets of a new group until they know its address.
    for namespace, reached, seconds in (('default', len(inside), 30), ('other', 0, 2)):
        admin.write('probe.hcl', f'job "probe" {{\ntype = "batch"\nnamespace = {json.dumps(namespace)}\n{tunnels.group("probe", probe(inside, seconds))}}}')
        said = admin.ok('nomad job run -wait probe.hcl')
        results.check('tried' in said and said.count('reached') == reached, f'from the namespace {namespace}: {said}')


def check_changes(results: Results, ca: acme.Authority, machines: list[Machine]) -> None:
    admin = machines[0]
    with visitors(results, 'an update', ca, machines, {'one', 'two'}):
        admin.write('shop.hcl', shop('two'))
        admin.ok('nomad job run -detach shop.hcl')
        until('the update has ended', lambda: [
            (one['JobVersion'], one['Status']) for one in [admin.get('/v1/job/shop/deployment') or {}] if one] == [(1, 'successful')])
    with visitors(results, 'a drain', ca, machines, {'two'}):
        drained = running(admin, 'web')[0]['NodeID']
        admin.ok(f'nomad node drain -enable -yes -ignore-system {drained}')
        until('the instance has moved', lambda: [one['NodeID'] != drained for one in running(admin, 'web')] == [True, True]
                   and (admin.get('/v1/job/shop/health') or {}).get('Health') == 'healthy')
    with visitors(results, 'a reload of the firewall', ca, machines, {'two'}):
        for machine in machines:
            machine.write('firewall.nft', FIREWALL)
            machine.ok('nft -f firewall.nft')
        for machine in machines:
            until('the rules are back', lambda: 'nomad' in machine.ok('nft list tables'))  # noqa: B023


def five_hosts(results: Results) -> None:
    machines = set_up()
    admin = machines[0]
    ca = acme.Authority(CERTIFICATE_SECONDS)
    acme.point(SHOP, machines[1].ip)
    acme.point(OTHER_NAME, machines[3].ip)
    admin.ok(f'nomad ingress enable -detach {ca.flags} {acme.LOCAL_PROGRAMS}')
    until('all proxies are ready', lambda: (admin.get('/v1/ingress') or {}).get('ProxiesReady') == len(machines))

    # At first only the node behind NAT takes work, so lego runs there, and the challenges arrive elsewhere.
    public = [one['ID'] for one in until('the nodes are listed', lambda: admin.get('/v1/nodes')) if one['Name'] != 'e']
    admin.write('shop.hcl', shop('one'))
    admin.ok(f'for node in {" ".join(public)}; do nomad node eligibility -disable $node; done')
    results.check(f'URL: https://{SHOP}' in admin.ok('nomad job run -detach shop.hcl'), 'job run prints no URL')

    def serials(name: str) -> set[str]:
        return {ca.serial(machine.ip, name) for machine in machines}
    for name in (SHOP, OTHER_NAME):
        until(f'every node serves one certificate of {name}', lambda: len(found := serials(name)) == 1 and all(found))  # noqa: B023
    first = serials(SHOP)
    results.equal('the certificates that the CA has issued', ca.issued(), 2)
    admin.ok(f'for node in {" ".join(public)}; do nomad node eligibility -enable $node; done')
    until('the job is healthy', lambda: (admin.get('/v1/job/shop/deployment') or {}).get('Status') == 'successful')

    check_privacy(results, ca, machines)
    check_changes(results, ca, machines)
    with visitors(results, 'a renewal', ca, machines, {'two'}):
        until('every node serves a new certificate', lambda: len(found := serials(SHOP)) == 1 and all(found) and found != first,
                   CERTIFICATE_SECONDS)
    results.equal('the failed orders', [one['Failure'] for one in acme.certificates(admin).values()], ['', ''])


SCENARIOS = [Scenario('shop-on-five-hosts', [*acme.NEEDS, *tunnels.NEEDS, 'tcpdump', 'postgres', 'redis-server'], five_hosts)]
