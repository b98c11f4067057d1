# SPDX-License-Identifier: MPL-2.0
"""Takes a HashiCorp Nomad cluster over as docs/start/moving-from-nomad.md says."""
import os
import re
import subprocess
import threading
import uuid
from typing import Any

from harness import host, programs
from harness.agent import JOBS
from harness.client import await_state
from harness.machines import Machine, join_command, plug_in_switch
from harness.scenario import Results, Scenario

TOKEN = str(uuid.uuid4())
OLD = 'http://10.8.0.1:4646'
COMMON = """data_dir = "/var/lib/old"
disable_update_check = true
advertise {{
  http = "{ip}"
  rpc  = "{ip}"
  serf = "{ip}"
}}
acl {{ enabled = true }}
consul {{
  server_auto_join = false
  client_auto_join = false
  auto_advertise   = false
}}
"""
SERVER = 'server {\n enabled = true\n bootstrap_expect = 1\n}\n'
CLIENT = """client {{
  enabled           = true
  servers           = ["10.8.0.1"]
  network_interface = "eth0"
  cpu_total_compute = 20000
  options           = {{ "fingerprint.denylist" = "env_aws,env_gce,env_azure,env_digitalocean", "driver.allowlist" = "exec" }}
  chroot_env        = {{ {root} }}
}}
"""


def old(path: str, body: Any = None, method: str | None = None) -> Any:
    status, answer = host.http(OLD + path, body, method, {'X-Nomad-Token': TOKEN})
    assert status == 200 or (body is None and method is None), f'{path}: {answer}'
    return answer if status == 200 else None


def old_command(machine: Machine, words: str) -> str:
    return machine.ok(f'NOMAD_ADDR={OLD} NOMAD_TOKEN={TOKEN} {programs.path("nomad")} {words}')


def small_root(postgres: str) -> str:
    libraries = programs.libraries(f'{postgres}/postgres', f'{postgres}/initdb')
    paths = {*libraries, os.path.dirname(postgres), '/usr/share/postgresql', '/usr/share/zoneinfo', '/etc/passwd'}
    return ', '.join([f'"{host.WORK}/tools" = "/bin"', *(f'"{os.path.realpath(path)}" = "{path}"' for path in sorted(paths))])


def fill_old_cluster(machine: Machine, postgres: str) -> str:
    """Returns the secret of a token that reads the namespace shop."""
    old('/v1/node/pool/big', {'Name': 'big', 'Meta': {'size': 'xl'}})
    old('/v1/namespace/shop', {'Name': 'shop', 'Description': 'the shop'})
    old('/v1/operator/scheduler/configuration', {'SchedulerAlgorithm': 'binpack', 'PreemptionConfig': {'BatchSchedulerEnabled': True}})
    old('/v1/acl/policy/reader', {'Name': 'reader', 'Rules': 'namespace "shop" { policy = "read" }'})
    old('/v1/acl/role', {'Name': 'staff', 'Policies': [{'Name': 'reader'}]})
    key = host.shell('openssl genrsa 2048 2>/dev/null | openssl rsa -pubout 2>/dev/null')
    old('/v1/acl/auth-method', {'Name': 'ci', 'Type': 'JWT', 'TokenLocality': 'local', 'MaxTokenTTL': '1h', 'Config': {'JWTValidationPubKeys': [key]}})
    old('/v1/acl/binding-rule', {'AuthMethod': 'ci', 'BindType': 'role', 'BindName': 'staff'})
    old('/v1/acl/token', {'Name': 'brief', 'Type': 'client', 'Policies': ['reader'], 'ExpirationTTL': '1h'})
    old('/v1/var/nomad/jobs/web?namespace=shop', {'Items': {'word': 'hush'}})
    machine.write('rows.hcl', 'type = "host"\nname = "rows"\nplugin_id = "mkdir"\nparameters {\nuid = "65534"\nmode = "0700"\n}')
    machine.write('once.nomad', 'job "once" {\ntype = "batch"\ntask "t" {\ndriver = "exec"\nconfig { command = "/bin/true" }\n}\n}')
    for words in ('volume create rows.hcl', 'job run -detach once.nomad', f'job run -detach {JOBS}/periodic.nomad',
                  f'job run -detach {JOBS}/moved_web.nomad', f'job run -detach -var postgres={postgres} {JOBS}/moved_db.nomad'):
        old_command(machine, words)
    host.until('the batch job has finished', lambda: old('/v1/job/once')['Status'] == 'dead')
    return str(old('/v1/acl/token', {'Name': 'clerk', 'Type': 'client', 'Roles': [{'Name': 'staff'}]})['SecretID'])


class Visitors(threading.Thread):
    """Ask for the page as a load balancer that knows both clusters would."""

    def __init__(self, new: Machine) -> None:
        super().__init__(daemon=True)
        self.new, self.answers, self.stopping = new, list[bool](), threading.Event()

    def visit(self) -> bool:
        path = '/v1/service/web?namespace=shop'
        return any(host.http(f'http://{one["Address"]}:{one["Port"]}/')[1] == 'hush' for one in [*(old(path) or []), *(self.new.get(path) or [])])

    def run(self) -> None:
        while not self.stopping.wait(0.05):
            self.answers.append(self.visit())


def moving(results: Results) -> None:
    plug_in_switch()
    server, worker, spare = Machine('server', 1), Machine('worker', 2), Machine('spare', 3)
    postgres = os.path.dirname(os.path.realpath(programs.path('postgres')))
    agents = {}
    for machine, role in ((server, SERVER), (worker, CLIENT.format(root=small_root(postgres)))):
        machine.write('old.hcl', COMMON.format(ip=machine.ip) + role)
        agents[machine] = host.start(f'old-{machine.name}', *machine.words(f'exec {programs.path("nomad")} agent -config old.hcl'))
    host.until('there is a first token', lambda: host.http(OLD + '/v1/acl/bootstrap', {'BootstrapSecret': TOKEN})[0] == 200)
    host.until('the old node is ready', lambda: [node for node in old('/v1/nodes') or [] if node['Status'] == 'ready'])
    clerk = fill_old_cluster(server, postgres)

    def sql(statement: str) -> str:
        done = subprocess.run([f'{postgres}/psql', '-h', worker.ip, '-U', 'admin', '-qAtc', statement, 'postgres'], capture_output=True, text=True)
        return done.stdout.strip()
    host.until('the database answers', lambda: sql('select 1'))
    sql('create table rows as select generate_series(1, 1000)')

    printed = spare.set_up('nomad cluster init')
    visitors = Visitors(spare)
    host.until('the page answers', visitors.visit)
    visitors.start()
    command = f'NOMAD_FROM_TOKEN={TOKEN} nomad operator import -from {OLD}'
    results.check('management token' in spare.run(command.replace(TOKEN, clerk))[1], 'a lesser token is taken')
    plan = spare.ok(f'{command} -plan -config {worker.home}/old.hcl')
    results.check('shop/web' in plan and 'would take the configuration' in plan and spare.get('/v1/jobs?namespace=*') == [], plan)
    carried = spare.ok(command)
    results.check(bool(re.search(r'rows on worker +waits', carried)), carried)
    again = spare.ok(command)
    results.check('0 carried, 0 updated' in again, f'repeated: {again}')
    spare.ok('nomad system gc')
    results.equal('the jobs', {job['ID']: job['Stop'] for job in spare.get('/v1/jobs?namespace=*')}, {'db': True, 'periodic': True, 'web': True})
    results.equal('the allocations', spare.get('/v1/allocations?namespace=*'), [])
    results.equal('the text of the job', spare.get('/v1/job/web/submission?namespace=shop&version=0')['Source'], (JOBS / 'moved_web.nomad').read_text())
    results.check('web' in spare.ok(f'NOMAD_TOKEN={clerk} nomad job status -namespace shop'), 'an old token has no rights')
    results.equal('the algorithm', spare.get('/v1/operator/scheduler/configuration')['SchedulerConfig']['SchedulerAlgorithm'], 'binpack')
    results.equal('the binding rules', [rule['AuthMethod'] for rule in spare.get('/v1/acl/binding-rules')], ['ci'])
    old('/v1/var/late', {'Items': {'a': 'b'}})
    results.check('1 carried, 0 updated' in spare.ok(command), 'it does not catch up')
    for job in ('db', 'once'):
        results.equal(f'the exit code for starting {job}', spare.run(f'{command} -start {job}')[0], 2)

    spare.ok(f'{command} -namespace shop -start web -overlap')
    await_state('the new instance is healthy', lambda: (spare.get('/v1/job/web/deployment?namespace=shop') or {}).get('Status') == 'successful')
    for words in ('job stop -detach -namespace shop web', 'job stop -detach db', f'node drain -enable -yes -detach {old("/v1/nodes")[0]["ID"]}'):
        old_command(server, words)
    host.until('the old tasks have ended', lambda: all(one['ClientStatus'] == 'complete' for one in old('/v1/allocations?namespace=*')))
    agents[worker].terminate()
    agents[worker].wait()
    worker.set_up(join_command(printed, 'client'))
    await_state('the node is ready', lambda: [node['Status'] for node in spare.get('/v1/nodes')] == ['ready'] * 2)
    spare.ok(f'{command} -start db')
    host.until('the database answers again', lambda: sql('select 1'))
    results.equal('the rows', sql('select count(*) from rows'), '1000')
    visitors.stopping.set()
    visitors.join()
    results.check(len(visitors.answers) > 10 and all(visitors.answers), f'{visitors.answers.count(False)} of {len(visitors.answers)} visits failed')
    spare.ok('nomad job stop db; nomad job stop -namespace shop web')
    await_state('the tasks have ended', lambda: all(one['ClientStatus'] == 'complete' for one in spare.get('/v1/allocations?namespace=*')))


SCENARIOS = [Scenario('moving', ['nomad', 'postgres', 'openssl'], moving)]
