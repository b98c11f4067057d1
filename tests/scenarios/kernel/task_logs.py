# SPDX-License-Identifier: MPL-2.0
"""Logs of removed allocations, and logs on their way to rsyslog and journald."""
import json
import re
import signal
import subprocess
import uuid

from harness import host, programs
from harness.agent import Agent
from harness.client import await_state
from harness.fleet import CLIENT, Fleet, Member, job, submit
from harness.scenario import Results, Scenario

RSYSLOG = """global(workDirectory="{work}" DefaultNetstreamDriverCAFile="{work}/tls.crt"
  DefaultNetstreamDriverCertFile="{work}/tls.crt" DefaultNetstreamDriverKeyFile="{work}/tls.key")
module(load="imtcp" StreamDriver.Name="ossl" StreamDriver.Mode="1" StreamDriver.AuthMode="x509/certvalid")
module(load="mmpstrucdata")
input(type="imtcp" address="127.0.0.1" port="6514")
template(name="fields" type="string" string="%syslogseverity-text% %app-name% %$!rfc5424-sd!nomad@32473!job% %$!rfc5424-sd!nomad@32473!group% %$!rfc5424-sd!nomad@32473!task% %msg%\\n")
action(type="mmpstrucdata")
action(type="omfile" file="{work}/received" template="fields")
"""


def client(fleet: Fleet, name: str, settings: str, more: str = '') -> Member:
    text = CLIENT.format(servers=f'["{host.ADDRESS}:5001"]', docker=host.DOCKER, first=20000, last=20999, no_docker=',docker')
    node = Member(name, 6000, more + text.replace('client {', f'client {{\ngc_disk_usage_threshold = 100\ntask_logs {{\n{settings}\n}}', 1), fleet.api.token)
    await_state('the node is ready', lambda: [one['Status'] for one in fleet.api.get('/v1/nodes') or []] == ['ready'])
    return node


def run(api: Agent, name: str, script: str, task: str = '') -> str:
    submit(api, job(name, script, top='type = "batch"', task=task))
    return str(api.wait(name, 'complete')[0]['ID'])


def lines(api: Agent, *words: str) -> list[str]:
    return re.findall(r' \| (.*)', api.command('job', 'logs', *words)[1])


def kept(results: Results) -> None:
    fleet = Fleet(1, 0, token=str(uuid.uuid4()))
    api, node = fleet.api, client(fleet, 'c', 'disk_budget = "1MB"', 'acl { enabled = true }\n')
    first = run(api, 'first', 'seq 9; until grep -q 9 $NOMAD_ALLOC_DIR/logs/t.stdout.0; do sleep 0.05; done; sleep 1; seq 10 12')
    node.ask('/v1/client/gc')
    results.check(not (host.WORK / 'c/alloc' / first).exists(), 'the directory is still there')
    results.equal('alloc logs after the removal', api.command('alloc', 'logs', first)[1].split()[-1:], ['12'])
    api.command('job', 'stop', '-purge', '-detach', 'first')
    host.until('the servers have forgotten it', lambda: api.ask('/v1/system/gc', method='PUT') and api.ask(f'/v1/allocation/{first}')[0] == 404)
    node.stop()
    node.start()
    host.until('the node answers', lambda: len(lines(api, 'first')) == 12)
    results.equal('context lines', lines(api, '-grep', '^[35]$', '-C', '1', 'first'), list('23456'))
    ninth = json.loads(api.command('job', 'logs', '-json', '-grep', '9', 'first')[1])['Time']
    results.equal('the last lines up to a time', lines(api, '-until', ninth, '-n', '2', 'first'), ['8', '9'])
    results.equal('a job that never was', (api.command('job', 'logs', 'never')[0], api.ask('/v1/job/never/logs?follow=true')[0]), (1, 404))

    api.ask('/v1/acl/policy/other', {'Name': 'other', 'Rules': 'namespace "other" { capabilities = ["read-logs", "read-job"] }'})
    stranger = {'X-Nomad-Token': api.ask('/v1/acl/token', {'Type': 'client', 'Policies': ['other']})[1]['SecretID']}
    for url, status in ((f'{api.url}/v1/job/first/logs', 403), (f'{api.url}/v1/job/first/logs?namespace=other', 404),
                        (f'{node.url}/v1/client/fs/logs/{first}?task=t&type=stdout&namespace=other', 403)):
        results.equal(f'{url} with the token of another namespace', host.http(url, None, None, stranger)[0], status)

    for name in ('second', 'third'):
        run(api, name, 'seq 100000')
        node.ask('/v1/client/gc')
    code, said = api.command('job', 'logs', 'second')
    results.check(code == 0 and 'Node c: the logs of 1 allocation up to' in said, f'of logs beyond the budget, the command says {said[:200]!r}')
    results.equal('the newest logs', lines(api, '-n', '1', 'third'), ['100000'])
    results.check(int(host.shell(f'du -sB1 {host.WORK}/c/client/logs').split()[0]) < 1_000_000, 'the logs exceed the budget')

    api.ask('/v1/acl/policy/logs', {'Name': 'logs', 'Rules': 'namespace "default" { capabilities = ["read-logs"] }'})
    reader = {'X-Nomad-Token': api.ask('/v1/acl/token', {'Type': 'client', 'Policies': ['logs']})[1]['SecretID']}
    node.stop()
    submit(api, job('elsewhere', top='constraint {\nattribute = "${meta.none}"\nvalue = "x"\n}'))
    said = str(host.http(f'{api.url}/v1/job/elsewhere/logs', None, None, reader)[1])
    results.check('may be missing' in said and '127.0.0' not in said, f'of a node that has stopped, a reader of logs is told {said[:300]!r}')


def start_rsyslog() -> subprocess.Popen[bytes]:
    return host.start('rsyslog', programs.path('rsyslogd'), '-n', '-i', 'NONE', '-f', host.write('rsyslog.conf', RSYSLOG.format(work=host.WORK)))


def received(name: str) -> list[str]:
    return [line for line in (host.WORK / 'received').read_text().splitlines() if f' {name} {name} g t ' in line]


def counted(node: Member, name: str) -> float:
    found = re.search(rf'^nomad_client_task_logs_{name}{{.*"syslog".*}} (\S+)', str(node.get('/v1/metrics?format=prometheus')), re.M)
    return float(found[1]) if found else 0


def syslog(results: Results) -> None:
    host.shell(f"""cd {host.WORK}; touch received; openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout tls.key -out tls.crt \
        -subj /CN=logs -addext subjectAltName=IP:127.0.0.1 2>/dev/null""")
    fleet, files = Fleet(1, 0), f'{host.WORK}/tls'
    api, node = fleet.api, client(fleet, 'c', f'syslog {{\naddress = "tls://127.0.0.1"\nca_file = "{files}.crt"\ncert_file = "{files}.crt"\nkey_file = "{files}.key"\n}}',
                                  'telemetry { prometheus_metrics = true }\n')
    run(api, 'early', 'echo out; printf err >&2')
    node.ask('/v1/client/gc')
    await_state('the outage is shown', lambda: counted(node, 'receiver_failing') == 1)
    node.stop()
    receiver = start_rsyslog()
    node.start()
    host.until('the lines from before have arrived', lambda: len(received('early')) == 2)

    receiver.send_signal(signal.SIGSTOP)
    line = 'x' * 990
    run(api, 'loud', f'seq -f "%08g {line}" 30000', 'logs {\nmax_files = 2\nmax_file_size = 1\n}')
    await_state('the loss is counted', lambda: counted(node, 'dropped_bytes') > 0)
    receiver.send_signal(signal.SIGCONT)
    host.until('the last line has arrived', lambda: any(f'00030000 {line}' in one for one in received('loud')))
    told = sum(int(found[1]) for one in received('loud') if (found := re.search(r'^warning .* about (\d+) bytes', one)))
    missing = 30_000_000 - 1000 * sum(line in one for one in received('loud'))
    # A deleted file counts as full, but it may have ended up to 8 KiB early, at the end of a line.
    results.check(0 <= told - missing <= 8192 * (told // 2**20 + 1), f'{missing} bytes are missing, and the receiver was told of {told}')
    results.check('bytes of task logs were dropped' in (host.WORK / 'c.log').read_text(), 'the agent has not logged the loss')
    results.equal('the first messages', sorted(received('early')), ['err early early g t err', 'info early early g t out'])


def journald(results: Results) -> None:
    host.shell('mkdir -p /run/systemd/journal /run/log/journal; mount -t tmpfs tmpfs /var/log; mount -t tmpfs tmpfs /etc/systemd')
    host.shell('printf "[Journal]\\nReadKMsg=no\\nAudit=\\n" >/etc/systemd/journald.conf')
    host.shell(f'[ ! -e /etc/machine-id ] || mount --bind {host.write("machine-id", uuid.uuid4().hex + chr(10))} /etc/machine-id')
    host.start('journald', programs.path('systemd-journald'))
    fleet = Fleet(1, 0)
    client(fleet, 'c', 'journald = true')
    alloc = run(fleet.api, 'noted', 'seq 2000; echo bad >&2')

    def entries() -> list[dict[str, str]]:
        return [json.loads(one) for one in host.shell('journalctl -q -D /run/log/journal -o json NOMAD_JOB=noted NOMAD_GROUP=g NOMAD_TASK=t || true').splitlines()]

    host.until('all lines are in the journal', lambda: len(entries()) >= 2001)
    results.equal('standard output', [one['MESSAGE'] for one in entries() if one['PRIORITY'] == '6'], [str(i + 1) for i in range(2000)])
    results.equal('standard error', [(one['MESSAGE'], one['NOMAD_ALLOC_ID']) for one in entries() if one['PRIORITY'] == '3'], [('bad', alloc)])


SCENARIOS = [Scenario('kept-logs', [], kept), Scenario('syslog', ['rsyslogd', 'openssl'], syslog), Scenario('journald', ['systemd-journald'], journald)]
