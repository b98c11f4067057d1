# SPDX-License-Identifier: MPL-2.0
"""The cluster network between nodes. The scenario's own network is the internet."""
import json
import os
import re
import subprocess
import time
from typing import Any

from harness import host, programs
from harness.client import await_state
from harness.machines import Machine, join_command, plug_in_switch
from harness.scenario import Results, Scenario

NEEDS = ['nft', 'wireguard-go', 'wg']
HOME = '192.168.7'
BYTES = 300_000
SITE = f'head -c {BYTES} /dev/zero >local/big; echo hello >local/page; exec /bin/busybox httpd -f -p 8080 -h local -r on-${{node.unique.name}}-'


def group(name: str, script: str, more: str = '') -> str:
    return f'''group "{name}" {{
      {more}
      network {{ mode = "cluster" }}
      task "t" {{
        driver = "exec"
        config {{
          command = "/bin/sh"
          args    = ["-c", {json.dumps(script)}]
        }}
        resources {{
          cpu    = 20
          memory = 128
        }}
      }}
    }}\n'''


def lay_out_internet() -> None:
    """Two providers, and a home whose router lets in only answers."""
    plug_in_switch()
    for name, net in (('east', '198.51.100'), ('west', '203.0.113'), ('home', HOME)):
        host.shell(f'ip link add {name} type bridge; ip address add {net}.254/24 dev {name}; ip link set {name} up')
    host.shell('echo 1 >/proc/sys/net/ipv4/ip_forward; nft -f ' + str(host.write('router.nft', '''table ip router {
        chain out { type nat hook postrouting priority 100; ip saddr 192.168.7.0/24 oifname != "home" masquerade random; }
        chain in { type filter hook forward priority 0; iifname != "home" oifname "home" ct state new drop; }
        chain faults { type filter hook forward priority 1; }
    }''')))


def machine_at(name: str, number: int, bridge: str, net: str) -> Machine:
    machine = Machine(name, number)
    machine.ip = f'{net}.{number}'
    host.shell(f'ip link set m{number} master {bridge}')
    machine.ok(f'ip address flush dev eth0; ip address add {machine.ip}/24 dev eth0; ip route add default via {net}.254')
    return machine


def network(admin: Machine) -> dict[str, Any]:
    return {one['Name']: one for one in (admin.get('/v1/cluster/network') or {}).get('Nodes') or []}


def await_nodes(admin: Machine, count: int) -> None:
    host.until(f'{count} nodes are in the network', lambda: [one['State'] for one in network(admin).values()] == ['ready'] * count)


class Task:
    """The network of the task whose command line has this text."""

    def __init__(self, text: str) -> None:
        pattern = f'^[^ ]*(busybox|iperf3|python3) .*{text}'
        self.pid = host.until(f'{text} runs', lambda: host.shell(f'pgrep -n -f "{pattern}" || true').strip())
        self.ip = re.findall(r'inet ([\d.]+)', host.shell(f'nsenter -t {self.pid} -n ip -4 address show scope global 2>/dev/null'))[0]

    def fetch(self, other: 'Task', path: str = 'page', seconds: int = 2) -> bytes:
        return subprocess.run(['nsenter', '-t', self.pid, '-n', 'curl', '--noproxy', '*', '-s', '-m', str(seconds),
                               f'http://{other.ip}:8080/{path}'], stdout=subprocess.PIPE).stdout

    def reaches(self, other: 'Task') -> bool:
        return self.fetch(other) == b'hello\n'


def run_sites(admin: Machine, names: str, script: str = SITE) -> dict[str, Task]:
    admin.write('sites.hcl', f'job "sites" {{\ntype = "system"\n{group("site", script)}}}')
    admin.ok('nomad job run -detach sites.hcl')
    return {name: Task(f'on-{name}-') for name in names}


def await_all_pairs(tasks: dict[str, Task]) -> None:
    for name, one in tasks.items():
        for other_name, other in tasks.items():
            host.until(f'{name} reaches {other_name}', lambda: one.reaches(other), 60)  # noqa: B023


def keys_of(machine: Machine) -> list[str]:
    return machine.ok('wg show $(ip -br link | grep -o "^nomad-wg[0-9a-f]*") peers').split()


def providers(results: Results) -> None:
    lay_out_internet()
    a, b = machine_at('a', 1, 'east', '198.51.100'), machine_at('b', 2, 'west', '203.0.113')
    c, d = machine_at('c', 3, 'home', HOME), machine_at('d', 4, 'home', HOME)
    b.ok('ip link set eth0 mtu 1450')
    # Nobody reaches the address that b advertises. Between a and the home, large packets vanish.
    b.ok('ip address add 192.0.2.2/32 dev eth0')
    for one in (a, c, d):  # the router must see the packets of a wire; veth passes on a whole GSO batch as one
        one.ok('ip link set eth0 gso_max_segs 1')
    host.shell(f"""nft add rule ip router faults ip saddr {HOME}.0/24 ip daddr {a.ip} udp length '>' 1340 drop
        nft add rule ip router faults ip daddr {HOME}.0/24 ip saddr {a.ip} udp length '>' 1340 drop""")
    join = join_command(a.set_up('nomad cluster init -port 5000'), 'client')
    results.equal('the nodes when init returns', [one['State'] for one in network(a).values()], ['ready'])
    b.set_up(join.replace('join', 'join -advertise 192.0.2.2', 1))
    c.set_up(join)
    d.set_up(join)
    await_nodes(a, 4)
    nodes = network(a)
    results.equal('the endpoints of a and b', [nodes[name]['Endpoints'] for name in 'ab'],
                  [[f'{a.ip}:5003'], ['192.0.2.2:4649', f'{b.ip}:4649']])
    results.equal('the MTUs', [nodes[name]['MTU'] for name in 'ab'], [1420, 1370])
    members = {one['Name']: one['ID'] for one in a.get('/v1/cluster/members')}
    results.equal('the members of the keys', {name: one['MemberID'] for name, one in nodes.items()}, members)
    listed = a.ok('nomad operator sql "SELECT name, subnet, public_key FROM network_peers"')
    results.check(all(one['Subnet'] in listed and one['PublicKey'] in listed for one in nodes.values()), f'SQL lists {listed}')
    results.check('behind 198.51.100.254' in a.ok('nomad network status'), 'the status does not show the NAT')

    tasks = run_sites(a, 'abcd')
    await_all_pairs(tasks)
    for one, other in ('ab', 'ba', 'ac', 'ca', 'bd', 'cd'):
        host.until(f'a large file goes from {other} to {one}', lambda: len(tasks[one].fetch(tasks[other], 'big')) == BYTES, 20)  # noqa: B023
    results.check('uses the cluster network' in a.run('nomad network disable')[1], 'the network is switched off under a job')

    # The only server is down, and an agent restarts meanwhile.
    a.crash()
    b.crash()
    b.set_up(join)
    c.crash()
    end = time.monotonic() + 3
    lost = 0
    while time.monotonic() < end:
        lost += sum(not tasks[one].reaches(tasks[other]) for one, other in ('ab', 'bc', 'ca', 'db'))
    results.equal('the requests that are lost without agents', lost, 0)
    b.ok('ip link delete $(ip -br link | grep -o "^nomad-wg[0-9a-f]*")')
    host.until('b has made its tunnels again without a server', lambda: tasks['b'].reaches(tasks['a']), 20)
    a.set_up('nomad cluster init')
    c.set_up(join)
    await_nodes(a, 4)

    d.crash()
    a.ok('nomad cluster remove -force d')
    host.until('d is cut off', lambda: not any(nodes['d']['PublicKey'] in keys_of(one) for one in (a, b, c)), 5)
    results.check(not tasks['d'].reaches(tasks['a']), 'a removed machine reaches a task')
    d.ok('nomad cluster leave')
    results.check('nomad-wg' not in d.ok('ip -br link'), 'a machine that has left keeps its device')


def blocked(results: Results) -> None:
    lay_out_internet()
    a, b = machine_at('a', 1, 'east', '198.51.100'), machine_at('b', 2, 'west', '203.0.113')
    # The agents must open their port in these firewalls.
    a.ok('iptables -A INPUT -p tcp -j ACCEPT; iptables -P INPUT DROP')
    b.ok('nft "table inet own { chain input { type filter hook input priority 0; policy drop; meta l4proto tcp accept; }; }"')
    b.set_up(join_command(a.set_up('nomad cluster init'), 'client'))
    tasks = run_sites(a, 'ab')
    await_all_pairs(tasks)
    host.shell('nft add rule ip router faults udp dport 4649 drop')

    def unreachable() -> int:
        return [one['Cause'] for one in a.get('/v1/problems') or []].count('unreachable')
    await_state('there is a problem', unreachable, 40)
    await_state('both nodes have it', lambda: unreachable() == 2, 20)
    for command in ('doctor', 'why', 'why a', 'why sites'):
        said = ' '.join(a.run(f'nomad {command}')[1].split())
        results.check(all(f'{one.name} ({one.ip}, UDP port 4649)' in said for one in (a, b)), f'{command} says: {said}')
    host.shell('nft flush chain ip router faults')
    await_all_pairs(tasks)
    host.until('the problem has ended', lambda: 'cannot reach' not in a.ok('nomad why'), 30)

    # The snapshot lacks c, whose tunnels go on all the same.
    a.ok('nomad operator snapshot save before.snap')
    c = machine_at('c', 3, 'home', HOME)
    c.set_up(a.ok('nomad cluster ticket').strip())
    await_nodes(a, 3)
    subnets = {name: one['Subnet'] for name, one in network(a).items()}
    a.ok('nomad operator snapshot restore before.snap')
    results.check(tasks['a'].reaches(tasks['b']), 'a restore interrupts the traffic')
    await_nodes(a, 3)
    results.equal('the subnets after a restore', {name: one['Subnet'] for name, one in network(a).items()}, subnets)


def switch(results: Results) -> None:
    plug_in_switch()
    a, b = Machine('a', 1), Machine('b', 2)
    code, said = a.run('nomad cluster init -foreground -network-range 10.8.0.0/16')
    results.check(code != 0 and '10.8.0.0/24 on eth0' in said and not a.files(), f'a range with a route gives {code}: {said}')
    has_module = a.run('ip link add trial type wireguard; ip link delete trial')[0] == 0
    program = programs.path('wireguard-go')
    a.ok(f'mount --bind /dev/null {program}')
    printed = a.set_up('nomad cluster init -network-range 172.20.0.0/16')
    results.check(has_module or 'package wireguard-go' in printed, f'init does not name the package: {printed}')
    task = run_sites(a, 'a', f'trap "" INT TERM; {SITE}')['a']  # it ends only at its kill_timeout
    results.check(task.ip.startswith('172.20.'), f'a single node runs a task at {task.ip}')
    await_all_pairs({'a': task})

    b.ok('ip route add 172.20.5.0/24 dev eth0')
    said = b.set_up(join_command(printed, 'client'))
    results.check('172.20.5.0/24 on eth0' in said.partition('has joined')[0], f'join does not name the route: {said}')
    wanted = ['172.20.5.0/24 on eth0'] + ([] if has_module else ['package wireguard-go'])
    host.until('both nodes are problems', lambda: all(text in ' '.join(a.ok('nomad why').split()) for text in wanted))
    a.ok(f'umount {program}; nomad job stop -purge sites')
    said = a.ok('nomad network enable -range 172.21.0.0/16')
    results.check(not os.path.exists(f'/proc/{task.pid}'), f'the range changes under a task that is stopping: {said}')
    await_nodes(a, 2)
    tasks = run_sites(a, 'ab')
    await_all_pairs(tasks)
    a.ok('nomad job stop -purge sites && nomad network disable')
    host.until('the devices are gone', lambda: not any('nomad-wg' in one.ok('ip -br link') for one in (a, b)))
    results.check('172.21.0.0/16' in a.ok('nomad network enable'), 'the network does not get its last range again')
    results.equal('the nodes when the command returns', [one['State'] for one in network(a).values()], ['ready'] * 2)


def lossy(results: Results) -> None:
    lay_out_internet()
    a, b = machine_at('a', 1, 'east', '198.51.100'), machine_at('b', 2, 'west', '203.0.113')
    b.set_up(join_command(a.set_up('nomad cluster init'), 'client'))
    await_all_pairs(run_sites(a, 'ab'))

    def losses() -> list[str]:
        return [one['Summary'] for one in a.get('/v1/problems') or [] if one['Cause'] == 'packet_loss']
    results.equal('the losses of a sound link', losses(), [])
    host.shell("nft add rule ip router faults udp dport 4649 numgen random mod 100 '<' 25 drop")
    await_state('the link is one problem', lambda: losses() == ['node a loses packets to b in the cluster network'], 150)
    results.check('node a loses packets to b' in (said := a.ok('nomad network status')), f'the status is {said}')
    host.shell('nft flush chain ip router faults')
    host.until('the loss has ended', lambda: not losses() and 'loses' not in a.ok('nomad network status'), 90)


SCENARIOS = [Scenario('tunnels', NEEDS, providers), Scenario('tunnels-blocked', NEEDS, blocked),
             Scenario('tunnels-switch', NEEDS, switch), Scenario('tunnels-lossy', NEEDS, lossy)]
