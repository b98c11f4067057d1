# SPDX-License-Identifier: MPL-2.0
"""Hidden faults of running tasks, full disks and wrong clocks, and the usage that nodes keep."""
import functools
import json
import os
import signal
from typing import Any

from harness import host, programs
from harness.agent import Agent
from harness.client import await_state
from harness.fleet import Fleet, Member, job, running, submit
from harness.scenario import Results, Scenario
from kernel import containers
from kernel.outages import named

# `tail` keeps the endless line in memory until the kernel kills it.
LOSES_A_CHILD = 'tail /dev/zero; exec sleep 7100'
# The kernel kills the largest process. With less, that is the first process of an `exec` task under sanitizers.
HUNGRY_MB = 128
TOKEN = '0a9b8c7d-6e5f-4a3b-2c1d-0e9f8a7b6c5d'


def conditions(api: Agent, name: str) -> dict[str, Any]:
    return {one['Kind']: one for alloc in running(api, name) for one in alloc['TaskStates']['t'].get('Conditions', [])}


def await_conditions(api: Agent, name: str, *kinds: str, seconds: int = 90) -> dict[str, Any]:
    await_state(f'{name} has the conditions {kinds}', lambda: running(api, name) and list(conditions(api, name)) == list(kinds), seconds)
    return conditions(api, name)


def used(api: Agent, name: str) -> Any:
    tasks = (api.get(f'/v1/job/{name}/usage') or {}).get('Tasks')
    return tasks[0] if tasks else None


def stop_jobs(api: Member, *names: str) -> None:
    """Otherwise their control groups would outlive the scenario."""
    for name in names:
        containers.stop(api, name)


def stop_process(mark: str) -> int:
    pid = max(host.until(f'the process {mark} runs', lambda: named(mark)))
    os.kill(pid, signal.SIGSTOP)
    return pid


def hidden_faults(results: Results) -> None:
    api = Fleet(1, 1).api
    api.ask('/v1/var/nomad/jobs/secret', {'Items': {'word': 'one'}})
    submit(api, job('secret', task='''template {
        data        = "{{ with nomadVar \\"nomad/jobs/secret\\" }}{{ .word }}{{ end }}"
        destination = "secrets/word"
        wait {
          min = "100ms"
          max = "200ms"
        }
    }'''))
    submit(api, job('hungry', LOSES_A_CHILD, driver='exec', memory=HUNGRY_MB))
    submit(api, job('stuck', 'sleep 7101 & wait'))
    submit(api, job('well'))
    api.wait('secret', 'running')
    api.ask('/v1/var/nomad/jobs/secret', method='DELETE')
    stop_process('7101')
    await_conditions(api, 'hungry', 'oom_kills')
    results.equal('the stopped process', await_conditions(api, 'stuck', 'process_stopped')['process_stopped']['Subject'], 'sleep')
    results.equal('what is missing', await_conditions(api, 'secret', 'template_missing')['template_missing']['Subject'],
                  'variable nomad/jobs/secret')
    results.equal('the conditions of a sound task', conditions(api, 'well'), {})
    for name, cause in [('hungry', 'OOM'), ('stuck', 'SIGSTOP'), ('secret', 'nomad/jobs/secret')]:
        host.until(f'why names the fault of {name}', lambda name=name, cause=cause: cause in api.command('why', name)[1])
    results.equal('the stored OOM kills', used(api, 'hungry')['Use']['OOMKills'], 1)
    said = api.command('top')[1]
    results.check('memory = 192 (1 OOM kill)' in said, f'top suggests no more memory: {said}')
    stop_jobs(api, 'secret', 'hungry', 'stuck', 'well')


def faults_end(results: Results) -> None:
    cluster = Fleet(1, 1, patient=True)
    api, client = cluster.api, cluster.clients[0]
    submit(api, job('hungry', f'[ -e local/ran ] && exec sleep 1000; touch local/ran; {LOSES_A_CHILD}', driver='exec', memory=HUNGRY_MB))
    submit(api, job('stuck', 'exec sleep 7101'))
    pid = stop_process('7101')
    kills = await_conditions(api, 'hungry', 'oom_kills')
    await_conditions(api, 'stuck', 'process_stopped')
    client.stop()
    os.kill(pid, signal.SIGCONT)
    client.start()
    await_conditions(api, 'stuck')
    results.equal('the condition after a restart of the agent', conditions(api, 'hungry'), kills)
    api.command('alloc', 'restart', running(api, 'hungry')[0]['ID'])
    await_conditions(api, 'hungry')
    stop_jobs(api, 'hungry', 'stuck')


def container_faults(results: Results, engine: str) -> None:
    containers.push_tools()
    if engine == 'docker':
        host.start_docker()
    api = containers.node(engine)
    submit(api, containers.container('slow', 'while :; do :; done', 'cpu_hard_limit = true').replace('cpu = 20', 'cpu = 200'))
    submit(api, containers.container('hungry', LOSES_A_CHILD))
    submit(api, containers.container('stuck', 'sleep 7101 & wait'))
    pid = stop_process('7101')
    await_conditions(api, 'hungry', 'oom_kills')
    await_conditions(api, 'stuck', 'process_stopped')
    os.kill(pid, signal.SIGCONT)
    await_conditions(api, 'stuck')
    await_conditions(api, 'slow', 'cpu_throttled', seconds=150)
    use = used(api, 'slow')['Use']
    results.check(use['ThrottledSeconds'] > use['Seconds'] / 4 and 100 < use['CPU'] < 300, f'the usage of a throttled task is {use}')
    stop_jobs(api, 'slow', 'hungry', 'stuck')


def engine_disk(results: Results) -> None:
    disk = host.WORK / 'docker'
    host.shell(f'mkdir {disk}; mount -t tmpfs -o size=2g tmpfs {disk}')
    host.start_dockerd()
    api = containers.node('docker', name='node')
    host.shell(f'mount -o remount,size=20m {disk}; cat /dev/zero >{disk}/ballast 2>/dev/null || true')
    await_state('the problem names the disk of the engine', lambda: str(disk) in str(api.get('/v1/problems')))
    results.equal('the conditions', machine_conditions(api), {'node': ['disk_full']})


def disk_problems(api: Agent) -> dict[str, Any]:
    return {one['Kind']: one for one in api.get('/v1/problems') or [] if 'disk' in one['Cause']}


def growing_volume(results: Results) -> None:
    """The machine has both roles, and its disk is full after five minutes."""
    disk = host.WORK / 'node'
    host.shell(f'mkdir {disk}; mount -t tmpfs -o size=800m tmpfs {disk}; mkdir {disk}/uploads {disk}/archive;'
               f'fallocate -l 200M {disk}/archive/old')
    api = containers.node('builtin', name='node', client=''.join(
        f'host_volume "{name}" {{ path = "{disk}/{name}" }}\n' for name in ('uploads', 'archive')))
    writer = host.start('writer', 'sh', '-c', f'while sleep 1; do head -c 2000000 /dev/zero >>{disk}/uploads/file; done')
    early = await_state('the disk is announced', lambda: disk_problems(api), 150)['node']
    results.check(os.statvfs(disk).f_bavail > os.statvfs(disk).f_blocks / 4, 'the disk is announced when it is almost full')
    results.check('volume uploads' in early['Detail'] and 'will be full at' in early['Detail'], f'the problem is {early}')
    results.check(f'{disk}/uploads' in early['Remedy'] and 'system gc' not in early['Remedy'], f'the remedy is {early["Remedy"]}')
    writer.kill()
    host.shell(f'fallocate -l {os.statvfs(disk).f_bavail * os.statvfs(disk).f_frsize - (40 << 20)} {disk}/uploads/more')
    await_state('the disk is nearly full', lambda: any('nearly full' in one['Summary'] for one in disk_problems(api).values()))
    await_state('one problem names the volume', lambda: ['volume uploads' in one['Detail'] for one in disk_problems(api).values()] == [True])
    host.shell(f'rm {disk}/uploads/*')
    await_state('the problem has ended', lambda: not disk_problems(api), 120)


def full_container(results: Results, engine: str) -> None:
    containers.push_tools()
    disk = host.WORK / ('docker' if engine == 'docker' else 'node')
    host.shell(f'mkdir {disk}; mount -t tmpfs -o size=500m tmpfs {disk}')
    if engine == 'docker':
        host.start_dockerd()
    api = containers.node(engine, name='node')
    submit(api, containers.container('quiet', 'exec sleep 1000', group='ephemeral_disk { size = 110 }'))
    submit(api, containers.container('chatty', 'head -c 450m /dev/zero >/application.log; exec sleep 1000', memory=600))
    problem = await_state('a job is named', lambda: disk_problems(api).get('job'), 90)
    results.equal('the job, and its cause', (problem['Name'], problem['Cause']), ('chatty', 'disk_filling'))
    results.check('outside its volumes' in problem['Detail'], f'the problem is {problem}')
    results.check('chatty' not in json.dumps(api.get('/v1/node/' + api.get('/v1/nodes')[0]['ID'])), 'the node names the job')
    stop_jobs(api, 'quiet', 'chatty')


def restart(member: Member, clock: str = '+0') -> None:
    member.stop()
    library = host.shell('faketime -f +0 printenv LD_PRELOAD').strip()
    member.process = host.start(member.name, programs.OURS, 'agent', '-config', member.config,
                                env={**os.environ, 'LD_PRELOAD': library, 'FAKETIME': clock, 'FAKETIME_DONT_FAKE_MONOTONIC': '1'})


def machine_conditions(api: Agent) -> dict[str, list[str]]:
    found = {node['Name']: node['Conditions'] for node in api.get('/v1/nodes') or [] if 'Conditions' in node}
    code, said = api.command('operator', 'sql', '-json', "SELECT doc FROM record WHERE name = 'server_conditions'")
    for [doc] in (json.loads(said)['Rows'] or []) if code == 0 else []:
        found |= {one['Name']: one['Conditions'] for one in (json.loads(doc)['Servers'] or {}).values()}
    return {name: [one['Kind'] for one in some] for name, some in found.items()}


def machines(results: Results) -> None:
    host.shell(f'cd {host.WORK}; mkdir s1 c0; mount -t tmpfs -o size=3g none s1; mount -t tmpfs -o nr_inodes=5000 none c0')
    cluster = Fleet(3, 2)
    api = cluster.api
    results.equal('the conditions of sound machines', machine_conditions(api), {})
    host.shell(f'cd {host.WORK}; mount -o remount,size=$(($(du -sm s1 | cut -f1) + 150))m s1; fallocate -l 140M s1/ballast;'
               'mkdir c0/many; cd c0/many; seq 4800 | xargs touch')
    # A client takes the time from the server that it talks to, so both report to another one first.
    cluster.servers[2].stop()
    restart(cluster.clients[1], '-30')
    host.until('both clients have a condition', lambda: machine_conditions(api).keys() >= {'c0', 'c1'})
    restart(cluster.servers[2], '+5m')
    wanted = {'s1': ['disk_full'], 's2': ['clock_wrong'], 'c0': ['inodes_full'], 'c1': ['clock_wrong']}
    host.until(f'the conditions are {wanted}', lambda: machine_conditions(api) == wanted)
    host.shell(f'cd {host.WORK}; rm -r s1/ballast c0/many')
    restart(cluster.servers[2])
    restart(cluster.clients[1])
    host.until('all conditions have ended', lambda: api.get('/v1/nodes') and not machine_conditions(api))


def past_usage(results: Results) -> None:
    cluster = Fleet(1, 2, token=TOKEN)
    api, (first, second) = cluster.api, cluster.clients
    api.ask('/v1/namespace/other', {'Name': 'other'})
    submit(api, job('web', top='type = "system"'))
    submit(api, job('hidden', top='namespace = "other"'))
    await_state('both instances are measured', lambda: (used(api, 'web') or {}).get('Running') == 2)
    host.until('top shows all namespaces', lambda: 'other/hidden' in api.command('top')[1])
    code, said = api.command('job', 'usage', 'web', '-since', '24h')
    results.check(code == 0 and ' c0 ' in said and ' c1 ' in said, f'job usage exits with {code}: {said}')
    results.equal('the status for a malformed time', api.ask('/v1/usage?since=soon')[0], 400)

    api.ask('/v1/acl/policy/reader', {'Name': 'reader', 'Rules': 'namespace "default" { policy = "read" }'})
    api.token = api.ask('/v1/acl/token', {'Type': 'client', 'Policies': ['reader']})[1]['SecretID']
    node = running(api, 'web')[0]['NodeID']
    for path in ('/v1/usage?namespace=*', f'/v1/client/usage?namespace=*&node_id={node}'):
        report = api.get(path)
        results.equal(f'what a reader gets from {path}', ([task['JobID'] for task in report['Tasks']], report['Nodes'] or []), (['web'], []))
    results.equal('the status for a job of another namespace', api.ask('/v1/job/hidden/usage?namespace=other')[0], 403)
    api.token = TOKEN

    for path in ('web?purge=true', 'hidden?purge=true&namespace=other'):
        api.ask(f'/v1/job/{path}', method='DELETE')
    host.until('the allocations are collected', lambda: api.ask('/v1/system/gc', {}) and not api.get('/v1/allocations?namespace=*')
               and used(api, 'web')['Running'] == 0)
    results.equal('the instances of a purged job', len(used(api, 'web')['Instances']), 2)
    first.stop()
    second.stop()
    for file in (host.WORK / 'c1/client').glob('usage.db*'):
        file.write_bytes(b'damaged' * 1000)
    first.start()
    await_state('the first node answers', lambda: used(api, 'web'))
    code, said = api.command('job', 'usage', 'web')
    results.check(code == 2 and 'No usage from node c1' in said and ' c0 ' in said, f'job usage exits with {code}: {said}')
    second.start()
    await_state('the node with the damaged database measures again', lambda: len((api.get('/v1/usage') or {}).get('Nodes') or []) == 2)
    results.equal('the status for an unknown job', api.ask('/v1/job/never/usage')[0], 404)


def sealed_vault(results: Results) -> None:
    vault = 'http://127.0.0.1:8200'
    host.start('vault', programs.path('vault'), 'server', '-dev', '-dev-root-token-id=root', '-dev-no-store-token')

    def ask_vault(path: str, body: Any) -> int:
        return host.http(f'{vault}/v1/{path}', body, headers={'X-Vault-Token': 'root'})[0]
    host.until('Vault has the secret', lambda: ask_vault('secret/data/web', {'data': {'word': 'one'}}) == 200)
    ask_vault('sys/policies/acl/web', {'policy': 'path "secret/*" { capabilities = ["read"] }'})
    with Agent(False, more=f'vault {{\nenabled = true\naddress = "{vault}"\ntoken = "root"\n}}') as api:
        submit(api, job('web', task='''vault { policies = ["web"] }
            template {
              data        = "{{ with secret \\"secret/data/web\\" }}{{ .Data.data.word }}{{ end }}"
              destination = "secrets/word"
            }'''))
        api.wait('web', 'running')
        ask_vault('sys/seal', {})
        detail = await_conditions(api, 'web', 'template_source')['template_source']['Detail']
        results.check('secret/data/web' in detail and 'sealed' in detail, f'the condition says: {detail}')
        key = (host.WORK / 'vault.log').read_text().split('Unseal Key: ')[1].split()[0]
        ask_vault('sys/unseal', {'key': key})
        await_conditions(api, 'web')


SCENARIOS = [
    Scenario('hidden-faults', [], hidden_faults),
    Scenario('hidden-faults-end', [], faults_end),
    Scenario('hidden-faults-builtin', containers.NEEDS, functools.partial(container_faults, engine='builtin')),
    Scenario('hidden-faults-docker', [*containers.NEEDS, 'dockerd'], functools.partial(container_faults, engine='docker')),
    Scenario('hidden-faults-vault', ['vault'], sealed_vault),
    Scenario('machine-conditions', ['faketime'], machines),
    Scenario('engine-disk', ['dockerd'], engine_disk),
    Scenario('growing-volume', [], growing_volume),
    Scenario('full-container-builtin', containers.NEEDS, functools.partial(full_container, engine='builtin')),
    Scenario('full-container-docker', [*containers.NEEDS, 'dockerd'], functools.partial(full_container, engine='docker')),
    Scenario('past-usage', [], past_usage),
]
