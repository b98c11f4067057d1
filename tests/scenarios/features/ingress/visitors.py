# SPDX-License-Identifier: MPL-2.0
"""What visitors of the ingress get: problems and figures, guards behind a CDN, and changes of the proxies."""
import hashlib
import itertools
import json
import re
import resource
import shutil
import socket
import ssl
from typing import Any

from features.ingress.https import GUEST, lone_machine
from features.network import tunnels
from harness import acme, host, programs
from harness.client import await_state
from harness.machines import SWITCH, Machine, join_command
from harness.scenario import Results, Scenario

NEEDS = [*acme.NEEDS, *tunnels.NEEDS]
OFFICE, STRANGER, CDN, BALANCER = '10.8.0.101', '10.8.0.102', '10.8.0.200', '10.8.0.201'
GRPC_SERVER = """import concurrent.futures, grpc
server = grpc.server(concurrent.futures.ThreadPoolExecutor(), [grpc.method_handlers_generic_handler(
    "Echo", {"Say": grpc.unary_unary_rpc_method_handler(lambda said, _: said)})])
server.add_insecure_port("0.0.0.0:8080"); server.start(); server.wait_for_termination()"""


def start(flags: str = '-no-acme') -> tuple[Machine, str]:
    one, printed = lone_machine()
    shutil.copy(programs.ROOT / 'tests/scenarios/jobs/visited_app.py', one.home / 'etc/tools')
    tunnels.await_nodes(one, 1)
    if flags:
        one.ok(f'nomad ingress enable {flags} {acme.LOCAL_PROGRAMS}')
    return one, printed


def block(**keys: Any) -> str:
    return 'ingress {\n' + ''.join(f'{key} = {json.dumps(value)}\n' for key, value in keys.items()) + '}\n'


def tags(*texts: str) -> str:
    return f'tags = {json.dumps(["traefik.enable=true", *(f"traefik.http.{text}" for text in texts)])}\n'


def run(admin: Machine, name: str, routes: str = '', group: str = '', script: str = f'exec python3 {acme.TOOLS}/visited_app.py') -> str:
    service = f'service {{\nname = "{name}"\nport = "8080"\n{routes or block(host=name, https=False)}}}\nupdate {{ min_healthy_time = "1s" }}\n'
    admin.write('job.hcl', f'job "{name}" {{\n{tunnels.group("g", script, service + group)}}}'.replace('driver =', 'may_complete = true\ndriver ='))
    return admin.ok('nomad job run -detach job.hcl')


def curl(address: str, url: str, options: str = '') -> str:
    """The status, and the body or the place of a redirect."""
    said = host.shell(f"curl --noproxy '*' -sk -m 30 --connect-to ::{address}: -w '|%{{redirect_url}}|%{{http_code}}' {options} '{url}' || true")
    body, place, status = said.rsplit('|', 2)
    return f'{status} {place or body}' if status in ('200', '301') else status


def route_problems(admin: Machine) -> dict[str, Any]:
    return {one['Name']: one for one in admin.get('/v1/problems') or [] if one['Kind'] == 'route'}


def health(results: Results) -> None:
    one, _ = start()
    one.crash()
    one.write('/etc/nomad.d/metrics.hcl', 'telemetry { prometheus_metrics = true }')
    one.set_up('nomad cluster init')
    tunnels.await_nodes(one, 1)
    one.write(f'{acme.TOOLS}/starts', 'starts')
    for name in ('fails', 'hangs', 'scanned', 'quiet', 'starts', 'ends'):
        run(one, name)
    run(one, 'replicas', group='count = 2')
    run(one, 'misspelt', tags('routers.r.middlewares=logn'))
    run(one, 'rejected', tags('routers.r.middlewares=office', 'middlewares.office.ipallowlist.sourcerange=192.0.2.0/33'))
    faults = {'fails': 'fails', 'hangs': 'hangs', 'replicas': '1', 'ends': 'ends'}
    for name, fault in faults.items():
        host.until(f'{name} answers', lambda name=name: curl(one.ip, f'http://{name}/').startswith('200'))
        one.write(f'{acme.TOOLS}/{name}', fault)
    for url in (*faults, 'starts', 'scanned/admin.php'):
        host.start('visitor', 'sh', '-c', f"""while sleep 0.7; do curl --noproxy '*' -so /dev/null -m {3 if url == 'hangs' else 30} \
            -u name:hunter2 --connect-to ::{one.ip}: 'http://{url}?token=hunter2'; done""")
    wanted = {'fails': 'requests_failing', 'hangs': 'requests_hanging', 'replicas': 'replica_failing', 'ends': 'route_unserved',
              'misspelt': 'route_closed', 'rejected': 'route_closed'}
    found = await_state('all faults are problems', lambda: (now := route_problems(one)) and all(
        now.get(name, {}).get('Cause') == cause for name, cause in wanted.items()) and now, 150)
    results.equal('the jobs with a problem', set(found), set(wanted))
    one.write(f'{acme.TOOLS}/starts', '')
    one.write(f'{acme.TOOLS}/fails', '')
    for name, text in (('replicas', 'replicas.g[1]'), ('misspelt', '"logn"'), ('rejected', '192.0.2.0/33')):
        results.check(text in found[name]['Detail'], f'the problem of {name}: {found[name]}')
    await_state('the job is not healthy', lambda: one.get('/v1/job/hangs/health')['Health'] == 'degraded')
    status = one.ok('nomad ingress status')
    for pattern in (r'http://quiet .* routed', r'http://ends .* no instance', r'//misspelt .* closed', r'http://scanned +scanned +(\d+) +[1-9]'):
        results.check(bool(re.search(pattern, status)), f'{pattern} is not in {status}')
    results.check('http://fails' in one.ok('nomad job usage fails'), 'the usage has no requests')
    metrics = one.ok("nomad operator api '/v1/metrics?format=prometheus'")
    results.check(bool(re.search(r'nomad_ingress_errors\S*job="fails"\S* [1-9]', metrics)), 'the metrics have no errors')
    logs = one.ok('nomad ingress logs scanned')
    results.check(f'{SWITCH} GET scanned/admin.php 404' in logs and 'fails' not in logs, f'ingress logs prints {logs}')
    results.equal('the logs with a secret', one.run('grep -rlE "hunter2|bmFtZTpo" /var/lib/nomad/alloc/*/alloc/logs')[1], '')
    await_state('the problem ends with its cause', lambda: 'fails' not in route_problems(one), 150)


def aliases(header: str, marks: str = '-_.') -> list[str]:
    return [header.replace('-', '{}').format(*mix) for mix in itertools.product(marks, repeat=header.count('-'))][1:]


def login(results: Results) -> None:
    one, _ = start(f'-no-acme -trusted-proxies {CDN}')
    host.shell(f'ip address add {CDN}/32 dev switch; ip address add {STRANGER}/32 dev switch')
    run(one, 'site')
    run(one, 'sso', tags('routers.sso.rule=Host(`sso`)'))
    ask, marks = 'forwardauth.address=http://sso/', "-_.!#$%&'*+^`|~"
    user = ['Remote-User', *aliases('Remote-User', marks)]
    digest = hashlib.md5(b'guest:traefik:sesame').hexdigest()
    # The options of a middleware, the header that it sets, and what a visitor sends in its place.
    guards = {'listed': ([ask, 'forwardauth.authresponseheaders=Remote-User'], 'remote-user', user),
              'field': ([ask, 'forwardauth.headerfield=Remote-User'], 'remote-user', user),
              'matched': ([ask, 'forwardauth.authresponseheadersregex=^(Remote|X-Auth)-[A-Z][a-z-]+$'], 'remote-user',
                          user + aliases('X-Auth-User', marks) + aliases('X-Auth-Mail-')),
              'basic': ([f'basicauth.users={GUEST}', 'basicauth.headerfield=X-WebAuth-User'], 'x-webauth-user',
                        ['X-WebAuth-User', *aliases('X-WebAuth-User', marks)]),
              'digest': ([f'digestauth.users=guest:traefik:{digest}', 'digestauth.headerfield=X_Auth_Request_User'], 'x_auth_request_user',
                         ['X-Auth-Request-User', *aliases('X-Auth-Request-User')]),
              'custom': (['headers.customrequestheaders.X-Role=guest'], 'x-role', ['X-Role', *aliases('X-Role')])}
    run(one, 'shop', tags(*(tag for name, (options, _, _) in guards.items() for tag in (
        f'routers.{name}.rule=Host(`{name}`)', f'routers.{name}.middlewares={name}', *(f'middlewares.{name}.{option}' for option in options)))))
    of_proxy = aliases('X-Real-Ip') + [alias for last in ('For', 'Host', 'Method', 'Port', 'Prefix', 'Proto', 'Server', 'Uri')
                                       for alias in aliases(f'X-Forwarded-{last}')]
    for name, (_, header, forged) in {**guards, 'site': ([], '', [])}.items():
        url, password = f'http://{name}/headers', '-u guest:sesame' + (' --digest' if name == 'digest' else '')
        host.until(f'{name} answers', lambda url=url, password=password: curl(one.ip, url, password).startswith('200'))
        sent = host.write('headers', ''.join(f'{alias}: forged\n' for alias in ['api_key', *forged, *of_proxy]))
        for sender in (STRANGER, CDN):
            results.equal(f'the headers of {name} from {sender}', curl(one.ip, url, f'{password} --interface {sender} -H @{sent}'),
                          '200 api_key=forged' + (f' {header}=guest' if header else ''))


def fronted(results: Results) -> None:
    """One nginx redirects to HTTPS and speaks HTTP with the proxy, as many CDNs do."""
    one, _ = start('')
    ca = acme.Authority()
    acme.self_signed('cdn', 'DNS:shop.example.com')
    host.shell(''.join(f'ip address add {address}/32 dev switch\n' for address in (OFFICE, STRANGER, CDN, BALANCER)))
    host.start('nginx', programs.path('nginx'), '-e', 'stderr', '-c', host.write('nginx.conf', f"""daemon off; master_process off;
      pid {host.WORK}/nginx.pid; events {{}}
      http {{
        access_log off; {''.join(f'{kind}_temp_path {host.WORK}/nginx;' for kind in ('client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'))}
        server {{ listen {CDN}:80; return 301 https://$host$request_uri; }}
        server {{
          listen {CDN}:443 ssl; ssl_certificate cdn.crt; ssl_certificate_key cdn.key;
          proxy_bind {CDN}; proxy_set_header Host $host;
          proxy_set_header X-Forwarded-For $proxy_add_x_forwarded_for; proxy_set_header X-Forwarded-Proto https;
          location / {{ proxy_pass http://{one.ip}; }}
          location /.well-known/ {{ proxy_pass https://{one.ip}; }}
        }}
      }}"""))
    one.ok(f'nomad ingress enable {ca.flags} {acme.LOCAL_PROGRAMS} -trusted-proxies {CDN} -proxy-protocol {BALANCER}')
    user = 'guest:' + host.shell('openssl passwd -apr1 sesame').strip()
    run(one, 'shop', block(host='shop') + block(host='www', redirect='shop') + block(host='shop', path='/office', allow=[OFFICE]) +
        block(host='shop', path='/staff', basic_auth=[user]) + block(tcp_port=7000, allow=[OFFICE]) + block(host='both', path='/longer'))
    run(one, 'tagged', tags('routers.plain.rule=Host(`both`)', 'routers.plain.entrypoints=web', 'routers.plain.middlewares=up',
                            'middlewares.up.redirectscheme.scheme=https', 'routers.safe.rule=Host(`both`)', 'routers.safe.tls=true',
                            'routers.safe.middlewares=login', f'middlewares.login.basicauth.users={user}'))
    acme.point('shop.example.com', CDN)
    run(one, 'certified', block(host='shop.example.com'))
    run(one, 'rpc', block(host=one.ip, https=False, grpc=True), script=f"exec /usr/bin/python3 -c '{GRPC_SERVER}'")
    for name in ('shop', 'both'):
        host.until(f'{name} answers', lambda name=name: curl(CDN, f'https://{name}/', '-u guest:sesame').startswith('200'))
    for path in ('staff%2fx', '%2Fstaff/x', '.%2fstaff', 'x/%2e%2e%2fstaff', 'Office', 'office;a/x', 'x/..;/office', 'office%5cx'):
        results.equal(f'the path {path}', curl(one.ip, f'https://shop/{path}', '--path-as-is'), '403')
    for path in ('Staffing', 'a%2fb', 'a/..b'):
        results.equal(f'the path {path}', curl(one.ip, f'https://shop/{path}')[:3], '200')
    forged = f"--interface {STRANGER} -H 'X-Forwarded-For: {OFFICE}' -H 'X-Forwarded-Proto: https'"
    for way in (CDN, one.ip):
        for url, options, answer in (
                ('https://shop/a%20b%2Cc?d=e', f'--interface {OFFICE}', f'200 shop /a%20b%2Cc?d=e {OFFICE}'), ('http://shop/', forged, '301 https://shop/'),
                ('https://www/a?b', '', '301 https://shop/a?b'), ('https://shop/office', forged, '403'),
                ('https://shop/office', f'--interface {OFFICE}', f'200 shop /office {OFFICE}'), ('https://shop/staff', '-u guest:wrong', '401'),
                ('https://shop/staff', f'--interface {OFFICE} -u guest:sesame', f'200 shop /staff {OFFICE}'), ('https://both/', '', '401'),
                ('https://both/longer', '', '401'), ('https://any/.well-known/nomad/health', '', '200 OK')):
            results.equal(f'{url} {options} at {way}', curl(way, url, options), answer)
    host.until('the TCP port admits the office', lambda: curl(one.ip, 'http://shop:7000/', f'--interface {OFFICE}').startswith('200'))
    results.equal('the TCP port for others', curl(one.ip, 'http://shop:7000/'), '000')
    for sender, status in ((BALANCER, b'200'), (STRANGER, b'403')):
        with socket.create_connection((one.ip, 443), 30, (sender, 0)) as plain:
            plain.sendall(f'PROXY TCP4 {OFFICE} {one.ip} 1234 443\r\n'.encode())
            with ssl._create_unverified_context().wrap_socket(plain) as tls:
                tls.sendall(b'GET /office HTTP/1.0\r\nHost: shop\r\n\r\n')
                results.equal(f'the PROXY header of {sender}', tls.recv(100).split()[1], status)
    call = f"import grpc; print(grpc.insecure_channel('{one.ip}:80').unary_unary('/Echo/Say')(b'hello', 30))"
    host.until('gRPC is passed on', lambda: "b'hello'" in one.run(f'/usr/bin/python3 -c "{call}"')[1])
    host.until('the CA has followed the redirect', lambda: ca.serial(one.ip, 'shop.example.com'))
    one.ok('nomad job scale -detach tagged 0')
    host.until('the guard is closed', lambda: curl(CDN, 'https://both/longer') != '401')
    results.equal('a guard without its instances', curl(CDN, 'https://both/longer'), '503')
    results.check('"shop" also serves' in run(one, 'copy', block(host='shop')), 'a second job with the host gets no warning')


def changes(results: Results) -> None:
    one, printed = start()
    two = Machine('two', 2)
    acme.equip(two)
    two.set_up(join_command(printed, 'client'))
    run(one, 'shop', group='constraint {\nattribute = "${node.unique.name}"\nvalue = "one"\n}')

    def proxies() -> set[str]:
        host.until('both proxies are ready', lambda: (one.get('/v1/job/proxy/health?namespace=nomad-ingress') or {}).get('Health') == 'healthy'
                   and all(curl(machine.ip, 'http://shop/').startswith('200') for machine in (one, two)))
        return {alloc['ID'] for alloc in one.get('/v1/job/proxy/allocations?namespace=nomad-ingress') if alloc['ClientStatus'] == 'running'}
    before, settings = proxies(), one.get('/v1/ingress')['Settings']
    for flags in ('-traefik-path /usr/bin/false', '-memory 1000000'):
        code, said = one.run(f'nomad ingress enable {flags}')
        results.check(code == 1 and 'taken back' in said, f'{flags}: {said}')
        results.equal('the settings', one.get('/v1/ingress')['Settings'], settings)
        results.check(bool(before & (before := proxies())), f'{flags} has replaced both proxies')
    one.ok('nomad ingress enable -detach -traefik-path /usr/bin/false && nomad ingress disable')
    results.equal('the program after an untried change', one.get('/v1/ingress')['Settings']['Traefik'], settings['Traefik'])
    one.ok('nomad ingress enable -detach -no-acme')
    before = proxies()
    one.ok('nomad node drain -enable -yes two')
    results.equal('the proxies after a drain', proxies(), before)
    results.check('out of DNS' in one.ok('nomad cluster remove two'), 'the removal does not warn')
    results.equal('the proxy of the removed machine', curl(two.ip, 'http://shop/'), '000')


def websockets(results: Results) -> None:
    files = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (files, files))
    one, _ = start()
    run(one, 'chat', group='count = 2')
    host.until('the site is healthy', lambda: one.get('/v1/job/chat/health')['Health'] == 'healthy' and curl(one.ip, 'http://chat/').startswith('200'))
    held = []
    for _ in range(min(10000, files // 2 - 100)):  # the proxy has two files for each
        held.append(socket.create_connection((one.ip, 80), 60))
        held[-1].sendall(b'GET / HTTP/1.1\r\nHost: chat\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n')
        assert b' 101 ' in (head := held[-1].recv(1000)), f'connection {len(held)}: {head!r}'
    for connection in held:
        connection.sendall(b'x')
    results.equal('the connections that answer', sum(connection.recv(1) == b'x' for connection in held), len(held))
    print('websockets:', host.shell('ps -o rss= -C traefik').strip(), 'KiB for', len(held))


SCENARIOS = [Scenario('visitors-health', NEEDS, health), Scenario('visitors-fronted', [*NEEDS, 'nginx'], fronted),
             Scenario('visitors-changes', NEEDS, changes), Scenario('visitors-websockets', NEEDS, websockets),
             Scenario('visitors-login', NEEDS, login)]
