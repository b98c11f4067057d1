# SPDX-License-Identifier: MPL-2.0
"""TLS sessions that are resumed at another server and after a restart, and those that must not be."""
import datetime
import socket
import ssl
import time
from typing import Any

from features.machines.certificates import TLS, voters
from harness import host
from harness.client import await_state
from harness.machines import Machine, join_command, plug_in_switch
from harness.scenario import Results, Scenario

HTTP, RPC = 4646, 4647


class Caller:
    """Python's TLS, with the certificate in the files `name`.pem and `name`-key.pem."""

    def __init__(self, authority: str, name: str) -> None:
        self.context = ssl.create_default_context(cadata=authority)
        self.context.load_cert_chain(f'{name}.pem', f'{name}-key.pem')
        self.session: ssl.SSLSession | None = None

    def visit(self, server: Machine, port: int) -> str:
        """Offers the first session that it got. Returns "full", "resumed", or why it was refused."""
        try:
            with socket.create_connection((server.ip, port), 30) as wire, \
                    self.context.wrap_socket(wire, server_hostname='server.global.nomad', session=self.session) as tls:
                if port == HTTP:
                    tls.sendall(b'GET /v1/status/peers?stale HTTP/1.1\r\nHost: nomad\r\n\r\n')
                assert tls.recv(1)  # the ticket comes first
                self.session = self.session or tls.session
                return 'resumed' if tls.session_reused else 'full'
        except ssl.SSLError as error:
            return str(error.reason)


def counted(admin: Machine, server: Machine, metric: str) -> int:
    code, said = admin.run(f'curl -s --cacert {TLS}/ca.pem https://{server.ip}:{HTTP}/v1/metrics?format=prometheus')
    lines = [line for line in said.splitlines() if line.startswith(metric)]
    return int(float(lines[0].split()[-1])) if code == 0 and lines else 0


def start_again(server: Machine) -> None:
    server.write('/etc/nomad.d/more.hcl', 'telemetry { prometheus_metrics = true }')
    server.set_up('nomad cluster init')


def cluster(servers: int) -> tuple[list[Machine], Machine, str]:
    plug_in_switch()
    made, client = [Machine(f'server{number}', number) for number in range(1, servers + 1)], Machine('client', 9)
    printed = made[0].set_up('nomad cluster init -no-client')
    for server in made[1:]:
        server.set_up(join_command(printed, 'server').replace('join', 'join -no-client', 1))
    client.set_up(join_command(printed, 'client'))
    await_state('all vote', lambda: voters(made[0]) == servers)
    return made, client, made[0].ok(f'cat {TLS}/ca.pem')


def across_servers(results: Results) -> None:
    servers, client, authority = cluster(3)
    one, two, three = servers
    for port in (HTTP, RPC):
        caller = Caller(authority, f'{client.home}{TLS}/agent')
        results.equal(f'the visits to port {port}', [caller.visit(server, port) for server in servers], ['full', 'resumed', 'resumed'])
        results.equal('a ticket at the other port', caller.visit(one, HTTP + RPC - port), 'full')

    def openssl(server: Machine, flags: str) -> str:
        return client.ok(f"printf 'GET / HTTP/1.0\\r\\n\\r\\n' | openssl s_client -ign_eof -connect {server.ip}:{HTTP} "
                         f'-CAfile {TLS}/ca.pem {flags} 2>&1 || true')
    said = openssl(one, '-groups P-384:X25519 -sess_out session')
    results.check('New, TLSv1.3' in said and 'Temp Key: X25519' in said and 'Max Early Data: 0' in said, said)
    results.check('secp384r1' in (said := openssl(one, '-groups P-384')) and 'New, TLSv1.3' in said, said)
    results.check('Reused, TLSv1.3' in (said := openssl(two, '-groups P-384:X25519 -sess_in session')), said)

    # The client loses its server, and comes to servers that have lost their memory.
    for server in servers:
        server.crash()
    for server in (two, three):
        start_again(server)
    host.until('the client has resumed', lambda: any(counted(two, server, 'nomad_rpc_tls_resumed_handshakes') for server in (two, three)))
    host.until('connections are counted', lambda: counted(two, two, 'nomad_nomad_rpc_accept_conn') > 0)
    two.ok(f'nomad context set -token {one.token()}')
    await_state('the client is ready', lambda: [node['Status'] for node in two.get('/v1/nodes') or []] == ['ready'])
    results.check('Reused, TLSv1.3' in (said := openssl(three, '-sess_in session')), said)


def refusals(results: Results) -> None:
    (server,), client, authority = cluster(1)

    # `openssl ca` can end a certificate at any second.
    end = datetime.datetime.now(datetime.timezone.utc) + datetime.timedelta(seconds=20)
    server.write('ca.cnf', '[ca]\ndefault_ca=own\n[own]\ndatabase=index\nnew_certs_dir=.\nrand_serial=yes\ndefault_md=sha256\n'
                           'policy=any\n[any]\ncommonName=supplied\n')
    server.ok(f"""touch index; openssl req -new -newkey ec -pkeyopt ec_paramgen_curve:P-384 -nodes -subj /CN=client.global.nomad \
        -keyout brief-key.pem -out request; openssl ca -batch -config ca.cnf -cert {TLS}/ca.pem -keyfile {TLS}/ca-key.pem \
        -in request -notext -out brief.pem -enddate {end:%y%m%d%H%M%S}Z""")
    brief, old = (Caller(authority, f'{server.home}/brief') for _ in range(2))
    results.equal('the visits with a valid certificate', [brief.visit(server, RPC) for _ in range(2)], ['full', 'resumed'])
    old.context.maximum_version = ssl.TLSVersion.TLSv1_2
    results.equal('the visits with TLS 1.2 and P-384', [old.visit(server, RPC) for _ in range(2)], ['full', 'resumed'])

    # A removed client that comes back with its session learns of the removal.
    def nodes() -> Any:
        return [node['Status'] for node in server.get('/v1/nodes') or []]
    await_state('the client is ready', lambda: nodes() == ['ready'])
    kept = Caller(authority, f'{client.home}{TLS}/agent')
    results.equal('the visits before the rotation', [kept.visit(server, RPC) for _ in range(2)], ['full', 'resumed'])
    client.ok('ip link set eth0 down')
    server.ok('nomad cluster remove -force client')
    server.crash()
    start_again(server)
    host.until('the server leads', lambda: server.get('/v1/nodes') is not None)
    client.ok('ip link set eth0 up')
    host.until('the client is refused', lambda: 'was removed from the cluster' in (host.WORK / 'client.log').read_text())
    host.until('it had resumed', lambda: counted(server, server, 'nomad_rpc_tls_resumed_handshakes'))
    results.check('ready' not in nodes(), 'the removed client is ready')

    host.until('the certificate has expired', lambda: time.time() > end.timestamp() + 1)
    for caller in (brief, old):
        results.equal('a visit with an expired certificate', caller.visit(server, RPC), 'SSLV3_ALERT_CERTIFICATE_EXPIRED')

    server.ok('nomad cluster rotate-ca')
    kept.context.load_verify_locations(cadata=server.ok(f'cat {TLS}/ca.pem'))
    results.equal('a visit after the rotation', kept.visit(server, RPC), 'TLSV1_ALERT_UNKNOWN_CA')


SCENARIOS = [Scenario('resumption', [], across_servers), Scenario('resumption-refused', [], refusals)]
