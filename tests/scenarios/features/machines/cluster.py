# SPDX-License-Identifier: MPL-2.0
"""`nomad cluster`, `context` and `doctor` on bare machines."""
import json
import os
import re
import signal
import time
from typing import Any

from harness import host, programs
from harness.agent import JOBS
from harness.client import await_state
from harness.machines import SWITCH, Machine, join_command, plug_in_switch, recovery_key
from harness.scenario import Results, Scenario

BACKUPS = host.WORK / 'backups'


def pages(admin: Machine) -> list[str]:
    return sorted(str(host.http(f'http://{one["Address"]}:{one["Port"]}/')[1]).strip() for one in admin.get('/v1/service/page') or [])


def running(admin: Machine) -> dict[str, str]:
    return {one['NodeName']: one['ID'] for one in admin.get('/v1/job/page/allocations') or [] if one['ClientStatus'] == 'running'}


def voters(admin: Machine) -> list[str]:
    servers = (admin.get('/v1/operator/raft/configuration') or {}).get('Servers', [])
    return sorted(one['Node'].removesuffix('.global') for one in servers if one['Voter'])


def tolerate_pauses(admin: Machine) -> None:
    """By default a server is unhealthy after 200 ms of silence, for `doctor` and `cluster remove` too."""
    admin.ok('nomad operator autopilot set-config -last-contact-threshold=5s')


def findings(admin: Machine) -> dict[str, str]:
    """The worst verdict of each check."""
    return {one['Check']: one['Verdict'] for one in reversed(json.loads(admin.run('nomad doctor -json')[1])['Findings'])}


def page_processes() -> list[str]:
    return host.shell('pgrep -f "^/bin/busybox httpd" || true').split()


def five_hosts(results: Results) -> None:
    plug_in_switch()
    one, two, three, four, five = machines = [Machine(name, n) for n, name in enumerate(('one', 'two', 'three', 'four', 'five'), 1)]
    began = time.monotonic()
    printed = one.set_up(f'nomad cluster init -backup-to {BACKUPS}')
    tolerate_pauses(one)
    for machine in machines[1:]:
        machine.set_up(join_command(printed, 'server' if machine in (two, three) else 'client'))
    one.ok(f'nomad var put nomad/jobs/page word=hush; nomad job run -detach {JOBS}/page.nomad')
    host.until('the job answers', lambda: pages(one) == ['hush'] * 2)
    print(f'five-hosts: from nothing to a job that answers in {time.monotonic() - began:.1f} s')
    results.equal("a client's secrets", four.ok('ls /etc/nomad.d/tls /var/lib/nomad | grep -c "ca-key\\|^server" || true').strip(), '0')
    results.check('ott=' in one.ok('nomad ui -show-url'), '`nomad ui` does not sign in')
    results.check('403' in two.run('nomad status')[1], 'a joined machine has a token')
    await_state('all servers vote', lambda: voters(one) == ['one', 'three', 'two'])
    found = findings(one)
    results.equal('the checks that fail', [check for check, verdict in found.items() if verdict == 'failure'], [])
    results.equal('the verdict on ports', found['ports'], 'ok')
    three.ok('iptables -A INPUT -p tcp --syn --dport 4648 -j REJECT')
    results.equal('the verdict on a closed port', findings(one)['ports'], 'failure')
    three.ok('iptables -F')
    await_state('both allocations are reported', lambda: len(running(one)) == 2)
    processes, allocations = page_processes(), running(one)

    # The first server loses its disk, and joins again.
    token = one.token()
    two.ok(f'nomad context set -token {token}')
    one.crash()
    one.ok('rm -r /etc/nomad.d /var/lib/nomad/server /var/lib/nomad/client')
    host.until('the others have a leader and the secret', lambda: 'hush' in two.run('nomad var get nomad/jobs/page')[1])
    one.set_up(two.ok('nomad cluster ticket -server'))
    results.equal('the members', [member['Name'] for member in two.get('/v1/cluster/members')], ['five', 'four', 'one', 'three', 'two'])
    reborn = json.loads(one.ok(f'NOMAD_TOKEN={token} nomad operator api /v1/agent/schedulers'))['server_id']
    host.until('it votes again', lambda: reborn in two.run('nomad operator raft list-peers')[1] and voters(two) == ['one', 'three', 'two'])

    # All servers are lost.
    backup = json.loads(two.ok('nomad cluster backup -now -json'))['Where']
    for server in (one, two, three):
        server.crash()
    six, seven = Machine('six', 6), Machine('seven', 7)
    code, said = six.run(f'NOMAD_RECOVERY_KEY={"A" * 43}= nomad cluster init -foreground -restore {backup}')
    results.check(code == 1 and 'recovery key does not decrypt' in said and not six.files(), f'with a wrong key: {said}')
    printed = six.set_up(f'export NOMAD_RECOVERY_KEY={recovery_key(printed)}; nomad cluster init -restore {backup}')
    results.check('2 of 2 clients' in printed, printed)
    host.until('the clients are back', lambda: all(
        six.run(f'nomad alloc logs {allocation}')[0] == 0 and '"Ready":true' in machine.run('curl -sk https://localhost:4646/v1/cluster')[1]
        for machine, allocation in ((four, allocations['four']), (five, allocations['five']))))
    results.equal('the allocations', running(six), allocations)
    results.equal("the tasks' processes", page_processes(), processes)
    results.check('hush' in six.ok(f'NOMAD_TOKEN={token} nomad var get nomad/jobs/page'), 'the old token reads no secret')
    four.crash()
    four.set_up(join_command(printed, 'client'))
    host.until('a restarted client finds the new server', lambda: '"Ready":true' in four.run('curl -sk https://localhost:4646/v1/cluster')[1])

    # Machines are removed.
    seven.set_up(join_command(printed, 'server'))
    await_state('the new server votes', lambda: voters(six) == ['seven', 'six'])
    six.ok('nomad cluster remove five; nomad cluster remove six')
    results.equal('the voters', voters(six), ['seven'])
    results.equal('where the job runs', running(six), {'four': allocations['four']})
    host.until('the removed client is refused', lambda: 'was removed from the cluster' in (host.WORK / 'five.log').read_text())
    results.check('no majority' in six.run('nomad cluster remove seven')[1], 'the last server was removed')
    six.ok('nomad job stop page')
    host.until('the tasks have ended', lambda: not page_processes())


def refusals(results: Results) -> None:
    plug_in_switch()
    one, two, other = Machine('one', 1), Machine('two', 2), Machine('other', 3)

    def refused(machine: Machine, command: str, cause: str) -> None:
        before = machine.files()
        code, said = machine.run(re.sub(r'(nomad cluster \w+)', r'\1 -foreground', command))
        results.check(code == 1 and cause in said, f'{command} ends with {code}, and does not say "{cause}": {said}')
        results.equal(f'what is left after "{cause}"', machine.files(), before)

    one.ok('ip address add 10.7.0.1/24 dev eth0')
    refused(one, 'nomad cluster init', 'several addresses')
    refused(one, 'nomad cluster init -advertise 10.8.0.1 -backup-to s3://bucket', 'AWS_ACCESS_KEY_ID')
    printed = one.set_up('nomad cluster init -advertise 10.8.0.1')
    join = join_command(printed, 'client')
    results.check('set up already' in one.ok('nomad cluster init -foreground'), 'init cannot be repeated')
    refused(one, 'nomad cluster init -dir second -advertise 10.8.0.1', 'Port 4646')
    refused(two, join[:-4], 'incomplete or mistyped')
    refused(two, join.replace('join', 'join -server'), 'for clients')
    refused(two, f'faketime -f +10m {join}', 'ahead of')
    for port, name in ((4646, 'HTTP'), (4647, 'RPC')):
        one.ok(f'iptables -A INPUT -i eth0 -p tcp --dport {port} -j REJECT')
        refused(two, join, f'{name} port 10.8.0.1:{port} is closed')
        one.ok('iptables -F')
    two.ok('iptables -A INPUT -i eth0 -p tcp --dport 4647 -j DROP')
    for number in (signal.SIGINT, signal.SIGKILL):
        stuck = host.start('two', *two.words('exec ' + join_command(printed, 'server').replace('join', 'join -foreground -name stuck', 1)))
        host.until('its agent runs', lambda: two.run('curl -sk https://localhost:4646/v1/cluster')[0] == 0)
        agent = int(host.shell(f'cat /proc/{stuck.pid}/task/{stuck.pid}/children'))
        stuck.send_signal(number)
        stuck.wait()
        results.equal(f'whether files are left after {number.name}', bool(two.files()), number == signal.SIGKILL)
    host.until('its agent has ended', lambda: not host.shell(f'cat /proc/{agent}/cmdline 2>/dev/null || true'))
    two.ok('iptables -F')
    results.check('cluster.unfinished' not in two.files(), 'the next command would delete a server that may vote')
    two.ok('nomad cluster leave; rmdir /var/lib/nomad/alloc /var/lib/nomad')
    results.equal('the files after `cluster leave`', two.ok('find /etc/nomad.d /var/lib/nomad -type f 2>/dev/null || true'), '')
    one.ok('nomad cluster remove stuck')
    short = one.ok('nomad cluster ticket -ttl 1s')
    host.until('it has expired', lambda: ' ago' in one.ok('nomad cluster ticket -list'))
    refused(two, short, 'expired')
    one.ok(f'nomad cluster ticket -revoke {join.split()[-1]}')
    refused(two, join, 'revoked')

    # Another cluster answers at the ticket's address.
    other.set_up('nomad cluster init')
    once = one.ok('nomad cluster ticket -uses 1')
    two.ok(f'iptables -t nat -A OUTPUT -d {one.ip} -j DNAT --to-destination {other.ip}')
    refused(two, once, 'not a server of the cluster')
    two.ok('iptables -t nat -F')
    refused(other, once, 'belongs to another cluster')
    two.set_up(once.replace('join', 'join -name one'))
    results.equal('the members', [member['Name'] for member in one.get('/v1/cluster/members')], ['one', 'one-2'])
    refused(other, once.replace('join', 'join -dir second -port 5646'), 'maximum number of uses')

    # Without a ticket.
    for path in ('jobs', 'cluster/tickets', 'cluster/members', 'agent/diagnosis'):
        results.equal(f'the answer to /v1/{path}', other.ok(f'curl -sk https://{one.ip}:4646/v1/{path}').split(',')[0], 'Permission denied: no token was sent')
    results.check('already done' in other.ok(f'curl -sk -X PUT https://{one.ip}:4646/v1/acl/bootstrap'), 'a stranger bootstraps')
    other.ok('mkdir -p new/server; echo 00 >new/server/acl-bootstrap-digest; echo "ports { http = 8646, rpc = 8647, serf = 8648 }" >new.hcl')
    host.start('new', *other.words(f'exec nomad agent -server -bootstrap-expect 1 -acl-enabled -bind {other.ip} -data-dir $PWD/new -config new.hcl'))
    host.until('a cluster that is being set up keeps its first token', lambda: host.http(f'http://{other.ip}:8646/v1/acl/bootstrap', b'')[0] == 403)
    other.write('stranger.hcl', 'ports { http = 7646 }\nclient { options = { "driver.allowlist" = "raw_exec" } }')
    stranger = host.start('stranger', *other.words(f'exec nomad agent -client -data-dir $PWD/s -servers {one.ip} -config stranger.hcl'))
    host.until('a stranger is refused', lambda: 'RPC without TLS is refused' in (host.WORK / 'one.log').read_text())
    stranger.terminate()
    results.equal('the nodes', sorted(node['Name'] for node in one.get('/v1/nodes')), ['one', 'one-2'])

    # One of these clusters can be imported too. It shows the secret of its first token only to that token.
    second = json.loads(other.ok('nomad var put -out none kept word=hush >/dev/null; nomad acl token create -type management -json'))['SecretID']
    carried = one.ok(f'nomad operator import -from https://{other.ip}:4646 -from-token {second} -from-ca-cert {other.home}/etc/nomad.d/tls/ca.pem')
    results.check('does not show its secret' in carried and 'hush' in one.ok(f'NOMAD_TOKEN={second} nomad var get kept'), carried)

    # The stored token goes only to the context's address.
    results.check('certificate' in one.run(f'NOMAD_ADDR=https://{other.ip}:4646 nomad status')[1], 'the context was used for another address')
    one.ok(f'nomad context set -address https://{other.ip}:4646 -ca-cert {other.home}/etc/nomad.d/tls/ca.pem -token {other.token()} other')
    results.check('other' in one.ok('nomad context use other >/dev/null; nomad node status'), 'the context was not switched')

    # Ctrl-C does not end a server that the leader has reached. This one gets too few bytes to catch up.
    other.ok('for n in 1 2 3 4 5 6; do nomad var put -out none big/$n text=$(head -c 45000 /dev/urandom | base64 -w0); done')
    slow = Machine('slow', 4)
    slow.ok('iptables -A INPUT -i eth0 -p tcp --dport 4647 -m connbytes --connbytes 100000 --connbytes-dir original --connbytes-mode bytes -j DROP')
    joining = host.start('slow', *slow.words('exec ' + other.ok('nomad cluster ticket -server').strip().replace('join', 'join -foreground', 1)))
    host.until('its progress is shown', lambda: 'is catching up' in (host.WORK / 'slow.log').read_text())
    joining.send_signal(signal.SIGINT)
    host.until('the command has stopped waiting', lambda: 'its agent keeps running' in (host.WORK / 'slow.log').read_text())
    slow.ok('iptables -F')
    host.until('it catches up', lambda: '"Ready":true' in slow.run('curl -sk https://localhost:4646/v1/cluster')[1])

    slow.ok('ip -4 route flush default; ip address add fd00::4/64 dev eth0 nodad; ip -6 route add default via fd00::1')
    results.check('slow: it has only IPv6' in (said := other.run('nomad doctor')[1]), said)


def renewal(results: Results) -> None:
    plug_in_switch()
    one, two = Machine('one', 1), Machine('two', 2)
    printed = one.set_up('nomad cluster init')
    one.crash()
    one.write('/etc/nomad.d/short.hcl', f'tls {{ certificate_ttl = "20s" }}\nsnapshot_schedule {{\nevery = "1s"\nkeep = 2\npath = "{BACKUPS}/all"\n}}\n'
              'telemetry {\ncollection_interval = "200ms"\nprometheus_metrics = true\ndisable_hostname = true\n}')
    one.set_up('nomad cluster init')
    host.until('the server is back', lambda: one.get('/v1/nodes'))
    two.set_up(join_command(printed, 'client'))

    def connections() -> Any:
        return two.ok("ss -Htn state established 'dport = 4647' | awk '{ print $3 }'")
    first = connections()
    host.until('the certificate was renewed twice', lambda: (host.WORK / 'two.log').read_text().count('renewed the certificate') >= 2)
    results.check(bool(first) and connections() == first, f'the connections were {first}, and are {connections()}')
    results.check('"Ready":true' in two.ok('curl -s --cacert /etc/nomad.d/tls/ca.pem https://localhost:4646/v1/cluster'), 'the old certificate is shown')

    host.until('old backups are deleted', lambda: len(os.listdir(BACKUPS / 'all')) == 2)
    results.equal('the verdict on backups on the disk of data_dir', findings(one)['backup'], 'warning')
    one.ok(f'mount -t tmpfs -o ro tmpfs {BACKUPS}/all')
    host.until('doctor tells of the failure', lambda: findings(one)['backup'] == 'failure')
    results.equal('the exit code of doctor', one.run('nomad doctor')[0], 2)
    host.until('a metric tells of it', lambda: re.search(
        r'^nomad_nomad_backup_failing\S* 1$', one.run("nomad operator api '/v1/metrics?format=prometheus'")[1], re.M))


def s3_backups(results: Results) -> None:
    plug_in_switch()
    (host.WORK / 'minio/bucket').mkdir(parents=True)
    keys = 'AWS_ACCESS_KEY_ID=backup AWS_SECRET_ACCESS_KEY=se/cret+key'
    host.start('minio', programs.path('minio'), 'server', '--address', f'{SWITCH}:9000', host.WORK / 'minio', env={
        'HOME': str(host.WORK), 'MINIO_ROOT_USER': 'backup', 'MINIO_ROOT_PASSWORD': 'se/cret+key', 'MINIO_UPDATE': 'off', 'MINIO_BROWSER': 'off'})
    host.until('MinIO answers', lambda: host.http(f'http://{SWITCH}:9000/minio/health/cluster')[0] == 200)
    one, two = Machine('one', 1), Machine('two', 2)
    printed = one.set_up(f'export {keys} AWS_ENDPOINT_URL=http://{SWITCH}:9000; nomad cluster init -backup-to "s3://bucket/my backups"')
    one.crash()
    one.ok('sed -i "s/keep  = 24/keep = 2/" /etc/nomad.d/cluster.hcl')
    one.set_up('nomad cluster init')
    host.until('the server is back', lambda: one.get('/v1/nodes'))
    two.set_up(join_command(printed, 'server'))
    two.ok(f'nomad context set -token {one.token()}')
    made = [json.loads(machine.ok('nomad cluster backup -now -json'))['Where'].split('/')[-1] for machine in (one, one, two)]
    results.equal('what the bucket has', sorted(os.listdir(host.WORK / 'minio/bucket/my backups')), made[1:])

    # A signed download of an artifact brings the file back.
    one.ok(f'nomad job run -detach -var "source=s3::http://{SWITCH}:9000/bucket/my%20backups/{made[-1]}" {JOBS}/fetch.nomad')
    host.until('the artifact is a snapshot', lambda: 'SQLite format 3' in one.run('nomad alloc logs -job fetch')[1])
    one.crash()
    one.ok('sed -i "s/cret+key/cret-wrong/" /etc/nomad.d/cluster.hcl')
    one.set_up('nomad cluster init')
    host.until('a wrong key is told of', lambda: 'answers 403' in one.run('nomad cluster backup -now')[1])


SCENARIOS = [Scenario('five-hosts', [], five_hosts), Scenario('refusals', ['faketime'], refusals), Scenario('renewal', [], renewal),
             Scenario('s3-backups', ['minio'], s3_backups)]
