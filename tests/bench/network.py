#!/usr/bin/env python3
# SPDX-License-Identifier: MPL-2.0
"""The cluster network, in one run: two tasks beside a tunnel that is set up by hand, a new instance, and starts. Needs root."""
import json
import os
import pathlib
import statistics
import subprocess
import sys
import time
from collections.abc import Callable

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / 'scenarios'))
from features.network import tunnels  # noqa: E402
from harness import host, programs, registry, runner  # noqa: E402
from harness.fleet import running, submit  # noqa: E402
from harness.machines import Machine, join_command, plug_in_switch  # noqa: E402
from kernel.containers import NEEDS, container, node, stop  # noqa: E402

ROUNDS = int(os.environ.get('BENCH_ROUNDS', '3'))
COUNT = 20
PYTHON = '/usr/bin/python3'
ECHO = '''import socket
listener = socket.create_server(("", 7000))
while True:
    peer = listener.accept()[0]
    while byte := peer.recv(1): peer.send(byte)'''
ROUND_TRIPS = '''import socket, statistics, sys, time
peer, times = socket.create_connection((sys.argv[1], 7000)), []
for _ in range(2000):
    began = time.perf_counter(); peer.send(b"x"); peer.recv(1); times.append(time.perf_counter() - began)
print(statistics.median(times) * 1e6)'''
# An instance answers with the time at which its task started. A watcher prints how much later it got that answer.
INSTANCE = '''import socket, sys
listener = socket.create_server(("", 7000))
while True: listener.accept()[0].send(sys.argv[1].encode())'''
WATCHER = '''import socket, time
last = 0.0
while True:
    try: began = float(socket.create_connection(("target", 7000), 0.05).recv(99))
    except (OSError, ValueError): began = last
    if began > last: print(began, time.time() - began, flush=True); last = began
    time.sleep(0.01)'''


def on(name: str) -> str:
    return f'constraint {{\nattribute = "${{node.unique.name}}"\nvalue = "{name}"\n}}'


def python(program: str) -> str:
    return f"exec {PYTHON} -c '{program}'"


def inside(pid: int | str, *command: str) -> list[str]:
    return ['nsenter', '-t', str(pid), '-n', *command]


def tunnel_by_hand(a: Machine, b: Machine) -> None:
    """Like the agent's, each wireguard-go has a session of its own, because the kernel shares the processors among sessions."""
    for one in (a, b):
        one.ok(f'''ip link add hand-{one.name} type wireguard 2>/dev/null || setsid -w wireguard-go hand-{one.name} 2>/dev/null
            umask 77; wg genkey >key; wg pubkey <key >public''')
    for number, (one, other) in enumerate(((a, b), (b, a)), 1):
        one.ok(f'''wg set hand-{one.name} listen-port 51820 private-key key peer $(cat {other.home}/public) \
            allowed-ips 192.168.99.0/24 endpoint {other.ip}:51820
            ip address add 192.168.99.{number}/24 dev hand-{one.name}; ip link set hand-{one.name} up''')


def throughput(pid: int | str, ip: str) -> float:
    report = json.loads(subprocess.run(inside(pid, 'iperf3', '-J', '-t', '3', '-c', ip), stdout=subprocess.PIPE).stdout)
    return float(report['end']['sum_received']['bits_per_second']) / 1e6


def round_trip(pid: int | str, ip: str) -> float:
    return float(subprocess.run(inside(pid, PYTHON, '-c', ROUND_TRIPS, ip), check=True, stdout=subprocess.PIPE).stdout)


def compare(name: str, ours: Callable[[], float], other: Callable[[], float], beside: str) -> None:
    pairs = [(ours(), other()) for _ in range(ROUNDS)]
    ratios = sorted(one / two for one, two in pairs)
    first, second = (statistics.median(column) for column in zip(*pairs, strict=True))
    print(f'{name:44}{first:9.2f}, {beside} {second:.2f}: ratio {statistics.median(ratios):.2f} [{ratios[0]:.2f}, {ratios[-1]:.2f}]', flush=True)


def between_tasks(a: Machine, b: Machine) -> None:
    a.write('pair.hcl', 'job "pair" {\n' + tunnels.group('near', 'exec /bin/busybox sleep 7001', on('a'))
            + tunnels.group('far', 'exec /bin/busybox sleep 7002', on('b')) + '}')
    a.ok('nomad job run -detach pair.hcl')
    near, far = tunnels.Task('sleep 7001'), tunnels.Task('sleep 7002')
    tunnel_by_hand(a, b)
    ends = [(near.pid, far.pid, far.ip), (str(a.holder.pid), str(b.holder.pid), '192.168.99.2')]
    for source, target, ip in ends:
        host.start('iperf3', *inside(target, 'iperf3', '-s'))
        host.start('echo', *inside(target, PYTHON, '-c', ECHO))
        for port in ('5201', '7000'):
            host.until('a server listens', lambda: host.shell(f'nsenter -t {target} -n ss -Htl sport = {port}'))  # noqa: B023
        host.until('the tunnel works', lambda: subprocess.call(inside(source, '/bin/busybox', 'ping', '-c1', '-W1', ip),  # noqa: B023
                                                              stdout=subprocess.DEVNULL) == 0)
    ours, by_hand = ((source, ip) for source, _, ip in ends)
    compare('throughput between two tasks (Mbit/s)', lambda: throughput(*ours), lambda: throughput(*by_hand), 'by hand')
    compare('round trip between two tasks (µs)', lambda: round_trip(*ours), lambda: round_trip(*by_hand), 'by hand')


def new_instance(admin: Machine, machines: list[Machine]) -> None:
    admin.write('watchers.hcl', f'job "watchers" {{\ntype = "system"\n{tunnels.group("watcher", python(WATCHER))}}}')
    admin.ok('nomad job run -detach watchers.hcl')

    def delays() -> list[list[float]]:
        logs = [log for one in machines for log in one.home.glob('lib/nomad/alloc/*/alloc/logs/t.stdout.0') if log.stat().st_size]
        return [[float(line.split()[1]) for line in log.read_text().splitlines()] for log in logs]
    service = 'service {\nname = "target"\nport = "7000"\nprovider = "nomad"\naddress_mode = "alloc"\n}\nupdate { min_healthy_time = "0s" }\n'
    for version in range(ROUNDS + 1):  # the watchers are still starting in the first round
        place = on(machines[version % len(machines)].name)
        admin.write('target.hcl', f'job "target" {{\n{tunnels.group("g", python(INSTANCE) + f" $(date +%s.%N) {version}", service + place)}}}')
        admin.ok('nomad job run -detach target.hcl')
        host.until('all nodes have reached it', lambda: [len(one) for one in delays()] == [version + 1] * len(machines))  # noqa: B023
    slowest = sorted(max(one) * 1000 for one in list(zip(*delays(), strict=True))[1:])
    print(f'{f"a new instance is reached from {len(machines)} nodes (ms)":44}{statistics.median(slowest):9.2f} [{slowest[0]:.2f}, {slowest[-1]:.2f}]')
    admin.ok('nomad job stop -detach watchers')


def starts() -> None:
    registry.start()
    image = registry.push('small', [registry.base()])
    api = node('builtin')
    assert api.command('network', 'enable')[0] == 0

    def started(mode: str, count: int = COUNT) -> float:
        began = time.monotonic()
        submit(api, container(mode, 'trap exit TERM; sleep 1000 & wait', image=image,
                                         group=f'count = {count}\nnetwork {{ mode = "{mode}" }}'))
        host.until(f'{mode} runs', lambda: len(running(api, mode)) == count, 300)
        took = time.monotonic() - began
        stop(api, mode)
        return took
    started('bridge', 1)
    started('cluster', 1)
    compare(f'{COUNT} containers run, mode cluster (s)', lambda: started('cluster'), lambda: started('bridge'), 'mode bridge')
    api.stop()


def measure() -> None:
    host.prepare()
    starts()
    host.shell('nft flush ruleset')
    plug_in_switch()
    machines = [Machine(name, number) for number, name in enumerate('abc', 1)]
    join = join_command(machines[0].set_up('nomad cluster init'), 'client')
    for one in machines[1:]:
        one.set_up(join)
    tunnels.await_nodes(machines[0], len(machines))
    print('WireGuard:', tunnels.network(machines[0])['a']['WireGuard'])
    between_tasks(*machines[:2])
    new_instance(machines[0], machines)


if __name__ == '__main__':
    if sys.argv[1:] == ['--inside']:
        measure()
    elif missing := programs.install([*NEEDS, *tunnels.NEEDS, 'iperf3']) if os.geteuid() == 0 else 'it needs root':
        print(f'skipped: the cluster network: {missing}')
    else:
        sys.exit(subprocess.call([*runner.NAMESPACES, sys.executable, '-B', __file__, '--inside']))
