# SPDX-License-Identifier: MPL-2.0
"""`nomad job settle` and `nomad cluster settle`, after commands that return at once."""
from harness import host
from harness.fleet import Fleet, job, submit
from harness.scenario import Results, Scenario

UPDATE = 'count = 2\nupdate { min_healthy_time = "1s" }\nmigrate { min_healthy_time = "1s" }'
TOKEN = '3f1c8a52-7d4e-4b0a-9c61-5e2f8d7a1b34'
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
    results.check('Health: healthy' in (said := settle('job', 'settle', 'we')), said)
    results.equal('the first version', states('web'), [(0, 'running')] * 2)
    submit(api, job('web', 'exec sleep 2000', group=UPDATE))
    api.settle('web')
    results.equal('the update', states('web'), [(0, 'complete')] * 2 + [(1, 'running')] * 2)

    drained = next(one['NodeID'] for one in api.allocations('web') if one['ClientStatus'] == 'running')
    settle('node', 'drain', '-enable', '-yes', '-detach', drained)
    settle('cluster', 'settle')
    results.equal('the running instances that have left the node',
                  [one['NodeID'] != drained for one in api.allocations('web') if one['ClientStatus'] == 'running'], [True] * 2)

    submit(api, job('once', f'until [ -e {host.WORK}/go ]; do sleep 0.1; done', top='type = "batch"'))
    api.wait('once', 'running')
    code, said = api.command('job', 'settle', '-timeout', '1s', 'once')
    results.check(code == 2 and '(once.g[0]) runs on c' in said, f'{code}: {said}')
    api.ask('/v1/acl/policy/operator', {'Name': 'operator', 'Rules': OPERATOR})
    secret = api.ask('/v1/acl/token', {'Type': 'client', 'Policies': ['operator']})[1]['SecretID']
    code, said = api.command('cluster', 'settle', '-timeout', '0', '-token', secret)
    results.check(code == 2 and 'and more' in said and 'once' not in said, f'for a token that may read no job, {code}: {said}')
    host.write('go')
    results.check('Health: complete' in (said := settle('job', 'settle', 'once')), said)

    submit(api, job('huge', memory=10_000_000, top='type = "batch"'))
    api.watch('the job is blocked', '/v1/job/huge/evaluations', lambda found: [one for one in found if one['Status'] == 'blocked'])
    code, said = api.command('job', 'settle', '-timeout', '0', 'huge')
    results.check(code == 2 and 'memory exhausted' in said, f'{code}: {said}')

    settle('job', 'stop', '-purge', '-detach', 'web')
    settle('job', 'settle', 'web')
    results.equal('what runs of the purged job', [one for one in api.get('/v1/allocations') if one['ClientStatus'] == 'running'], [])
    code, said = api.command('job', 'settle', 'unknown')
    results.check(code == 1 and 'job not found' in said, f'{code}: {said}')


SCENARIOS = [Scenario('settling', [], settling)]
