# SPDX-License-Identifier: MPL-2.0
"""A server that is restarted with a large state. A stalled disk keeps it loading for as long as a test needs."""
import concurrent.futures
import contextlib
import os
import pathlib
import signal
import sqlite3
import subprocess
import time
from collections.abc import Iterator
from typing import Any

from harness import host, programs
from harness.client import await_state
from harness.fleet import SERVER, Fleet, Member, job, running, submit
from harness.scenario import Results, Scenario

STILL_LOADING = 'this server is still loading its state'
LARGE = 64 << 20
UNITS = {'ms': 1e-3, 'µs': 1e-6, 'ns': 1e-9, 's': 1.0}
# The reads of the thread that loads the state wait while a file exists.
STALL = r'''
#include <dlfcn.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <unistd.h>
extern "C" ssize_t pread64(int file, void* to, size_t size, off64_t at) {
  char thread[16] = "";
  prctl(PR_GET_NAME, thread);
  while (strcmp(thread, "state") == 0 && access(getenv("STALL_WHILE"), F_OK) == 0) usleep(10000);
  return reinterpret_cast<decltype(&pread64)>(dlsym(RTLD_NEXT, "pread64"))(file, to, size, at);
}
'''


def database(server: Member) -> pathlib.Path:
    return host.WORK / server.name / 'server/state.db'


def log(server: Member) -> str:
    return (host.WORK / f'{server.name}.log').read_text()


def end(server: Member) -> int:
    server.process.terminate()
    return server.process.wait(60)


@contextlib.contextmanager
def loading(server: Member, change: str = '') -> Iterator[None]:
    """Starts a stopped server, whose load goes on after the block. SQLite ignores the zeros that make the file large."""
    library = host.WORK / 'stall.so'
    if not library.exists():
        subprocess.run(['g++', '-shared', '-fPIC', '-o', library, host.write('stall.cpp', STALL)], check=True)
    stall = host.write('stall')
    with contextlib.closing(sqlite3.connect(database(server), isolation_level=None)) as db:
        if change:
            assert db.execute(change).rowcount > 0
    os.truncate(database(server), LARGE)
    server.process = host.start(server.name, programs.OURS, 'agent', '-config', server.config,
                                env={**os.environ, 'LD_PRELOAD': str(library), 'STALL_WHILE': str(stall)})
    host.until(f'{server.name} says that it is loading', lambda: STILL_LOADING in str(server.ask('/v1/agent/health')[1]))
    yield
    stall.unlink()


def heard_since(client: Member, moment: float) -> bool:
    """Whether a heartbeat was answered after that moment."""
    longest = time.monotonic() - moment
    ago = (client.get('/v1/agent/self') or {}).get('stats', {}).get('client', {}).get('last_heartbeat', '')
    unit = next((unit for unit in UNITS if ago.endswith(unit)), None)
    return unit is not None and 'm' not in ago.removesuffix(unit) and 0 < float(ago.removesuffix(unit)) * UNITS[unit] < longest


def await_heartbeat(client: Member) -> None:
    moment = time.monotonic()
    await_state('a heartbeat is answered', lambda: heard_since(client, moment))


def register(server: Member, name: str) -> int:
    task = {'Name': 't', 'Driver': 'raw_exec', 'Config': {'command': '/bin/true'}}
    return server.ask('/v1/jobs', {'Job': {'ID': name, 'TaskGroups': [{'Name': 'g', 'Count': 0, 'Tasks': [task]}]}})[0]


def jobs(server: Member, query: str = '') -> list[Any]:
    return [one['ID'] for one in server.get(f'/v1/jobs{query}') or []]


def end_at_rest(server: Member, client: Member) -> None:
    """The heartbeats of a node that has registered after the last write to the database would wait."""
    client.process.send_signal(signal.SIGSTOP)
    register(server, 'last')
    end(server)
    client.process.send_signal(signal.SIGCONT)


def alone(results: Results) -> None:
    fleet = Fleet(1, 1)
    server, client = fleet.api, fleet.clients[0]
    submit(server, job('web'))
    before = await_state('the task runs', lambda: running(server, 'web'))[0]['ID']
    end_at_rest(server, client)
    results.check('loading the state' not in log(server), 'a small state is loaded in the background')

    with concurrent.futures.ThreadPoolExecutor() as pool, loading(server):
        refused = [pool.submit(server.ask, path) for path in ('/v1/jobs', '/v1/job/web?stale', '/v1/nodes?stale', '/v1/status/leader')]
        written = pool.submit(register, server, 'early')
        await_heartbeat(client)
        results.equal('the answers while loading', [one.result() for one in refused], [(500, f'No cluster leader: {STILL_LOADING}')] * 4)
        results.equal('the answer to a write', written.result(), 500)
        results.equal('the health', server.ask('/v1/agent/health')[0], 500)
        results.equal('the metrics', server.ask('/v1/metrics')[0], 200)
        results.check('the state is loaded' not in log(server), 'the log says that the state is loaded')
        stops = log(server).count('requesting shutdown')
        server.process.terminate()
        host.until('the server is stopping', lambda: log(server).count('requesting shutdown') > stops)
    results.equal('the exit code after a stop', server.process.wait(60), 0)

    with contextlib.closing(sqlite3.connect(database(server), isolation_level=None)) as db:
        with loading(server):
            db.execute('BEGIN IMMEDIATE')
        results.equal('the jobs while another program has the lock', host.until('the server answers', lambda: jobs(server)), ['last', 'web'])
    end_at_rest(server, client)

    with loading(server, 'UPDATE job SET modify_index = modify_index + 1'):
        await_heartbeat(client)
    results.equal('the jobs after the rebuild', host.until('the server answers', lambda: jobs(server)), ['last', 'web'])
    results.check('state database is rebuilt' in log(server), 'the damaged row is not noticed')
    results.equal('the health at last', server.ask('/v1/agent/health')[0], 200)
    results.equal('the allocations', [(one['ID'], one['ClientStatus']) for one in server.allocations('web')], [(before, 'running')])
    results.check('missed its heartbeat' not in log(server), 'the node was marked down')
    server.ask('/v1/job/web', method='DELETE')
    await_state('the task has ended', lambda: not running(server, 'web'))


def leads(server: Member) -> bool:
    return bool((server.get('/v1/agent/self') or {}).get('stats', {}).get('nomad', {}).get('leader') == 'true')


def healthy(leader: Member) -> dict[str, bool]:
    report = leader.ask('/v1/operator/autopilot/health')[1]
    return {one['Name'].split('.')[0]: one['Healthy'] for one in report['Servers']} if isinstance(report, dict) else {}


def one_of_three(results: Results) -> None:
    config = SERVER.format(count=3, address=host.ADDRESS).replace('server {', 'server {\nsnapshot_every = 20\ntrailing_logs = 1', 1)
    config += '\nautopilot { cleanup_dead_servers = false }'  # a stopped server stays a voter
    servers = [Member(f's{i}', 5000 + 10 * i, config, '') for i in range(3)]
    leader = host.until('one server leads', lambda: next(filter(leads, servers), None))
    slow, other = (one for one in servers if one is not leader)
    host.until('a job is registered', lambda: register(leader, 'first') == 200)
    await_state('the follower has it', lambda: jobs(slow) == ['first'])
    end(slow)
    names = (f'later-{number}' for number in range(10_000))
    host.until('the log has lost its beginning', lambda: register(leader, next(names)) and log(leader).count('snapshot complete') >= 3)

    with loading(slow):
        host.until('a snapshot arrives', lambda: 'installing a snapshot' in log(slow))
        wanted = {leader.name: True, other.name: True, slow.name: False}
        host.until('autopilot tells of the load', lambda: healthy(leader) == wanted)
        other.stop()
        host.until('a write is committed with the loading server', lambda: register(leader, 'appended') == 200)
        results.equal('a stale read', slow.ask('/v1/jobs?stale')[0], 500)
        # Only the loading server can be elected now, since the other lacks that write.
        leader.stop()
        other.start()
        host.until('the loaded server leads', lambda: register(other, 'voted') == 200)
        results.check('still loading its state: handing over' in log(slow), 'the loading server has not handed over')
    await_state('the server has caught up', lambda: jobs(slow, '?stale') == jobs(other) != [])
    results.check({'first', 'later-0', 'appended', 'voted'} <= set(jobs(slow, '?stale')), 'jobs are missing')
    host.until('autopilot is content with it', lambda: healthy(other).get(slow.name))


SCENARIOS = [
    Scenario('loading-alone', [], alone),
    Scenario('loading-one-of-three', [], one_of_three),
]
