# SPDX-License-Identifier: MPL-2.0
"""Tasks and services log in to a Consul and a Vault that `nomad setup` has prepared."""
import base64
import http.server
import json
import os
import re
import threading
from typing import Any

from harness import host, programs
from harness.agent import Agent
from harness.scenario import Results, Scenario

ROOT = '11111111-1111-1111-1111-111111111111'
ACL = f'acl {{\nenabled = true\ndefault_policy = "deny"\ntokens {{\nmaster = "{ROOT}"\nagent = "{ROOT}"\n}}\n}}'
# The agent may not read keys.
AGENT_RULES = 'agent_prefix "" { policy = "read" }\nnode_prefix "" { policy = "write" }\nservice_prefix "" { policy = "write" }'


def consul(path: str, body: Any = None, token: str = ROOT) -> Any:
    return host.http(host.CONSUL + path, body, headers={'X-Consul-Token': token})[1]


class Reviewer(http.server.BaseHTTPRequestHandler):
    """Consul 1.7 has no auth method for JWTs, only one that asks Kubernetes. This tells it what the claims say."""

    def do_POST(self) -> None:
        token = json.loads(self.rfile.read(int(self.headers['Content-Length'])))['spec']['token']
        claims = json.loads(base64.urlsafe_b64decode(token.split('.')[1] + '=='))
        who = f'service:{claims["nomad_service"]}' if 'nomad_service' in claims else f'task:{claims["nomad_namespace"]}'
        self.answer({'apiVersion': 'authentication.k8s.io/v1', 'kind': 'TokenReview', 'status': {
            'authenticated': claims['aud'] == 'consul.io', 'user': {'username': 'system:serviceaccount:' + who, 'uid': '1'}}})

    def do_GET(self) -> None:
        self.answer({'apiVersion': 'v1', 'kind': 'ServiceAccount', 'metadata': {'name': self.path.split('/')[-1]}})

    def answer(self, body: Any) -> None:
        self.send_response(200)
        self.send_header('Content-Type', 'application/json')
        self.end_headers()
        self.wfile.write(json.dumps(body).encode())

    def log_message(self, *_: object) -> None:
        pass


def add_auth_method() -> None:
    threading.Thread(target=http.server.HTTPServer(('127.0.0.1', 6443), Reviewer).serve_forever, daemon=True).start()
    host.shell(f'cd {host.WORK}; openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=a -keyout a.key -out a.pem 2>/dev/null')
    consul('/acl/auth-method', {'Name': 'nomad-workloads', 'Type': 'kubernetes', 'Config': {
        'Host': 'http://127.0.0.1:6443', 'CACert': (host.WORK / 'a.pem').read_text(),
        'ServiceAccountJWT': 'eyJhbGciOiJSUzI1NiJ9.e30.YQ'}})
    for who, kind, name in (('service', 'service', '${serviceaccount.name}'), ('task', 'role', 'nomad-default-tasks')):
        consul('/acl/binding-rule', {'AuthMethod': 'nomad-workloads', 'BindType': kind, 'BindName': name,
                                     'Selector': f'serviceaccount.namespace == {who}'})


def logins() -> dict[str, str]:
    """The accessors of the tokens that logins have made, by service."""
    return {(one.get('ServiceIdentities') or one['Roles'])[0].get('ServiceName', 'task'): one['AccessorID']
            for one in consul('/acl/tokens?authmethod=nomad-workloads')}


def setup_consul(*flags: str) -> str:
    os.environ['CONSUL_HTTP_TOKEN'] = ROOT
    said = Agent(False).command('setup', 'consul', '-y', *flags)[1]
    del os.environ['CONSUL_HTTP_TOKEN']
    return said


def with_consul(results: Results) -> None:
    host.start('consul', programs.path('consul'), 'agent', '-dev', '-node', 'one', '-log-level', 'warn',
               '-hcl', 'disable_update_check = true', '-hcl', ACL)
    host.until('Consul takes a key', lambda: consul('/kv/shop/name', b'corner') is True)
    consul('/acl/policy', {'Name': 'agent', 'Rules': AGENT_RULES})
    own = consul('/acl/token', {'Policies': [{'Name': 'agent'}]})['SecretID']
    add_auth_method()
    results.check('Created the role nomad-default-tasks' in (said := setup_consul()), f'setup consul: {said}')
    # The service's own identity replaces that of the settings, which Consul would refuse.
    identities = 'task_identity {\naud = ["consul.io"]\nttl = "1h"\n}\nservice_identity { aud = ["another"] }\n'
    with Agent(False, consul=f'token = "{own}"\n{identities}') as agent:
        agent.run('logins')
        allocation = agent.wait('logins', 'running')[0]
        seen = dict(re.findall(r'(\w+)=(.*)', host.until(
            'the task prints', lambda: 'file=' in (text := agent.logs(allocation, 'main')) and text)))
        results.equal('the key', seen['name'], 'corner')
        results.equal('the file', seen['file'], seen['token'])
        results.equal('the role', consul('/acl/token/self', token=seen['token'])['Roles'][0]['Name'], 'nomad-default-tasks')
        host.until('Consul has the service', lambda: consul('/catalog/service/shop'))
        before = logins()
        results.equal('the logins', sorted(before), ['shop', 'task'])

        def follows(word: str) -> None:
            consul('/kv/shop/name', word.encode())
            host.until(f'the template has {word}', lambda: f'name={word}' in agent.logs(allocation, 'main'))
        agent.stop()
        agent.start()
        follows('market')
        results.equal('the logins after a restart', logins(), before)
        host.http(f'{host.CONSUL}/acl/token/{before["task"]}', method='DELETE', headers={'X-Consul-Token': ROOT})
        consul('/kv/shop/name', b'ends the blocking query')
        host.until('the task logs in again', lambda: 'task' in logins())
        follows('mall')
        agent.ask('/v1/job/logins', method='DELETE')
        host.until('the tokens are deleted', lambda: not logins())
    setup_consul('-destroy')
    results.equal('what setup -destroy leaves', consul('/acl/auth-methods') + consul('/acl/roles'), [])


def with_vault(results: Results) -> None:
    address = 'http://127.0.0.1:8200'
    host.start('vault', programs.path('vault'), 'server', '-dev', '-dev-no-store-token', '-dev-root-token-id', ROOT)
    for path in ('reader/db', 'other'):
        host.until('Vault takes a secret', lambda path=path: host.http(
            f'{address}/v1/secret/data/default/{path}', {'data': {'word': 'mine'}}, 'POST', {'X-Vault-Token': ROOT})[0] == 200)
    with Agent(False) as agent:
        os.environ.update(VAULT_ADDR=address, VAULT_TOKEN=ROOT)
        first, second = (agent.command('setup', 'vault', '-y') for _ in range(2))
        results.check(first[0] == 0 and 'Kept' not in first[1], f'setup vault: {first}')
        results.check(second[0] == 0 and 'Created' not in second[1], f'setup vault again: {second}')
        block = first[1][first[1].find('vault {'):].replace('<the address of Vault>', address)
        del os.environ['VAULT_TOKEN']
    with Agent(False, more=block) as agent:
        agent.run('reader')
        results.equal('the output', agent.output('reader'), {
            'reader/main': 'complete', 'reader/main/main/own': 'mine', 'reader/main/main/other': '403'})
        os.environ['VAULT_TOKEN'] = ROOT
        results.equal('setup -destroy', agent.command('setup', 'vault', '-y', '-destroy'),
                      (0, 'Deleted the policy nomad-workloads\nDeleted the auth method jwt-nomad\n'))


SCENARIOS = [Scenario('consul-login', ['consul', 'openssl'], with_consul), Scenario('vault-login', ['vault'], with_vault)]
