# SPDX-License-Identifier: MPL-2.0
"""What nodes get in place of tokens, a leader of the last release, long names, and the import from an old Nomad."""
import http.server
import json
import threading
import urllib.request
import uuid

from harness import fleet, host, programs
from harness.client import await_state
from harness.scenario import Results, Scenario

TOKEN = str(uuid.uuid4())
ACL = 'acl { enabled = true }\n'
TICKING = 'while echo tick; do sleep 0.2; done'


class Member(fleet.Member):
    def __init__(self, name, port, more, program=programs.OURS):
        self.release = program
        super().__init__(name, port, ACL + more, TOKEN)

    def start(self):
        self.process = host.start(self.name, self.release, 'agent', '-config', self.config)


def server(number, count, program=programs.OURS):
    """Its nodes stay ready for long, so that a stand-in can take the place of one."""
    return Member(f's{number}', 5000 + 10 * number, fleet.SERVER.format(count=count, address=host.ADDRESS).replace('"5s"', '"5m"'), program)


def client(number, servers, program=programs.OURS):
    return Member(f'c{number}', 6000 + 10 * number, fleet.CLIENT.format(
        servers=json.dumps([f'{host.ADDRESS}:{5001 + 10 * i}' for i in servers]), docker=host.DOCKER, first=20000 + 1000 * number,
        last=20999 + 1000 * number, no_docker=',docker'), program)


def tick_everywhere(api, nodes):
    """The allocations by the names of their nodes."""
    host.until('there is a first token', lambda: api.ask('/v1/acl/bootstrap', {'BootstrapSecret': TOKEN})[0] == 200)
    await_state('all nodes are ready', lambda: [node['Status'] for node in api.get('/v1/nodes') or []] == ['ready'] * nodes)
    fleet.submit(api, fleet.job('tick', TICKING, top='type = "system"'))
    await_state('the job runs everywhere', lambda: len(fleet.running(api, 'tick')) == nodes)
    return {one['NodeName']: one for one in fleet.running(api, 'tick')}


def serve(port, answer):
    """`answer` gets the request, and returns the status and the body."""
    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            status, body = answer(self)
            self.send_response(status)
            self.send_header('Content-Length', str(len(body)))
            self.end_headers()
            self.wfile.write(body.encode())

        do_PUT = do_GET

        def log_message(self, *_):
            pass
    threading.Thread(target=http.server.ThreadingHTTPServer((host.ADDRESS, port), Handler).serve_forever, daemon=True).start()


def use_nodes(results, agents, allocations):
    for agent in agents:
        for name, one in allocations.items():
            where = f'{name} through {agent.name}'
            host.until(f'there are logs of {where}', lambda agent=agent, one=one: 'tick' in agent.logs(one, 't'), 20)
            results.equal(f'exec on {where}', agent.command('alloc', 'exec', '-i=false', one['ID'], '/bin/echo', 'hi'), (0, 'hi\n'))
            results.equal(f'the diagnosis of {where}', agent.ask(f'/v1/agent/diagnosis?node_id={one["NodeID"]}')[0], 200)
            results.equal(f'a write to {where}', agent.ask(f'/v1/client/metadata?node_id={one["NodeID"]}', {'Meta': {'by': agent.name}})[0], 200)
        said = agent.command('job', 'logs', '-json', 'tick')[1]
        results.check(all(one['ID'] in said for one in allocations.values()), f'job logs through {agent.name}: {said[:500]}')


def revoke_during_stream(results, api, agent, one):
    token = api.ask('/v1/acl/token', {'Type': 'management'})[1]
    request = urllib.request.Request(f'{agent.url}/v1/client/fs/logs/{one["ID"]}?task=t&type=stdout&plain=true&follow=true&origin=end',
                                     headers={'Authorization': f'Bearer {token["SecretID"]}'})
    stream = urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=30)
    # The node asks about the proof again after two seconds.
    results.equal(f'the log through {agent.name}', [stream.readline() for _ in range(15)], [b'tick\n'] * 15)
    api.ask(f'/v1/acl/token/{token["AccessorID"]}', method='DELETE')
    results.check(not all(stream.readline() for _ in range(100)), f'the log through {agent.name} outlives its token')


def proofs(results: Results) -> None:
    servers = [server(0, 2), server(1, 2)]
    clients = [client(0, [0]), client(1, [1]), client(2, [1], programs.path('last-release'))]
    api = servers[0]
    allocations = tick_everywhere(api, 3)
    host.until('the level is 7', lambda: ':7' in api.command('operator', 'sql', "select doc from record where name = 'feature_level'")[1].replace(' ', ''))
    use_nodes(results, [*servers, clients[0]], allocations)
    revoke_during_stream(results, api, api, allocations['c2'])
    revoke_during_stream(results, api, clients[0], allocations['c1'])

    # In the place of the node of the last release. It tries what it gets while the request is still open.
    arrived, accepted = [], []

    def stand_in(request):
        arrived.append(str(request.headers))
        shown = {'X-Nomad-Token': request.headers.get('X-Nomad-Token', '')}
        for url in (f'{api.url}/v1/acl/token/self', f'{servers[1].url}/v1/jobs', api.url + request.path,
                    f'{clients[1].url}/v1/client/stats', f'{clients[1].url}/v1/client/fs/ls/{allocations["c1"]["ID"]}'):
            if shown['X-Nomad-Token'] and host.http(url, headers=shown)[0] == 200:
                accepted.append(url)
        return 404, 'not here'
    clients[2].stop()
    serve(6020, stand_in)
    one = allocations['c2']
    for agent in (api, clients[0]):
        for words in (['doctor'], ['alloc', 'logs', one['ID']], ['alloc', 'fs', one['ID']], ['alloc', 'exec', '-i=false', one['ID'], 'true'],
                      ['alloc', 'signal', one['ID']], ['job', 'logs', 'tick'], ['node', 'meta', 'read', '-node-id', one['NodeID']]):
            before = len(arrived)
            agent.command(*words)
            results.check(len(arrived) > before, f'{words} through {agent.name} does not reach the node')
        host.http(f'{agent.url}/v1/client/stats?node_id={one["NodeID"]}', headers={'Authorization': f'Bearer {TOKEN}', 'Cookie': TOKEN})
        agent.ask(f'/v1/client/allocation/{one["ID"]}/snapshot')
    results.equal('the requests with the token', [text for text in arrived if TOKEN in text], [])
    results.equal('what accepts a proof for another node', accepted, [])


def old_leader(results: Results) -> None:
    old = server(0, 1, programs.path('last-release'))
    host.until('the old server leads', lambda: old.get('/v1/status/leader'))
    new, clients = server(1, 2), [client(0, [0]), client(1, [1])]
    allocations = tick_everywhere(old, 2)
    await_state('the new server has joined', lambda: len(new.get('/v1/job/tick/allocations') or []) == 2)
    use_nodes(results, [old, new, clients[0]], allocations)


def long_names(results: Results) -> None:
    api = fleet.Fleet(1, 0).api

    def job(count):  # a batch job, since a deployment would block its scaling
        return {'Job': {'ID': 'long', 'Type': 'batch', 'TaskGroups': [{'Name': 'g' * 100000, 'Count': count, 'Tasks': [
            {'Name': 't', 'Driver': 'raw_exec', 'Config': {'command': '/bin/true'}}]}]}}
    for path in ('/v1/jobs', '/v1/job/long/plan', '/v1/validate/job'):
        said = str(api.ask(path, job(1000))[1])
        results.check('at most 32 MiB' in said and len(said) < 1000, f'{path} answers {said[:300]}')
    results.equal('a small count', api.ask('/v1/jobs', job(2))[0], 200)
    said = str(api.ask('/v1/job/long/scale', {'Count': 1000, 'Target': {'Group': 'g' * 100000}})[1])
    results.check('at most 32 MiB' in said, f'scaling answers {said[:300]}')

    shop = json.dumps({'Name': 'shop'})
    answers = {'/v1/agent/self': json.dumps({'config': {'Version': {'Version': '1.3.14'}}}), '/v1/namespaces': f'[{shop}]',
               '/v1/namespace/shop': shop, '/v1/operator/scheduler/configuration': '{}', '/v1/acl/tokens': '[]', '/v1/acl/policies': '[]',
               '/v1/jobs': '[]', '/v1/volumes': '[]'}
    serve(7000, lambda request: (200, answers[path]) if (path := request.path.split('?')[0]) in answers and 'type=host' not in request.path
          else (500, 'index error'))
    code, said = api.command('operator', 'import', '-from', f'http://{host.ADDRESS}:7000')
    results.check(code == 0 and api.get('/v1/namespace/shop') is not None, f'the import from Nomad 1.3: {said}')


SCENARIOS = [Scenario('proofs', ['last-release'], proofs),
             Scenario('old-leader', ['last-release'], old_leader), Scenario('long-names-old-import', [], long_names)]
