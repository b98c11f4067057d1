# SPDX-License-Identifier: MPL-2.0
"""The commands of `nomad compose`, as a user of Docker Compose types them."""
import json
import os
import subprocess

from harness import host, registry
from harness.client import await_state
from harness.fleet import Member
from harness.scenario import Results, Scenario
from kernel.containers import IMAGE, NEEDS, node, push_tools

SHOP = f"""
services:
  db:
    image: {IMAGE}
    init: true
    restart: always
    command: [sh, -c, 'echo started | tee -a /data/starts; exec httpd -f -p 5432 -h /data']
    healthcheck: {{test: 'wget -qO- http://127.0.0.1:5432/starts', interval: 1s, start_period: 1m, start_interval: 1s}}
    volumes: [data:/data]
  web:
    image: {registry.ADDRESS}/app:1
    restart: always
    init: true
    command: [httpd, -f, -p, '80']
    environment: [EDITION]
    depends_on: {{db: {{condition: service_healthy}}}}
    labels: {{traefik.enable: true, traefik.http.routers.shop.rule: 'Host(`shop.example.com`)', traefik.http.services.shop.loadbalancer.server.port: 80}}
  test:
    image: {IMAGE}
    command: [sh, -c, 'wget -qO- http://db:5432/starts; exit 5']
    depends_on: {{db: {{condition: service_healthy}}}}
    profiles: [test]
volumes:
  data:
"""
OVERRIDE = 'services:\n  web:\n    ports: ["8080:80"]\n'


class Shop:
    def __init__(self, api: Member) -> None:
        self.api = api

    def run(self, *words: str, given: str = '') -> subprocess.CompletedProcess[str]:
        return subprocess.run([self.api.program, 'compose', *words], env={**os.environ, 'NOMAD_ADDR': self.api.url}, input=given,
                              capture_output=True, text=True, timeout=120, cwd=host.WORK / 'shop')

    def out(self, *words: str, given: str = '') -> str:
        done = self.run(*words, given=given)
        assert done.returncode == 0, f'compose {words}: {done.stdout}{done.stderr}'
        return done.stdout

    def ids(self) -> dict[str, str]:
        return {one['Name']: one['ID'] for one in map(json.loads, self.out('ps', '--format', 'json').splitlines())}

    def version(self) -> int:
        return int(self.api.get('/v1/job/shop')['Version'])

    def volumes(self) -> list[str]:
        return [one['Name'] for one in self.api.get('/v1/volumes?type=host') or []]


def first_start(results: Results, shop: Shop) -> None:
    results.check('"web"' in shop.out('up', '--dry-run') and not shop.api.get('/v1/job/shop'), 'a dry run shows no plan, or has an effect')
    said = shop.out('up')
    for part in ('Task Group: "web"', 'successful', '://shop.example.com', ':8080->80/tcp'):
        results.check(part in said, f'up does not say {part!r}: {said}')
    before = shop.ids()
    results.equal('the containers', list(before), ['shop-db-1', 'shop-web-1'])
    results.check('nothing to do' in shop.out('up') and 'nothing to do' in shop.out('up', '-d', 'web'), 'a second up does something')
    results.equal('what a second up leaves', (shop.version(), shop.ids()), (0, before))
    results.equal('the health', shop.out('ps', '--format', '{{.Service}} {{.State}} {{.Health}}'), 'db running healthy\nweb running \n')
    results.equal('the log of db', shop.out('logs', '--tail', '1', 'db'), 'db-1  | started\n')
    path = f'/v1/node/{shop.api.get("/v1/nodes")[0]["ID"]}'
    await_state('what the image of web has filled is unwritten', lambda: shop.api.get(path)['Attributes'].get('unique.storage.unwritten'))
    results.equal('a misspelt service', shop.run('logs', 'wbe').stderr, 'no such service: wbe\n')


def commands_inside(results: Results, shop: Shop) -> None:
    done = shop.run('exec', '-T', 'web', 'sh', '-c', 'cat; id -u; exit 3', '-h', given='typed\n')
    results.equal('exec', (done.stdout, done.returncode), ('typed\n70\n', 3))
    results.equal('exec with flags', shop.out('exec', '-u', 'nobody', '-w', '/tmp', '-e', 'A=b', 'web', 'sh', '-c', 'echo $(id -u) $PWD $A'), '65534 /tmp b\n')
    done = shop.run('run', '--rm', '-e', 'A=b', 'web', 'sh', '-c', 'wget -qO- http://db:5432/starts; printf "$A $BY"; exit 4')
    results.equal('run', (done.stdout, done.returncode), ('started\nb entrypoint', 4))
    results.equal('run with input', shop.out('run', '--rm', '--no-deps', 'web', 'sh', '-c', 'cat; echo $BY', given='typed\n'), 'typed\nentrypoint\n')
    results.equal('the jobs after run --rm', ([one['ID'] for one in shop.api.get('/v1/jobs')], shop.version()), (['shop'], 0))
    late = host.shell(f'cd {host.WORK}/shop; (sleep 2; echo late) | {shop.api.program} compose -address {shop.api.url} run --rm -q db cat')
    results.equal('run with input that comes late', late, 'late\n')
    before = shop.ids()
    shop.out('restart', 'db')
    host.until('db has started again', lambda: shop.out('exec', 'db', 'cat', '/data/starts') == 'started\n' * 2)
    results.equal('the containers after restart', shop.ids(), before)


def updates(results: Results, shop: Shop) -> None:
    before = shop.ids()
    host.write('shop/.env', 'EDITION=two\n')
    results.check('nothing to do' in shop.out('up', 'db'), 'up of db changes web')
    shop.out('up', '--wait', '--no-deps', 'web')
    results.equal('the edition', shop.out('exec', 'web', 'sh', '-c', 'echo $EDITION'), 'two\n')
    results.equal('db after an update of web', shop.ids()['shop-db-1'], before['shop-db-1'])
    results.check('nothing to do' in shop.out('up'), 'up of all differs from up of each')
    shop.out('up', '-d', '--force-recreate', 'db')
    results.check(shop.ids()['shop-db-1'] != before['shop-db-1'], '--force-recreate has kept db')
    results.check('nothing to do' in shop.out('up'), 'up after --force-recreate does something')
    shop.out('down', 'web')
    results.equal('the containers after down of web', list(shop.ids()), ['shop-db-1'])


def endings(results: Results, shop: Shop) -> None:
    shop.out('up', '-d')
    shop.out('down')
    shop.out('down', 'web')
    results.equal('the job after down of a stopped service', shop.api.get('/v1/job/shop')['Stop'], True)
    results.equal('what down leaves', (shop.ids(), sorted(shop.volumes())), ({}, ['shop_data', 'shop_web.image_data[0]']))
    done = shop.run('up', '--exit-code-from', 'test', 'test')
    results.check(done.returncode == 5 and done.stdout.count('test-1  | started') == 4, f'--exit-code-from: {done}')
    results.equal('the containers after the test', shop.ids(), {})
    results.equal('down by name', shop.api.command('compose', '-p', 'shop', 'down', '-v')[0], 0)
    results.equal('what down -v leaves', (shop.api.get('/v1/jobs'), shop.volumes()), ([], []))
    results.equal('job validate', shop.api.command('job', 'validate', 'shop/compose.yaml')[0], 0)
    results.equal('job plan', shop.api.command('job', 'plan', 'shop/compose.yaml')[0], 1)
    results.equal('job run', shop.api.command('job', 'run', 'shop/compose.yaml')[0], 0)
    results.equal('job plan afterwards', shop.api.command('job', 'plan', 'shop/compose.yaml')[0], 0)
    results.equal('the data after down -v', shop.out('exec', 'db', 'cat', '/data/starts'), 'started\n')
    shop.out('down', '-v')


def shop_on(results: Results, api: Member, files: dict[str, str]) -> Shop:
    results.equal('network enable', api.command('network', 'enable')[0], 0)
    path = f'/v1/node/{api.get("/v1/nodes")[0]["ID"]}'
    await_state('the node is in the network', lambda: api.get(path)['Attributes'].get('network.cluster'))
    (host.WORK / 'shop').mkdir()
    for name, text in files.items():
        host.write(f'shop/{name}', text)
    return Shop(api)


def commands(results: Results, engine: str) -> None:
    push_tools()
    if engine == 'docker':
        host.start_docker()
    shop = shop_on(results, node(engine, name='node'), {'compose.yaml': SHOP, 'compose.override.yaml': OVERRIDE, '.env': 'EDITION=one\n'})
    for part in (first_start, commands_inside, updates, endings):
        part(results, shop)


SCENARIOS = [Scenario('compose-commands', NEEDS, lambda results: commands(results, 'builtin')),
             Scenario('compose-commands-docker', [*NEEDS, 'dockerd'], lambda results: commands(results, 'docker'))]
