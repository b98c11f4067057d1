# SPDX-License-Identifier: MPL-2.0
"""Servers and clients of this program on one machine, jobs as text, and a receiver of webhooks."""
import http.server
import json
import os
import subprocess
import threading
from typing import Any

from harness import host, programs
from harness.agent import Agent
from harness.client import await_state

MEMBER = """
name      = "{name}"
data_dir  = "{data}"
bind_addr = "{address}"
ports {{
  http = {port}
  rpc  = {rpc}
  serf = {serf}
}}
consul {{ address = "127.0.0.1:1" }}
"""
SERVER = """server {{
  enabled           = true
  bootstrap_expect  = {count}
  min_heartbeat_ttl = "2s"
  heartbeat_grace   = "5s"
  server_join {{
    retry_join     = ["{address}:5002"]
    retry_interval = "1s"
  }}
}}"""
CLIENT = """client {{
  enabled           = true
  servers           = {servers}
  network_interface = "eth0"
  min_dynamic_port  = {first}
  max_dynamic_port  = {last}
  options = {{
    "driver.raw_exec.enable" = "true"
    "driver.denylist"        = "podman{no_docker}"
    "fingerprint.denylist"   = "env_aws,env_gce,env_azure,env_digitalocean"
  }}
}}
plugin "docker" {{
  config {{ endpoint = "{docker}" }}
}}"""


def job(name: str, script: str = 'exec sleep 1000', *, top: str = '', group: str = '', task: str = '', driver: str = 'raw_exec',
        config: str = '', memory: int = 32) -> str:
    config = config or f'command = "/bin/sh"\nargs = ["-c", {json.dumps(script)}]'
    return (f'job "{name}" {{\n{top}\ngroup "g" {{\n{group}\ntask "t" {{\ndriver = "{driver}"\nconfig {{\n{config}\n}}\n'
            f'resources {{\ncpu = 20\nmemory = {memory}\n}}\n{task}\n}}\n}}\n}}\n')


def site(name: str, script: str = 'echo ok >local/page', *, provider: str = 'nomad', tags: str = '', group: str = '', **more: Any) -> str:
    """Serves what the script writes to local/page, which a check asks for."""
    return job(name, script + '; exec /bin/busybox httpd -f -p $NOMAD_PORT_http -h local', **more, group=f"""{group}
        network {{ port "http" {{}} }}
        service {{
          name     = "{name}"
          provider = "{provider}"
          port     = "http"
          tags     = [{tags}]
          check {{
            name     = "page"
            type     = "http"
            path     = "/page"
            interval = "1s"
            timeout  = "5s"
          }}
        }}""")


def submit(agent: Agent, text: str, *flags: str) -> tuple[int, str]:
    """Detaches, and requires success, unless there are flags."""
    code, said = agent.command('job', 'run', *(flags or ['-detach']), host.write('job.nomad', text))
    assert flags or code == 0, said + text
    return code, said


def health(agent: Agent, name: str) -> str:
    return str((agent.get(f'/v1/job/{name}/health') or {}).get('Health'))


def running(agent: Agent, name: str) -> list[Any]:
    return [one for one in agent.allocations(name) if one['ClientStatus'] == 'running']


class Member(Agent):
    def __init__(self, name: str, port: int, more: str, token: str) -> None:
        self.name, self.program, self.token = name, programs.OURS, token
        self.url = f'http://{host.ADDRESS}:{port}'
        self.config = host.write(f'{name}.hcl', more + MEMBER.format(
            name=name, data=host.WORK / name, address=host.ADDRESS, port=port, rpc=port + 1, serf=port + 2))
        self.start()

    def start(self) -> None:
        self.process = host.start(self.name, self.program, 'agent', '-config', self.config)


class Fleet:
    """Only the first client has Docker. `more` is for the servers, and `settings` for their block `server`. With a
    token there is access control. A silent node is down after some seconds, or with `patient` after a minute."""

    def __init__(self, servers: int, clients: int, more: str = '', token: str = '', settings: str = '', patient: bool = False) -> None:
        acl = 'acl { enabled = true }\n' if token else ''
        block = SERVER.format(count=servers, address=host.ADDRESS).replace('server {', 'server {\n' + settings, 1)
        block = block.replace('"5s"', '"1m"') if patient else block
        self.servers = [Member(f's{i}', 5000 + 10 * i, acl + more + '\n' + block, token) for i in range(servers)]
        self.api = self.servers[0]
        host.until('there is a leader', lambda: self.api.get('/v1/status/leader'))
        if token:
            host.until('there is a first token', lambda: self.api.ask('/v1/acl/bootstrap', {'BootstrapSecret': token})[0] == 200)
        addresses = json.dumps([f'{host.ADDRESS}:{5001 + 10 * i}' for i in range(servers)])
        self.clients = [Member(f'c{i}', 6000 + 10 * i, acl + CLIENT.format(
            servers=addresses, docker=host.DOCKER, first=20000 + 1000 * i, last=20999 + 1000 * i, no_docker=',docker' if i else ''), token) for i in range(clients)]
        await_state('all nodes are ready', lambda: [node['Status'] for node in self.api.get('/v1/nodes') or []] == ['ready'] * clients)

    def leader(self) -> Member | None:
        return next((one for one in self.servers if (one.get('/v1/agent/self') or {}).get('stats', {}).get('nomad', {}).get('leader') == 'true'), None)

    def follow(self, *words: str) -> subprocess.Popen[bytes]:
        """Starts a command that prints into followed.log."""
        return host.start('followed', programs.OURS, *words, env={**os.environ, 'NOMAD_ADDR': self.api.url})


class Hook(http.server.BaseHTTPRequestHandler):
    server: 'Receiver'

    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers['Content-Length'])).decode()
        refuses = self.server.refuses
        (self.server.refused if refuses else self.server.taken).append((self.path, dict(self.headers), body))
        self.send_response(503 if refuses else 200)
        self.send_header('Content-Length', '0')
        self.end_headers()

    def log_message(self, *_: Any) -> None:
        pass


class Receiver(http.server.ThreadingHTTPServer):
    URL = 'http://127.0.0.1:7000'

    def __init__(self, address: str = '127.0.0.1') -> None:
        super().__init__((address, 7000), Hook)
        self.taken: list[tuple[str, dict[str, str], str]] = []
        self.refused: list[tuple[str, dict[str, str], str]] = []
        self.refuses = False
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def block(self, name: str = 'json', more: str = '') -> str:
        return f'alert "{name}" {{\nwebhook = "{self.URL}/{name}"\nhold = "0s"\n{more}\n}}\n'

    def messages(self, status: str = 'firing') -> list[Any]:
        return [message for path, _, body in self.taken if path == '/json' and (message := json.loads(body))['Status'] == status]

    def alerts(self, status: str = 'firing') -> dict[str, Any]:
        return {alert['Name']: alert for message in self.messages(status) for alert in message['Alerts']}
