# SPDX-License-Identifier: MPL-2.0
"""Servers and clients without any feature in use. `make test-kernel` also runs these with a program that has none."""
from harness import host
from harness.client import await_state
from harness.fleet import Fleet, Member, job, running, submit
from harness.scenario import Results, Scenario

LEAVE = 'leave_on_terminate = true\n'
SHORT_GC = 'eval_gc_threshold = "1s"\njob_gc_threshold = "1s"\nnode_gc_threshold = "2s"\njob_gc_interval = "1s"'


def column(api: Member, command: str, key: str, value: str) -> dict[str, str]:
    """Two columns of the table that the command prints; empty if it fails."""
    code, said = api.command(command)
    rows = [line.split() for line in said.splitlines()]
    return {row[rows[0].index(key)]: row[rows[0].index(value)] for row in rows[1:]} if code == 0 else {}


def nodes(api: Member) -> dict[str, str]:
    return column(api, 'node-status', 'Name', 'Status')


def members(api: Member) -> dict[str, str]:
    return column(api, 'server-members', 'Name', 'Status')


def voters(api: Member) -> int:
    return sum(one['Voter'] for one in (api.get('/v1/operator/raft/configuration') or {}).get('Servers', []))


def join_and_leave(results: Results) -> None:
    cluster = Fleet(3, 1, more=LEAVE, patient=True)
    api, server, client = cluster.api, cluster.servers[2], cluster.clients[0]
    await_state('three servers vote', lambda: voters(api) == 3)
    results.equal('the servers', members(api), {f's{i}.global': 'alive' for i in range(3)})
    results.equal('the nodes', nodes(api), {'c0': 'ready'})

    server.process.terminate()
    results.equal('the exit code of a server that leaves', server.process.wait(), 0)
    host.until('it has left, and has no vote', lambda: members(api).get('s2.global') == 'left' and voters(api) == 2)
    submit(api, job('meanwhile', 'true', top='type = "batch"'))
    api.wait('meanwhile', 'complete')
    server.start()
    host.until('it has joined again', lambda: members(api).get('s2.global') == 'alive' and voters(api) == 3)
    await_state('it has what it missed', lambda: server.get('/v1/job/meanwhile?stale'))

    client.stop()
    client.config.write_text(LEAVE + client.config.read_text())
    client.start()
    submit(api, job('later', 'true', top='type = "batch"'))
    api.wait('later', 'complete')
    client.process.terminate()
    results.equal('the exit code of a client that leaves', client.process.wait(), 0)
    # A silent node would be down only after a minute.
    host.until('the node is down', lambda: nodes(api) == {'c0': 'down'}, seconds=20)


def lost_node(results: Results) -> None:
    cluster = Fleet(1, 2)
    api = cluster.api
    submit(api, job('web'))
    first = api.wait('web', 'running')[0]
    lost, other = sorted(cluster.clients, key=lambda one: one.name != first['NodeName'])
    lost.stop()
    await_state('the job runs on the other node', lambda: [one['NodeName'] for one in running(api, 'web')] == [other.name])
    replacement = running(api, 'web')[0]
    results.equal('the nodes', nodes(api), {lost.name: 'down', other.name: 'ready'})
    results.equal('the first allocation', api.get(f'/v1/allocation/{first["ID"]}')['ClientStatus'], 'lost')
    lost.start()
    host.until('the node is back', lambda: nodes(api).get(lost.name) == 'ready')
    # The task has outlived its agent. The node may report it as running before it learns that it must stop it.
    await_state('the node has ended its task', lambda: api.get(f'/v1/allocation/{first["ID"]}')['TaskStates']['t']['State'] == 'dead')
    results.equal('the running allocations', [one['ID'] for one in running(api, 'web')], [replacement['ID']])


def garbage(results: Results) -> None:
    cluster = Fleet(1, 1, settings=SHORT_GC)
    api = cluster.api
    submit(api, job('stays'))
    submit(api, job('goes'))
    kept, gone = api.wait('stays', 'running')[0], api.wait('goes', 'running')[0]
    api.ask('/v1/job/goes', method='DELETE')
    host.until('the stopped job is collected', lambda: api.ask('/v1/job/goes')[0] == 404)
    results.equal('its allocation', api.ask(f'/v1/allocation/{gone["ID"]}')[0], 404)
    results.equal('the running job', [one['ID'] for one in running(api, 'stays')], [kept['ID']])
    api.ask('/v1/job/stays', method='DELETE')
    await_state('no job is left', lambda: api.get('/v1/jobs') == [])
    cluster.clients[0].stop()
    await_state('the node is collected', lambda: api.get('/v1/nodes') == [])


SCENARIOS = [Scenario('plain-join-leave', [], join_and_leave), Scenario('plain-lost-node', [], lost_node),
             Scenario('plain-garbage', [], garbage)]
