# SPDX-License-Identifier: MPL-2.0
"""This program with others that use it or that it runs."""
import os
import subprocess

from harness import host, programs
from harness.agent import URL, Agent
from harness.scenario import Results, Scenario
from kernel import policies


def debian_servers(results: Results) -> None:
    host.shell(f'mkdir {host.WORK}/site; echo volume > {host.WORK}/site/index.html')
    with Agent(False, client=f'host_volume "site" {{ path = "{host.WORK}/site" }}') as agent:
        agent.ask('/v1/var/nomad/jobs/servers', {'Items': {'word': 'first'}})
        agent.run('servers', '-var', 'postgres=' + os.path.dirname(programs.path('postgres')))
        agent.wait('servers', 'running')

        def prints(command: str, text: str) -> None:
            host.until(f'{command} prints {text}', lambda: text in subprocess.getoutput(command))
            results.check(True, '')
        prints('curl -s 127.0.0.1:80/index.html', 'volume')
        prints('curl -s 127.0.0.1:80/word', 'first')
        agent.ask('/v1/var/nomad/jobs/servers', {'Items': {'word': 'second'}})
        prints('curl -s 127.0.0.1:80/word', 'second')
        prints('redis-cli ping', 'PONG')
        prints('psql -h 127.0.0.1 -U admin -Atc "select 6 * 7" postgres', '42')
        jvm = next(one for one in agent.allocations('servers') if one['TaskGroup'] == 'jvm')
        results.equal('the output of the JVM', host.until('the JVM prints', lambda: agent.logs(jvm, 'jvm')), 'nobody\n')


def traefik(results: Results) -> None:
    with Agent(False) as agent:
        host.start('traefik', programs.path('traefik'), '--global.checkNewVersion=false', '--global.sendAnonymousUsage=false',
                   '--entrypoints.web.address=127.0.0.1:8080', '--providers.nomad.endpoint.address=' + URL,
                   '--providers.nomad.refreshInterval=1s')
        agent.run('routed')

        def status_and_page() -> tuple[int, str]:
            return host.http('http://127.0.0.1:8080/page', headers={'Host': 'shop.example'})
        results.equal('the page', host.until('Traefik has the route', lambda: (page := status_and_page())[0] == 200 and page[1]), 'shop')
        # The route comes from an env template, which the next agent must read before it registers the service.
        before = agent.get('/v1/service/shop')
        agent.stop()
        agent.start()
        identity = agent.allocations('routed')[0]['ID']
        seen = host.until('the task is found again', lambda: (
            done := agent.command('alloc', 'exec', '-i=false', identity, '/usr/bin/printenv', 'NOMAD_JOB_ID', 'SITE'))[1].startswith('routed') and done)
        results.equal('the variables of a command', seen, (0, 'routed\nshop.example\n'))
        results.equal('the tags after a restart', agent.get('/v1/service/shop')[0]['Tags'], before[0]['Tags'])


def prometheus(results: Results) -> None:
    telemetry = 'telemetry {\nprometheus_metrics = true\npublish_allocation_metrics = true\npublish_node_metrics = true\n}'
    with Agent(False, more=telemetry) as agent:
        agent.run('routed')
        text = host.until('tasks have metrics', lambda: 'allocs_memory' in (text := agent.get('/v1/metrics?format=prometheus')) and text)
        done = subprocess.run([programs.path('promtool'), 'check', 'metrics'], input=text, capture_output=True, text=True)
        # 3 is for advice on names, which are Nomad's.
        results.check(done.returncode in (0, 3) and 'error' not in done.stderr, f'promtool: {done.stderr[:500]}')


def podman(results: Results) -> None:
    policies.start_podman_with(host.write('registries.conf', ''))
    host.shell(f'podman --url {policies.PODMAN} import -q {host.image_archive()} localhost/{host.IMAGE}')
    with Agent(False, more=policies.plugin('podman', f'socket_path = "{policies.PODMAN}"')) as agent:
        agent.run('podman')
        results.equal('the output', agent.output('podman'), {
            'podman/bridge': 'complete', 'podman/bridge/task/own_name': 'found', 'podman/bridge/task/port_80': 'listens'})


SCENARIOS = [Scenario('servers', ['nginx', 'redis-server', 'postgres', 'javac'], debian_servers),
             Scenario('traefik', ['traefik'], traefik), Scenario('prometheus', ['promtool'], prometheus),
             Scenario('podman', ['podman', 'dockerd'], podman)]
