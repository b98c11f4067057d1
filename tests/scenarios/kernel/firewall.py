# SPDX-License-Identifier: MPL-2.0
"""The bridge and its rules, seen from a neighbour: beside other firewalls, after a flush, and over an upgrade."""
import os
import pathlib
import subprocess

from harness import host, programs
from harness.client import await_state
from harness.fleet import Member, health, job, running, submit
from harness.scenario import Results, Scenario
from kernel.containers import ONCE, events, stop

NODE = """server {{
  enabled          = true
  bootstrap_expect = 1
}}
client {{
  enabled           = true
  network_interface = "eth0"
  options           = {{
    "driver.allowlist"       = "raw_exec"
    "driver.raw_exec.enable" = "true"
    "fingerprint.denylist"   = "env_aws,env_gce,env_azure,env_digitalocean"
  }}
  {client}
}}
dns {{ enabled = true }}
"""
PRIVATE, SECOND, FIRST_TASK = '10.61.0.2', '10.9.0.3', '172.26.64.2'
WEB = 'port "http" {\nstatic = 8080\nto = 80\n}'
STRICT = """table inet strict {
  chain input { type filter hook input priority 0; policy drop; iif lo accept; ct state established accept; }
  chain forward { type filter hook forward priority 0; reject; }
}
"""
# Sends from the same port each time, so that the kernel sees one flow.
ASK_UDP = f"""import socket
s = socket.socket(type=socket.SOCK_DGRAM); s.settimeout(0.5); s.bind(('', 4000))
s.sendto(b'?', ('{host.ADDRESS}', 7001)); print(s.recv(9).decode())"""
ANSWER_UDP = """import socket
s = socket.socket(type=socket.SOCK_DGRAM); s.bind(('', 6001))
while True: s.sendto(b'here', s.recvfrom(9)[1])"""


def wire() -> None:
    """The neighbour is the node's gateway, and routes everything to the node. Behind the node is a private network."""
    host.write('index.html', 'page')
    host.shell(f"""echo 0 >/proc/sys/net/ipv4/ip_forward; ip address add {SECOND}/24 dev eth0
        ip netns add beside; ip link set far0 netns beside; ip -n beside address add 10.9.0.1/24 dev far0
        ip -n beside link set far0 up; ip -n beside route add default via {host.ADDRESS}
        ip netns add private; ip link add eth1 type veth peer name eth0 netns private
        ip address add 10.61.0.1/24 dev eth1; ip link set eth1 up; ip -n private address add {PRIVATE}/24 dev eth0
        ip -n private link set eth0 up; ip -n private route add default via 10.61.0.1""")
    host.start('private', 'ip', 'netns', 'exec', 'private', 'busybox', 'httpd', '-f')
    host.until('the private network answers', lambda: host.http(f'http://{PRIVATE}/')[0] == 200)


def inside(space: str, *command: str) -> str:
    return subprocess.run(['ip', 'netns', 'exec', space, *command], capture_output=True, text=True).stdout.strip()


def reaches(place: str, space: str = 'beside', seconds: float = 0.7) -> bool:
    """The default suits a wait, and a place that must not answer."""
    return inside(space, 'curl', '-s', '--noproxy', '*', '-m', str(seconds), f'http://{place}/') == 'page'


def published(seconds: float = 0.7) -> bool:
    return reaches(f'{host.ADDRESS}:8080', seconds=seconds)


def resolves(space: str) -> bool:
    return 'nomad' in inside(space, 'timeout', '1', 'busybox', 'nslookup', '-type=a', 'none.service.nomad', '169.254.53.53')


def node(client: str = '') -> Member:
    api = Member('one', 5000, NODE.format(client=client), '')
    host.until('the node is ready', lambda: [one for one in api.get('/v1/nodes') or [] if one['Status'] == 'ready'])
    return api


def restart(api: Member) -> None:
    api.process.terminate()
    api.process.wait()
    api.start()


def bridged(api: Member, name: str, ports: str, script: str = f'exec busybox httpd -f -h {host.WORK}') -> None:
    submit(api, job(name, script, group=f'{ONCE}update {{ max_parallel = 0 }}\nnetwork {{\nmode = "bridge"\n{ports}\n}}'))


def rules(results: Results) -> None:
    wire()
    api = node()
    bridged(api, 'web', WEB)
    host.until('the port is published', published)
    web = api.wait('web', 'running')[0]['ID']
    results.check(reaches(PRIVATE, web, 30), 'the task does not reach what the node reaches')
    for place in PRIVATE, FIRST_TASK, f'{SECOND}:8080':
        results.check(not reaches(place), f'the neighbour reaches {place}')
    host.shell(f'iptables -A NOMAD-ADMIN -d {FIRST_TASK} -j ACCEPT')
    results.check(reaches(FIRST_TASK, seconds=30), 'ACCEPT in NOMAD-ADMIN has no effect')
    host.shell('iptables -I NOMAD-ADMIN -j DROP')
    results.check(not published(), 'DROP in NOMAD-ADMIN has no effect')

    strict = host.write('strict.nft', STRICT)
    host.shell(f'nft flush ruleset; nft -f {strict}; iptables -P FORWARD DROP')
    host.until('the rules are back, also in the other firewalls', lambda: published() and resolves(web), 15)
    host.shell('nft flush chain inet nomad published')
    host.until('the edited table is back', published, 15)

    host.start('listener', 'busybox', 'httpd', '-f', '-p', '8099')
    host.until('a program of the node listens', lambda: host.http('http://127.0.0.1:8099/')[0])
    for name, port in ('of-agent', 5000), ('of-host', 8099):
        bridged(api, name, f'port "p" {{ static = {port} }}')
        api.wait(name, 'failed')
        results.check(f':{port} is taken on this node' in events(api, name), events(api, name))
    stop(api, 'web')
    host.until('the port has no rule', lambda: '8080' not in host.shell('nft list table inet nomad'))


def ranges(results: Results) -> None:
    wire()
    api = node('bridge_network_direct_routing = true')
    bridged(api, 'tcp', 'port "p" {\nstatic = 7001\nto = 80\nprotocol = "tcp"\n}')
    host.until('the TCP port answers', lambda: reaches(f'{host.ADDRESS}:7001'))
    results.check(reaches(FIRST_TASK, seconds=30), 'direct routing has no effect')
    results.equal('the answer over UDP before its job', inside('beside', 'python3', '-c', ASK_UDP), '')
    script = f'exec python3 {host.write("answer.py", ANSWER_UDP)}'
    bridged(api, 'udp', 'port "p" {\nstatic = 7000\nto = 6000\ncount = 3\nprotocol = "udp"\n}', script)
    host.until('the old flow reaches the second port of the range', lambda: inside('beside', 'python3', '-c', ASK_UDP) == 'here', 20)
    for fault, said in ('protocol = "sctp"', 'protocol "sctp"'), ('static = 65535\ncount = 2', 'ends after 65535'):
        code, text = api.command('job', 'validate', host.write('bad.nomad', job('bad', group=f'network {{\nport "p" {{\n{fault}\n}}\n}}')))
        results.check(code != 0 and said in text, f'{fault}: {text}')


def upgrade(results: Results) -> None:
    """The node lacks nft at first."""
    wire()
    ours, programs.OURS = programs.OURS, programs.path('last-release')
    api = node()
    bridged(api, 'web', WEB)
    host.until('the last release publishes the port', published)
    before = api.wait('web', 'running')[0]['ID']
    api.program = programs.OURS = ours
    hidden = os.path.realpath(programs.path('nft'))
    host.shell(f'mount --bind {host.write("empty")} {hidden}')
    restart(api)
    host.until('doctor names the package', lambda: 'lacks nft (Debian package nftables)' in api.command('doctor')[1])
    await_state('the job is not healthy', lambda: health(api, 'web') not in ('healthy', 'None'))
    results.check(published(30), 'the port of the running task is closed')

    host.shell(f'umount {hidden}')
    await_state('the job is healthy', lambda: health(api, 'web') == 'healthy')
    results.equal('the published and the unpublished port', (published(30), reaches(FIRST_TASK)), (True, False))
    host.shell('nft flush ruleset')
    host.until('the port is back', published, 15)
    results.equal('what runs', [(one['ID'], one['TaskStates']['t']['Restarts']) for one in running(api, 'web')], [(before, 0)])
    bridged(api, 'next', 'port "http" {\nstatic = 8081\nto = 80\n}')
    host.until('a new task has another address', lambda: reaches(f'{host.ADDRESS}:8081') and published())
    stop(api, 'web')
    host.until('its address is free', lambda: not pathlib.Path('/run/cni/nomad', FIRST_TASK).exists())


def last_address(results: Results) -> None:
    """The subnet has one address for tasks, so each replacement needs that of its predecessor, whose network is still being removed."""
    api = node('bridge_network_subnet = "172.26.64.0/30"')
    for version in range(5):
        submit(api, job('only', f'exec sleep 100{version}', group='network { mode = "bridge" }'))
        await_state(f'version {version} has started', lambda version=version: any(
            one['JobVersion'] == version and one['ClientStatus'] != 'pending' for one in api.allocations('only')))
    results.equal('the allocations', sorted(one['ClientStatus'] for one in api.allocations('only')), ['complete'] * 4 + ['running'])


SCENARIOS = [Scenario('firewall', ['nft'], rules), Scenario('port-ranges', ['nft'], ranges), Scenario('last-address', ['nft'], last_address),
             Scenario('firewall-upgrade', ['last-release', 'nft'], upgrade)]
