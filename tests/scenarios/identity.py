# SPDX-License-Identifier: MPL-2.0
"""A machine has one identity: clones, copied certificates, names, and the node pool of a ticket."""
import json
from typing import Any

import fleet
import host
from machines import Machine, plug_in_switch
from scenario import Results, Scenario


def logged(name: str, text: str) -> int:
    return (host.WORK / f'{name}.log').read_text().count(text)


def cloned_client(results: Results) -> None:
    cluster = fleet.Fleet(1, 1)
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
    host.until('both nodes are there', lambda: len(nodes()) == 2)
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
    host.until('the member has the new name', lambda: members().get('web') == node)

    three.ok(f'cp -a {two.home}/etc/nomad.d /etc; sed -i s/{two.ip}/{three.ip}/ /etc/nomad.d/*.hcl')
    host.start('three', *three.words('exec nomad agent -config /etc/nomad.d'))
    host.until('the copied certificate is refused', lambda: logged('three', 'needs a ticket of its own'))
    results.equal('the number of nodes', len(one.get('/v1/nodes')), 2)


SCENARIOS = [Scenario('cloned-client', [], cloned_client), Scenario('bound-certificate', [], bound_certificate)]
