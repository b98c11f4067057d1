# SPDX-License-Identifier: MPL-2.0
"""The one list of problems: the route, `why`, `doctor`, SQL, metrics and the webhook show the same."""
import itertools
import json
import signal
import time

from harness import host, rebooting
from harness.agent import Agent
from harness.client import await_state
from harness.fleet import Fleet, Receiver, health, job, running, site, submit
from harness.machines import join_command, plug_in_switch
from harness.scenario import Results, Scenario
from kernel.loading import log

TOKEN = '7d3c1f0e-5b8a-4c55-9a41-0f6d2e9b7c13'
BATCH = 'type = "batch"\n'
ONCE = 'restart { attempts = 0 }\nreschedule {\nattempts = 0\nunlimited = false\n}\n'
SHORT = 'update {\nmin_healthy_time = "0s"\nhealthy_deadline = "4s"\nprogress_deadline = "5s"\n}'
CANARY = 'update {\nmin_healthy_time = "0s"\nhealthy_deadline = "15s"\nprogress_deadline = "16s"\ncanary = 1\n}'
QUICK = 'update { min_healthy_time = "0s" }'
PRESTART = 'task "await" {\ndriver = "raw_exec"\nlifecycle { hook = "prestart" }\nconfig {\ncommand = "/bin/sleep"\nargs = ["1000"]\n}\n}'


def causes(agent: Agent) -> dict[str, str]:
    return {one['Name']: one['Cause'] for one in agent.get('/v1/problems') or []}


def await_causes(results: Results, agent: Agent, wanted: dict[str, str], seconds: int = 60) -> None:
    try:
        await_state('the list is complete', lambda: causes(agent) == wanted, seconds)
    except TimeoutError:
        results.equal('the list', causes(agent), wanted)


def waiting(results: Results) -> None:
    hooks = Receiver()
    with Agent(False, more='acl { enabled = true }\ntelemetry { prometheus_metrics = true }\n' + hooks.block(), token=TOKEN) as agent:
        results.equal('why of a cluster that is well', agent.command('why'), (0, 'No problems.\n'))
        submit(agent, site('slow', 'sleep 8; echo ok >local/page', top=QUICK))
        submit(agent, job('prestart', top=SHORT, group=PRESTART))
        submit(agent, job('never', top=BATCH + 'periodic { crons = ["0 3 30 2 *"] }'))
        submit(agent, job('hangs', top=BATCH + 'periodic {\ncrons = ["*/2 * * * * * *"]\nprohibit_overlap = true\n}'))
        submit(agent, job('convert', 'test $NOMAD_META_file = good', top=BATCH + 'parameterized { meta_required = ["file"] }', group=ONCE))
        submit(agent, job('nowhere', top='type = "system"\nconstraint {\nattribute = "${meta.rack}"\nvalue = "r9"\n}'))
        for name in ('bad', 'good'):
            agent.ask('/v1/job/convert/dispatch', {'Meta': {'file': name}})
        for name in ('canary', 'zero', 'parked'):
            submit(agent, job(name, top=CANARY))
        await_state('they run', lambda: {health(agent, name) for name in ('canary', 'zero', 'parked')} == {'healthy'})
        submit(agent, job('canary', 'exec sleep 2000', top=CANARY))
        submit(agent, job('zero', group='count = 0'))
        agent.command('job', 'scale', '-detach', 'parked', '0')
        wanted = {'prestart': 'prestart_stuck', 'never': 'never_scheduled', 'hangs': 'run_stuck', 'convert': 'run_failed',
                  'nowhere': 'unplaced', 'canary': 'canary_waiting', 'zero': 'scaled_to_zero'}
        await_causes(results, agent, wanted)
        await_state('the slow one is up', lambda: health(agent, 'slow') == 'healthy')
        host.until('all are announced', lambda: set(hooks.alerts()) >= set(wanted))
        results.equal('the alerts', set(hooks.alerts()), set(wanted))

        listed = agent.get('/v1/problems')
        rows = agent.command('operator', 'sql', "SELECT name || '=' || cause || '=' || severity || '=' || detail FROM problems")[1]
        shown = {'why': agent.command('why')[1], 'doctor': agent.command('doctor')[1]}
        for one in listed:
            results.check('='.join(one[key] for key in ('Name', 'Cause', 'Severity', 'Detail')) in rows, f'SQL lacks {one}: {rows}')
            results.check(one['Detail'] in agent.command('why', one['Name'])[1], f'why {one["Name"]} lacks {one["Detail"]}')
            for asked, text in shown.items():
                results.check(all(one[key] in text for key in ('Summary', 'Detail', 'Remedy')), f'{asked} lacks {one}: {text}')
        await_state('the metrics have them', lambda: all(f'cause="{cause}"' in agent.get('/v1/metrics?format=prometheus') for cause in wanted.values()))

        agent.ask('/v1/acl/policy/nodes', {'Name': 'nodes', 'Rules': 'node { policy = "read" }\noperator { policy = "read" }'})
        agent.token = agent.ask('/v1/acl/token', {'Type': 'client', 'Policies': ['nodes']})[1]['SecretID']
        results.equal('the list of a token that reads no jobs', agent.get('/v1/problems'), [])
        agent.token = TOKEN

        agent.command('job', 'promote', '-detach', 'canary')
        for name in set(wanted) - {'canary'}:
            agent.ask(f'/v1/job/{name}', method='DELETE')
        await_causes(results, agent, {})


def hidden(results: Results) -> None:
    hooks = Receiver()
    reads = 'template {\ndestination = "local/a"\ndata = "{{ with nomadVar \\"nomad/jobs/reader\\" }}{{ .a }}{{ end }}"\n}'
    backups = 'snapshot_schedule { every = "1h" }\n'
    with Agent(False, more=backups + hooks.block()) as agent:
        agent.ask('/v1/var/nomad/jobs/reader', {'Items': {'a': 'b'}})
        submit(agent, job('ledger', top=QUICK))
        submit(agent, job('reader', top=QUICK + '\nafter = ["ledger:healthy"]', task=reads))
        submit(agent, job('frozen', 'kill -STOP $$; sleep 1000', top=QUICK))
        submit(agent, job('endless', top=BATCH))
        await_state('the reader runs', lambda: health(agent, 'reader') == 'healthy')
        agent.ask('/v1/job/ledger', method='DELETE')
        agent.ask('/v1/var/nomad/jobs/reader', method='DELETE')
        agent.ask('/v1/cluster/backup', {})
        wanted = {'reader': 'template_stale', 'frozen': 'process_stopped', 'backup': 'backup_on_one_disk'}
        await_causes(results, agent, wanted)
        host.until('all are announced', lambda: set(hooks.alerts()) == set(wanted))
        said = agent.command('why', 'reader')[1]
        results.check(all(part in said for part in ('nomad/jobs/reader', 'job ledger', 'was stopped (stopped', ', by ')), f'why: {said}')

        node = agent.get('/v1/nodes')[0]
        agent.command('node', 'drain', '-enable', '-no-deadline', '-detach', '-yes', node['ID'])
        await_state('the drain is stuck', lambda: causes(agent).get(node['Name']) == 'drain_stuck', 120)
        results.check('has no deadline' in agent.command('why', node['Name'])[1], 'why of the node')


def machines(results: Results) -> None:
    fleet = Fleet(3, 1, 'autopilot { server_stabilization_time = "2s" }')

    def voters() -> int:
        return sum(one['Voter'] for one in (fleet.api.get('/v1/operator/raft/configuration') or {}).get('Servers', []))
    await_state('three vote', lambda: voters() == 3)
    submit(fleet.api, job('web', top=QUICK))
    node = await_state('it runs', lambda: running(fleet.api, 'web'))[0]['NodeID']
    host.until('why calls a server healthy', lambda: 'Server s1.global: healthy' in fleet.api.command('why', 's1')[1])
    results.equal('the list of a cluster that is well', causes(fleet.api), {})

    victim = fleet.servers[2]
    for ending in (victim.start, lambda: fleet.api.command('server', 'force-leave', 's2.global'), lambda: fleet.api.command('cluster', 'remove', 's2')):
        if victim.process.poll() is not None:
            victim.start()
        host.until('three vote', lambda: voters() == 3)
        victim.stop()
        host.until('autopilot has dropped it', lambda: voters() == 2)
        await_causes(results, fleet.api, {'s2.global': 'server_down'})
        said = fleet.api.command('why', 's2')[1]
        results.check('No failure tolerance' in said and 'nomad cluster remove s2' in said, f'why of a dead server: {said}')
        results.equal('doctor', json.loads(fleet.api.command('doctor', '-json')[1])['Verdict'], 'failure')
        ending()
        await_causes(results, fleet.api, {}, 20)

    fleet.api.command('node', 'drain', '-enable', '-detach', '-yes', node)
    await_state('the job has nowhere to go', lambda: causes(fleet.api).get('web') == 'unplaced')
    fleet.servers[1].stop()
    host.until('why answers without a leader', lambda: 'the servers have no leader\n' in (said := fleet.api.command('why')[1]) and 'job web' in said)


def rebooted_alone(results: Results) -> None:
    plug_in_switch()
    a, b, c = everyone = [rebooting.Computer(name, number, False) for number, name in enumerate('abc', 1)]
    join = join_command(a.set_up('nomad cluster init'), 'server')
    for other in (b, c):
        other.set_up(join)
    await_state('three vote', lambda: sum(one['Voter'] for one in (a.get('/v1/operator/raft/configuration') or {}).get('Servers', [])) == 3)
    a.write('job.hcl', job('web', top='type = "system"', driver='exec', memory=128))
    a.ok('nomad job run -detach job.hcl')
    await_state('it runs everywhere', lambda: [one['ClientStatus'] for one in a.get('/v1/job/web/allocations') or []] == ['running'] * 3)
    for machine in everyone:
        machine.power_off()
    a.boot()
    said = host.until('why answers', lambda: 'no leader' in (text := a.run('nomad why')[1]) and 'of this machine' in text and text)
    results.check('1 allocation of this machine does not run' in said and 'run on' not in said, f'why: {said}')
    b.boot()
    host.until('the remedy has helped', lambda: a.run('pgrep -f "^sleep 1000"')[0] == 0 and 'no leader' not in a.run('nomad why')[1])


def last_lines(results: Results) -> None:
    hooks = Receiver()
    fleet = Fleet(1, 1, hooks.block(), token=TOKEN, patient=True)
    api, again = fleet.api, 'restart {\nattempts = 1000\ninterval = "1h"\ndelay = "1s"\nmode = "delay"\n}\n'
    submit(api, job('worker', 'sleep 3', top=QUICK, group=again))
    submit(api, job('shop', top=QUICK))
    await_state('the first version runs', lambda: health(api, 'shop') == 'healthy')
    submit(api, job('shop', r"printf 'wrong pass%s\033[2J\n' word >&2; exit 1", top=QUICK, group=again))
    await_state('the worker has started afresh', lambda: api.allocations('worker')[0]['TaskStates']['t']['Restarts'] >= 3)
    await_causes(results, api, {'shop': 'crash_loop'})
    said = api.command('why')[1]
    results.check('| wrong password' in said and 'release of version 1' in said and '\x1b' not in said, f'why: {said!r}')
    host.until('the problem is announced', hooks.alerts)
    results.equal('the alerts', set(hooks.alerts()), {'shop'})
    results.check('wrong password' not in str(hooks.taken) + str(api.get('/v1/problems')), 'stderr has left the node')

    fleet.clients[0].process.send_signal(signal.SIGSTOP)
    began = time.monotonic()
    for words in (['why'], ['why', 'shop']):
        results.check('node c0 does not answer' in (said := api.command(*words)[1]), f'{words} with a silent node: {said}')
    results.check(time.monotonic() - began < 30, 'why waits for a silent node')
    fleet.clients[0].process.send_signal(signal.SIGCONT)

    api.ask('/v1/acl/policy/reader', {'Name': 'reader', 'Rules': 'namespace "default" { capabilities = ["read-job", "list-jobs"] }'})
    api.token = api.ask('/v1/acl/token', {'Type': 'client', 'Policies': ['reader']})[1]['SecretID']
    said = api.command('why')[1]
    results.check('read-logs' in said and 'wrong password' not in said, f'why, without the right to read logs: {said}')


def older_than_history(results: Results) -> None:
    """A server that has caught up by a snapshot has no history of the allocations in it."""
    fleet = Fleet(3, 1, settings='snapshot_every = 20\ntrailing_logs = 1')
    leader = await_state('one server leads', fleet.leader)
    late = next(one for one in fleet.servers if one is not leader)
    late.stop()
    submit(leader, job('fails', 'exit 4', group=ONCE))
    await_state('it has failed', lambda: 'fails' in causes(leader))
    alloc = leader.allocations('fails')[0]['ID']
    numbers = itertools.count()
    host.until('the log has lost its beginning', lambda: leader.ask(f'/v1/var/n{next(numbers)}', {'Items': {'a': 'b'}}, 'PUT')
               and log(leader).count('snapshot complete') >= 3)
    late.start()
    address = f'{host.ADDRESS}:{5001 + 10 * fleet.servers.index(late)}'
    host.until('the late server leads', lambda: leader.command(
        'operator', 'raft', 'transfer-leadership', f'-peer-address={address}') and fleet.leader() is late)
    host.until('it answers', lambda: 'fails' in causes(late))
    code, said = late.command('why', alloc[:8])
    results.check(code == 0 and 'Exit Code: 4' in said, f'why of an allocation without a history: {said}')


SCENARIOS = [Scenario('older-than-history', [], older_than_history), Scenario('last-lines', [], last_lines),
             Scenario('rebooted-alone', rebooting.NEEDS, rebooted_alone),
             Scenario('waiting', [], waiting), Scenario('hidden', [], hidden), Scenario('missed', [], machines)]
