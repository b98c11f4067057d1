# SPDX-License-Identifier: MPL-2.0
"""A project's stored values, and the policy of docs/guides/ci.md that deploys with them."""
import json
import os
import re

from features.compose.compose_commands import Shop, shop_on
from features.images.pushing import archive
from features.machines.recipes import WEB_JOB, Reader, section
from features.network import tunnels
from harness import host, registry
from harness.client import await_state
from harness.fleet import Member
from harness.machines import Machine, plug_in_switch
from harness.scenario import Results, Scenario
from kernel.containers import NEEDS, NODE

ROOT = '7e57ab1e-0000-4000-8000-000000000001'
HEADING = 'Deploy a Compose project'
PROJECT = """
services:
  web:
    image: IMAGE
    init: true
    command: [sleep, '1000']
    deploy: {update_config: {monitor: 100ms}}
    env_file: .env
    environment: {URL: 'db://${PASSWORD:?}'}
    secrets: [key]
    volumes: [data:/data]
secrets: {key: {environment: KEY}}
volumes: {data: }
"""
DOT_ENV = "PASSWORD='hunter$2'\nKEY=\"first\\nsecond\"\n"
SHOW = 'echo "$PASSWORD $URL"; cat /run/secrets/key'
SHOWN = 'hunter$2 db://hunter$2\nfirst\nsecond'


def guide(results: Results) -> None:
    plug_in_switch()
    one, pipeline = Machine('one', 1), Machine('ci', 2)
    one.ok('for engine in docker dockerd podman; do while path=$(which $engine); do mount --bind /dev/null "$path"; done; done')
    one.set_up('nomad cluster init')
    tunnels.await_nodes(one, 1)
    one.write('.env', DOT_ENV)
    pipeline.write('nomad-ca.pem', one.ok('cat /etc/nomad.d/tls/ca.pem'))
    pipeline.write('web.nomad', WEB_JOB)
    pipeline.write('compose.yaml', PROJECT.replace('IMAGE', 'shop:1'))
    (host.WORK / 'shop.tar').write_bytes(archive('shop:1', [registry.base()], Env=['PATH=/bin']))
    reader = Reader(results, {'one': one, 'ci': pipeline})
    for heading in ('Create the token', 'Deploy'):
        reader.follow(section('guides/ci.md', heading))
    reader.type(pipeline, f'nomad image push {host.WORK}/shop.tar', '')
    for heading in (HEADING, 'What the token can reach'):
        reader.follow(section('guides/ci.md', heading))
    results.equal('the values', one.ok(f"nomad compose -namespace=shop -p shop exec -T web sh -c '{SHOW}'"), SHOWN)
    results.equal('the volumes', [volume['Name'] for volume in one.get('/v1/volumes?type=host&namespace=shop')], ['shop_data'])
    reader.type(pipeline, 'nomad compose -p shop down; nomad job stop web', '')


class Pipeline:
    """Runs commands with the guide's policy, or with all of it but the lines that contain `without`."""

    def __init__(self, shop: Shop) -> None:
        self.shop = shop
        self.rules = section('guides/ci.md', HEADING).split("<<'END'\n")[1].split('\nEND')[0].replace('namespace "shop"', 'namespace "default"')
        shop.api.ask('/v1/acl/policy/ci', {'Name': 'ci', 'Rules': self.rules})
        self.token = shop.api.ask('/v1/acl/token', {'Name': 'ci', 'Type': 'client', 'Policies': ['ci']})[1]['SecretID']

    def run(self, *words: str, without: str = '') -> tuple[int, str]:
        rules = re.sub(f'.*{re.escape(without)}.*', '', self.rules) if without else self.rules
        assert self.shop.api.ask('/v1/acl/policy/ci', {'Name': 'ci', 'Rules': rules})[0] == 200
        done = self.shop.run('-token', self.token, *words)
        return done.returncode, done.stdout + done.stderr


def first_values(results: Results, shop: Shop, pipeline: Pipeline) -> None:
    code, said = pipeline.run('up', without='host_volume')
    results.check(code == 1 and 'ermission denied' in said, f'up without the rule for the volume: {said}')
    code, said = pipeline.run('up', without='/env')
    results.check(code == 0 and 'Warning' not in said, f'up of a project without stored values, and without the right to them: {said}')
    before = shop.ids()
    shop.out('env', 'import', '.env')
    results.equal('up with the same values', (pipeline.run('up')[0], shop.version(), shop.ids()), (0, 1, before))
    (host.WORK / 'shop/.env').unlink()
    code, said = pipeline.run('up')
    results.check(code == 0 and 'nothing to do' in said, f'up without .env: {said}')
    results.equal('the values', shop.out('exec', '-T', 'web', 'sh', '-c', SHOW), SHOWN)
    results.equal('the values of a run', shop.out('run', '--rm', '-q', 'web', 'sh', '-c', SHOW), SHOWN)
    results.equal('the restarts', [one['TaskStates']['web']['Restarts'] for one in shop.api.allocations('shop')], [0])
    texts = json.dumps([shop.api.get('/v1/job/shop'), shop.api.get('/v1/job/shop/submission?version=1')]) + shop.out('convert')
    results.check('hunter' not in texts, f'the job shows a value: {texts}')
    results.check('required variable PASSWORD' in shop.run('config').stderr, 'config asks the cluster')
    results.equal('what sync warns of', shop.run('sync').stderr, '')
    for verb in ('plan', 'run'):
        code, said = shop.api.command('job', verb, host.WORK / 'shop/compose.yaml')
        results.equal(f'job {verb}, which says {said}', (code, shop.version()), (0, 1))


def without_the_right(results: Results, shop: Shop, pipeline: Pipeline) -> None:
    host.write('shop/compose.yaml', (host.WORK / 'shop/compose.yaml').read_text().replace(':?', ':-default'))
    host.write('shop/.env', 'KEY=local\n')
    for words in (['up'], ['up', '--dry-run'], ['run', 'web', 'true'], ['build'], ['pull'], ['sync']):
        code, said = pipeline.run(*words, without='/env')
        results.check(code == 1 and 'path "compose/shop/env" { capabilities = ["read"] }' in said, f'{words} without the right: {said}')
    results.equal('ps without the right', (pipeline.run('ps', without='/env')[0], shop.version()), (0, 1))


def changes(results: Results, shop: Shop, pipeline: Pipeline) -> None:
    shop.out('env', 'set', 'PASSWORD', given='changed\n')
    shop.out('env', 'set', '-previews', 'PASSWORD=preview')
    shop.out('up')
    results.equal('a changed value beside a local one', shop.out('exec', '-T', 'web', 'sh', '-c', SHOW), 'changed db://changed\nlocal')
    refused = shop.run('run', 'web', 'true')
    results.check(refused.returncode == 1 and 'has another value for KEY' in refused.stderr, f'run beside a local value: {refused}')
    local = (host.WORK / 'shop/.env').read_text()
    host.write('shop/.env', 'KEY=laptop\n')
    shop.out('scale', 'web=2')
    results.equal('the value after scale', shop.out('exec', '-T', '--index', '2', 'web', 'sh', '-c', SHOW), 'changed db://changed\nlocal')
    host.write('shop/.env', local)
    shop.out('env', 'unset', 'PASSWORD', 'KEY')
    shop.out('up')
    code, said = pipeline.run('up', without='/env')
    results.check(code == 0 and 'nothing to do' in said, f'up without the right, once no value is stored: {said}')
    shop.out('env', 'set', 'PASSWORD=kept')
    shop.out('down', '-v')
    results.equal('the values after down -v', shop.out('env', 'list', '-reveal') + shop.out('env', 'list', '-reveal', '-previews'),
                  'PASSWORD=kept\nPASSWORD=preview\n')


def stored_values(results: Results) -> None:
    registry.start()
    image = registry.push('shop', [registry.base()], Env=['PATH=/bin'])
    api = Member('node', 5000, 'acl { enabled = true }\n' + NODE.format(engine='builtin', docker=host.DOCKER, settings='', client=''), ROOT)
    host.until('there is a first token', lambda: api.ask('/v1/acl/bootstrap', {'BootstrapSecret': ROOT})[0] == 200)
    await_state('the node is ready', lambda: [one for one in api.get('/v1/nodes') or [] if one['Status'] == 'ready'])
    os.environ['NOMAD_TOKEN'] = ROOT
    shop = shop_on(results, api, {'compose.yaml': PROJECT.replace('IMAGE', image), '.env': DOT_ENV})
    pipeline = Pipeline(shop)
    for part in (first_values, without_the_right, changes):
        part(results, shop, pipeline)


SCENARIOS = [Scenario('compose-env', NEEDS, stored_values), Scenario('compose-from-ci', [*NEEDS, *tunnels.NEEDS], guide)]
