# SPDX-License-Identifier: MPL-2.0
"""`nomad ingress` on one machine: routes, certificates of each kind, a restore, and the pinned images."""
import json
import re

from features.network import tunnels
from harness import acme, host, programs
from harness.client import await_state
from harness.fleet import Fleet, job, site, submit
from harness.machines import SWITCH, Machine, plug_in_switch, recovery_key
from harness.scenario import Results, Scenario

PAGE = 'mkdir local/api; echo $NOMAD_JOB_NAME-$NOMAD_ALLOC_INDEX >local/page; echo below >local/api/page'
# The password of "guest" is "sesame".
GUEST = 'guest:{SHA}CEo1Ae3vaEXy8eQZjsOiuBz1xrw='
AS_GUEST = {'Authorization': 'Basic Z3Vlc3Q6c2VzYW1l'}


def served(name: str, blocks: str = '', tags: tuple[str, ...] = (), top: str = '', count: int = 1, driver: str = 'exec') -> str:
    text = site(name, PAGE, driver=driver, top=top + '\nupdate { min_healthy_time = "1s" }', group=f'count = {count}',
                tags=', '.join(json.dumps(f'traefik.{tag}') for tag in (('enable=true', *tags) if tags else ())))
    return text.replace('check {', blocks + '\ncheck {')


def run_job(admin: Machine, text: str) -> tuple[int, str]:
    admin.write('job.hcl', text)
    return admin.run('nomad job run job.hcl')


def lone_machine(init: str = '') -> tuple[Machine, str]:
    plug_in_switch()
    one = Machine('one', 1)
    acme.equip(one)
    return one, one.set_up(f'nomad cluster init {init}')


def routes(results: Results) -> None:
    one, _ = lone_machine()
    ca = acme.Authority()
    for name in ('shop', 'tags'):
        acme.point(f'{name}.example.com', one.ip)
    results.check('-email' in one.run('nomad ingress enable')[1], 'enable needs no address')
    results.check('runs on 1 node' in one.ok(f'nomad ingress enable {ca.flags} {acme.LOCAL_PROGRAMS}'), 'no proxy runs')
    said = run_job(one, served('shop', 'ingress { host = "shop.example.com" }\ningress { tcp_port = 7000 }', count=2))[1]
    results.check('URL: https://shop.example.com' in said and '1 warning' in said and 'in clear text' in said, f'job run prints {said}')
    run_job(one, served('api', 'ingress {\nhost = "shop.example.com"\npath = "/v1"\nstrip_path = true\n}\n'
                               'ingress {\nhost = "plain.example.com"\nhttps = false\n}'))
    one.ok('nomad namespace apply team')
    run_job(one, served('tags', tags=(
        'http.routers.a.rule=Host(`${NOMAD_JOB_NAME}.example.com`)', 'http.routers.a.tls.certresolver=any', 'http.routers.a.middlewares=auth',
        f'http.middlewares.auth.basicauth.users={GUEST}', 'http.routers.any.rule=PathPrefix(`/api`)', 'http.routers.any.priority=99999',
        'http.routers.any.entrypoints=web'), top='namespace = "team"'))
    run_job(one, served('twin', top='namespace = "team"', tags=(
        'http.routers.a.rule=Host(`twin.example.com`)', 'http.routers.a.entrypoints=web', 'http.routers.a.middlewares=auth')))
    run_job(one, served('half', tags=(
        'http.routers.all.rule=Host(`half`)', 'http.routers.api.rule=Host(`half`) && PathPrefix(`/api`)',
        'http.routers.api.middlewares=login', 'http.middlewares.login.forwardauth.address=http://login/',
        'http.routers.office.rule=Host(`half`) && PathPrefix(`/office`)', 'http.routers.office.middlewares=office',
        'http.middlewares.office.ipallowlist.sourcerange=192.0.2.0/33')))
    said = run_job(one, served('odd', tags=('http.routers.odd.rule=Host(`odd`)', 'http.routers.odd.middlewares=odd',
                                            'http.middlewares.odd.basicauth.usersfile=/etc/passwd')))[1]
    results.check('usersfile: the ingress does not support' in said, f'job run prints {said}')

    def page(url: str, headers: dict[str, str] | None = None) -> tuple[int, str]:
        return ca.get(one.ip, url, headers)
    host.until('both hosts have certificates', lambda: ca.serial(one.ip, 'shop.example.com') and ca.serial(one.ip, 'tags.example.com'))
    host.until('the proxy has the routes of the last job', lambda: page('http://odd/page')[0] not in (0, 404))
    results.equal('the pages', {page('https://shop.example.com/page') for _ in range(8)}, {(200, 'shop-0\n'), (200, 'shop-1\n')})
    results.equal('plain HTTP', page('http://shop.example.com/page'), (301, 'https://shop.example.com/page'))
    results.equal('a path', page('https://shop.example.com/v1/page'), (200, 'api-0\n'))
    results.equal('a path that only begins so', page('https://shop.example.com/v1page')[0], 404)
    results.equal('a host without HTTPS', page('http://plain.example.com/page'), (200, 'api-0\n'))
    results.equal('a host with a password', [page('https://tags.example.com/page', given)[0] for given in (None, AS_GUEST)], [401, 200])
    results.equal("a router with the name and the middleware of another job's",
                  [page('http://twin.example.com/page', given)[1] for given in (None, AS_GUEST)], ['401 Unauthorized\n', 'twin-0\n'])
    results.equal('a rule for any host', page('http://other.example.com/api/page'), (200, 'below\n'))
    results.equal("that rule for another namespace's host", page('http://shop.example.com/api/page')[0], 301)
    results.equal('a router whose middleware is refused', page('http://odd/page')[0], 503)
    results.equal('a path whose login service does not run', [page(f'http://half/{path}')[0] for path in ('page', 'api/page')], [200, 503])
    results.equal('a path whose guard Traefik rejects', page('http://half/office')[0], 503)
    results.check('ingress.invalid' in host.shell(f'openssl s_client -connect {one.ip}:443 </dev/null 2>&1'), 'Traefik signs its own certificate')
    host.until('the TCP port answers', lambda: str(host.http(f'http://{one.ip}:7000/page')[1]).startswith('shop-'))
    results.check(bool(re.search(r'URL += https://shop.example.com\n', one.ok('nomad job status shop'))), 'job status has no URL')
    for thief in (served('thief', 'ingress { host = "shop.example.com" }', top='namespace = "team"'),
                  served('thief', tags=('http.routers.b.rule=Host(`shop.example.com`)',), top='namespace = "team"')):
        code, said = run_job(one, thief)
        results.check(code == 1 and 'shop.example.com belongs to another namespace' in said, f'job run prints {said}')

    one.ok("rm $(grep -lx shop-0 /var/lib/nomad/alloc/*/t/local/page)")
    host.until('only the instance that passes is asked', lambda: {page('https://shop.example.com/page') for _ in range(20)} == {(200, 'shop-1\n')}, 20)
    results.equal('the certificates that the CA has issued', ca.issued(), 2)
    results.equal('the jobs of the ingress', [entry['ID'] for entry in one.get('/v1/jobs?namespace=nomad-ingress')], ['proxy', 'tcp-7000'])
    one.ok('nomad ingress disable')
    host.until('the proxy is gone', lambda: page('http://plain.example.com/page')[0] == 0)
    one.ok('nomad ingress enable -email ops@example.com')
    host.until('the certificate is back', lambda: ca.serial(one.ip, 'shop.example.com'))
    results.equal('the certificates after a pause', ca.issued(), 2)


def mistakes(results: Results) -> None:
    one, _ = lone_machine()

    def job_on(name: str, network: str, port: str = '') -> str:
        service = f'service {{\nname = "{name}"\nport = "{port}"\ningress {{\nhost = "{name}.example.com"\nhttps = false\n}}\n}}' if port else ''
        script = 'until [ -e local/go ]; do sleep 0.2; done & /bin/busybox httpd -p 8080 -h local; wait; exec /bin/busybox httpd -f -p 81 -h local'
        group = tunnels.group('g', script, service + '\nupdate { min_healthy_time = "0s" }')
        return f'job "{name}" {{\n' + group.replace('network { mode = "cluster" }', f'network {{\n{network}\n}}') + '}'

    def await_cause(words: str, text: str) -> None:
        host.until(f'why {words} says "{text}"', lambda: text in ' '.join(one.run(f'nomad why {words}')[1].split()))
    public = 'mode = "cluster"\nport "web" { static = 80 }'
    said = run_job(one, job_on('first', public + '\nallow { group = "wbe" }'))[1]
    results.check('group "wbe": the job has no such group' in ' '.join(said.split()), f'job run prints {said}')
    one.ok(f'nomad ingress enable -detach -no-acme {acme.LOCAL_PROGRAMS}')
    await_cause('-namespace nomad-ingress proxy', 'job first in namespace default has port 80')
    one.ok('nomad job stop -purge first')
    await_state('the proxy runs', lambda: (one.get('/v1/ingress') or {}).get('ProxiesReady'))
    for text in (job_on('second', public), job_on('shop', 'mode = "cluster"', '81'), job_on('right', 'mode = "cluster"', '8080'),
                 job_on('bridged', 'mode = "bridge"\nport "http" { to = 81 }', 'http')):
        one.write('job.hcl', text)
        one.ok('nomad job run -detach job.hcl')
    await_cause('second', 'the ingress has port 80')
    for name in ('shop', 'bridged'):
        await_cause(name, f'sends service {name} to port 81, but the group listens on 8080')

    def closed() -> list[str]:
        return sorted(problem['Name'] for problem in json.loads(one.ok('nomad operator api /v1/problems')) if problem['Cause'] == 'port_closed')
    host.until('both are problems', lambda: closed() == ['bridged', 'shop'])
    one.ok('for folder in /var/lib/nomad/alloc/*/t/local; do touch $folder/go; done')
    host.until('the problems have ended', lambda: not closed())


def hook_script() -> str:
    return f"""#!/bin/sh
        [ "$PASSWORD" = 'open "sesame"' ] || exit 1
        [ "$1" = present ] || exit 0
        exec curl --noproxy '*' -sf -d "{{\\"host\\": \\"$2\\", \\"value\\": \\"$3\\"}}" {acme.NAMES}/set-txt\n"""


def certificates(results: Results) -> None:
    one, printed = lone_machine(f'-backup-to {host.WORK}/backups')
    ca = acme.Authority()
    host.shell('ip route add unreachable 203.0.113.0/24')
    acme.point('shop.example.com', '203.0.113.9')
    one.ok(f'nomad ingress enable {ca.flags} {acme.LOCAL_PROGRAMS}')
    run_job(one, served('shop', 'ingress { host = "shop.example.com" }\ningress { host = "*.sites.example.com" }\ningress { host = "own.example.org" }'))
    acme.self_signed('own', 'DNS:own.example.org', 'DNS:www.example.org')
    results.check('private key' in one.run(f'nomad ingress cert add {host.WORK}/own.crt {host.WORK}/directory.key')[1], 'a wrong key is taken')
    one.ok(f'nomad ingress cert add {host.WORK}/own.crt {host.WORK}/own.key')
    host.shell(f'cd {host.WORK}; openssl x509 -in own.crt -signkey own.key -days -1 2>/dev/null | cat own.crt - >expired-issuer.crt')
    said = one.run(f'nomad ingress cert add {host.WORK}/expired-issuer.crt {host.WORK}/own.key')[1]
    results.check('has expired' in said, f'a chain with an expired issuer: {said}')
    ca.trust.load_verify_locations(host.WORK / 'own.crt')
    host.until('the own certificate is served', lambda: ca.serial(one.ip, 'own.example.org'))

    def problems() -> str:
        return ' '.join(one.run('nomad why')[1].split())
    cause = 'shop.example.com resolves to 203.0.113.9, which is no node of this cluster'
    host.until('the failure is a problem', lambda: cause in problems())
    results.check('needs a DNS challenge' in problems(), problems())
    results.check(cause in ' '.join(one.ok('nomad job status shop').split()), 'job status does not name the cause')
    acme.point('shop.example.com', one.ip)
    one.ok('nomad ingress cert retry shop.example.com')
    serial = host.until('the certificate is served', lambda: ca.serial(one.ip, 'shop.example.com'))

    one.write(f'{acme.TOOLS}/hook', hook_script())
    one.ok(f"""chmod 755 {acme.TOOLS}/hook; nomad ingress enable -dns-provider exec -lego-env EXEC_PATH={acme.TOOLS}/hook \
        -lego-env 'PASSWORD=open "sesame"' -lego-env EXEC_POLLING_INTERVAL=1 -lego-arg=--dns.disable-cp -lego-arg=--dns.resolvers={SWITCH}:53""")
    host.until('the wildcard is served', lambda: ca.get(one.ip, 'https://any.sites.example.com/page') == (200, 'shop-0\n'))
    host.until('the problems have ended', lambda: 'example.com' not in problems())
    results.equal('the files of the servers with a secret', one.run("grep -rlE 'PRIVATE KEY|sesame' /var/lib/nomad/server")[1], '')

    backup = json.loads(one.ok('nomad cluster backup -now -json'))['Where']
    one.ok('ip link set eth0 down')
    two = Machine('two', 2)
    acme.equip(two)
    two.set_up(f'export NOMAD_RECOVERY_KEY={recovery_key(printed)}; nomad cluster init -restore {backup}')
    results.equal('the certificate after a restore', host.until('the new proxy serves', lambda: ca.serial(two.ip, 'shop.example.com'), 180), serial)
    results.check(bool(ca.serial(two.ip, 'own.example.org')), 'the own certificate is lost')
    results.equal('the certificates that the CA has issued', ca.issued(), 2)
    two.ok('nomad ingress cert remove own.example.org')
    await_state('the own certificate is gone', lambda: not acme.certificates(two)['own.example.org']['Own'])


def images(results: Results) -> None:
    """The images have the programs of this machine, under the pinned names."""
    plug_in_switch()
    host.start_docker()
    ca = acme.Authority()
    acme.point('shop.example.com', host.ADDRESS)
    pinned = re.findall(r'Image = "(.+?)"', (programs.ROOT / 'core/features/ingress/jobs.h').read_text())
    for name, image in zip(('traefik', 'lego'), pinned, strict=True):
        host.shell(f"""cd {host.WORK}; mkdir root-{name}; cp {programs.path(name)} root-{name}/{name}
            for library in $(ldd root-{name}/{name} /bin/sh | grep -o "/lib[^ ]*"); do cp -L --parents $library root-{name}; done
            tar -C root-{name} -c . | docker -H {host.DOCKER} import -c 'ENTRYPOINT ["/{name}"]' - {image}""")
    api = Fleet(1, 1).api
    code, said = api.command('ingress', 'enable', *ca.flags.split())
    results.check(code == 0, said)
    submit(api, served('shop', 'ingress { host = "shop.example.com" }', driver='raw_exec'))
    host.until('the page has a certificate', lambda: ca.get(host.ADDRESS, 'https://shop.example.com/page') == (200, 'shop-0\n'), 180)
    code, said = submit(api, job('spy', top='type = "batch"', group='reschedule { attempts = 0 }',
                                 task='template {\ndestination = "local/a"\ndata = "{{ nomadIngress \\"routes\\" }}"\n}'), '-wait')
    results.check(code != 0 and 'nomad.ingress' in said, f'another job reads the routes: {said}')


SCENARIOS = [Scenario('https', acme.NEEDS, routes), Scenario('https-certificates', acme.NEEDS, certificates),
             Scenario('https-mistakes', [*acme.NEEDS, 'nft'], mistakes),
             Scenario('https-images', [*acme.NEEDS, 'dockerd'], images)]
