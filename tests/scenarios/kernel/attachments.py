# SPDX-License-Identifier: MPL-2.0
"""Values and files that are submitted with a job."""
import base64
import hashlib
from typing import Any

from features.volumes.volumes import succeeds
from harness import fleet, host
from harness.client import await_state
from harness.fleet import Fleet, Member
from harness.scenario import Results, Scenario
from kernel import containers

SOURCES = """attachment "password" {
  from_env  = "PASSWORD"
  env_files = [".env"]
}
attachment "site" { path = "site" }
"""
USES = """attach "password" { env = "PASSWORD" }
attach "password" {
  destination = "/run/secrets/password"
  perms       = "0440"
  uid         = 70
  gid         = 65534
}
attach "site" { destination = "/srv/site" }
"""
SHOW = ('echo $PASSWORD $(cat /run/secrets/password /srv/site/pages/index; /srv/site/run; stat -c %a:%u:%g /run/secrets/password; '
        'touch /srv/site/new 2>/dev/null || echo read-only)')


def write_project(password: str, page: str) -> str:
    """Returns what SHOW prints."""
    (host.WORK / 'site/pages').mkdir(parents=True, exist_ok=True)
    host.write('.env', f"PASSWORD='{password}'\n")
    host.write('site/pages/index', f' {page}\n')
    host.write('site/run', '#!/bin/sh\necho runs\n').chmod(0o755)
    return f'{password} {password} {page} runs 440:70:65534 read-only'


def shop() -> str:
    web = fleet.job('shop', SHOW + '; exec sleep 1000', driver='exec', task=USES, top=SOURCES + 'update { min_healthy_time = "10ms" }')
    plain = fleet.job('shop')
    return web[:web.rindex('}')] + plain[plain.index('group "g"'):].replace('group "g"', 'group "plain"')


def alloc_of(api: Member, group: str) -> Any:
    return next((one for one in fleet.running(api, 'shop') if one['TaskGroup'] == group and one['DesiredStatus'] == 'run'), None)


def shows(api: Member, line: str, times: int = 1) -> None:
    host.until(f'the task prints {line}', lambda: (one := alloc_of(api, 'g')) and api.logs(one, 't').splitlines() == [line] * times)


def check_hidden(results: Results, api: Member, secret: str, more: str) -> None:
    raw = secret.encode()
    forms = [raw, hashlib.sha256(raw).hexdigest().encode(), *(base64.b64encode(raw[skip:])[:12] for skip in range(3))]
    paths = ['job/shop', 'job/shop/versions?diffs=true', 'job/shop/submission?version=0', f'allocation/{alloc_of(api, "g")["ID"]}']
    places = {path: str(api.ask('/v1/' + path)[1]).encode() for path in paths} | {'the commands': more.encode()}
    places |= {str(file): file.read_bytes() for file in [*(host.WORK / 's0').rglob('*'), *host.WORK.glob('*.log')] if file.is_file()}
    results.equal(f'the places that have {secret}', [name for name, text in places.items() if any(form in text for form in forms)], [])
    results.equal('the variables that a user sees', api.get('/v1/vars'), [])


def versions(results: Results) -> None:
    cluster = Fleet(1, 1, patient=True)
    api, node = cluster.api, cluster.clients[0]
    first = write_project('fir$t-pass"word', 'one')
    fleet.submit(api, shop())
    shows(api, first)
    plain = await_state('the other group runs', lambda: alloc_of(api, 'plain'))['ID']
    results.equal('the plan of the same files', api.command('job', 'plan', 'job.nomad')[0], 0)
    fleet.submit(api, shop())
    results.equal('the version after the same files', api.get('/v1/job/shop')['Version'], 0)

    second = write_project('second-password', 'two')
    code, plan = api.command('job', 'plan', '-verbose', 'job.nomad')
    results.check(code == 1 and 'create/destroy update' in plan, f'the plan of other files ends with {code}: {plan}')
    fleet.submit(api, shop())
    shows(api, second)
    results.equal('the group without attachments', alloc_of(api, 'plain')['ID'], plain)
    for secret in ('fir$t-pass"word', 'second-password'):
        check_hidden(results, api, secret, plan + succeeds(api, 'job', 'history', '-p', 'shop') + succeeds(api, 'job', 'inspect', 'shop'))

    old, = api.get('/v1/operator/keyring/keys')
    succeeds(api, 'operator', 'root', 'keyring', 'rotate', '-full')
    host.until('the old key is unused', lambda: api.command('operator', 'root', 'keyring', 'remove', old['KeyID'])[0] == 0)
    succeeds(api, 'operator', 'snapshot', 'save', 'backup')
    succeeds(api, 'job', 'stop', '-detach', '-purge', 'shop')
    code, said = fleet.submit(api, shop().replace(SOURCES, ''), '-detach')
    results.check(code == 1 and 'has no content' in said, f'after a purge, a job without contents ends with {code}: {said}')
    succeeds(api, 'operator', 'snapshot', 'restore', 'backup')
    succeeds(api, 'job', 'revert', '-detach', 'shop', '0')
    shows(api, first)

    node.stop()
    node.start()
    host.until('the task is restarted', lambda: api.command('alloc', 'restart', alloc_of(api, 'g')['ID'])[0] == 0)
    shows(api, first, 2)

    version = api.get('/v1/job/shop')['Version']
    host.shell(f'truncate -s 9G {host.WORK}/site/large')
    code, said = fleet.submit(api, shop(), '-detach')
    results.check(code == 1 and '8 GiB' in said, f'too large a folder ends with {code}: {said}')
    results.equal('the version after that', api.get('/v1/job/shop')['Version'], version)


def in_containers(results: Results, engine: str) -> None:
    containers.push_tools()
    if engine == 'docker':
        host.start_docker()
    api = containers.node(engine, name='one')
    line = write_project('password', 'page')
    fleet.submit(api, containers.container(
        'show', SHOW + '; echo $URL; cat /local/copy/run | wc -l; echo more >>/etc/notes && cat /etc/notes', group=containers.ONCE,
        top=f'type = "batch"\n{SOURCES}attachment "notes" {{ value = "some " }}', task=USES + """
        attach "password" {}
        attach "site" { destination = "local/copy" }
        attach "notes" {
          destination = "/etc/notes"
          writable    = true
        }
        env { URL = "db://me:${secret.password.value}@db" }"""))
    results.equal('what the container has', containers.outcome(api, 'show').splitlines(), [line, 'db://me:password@db', '2', 'some more'])
    results.equal('the stored text of a job with a value', api.ask('/v1/job/show/submission?version=0')[0], 404)


SCENARIOS = [Scenario('attachments', [], versions),
             Scenario('attachments-no-engine', containers.NEEDS, lambda results: in_containers(results, 'builtin')),
             Scenario('attachments-docker', [*containers.NEEDS, 'dockerd'], lambda results: in_containers(results, 'docker'))]
