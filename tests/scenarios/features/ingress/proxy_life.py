# SPDX-License-Identifier: MPL-2.0
"""A proxy without a registry or servers, and its silent connections."""
import functools
import http.client
import os
import select
import signal
import socket
import ssl
import sys

from features.ingress.https import served
from harness import acme, host, programs, registry
from harness.client import await_state
from harness.fleet import Fleet, Member, job, submit
from harness.machines import plug_in_switch
from harness.scenario import Results, Scenario
from kernel import containers

PLAIN = 'ingress {\nhost = "plain.test"\nhttps = false\n}'
# /slow is answered once the file `go` exists.
PATIENT = """import http.server, os, sys, time
class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = 'HTTP/1.1'
    def do_GET(self):
        if self.path == '/socket':
            self.wfile.write(b'HTTP/1.1 101 Switching\\r\\nConnection: Upgrade\\r\\nUpgrade: websocket\\r\\n\\r\\n')
            self.wfile.write(self.rfile.read(1))
            return
        self.rfile.read(int(self.headers.get('Content-Length', 0)))
        while self.path == '/slow' and not os.path.exists(sys.argv[1]):
            time.sleep(0.1)
        self.send_response(204)
        self.end_headers()
    do_POST = do_GET
socket = http.server.socketserver.ThreadingTCPServer(('', int(os.environ['NOMAD_PORT_http'])), Handler)
socket.serve_forever()
"""


def enable(api: Member, *flags: str) -> None:
    code, said = api.command('ingress', 'enable', '-detach', *flags)
    assert code == 0, said


def status() -> int:
    return host.http(f'http://{host.ADDRESS}/page', headers={'Host': 'plain.test'})[0]


def proxy_process() -> str:
    return host.shell("ss -Hltnp 'sport = :80' | grep -oP 'pid=\\K\\d+' | head -n 1").strip()


def crash_proxy() -> str:
    process = proxy_process()
    os.kill(int(process), signal.SIGKILL)
    return process


def await_successor(process: str) -> None:
    host.until('a new proxy serves', lambda: proxy_process() not in ('', process) and status() == 200, 180)


def without_servers(results: Results) -> None:
    fleet = Fleet(1, 1)
    node = fleet.clients[0]
    enable(fleet.api, '-no-acme', '-traefik-path', str(programs.path('traefik')))
    submit(fleet.api, served('shop', PLAIN, driver='raw_exec'))
    host.until('the site answers', lambda: status() == 200, 180)
    fleet.api.stop()
    node.stop()
    crashed = crash_proxy()
    node.start()
    await_successor(crashed)
    await_successor(crash_proxy())
    results.equal('keys on disk', host.shell(f"find {host.WORK}/c0 -xdev -type f -name '*.yml' -exec grep -l 'PRIVATE KEY' {{}} + || true"), '')
    fleet.api.start()
    host.until('the job is stopped', lambda: fleet.api.ask('/v1/job/shop', method='DELETE')[0] == 200)
    host.until('the proxy follows the servers again', lambda: status() == 404, 180)


def without_registry(engine: str, results: Results) -> None:
    plug_in_switch()
    if engine == 'docker':
        host.start_docker()
    registry.start()
    front, ca = registry.Proxy(), acme.Authority()
    acme.point('shop.example.com', host.ADDRESS)

    def push(name: str) -> None:
        program = str(programs.path(name))
        registry.push(name, [registry.base(), *registry.installed(program, '/bin/dash')], pack=bytes, Entrypoint=[program])

    def start() -> Member:
        return containers.node(engine, 'gc { image_delay = "1s" }')

    def stored() -> str:
        return host.shell(f'docker -H {host.DOCKER} images') if engine == 'docker' else api.command('node', 'images')[1]

    def kept() -> str:
        return str(api.get(f'/v1/node/{api.get("/v1/nodes")[0]["ID"]}')['Attributes'].get('unique.ingress.images'))

    def await_collection(name: str) -> None:
        containers.batch(api, name, 'true', 'network_mode = "none"', image=registry.push(name, [registry.base()]))
        api.wait(name, 'complete')
        host.until('an unused image is removed', lambda: name not in stored())
    push('traefik')
    api = start()
    enable(api, *ca.flags.split(), '-traefik-image', f'{front.address}/traefik:1', '-lego-image', f'{front.address}/lego:1')
    submit(api, served('plain', PLAIN))
    host.until('the proxy serves although the registry lacks lego', lambda: status() == 200, 300)
    push('lego')
    await_state('the node has lego', lambda: '/lego:1' in kept(), 400)
    front.fault = lambda asked: asked.answer(503)
    await_collection('unused')
    api.stop()
    api = start()
    await_successor(crash_proxy())
    await_collection('spare')
    submit(api, served('shop', 'ingress { host = "shop.example.com" }'))
    host.until('the certificate is served', lambda: ca.serial(host.ADDRESS, 'shop.example.com'), 180)
    results.check('/lego' in stored(), f'the images: {stored()}')


def silence(results: Results) -> None:
    api = Fleet(1, 1).api
    enable(api, '-no-acme', '-traefik-path', str(programs.path('traefik')))
    submit(api, job('patient', f'exec {sys.executable} {host.write("patient.py", PATIENT)} {host.WORK}/go', memory=128, group=(
        f'network {{ port "http" {{}} }}\nservice {{\nname = "patient"\nprovider = "nomad"\nport = "http"\n{PLAIN}\ningress {{ host = "secure" }}\n}}')))
    host.until('the site answers', lambda: status() == 204 and (api.get('/v1/ingress') or {}).get('ProxiesReady'), 180)
    trusting = ssl.create_default_context()
    trusting.check_hostname, trusting.verify_mode = False, ssl.CERT_NONE

    def connect(port: int, sent: bytes = b'') -> socket.socket:
        connection = socket.create_connection((host.ADDRESS, port), 90)
        connection.sendall(sent)
        return connection

    def ask(port: int, line: str, headers: str = '') -> socket.socket:
        connection = connect(port) if port == 80 else trusting.wrap_socket(connect(port), server_hostname='secure')
        connection.sendall(f'{line} HTTP/1.1\r\nHost: {"plain.test" if port == 80 else "secure"}\r\n{headers}\r\n'.encode())
        return connection

    def answer(connection: socket.socket) -> int:
        response = http.client.HTTPResponse(connection)
        response.begin()
        return response.status
    slow = [ask(port, 'GET /slow') for port in (80, 443)]
    uploads = [ask(port, 'POST /', 'Content-Length: 1\r\n') for port in (80, 443)]
    sockets = [ask(port, 'GET /socket', 'Connection: Upgrade\r\nUpgrade: websocket\r\n') for port in (80, 443)]
    results.equal('the upgrades', [answer(one) for one in sockets], [101, 101])
    with socket.create_server((host.ADDRESS, 81)):
        bystander = connect(81)
        silent = [connect(80), connect(443), connect(80, b'GET /'), connect(443, b'\x16\x03\x01\x02\x00' + bytes(100))]
        host.until('the silent connections are closed', lambda: len(select.select(silent, [], [], 0)[0]) == len(silent), 240)
        results.equal("another program's closed connections", select.select([bystander], [], [], 0)[0], [])
    host.write('go')
    for one in uploads + sockets:
        one.sendall(b'x')
    results.equal('slow answers and uploads', [answer(one) for one in slow + uploads], [204] * 4)
    results.equal('idle websockets', [one.recv(1) for one in sockets], [b'x'] * 2)


SCENARIOS = [Scenario('proxy-without-servers', ['traefik'], without_servers), Scenario('proxy-silence', ['traefik'], silence),
             Scenario('proxy-without-registry', [*acme.NEEDS, *containers.NEEDS], functools.partial(without_registry, 'builtin')),
             Scenario('proxy-without-registry-docker', [*acme.NEEDS, 'docker-registry', 'dockerd'], functools.partial(without_registry, 'docker'))]
