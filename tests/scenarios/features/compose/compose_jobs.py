# SPDX-License-Identifier: MPL-2.0
"""What the containers of a Compose project get: order, names, files, volumes, limits and ports."""
import json
import socket
from typing import Any

from harness import host, registry
from harness.client import await_state
from harness.fleet import Member, health
from harness.scenario import Results, Scenario
from kernel.containers import IMAGE, NEEDS, node, push_tools

SHOP = """
x-service: &service
  image: IMAGE
  restart: unless-stopped
  init: true
  command: httpd -f -p 80 -h /etc
services:
  db:
    <<: *service
    image: REGISTRY/app:1
    container_name: shop_db
    command: [sh, -c, 'touch /data/ready; exec httpd -f -p 5432 -h /data']
    healthcheck: {test: 'test -e /data/ready -a -n "${PASSWORD}" && wget -qO- http://127.0.0.1:5432/seed', start_period: 1m, start_interval: 1s}
    volumes: [data:/data]
    networks: [back]
  migrate:
    image: IMAGE
    command: [sh, -c, 'wget -qO- http://db:5432/seed >>/state/migrated']
    depends_on: {db: {condition: service_healthy}}
    volumes: [./state:/state]
    networks: [back]
  web:
    <<: *service
    command: [sh, -c, 'cp /state/migrated /tmp/seen; X=shell; echo "$${X} $$0" >/tmp/words; exec httpd -f -p 80 -h /site', '${PASSWORD}']
    environment: {X: environment, URL: 'db://${PASSWORD}'}
    depends_on: {migrate: {condition: service_completed_successfully}}
    volumes: [./site:/site:ro, ./state:/state, ./state/inner:/inner]
    secrets: [key]
    ports: ['8080:80', '127.0.0.1:8081:80']
    networks: [back, default]
    deploy: {resources: {limits: {memory: 48m}}}
  beside:
    <<: *service
    command: httpd -f -p 81 -h /etc
    network_mode: service:web
  everywhere:
    <<: *service
    deploy: {mode: global}
    depends_on: [web]
networks:
  back: {internal: true}
volumes:
  data: {}
secrets:
  key: {file: key.txt}
""".replace('IMAGE', IMAGE).replace('REGISTRY', registry.ADDRESS)


def compose(api: Member, *words: str, file: str = 'shop/compose.yaml') -> tuple[int, str]:
    return api.command('compose', '-f', file, *words)


def inside(api: Member, service: str, script: str) -> str:
    return compose(api, 'exec', '-T', service, 'sh', '-c', script)[1].strip()


def instances(api: Member, job: str = 'shop') -> dict[str, Any]:
    return {one['TaskGroup']: one for one in api.allocations(job)}


def listens(address: str, port: int) -> bool:
    with socket.socket() as client:
        client.settimeout(2)
        return client.connect_ex((address, port)) == 0


def published_page() -> Any:
    """Waits until web listens, which is the last thing that its command does."""
    return host.until('web answers', lambda: (answer := host.http(f'http://{host.ADDRESS}:8080/'))[0] and answer)[1]


def first_start(results: Results, api: Member) -> None:
    code, said = compose(api, 'up')
    assert code == 0, said
    results.equal('the published page', published_page(), 'one')
    results.equal('what migrate had done before web began', inside(api, 'web', 'cat /tmp/seen'), 'seed')
    results.equal("the command's words", inside(api, 'web', 'cat /tmp/words'), 'shell hunter2')
    results.equal('the environment and the secret', inside(api, 'web', 'echo $URL; cat /run/secrets/key'), 'db://hunter2\nopen sesame')
    stored = json.dumps([api.get('/v1/job/shop'), api.get('/v1/job/shop/submission?version=0')]) + compose(api, 'convert')[1]
    results.check('hunter2' not in stored and 'sesame' not in stored, 'a secret is in the text of the job')
    results.equal('a folder below a mounted one', inside(api, 'web', 'echo a >/inner/f; cat /state/inner/f'), 'a')
    results.equal('the container name', inside(api, 'web', 'wget -qO- http://shop_db:5432/seed'), 'seed')
    host.until('beside answers in the network of web', lambda: 'root' in inside(api, 'web', 'wget -qO- http://127.0.0.1:81/passwd'))
    address = inside(api, 'db', 'hostname -i')
    results.equal('another network', inside(api, 'everywhere', f'nc -w 1 {address} 5432 </dev/null 2>/dev/null && echo open || echo closed'), 'closed')
    results.equal('a port on loopback', (listens('127.0.0.1', 8081), listens(host.ADDRESS, 8081)), (True, False))
    limit = 'cat /sys/fs/cgroup/memory.max /sys/fs/cgroup/memory/memory.limit_in_bytes 2>/dev/null; true'
    results.equal('the memory limit of web', inside(api, 'web', limit), str(48 << 20))
    results.check((unlimited := inside(api, 'db', limit)) == 'max' or int(unlimited) > 1 << 50, f'db has the limit {unlimited}')
    await_state('the job is healthy', lambda: health(api, 'shop') == 'healthy')


def changes(results: Results, api: Member) -> None:
    before = instances(api)
    api.command('system', 'gc')
    api.command('job', 'eval', 'shop')
    results.equal('up without a change', (compose(api, 'up', '--no-deps', 'db', 'web')[0], api.get('/v1/job/shop')['Version']), (0, 0))
    results.equal('the run of migrate', instances(api)['migrate']['ID'], before['migrate']['ID'])
    host.write('shop/site/index.html', 'two')
    results.equal('up after a change', compose(api, 'up')[0], 0)
    results.equal('the new page', published_page(), 'two')
    results.equal('the instance of db', instances(api)['db']['ID'], before['db']['ID'])
    results.equal('what two migrations have left', inside(api, 'web', 'cat /tmp/seen'), 'seedseed')


def failures(results: Results, api: Member) -> None:
    host.write('other.yaml', f'name: other\nservices:\n  a:\n    image: {IMAGE}\n    volumes: [/srv:/srv]\n')
    code, said = compose(api, 'up', file='other.yaml')
    results.check(code != 0 and 'other.yaml:5' in said and 'volumes { enabled = true }' in said, f'a path of the node: {said}')
    results.equal('the refused job', api.get('/v1/job/other'), None)
    host.write('other.yaml', json.dumps({'name': 'other', 'services': {
        'sick': {'image': IMAGE, 'command': 'sleep 1000', 'healthcheck': {'test': 'exit 1', 'interval': '1s', 'retries': 1}},
        'waits': {'image': IMAGE, 'depends_on': {'sick': {'condition': 'service_healthy'}}}}}))
    code, said = compose(api, 'up', file='other.yaml')
    results.check(code != 0 and list(instances(api, 'other')) == ['sick'], f'a dependency that is never healthy: {said}')


def project(results: Results, engine: str) -> None:
    push_tools()
    if engine == 'docker':
        host.start_docker()
    api = node(engine, name='one')
    results.equal('network enable', api.command('network', 'enable')[0], 0)
    path = f'/v1/node/{api.get("/v1/nodes")[0]["ID"]}'
    await_state('the node is in the network', lambda: api.get(path)['Attributes'].get('network.cluster'))
    (host.WORK / 'shop/site').mkdir(parents=True)
    for name, text in {'compose.yaml': SHOP, '.env': 'PASSWORD=hunter2\n', 'key.txt': 'open sesame', 'site/index.html': 'one'}.items():
        host.write(f'shop/{name}', text)
    first_start(results, api)
    changes(results, api)
    failures(results, api)


SCENARIOS = [Scenario('compose-without-engine', NEEDS, lambda results: project(results, 'builtin')),
             Scenario('compose-with-docker', [*NEEDS, 'dockerd'], lambda results: project(results, 'docker'))]
