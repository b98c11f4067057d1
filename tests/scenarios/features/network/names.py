# SPDX-License-Identifier: MPL-2.0
"""Groups in the cluster network: names, draining, and who may connect."""
import json
import os
import re
import subprocess
from typing import Any

from features.network.tunnels import NEEDS, await_nodes
from harness import host
from harness.client import await_state
from harness.fleet import submit
from harness.machines import SWITCH, Machine, join_command, plug_in_switch
from harness.scenario import Results, Scenario
from kernel import containers, policies

PATIENT = 30  # seconds for a request that must succeed. The defaults suit a wait, and a request that must fail.
# Answers with its allocation on TCP ports 8080 and 8081, and on UDP port 8080. `/slow` takes four seconds.
APP = r"""
import http.server, os, socket, sys, threading, time
began, me = time.time(), os.environ['NOMAD_ALLOC_ID'].encode()
class Page(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        time.sleep(4 * (self.path == '/slow'))
        self.send_response(200 if time.time() - began > float(sys.argv[1]) else 503)
        self.end_headers()
        self.wfile.write(me)
    def log_message(self, *_): pass
class Server(http.server.ThreadingHTTPServer):
    def server_bind(self): self.socket.bind(self.server_address)
for port in (8080, 8081):
    threading.Thread(target=Server(('', port), Page).serve_forever, daemon=True).start()
udp = socket.socket(type=socket.SOCK_DGRAM)
udp.bind(('', 8080))
while True:
    udp.sendto(me, udp.recvfrom(9)[1])
"""
# Prints an empty line, asks until its input ends, and prints the number of answers and the failures.
LOAD = r"""
import json, select, sys, urllib.request
good, bad = 0, []
print(flush=True)
while not select.select([sys.stdin], [], [], 0.02)[0]:
    try:
        good += len(urllib.request.urlopen(sys.argv[1], timeout=20).read()) == 36
    except Exception as error:
        bad.append(repr(error))
print(json.dumps([good, bad]))
"""
CLOSED = """flush ruleset
table inet own {
  chain input { type filter hook input priority 0; policy drop; ct state established,related accept; iifname "lo" accept; tcp dport 4646-4648 accept; }
  chain forward { type filter hook forward priority 0; policy drop; }
}
"""
ONCE = """job "once" {
  namespace = "other"
  type      = "batch"
  group "g" {
    restart { attempts = 0 }
    reschedule { attempts = 0 }
    network { mode = "cluster" }
    task "t" {
      driver = "exec"
      config {
        command = "/usr/bin/curl"
        args    = ["db.default.internal:8081"]
      }
    }
  }
}"""
# Sends from one port, as a resolver or a client of statsd does.
DATAGRAM = r"""
import socket, sys
udp = socket.socket(type=socket.SOCK_DGRAM)
udp.bind((sys.argv[2], 7000))
udp.settimeout(int(sys.argv[3]))
udp.sendto(b'?', (sys.argv[1], 8080))
print(udp.recv(99).decode())
"""
# Connects, and uses the connection when its input ends.
POOLED = r"""
import socket, sys
pooled = socket.create_connection(('db', 8080), 60)
print('open', flush=True)
sys.stdin.read()
try:
    pooled.send(b'GET / HTTP/1.0\r\n\r\n')
    print(pooled.recv(99))
except ConnectionResetError:
    print('reset')
"""
# Gives every name the address 192.0.2.7.
OUTSIDE_NAMES = r"""
import socket, sys
udp = socket.socket(type=socket.SOCK_DGRAM)
udp.bind((sys.argv[1], 53))
while True:
    query, asker = udp.recvfrom(512)
    question = query[12:query.index(0, 12) + 5]
    udp.sendto(query[:2] + bytes.fromhex('8180 0001 0001 0000 0000') + question + bytes.fromhex('c00c 0001 0001 00000000 0004 c0000207'), asker)
"""
QUERY = r"""
import socket, sys
udp = socket.socket(type=socket.SOCK_DGRAM)
udp.settimeout(30)
udp.connect((sys.argv[1], 53))
udp.send(bytes.fromhex('0001 0100 0001 0000 0000 0000') + b'\7example\3com\0\0\1\0\1')
try:
    print(udp.recv(512) and 'answer')
except ConnectionRefusedError:
    print('refused')
"""


def group(name: str, node: str = '', network: str = '', service: str = '', count: int = 1, warm_up: int = 0, mode: str = 'cluster') -> str:
    place = f'constraint {{\nattribute = "${{node.unique.name}}"\nvalue = "{node}"\n}}' if node else ''
    check = 'check {\ntype = "http"\npath = "/"\ninterval = "1s"\ntimeout = "10s"\n}'
    return f"""group "{name}" {{
      count = {count}
      {place}
      network {{
        mode = "{mode}"
        port "http" {{ to = 8080 }}
        {network}
      }}
      {f'service {{ {chr(10)}name = "{service}"{chr(10)}port = "http"{chr(10)}{check}{chr(10)} }}' if service else ''}
      update {{ min_healthy_time = "1s" }}
      migrate {{ min_healthy_time = "1s" }}
      task "t" {{
        driver = "exec"
        config {{
          command = "/usr/bin/python3"
          args    = ["-c", {json.dumps(APP)}, "{warm_up}", "${{NOMAD_ALLOC_ID}}"]
        }}
        resources {{
          cpu    = 20
          memory = 64
        }}
      }}
    }}
"""


def run(admin: Machine, name: str, *groups: str, namespace: str = 'default') -> None:
    admin.write('job.hcl', f'job "{name}" {{\nnamespace = "{namespace}"\n{"".join(groups)}}}')
    admin.ok('nomad job run job.hcl')


def running(admin: Machine, job: str, name: str) -> list[Any]:
    return [one for one in admin.get('/v1/allocations?namespace=*') if (one['JobID'], one['TaskGroup']) == (job, name)
            and (one['DesiredStatus'], one['ClientStatus']) == ('run', 'running')]


class Instance:
    def __init__(self, admin: Machine, job: str, name: str) -> None:
        self.id = running(admin, job, name)[0]['ID']
        pid = host.shell(f'pgrep -n -f "^/usr/bin/python3 .*{self.id}"').strip()
        host.until(f'{name} listens', lambda: ':1F90 ' in host.shell(f'cat /proc/{pid}/net/udp'))  # UDP port 8080 is its last
        self.enter = ['nsenter', '-t', pid, '--net', '--mount', '--root', '--wd', 'env', '-i', 'PATH=/usr/bin:/bin:/usr/sbin']
        self.ip = re.findall(r'inet ([\d.]+)', self.run('ip', '-4', 'address', 'show', 'scope', 'global'))[0]

    def run(self, *words: str) -> str:
        return subprocess.run([*self.enter, *words], stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True).stdout.strip()

    def get(self, place: str, seconds: int = 2) -> str:
        return self.run('curl', '-sf', '-m', str(seconds), place)

    def datagram(self, name: str, source: str = '', seconds: int = 1) -> str:
        return self.run('python3', '-c', DATAGRAM, name, source, str(seconds))

    def address_of(self, name: str, seconds: int = 2) -> str:
        return self.run('timeout', str(seconds), 'getent', 'ahostsv4', name).split(' ')[0]

    def load(self, place: str) -> subprocess.Popen[bytes]:
        return start_load(place, *self.enter, 'python3')

    def await_answers(self, place: str, allocations: list[Any]) -> None:
        for one in allocations:
            host.until(f'{one["ID"]} answers at {place}', lambda: self.get(place) == one['ID'])  # noqa: B023


def start_load(place: str, *python: str) -> subprocess.Popen[bytes]:
    load = subprocess.Popen([*python, '-c', LOAD, f'http://{place}'], stdin=subprocess.PIPE, stdout=subprocess.PIPE)
    assert load.stdout and load.stdout.readline() == b'\n'
    return load


def lost(results: Results, during: str, *loads: subprocess.Popen[bytes]) -> None:
    for load in loads:
        good, bad = json.loads(load.communicate()[0])
        results.check(good > 0 and not bad, f'{during}: {good} answers and {len(bad)} failures: {bad[:3]}')


def two_machines() -> tuple[Machine, Machine, str]:
    plug_in_switch()
    a, b = Machine('a', 1), Machine('b', 2)
    join = join_command(a.set_up('nomad cluster init'), 'client')
    b.set_up(join)
    await_nodes(a, 2)
    return a, b, join


def names(results: Results) -> None:
    a, b, join = two_machines()
    published = 'port "open" {\nstatic = 80\nto = 8080\n}'
    run(a, 'shop', group('web', 'a', published), group('db', 'b'))
    run(a, 'api', group('g', service='api', count=2))
    web, db = Instance(a, 'shop', 'web'), Instance(a, 'shop', 'db')
    results.equal('a group by its name, on two ports', [web.get('db:8080', PATIENT), web.get('DB:8081', PATIENT)], [db.id] * 2)
    results.equal('a group by UDP', web.datagram('db', seconds=PATIENT), db.id)
    results.equal('a group that asks itself', [db.get('db:8080', PATIENT), db.datagram('db', seconds=PATIENT)], [db.id] * 2)
    results.equal('a group of another job', web.address_of('g'), '')
    for asker in (web, db):
        asker.await_answers('api:8080', running(a, 'api', 'g'))
    results.equal('the instances that answer', {web.get('api:8080', PATIENT) for _ in range(24)}, {one['ID'] for one in running(a, 'api', 'g')})
    address = web.address_of('api', PATIENT)
    results.equal('the address on another node, and by DNS', [db.address_of(one, PATIENT) for one in ('api', 'api.default.internal')], [address] * 2)
    results.check(all(one['Port'] == 8080 and one['Address'] != a.ip for one in a.get('/v1/service/api')), 'the registered places')
    results.check(len(web.get('api.service.nomad:8080', PATIENT)) == 36, 'a name under .nomad leads to no instance')

    loads = web.load(f'{address}:8080'), web.load('api:8080/slow'), db.load('api:8080')
    first = web.datagram('api', seconds=PATIENT)
    run(a, 'api', group('g', service='api', count=2, warm_up=3))
    results.check(web.datagram('api', seconds=PATIENT) not in ('', first), 'datagrams still go to an instance that has ended')
    lost(results, 'an update', *loads)

    outside = start_load(a.ip, 'env', '-i', '/usr/bin/python3')
    loads = web.load('db:8080'), web.load('db:8080/slow'), outside
    closed = f'nft -f {host.write("closed.nft", CLOSED)}'
    rejecting = f'nft -f {host.write("rejecting.nft", CLOSED.replace("policy drop; }", "reject with icmpx admin-prohibited; }"))}'
    for machine, reload in ((a, 'nft flush ruleset'), (b, 'nft flush ruleset; iptables -P FORWARD DROP'), (a, closed), (b, rejecting)):
        machine.ok(reload)
        host.until('the table is back', lambda: machine.run('nft list table inet nomad')[0] == 0)  # noqa: B023
    host.until('the closed firewall is passed', lambda: db.get('web:8080') == web.id)
    lost(results, 'a reload of the firewalls', *loads)
    b.ok('iptables -I FORWARD -j REJECT')
    host.until('a refusal above the jump is passed', lambda: web.get('db:8080') == db.id)

    loads = web.load('db:8080'), db.load('api:8080'), db.load('web:8080/slow')
    a.crash()
    b.crash()
    results.equal('a name without agents', web.get('db:8080', PATIENT), db.id)
    b.set_up(join)
    host.until('b answers DNS without a server', lambda: db.address_of('api.default.internal') == address)
    a.set_up('nomad cluster init')
    await_nodes(a, 2)
    lost(results, 'a restart of all agents', *loads)

    a.ok('nomad job stop -purge shop')
    run(a, 'client', group('c', 'a'))
    client = Instance(a, 'client', 'c')
    client.await_answers(f'{address}:8080', running(a, 'api', 'g'))
    load = client.load(f'{address}:8080')
    node = next(one['ID'] for one in a.get('/v1/nodes') if one['Name'] == 'b')
    a.ok(f'nomad node drain -enable -yes {node}')
    lost(results, 'a drain', load)
    host.until('b has no devices of groups', lambda: 'nomad-c' not in b.ok('ip -br link'))
    results.check('nomad-held' in b.ok('nft flush ruleset; nft list tables'), 'a flush leaves a node without groups unguarded')


def private(results: Results) -> None:
    a, b, _ = two_machines()
    a.ok('nomad namespace apply other')
    segment = 'segment "back" {\ninternal = true\naliases = ["my_cache"]\n}'
    run(a, 'shop', group('web', 'a', 'port "open" {\nstatic = 80\nto = 8080\n}\nport "local" {\nstatic = 81\nto = 8080\nhost_ip = "127.0.0.1"\n}\n'
                         'port "any" {\nstatic = 82\nto = 8080\nhost_ip = "0.0.0.0"\n}'),
        group('db', 'b', 'allow {\ngroup = "web"\nports = [8080]\n}', 'db'), group('api', 'b', 'allow { namespace = "other" }', 'api'),
        group('cache', 'a', segment), group('worker', 'b', 'segment "back" {}'), group('old', 'b', mode='bridge'))
    run(a, 'crm', group('app', 'a'), namespace='other')
    web, db, api, cache, worker, old = (Instance(a, 'shop', name) for name in ('web', 'db', 'api', 'cache', 'worker', 'old'))
    app = Instance(a, 'crm', 'app')
    results.equal('an allowed group, on its port and on another', [web.get('db:8080', PATIENT), web.get('db:8081')], [db.id, ''])
    results.equal('a group that is not allowed', api.get('db:8080'), '')
    results.equal('another namespace', [app.get(f'{web.ip}:8080'), app.get(f'{db.ip}:8080'), app.get(f'{api.ip}:8080', PATIENT)], ['', '', api.id])
    results.equal('a service of another namespace', [app.address_of('api'), app.get('api.default.internal:8080', PATIENT)], ['', api.id])
    results.equal('a segment', [worker.get('my_cache:8080', PATIENT), web.address_of('cache'), web.get(f'{cache.ip}:8080')], [cache.id, '', ''])
    results.equal('a group on the bridge', [old.get(f'{api.ip}:8080'), old.get(f'{web.ip}:8080'), old.get(a.ip, PATIENT)], ['', '', web.id])

    host.start('site', 'python3', '-m', 'http.server', '-d', host.write('index.html', 'site').parent, '7100')
    host.until('the outside answers a group', lambda: web.get('10.8.0.254:7100') == 'site')
    results.equal('an internal group', cache.get('10.8.0.254:7100'), '')
    host.start('own', *a.words(f'exec python3 -m http.server -d {host.WORK} 7200'))
    host.until('the node has a port of its own', lambda: host.http(f'http://{a.ip}:7200')[0] == 200)
    run(a, 'claim', group('g', 'a', 'port "agent" { static = 4646 }', mode='host').replace('{ to = 8080 }', '{}'))
    results.equal("the agent's port that a job names", web.run('curl', '-skm2', '-o/dev/null', '-w%{http_code}', f'https://{a.ip}:4646'), '000')
    a.ok('nomad job stop -purge claim')
    results.equal("the node's own port, and a published one", [web.get(f'{a.ip}:7200'), app.get(a.ip, PATIENT)], ['', web.id])

    def from_outside(place: str, seconds: int = 1) -> str:
        return host.shell(f'curl --noproxy "*" -sf -m {seconds} {place} || true')
    host.shell(f'ip route add {web.ip} via {a.ip}')
    number = a.get(f'/v1/allocation/{web.id}')['AllocatedResources']['Shared']['Networks'][0]['DynamicPorts'][0]['Value']
    results.equal('an outside host', [from_outside(a.ip, PATIENT), *map(from_outside, (f'{a.ip}:81', f'{a.ip}:{number}', f'{web.ip}:8080'))],
                  [web.id, '', '', ''])
    results.equal('a port on 127.0.0.1', a.ok('curl -sf 127.0.0.1:81'), web.id)
    results.check(a.run(f'setpriv --reuid 65534 curl -sf -m 2 {web.ip}:8080')[0] != 0, 'a user of the node reaches a group')

    # The datagram would be admitted, because its source is the address of web.
    b.ok(f"nft 'add table ip watch; add chain ip watch in {{ type filter hook forward priority 9; }}; add rule ip watch in ip daddr {db.ip} udp dport 8080 counter'")
    app.run('ip', 'address', 'add', f'{web.ip}/32', 'dev', 'eth0')
    app.datagram(db.ip, web.ip)
    app.run('ip', 'address', 'delete', f'{web.ip}/32', 'dev', 'eth0')
    results.equal('the answer to web itself', web.datagram(db.ip, seconds=PATIENT), db.id)
    results.check('packets 1 ' in b.ok('nft list table ip watch'), 'a datagram with the address of another group arrives')

    def why(words: str) -> str:
        return ' '.join(a.run(f'nomad why {words}')[1].split())
    for words, text in (('shop', 'from group api of job shop to its port 8080 was refused: no allow block'),
                        ('shop', "was refused: the node's own ports are closed"),
                        ('-namespace other crm', f'port 8080 of {db.ip} in namespace default was refused: namespaces are isolated')):
        host.until(f'why says "{text}"', lambda: text in why(words), 10)  # noqa: B023

    a.write('once.hcl', ONCE)
    a.run('nomad job run -detach once.hcl')
    host.until('why tells of a job that has ended', lambda: 'port 8081' in why('-namespace other once'), 30)

    run(a, 'crm', group('app', 'a', 'allow { namespace = "default" }'), namespace='other')
    host.until('a new allow block admits without a restart', lambda: web.get(f'{app.ip}:8080') == app.id, 10)
    isolated(results, a, web, api)


def isolated(results: Results, a: Machine, web: Instance, api: Instance) -> None:
    """A job like a preview. On `a`, `web` publishes the ports 80 and 82, and a program has port 7200. `api` runs on the other node."""
    run(a, 'draft', 'meta {\nnomad_no_metadata_service = "true"\nnomad_exempt_port = "7200"\n}\n', group('near', 'a'), group('far', 'b'), namespace='other')
    near, far = Instance(a, 'draft', 'near'), Instance(a, 'draft', 'far')
    a.ok(f'ip link add docker9 type veth peer name guest netns {os.getpid()}; ip address add 172.30.0.1/24 dev docker9; ip link set docker9 up')
    host.shell('ip address add 172.30.0.2/24 dev guest; ip link set guest up')
    in_range = web.run('ip', 'route', 'show', 'default').split()[2] + ':82'
    closed = [(web, near, a.ip), (web, near, in_range), (api, far, a.ip), (api, far, in_range), (web, near, '172.30.0.2:7100')]
    results.equal("published ports and an engine's container, from other groups", [usual.get(place, PATIENT) for usual, _, place in closed], [*[web.id] * 4, 'site'])
    results.equal('the same from isolated groups', [one.get(place) for _, one, place in closed], [''] * 5)
    results.equal('what an isolated group reaches', [far.get(place, PATIENT) for place in ('near:8080', f'{near.ip}:8080', '10.8.0.254:7100', f'{a.ip}:7200')],
                  [near.id, near.id, 'site', 'site'])
    run(a, 'build', 'meta {\nnomad_no_metadata_service = "true"\nnomad_reaches_nodes = "true"\n}\n', group('step', 'a'), namespace='other')
    results.equal("a published port, from a job like production's build", Instance(a, 'build', 'step').get(a.ip, PATIENT), web.id)
    results.check(near.address_of('api.default.internal', PATIENT) != '', 'an isolated group has no DNS')
    host.until('why names the isolation', lambda: 'closed to previews and builds' in ' '.join(a.run('nomad why -namespace other draft')[1].split()), 10)


def spare_server(results: Results) -> None:
    """The second name server of a group must not answer beside the agent, since musl would take its "no such name"."""
    plug_in_switch()
    a = Machine('a', 1)
    a.ok(f'rm -f /etc/resolv.conf; echo nameserver {SWITCH} >/etc/resolv.conf')
    host.start('outside', 'python3', '-c', OUTSIDE_NAMES, SWITCH)
    a.set_up('nomad cluster init')
    run(a, 'shop', group('web'))
    web = Instance(a, 'shop', 'web')
    host.until('the agent forwards a name', lambda: web.address_of('example.com') == '192.0.2.7')
    servers = re.findall(r'nameserver (\S+)', web.run('cat', '/etc/resolv.conf'))
    results.equal('the name servers that answer', [web.run('python3', '-c', QUERY, one) for one in servers], ['answer', 'refused'])
    a.crash()
    host.until('the name resolves without the agent', lambda: web.address_of('example.com') == '192.0.2.7')


def engine(results: Results, name: str) -> None:
    containers.push_tools()
    if name == 'docker':
        host.start_docker()
    if name == 'podman':
        policies.start_podman()
    api = podman_node() if name == 'podman' else containers.node(name)
    host.until('the network is on', lambda: api.command('network', 'enable')[0] == 0)
    network = 'network { mode = "cluster" }\n'
    driver = 'podman' if name == 'podman' else 'docker'
    submit(api, containers.container('site', 'echo hello >/page; httpd -p 80 -h /; trap exit TERM; sleep 1000 & wait', driver=driver,
                                     group=network + 'service {\nname = "site"\nprovider = "nomad"\nport = "80"\ncheck {\ntype = "tcp"\ninterval = "1s"\ntimeout = "10s"\n}\n}'))
    api.wait('site', 'running')
    script = 'until grep -q " site$" /etc/hosts; do sleep 0.1; done; wget -qO- site/page; nslookup -type=a site | grep -c ^Name'
    containers.batch(api, 'visitor', script, group=network, driver=driver)
    results.equal('what a container gets from a service', containers.outcome(api, 'visitor').split(), ['hello', '1'])


def podman_node() -> containers.Member:
    settings = containers.NODE.format(engine='builtin', docker=host.DOCKER, settings='', client='').replace('"podman"', '"docker"')
    api = containers.Member('node', 5000, settings + f'\nplugin "podman" {{\nconfig {{ socket_path = "{policies.PODMAN}" }}\n}}\n', '')
    host.until('the node is ready', lambda: [one for one in api.get('/v1/nodes') or [] if one['Status'] == 'ready'])
    return api


def lost_instance(results: Results) -> None:
    a, b, _ = two_machines()
    run(a, 'shop', group('web', 'a'), group('db', 'b'))
    web = Instance(a, 'shop', 'web')
    web.await_answers('db:8080', running(a, 'shop', 'db'))
    pool = subprocess.Popen([*web.enter, 'python3', '-c', POOLED], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
    assert pool.stdout and pool.stdout.readline() == 'open\n'
    b.ok('ip link set eth0 down')
    await_state('db is lost', lambda: not running(a, 'shop', 'db'))
    results.equal('a connection to the lost instance', pool.communicate('')[0], 'reset\n')


def behind_nat(results: Results) -> None:
    plug_in_switch()
    a = Machine('a', 1)
    a.ok(f'''ip route add default via 10.8.0.254
        nft 'add table ip nat; add chain ip nat out {{ type nat hook output priority 0; }}; add rule ip nat out ip daddr 198.51.100.1 dnat to {a.ip}' ''')
    a.set_up('nomad cluster init -advertise 198.51.100.1')
    run(a, 'site', group('g', service='site', mode='bridge'))
    results.equal('the address of a service that passes its check', [one['Address'] for one in a.get('/v1/service/site')], ['198.51.100.1'])


ENGINE_NEEDS = [*containers.NEEDS, 'nft']
SCENARIOS = [Scenario('names', NEEDS, names), Scenario('names-private', NEEDS, private),
             Scenario('names-spare-server', NEEDS, spare_server), Scenario('names-lost-instance', NEEDS, lost_instance),
             Scenario('names-no-engine', ENGINE_NEEDS, lambda results: engine(results, 'builtin')),
             Scenario('names-docker', [*ENGINE_NEEDS, 'dockerd'], lambda results: engine(results, 'docker')),
             Scenario('names-podman', [*ENGINE_NEEDS, 'podman'], lambda results: engine(results, 'podman')),
             Scenario('service-address', ['nft'], behind_nat)]
