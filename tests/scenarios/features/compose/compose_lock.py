# SPDX-License-Identifier: MPL-2.0
"""The lock of a Compose project, and commands that are killed. It needs neither an engine nor a registry."""
import json
import os
import pathlib
import re
import signal
import subprocess

from features.compose.compose_commands import Shop, shop_on
from harness import host, programs
from harness.client import await_state
from harness.fleet import Member
from harness.scenario import Results, Scenario
from kernel.containers import NODE

ROOT = '11111111-2222-3333-4444-555555555555'
# A migration ends when its file "may-end-RELEASE" is there, and the database when "may-stop" is.
PROJECT = """
name: shop
services:
  db:
    image: shell:1
    command: [sh, -c, 'trap "until [ -e /rows/may-stop ]; do sleep 0.1; done; exit" TERM; : >/rows/db-runs; sleep 1000 & wait']
    stop_grace_period: 10m
    volumes: [rows:/rows]
  migrate:
    image: shell:1
    environment: [RELEASE]
    command: [sh, -c, 'trap "exit 1" TERM; echo begin $$RELEASE >>/rows/log;
                       until [ -e /rows/may-end-$$RELEASE ]; do sleep 0.1; done; echo end $$RELEASE >>/rows/log']
    volumes: [rows:/rows, ./schema:/schema:ro]
  web:
    image: shell:1
    command: [sh, -c, 'trap exit TERM; sleep 1000 & wait']
    depends_on: {migrate: {condition: service_completed_successfully}}
volumes: {rows: }
"""
DEPLOYER = """node { policy = "read" }
namespace "default" { capabilities = ["list-jobs", "read-job", "submit-job", "host-volume-read", "host-volume-create"] }
host_volume "*" { policy = "write" }"""


def begin(shop: Shop, name: str, *words: str) -> subprocess.Popen[bytes]:
    return host.start(name, shop.api.program, 'compose', '-address', shop.api.url, '-f', 'shop/compose.yaml', *words)


def nomad(shop: Shop, *words: str) -> subprocess.CompletedProcess[str]:
    """With the token of the environment."""
    return subprocess.run([shop.api.program, *words], env={**os.environ, 'NOMAD_ADDR': shop.api.url}, capture_output=True, text=True, timeout=120)


def said(name: str) -> str:
    return (host.WORK / f'{name}.log').read_text()


def rows(shop: Shop) -> pathlib.Path:
    volume = await_state('the volume is there', lambda: [one for one in shop.api.get('/v1/volumes?type=host') or [] if one['State'] == 'ready'])
    return pathlib.Path(shop.api.get(f'/v1/volume/host/{volume[0]["ID"]}')['HostPath'])


def await_log(shop: Shop, line: str) -> None:
    log = rows(shop) / 'log'
    host.until(line, lambda: log.exists() and line in log.read_text())


def migrations(results: Results, shop: Shop) -> None:
    os.environ.update(RELEASE='1', USER='ada')
    first = begin(shop, 'first', 'up', '-d')
    await_log(shop, 'begin 1')
    first.kill()
    os.environ.update(RELEASE='2', USER='bob')
    late = shop.run('up', '--wait-timeout', '1')
    results.check(late.returncode == 1 and bool(re.search(r'ada@.*token ci.*service migrate.*Nothing was changed', late.stderr, re.S)), f'--wait-timeout: {late}')
    results.check('Would wait for' in shop.out('up', '--dry-run'), 'the dry run does not name the lock')
    host.write('shop/schema', 'two')
    held = shop.run('sync', '--wait-timeout', '1')
    results.check(held.returncode == 1 and 'still locked' in held.stderr, f'sync: {held}')
    done = nomad(shop, 'job', 'run', str(host.WORK / 'shop/compose.yaml'))
    results.check(done.returncode == 1 and 'is locked by' in done.stderr, f'job run: {done}')
    os.environ['RELEASE'] = 'overtaken'
    older = begin(shop, 'older', 'up', '-d')
    host.until('the older up waits', lambda: 'Waiting for the update' in said('older'))
    older.send_signal(signal.SIGSTOP)
    os.environ['RELEASE'] = '2'
    second = begin(shop, 'second', 'up', '-d')
    host.until('the second up waits', lambda: 'Waiting for the update' in said('second'))
    (rows(shop) / 'may-end-1').touch()
    await_log(shop, 'begin 2')
    second.kill()

    os.environ['RELEASE'] = '3'
    (rows(shop) / 'may-end-3').touch()
    third = begin(shop, 'third', 'up', '-d')
    advice = host.until('the third up names the way out', lambda: re.search(r'`nomad (procedure cancel \S+)`', said('third')))[1]
    done = nomad(shop, *advice.split())
    results.check('by bob@' in done.stdout, f'the advice: {done}')
    results.equal('the exit code of the third up', third.wait(120), 0)
    older.send_signal(signal.SIGCONT)
    results.check(older.wait(120) == 1 and 'was overtaken' in said('older'), f'the older up: {said("older")}')
    results.equal('the migrations', (rows(shop) / 'log').read_text(), 'begin 1\nend 1\nbegin 2\nbegin 3\nend 3\n')


def shutdowns(results: Results, shop: Shop) -> None:
    deployer, old = os.environ['NOMAD_TOKEN'], rows(shop)
    host.until('db has set its trap', (old / 'db-runs').exists)
    os.environ['NOMAD_TOKEN'] = ROOT
    down = begin(shop, 'down', 'down', '-v')
    await_state('the job is stopped', lambda: shop.api.get('/v1/job/shop')['Stop'])
    down.kill()
    results.check('shutdown of project "shop"' in shop.api.command('procedure', 'list')[1], 'the procedure is not listed')
    os.environ['NOMAD_TOKEN'] = deployer
    up = begin(shop, 'after', 'up', '-d')
    host.until('up waits', lambda: 'Waiting for the shutdown' in said('after'))
    (old / 'may-stop').touch()
    host.until('the volume is deleted', lambda: 'Plan for' in said('after'))
    await_log(shop, 'begin 3')
    for name in ('may-end-3', 'may-stop'):
        (rows(shop) / name).touch()
    results.equal('the exit code of up', up.wait(120), 0)
    results.equal('the new volume', (rows(shop) / 'log').read_text(), 'begin 3\nend 3\n')
    host.until('db has set its trap', (rows(shop) / 'db-runs').exists)
    denied = shop.run('down', '-v')
    results.check(denied.returncode == 1 and 'host-volume-delete' in denied.stderr and shop.volumes() == ['shop_rows'], f'down -v without the right: {denied}')
    request = {'JobModifyIndex': shop.api.get('/v1/job/shop')['JobModifyIndex'], 'Work': {'Volumes': [shop.api.get('/v1/volumes?type=host')[0]['ID']]}}
    status = host.http(f'{shop.api.url}/v1/compose/shop/down', json.dumps(request).encode(), 'PUT', {'X-Nomad-Token': deployer})[0]
    results.equal('the route without the right', status, 403)


def lock(results: Results) -> None:
    api = Member('node', 5000, 'acl { enabled = true }\n' + NODE.format(engine='builtin', docker=host.DOCKER, settings='', client=''), ROOT)
    host.until('there is a first token', lambda: api.ask('/v1/acl/bootstrap', {'BootstrapSecret': ROOT})[0] == 200)
    await_state('the node is ready', lambda: [one for one in api.get('/v1/nodes') or [] if one['Status'] == 'ready'])
    shop = shop_on(results, api, {'compose.yaml': PROJECT, 'schema': 'one'})
    host.shell(f'{programs.ROOT}/tests/demo/pack_busybox.sh {host.WORK}/shell.tar')
    results.equal('image push', api.command('image', 'push', host.WORK / 'shell.tar')[0], 0)
    api.ask('/v1/acl/policy/deployer', {'Name': 'deployer', 'Rules': DEPLOYER})
    os.environ['NOMAD_TOKEN'] = api.ask('/v1/acl/token', {'Name': 'ci', 'Type': 'client', 'Policies': ['deployer']})[1]['SecretID']
    migrations(results, shop)
    shutdowns(results, shop)


SCENARIOS = [Scenario('compose-lock', ['runc', 'seccomp.json'], lock)]
