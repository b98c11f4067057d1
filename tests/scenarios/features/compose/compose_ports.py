# SPDX-License-Identifier: MPL-2.0
"""The published ports of a Compose project beside the node's other programs: taken ports, and port 53."""
import json
import socket

from features.compose.compose_jobs import compose, inside, instances
from harness import host
from harness.client import await_state
from harness.fleet import Member
from harness.scenario import Results, Scenario
from kernel.containers import IMAGE, NEEDS, node, push_tools


def publish(*ports: str) -> None:
    web = {'image': IMAGE, 'init': True, 'restart': 'always', 'command': 'httpd -f -p 80 -h /etc', 'ports': ports}
    host.write('shop/compose.yaml', json.dumps({'services': {'web': web}}))


def occupy(address: str, port: int, kind: int = socket.SOCK_STREAM) -> socket.socket:
    held = socket.socket(socket.AF_INET, kind)
    held.bind((address, port))
    if kind == socket.SOCK_STREAM:
        held.listen()
    return held


def await_site(port: int) -> None:
    host.until(f'web answers on port {port}', lambda: host.http(f'http://{host.ADDRESS}:{port}/passwd')[0] == 200)


def first_start(results: Results, api: Member) -> None:
    publish('8080:80')
    with occupy('0.0.0.0', 8080):
        code, said = compose(api, 'up', '-d')
        results.check(code == 1 and 'port :8080 is taken' in said, f'the first up: {said}')
    await_site(8080)
    api.wait('shop', 'running')


def updates(results: Results, api: Member) -> None:
    old = instances(api)['web']['ID']
    publish('8080:80', '8090:80/udp')
    with occupy(host.ADDRESS, 8090, socket.SOCK_DGRAM):
        for words in (['--dry-run'], []):
            code, said = compose(api, 'up', *words)
            results.check(code == 1 and 'on node "one": port :8090 is taken' in said, f'up {words}: {said}')
        # This command does not ask the node first.
        code, said = api.command('job', 'run', 'shop/compose.yaml')
        results.check(code != 0 and 'port :8090 is taken' in said, f'job run: {said}')
    results.equal('the instance after these', [instances(api)['web'][key] for key in ('ID', 'DesiredStatus')], [old, 'run'])


def name_server(results: Results, api: Member) -> None:
    publish('8080:80', '53:80/tcp', '53:53/udp')
    with occupy('127.0.0.53', 53), occupy('127.0.0.53', 53, socket.SOCK_DGRAM) as stub:
        code, said = compose(api, 'up', '-d')
        assert code == 0, said
        await_site(53)
        with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as asker:
            asker.sendto(b'query', ('127.0.0.53', 53))
        stub.settimeout(30)
        results.equal("what the node's own resolver gets", stub.recv(512), b'query')
        results.check('Address: 10.' in (said := inside(api, 'web', 'nslookup -type=a web')), f'a name in a container: {said}')


def rename(results: Results, api: Member) -> None:
    file = host.WORK / 'shop/compose.yaml'
    file.write_text(file.read_text().replace('"web"', '"site"'))
    code, said = compose(api, 'up')
    results.check(code == 0, f'up of a renamed service: {said}')
    await_site(8080)


def ports(results: Results) -> None:
    push_tools()
    api = node('builtin', name='one')
    results.equal('network enable', api.command('network', 'enable')[0], 0)
    path = f'/v1/node/{api.get("/v1/nodes")[0]["ID"]}'
    await_state('the node is in the network', lambda: api.get(path)['Attributes'].get('network.cluster'))
    (host.WORK / 'shop').mkdir()
    first_start(results, api)
    updates(results, api)
    name_server(results, api)
    rename(results, api)


SCENARIOS = [Scenario('compose-ports', NEEDS, ports)]
