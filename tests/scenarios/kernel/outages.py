# SPDX-License-Identifier: MPL-2.0
"""A client whose agent is dead or paused, or whose disk is full."""
import os
import pathlib
import signal
import socket

from harness import host
from harness.client import await_state
from harness.fleet import Fleet, job, running, submit
from harness.scenario import Results, Scenario
from kernel import containers

LEASE = 'disconnect { stop_on_client_after = "%ds" }'


def named(word: str) -> list[int]:
    """The processes of this scenario that have the word as an argument."""
    found = []
    for path in pathlib.Path('/proc').glob('[0-9]*/cmdline'):
        try:
            found += [int(path.parent.name)] if word.encode() in path.read_bytes().split(b'\0')[1:] else []
        except OSError:
            pass
    return found


def only_on(cluster: Fleet, name: str) -> None:
    for node in cluster.api.get('/v1/nodes'):
        cluster.api.ask(f'/v1/node/{node["ID"]}/eligibility', {'Eligibility': 'eligible' if node['Name'] == name else 'ineligible'})


def lease(results: Results) -> None:
    """Each instance of the task needs a lock, ignores its kill signal, and notes when it finds the lock taken."""
    cluster = Fleet(1, 2)
    api, (first, _) = cluster.api, cluster.clients
    lives = host.write('lives')
    only_on(cluster, 'c0')
    script = f'trap "" INT; exec 9>{host.WORK}/lock; flock -n 9 && echo alone >>{lives} || echo twice >>{lives}; exec sleep 7001'
    for name, text in [('billing', script), ('moved', script.replace('/lock', '/lock2').replace('7001', '7002'))]:
        submit(api, job(name, text, group=LEASE % 15, task='kill_timeout = "3s"'))
    host.until('the tasks run', lambda: running(api, 'billing') and running(api, 'moved') and named('7001'))
    before = named('7001')
    first.stop()
    first.start()
    host.until('the agent has heard of a server', lambda: (first.get('/v1/agent/self') or {}).get('stats', {}).get('client', {}).get('last_heartbeat', 'never') != 'never')
    results.equal('the process after a restart of the agent', named('7001'), before)
    only_on(cluster, 'c1')
    first.stop()
    api.ask(f'/v1/allocation/{running(api, "moved")[0]["ID"]}/stop', {})
    host.until('both are replaced', lambda: len(lives.read_text().split()) == 4)
    results.equal('how the instances ran', lives.read_text().split(), ['alone'] * 4)


def lease_and_leave(results: Results) -> None:
    cluster = Fleet(1, 1)
    client = cluster.clients[0]
    client.stop()
    client.config.write_text('leave_on_terminate = true\n' + client.config.read_text())
    client.start()
    submit(cluster.api, job('billing', group=LEASE % 60))
    cluster.api.wait('billing', 'running')
    client.process.terminate()
    client.process.wait()
    results.check('is not marked as down' in (host.WORK / 'c0.log').read_text(), 'the node has marked itself as down')


def paused(results: Results) -> None:
    cluster = Fleet(1, 2)
    api, (first, _) = cluster.api, cluster.clients
    lives = host.write('lives')
    only_on(cluster, 'c0')
    with socket.create_server(('127.0.0.1', 7001)) as files:
        files.settimeout(60)
        submit(api, job('slow', f'echo $NODE >>{lives}; exec sleep 1000',
                        task='env { NODE = "${node.unique.name}" }\nartifact { source = "http://127.0.0.1:7001/file" }'))

        def serve(connection: socket.socket) -> None:
            with connection:
                connection.recv(4096)
                connection.sendall(b'HTTP/1.1 200 OK\r\nContent-Length: 1\r\nConnection: close\r\n\r\nx')
        download = files.accept()[0]
        first.process.send_signal(signal.SIGSTOP)
        serve(download)
        only_on(cluster, 'c1')
        serve(files.accept()[0])
    host.until('the replacement runs', lives.read_text)
    first.process.send_signal(signal.SIGCONT)
    await_state('the first allocation has ended on its node', lambda: [
        state['State'] for state in (api.allocations('slow')[0]['TaskStates'] or {}).values()] == ['dead'])
    results.equal('where the task has run', lives.read_text().split(), ['c1'])
    results.check('Task started' not in str(api.allocations('slow')[0]['TaskStates']), 'the paused agent has started the task')


def leased_containers(results: Results, engine: str) -> None:
    containers.push_tools()
    if engine == 'docker':
        host.start_docker()
    api = containers.node(engine)

    def run(name: str, mark: str, seconds: int) -> None:
        submit(api, containers.container(name, f'exec sleep {mark}', group=LEASE % seconds, task='kill_timeout = "1s"'))
        host.until(f'{name} runs', lambda: running(api, name) and named(mark))
    run('short', '7001', 1)
    run('long', '7002', 3600)
    submit(api, containers.container('signals', 'trap "echo hup" HUP; trap "exit 0" TERM; echo up; while :; do sleep 1 & wait; done', group=LEASE % 3600))
    one = api.wait('signals', 'running')[0]
    host.until('the traps are set', lambda: 'up' in api.logs(one, 't'))
    api.command('alloc', 'signal', '-s', 'SIGHUP', one['ID'])
    host.until('a container with a lease gets signals', lambda: 'hup' in api.logs(one, 't'))
    containers.stop(api, 'signals')
    results.check('Exit Code: 0' in containers.events(api, 'signals'), containers.events(api, 'signals'))
    api.stop()
    host.until('the short lease ends its container', lambda: not named('7001'))
    results.check(bool(named('7002')), 'the container with the long lease has ended too')
    for pid in named('executor'):
        os.kill(pid, signal.SIGKILL)
    host.until('the container ends with its supervisor', lambda: not named('7002'))
    api.start()
    host.until('both run again', lambda: len(named('7001')) == len(named('7002')) == 1)
    for name in ('short', 'long'):
        containers.stop(api, name)


def full_disk(results: Results) -> None:
    """The task takes every block that becomes free."""
    host.shell(f'mkdir {host.WORK}/c0; mount -t tmpfs -o size=400m,mode=755 tmpfs {host.WORK}/c0')
    cluster = Fleet(1, 1, patient=True)
    api, client = cluster.api, cluster.clients[0]
    node = api.get('/v1/nodes')[0]['ID']

    def said_full() -> bool:
        return 'unique.storage.full' in api.get(f'/v1/node/{node}')['Attributes']
    small = 'logs {\nmax_files = 1\nmax_file_size = 1\n}'
    submit(api, job('steady', 'while :; do echo line; sleep 0.1; done', task=small, group='ephemeral_disk { size = 10 }'))
    submit(api, job('bystander', 'exec sleep 7002', task=small, group='ephemeral_disk { size = 10 }'))
    await_state('they run', lambda: running(api, 'steady') and running(api, 'bystander'))
    steady = running(api, 'steady')[0]['ID']
    submit(api, job('hog', f'sleep 7001 & while :; do cat /dev/zero >>local/big; touch {host.WORK}/full; sleep 0.02; done', task=small,
                    group='ephemeral_disk { size = 10 }'))
    host.until('the disk is full', (host.WORK / 'full').exists)
    containers.stop(api, 'bystander')
    await_state('the node says so', said_full)
    results.equal('the exit code of the agent', client.process.poll(), None)
    client.stop()
    os.truncate(host.WORK / 'c0/client/reserve', 1 << 20)  # as if saves had used it up
    client.start()
    containers.stop(api, 'hog')
    results.equal('the processes of the stopped jobs', named('7001') + named('7002'), [])
    host.until('the files are collected', lambda: not list(host.WORK.glob('c0/alloc/*/t/local/big')))
    host.until('the reserve is taken back', lambda: not said_full() and (host.WORK / 'c0/client/reserve').stat().st_size == 4 << 20)
    results.equal('the task that wrote logs', [(one['ID'], one['TaskStates']['t']['Restarts']) for one in running(api, 'steady')], [(steady, 0)])
    submit(api, job('next'))
    api.wait('next', 'running')


SCENARIOS = [Scenario('lease', [], lease), Scenario('lease-and-leave', [], lease_and_leave),
             Scenario('paused-agent', [], paused), Scenario('full-disk', [], full_disk),
             Scenario('lease-without-engine', containers.NEEDS, lambda results: leased_containers(results, 'builtin')),
             Scenario('lease-with-docker', [*containers.NEEDS, 'dockerd'], lambda results: leased_containers(results, 'docker'))]
