# SPDX-License-Identifier: MPL-2.0
"""What keeps visitors from a service that seems healthy: a closed port, an update, the host's firewall, a dead resolver."""
import http.client
import re
import socket
import threading
import time

from features.ingress.https import lone_machine
from features.network import tunnels
from harness import acme, host
from harness.client import await_state
from harness.fleet import job
from harness.machines import SWITCH, Machine
from harness.scenario import Results, Scenario

# It listens while local/open exists. A request for /cgi-bin/slow lasts until local/answer does.
SITE = r"""cd local; mkdir cgi-bin; echo VERSION >index.html
    printf '%s\n' '#!/bin/sh' 'touch ../asked; until [ -e ../answer ]; do sleep 0.2; done; printf "HTTP/1.0 200 OK\r\n\r\nlate"' >cgi-bin/slow
    chmod +x cgi-bin/slow; until [ -e open ]; do sleep 0.2; done
    /bin/busybox httpd -f -p $NOMAD_PORT_http & while [ -e open ]; do sleep 0.2; done; kill $!; exec sleep 1000"""
IN_TASKS = 'for folder in /var/lib/nomad/alloc/*/t/local; do (cd $folder; {}); done'
MODES = ('cluster', 'bridge', 'host')


def proxy_machine() -> Machine:
    one, _ = lone_machine()
    one.ok(f'nomad ingress enable -no-acme {acme.LOCAL_PROGRAMS}')
    return one


def causes(one: Machine) -> list[str]:
    problems = one.get('/v1/problems')
    return ['unknown'] if problems is None else [problem['Cause'] for problem in problems]


def update(results: Results) -> None:
    one = proxy_machine()

    def deploy(version: int) -> None:
        for mode in MODES:
            one.write('job.hcl', job(mode, SITE.replace('VERSION', str(version)), driver='exec', memory=64, group=f"""
                network {{\nmode = "{mode}"\nport "http" {{ {'' if mode == 'host' else 'to = 8080'} }}\n}}
                update {{\ncanary = 1\nauto_promote = true\nmin_healthy_time = "0s"\n}}
                service {{\nname = "{mode}"\nprovider = "nomad"\nport = "http"
                  tags = ["traefik.enable=true", "traefik.http.routers.{mode}.rule=Host(`{mode}`)"]\n}}"""))
            one.ok('nomad job run -detach job.hcl')
        host.until('no new instance listens yet',
                   lambda: all('"listens" of service' in ' '.join(one.run(f'nomad why {name}')[1].split()) for name in MODES))

    def pages() -> list[object]:
        return [host.http(f'http://{one.ip}/', headers={'Host': mode})[1] for mode in MODES]

    def stopping() -> int:
        return sum(alloc['DesiredStatus'] == 'stop' for alloc in one.get('/v1/allocations') or [])
    deploy(1)
    results.check('port_closed' not in causes(one), 'a slow first start is a problem')
    one.ok(IN_TASKS.format('touch open'))
    host.until('the sites answer', lambda: pages() == [1, 1, 1])
    deploy(2)
    results.equal('the pages and the stopped instances while no replacement listens', (pages(), stopping()), ([1, 1, 1], 0))

    visitors = [http.client.HTTPConnection(one.ip, timeout=120) for _ in MODES]
    for mode, visitor in zip(MODES, visitors, strict=True):
        visitor.request('GET', '/cgi-bin/slow', headers={'Host': mode})
    host.until('the requests have arrived', lambda: one.ok(IN_TASKS.format('ls')).count('asked') == len(MODES))
    began = time.monotonic()
    one.ok(IN_TASKS.format('touch open'))
    # The requests outlast shutdown_delay and the usual draining, but never the 30 s that they may take.
    await_state('the old instances are to stop', lambda: stopping() == len(MODES) or time.monotonic() > began + 8)
    time.sleep(max(0, min(12, began + 20 - time.monotonic())))
    one.ok(IN_TASKS.format('touch answer'))
    results.equal('the requests in flight', [visitor.getresponse().read() for visitor in visitors], [b'late'] * len(MODES))
    host.until('the new version answers', lambda: stopping() == len(MODES) and pages() == [2, 2, 2])

    one.ok(IN_TASKS.format('rm -f open'))
    await_state('the ports that have closed are problems', lambda: causes(one).count('port_closed') == len(MODES))


def answer_queries(server: socket.socket) -> None:
    while True:
        query, asker = server.recvfrom(512)
        server.sendto(query[:2] + b'\x81\x83' + query[4:], asker)


def machine(results: Results) -> None:
    one = proxy_machine()
    script = 'while :; do /bin/busybox nslookup api.example.com; sleep 1; done'
    one.write('job.hcl', 'job "asker" {\n' + tunnels.group('g', script) + '}')
    one.ok('nomad job run -detach job.hcl')
    one.write('rules', """table inet own {\nchain input {\ntype filter hook input priority 0; policy drop
        ct state vmap { established : accept, invalid : drop }\niif lo accept\nmeta l4proto { icmp, udp } accept\ntcp dport { 22, 4646-4648 } accept\n}\n}\n""")
    one.ok('nft -f rules')
    both = {'ports_blocked', 'resolver_down'}
    await_state('both are problems', lambda: both <= set(causes(one)))
    said = ' '.join(one.ok('nomad why').split())
    results.check('table inet own admits no visitor to TCP ports 80, 443' in said and f'no answer from {SWITCH}' in said, said)
    results.check(bool(re.search('Machines have problems: .* more', one.ok('nomad status'))), 'status does not name the problems')

    server = socket.socket(type=socket.SOCK_DGRAM)
    server.bind((SWITCH, 53))
    threading.Thread(target=answer_queries, args=(server,), daemon=True).start()
    one.ok('nft add rule inet own input ip saddr 192.0.2.0/24 tcp dport 443 accept')
    await_state('the problems have ended', lambda: not (both | {'unknown'}) & set(causes(one)))
    one.ok('nft delete table inet own; iptables -A INPUT -i lo -j ACCEPT; iptables -A INPUT -p tcp -m multiport --dports 80,443 -j REJECT')
    host.until('iptables is named', lambda: 'chain INPUT of iptables' in ' '.join(one.run('nomad why')[1].split()))


SCENARIOS = [Scenario('serving-update', [*acme.NEEDS, 'nft'], update), Scenario('serving-machine', [*acme.NEEDS, 'nft', 'iptables'], machine)]
