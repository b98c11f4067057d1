# SPDX-License-Identifier: MPL-2.0
"""Alerts before an unkind receiver, who did what, answers without a quorum, and the web pages away from loopback."""
import base64
import http.server
import json
import os
import subprocess
import threading
import time
from typing import Any

from harness import host, programs, registry
from harness.agent import Agent
from harness.client import await_state
from harness.fleet import Fleet, Member, job, running, submit
from harness.scenario import Results, Scenario
from kernel.containers import NEEDS, NODE, container

BOSS = '11111111-2222-3333-4444-555555555555'
NOWHERE = 900000  # megabytes


class ChatHook(http.server.BaseHTTPRequestHandler):
    server: 'Chat'

    def do_POST(self) -> None:
        text = json.loads(self.rfile.read(int(self.headers['Content-Length'])))['text']
        status = 400 if len(text) > 2000 or 'job poison' in text else 200
        if status == 200:
            self.server.taken.append((self.path, text))
        self.send_response(status)
        self.send_header('Content-Length', '0')
        self.end_headers()

    def log_message(self, *_: Any) -> None:
        pass


class Chat(http.server.ThreadingHTTPServer):
    """Takes 2,000 characters, as Discord does, and nothing about the job "poison". It also poses as a proxy."""

    def __init__(self) -> None:
        super().__init__(('127.0.0.1', 7000), ChatHook)
        self.taken: list[tuple[str, str]] = []
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def has(self, *texts: str) -> bool:
        return all(any(text in message for _, message in self.taken) for text in texts)


def new_token(agent: Agent, name: str, rules: str) -> Any:
    agent.ask(f'/v1/acl/policy/{name}', {'Name': name, 'Rules': rules})
    return agent.ask('/v1/acl/token', {'Name': name, 'Type': 'client', 'Policies': [name]})[1]


def ask_as(token: Any, agent: Agent, path: str, body: Any = None) -> tuple[int, Any]:
    return host.http(agent.url + path, body, None, {'X-Nomad-Token': token['SecretID']})


def unkind(results: Results) -> None:
    chat = Chat()
    os.environ.update(http_proxy='http://127.0.0.1:7000', no_proxy=f'127.0.0.1,{host.ADDRESS}')
    more = """ui {\nlabel { text = "staging" }\n}
        alert "chat" {\nwebhook = "http://chat.test/hook"\nformat = "slack"\nhold = "0s"\nlink = "https://nomad.test/ui/"\n}"""
    with Agent(False, more=more) as agent:
        names = [f'shop-checkout-worker-{n}-{"x" * 60}' for n in range(25)]
        template = agent.ask('/v1/jobs/parse', {'JobHCL': job('any', memory=NOWHERE), 'Canonicalize': True})[1]
        for name in [*names[:9], 'poison', *names[9:]]:
            agent.ask('/v1/jobs', {'Job': {**template, 'ID': name, 'Name': name}})
        host.until('all but one job are announced, and that a message was dropped', lambda: chat.has(*names, 'dropped'))
        results.equal('the targets that the proxy got', {path.replace(':80/', '/') for path, _ in chat.taken}, {'http://chat.test/hook'})
        results.check(all('[staging]' in text and '\nhttps://nomad.test/ui/' in text for _, text in chat.taken), f'a label or link is missing: {chat.taken}')
        results.equal('the dropped messages', agent.get('/v1/alerts')['Rules'][0]['Dropped'], 1)
        results.check('webhook_refuses' in [one['Cause'] for one in agent.get('/v1/problems')], 'the refusal is no problem')

        submit(agent, job('pair', top='update { max_parallel = 0 }', memory=5000))
        agent.wait('pair', 'running')  # without a ready instance the alert would be critical from the start
        submit(agent, job('pair', top='update { max_parallel = 0 }', group='count = 2', memory=5000))
        host.until('the job that lacks an instance is announced', lambda: chat.has('job pair'))
        submit(agent, job('pair', top='update { max_parallel = 0 }', group='count = 2', memory=NOWHERE))
        for one in running(agent, 'pair'):
            agent.ask(f'/v1/allocation/{one["ID"]}/stop', {})
        host.until('it is announced again', lambda: chat.has('Worse: job pair'))
        agent.ask('/v1/job/pair', method='DELETE')
        host.until('its end is announced', lambda: chat.has('Resolved: job pair'))
        said = agent.command('history')[1]
        results.check(all(f'{what}: job pair' in said for what in ('firing', 'worse', 'resolved')), f'the history lacks an alert: {said}')


def repeats(results: Results) -> None:
    url = 'http://127.0.0.1:9093/api/v2/alerts'

    def start_manager() -> subprocess.Popen[bytes]:
        return host.start('alertmanager', programs.path('prometheus-alertmanager'), '--cluster.listen-address=', f'--storage.path={host.WORK}/am',
                          '--config.file', host.write('am.yml', 'route: {receiver: none}\nreceivers: [{name: none}]\n'))

    def managed() -> list[Any]:
        status, alerts = host.http(url)
        return alerts if status == 200 else []
    manager = start_manager()
    with Agent(False, more=f'ui {{\nlabel {{ text = "staging" }}\n}}\nalert "am" {{\nwebhook = "{url}"\nformat = "alertmanager"\nhold = "0s"\n}}') as agent:
        submit(agent, job('huge', memory=NOWHERE))
        first = host.until('Alertmanager has the alert', managed)[0]
        results.equal('its cluster and link', (first['labels']['cluster'], first['generatorURL']), ('staging', f'http://{host.ADDRESS}:4646/ui/jobs/huge@default'))
        manager.kill()
        manager.wait()
        start_manager()
        again = host.until('Alertmanager has it again after a restart', managed)[0]
        results.equal('its labels', again['labels'], first['labels'])
        results.check('memory' in again['annotations']['description'], f'a repeat lacks the cause: {again}')


def sign_in(agent: Agent, email: str) -> Any:
    """The token of a user whom an auth method of the type JWT makes a manager."""
    def encoded(data: bytes) -> str:
        return base64.urlsafe_b64encode(data).decode().rstrip('=')
    key = host.WORK / 'signer.pem'
    public = host.shell(f'openssl genrsa -out {key} 2048 2>/dev/null; openssl pkey -in {key} -pubout')
    agent.ask('/v1/acl/auth-method', {'Name': 'work', 'Type': 'JWT', 'TokenLocality': 'local', 'MaxTokenTTL': '1h',
                                      'Config': {'JWTValidationPubKeys': [public], 'BoundAudiences': ['nomad']}})
    agent.ask('/v1/acl/binding-rule', {'AuthMethod': 'work', 'BindType': 'management'})
    claims = {'sub': '17', 'email': email, 'aud': 'nomad', 'iat': int(time.time()), 'exp': int(time.time()) + 600}
    signed = '.'.join(encoded(json.dumps(part).encode()) for part in ({'alg': 'RS256', 'typ': 'JWT'}, claims))
    signature = subprocess.run(['openssl', 'dgst', '-sha256', '-sign', key], input=signed.encode(), capture_output=True, check=True).stdout
    status, token = agent.ask('/v1/acl/login', {'AuthMethodName': 'work', 'LoginToken': f'{signed}.{encoded(signature)}'})
    assert status == 200, token
    return token


def who(results: Results) -> None:
    fleet = Fleet(1, 1, 'alert "ops" {\nwebhook = "http://127.0.0.1:1/"\nhold = "0s"\n}', BOSS)
    api = fleet.api
    api.ask('/v1/namespace/bank', {'Name': 'bank'})
    submit(api, job('merger', top='namespace = "bank"', memory=NOWHERE))
    submit(api, job('web', top='update { max_parallel = 0 }'))
    alloc = await_state('the job runs', lambda: running(api, 'web'))[0]['ID']
    night = new_token(api, 'night-shift', 'namespace "default" { policy = "write" }')
    ada = sign_in(api, 'ada@example.com')
    results.equal('the restart', ask_as(night, api, f'/v1/client/allocation/{alloc}/restart', {})[0], 200)
    results.equal('the scaling', ask_as(ada, api, '/v1/job/web/scale', {'Count': 2, 'Target': {'Group': 'g'}})[0], 200)
    for token in (night, ada):
        api.ask(f'/v1/acl/token/{token["AccessorID"]}', method='DELETE')
    host.until('the history has the restart and the alert', lambda: all(text in api.command('history')[1] for text in ('restart of task', 'job merger in bank:')))
    for words in (['history', 'web'], ['history']):
        lines = api.command(*words)[1].splitlines()
        for name, deed in (('(night-shift)', 'restart of task t'), ('(ada@example.com)', 'from 1 to 2')):
            results.check(any(name in line and deed in line for line in lines), f'{words} does not name {name}: {lines}')

    watcher = new_token(api, 'watcher', 'operator { policy = "read" }\nnamespace "default" { policy = "read" }')
    for path in ('/v1/alerts', '/v1/history/changes', '/v1/job/web/allocations'):
        status, seen = ask_as(watcher, api, path)
        results.equal(f'what {path} reveals', (status, [one for one in ('merger', 'night-shift', 'ada@') if one in json.dumps(seen)]), (200, []))
    results.check('merger' in json.dumps(api.get('/v1/alerts')), 'a management token misses an alert')


def image_rights(results: Results) -> None:
    registry.start()
    api = Member('builtin', 5000, 'acl { enabled = true }\n' + NODE.format(engine='builtin', docker=host.DOCKER, settings='', client=''), BOSS)
    host.until('there is a first token', lambda: api.ask('/v1/acl/bootstrap', {'BootstrapSecret': BOSS})[0] == 200)
    api.ask('/v1/namespace/bank', {'Name': 'bank'})
    for name, space in (('shop', 'default'), ('merger', 'bank')):
        submit(api, container(name, 'true', 'network_mode = "none"', image=registry.push(name, [registry.base()]), top=f'type = "batch"\nnamespace = "{space}"'))
    await_state('both have run', lambda: [one['ClientStatus'] for one in api.get('/v1/allocations?namespace=*')] == ['complete'] * 2)
    watcher = new_token(api, 'watcher', 'node { policy = "write" }\nnamespace "default" { policy = "read" }')

    def names(images: Any) -> list[str]:
        return [one['Name'].rsplit('/', 1)[1].split(':')[0] for one in images]
    results.equal('what a management token sees', names(api.get('/v1/client/images')), ['merger', 'shop'])
    results.equal('what another token sees', names(ask_as(watcher, api, '/v1/client/images')[1]), ['shop'])
    results.check('merger' not in names(ask_as(watcher, api, '/v1/client/images/prune', {})[1]), 'pruning reveals an image')


def no_quorum(results: Results) -> None:
    fleet = Fleet(3, 1, token=BOSS)
    submit(fleet.api, job('web', 'echo still here; exec sleep 1000'))
    host.until('the job has written', lambda: 'still here' in fleet.api.command('job', 'logs', 'web')[1])
    results.check('stale' not in fleet.api.command('job', 'status', 'web')[1], 'a cluster with a leader warns')
    for server in fleet.servers[1:]:
        server.stop()
    host.until('there is no leader', lambda: fleet.api.get('/v1/status/leader?stale') == '')
    commands = [(agent, words, text) for agent in (fleet.api, fleet.clients[0])
                for words, text in (('why web', 'Job web'), ('job status web', 'running'), ('job logs web', 'still here'), ('why', 'no leader'))]
    started = [subprocess.Popen([programs.OURS, *words.split()], env={**os.environ, 'NOMAD_ADDR': agent.url, 'NOMAD_TOKEN': BOSS},
                                stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True) for agent, words, _ in commands]
    for (agent, words, text), process in zip(commands, started, strict=True):
        out, err = process.communicate(timeout=90)
        results.check(text in out and err.count('stale') == 1, f'{words} at {agent.name}: {out}{err}')


def plain_http(results: Results) -> None:
    """Browsers trust loopback as they trust https, and send other headers to any other address."""
    done = subprocess.run([programs.ROOT / 'tests/web/pages.sh'], capture_output=True, text=True,
                          env={**os.environ, 'NOMAD_BIN': str(programs.OURS), 'WEB_ADDRESS': host.ADDRESS, 'CHROMIUM': programs.path('chromium-headless-shell')})
    results.check(done.returncode == 0 and not done.stdout.startswith('skipped'), done.stdout + done.stderr)


SCENARIOS = [Scenario('unkind-receiver', [], unkind), Scenario('who', ['openssl'], who), Scenario('no-quorum', [], no_quorum),
             Scenario('image-rights', NEEDS, image_rights),
             Scenario('repeats', ['prometheus-alertmanager'], repeats), Scenario('plain-http', ['chromium-headless-shell'], plain_http, seconds_max=1500)]
