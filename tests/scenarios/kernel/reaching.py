# SPDX-License-Identifier: MPL-2.0
"""How services are reached: by DNS from containers and bridge groups, and through the job of `job init -ingress`."""
import collections
import os
import threading

from harness import host, programs
from harness.agent import SMALL_ROOT, Agent
from harness.client import await_state
from harness.fleet import Fleet, health, job, running, site, submit
from harness.scenario import Results, Scenario

TOKEN = '2b778dd9-f5f1-6f29-b4b4-9a5fa948757a'
QUICK = 'update { min_healthy_time = "1s" }'


def dns(results: Results) -> None:
    host.start_consul()  # its DNS server has the other names
    host.start_docker()
    host.shell(f'mkdir {host.WORK}/etc; cp /etc/passwd /etc/group {host.WORK}/etc')
    with Agent(False, client=SMALL_ROOT, more='dns {\nenabled = true\nport = 8653\nrecursors = ["127.0.0.1:8600"]\n}') as agent:
        submit(agent, site('db', top=QUICK, group='count = 2'), '-verbose=false')
        port = agent.get('/v1/service/db')[0]['Port']
        script = f'wget -qO- db.service.nomad:{port}/page; nslookup -type=a consul.service.consul | grep -c 127.0.0.1'
        container = f'image = "{host.IMAGE}"\nargs = ["sh", "-c", "{script}"]'
        bridge = 'network { mode = "bridge" }\n'
        for name, driver, group in (('container', 'docker', ''), ('bridged', 'docker', bridge), ('isolated', 'exec', bridge)):
            said = submit(agent, job(name, script, top='type = "batch"', group=group + 'restart { attempts = 0 }\nreschedule { attempts = 0 }',
                                     driver=driver, config=container if driver == 'docker' else ''), '-wait')[1]
            results.check('ok\n1\n' in said, f'{name} prints {said}')

        def instances() -> int:
            return host.shell('/bin/busybox nslookup -type=srv db.service.nomad 127.0.0.1:8653').count('service =')
        for one, left in zip(running(agent, 'db'), (1, 2), strict=True):
            os.remove(agent.data / 'alloc' / one['ID'] / 't/local/page')
            host.until(f'DNS names {left}', lambda left=left: instances() == left)  # type: ignore[misc]
        results.equal('the catalogue', [len(agent.get('/v1/service/db' + query) or []) for query in ('', '?passing=true')], [2, 0])


def ingress(results: Results) -> None:
    host.start_docker()
    host.shell(f"""cd {host.WORK}; mkdir proxy; cp {programs.path('traefik')} proxy/traefik
        for library in $(ldd proxy/traefik /bin/sh | grep -o "/lib[^ ]*"); do cp -L --parents $library proxy; done
        tar -C proxy -c . | docker -H {host.DOCKER} import -c 'ENTRYPOINT ["/traefik"]' - traefik:v3""")
    api = Fleet(1, 3, token=TOKEN).api
    said = api.command('job', 'init', '-ingress')[1]
    for line in said.splitlines():
        if line.strip().startswith('nomad '):
            results.equal(line, api.command(*line.split()[1:])[0], 0)

    def shop(version: str) -> None:
        results.equal('job run', submit(api, site(
            'shop', f'echo {version} >local/page', top=QUICK, tags='"traefik.enable=true", "traefik.http.routers.shop.rule=Host(`shop.example`)"',
            group='count = 2\nshutdown_delay = "5s"\nmigrate {\nsurge = true\nmin_healthy_time = "1s"\n}\n'
                  'constraint {\nattribute = "${node.unique.name}"\noperator = "!="\nvalue = "c0"\n}'), '-verbose=false')[0], 0)

    def page() -> tuple[int, str]:
        return host.http(f'http://{host.ADDRESS}/page', headers={'Host': 'shop.example'})
    shop('one')
    host.until('Traefik has the route', lambda: page()[0] == 200)
    results.equal('the page over HTTPS', host.shell(f'curl -sk -H "Host: shop.example" https://{host.ADDRESS}/page'), 'one\n')
    answers: collections.Counter[tuple[int, str]] = collections.Counter()
    done = threading.Event()

    def ask() -> None:
        while not done.wait(0.02):
            answers[page()] += 1
    asker = threading.Thread(target=ask, daemon=True)
    asker.start()
    shop('two')
    results.equal('node drain', api.command('node', 'drain', '-enable', '-yes', running(api, 'shop')[-1]['NodeID'])[0], 0)
    await_state('all have moved', lambda: health(api, 'shop') == 'healthy')
    done.set()
    asker.join()
    results.check(set(answers) == {(200, 'one\n'), (200, 'two\n')}, f'the answers are {answers}')


SCENARIOS = [Scenario('dns', ['consul', 'dockerd'], dns), Scenario('ingress', ['traefik', 'dockerd'], ingress)]
