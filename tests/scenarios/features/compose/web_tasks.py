# SPDX-License-Identifier: MPL-2.0
"""A secured cluster with a Compose project, a CA and backups, for the browser tests of tests/web/owner."""
import json
import os
import subprocess

from features.images.pushing import archive
from features.network import tunnels
from harness import acme, host, programs, registry
from harness.machines import Machine, plug_in_switch
from harness.scenario import Results, Scenario
from kernel import containers

PROJECT = """name: shop
services:
  migrate:
    image: shop:1
    command: sh -c 'echo ran >>/data/migrations'
    volumes: [data:/data]
  web:
    image: shop:1
    init: true
    command: sh /serve
    deploy: {update_config: {monitor: 100ms}}
    environment:
      GREETING: ${GREETING}
      PASSWORD: ${PASSWORD}
      COLOUR: <b>red</b>
    volumes: [data:/data]
    depends_on: {migrate: {condition: service_completed_successfully}}
    x-ingress: {host: shop.example.com, port: 8000}
  admin:
    image: shop:1
    init: true
    command: sh /serve
    deploy: {update_config: {monitor: 100ms}}
    environment:
      GREETING: ${GREETING}
volumes:
  data:
    x-backup: {every: 24h, keep: 7, to: /var/backups/nomad}
"""
SERVE = """mkdir -p /data /www/cgi-bin; ln -s /data /www/data; cd /www
printf '%s' "$GREETING $COLOUR" >index.html
printf '#!/bin/sh\\nprintf "Status: 500 Broken\\\\r\\\\n\\\\r\\\\n"' >cgi-bin/broken; chmod +x cgi-bin/broken
echo "$NOMAD_TASK_NAME is <i>open</i>"
exec httpd -f -p 8000"""


def owner(results: Results) -> None:
    plug_in_switch()
    one, two = Machine('one', 1), Machine('two', 2)
    ca = acme.Authority()
    for machine in (one, two):
        acme.equip(machine)
        machine.ok('''mount -t tmpfs -o mode=755 tmpfs /var/backups
            for engine in docker dockerd podman; do while path=$(which $engine); do mount --bind /dev/null "$path"; done; done''')
    for name in ('shop', 'admin'):
        acme.point(f'{name}.example.com', one.ip)
    acme.self_signed('own', 'DNS:own.example.com')
    (host.WORK / 'shop.tar').write_bytes(archive('shop:1', [registry.base(), registry.layer([registry.entry('serve', SERVE)])], Env=['PATH=/bin']))
    one.set_up('nomad cluster init')
    tunnels.await_nodes(one, 1)
    one.write('compose.yaml', PROJECT)
    one.write('.env', 'GREETING=Hello\nPASSWORD=hunter2\n')
    one.ok(f"""nomad ingress enable {ca.flags} {acme.LOCAL_PROGRAMS}
        nomad image push {host.WORK}/shop.tar; nomad image push -name spare:1 {host.WORK}/shop.tar; nomad compose up""")
    site = {'address': one.ip, 'token': one.token(), 'folder': str(host.WORK), 'shells': {'one': one.words('')[:-1], 'two': two.words('')[:-1]}}
    done = subprocess.run(['node', programs.ROOT / 'tests/web/owner/run.mjs'], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, env={
        **os.environ, 'SITE': json.dumps(site), 'CHROMIUM': programs.path('chromium-headless-shell'),
        'NODE_EXTRA_CA_CERTS': str(one.home / 'etc/nomad.d/tls/ca.pem')})
    print(done.stdout)
    results.equal('the exit code of the browser tests', done.returncode, 0)


SCENARIOS = [Scenario('web-tasks', [*acme.NEEDS, *containers.NEEDS, *tunnels.NEEDS, 'restic', 'chromium-headless-shell'], owner)]
