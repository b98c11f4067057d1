# SPDX-License-Identifier: MPL-2.0
"""Alerts of a cluster: none without a cause, none lost with the leader, and as Alertmanager and Prometheus take them."""
import json
import re
import subprocess
import time

from harness import host, programs
from harness.agent import Agent
from harness.client import await_state
from harness.fleet import Fleet, Receiver, health, job, running, site, submit
from harness.scenario import Results, Scenario

MONITORING = programs.ROOT / 'docs/monitoring'
ROLLING = 'update { min_healthy_time = "1s" }'
HUGE = job('huge', memory=900000)


def calm(results: Results) -> None:
    hooks = Receiver()
    fleet = Fleet(3, 3, hooks.block())
    api = fleet.api
    moving = 'count = 3\nmigrate { min_healthy_time = "1s" }'
    for version in ('one', 'two'):  # the second takes a moment to listen
        results.equal('job run', submit(api, site('shop', f'sleep {len(api.allocations("shop"))}; echo {version} >local/page', top=ROLLING, group=moving), '-verbose=false')[0], 0)
    results.equal('node drain', api.command('node', 'drain', '-enable', '-yes', running(api, 'shop')[0]['NodeID'])[0], 0)
    before = fleet.leader()
    other = next(one for one in api.get('/v1/operator/raft/configuration')['Servers'] if not one['Leader'])
    results.equal('the transfer', api.command('operator', 'raft', 'transfer-leadership', '-peer-id', other['ID'])[0], 0)
    host.until('another server leads', lambda: fleet.leader() not in (before, None))
    # The stored verdict follows the allocations by a second, so at first it may still be the one from before the drain.
    await_state('the replacements are healthy', lambda: [(one.get('DeploymentStatus') or {}).get('Healthy') for one in api.allocations('shop')
                                                        if one['DesiredStatus'] == 'run'] == [True] * 3)
    await_state('the replaced allocations have ended', lambda: all(one['ClientStatus'] == 'complete' for one in api.allocations('shop')
                                                                  if one['DesiredStatus'] == 'stop'))
    host.until('the verdict is stored', lambda: 'healthy' in api.command('operator', 'sql', 'SELECT health FROM job_health')[1])

    def last_entry() -> int:
        return int(api.get('/v1/agent/self')['stats']['raft']['last_log_index'])

    def steady() -> bool:
        index, until, checks = last_entry(), time.time() + 5, f'/v1/client/allocation/{running(api, "shop")[0]["ID"]}/checks'
        await_state('the check has run five times more', lambda: min(one['Timestamp'] for one in api.get(checks).values()) > until)
        return last_entry() == index
    results.check(steady(), 'steady checks write to the log')
    results.equal('the alerts of a healthy cluster', hooks.taken, [])

    hooks.refuses = True
    submit(api, HUGE)
    refused = json.loads(host.until('a message is refused', lambda: hooks.refused)[0][2])
    leader = await_state('there is a leader', fleet.leader)
    leader.stop()
    hooks.refuses = False
    host.until('the next leader tells of both', lambda: len(hooks.alerts()) == 2)
    results.equal('the message that is repeated', hooks.messages()[0], refused)
    results.equal('the kinds', sorted(one['Kind'] for one in hooks.alerts().values()), ['job', 'server'])
    leader.start()
    host.until('the server is back', lambda: hooks.alerts('resolved'))

    hooks.taken.clear()
    rack = {node['Name'] for node in api.get('/v1/nodes') if node['SchedulingEligibility'] == 'eligible'}
    for client in fleet.clients:
        client.stop()
    host.until('the rack is announced', hooks.alerts)
    results.equal('the one message', {one['Name'] for one in hooks.messages()[0]['Alerts']}, rack | {'shop'})


def receivers(results: Results) -> None:
    manager = 'http://127.0.0.1:9093/api/v2/alerts'
    host.start('alertmanager', programs.path('prometheus-alertmanager'), '--cluster.listen-address=', f'--storage.path={host.WORK}/am',
               '--config.file', host.write('am.yml', 'route: {receiver: none}\nreceivers: [{name: none}]\n'))
    host.until('Alertmanager answers', lambda: host.http(manager)[0] == 200)
    hooks = Receiver()
    blocks = (hooks.block('chat', 'format = "slack"') + hooks.block('phone', 'format = "ntfy"\nauthorization = "Bearer tk_1"') +
              f'alert "manager" {{\nwebhook = "{manager}"\nformat = "alertmanager"\nhold = "0s"\n}}')
    with Agent(False, more=blocks) as agent:
        results.equal('alert test', agent.command('alert', 'test', 'chat')[0], 0)
        results.equal('alert silence', agent.command('alert', 'silence', 'qui*')[0], 0)
        submit(agent, job('quiet', memory=900000))
        submit(agent, HUGE)

        def managed() -> list[str]:
            return [one['labels']['name'] for one in host.http(manager)[1]] if host.http(manager)[0] == 200 else []
        results.equal('what Alertmanager has', host.until('Alertmanager has an alert', managed), ['huge'])
        host.until('all have been told', lambda: len(hooks.taken) == 3)
        told = {path: (headers, body) for path, headers, body in hooks.taken}
        results.check('job huge: blocked' in json.loads(told['/chat'][1])['text'], f'Slack gets {told["/chat"]}')
        results.check(told['/phone'][0]['Authorization'] == 'Bearer tk_1' and 'memory' in told['/phone'][1], f'ntfy gets {told["/phone"]}')
        shown = agent.command('alert', 'list')[1] + json.dumps(agent.get('/v1/agent/self'))
        results.check('job huge: blocked' in shown and 'tk_1' not in shown and hooks.URL not in shown, f'a secret is shown, or no alert: {shown}')
        agent.ask('/v1/job/huge', method='DELETE')
        host.until('Alertmanager has none', lambda: not managed())


def rules(results: Results) -> None:
    def promtool(*words: object) -> None:
        done = subprocess.run([programs.path('promtool'), *map(str, words)], capture_output=True, text=True)
        results.check(done.returncode == 0, f'promtool {words}: {done.stdout}{done.stderr}')
    promtool('test', 'rules', programs.ROOT / 'tests/scenarios/features/alerts/alert_rules_test.yml')
    panels = json.loads((MONITORING / 'dashboard.json').read_text())['panels']
    queries = [target['expr'] for panel in panels for target in panel['targets']]
    promtool('check', 'rules', host.write('panels.yml', json.dumps(
        {'groups': [{'name': 'panels', 'rules': [{'record': f'panel{i}', 'expr': query} for i, query in enumerate(queries)]}]})))

    host.shell(f'cd {host.WORK}; {programs.OURS} tls ca create; {programs.OURS} tls cert create -server')
    more = f"""telemetry {{\nprometheus_metrics = true\npublish_allocation_metrics = true\npublish_node_metrics = true\n}}
        snapshot_schedule {{\nevery = "1h"\npath = "{host.WORK}/backups"\n}}
        tls {{\nrpc = true\nca_file = "nomad-agent-ca.pem"\ncert_file = "global-server-nomad.pem"\nkey_file = "global-server-nomad-key.pem"\n}}"""
    with Agent(False, more=more) as agent:
        submit(agent, site('shop', top=ROLLING))
        await_state('the job is healthy', lambda: health(agent, 'shop') == 'healthy')
        agent.ask('/v1/cluster/backup', {})
        used = set(re.findall(r'\b(?:nomad|process)_\w+', ' '.join(queries) + (MONITORING / 'alerts.yml').read_text()))

        def missing() -> set[str]:
            return used - set(re.findall(r'^\w+', agent.get('/v1/metrics?format=prometheus'), re.M))
        try:
            await_state('all series are there', lambda: not missing(), 20)
        finally:
            results.equal('the series that rules and dashboard lack', missing(), set())


SCENARIOS = [Scenario('calm', [], calm), Scenario('receivers', ['prometheus-alertmanager'], receivers), Scenario('rules', ['promtool'], rules)]
