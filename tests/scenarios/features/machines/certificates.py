# SPDX-License-Identifier: MPL-2.0
"""Certificates that repair themselves, contexts with several servers, and `nomad cluster rotate-ca`."""
import json

from features.machines.cluster import tolerate_pauses
from harness import host
from harness.client import await_state
from harness.machines import Machine, join_command, plug_in_switch, recovery_key
from harness.scenario import Results, Scenario

TLS = '/etc/nomad.d/tls'
DATA = '/var/lib/nomad/server'


def voters(admin: Machine) -> int:
    return sum(one['Voter'] for one in (admin.get('/v1/operator/raft/configuration') or {}).get('Servers', []))


def ready(machine: Machine) -> bool:
    return '"Ready":true' in machine.run(f'curl -s --cacert {TLS}/ca.pem https://localhost:4646/v1/cluster')[1]


def names(machine: Machine) -> str:
    return machine.ok(f'openssl x509 -in {TLS}/agent.pem -noout -ext subjectAltName')


def names_and_contexts(results: Results) -> None:
    plug_in_switch()
    one, two, client = Machine('one', 1), Machine('two', 2), Machine('client', 3)
    code, said = one.run('nomad cluster init -foreground -san server.eu.nomad')
    results.check(code == 1 and 'reserved' in said and not one.files(), f'with the name of an agent: {said}')
    printed = one.set_up('nomad cluster init -no-client -san nomad.example.com -san 203.0.113.7')
    two.set_up(join_command(printed, 'server').replace('join', 'join -no-client -san nomad.example.com', 1))
    code, said = client.run(join_command(printed, 'client').replace('join', 'join -foreground -san nomad.example.com', 1))
    results.check(code == 1 and 'only for a server' in said, f'a client with -san: {said}')
    results.check('DNS:nomad.example.com' in names(one) and '203.0.113.7' in names(one), names(one))
    results.check('DNS:nomad.example.com' in names(two), names(two))

    # Nothing listens at the first address.
    client.ok(f'nomad context set -address https://{client.ip}:4646,https://{two.ip}:4646 -tls-server-name nomad.example.com '
              f'-ca-cert {one.home}{TLS}/ca.pem -token {one.token()} prod; nomad var put -out none kept word=hush')
    results.check('certificate' in client.run('nomad context set -tls-server-name other.example.com; nomad job status')[1], 'any name will do')
    one.ok('nomad cluster members')
    results.check(two.ip in one.ok('nomad context list'), 'the context has not learned of the second server')

    # The servers' certificates end, and one server gets another name.
    await_state('both vote', lambda: voters(one) == 2)
    for server in (one, two):
        server.crash()
        server.ok(f"""cd {TLS}; openssl x509 -x509toreq -in agent.pem -signkey agent-key.pem -copy_extensions copyall |
            openssl x509 -req -copy_extensions copyall -CA ca.pem -CAkey ca-key.pem -days 0 -out ended; mv ended agent.pem""")
    two.write('/etc/nomad.d/more.hcl', 'tls { subject_alt_names = ["two.example.com"] }')
    for server in (one, two):
        server.set_up('nomad cluster init')
    host.until('they have a leader', lambda: 'hush' in one.run('nomad var get kept')[1])
    results.check('DNS:two.example.com' in names(two), names(two))


def rotation(results: Results) -> None:
    plug_in_switch()
    one, two, gone, client = Machine('one', 1), Machine('two', 2), Machine('gone', 3), Machine('client', 4)
    printed = one.set_up('nomad cluster init -no-client')
    tolerate_pauses(one)
    for server in (two, gone):
        server.set_up(join_command(printed, 'server').replace('join', 'join -no-client', 1))
    client.set_up(join_command(printed, 'client'))
    one.ok('nomad var put -out none kept word=hush')
    await_state('all vote', lambda: voters(one) == 3)
    known = {path: gone.ok(f'cat {path}') for path in (f'{TLS}/ca.pem', f'{TLS}/ca-key.pem', f'{DATA}/serf.keyring', f'{DATA}/secrets.keyring')}
    gone.ok(f'cp -r {TLS} stolen')
    one.ok('nomad cluster remove gone')

    said = one.ok('nomad cluster rotate-ca')
    results.check('The rotation is complete' in said and 'Left behind' not in said, said)
    authority = one.ok(f'cat {TLS}/ca.pem')
    results.check(authority.count('BEGIN') == 1 and authority != known[f'{TLS}/ca.pem'], f'the CA is {authority}')
    for machine in (one, two, client):
        results.equal(f'the CA of {machine.name}', machine.ok(f'cat {TLS}/ca.pem'), authority)
        host.until(f'{machine.name} works with the new CA', lambda machine=machine: ready(machine))
    key = one.ok(f'cat {TLS}/ca-key.pem')
    for server in (one, two):
        results.check(server.ok(f'cat {TLS}/ca-key.pem') == key != known[f'{TLS}/ca-key.pem'] and key.count('BEGIN') == 1, 'the old key is kept')
        results.equal('the files with the new key', server.run(f'grep -rlF -- {key.split()[3]} {DATA}')[1], '')
        results.check(not set(json.loads(server.ok(f'cat {DATA}/serf.keyring'))) & set(json.loads(known[f'{DATA}/serf.keyring'])), 'gossip has its old key')
        results.check(json.loads(server.ok(f'cat {DATA}/secrets.keyring'))[0] not in known[f'{DATA}/secrets.keyring'], 'the old key wraps')
    results.check('hush' in one.ok('nomad var get kept'), 'the variable is lost')
    results.equal('the states of the root keys', sorted(root['State'] == 'active' for root in one.get('/v1/operator/keyring/keys')), [False, True])
    results.equal('the tickets', one.get('/v1/cluster/tickets'), [])
    handshake = gone.run(f'sleep 1 | openssl s_client -tls1_2 -connect {one.ip}:4647 -CAfile stolen/ca.pem -verify_return_error')
    results.check(handshake[0] != 0, 'a server shows a certificate of the old CA')

    # The rotation has made a backup, which the recovery key alone restores.
    backup = json.loads(one.ok('nomad cluster backup -json'))
    path = {'one': one, 'two': two}[backup['Server']].home / backup['Where'].removeprefix('/var/')
    one.crash()
    two.crash()
    fresh = Machine('fresh', 5)
    fresh.set_up(f'export NOMAD_RECOVERY_KEY={recovery_key(printed)}; nomad cluster init -no-client -restore {path}')
    results.equal('the restored CA', fresh.ok(f'cat {TLS}/ca.pem'), authority)
    results.check('hush' in fresh.ok('nomad var get kept'), 'the restored variable is lost')


def forced_rotation(results: Results) -> None:
    plug_in_switch()
    one, down = Machine('one', 1), Machine('down', 2)
    down.set_up(join_command(one.set_up('nomad cluster init -no-client'), 'client'))
    down.crash()
    before = one.ok(f'cat {TLS}/ca.pem')
    one.ok('nomad cluster rotate-ca -detach')
    host.until('the machine is named', lambda: 'Waiting for down.' in one.run('nomad cluster rotate-ca -status')[1])
    one.ok('nomad cluster rotate-ca -cancel')
    host.until('only the old CA is trusted', lambda: one.ok(f'cat {TLS}/ca.pem') == before)

    # The servers finish what was begun before a crash.
    one.ok('nomad cluster rotate-ca -force -detach')
    one.crash()
    one.set_up('nomad cluster init')
    said = host.until('it has ended', lambda: 'complete' in (said := one.run('nomad cluster rotate-ca -status')[1]) and said)
    results.check('must join again: down' in said, said)
    results.check(before not in one.ok(f'cat {TLS}/ca.pem'), 'the old CA is trusted')


SCENARIOS = [Scenario('names-and-contexts', [], names_and_contexts), Scenario('rotate-ca', [], rotation),
             Scenario('rotate-ca-forced', [], forced_rotation)]
