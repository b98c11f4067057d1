# SPDX-License-Identifier: MPL-2.0
"""Tasks and services log in to a Consul and a Vault that `nomad setup` has prepared."""
import os
import re
from typing import Any

import host
import programs
from agent import Agent
from comparison import Results, Scenario
from templates import CONSUL

ROOT = '11111111-1111-1111-1111-111111111111'
ACL = f'acl {{\nenabled = true\ndefault_policy = "deny"\ntokens {{\ninitial_management = "{ROOT}"\nagent = "{ROOT}"\n}}\n}}'
# The agent may not read keys.
AGENT_RULES = 'agent_prefix "" { policy = "read" }\nnode_prefix "" { policy = "write" }\nservice_prefix "" { policy = "write" }'


def consul(path: str, body: Any = None, token: str = ROOT) -> Any:
    return host.http(CONSUL + path, body, headers={'X-Consul-Token': token})[1]


def printed_block(results: Results, agent: Agent, neighbour: str) -> str:
    """Runs `nomad setup` twice, and returns the configuration that it prints."""
    first, second = (agent.command('setup', neighbour, '-y', program=programs.OURS) for _ in range(2))
    results.check(first[0] == 0 and 'Kept' not in first[1], f'setup {neighbour}: {first}')
    results.check(second[0] == 0 and 'Created' not in second[1], f'setup {neighbour} again: {second}')
    return first[1][first[1].find(neighbour + ' {'):]


def with_consul(results: Results) -> None:
    host.start('consul', programs.path('consul'), 'agent', '-dev', '-node', 'one', '-log-level', 'warn',
               '-hcl', 'disable_update_check = true', '-hcl', ACL)
    host.until('Consul takes a key', lambda: consul('/kv/shop/name', b'corner') is True)
    consul('/acl/policy', {'Name': 'agent', 'Rules': AGENT_RULES})
    own = consul('/acl/token', {'Policies': [{'Name': 'agent'}]})['SecretID']
    os.environ['CONSUL_HTTP_TOKEN'] = ROOT
    with Agent(False) as agent:
        block = printed_block(results, agent, 'consul').replace('consul {', f'consul {{\ntoken = "{own}"')
    del os.environ['CONSUL_HTTP_TOKEN']

    def logins() -> list[str]:
        return sorted((one.get('ServiceIdentities') or one['Roles'])[0].get('ServiceName', 'task')
                      for one in consul('/acl/tokens?authmethod=nomad-workloads'))

    def observe(agent: Agent) -> dict[str, Any]:
        host.until('the node has Consul', lambda: 'consul.version' in agent.get(
            '/v1/node/' + agent.get('/v1/nodes')[0]['ID'])['Attributes'])
        agent.run('logins')
        allocation = agent.wait('logins', 'running')[0]
        seen = dict(re.findall(r'(\w+)=(.*)', host.until(
            'the task prints', lambda: 'file=' in (text := agent.logs(allocation, 'main')) and text)))
        token = seen.pop('token')
        seen['file'] = seen['file'] == token
        seen['role'] = consul('/acl/token/self', token=token)['Roles'][0]['Name']
        host.until('Consul has the service', lambda: consul('/catalog/service/shop'))
        seen['logins'] = logins()
        if agent.name == 'ours':
            agent.stop()
            agent.start()
            consul('/kv/shop/name', b'market')
            host.until('the template follows', lambda: 'name=market' in agent.logs(allocation, 'main'))
            results.equal('the logins after a restart', logins(), seen['logins'])
        agent.ask('/v1/job/logins', method='DELETE')
        host.until('the tokens are deleted', lambda: not logins())
        return seen
    results.compare(observe, more=block)
    os.environ['CONSUL_HTTP_TOKEN'] = ROOT
    results.equal('setup -destroy', Agent(False).command('setup', 'consul', '-y', '-destroy')[0], 0)
    results.equal('what it leaves', consul('/acl/auth-methods') + consul('/acl/roles'), [])


def with_vault(results: Results) -> None:
    address = 'http://127.0.0.1:8200'
    host.start('vault', programs.path('vault'), 'server', '-dev', '-dev-no-store-token', '-dev-root-token-id', ROOT)
    for path in ('reader/db', 'other'):
        host.until('Vault takes a secret', lambda path=path: host.http(
            f'{address}/v1/secret/data/default/{path}', {'data': {'word': 'mine'}}, 'POST', {'X-Vault-Token': ROOT})[0] == 200)
    with Agent(False) as agent:
        os.environ.update(VAULT_ADDR=address, VAULT_TOKEN=ROOT)
        block = printed_block(results, agent, 'vault').replace('<the address of Vault>', address)
        del os.environ['VAULT_TOKEN']
    with Agent(False, more=block) as agent:
        agent.run('reader')
        results.equal('the output', agent.output('reader'), {
            'reader/main': 'complete', 'reader/main/main/own': 'mine', 'reader/main/main/other': '403'})
        os.environ['VAULT_TOKEN'] = ROOT
        results.equal('setup -destroy', agent.command('setup', 'vault', '-y', '-destroy'),
                      (0, 'Deleted the policy nomad-workloads\nDeleted the auth method jwt-nomad\n'))


SCENARIOS = [Scenario('consul-login', ['nomad', 'consul'], with_consul), Scenario('vault-login', ['vault'], with_vault)]
