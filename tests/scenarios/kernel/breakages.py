# SPDX-License-Identifier: MPL-2.0
"""Jobs that are broken in many ways: the list of the overview, `job status`, a webhook and `why` must name each cause."""
import dataclasses
import os
from collections.abc import Callable
from typing import Any

from harness import host
from harness.agent import SMALL_ROOT, Agent
from harness.client import await_state
from harness.fleet import Receiver, health, job, site, submit
from harness.scenario import Results, Scenario

TOKEN = '2b778dd9-f5f1-6f29-b4b4-9a5fa948757a'
FILES = 'http://127.0.0.1:7001'
LOOP = 'restart {\nattempts = 1000\ninterval = "1h"\ndelay = "1s"\nmode = "delay"\n}\n'
ONCE = 'restart { attempts = 0 }\nreschedule {\nattempts = 0\nunlimited = false\n}\n'
QUICK = 'update { min_healthy_time = "0s" }'
DEADLINE = 'update {\nmin_healthy_time = "1s"\nhealthy_deadline = "10s"\n}'
BATCH = 'type = "batch"\n'
UNLESS_GOOD = 'grep -q good local/setting || { echo login refused >&2; exit 3; }; exec sleep 1000'


@dataclasses.dataclass
class Breakage:
    name: str
    job: str
    health: str
    reason: str  # is in all answers
    details: tuple[str, ...] = ()  # are in `why`
    then: Callable[[], Any] | None = None  # breaks the job once it is healthy


def template(data: str) -> str:
    return f'template {{\ndestination = "local/setting"\nsplay = "0s"\ndata = <<EOT\n{data}\nEOT\n}}'


def artifact(path: str) -> str:
    return f'artifact {{ source = "{FILES}/{path}" }}'


def check(provider: str, how: str) -> str:
    return (f'service {{\nname = "checked"\nprovider = "{provider}"\nport = "db"\n'
            f'check {{\nname = "probe"\ninterval = "1s"\ntimeout = "5s"\n{how}\n}}\n}}')


def of_tasks() -> list[Breakage]:
    def loop(name: str, reason: str, *details: str, script: str = 'exec sleep 1000', group: str = '', **more: Any) -> Breakage:
        return Breakage(name, job(name, script, group=LOOP + group, **more), 'crash loop', reason, details)
    prestart = 'task "migrate" {\ndriver = "raw_exec"\nlifecycle { hook = "prestart" }\nconfig {\ncommand = "/bin/sh"\nargs = ["-c", "echo no such table; exit 4"]\n}\n}'
    return [
        loop('exits', 'Exit Code: 7', 'no database', 'restarts:', script='echo no database >&2; exit 7'),
        loop('returns', 'Exit Code: 0', script='true'),
        loop('crashes', 'Signal: 11', script='kill -SEGV $$'),
        loop('memory', 'OOM', script='tail /dev/zero', driver='exec', memory=16),
        loop('prestart', 'task migrate', 'no such table', group=prestart),
        loop('artifact', '404', task=artifact('none')),
        loop('image', '127.0.0.1:1/none', driver='docker', config='image = "127.0.0.1:1/none:1"'),
        loop('container', 'Exit Code: 5', 'bad flag', driver='docker', config=f'image = "{host.IMAGE}"\nargs = ["sh", "-c", "echo bad flag >&2; exit 5"]'),
        Breakage('command', job('command', config='command = "/no/such/program"', group=ONCE), 'down', '/no/such/program'),
        Breakage('user', job('user', task='user = "stranger"', group=ONCE), 'down', 'stranger'),
        Breakage('checksum', job('checksum', task=artifact('one?checksum=md5:' + '0' * 32), group=ONCE), 'down', 'hecksum'),
        Breakage('render', job('render', task=template('{{ "x" | parseInt }}'), group=ONCE), 'down', 'parseInt'),
        Breakage('no-variable', job('no-variable', task=template('{{ with nomadVar "nomad/jobs/no-variable" }}{{ .a }}{{ end }}')), 'blocked', 'nomad/jobs/no-variable'),
        Breakage('no-key', job('no-key', task=template('{{ key "shop/missing" }}')), 'blocked', 'shop/missing'),
        Breakage('batch', job('batch', 'echo bad input >&2; exit 9', top=BATCH, group=ONCE), 'last run failed', 'Exit Code: 9', ('bad input',))]


def of_placement() -> list[Breakage]:
    def blocked(name: str, reason: str, **more: Any) -> Breakage:
        return Breakage(name, job(name, **more), 'blocked', reason)
    return [
        blocked('huge', 'memory', memory=900000),
        blocked('constraint', 'meta.rack', top='constraint {\nattribute = "${meta.rack}"\nvalue = "r9"\n}'),
        blocked('datacenter', 'in datacenter moon', top='datacenters = ["moon"]'),
        blocked('driver', 'Debian package podman', driver='podman', config='image = "none"'),
        blocked('volume', 'volume', group='volume "data" {\ntype = "host"\nsource = "data"\n}'),
        blocked('after', 'does not exist', top='after = ["absent:healthy"]'),
        Breakage('port', job('port', group='count = 2\nnetwork {\nport "db" { static = 5432 }\n}'), 'degraded', '5432')]


def of_changes(agent: Agent) -> list[Breakage]:
    def unpublish(name: str) -> Callable[[], None]:
        return lambda: os.remove(agent.data / 'alloc' / agent.allocations(name)[0]['ID'] / 't/local/page')

    def reads(name: str, data: str, source: str, then: Callable[[], Any], *details: str) -> Breakage:
        return Breakage(name, job(name, UNLESS_GOOD, top=QUICK, group=LOOP, task=template(data)), 'crash loop', 'after a change of ' + source, ('login refused', *details), then)
    db = 'network { port "db" {} }'
    script = 'type = "script"\ncommand = "/bin/sh"\nargs = ["-c", "echo replica lags; exit 2"]'
    return [
        Breakage('http', site('http', top=QUICK), 'down', 'status 404', ('"page"',), unpublish('http')),
        Breakage('consul-http', site('consul-http', top=QUICK, provider='consul'), 'down', '404', ('"page"',), unpublish('consul-http')),
        Breakage('tcp', job('tcp', top=DEADLINE, group=db, task=check('nomad', 'type = "tcp"')), 'down', 'refused'),
        Breakage('script', job('script', top=DEADLINE, group=db, task=check('consul', script)), 'down', '"probe"', ('replica lags',)),
        reads('password', '{{ with nomadVar "nomad/jobs/password" }}{{ .word }}{{ end }}', 'variable nomad/jobs/password',
              lambda: agent.ask('/v1/var/nomad/jobs/password', {'Items': {'word': 'hunter2'}}), 'by token '),
        reads('key', '{{ key "shop/mode" }}', 'Consul key shop/mode', lambda: host.http(host.CONSUL + '/kv/shop/mode', b'bad')),
        reads('service', '{{ range nomadService "upstream" }}good{{ end }}', 'service upstream', lambda: agent.ask('/v1/job/upstream', method='DELETE')),
        Breakage('nightly', job('nightly', 'echo disk full >&2; exit 2', top=BATCH + 'periodic { crons = ["0 3 1 1 *"] }', group=ONCE), 'last run failed', 'Exit Code: 2', ('disk full',), lambda: agent.ask('/v1/job/nightly/periodic/force', {})),
        Breakage('convert', job('convert', 'echo no codec >&2; exit 6', top=BATCH + 'parameterized {}', group=ONCE), 'last run failed', 'Exit Code: 6', ('no codec',), lambda: agent.ask('/v1/job/convert/dispatch', {})),
        Breakage('update', job('update', top=QUICK, task=artifact('one')), 'degraded', '404', ('older version still runs',), lambda: submit(agent, job('update', top=QUICK, task=artifact('two'))))]


def examine(results: Results, agent: Agent, hooks: Receiver, one: Breakage) -> None:
    def listed() -> tuple[str, str]:
        return next((row['Health'], row['Reason']) for row in agent.get('/v1/jobs/health') if row['JobID'] == one.name)
    try:
        await_state('it is seen', lambda: (row := listed())[0] == one.health and one.reason in row[1] and one.name in hooks.alerts(), 60)
    except TimeoutError:
        return results.check(False, f'{one.name} is listed as {listed()}, and the webhook has {hooks.alerts().get(one.name)}')
    answers = {'job status': (agent.command('job', 'status', one.name)[1], [one.health, one.reason]),
               'the webhook': (hooks.alerts()[one.name]['Text'], [one.reason]),
               'why': (agent.command('why', one.name)[1], [one.health, one.reason.removeprefix('after a change of '), *one.details])}
    for asked, (text, parts) in answers.items():
        results.check(all(part in text for part in parts) and 'hunter2' not in text, f'{asked} of {one.name} lacks one of {parts}: {text}')


def breakages(results: Results) -> None:
    host.start_consul()
    host.start_docker()
    host.shell(f'mkdir {host.WORK}/files {host.WORK}/etc; cp /etc/passwd /etc/group {host.WORK}/etc; echo one >{host.WORK}/files/one')
    host.start('files', '/bin/busybox', 'httpd', '-f', '-p', '7001', '-h', 'files')
    hooks = Receiver()
    with Agent(False, client=SMALL_ROOT, more='acl { enabled = true }\n' + hooks.block(), token=TOKEN) as agent:
        host.http(host.CONSUL + '/kv/shop/mode', b'good')
        agent.ask('/v1/var/nomad/jobs/password', {'Items': {'word': 'good'}})
        submit(agent, site('upstream'))
        await_state('the upstream is registered', lambda: agent.get('/v1/service/upstream'))
        changes, placements, tasks = of_changes(agent), of_placement(), of_tasks()
        staged = changes + placements + tasks
        for one in changes:
            submit(agent, one.job)
        # In waves, since only the first 20 alerts of a message have their text.
        for wave in (placements, tasks, changes):
            for one in wave:
                if wave is not changes:
                    submit(agent, one.job)
                if one.then:
                    await_state(f'{one.name} is healthy', lambda name=one.name: health(agent, name) == 'healthy')  # type: ignore[misc]
                    one.then()
            for one in wave:
                examine(results, agent, hooks, one)
        results.equal('alerts', sum(len(message['Alerts']) for message in hooks.messages()), len(staged))
        stored = b''.join(path.read_bytes() for path in (agent.data / 'server').rglob('*') if path.is_file())
        results.check(b'keeps failing' in stored and b'hunter2' not in stored, 'the servers store no verdict, or a value of a variable')

        agent.ask('/v1/acl/policy/reader', {'Name': 'reader', 'Rules': 'namespace "default" { capabilities = ["read-job", "list-jobs"] }'})
        agent.token = agent.ask('/v1/acl/token', {'Type': 'client', 'Policies': ['reader']})[1]['SecretID']
        said = agent.command('why', 'exits')[1]
        results.check('Exit Code: 7' in said and 'no database' not in said, f'why, without the right to read logs: {said}')
        results.equal('job logs without that right', agent.ask('/v1/job/exits/logs')[0], 403)
        agent.token = TOKEN

        submit(agent, job('exits', top=QUICK))
        host.until('the repair is announced', lambda: 'exits' in hooks.alerts('resolved'))
        watched = host.write('watched.nomad', job('watched', 'echo wrong flag >&2; exit 8', group=LOOP))
        monitor = host.start('monitor', agent.program, 'job', 'run', '-token', TOKEN, watched)
        host.until('job run shows the crash loop', lambda: '| wrong flag' in (host.WORK / 'monitor.log').read_text())
        monitor.kill()


SCENARIOS = [Scenario('breakages', ['consul', 'dockerd'], breakages)]
