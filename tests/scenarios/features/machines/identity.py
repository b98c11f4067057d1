# SPDX-License-Identifier: MPL-2.0
"""A machine has one identity: clones, copied certificates, names, and the node pool of a ticket."""
import json
from typing import Any

from features.machines.cluster import voters
from harness import fleet, host, programs
from harness.client import await_state
from harness.machines import Machine, plug_in_switch
from harness.scenario import Results, Scenario


def logged(name: str, text: str) -> int:
    return (host.WORK / f'{name}.log').read_text().count(text)


def cloned_client(results: Results) -> None:
    cluster = fleet.Fleet(1, 1, patient=True)
    api, original = cluster.api, cluster.clients[0]
    node = api.get('/v1/nodes')[0]['ID']
    starts = host.write('starts')
    original.stop()
    host.shell(f'cp -a {host.WORK}/c0 {host.WORK}/clone')
    original.start()
    fleet.submit(api, fleet.job('first', f'echo $NOMAD_ALLOC_DIR >>{starts}; exec sleep 1000'))
    host.until('the original runs the job', starts.read_text)

    clone = fleet.Member('clone', 6100, fleet.CLIENT.format(
        servers=json.dumps([f'{host.ADDRESS}:5001']), docker=host.DOCKER, first=30000, last=30999, no_docker=',docker'), '')
    host.until('the clone is refused', lambda: logged('clone', 'this machine is a duplicate'))
    host.until('the node has an event', lambda: 'Refused a duplicate' in api.command('node', 'status', node)[1])
    results.check(logged('s0', 'duplicate') > 0, 'the server does not log the duplicate')
    results.check('duplicate of node c0' in api.command('doctor')[1], 'doctor does not name the duplicate')

    # The original restarts with a new instance, as after a reboot: its state directory has another inode.
    original.stop()
    host.shell(f'cd {host.WORK}/c0; mv client old; mkdir -m 700 client; mv old/* client')
    before = logged('c0', 'node registered')
    original.start()
    host.until('the original is registered again', lambda: logged('c0', 'node registered') > before)
    fleet.submit(api, fleet.job('second', f'echo $NOMAD_ALLOC_DIR >>{starts}; exec sleep 1000'))
    host.until('the second job runs', lambda: fleet.running(api, 'second') and len(starts.read_text().split()) > 1)
    results.equal('where tasks have started', [path.split('/')[3] for path in starts.read_text().split()], ['c0', 'c0'])
    results.equal('the refusals of the original', logged('c0', 'duplicate'), 0)
    results.equal('the registrations of the clone', logged('clone', 'node registered'), 0)
    clone.stop()


def bound_certificate(results: Results) -> None:
    plug_in_switch()
    one, two, three = Machine('one', 1), Machine('two', 2), Machine('three', 3)
    one.set_up('nomad cluster init')
    results.check('server' in one.run('nomad cluster ticket -server -node-pool edge')[1].partition('Error')[2], 'a server ticket has a pool')
    two.set_up(one.ok('nomad cluster ticket -node-pool edge'))

    def nodes() -> dict[str, Any]:
        return {node['Name']: node for node in one.get('/v1/nodes') or []}

    def members() -> dict[str, str]:
        return {member['Name']: member['NodeID'] for member in one.get('/v1/cluster/members')}
    await_state('both nodes are there', lambda: len(nodes()) == 2)
    results.equal('the nodes of the members', members(), {name: node['ID'] for name, node in nodes().items()})
    results.equal('the pool', nodes()['two']['NodePool'], 'edge')
    node = nodes()['two']['ID']

    two.crash()
    two.write('/etc/nomad.d/z.hcl', 'name = "web"\nclient { node_pool = "core" }')
    agent = host.start('two', *two.words('exec nomad agent -config /etc/nomad.d'))
    host.until('another pool is refused', lambda: logged('two', 'is for the node pool'))
    agent.kill()
    agent.wait()
    two.write('/etc/nomad.d/z.hcl', 'name = "web"')
    host.start('two', *two.words('exec nomad agent -config /etc/nomad.d'))
    await_state('the member has the new name', lambda: members().get('web') == node)

    three.ok(f'cp -a {two.home}/etc/nomad.d /etc; sed -i s/{two.ip}/{three.ip}/ /etc/nomad.d/*.hcl')
    host.start('three', *three.words('exec nomad agent -config /etc/nomad.d'))
    host.until('the copied certificate is refused', lambda: logged('three', 'needs a ticket of its own'))
    results.equal('the number of nodes', len(one.get('/v1/nodes')), 2)
    host.until('the copy has asked for a certificate', lambda: logged('three', 'renewed the certificate'))
    results.equal('the addresses', [member['Address'] for member in one.get('/v1/cluster/members')], [f'{one.ip}:4646', f'{two.ip}:4646'])


def mixed_releases(results: Results) -> None:
    """Each release enrolls under a leader of the other. After the upgrade, all members are bound to their nodes."""
    plug_in_switch()
    one, two, three, four = (Machine(name, n) for n, name in enumerate(('one', 'two', 'three', 'four'), 1))
    host.shell(f'mkdir {host.WORK}/old; ln -s {programs.path("last-release")} {host.WORK}/old/nomad')
    old = f'PATH={host.WORK}/old:$PATH; '
    one.set_up(old + 'nomad cluster init')
    two.set_up(one.ok('nomad cluster ticket -server'))
    two.ok(f'nomad context set -token {one.token()}')
    await_state('both servers vote', lambda: voters(one) == ['one', 'two'])

    def enroll(follower: Machine, client: Machine, release: str) -> None:
        client.set_up(release + follower.ok('nomad cluster ticket -uses 1'))  # a ticket names its own server first
        host.until(f'{follower.name} logs the admission', lambda: logged(follower.name, f'name={client.name} role=client'))
        results.check(logged(follower.name, f'name={client.name} role=client') == 1, f'{follower.name} has not admitted {client.name}')
        follower.ok(f'nomad alert silence {client.name}')
        silence = follower.get('/v1/alerts')['Silences'][0]
        follower.ok(f'nomad alert silence -end {silence["ID"]}')

    def handed_over() -> bool:
        leader = one.get('/v1/status/leader') or ''
        if leader.startswith(one.ip):
            one.run('nomad operator raft transfer-leadership')  # it is given up after a second
        return leader.startswith(two.ip)
    enroll(two, three, old)
    host.until('the new release leads', handed_over)
    enroll(one, four, '')

    one.crash()
    one.set_up('nomad cluster init')
    nodes = host.until('all nodes are listed', lambda: {node['Name']: node['ID'] for node in two.get('/v1/nodes') or []})
    results.equal('the nodes', sorted(nodes), ['four', 'one', 'three', 'two'])
    await_state('all members are bound', lambda: {member['Name']: member['NodeID'] for member in two.get('/v1/cluster/members') or []} == nodes)


def names_like_ids(results: Results) -> None:
    """The name of each node is the beginning of both ids."""
    api = fleet.Fleet(1, 0).api
    for number, name in enumerate(('d', 'db')):
        fleet.Member(name, 6000 + 10 * number, fleet.CLIENT.format(
            servers=json.dumps([f'{host.ADDRESS}:5001']), docker=host.DOCKER, first=30000, last=30999, no_docker=',docker').replace(
                'client {', f'client {{\nnode_id = "db{number}00000-0000-4000-8000-000000000000"'), '')
    await_state('both nodes are ready', lambda: [node['Status'] for node in api.get('/v1/nodes')] == ['ready'] * 2)

    def ineligible() -> list[str]:
        return sorted(node['Name'] for node in api.get('/v1/nodes') if node['SchedulingEligibility'] == 'ineligible')
    results.equal('the exit code of a drain by name', api.command('node', 'drain', '-enable', 'db')[0], 0)
    results.equal('the ineligible nodes', ineligible(), ['db'])
    api.command('node', 'eligibility', '-disable', 'db0')
    results.equal('the ineligible nodes after a command with a short id', ineligible(), ['d', 'db'])


SCENARIOS = [Scenario('names-like-ids', [], names_like_ids), Scenario('cloned-client', [], cloned_client), Scenario('bound-certificate', [], bound_certificate),
             Scenario('enrollment-mixed', ['last-release'], mixed_releases)]
