# SPDX-License-Identifier: MPL-2.0
"""Gateways and transparent proxies: what Consul, its program and its CNI plugin are told.

The Consul that can be installed is older than gateways and there is no Envoy, so recorders take their places."""
import http.server
import json
import os
import re
import threading
from typing import Any

from comparison import compare
from harness import host
from harness.agent import Agent, cni_plugins
from harness.scenario import Results, Scenario

BEHIND = 18500
# Prints its arguments as the bootstrap file.
PROGRAM = '#!/bin/sh\necho "$@"\n'
PLUGIN = f"""#!/bin/sh
[ -n "$CNI_COMMAND" ] || {{ echo "CNI consul-cni plugin v1.5.0"; exit; }}
[ "$CNI_COMMAND" = ADD ] || exit 0
echo "$CNI_ARGS" > {host.WORK}/redirect
python3 -c 'import json, sys; print(json.dumps(json.load(sys.stdin)["prevResult"]))'
"""
written: dict[str, Any] = {}


class Recorder(http.server.BaseHTTPRequestHandler):
    """Keeps registrations and configuration entries; the real Consul answers the rest, as a newer one."""

    def log_message(self, *_: Any) -> None:
        pass

    def answer(self, status: int, body: Any) -> None:
        data = json.dumps(body).encode()
        self.send_response(status)
        for name, value in (('Content-Length', len(data)), ('X-Consul-Index', 1), ('X-Consul-LastContact', 0)):
            self.send_header(name, str(value))
        self.end_headers()
        self.wfile.write(data)

    def do_PUT(self) -> None:
        body = json.loads(self.rfile.read(int(self.headers.get('Content-Length') or 0)) or '{}')
        if self.path.startswith(('/v1/config', '/v1/agent/service/register')):
            written[f'{self.path.split("/")[2].split("?")[0]} {body["Name"]}'] = body
        self.answer(200, True)

    def do_GET(self) -> None:
        status, body = host.http(f'http://127.0.0.1:{BEHIND}{self.path}')
        if self.path.startswith('/v1/agent/self'):
            body['Config']['Version'] = '1.18.0'
            body['xDS'] = {'SupportedProxies': {'envoy': ['1.28.0']}}
            body['DebugConfig']['DNSAddrs'] = [f'tcp://{host.ADDRESS}:8600', f'udp://{host.ADDRESS}:8600']
        elif self.path.startswith('/v1/agent/service/'):
            body, status = {'ID': self.path.split('/')[-1]}, 200
        self.answer(404 if self.path.startswith('/v1/config') else status, body)


def flat(value: Any, key: str) -> dict[str, str]:
    """Members that are empty, ids and dynamic ports are left out."""
    if key.endswith('.Checks') and value:
        value = {check['Name'].split(' _')[0]: check for check in value}
    if isinstance(value, dict | list):
        members = value.items() if isinstance(value, dict) else enumerate(value)
        return {path: text for name, member in members for path, text in flat(member, f'{key}.{name}').items()}
    text = re.sub(r'[0-9a-f-]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}', 'ID', str(value))
    return {key: re.sub(r'\b(2\d|3[01])\d{3}\b', 'PORT', text)} if value else {}


def gateways(results: Results) -> None:
    host.start_consul(BEHIND)
    threading.Thread(target=http.server.ThreadingHTTPServer(('127.0.0.1', 8500), Recorder).serve_forever, daemon=True).start()
    (host.WORK / 'bin').mkdir()
    host.write('bin/consul', PROGRAM).chmod(0o755)
    os.environ['PATH'] = f'{host.WORK}/bin:' + os.environ['PATH']
    cni_plugins()
    host.write('cni/consul-cni', PLUGIN).chmod(0o755)

    def observe(agent: Agent) -> dict[str, Any]:
        written.clear()
        agent.run('mesh')
        seen = {}
        for one in agent.wait('mesh', 'running'):
            task = next(name for name in one['TaskStates'] if name.startswith('connect-'))
            file = agent.data / 'alloc' / one['ID'] / task / 'secrets/envoy_bootstrap.json'
            host.until('there is a bootstrap file', file.exists)
            seen |= flat(dict(re.findall(r'-(gateway|proxy-id) (\S+)', file.read_text())), task)
        rules = re.search('CONSUL_IPTABLES_CONFIG=([^;\n]*)', (host.WORK / 'redirect').read_text())
        return seen | flat(written, 'consul') | flat(json.loads(rules[1]) if rules else 'none', 'rules')
    compare(results, observe, {r'.*\.Meta\.nomad-node.*': 'the `Meta` of a service in Consul',
                               '.*LocalServicePort': 'where a proxy sends requests without `local_service_port`'})


SCENARIOS = [Scenario('mesh', ['nomad', 'consul'], gateways)]
