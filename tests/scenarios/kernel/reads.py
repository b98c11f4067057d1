# SPDX-License-Identifier: MPL-2.0
"""Reads: lists while the database is behind, tokens that change, and reads of a follower."""
import concurrent.futures
import contextlib
import http.client
import sqlite3
from collections.abc import Iterator
from typing import Any

from harness import host
from harness.agent import Agent
from harness.client import await_state
from harness.fleet import Fleet, Member, job, running, submit
from harness.scenario import Results, Scenario

TOKEN = '3f1b7a52-90cd-4e16-8b3a-5c2d7e4f6a10'
READ_JOBS = 'namespace "default" { policy = "read" }'


def raw(member: Member, path: str) -> tuple[int, str | None, str | None, bytes]:
    """Status, index, next token and body."""
    with contextlib.closing(http.client.HTTPConnection(member.url.removeprefix('http://'), timeout=60)) as connection:
        connection.request('GET', path, headers={'X-Nomad-Token': member.token})
        answer = connection.getresponse()
        return answer.status, answer.getheader('X-Nomad-Index'), answer.getheader('X-Nomad-NextToken'), answer.read()


def status(agent: Agent, path: str, token: str) -> int:
    return host.http(agent.url + path, None, None, {'X-Nomad-Token': token})[0]


def empty_job(name: str, build: str) -> dict[str, Any]:
    task = {'Name': 't', 'Driver': 'raw_exec', 'Config': {'command': '/bin/true'}}
    return {'Job': {'ID': name, 'Meta': {'build': build}, 'TaskGroups': [{'Name': 'g', 'Count': 0, 'Tasks': [task]}]}}


@contextlib.contextmanager
def locked(member: Member) -> Iterator[sqlite3.Connection]:
    with contextlib.closing(sqlite3.connect(host.WORK / member.name / 'server/state.db', timeout=30, isolation_level=None)) as db:
        db.execute('BEGIN IMMEDIATE')
        yield db
        db.execute('ROLLBACK')


def lists(results: Results) -> None:
    fleet = Fleet(1, 1)
    api = fleet.api
    with locked(api) as db:
        submit(api, job('web', top='update { min_healthy_time = "0s" }', group='count = 3'))
        await_state('the job is deployed', lambda: (api.get('/v1/job/web/deployment') or {}).get('Status') == 'successful')
        await_state('no evaluation is left', lambda: {one['Status'] for one in api.get('/v1/evaluations')} == {'complete'})
        results.equal('the jobs in the locked database', db.execute('SELECT count(*) FROM job').fetchone(), (0,))
        first = running(api, 'web')[0]
        deployment = api.get('/v1/deployments')[0]['ID']
        paths = ['/v1/jobs', '/v1/jobs?meta=true&namespace=*', '/v1/nodes', '/v1/evaluations', '/v1/deployments', '/v1/allocations',
                 '/v1/allocations?per_page=2&resources=true', '/v1/job/web/allocations', '/v1/job/web/allocations?reverse=true&per_page=1',
                 '/v1/job/web/evaluations', '/v1/job/web/deployments', f'/v1/evaluation/{first["EvalID"]}/allocations',
                 f'/v1/deployment/{deployment}', f'/v1/deployment/allocations/{deployment}', '/v1/job/web/allocations?filter=JobVersion%3D%3D0']
        early = {path: raw(api, path) for path in paths}
        with concurrent.futures.ThreadPoolExecutor() as pool:
            waiting = pool.submit(api.get, f'/v1/jobs?namespace=*&wait=1m&index={early["/v1/jobs"][1]}')
            api.ask('/v1/namespace/other', {'Name': 'other'})
            api.ask('/v1/jobs?namespace=other', empty_job('later', '1'))
            results.equal('the jobs of a blocking query', [one['ID'] for one in waiting.result()], ['web', 'later'])
        await_state('its evaluation is over', lambda: {one['Status'] for one in api.get('/v1/evaluations?namespace=*')} == {'complete'})
        early = {path: raw(api, path) for path in paths}
    host.until('the database has caught up', lambda: api.get('/v1/job/later/versions?namespace=other'))
    compared = 0
    for path, before in early.items():
        results.check(before[0] == 200 and len(before[3]) > 2, f'{path} while the database is locked: {before}')
        # A node may have reported something since.
        if (after := raw(api, path))[1] == before[1]:
            compared += 1
            results.equal(f'{path} from the database', after, before)
    results.check(compared >= 5, f'only {compared} lists have kept their index')
    api.ask('/v1/job/web', method='DELETE')
    await_state('the tasks have ended', lambda: not running(api, 'web'))


def followers(results: Results) -> None:
    fleet = Fleet(3, 0, token=TOKEN)
    leader = await_state('one server leads', fleet.leader)
    follower = next(one for one in fleet.servers if one is not leader)
    await_state('the follower answers', lambda: follower.get('/v1/jobs') == [])

    def read_own_writes(name: str) -> list[str]:
        faults = []
        for build in map(str, range(10)):
            written = leader.ask('/v1/jobs', empty_job(name, build))
            seen = follower.get(f'/v1/job/{name}'), follower.get(f'/v1/jobs?prefix={name}&meta=true')[0]
            if [one['Meta'] for one in seen] != [{'build': build}] * 2:
                faults.append(f'{written} is followed by {seen}')
        return faults
    with concurrent.futures.ThreadPoolExecutor(6) as pool:
        results.equal('the stale reads', [one for faults in pool.map(read_own_writes, 'abcdef') for one in faults], [])

    for server in leader, follower:
        def policy(rules: str, server: Member = server) -> None:
            server.ask('/v1/acl/policy/p', {'Name': 'p', 'Rules': rules})
            server.get('/v1/jobs')  # now this server has applied it
        policy(READ_JOBS)
        token = server.ask('/v1/acl/token', {'Type': 'client', 'Policies': ['p']})[1]
        secret = token['SecretID']
        for _ in range(2):
            results.equal('a read with the right', status(server, '/v1/job/a', secret), 200)
        results.equal('a read of a missing job', status(server, '/v1/job/missing', secret), 404)
        results.equal('a read in another namespace', status(server, '/v1/job/a?namespace=other', secret), 403)
        results.equal('a read without a token', status(server, '/v1/job/a', ''), 403)
        policy('node { policy = "read" }')
        results.equal('a read after the policy has changed', status(server, '/v1/job/a', secret), 403)
        policy(READ_JOBS)
        results.equal('a read after the policy is back', status(server, '/v1/job/a', secret), 200)
        server.ask(f'/v1/acl/token/{token["AccessorID"]}', method='DELETE')
        server.get('/v1/jobs')
        results.equal('a read with a deleted token', status(server, '/v1/job/a', secret), 403)


SCENARIOS = [Scenario('lists-from-memory', [], lists), Scenario('follower-reads', [], followers)]
