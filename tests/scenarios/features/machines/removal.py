# SPDX-License-Identifier: MPL-2.0
"""`cluster remove`, `cluster leave`, a join after a removal, and the purge of the package."""
import signal

from features.machines.cluster import tolerate_pauses, voters
from harness import host, programs
from harness.client import await_state
from harness.machines import Machine, join_command, plug_in_switch
from harness.scenario import Results, Scenario

BOOKS = '''job "books" {
  group "g" {
    volume "v" {
      type   = "host"
      source = "ledger"
    }
    task "t" {
      driver = "exec"
      config {
        command = "/bin/sleep"
        args    = ["7001"]
      }
    }
  }
}'''
# It takes its time to stop, and so holds up a drain.
SLOW = '''job "slow" {
  type = "system"
  group "g" {
    shutdown_delay = "4s"
    task "t" {
      driver = "exec"
      config {
        command = "/bin/sleep"
        args    = ["7002"]
      }
    }
  }
}'''


def sleeps(seconds: int) -> int:
    return len(host.shell(f'pgrep -f "^/bin/sleep {seconds}" || true').split())


def nodes(admin: Machine) -> dict[str, str]:
    return {one['Name']: one['Status'] for one in admin.get('/v1/nodes') or []}


def client_with_volume(results: Results) -> None:
    plug_in_switch()
    one, two = Machine('one', 1), Machine('two', 2)
    printed = one.set_up('nomad cluster init -no-client')
    join = join_command(printed, 'client')
    two.set_up(join)
    one.write('volume.hcl', 'type = "host"\nname = "ledger"\nplugin_id = "mkdir"\n')
    one.write('books.hcl', BOOKS)
    await_state('the client is ready', lambda: nodes(one) == {'two': 'ready'})
    one.ok('nomad volume create volume.hcl; nomad job run -detach books.hcl')
    host.until('the job runs', lambda: sleeps(7001) == 1)
    two.ok('for volume in /var/lib/nomad/host_volumes/*; do echo 42 >$volume/sum; done')
    results.check('a member of the cluster already' in two.ok(join.replace('join', 'join -foreground', 1)), 'a repeated join says nothing')

    code, said = one.run('nomad cluster remove two')
    results.check(code == 1 and all(word in said for word in ('ledger', 'books', '-force')), f'the removal ends with {code}: {said}')
    results.equal('the eligibility after a refusal', one.get('/v1/nodes')[0]['SchedulingEligibility'], 'eligible')

    # The machine is cut off while it is removed, and learns of it afterwards.
    two.ok('iptables -A OUTPUT -o eth0 -p tcp -j REJECT --reject-with tcp-reset')
    one.ok(f'nomad operator api -X PUT /v1/node/{one.get("/v1/nodes")[0]["ID"]}/purge | grep Warnings')
    code, said = one.run('nomad cluster remove two')
    results.check(code == 1 and 'ledger' in said and '-force' in said, f'without its node the removal ends with {code}: {said}')
    results.check('certificate is refused' in one.ok('nomad cluster remove -force two'), 'the certificate of a purged node is not revoked')
    results.check('two is removed' in one.ok('nomad cluster remove two'), 'the command cannot be repeated')
    results.equal('the tasks of a machine that has only lost its servers', sleeps(7001), 1)
    two.ok('iptables -F')
    host.until('the removed machine has stopped its task', lambda: sleeps(7001) == 0)

    one.ok(f'nomad cluster ticket -revoke {join.split()[-1]}')
    code, said = two.run(join.replace('join', 'join -foreground', 1))
    results.check(code == 1 and 'removed' in said and 'revoked' in said, f'a join with a revoked ticket ends with {code}: {said}')
    two.set_up(join_command(one.ok('nomad cluster ticket'), 'client'))
    host.until('the job runs on its volume again', lambda: sleeps(7001) == 1)

    said = two.ok('nomad cluster leave')
    results.check('/var/lib/nomad/host_volumes/' in said, f'`cluster leave` does not name the volume: {said}')
    host.until('its task has ended', lambda: sleeps(7001) == 0)
    results.equal('what is left of the agent', two.run('ls -d /etc/nomad.d/* /var/lib/nomad/client 2>/dev/null')[1], '')
    results.equal('the exit code of a second leave', two.run('nomad cluster leave')[0], 1)
    two.ok(f'sh {programs.ROOT}/agent/package/deb/postrm purge')
    results.equal('the data after leave and purge', two.ok('cat /var/lib/nomad/host_volumes/*/sum'), '42\n')
    results.check('working server' in one.run('nomad cluster leave')[1], 'the only server has left')


def leader(results: Results) -> None:
    plug_in_switch()
    one, two = Machine('one', 1), Machine('two', 2)
    join = join_command(one.set_up('nomad cluster init'), 'server')
    tolerate_pauses(one)
    two.set_up(join)
    two.ok(f'nomad context set -token {one.token()}')
    one.write('slow.hcl', SLOW)
    one.ok('nomad job run -detach slow.hcl')
    host.until('the job runs', lambda: sleeps(7002) == 2)
    await_state('both servers vote', lambda: voters(one) == ['one', 'two'])
    command = host.start('remove', *one.words('exec nomad cluster remove one'))
    host.until('the drain has begun', lambda: any(node['SchedulingEligibility'] == 'ineligible' for node in two.get('/v1/nodes') or []))
    command.send_signal(signal.SIGKILL)
    host.until('the next leader has finished the removal', lambda: nodes(two) == {'two': 'ready'})
    results.equal('the voters', voters(two), ['two'])
    results.equal('the members', [member['Name'] for member in two.get('/v1/cluster/members')], ['two'])
    results.check('one is removed' in two.ok('nomad cluster remove one'), 'the command cannot be repeated')
    one.set_up(join_command(two.ok('nomad cluster ticket -server'), 'server'))
    await_state('the removed server votes again', lambda: voters(two) == ['one', 'two'])
    two.ok('nomad job stop slow')
    host.until('the tasks have ended', lambda: sleeps(7002) == 0)


def expired(results: Results) -> None:
    plug_in_switch()
    one, two, three = Machine('one', 1), Machine('two', 2), Machine('three', 3)
    printed = one.set_up('nomad cluster init')
    one.crash()
    one.write('/etc/nomad.d/short.hcl', 'tls { certificate_ttl = "20s" }')
    one.set_up('nomad cluster init')
    host.until('the server is back', lambda: one.get('/v1/nodes'))
    three.set_up(join_command(one.ok('nomad cluster ticket -node-pool edge'), 'client'))
    three.crash()
    for server in (two, Machine('four', 4)):
        server.set_up(join_command(printed, 'server'))
    await_state('all servers vote', lambda: len(voters(one)) == 3)
    two.crash()
    # A server may have renewed its certificate by its own settings, for much longer.
    two.ok("""cd /etc/nomad.d/tls; openssl x509 -in agent.pem -x509toreq -key agent-key.pem -copy_extensions copy -out ~/request
        openssl x509 -req -in ~/request -copy_extensions copy -CA ca.pem -CAkey ca-key.pem -set_serial 1 -days 0 -out agent.pem""")
    before = sorted(node['ID'] for node in one.get('/v1/nodes'))
    for machine in (two, three):
        host.until('the certificate has expired',
                   lambda machine=machine: machine.run('openssl x509 -checkend 0 -in /etc/nomad.d/tls/agent.pem')[0] == 1)
    results.check('a member of the cluster already' in two.set_up(join_command(printed, 'server')), 'a server has lost its state')
    results.check('certificate expired' in three.set_up(join_command(printed, 'client')), 'the client has not joined again')
    results.equal('the nodes', sorted(node['ID'] for node in one.get('/v1/nodes')), before)
    results.equal("the client's pool", [node['NodePool'] for node in one.get('/v1/nodes') if node['Name'] == 'three'], ['edge'])


def container(results: Results) -> None:
    """An engine keeps a container running without the agent."""
    plug_in_switch()
    host.start_docker()
    one = Machine('one', 1)
    one.set_up(f'export DOCKER_HOST={host.DOCKER}; nomad cluster init')
    one.write('box.hcl', f'job "box" {{\ngroup "g" {{\ntask "t" {{\ndriver = "docker"\nconfig {{\nimage = "{host.IMAGE}"\n'
              'args = ["/bin/sleep", "7003"]\n}\n}\n}\n}')
    one.ok('nomad job run -detach box.hcl')
    host.until('the container runs', lambda: sleeps(7003) == 1)
    said = one.ok(f'DOCKER_HOST={host.DOCKER} nomad cluster leave -force')
    results.check('secrets.keyring' in said, f'the keyring is not kept: {said}')
    results.equal('the containers', host.shell(f'docker -H {host.DOCKER} ps -aq'), '')


def last_release(results: Results) -> None:
    """The leader has the last release."""
    plug_in_switch()
    one, two, three = Machine('one', 1), Machine('two', 2), Machine('three', 3)
    host.shell(f'mkdir {host.WORK}/old; ln -s {programs.path("last-release")} {host.WORK}/old/nomad')
    printed = one.set_up(f'PATH={host.WORK}/old:$PATH; nomad cluster init')
    tolerate_pauses(one)
    two.set_up(join_command(printed, 'server'))
    three.set_up(join_command(printed, 'client'))
    two.ok(f'nomad context set -token {one.token()}')
    await_state('both servers vote', lambda: voters(one) == ['one', 'two'])
    said = one.ok('nomad cluster remove three')
    results.check('certificate is refused' in said, f'through a server of the last release: {said}')
    results.check('certificate is refused' in two.ok('nomad cluster remove one'), 'the old leader is not removed')
    results.equal('the voters', voters(two), ['two'])
    results.equal('the nodes', nodes(two), {'two': 'ready'})


SCENARIOS = [Scenario('removal', [], client_with_volume), Scenario('removal-of-leader', [], leader),
             Scenario('join-expired', [], expired), Scenario('leave-container', ['dockerd'], container),
             Scenario('removal-mixed', ['last-release'], last_release)]
