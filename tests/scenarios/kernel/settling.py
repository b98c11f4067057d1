# SPDX-License-Identifier: MPL-2.0
"""`nomad job settle` and `nomad cluster settle`, after commands that return at once."""
import re
import signal

from harness import host
from harness.fleet import Fleet, job, running, submit
from harness.scenario import Results, Scenario

UPDATE = 'count = 2\nupdate { min_healthy_time = "1s" }\nmigrate { min_healthy_time = "1s" }'
TOKEN = '3f1c8a52-7d4e-4b0a-9c61-5e2f8d7a1b34'
PRESTART = f"""task "first" {{
  driver = "raw_exec"
  lifecycle {{ hook = "prestart" }}
  config {{
    command = "/bin/sh"
    args    = ["-c", "until [ -e {host.WORK}/go ]; do sleep 0.1; done"]
  }}
}}"""
OPERATOR = 'operator { policy = "read" }'


def settling(results: Results) -> None:
    fleet = Fleet(1, 2, token=TOKEN, patient=True)
    api = fleet.clients[0]  # it passes the query on to a server

    def states(name: str) -> list[tuple[int, str]]:
        return sorted((one['JobVersion'], one['ClientStatus']) for one in api.allocations(name))

    def settle(*words: str) -> str:
        code, said = api.command(*words)
        results.equal(f'the exit code of {words} ({said})', code, 0)
        return said

    submit(api, job('web', group=UPDATE))
    results.check('Health: healthy' in (said := settle('job', 'settle', 'web')), said)
    results.equal('the first version', states('web'), [(0, 'running')] * 2)
    submit(api, job('web', 'exec sleep 2000', group=UPDATE))
    api.settle('web')
    results.equal('the update', states('web'), [(0, 'complete')] * 2 + [(1, 'running')] * 2)

    drained = next(one['NodeID'] for one in api.allocations('web') if one['ClientStatus'] == 'running')
    settle('node', 'drain', '-enable', '-yes', '-detach', drained)
    settle('cluster', 'settle')
    results.equal('the running instances that have left the node',
                  [one['NodeID'] != drained for one in api.allocations('web') if one['ClientStatus'] == 'running'], [True] * 2)
    results.equal('their health', [one['DeploymentStatus']['Healthy'] for one in running(api, 'web')], [True] * 2)

    submit(api, job('once', f'until [ -e {host.WORK}/go ]; do sleep 0.1; done', top='type = "batch"'))
    api.wait('once', 'running')
    code, said = api.command('job', 'settle', '-timeout', '1s', 'once')
    results.check(code == 2 and '(once.g[0]) runs on c' in said, f'{code}: {said}')
    api.ask('/v1/acl/policy/operator', {'Name': 'operator', 'Rules': OPERATOR})
    secret = api.ask('/v1/acl/token', {'Type': 'client', 'Policies': ['operator']})[1]['SecretID']
    code, said = api.command('cluster', 'settle', '-timeout', '0', '-token', secret)
    results.check(code == 2 and 'may not read' in said and 'once' not in said, f'for a token that may read no job, {code}: {said}')
    host.write('go')
    results.check('Health: complete' in (said := settle('job', 'settle', 'once')), said)

    submit(api, job('huge', memory=10_000_000, top='type = "batch"'))
    api.watch('the job is blocked', '/v1/job/huge/evaluations', lambda found: [one for one in found if one['Status'] == 'blocked'])
    code, said = api.command('job', 'settle', '-timeout', '0', 'huge')
    results.check(code == 2 and 'memory exhausted' in said, f'{code}: {said}')

    submit(api, job('webs', 'exit 0', top='type = "batch"'))
    api.settle('webs')
    settle('job', 'stop', '-purge', '-detach', 'web')
    results.check('Job "web" has' in (said := settle('job', 'settle', 'web')), said)
    results.equal('what runs of the purged job', [one for one in api.get('/v1/allocations') if one['ClientStatus'] == 'running'], [])
    code, said = api.command('job', 'settle', 'unknown')
    results.check(code == 1 and '"unknown" in namespace "default"' in said, f'{code}: {said}')


def outcomes(results: Results) -> None:
    api = Fleet(1, 1, patient=True).api
    failing = 'update {\nmin_healthy_time = "1s"\nprogress_deadline = "0s"\nauto_revert = true\n}\nrestart {\nattempts = 0\nmode = "fail"\n}'
    submit(api, job('web', group=failing))
    results.check('Deployment' not in (said := api.command('job', 'settle', 'web')[1]), said)
    submit(api, job('web', 'exit 1', group=failing))
    code, said = api.command('job', 'settle', 'web')
    results.check(code == 0 and 'Deployment of version 1: Failed' in said and 'rolling back' in said, f'after a rollback, {code}: {said}')

    submit(api, job('later', group='update { max_parallel = 0 }\n' + PRESTART))
    api.wait('later', 'running')
    code, said = api.command('job', 'settle', '-timeout', '0', 'later')
    results.check(code == 2 and 'starts on' in said, f'during a prestart task, {code}: {said}')

    waiting = host.start('waiting', api.program, 'job', 'settle', '-address', api.url, '-timeout', '2m', 'later')
    host.until('the command has sent its second request', lambda: re.search(rf'pid={waiting.pid},.*\n.* data_segs_out:2 ', host.shell('ss -tnip')))
    api.stop()
    api.start()
    host.write('go')
    results.equal('the exit code after a restart of the server', waiting.wait(), 0)

    api.process.send_signal(signal.SIGSTOP)
    results.equal('the exit code if the server hangs', api.command('cluster', 'settle', '-timeout', '1s')[0], 1)


SCENARIOS = [Scenario('settling', [], settling), Scenario('settling-outcomes', [], outcomes)]
