# SPDX-License-Identifier: MPL-2.0
"""Templates and secrets from a Vault of three servers with TLS, its PostgreSQL engine, and Consul."""
import os
from typing import Any

from comparison import compare
from harness import host, programs
from harness.agent import URL, Agent
from harness.scenario import Results, Scenario

VAULT_SERVER = """
disable_mlock = true
api_addr      = "https://127.0.0.1:82{n}0"
cluster_addr  = "https://127.0.0.1:82{n}1"
listener "tcp" {{
  address       = "127.0.0.1:82{n}0"
  tls_cert_file = "{work}/ca/ca.pem"
  tls_key_file  = "{work}/key.pem"
}}
storage "raft" {{
  path    = "{work}/vault{n}"
  node_id = "{n}"
  retry_join {{
    leader_api_addr     = "https://127.0.0.1:8200"
    leader_ca_cert_file = "{work}/ca/ca.pem"
  }}
}}
"""
# The agent speaks to a standby.
VAULT_BLOCK = f"""vault {{
  enabled               = true
  address               = "https://127.0.0.1:8210"
  ca_path               = "{host.WORK}/ca"
  jwt_auth_backend_path = "jwt-nomad/"
  default_identity {{
    aud          = ["vault.io"]
    ttl          = "1h"
    extra_claims = {{ workload = "${{job.namespace}}:${{job.id}}:${{node.datacenter}}" }}
  }}
}}"""


class Vault:
    def __init__(self) -> None:
        host.shell(f"""cd {host.WORK}; mkdir ca vault0 vault1 vault2
            openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=vault \\
              -addext subjectAltName=IP:127.0.0.1 -keyout key.pem -out ca/ca.pem 2>/dev/null""")
        self.token = ''
        for n in range(3):
            config = host.write(f'vault{n}.hcl', VAULT_SERVER.format(n=n, work=host.WORK))
            host.start(f'vault{n}', programs.path('vault'), 'server', '-config', config)
            server = f'https://127.0.0.1:82{n}0/v1/sys'
            host.until('Vault answers', lambda server=server: host.http(server + '/seal-status')[0] == 200)
            if n == 0:
                made = host.http(server + '/init', {'secret_shares': 1, 'secret_threshold': 1})[1]
                self.token, key = made['root_token'], made['keys'][0]
            host.until('Vault is unsealed', lambda server=server, key=key: (
                host.http(server + '/unseal', {'key': key}) and host.http(server + '/health?standbyok=true')[0] == 200))

    def write(self, path: str, **body: Any) -> None:
        answers = []

        def taken() -> bool:  # a new engine refuses requests for a moment
            answers.append(host.http(f'https://127.0.0.1:8200/v1/{path}', body, 'POST', {'X-Vault-Token': self.token}))
            return 200 <= answers[-1][0] < 300
        try:
            host.until(f'Vault takes {path}', taken, 30)
        except TimeoutError as error:
            raise TimeoutError(f'{error}: {answers[-1]}') from None


def start_postgres() -> None:
    folder = os.path.dirname(programs.path('postgres'))
    host.shell(f"""cd {host.WORK}; install -d -o nobody postgres
        runuser -u nobody -- {folder}/initdb -U admin -A trust --no-sync postgres >/dev/null
        runuser -u nobody -- {folder}/pg_ctl -D postgres -l postgres/log -o "-k {host.WORK}/postgres" -w start""")


def fill_vault(vault: Vault) -> None:
    vault.write('sys/mounts/kv', type='kv', options={'version': '2'})
    for word in ('old', 'new'):
        vault.write('kv/data/shop', data={'word': word, 'port': 80})
    vault.write('sys/mounts/pki', type='pki')
    vault.write('pki/root/generate/internal', common_name='root', key_type='ec', ttl='100h')
    vault.write('pki/roles/web', allow_any_name=True, key_type='ec', ttl='1h')
    vault.write('sys/mounts/db', type='database')
    vault.write('db/config/shop', plugin_name='postgresql-database-plugin', allowed_roles=['shop'],
                connection_url='postgresql://admin@127.0.0.1/postgres?sslmode=disable')
    vault.write('db/roles/shop', db_name='shop', default_ttl='1h',
                creation_statements=['CREATE ROLE "{{name}}" LOGIN PASSWORD \'{{password}}\''])
    vault.write('sys/policies/acl/all', policy='path "*" { capabilities = ["create", "read", "update", "list"] }')
    vault.write('sys/auth/jwt-nomad', type='jwt')
    vault.write('auth/jwt-nomad/role/tasks', role_type='jwt', bound_audiences=['vault.io'], user_claim='nomad_job_id',
                bound_claims={'/extra_claims/workload': 'default:vault:dc1'}, token_policies=['all'], token_period='30m')


def from_vault(results: Results) -> None:
    start_postgres()
    vault = Vault()
    fill_vault(vault)

    def observe(agent: Agent) -> dict[str, Any]:
        vault.write('auth/jwt-nomad/config', jwks_url=URL + '/.well-known/jwks.json', default_role='tasks')
        agent.ask('/v1/var/nomad/jobs/vault', {'Items': {'colour': 'green'}})
        agent.run('vault')
        return agent.output('vault')
    compare(results, observe, more=VAULT_BLOCK)


def from_consul(results: Results) -> None:
    host.start_consul()
    host.http(host.CONSUL + '/kv/shop/name?flags=7', b'corner')
    host.http(host.CONSUL + '/agent/service/register', {
        'Name': 'db', 'Port': 5432, 'Connect': {'Native': True}, 'TaggedAddresses': {'wan': {'Address': '192.0.2.1', 'Port': 1}}})

    def observe(agent: Agent) -> dict[str, Any]:
        agent.run('consul')
        return agent.output('consul')
    compare(results, observe, client='template { function_denylist = ["plugin", "writeToFile"] }')


SCENARIOS = [Scenario('vault', ['nomad', 'vault', 'postgres', 'openssl'], from_vault),
             Scenario('consul', ['nomad', 'consul'], from_consul)]
