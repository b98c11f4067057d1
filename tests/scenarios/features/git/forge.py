# SPDX-License-Identifier: MPL-2.0
"""A git server with sshd and with git-http-backend, an image registry, and a shop to push. For the other modules."""
import base64
import glob
import http.client
import http.server
import os
import pathlib
import shlex
import ssl
import subprocess
import threading
from typing import Any

from features.machines import tutorial
from features.network import tunnels
from features.volumes import failover, standby
from harness import acme, host, rebooting, registry
from harness.client import await_state
from harness.machines import SWITCH, join_command, plug_in_switch
from harness.scenario import Scenario
from kernel import containers

REGISTRY, TOKEN = f'{SWITCH}:5555', 'to/ken:of@ann'
SSH_URL, HTTPS_URL = f'ssh://root@{SWITCH}:2222{host.WORK}/forge/shop.git', f'https://{SWITCH}:8443/shop.git'
SHOP, PREVIEWS = 'shop.example.com', 'preview.example.com'
DOCKERFILE = f"""FROM {REGISTRY}/app:1
RUN mkdir /www && chown 999:999 /www
COPY . /www/cgi-bin/
RUN --mount=type=cache,target=/cache echo >>/cache/builds; echo "build $(wc -l </cache/builds) with $(ulimit -n) files"
CMD ["httpd", "-f", "-p", "8000", "-h", "/www"]
"""
COMPOSE = f"""x-service: &service
  deploy: {{placement: {{constraints: [node.hostname == one]}}, update_config: {{monitor: 100ms, failure_action: rollback}}}}
  stop_grace_period: 1s
services:
  web:
    <<: *service
    build: .
    init: true
    restart: always
    environment: {{PGPASSWORD: "${{DB_PASSWORD:?}}", STAGE: "${{STAGE}}"}}
    depends_on: {{migrate: {{condition: service_completed_successfully}}}}
    x-ingress: {{host: {SHOP}, port: 8000, https: false}}
  migrate:
    <<: *service
    image: {REGISTRY}/app:1
    command: psql -h db -U postgres -v ON_ERROR_STOP=1 -f /schema.sql
    environment: {{PGPASSWORD: "${{DB_PASSWORD}}"}}
    volumes: [./schema.sql:/schema.sql:ro]
    depends_on: {{db: {{condition: service_healthy}}}}
  db:
    <<: *service
    image: {REGISTRY}/postgres:1
    restart: always
    environment: {{POSTGRES_PASSWORD: "${{DB_PASSWORD}}"}}
    healthcheck: {{test: [CMD, pg_isready, -h, 127.0.0.1], start_interval: 1s, start_period: 2m}}
    volumes: [data:/var/lib/postgresql/data]
volumes:
  data:
    x-snapshots: {{every: 1h}}
"""
UNFINISHED = ('running', 'interrupted,', 'waits')  # how the states of such a run begin
SCHEMA = 'CREATE TABLE IF NOT EXISTS orders (item text);\n'


def page(version: str) -> str:
    return f"""#!/bin/sh
rows=$(psql -h db -U postgres -Atc 'SELECT * FROM orders') || {{ printf 'Status: 500\\r\\n\\r\\n'; exit; }}
printf 'Content-Type: text/plain\\r\\n\\r\\n%s' "{version} $STAGE $rows"
"""


class Backend(http.server.BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        if self.headers['Authorization'] != 'Basic ' + base64.b64encode(f'git:{TOKEN}'.encode()).decode():
            self.send_response(401)
            self.send_header('WWW-Authenticate', 'Basic realm="forge"')
            self.send_header('Content-Length', '0')
            return self.end_headers()
        path, _, query = self.path.partition('?')
        answer = subprocess.run(['git', 'http-backend'], input=self.rfile.read(int(self.headers['Content-Length'] or 0)), stdout=subprocess.PIPE, env={
            'PATH': os.environ['PATH'], 'GIT_PROJECT_ROOT': f'{host.WORK}/forge', 'GIT_HTTP_EXPORT_ALL': '1', 'PATH_INFO': path, 'QUERY_STRING': query,
            'REQUEST_METHOD': self.command, 'CONTENT_TYPE': self.headers['Content-Type'] or '', 'GIT_PROTOCOL': self.headers['Git-Protocol'] or '',
            'HTTP_CONTENT_ENCODING': self.headers['Content-Encoding'] or ''}).stdout
        self.wfile.write(b'HTTP/1.0 200 OK\r\nContent-Length: %d\r\n%s' % (len(answer.partition(b'\r\n\r\n')[2]), answer))

    do_POST = do_GET

    def log_message(self, *_: Any) -> None:
        pass


def start_servers() -> None:
    host.shell(f"""cd {host.WORK}; mkdir -p /run/sshd forge; git init -q --bare forge/shop.git; git -C forge/shop.git config uploadpack.allowFilter true
        ssh-keygen -q -t ed25519 -N '' -f forge/host_key; touch forge/authorized_keys
        openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=forge -addext subjectAltName=IP:{SWITCH} \
          -keyout forge/tls.key -out forge/tls.crt 2>/dev/null""")
    host.start('sshd', '/usr/sbin/sshd', '-D', '-e', '-f', host.write('sshd_config', f"""ListenAddress {SWITCH}:2222
        HostKey {host.WORK}/forge/host_key\nAuthorizedKeysFile {host.WORK}/forge/authorized_keys\nStrictModes no\nPidFile none
        SetEnv HOME={host.WORK}/forge  # or bash would run the .bashrc of this machine's root
        PasswordAuthentication no\nUsePAM yes\nAcceptEnv GIT_PROTOCOL\nForceCommand git-shell -c "$SSH_ORIGINAL_COMMAND"\n"""))
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(host.WORK / 'forge/tls.crt', host.WORK / 'forge/tls.key')
    web = http.server.ThreadingHTTPServer((SWITCH, 8443), Backend)
    web.socket = tls.wrap_socket(web.socket, server_side=True)
    threading.Thread(target=web.serve_forever, daemon=True).start()


def push_images(with_database: bool) -> None:
    registry.ADDRESS = REGISTRY
    registry.start()
    postgres = pathlib.Path(max(glob.glob('/usr/lib/postgresql/*/bin')))
    path = f'PATH={postgres}:/usr/bin:/bin'
    registry.push('app', [registry.base(), *(registry.installed(str(postgres / 'psql')) if with_database else [])], history=True, Env=[path])
    if with_database:
        folders = registry.with_parents([registry.entry('var/lib/postgresql/data/', uid=70), registry.entry('var/run/postgresql/', uid=70)])
        registry.push('postgres', [registry.base(), *registry.installed(str(postgres.parent), '/usr/share/postgresql'), folders],
                      Env=[path, 'PGDATA=/var/lib/postgresql/data'], Cmd=['sh', '-ec', tutorial.START_POSTGRES], StopSignal='SIGINT')


class Site:
    """A cluster with an ingress, and a clone of the repository."""

    def __init__(self, names: list[str], with_database: bool) -> None:
        plug_in_switch()
        start_servers()
        push_images(with_database)
        self.clone = host.WORK / 'clone'
        host.shell(f'git clone -q {host.WORK}/forge/shop.git {self.clone} 2>/dev/null')
        self.git('symbolic-ref HEAD refs/heads/main')
        self.machines = [failover.Host(name, number, False) for number, name in enumerate(names, 1)]
        self.admin = admin = self.machines[0]
        for machine in self.machines:
            acme.equip(machine)
            machine.write('/etc/containers/registries.conf', f'[[registry]]\nlocation = "{REGISTRY}"\ninsecure = true\n')
            machine.ok(f'cat {host.WORK}/forge/tls.crt >>/etc/ssl/certs/ca-certificates.crt')
        join = join_command(admin.set_up('nomad cluster init'), 'server')
        for machine in self.machines[1:]:
            machine.set_up(join)
        for machine in self.machines:
            machine.write('/etc/nomad.d/registry.hcl', f'plugin "docker" {{\nconfig {{ insecure_registries = ["{REGISTRY}"] }}\n}}\n')
            machine.shorten_waits(short_lease=False)
        tunnels.await_nodes(admin, len(names))
        admin.ok(f'nomad ingress enable -no-acme -traefik-path {acme.TOOLS}/traefik')

    def git(self, words: str) -> str:
        return host.shell(f'git -C {self.clone} -c user.name=Ann -c user.email=ann@example.com {words}').strip()

    def commit(self, subject: str, files: dict[str, str], branch: str = 'main') -> str:
        """Pushes these files on top of the branch, or of main. Returns the commit."""
        if self.git('branch --list main'):
            self.git(f'checkout -q {shlex.quote(branch)} --' if self.git(f'branch --list {shlex.quote(branch)}') else f'checkout -q -b {shlex.quote(branch)} main')
        for name, text in files.items():
            (self.clone / name).parent.mkdir(parents=True, exist_ok=True)
            (self.clone / name).write_text(text)
            (self.clone / name).chmod(0o755)
        self.git('add -A')
        self.git(f'commit -q --allow-empty -m {shlex.quote(subject)}')
        self.git('push -q origin HEAD')
        return self.git('rev-parse HEAD')

    def report(self) -> Any:
        return await_state('the servers answer', lambda: self.admin.get('/v1/git/repository/shop'))

    def branch(self, name: str) -> Any:
        return next((one for one in self.report()['Branches'] if one['Branch'] == name), None)

    def log(self, branch: str = 'main') -> str:
        return self.admin.run(f'nomad git logs shop -branch {shlex.quote(branch)}')[1]

    def outcome(self, commit: str, branch: str = 'main') -> str:
        """Waits for the end of the commit's run."""
        def ended() -> str:
            one = self.branch(branch)
            return '' if not one or one['Commit']['ID'] != commit or one['State'].startswith(UNFINISHED) else str(one['State'])
        try:
            return str(await_state(f'the run of {commit[:8]} ends', ended, 400))
        except TimeoutError as error:
            raise TimeoutError(f'{error}: {self.admin.run("nomad git status shop; nomad why")[1]}{self.log(branch)}') from None

    def deploy(self, subject: str, files: dict[str, str], branch: str = 'main') -> str:
        commit = self.commit(subject, files, branch)
        outcome = self.outcome(commit, branch)
        assert outcome == 'deployed', f'{subject}: {outcome}: {self.log(branch)}'
        return commit

    def visit(self, domain: str, password: str = '') -> tuple[int, str]:
        proxy = http.client.HTTPConnection(self.admin.ip, timeout=20)
        login = {'Authorization': 'Basic ' + base64.b64encode(f'preview:{password}'.encode()).decode()} if password else {}
        try:
            proxy.request('GET', '/', headers={'Host': domain, **login})
            answer = proxy.getresponse()
            return answer.status, answer.read().decode().strip()
        except (OSError, http.client.HTTPException) as error:
            return 0, str(error)
        finally:
            proxy.close()


NEEDS = [*containers.NEEDS, *tunnels.NEEDS, *rebooting.NEEDS, *standby.NEEDS, 'traefik', 'lego', 'buildah', 'postgres', 'sshd', 'openssl', 'pgrep']
SCENARIOS: list[Scenario] = []
