# SPDX-License-Identifier: MPL-2.0
"""What a server leaves of its allocations in the database. After a start that is so for all of them."""
import sqlite3
from typing import Any

from harness import fleet, host
from harness.agent import Agent
from harness.client import await_state
from harness.scenario import Results, Scenario

PORT = 'network {\nport "http" {}\n}\n'
ONCE = 'restart {\nattempts = 0\nmode = "fail"\n}\nreschedule {\ndelay = "1h"\ndelay_function = "constant"\nunlimited = true\n}\n'
DONE = fleet.job('done', 'true', top='type = "batch"', group='count = 3\n' + PORT)
FAILS = fleet.job('fails', 'exit 3', group=ONCE + PORT)
RUNS = fleet.job('runs', group=PORT)


def whole(agent: Agent, job: str) -> list[Any]:
    return [agent.get(f'/v1/allocation/{one["ID"]}') for one in sorted(agent.allocations(job), key=lambda one: one['ID'])]


def listed(agent: Agent, job: str) -> list[Any]:
    return [one for one in agent.get('/v1/allocations?resources=true') if one['JobID'] == job]


def settled(agent: Agent, job: str, count: int, status: str) -> bool:
    return [one['ClientStatus'] for one in agent.allocations(job)] == [status] * count


def lasting(allocs: list[Any]) -> list[Any]:
    """Without what changes when the restarted client reports again."""
    return [{key: value for key, value in one.items() if key not in ('ModifyIndex', 'ModifyTime')} for one in allocs]


def allocs_on_disk(results: Results) -> None:
    with Agent(False) as agent:
        for text in (DONE, FAILS, RUNS):
            fleet.submit(agent, text)
        await_state('the jobs have settled', lambda: settled(agent, 'done', 3, 'complete') and settled(agent, 'runs', 1, 'running')
                   and settled(agent, 'fails', 1, 'failed') and agent.allocations('fails')[0]['FollowupEvalID'])
        before = {job: (whole(agent, job), listed(agent, job)) for job in ('done', 'fails', 'runs')}
        results.check(all(one['Metrics']['ScoreMetaData'] and one['TaskStates']['t']['Events'] for one in before['done'][0]),
                      'the ended allocations have no scores or no events')
        host.until('the database has the allocations', lambda: agent.command(
            'operator', 'sql', "SELECT 'n=' || count(*) FROM alloc WHERE client_status != 'pending'")[1].count('n=5'))
        agent.stop()
        agent.start()

        # The plan runs in a fork of the server, and needs the time at which the task failed.
        code, said = agent.command('job', 'plan', host.write('fails.nomad', FAILS))
        results.check(code in (0, 1) and 'Job Modify Index' in said, f'the plan of a job with a failed allocation: {said}')
        for job in ('done', 'fails'):
            results.equal(f'{job} after a restart', lasting(whole(agent, job)), lasting(before[job][0]))
            results.equal(f'the list of {job} after a restart', lasting(listed(agent, job)), lasting(before[job][1]))
        for text, count in (('ONE.g', 3), ('ne.g[1', 1), ('2]', 1), ('g[2]', 1), ('done.h', 0)):
            found = agent.ask('/v1/search/fuzzy', {'Text': text, 'Context': 'allocs'})[1]['Matches']
            results.equal(f'the allocations with {text} in their names', len(found.get('allocs') or []), count)
        agent.ask('/v1/job/runs', method='DELETE')
        await_state('the service has ended', lambda: settled(agent, 'runs', 1, 'complete'))
        was, now = before['runs'][0][0], whole(agent, 'runs')[0]
        for member in ('Metrics', 'AllocatedResources'):
            results.equal(f'{member} of a stopped allocation', now[member], was[member])
        events = was['TaskStates']['t']['Events']
        results.equal('its first events', now['TaskStates']['t']['Events'][:len(events)], events)


def lost_row(results: Results) -> None:
    with Agent(False) as agent:
        fleet.submit(agent, RUNS)
        await_state('the job runs', lambda: settled(agent, 'runs', 1, 'running'))
        before = whole(agent, 'runs')
        host.until('the database has the allocation', lambda: agent.command(
            'operator', 'sql', "SELECT 'n=' || count(*) FROM alloc WHERE client_status = 'running'")[1].count('n=1'))
        agent.stop()
        agent.start()
        path = agent.data / 'server/state.db'
        database = sqlite3.connect(path, timeout=60, isolation_level=None)
        database.execute('DELETE FROM alloc_doc')
        database.close()
        results.check(agent.command('alloc', 'status', before[0]['ID'])[0] != 0, 'an allocation is shown without its document')
        agent.process.wait(60)
        results.check(path.with_suffix('.db.damaged').exists(), 'the damaged database is not set aside')
        agent.start()
        await_state('the state is rebuilt', lambda: settled(agent, 'runs', 1, 'running'))
        results.equal('the scores after the rebuild', whole(agent, 'runs')[0]['Metrics'], before[0]['Metrics'])


def lost_ended_row(results: Results) -> None:
    """The client is stopped first, because its report would bring the allocations back into memory."""
    cluster = fleet.Fleet(1, 1)
    server = cluster.api
    fleet.submit(server, DONE)
    await_state('the job is done', lambda: settled(server, 'done', 3, 'complete'))
    cluster.clients[0].stop()
    before = whole(server, 'done')
    host.until('the database has the allocations', lambda: server.command(
        'operator', 'sql', "SELECT 'n=' || count(*) FROM alloc WHERE client_status = 'complete'")[1].count('n=3'))
    server.stop()
    server.start()
    host.until('the server has started', lambda: settled(server, 'done', 3, 'complete'))
    path = host.WORK / server.name / 'server/state.db'
    database = sqlite3.connect(path, timeout=60, isolation_level=None)
    database.execute('DELETE FROM alloc_doc')
    database.close()
    results.check(server.command('alloc', 'status', before[0]['ID'])[0] != 0, 'an allocation is shown without its document')
    server.process.wait(60)
    results.check(path.with_suffix('.db.damaged').exists(), 'the damaged database is not set aside')
    server.start()
    host.until('the state is rebuilt', lambda: settled(server, 'done', 3, 'complete'))
    results.equal('the allocations after the rebuild', whole(server, 'done'), before)


SCENARIOS = [Scenario('allocs-on-disk', [], allocs_on_disk), Scenario('allocs-on-disk-damaged', [], lost_row, aborts_in='Rows::give_up'),
             Scenario('allocs-on-disk-damaged-ended', [], lost_ended_row, aborts_in='Rows::give_up')]
