#!/usr/bin/env python3
# SPDX-License-Identifier: MPL-2.0
"""Requests a second through the ingress, beside a bare Traefik before the same nginx, in one run. Needs root."""
import json
import os
import pathlib
import re
import statistics
import subprocess
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / 'scenarios'))
from features.ingress import visitors  # noqa: E402
from harness import acme, host, programs, runner  # noqa: E402

ROUNDS, SECONDS = 5, 2
PARTS = {'metrics': '--metrics.prometheus.entryPoint=web --metrics.prometheus.addRoutersLabels --metrics.prometheus.addEntryPointsLabels=false '
                    '--metrics.prometheus.addServicesLabels=false',
         'a log in the common format': '--accessLog.filePath=/dev/null --accessLog.bufferingSize=256'}
NGINX = ('daemon off; master_process off; pid /tmp/pid; events {} http { access_log off; server { listen 8080; return 200 hello; } ' +
         ''.join(f'{kind}_temp_path /tmp;' for kind in ('client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi')) + '}')


def rate(address: str, port: int) -> float:
    host.until('the proxy answers', lambda: visitors.curl(address, f'http://site:{port}/') == '200 hello')
    said = host.shell(f"wrk -t1 -c32 -d{SECONDS} -H 'Host: site' http://{address}:{port}/")
    assert 'Non-2xx' not in said, said
    return float(re.findall(r'Requests/sec: *(\S+)', said)[0])


def compare(name: str, address: str, port: int) -> None:
    ours, bare = map(statistics.median, zip(*((rate(address, port), rate(address, 81)) for _ in range(ROUNDS)), strict=True))
    print(f'{name}: {ours:.0f} requests a second; a bare Traefik: {bare:.0f}; ratio {ours / bare:.2f}', flush=True)


def measure() -> None:
    host.prepare()
    one, _ = visitors.start()
    one.write(f'{acme.TOOLS}/nginx.conf', NGINX)
    visitors.run(one, 'site', script=f'exec {programs.path("nginx")} -e stderr -c {acme.TOOLS}/nginx.conf')
    site = host.until('the site runs', lambda: one.get('/v1/service/site'))[0]['Address']
    one.write('bare.yml', json.dumps({'http': {'routers': {'r': {'rule': 'Host(`site`)', 'service': 's'}},
                                               'services': {'s': {'loadBalancer': {'servers': [{'url': f'http://{site}:8080'}]}}}}}))
    for port, flags in enumerate(('', *PARTS.values()), 81):
        host.start('bare', *one.words(f'exec {acme.TOOLS}/traefik --global.checkNewVersion=false --entryPoints.web.address=:{port} '
                                      f'--providers.file.filename=bare.yml {flags}'))
    for log in ('paths', 'off'):
        one.ok(f'nomad ingress enable -access-log {log}')
        compare(f'-access-log {log}', one.ip, 80)
    for port, name in enumerate(PARTS, 82):
        compare(f'Traefik with only {name}', one.ip, port)


if __name__ == '__main__':
    if sys.argv[1:] == ['--inside']:
        measure()
    elif missing := programs.install([*visitors.NEEDS, 'nginx', 'wrk']) if os.geteuid() == 0 else 'it needs root':
        print(f'skipped: the ingress: {missing}')
    else:
        sys.exit(subprocess.call([*runner.NAMESPACES, sys.executable, '-B', __file__, '--inside']))
