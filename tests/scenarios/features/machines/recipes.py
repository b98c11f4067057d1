# SPDX-License-Identifier: MPL-2.0
"""Runs the recipes of the manual, as they are printed."""
import os
import pathlib
import re
import signal
from dataclasses import dataclass, field

from features.machines.cluster import tolerate_pauses
from harness import host, programs
from harness.client import await_state
from harness.machines import Machine, join_command, plug_in_switch, recovery_key
from harness.scenario import Results, Scenario

WEB_JOB = """job "web" {
  update { min_healthy_time = "10ms" }
  group "web" {
    network {
      port "http" {}
    }
    service {
      name     = "web"
      port     = "http"
      provider = "nomad"
    }
    task "web" {
      driver = "exec"
      config {
        command = "/bin/sleep"
        args    = ["600"]
      }
    }
  }
}
"""
NEW_JOB = """job "on-NAME" {
  type = "batch"
  constraint {
    attribute = "${node.unique.name}"
    value     = "NAME"
  }
  group "g" {
    task "t" {
      driver = "exec"
      config { command = "/bin/true" }
    }
  }
}
"""
# The placeholders that a reader fills in from the output of an earlier command.
PLACEHOLDERS = {'<ticket>': r'(nomad-(?:server|client)-\S+)', '<index>': r'reset index: (\d+)', '<token>': r'Secret ID += (\S+)'}
REFUSALS = ('Permission denied', 'ACL bootstrap already done')
# Commands that a reader repeats until the servers are ready.
AWAITED = ('nomad doctor', 'nomad operator raft list-peers', 'nomad acl bootstrap')


def section(page: str, heading: str, level: str = '##') -> str:
    """The text from a heading to the next, with the manual's example addresses changed to those of the switch."""
    text = (programs.ROOT / 'docs' / page).read_text().split(f'\n{level} {heading}\n')[1]
    return re.split(r'^###? ', text, flags=re.M)[0].replace('10.0.0.', '10.8.0.')


def blocks(text: str, language: str) -> str:
    return ''.join(re.findall(rf'^```{language}\n(.*?)^```', text, re.M | re.S))


def start_agent(machine: Machine) -> str:
    """Starts the agent as the service does. A shell stays its parent, so that `Machine.crash` finds it."""
    machine.agent = host.start(machine.name, *machine.words('nomad agent -config /etc/nomad.d; true'))
    host.until(f'{machine.name} listens', lambda: ':4646 ' in machine.ok('ss -Hltn'))
    return ''


def stop_agent(machine: Machine) -> str:
    assert machine.agent
    os.kill(int(pathlib.Path(f'/proc/{machine.agent.pid}/task/{machine.agent.pid}/children').read_text()), signal.SIGTERM)
    machine.agent.wait()
    return ''


@dataclass
class Reader:
    """Types the commands of `console` blocks on the machine that the prompt names, and checks the printed output."""
    results: Results
    machines: dict[str, Machine]
    values: dict[str, str] = field(default_factory=dict)  # by placeholder
    exports: dict[str, str] = field(default_factory=dict)  # by machine
    groups: dict[str, list[str]] = field(default_factory=dict)  # the machines of prompts such as "each"

    def follow(self, text: str, instead_of_prompt: str = '') -> None:
        steps = re.findall(r"^(\w+)\$ ([^\n]*<<'END'\n.*?^END|[^\n]*)\n(.*?)(?=^\w+\$ |\Z)", blocks(text, 'console'), re.M | re.S)
        assert steps, f'no commands in: {text[:80]}'
        for prompt, command, shown in steps:
            for placeholder, value in self.values.items():
                command = command.replace(placeholder, value)
            for name in self.groups.get(prompt, [instead_of_prompt or prompt]):
                output = self.type(self.machines[name], command, shown.strip())
                self.results.check(shown.strip() in output, f'{name}$ {command} prints {output}')
                for placeholder, pattern in PLACEHOLDERS.items():
                    if found := re.search(pattern, output):
                        self.values[placeholder] = found[1]

    def type(self, machine: Machine, command: str, shown: str) -> str:
        exports = self.exports.get(machine.name, '')
        if command.startswith('export '):
            self.exports[machine.name] = f'{exports}{command}\n'
            return ''
        # The machines have no systemd. On a machine that is set up, `cluster init` only starts the agent.
        if command == 'sudo systemctl restart nomad':
            machine.crash()
            return machine.set_up('nomad cluster init')
        if command in ('sudo systemctl stop nomad', 'sudo systemctl disable --now nomad'):
            return stop_agent(machine)
        if command == 'sudo systemctl start nomad':
            return start_agent(machine)
        if re.match('sudo nomad cluster (init|join)', command):
            return machine.set_up(exports + command)
        script = exports + command.replace('sudo ', '')
        if command in AWAITED and not shown.startswith(REFUSALS):
            return str(host.until(f'{command} prints "{shown}"', lambda: shown in (output := machine.run(script)[1]) and output))
        return machine.run(script)[1] if shown.startswith(REFUSALS) else machine.ok(script)


def deploy_from_ci(reader: Reader) -> None:
    one, pipeline = reader.machines['one'], reader.machines['ci']
    pipeline.write('nomad-ca.pem', one.ok('cat /etc/nomad.d/tls/ca.pem'))
    pipeline.write('web.nomad', WEB_JOB)
    for heading in ('Create the token', 'Deploy', 'What the token can reach'):
        reader.follow(section('guides/ci.md', heading))
    reader.type(pipeline, 'nomad job logs web; nomad job stop web', '')


def look_up_service(reader: Reader) -> None:
    one = reader.machines['one']
    one.write('web.nomad', WEB_JOB)
    one.ok('nomad job run web.nomad')
    instance = await_state('the service is registered', lambda: one.get('/v1/service/web'))[0]
    by_address, by_record = re.findall(r'^    \$ (dig .*)$', section('reference/services.md', 'DNS'), re.M)[:2]
    reader.results.equal(by_address, one.ok(by_address).strip(), instance['Address'])
    reader.results.equal(by_record, one.ok(by_record).split()[:3], ['1', '1', str(instance['Port'])])
    one.ok('nomad job stop web')
    await_state('the tasks have ended', lambda: all(
        allocation['ClientStatus'] == 'complete' for allocation in one.get('/v1/allocations?namespace=*')))


def scrape(reader: Reader, agents: list[str]) -> None:
    recipe, monitor = section('operating/monitoring.md', 'Prometheus'), reader.machines['ci']
    for name in agents:
        reader.follow(recipe, instead_of_prompt=name)
    monitor.ok('mkdir -p /etc/prometheus; cp nomad-ca.pem /etc/prometheus/nomad-ca.pem')
    monitor.write('prometheus.yml', blocks(recipe, 'yaml'))
    host.start('prometheus', *monitor.words(
        f'exec {programs.path("prometheus")} --config.file=prometheus.yml --storage.tsdb.path=series --web.listen-address={monitor.ip}:9090'))

    def scraped() -> list[str]:
        status, answer = host.http(f'http://{monitor.ip}:9090/api/v1/query?query=nomad_client_uptime')
        return sorted({series['metric']['host'] for series in answer['data']['result']}) if status == 200 else []
    host.until('Prometheus has the metrics of every agent', lambda: scraped() == sorted(agents))


def daily_recipes(results: Results) -> None:
    plug_in_switch()
    machines = {name: Machine(name, number) for number, name in enumerate(('one', 'two', 'three', 'ci'), 1)}
    printed = machines['one'].set_up('nomad cluster init')
    for name in ('two', 'three'):  # clients, because their certificates lack their addresses
        machines[name].set_up(join_command(printed, 'client'))
    reader = Reader(results, machines)
    deploy_from_ci(reader)
    look_up_service(reader)
    scrape(reader, ['three', 'two', 'one'])


def lost_server(results: Results) -> None:
    """The lost server is the first one: the leader, and the only machine with the management token."""
    plug_in_switch()
    machines = {name: Machine(name, number) for number, name in enumerate(('one', 'two', 'three', 'four'), 1)}
    one, two, four = machines['one'], machines['two'], machines['four']
    printed = one.set_up('nomad cluster init')
    tolerate_pauses(one)
    for name in ('two', 'three'):
        machines[name].set_up(join_command(printed, 'server'))
    one.ok('nomad var put -out none kept word=hush')
    host.until('all servers vote', lambda: '3 voting' in one.run('nomad doctor')[1])
    one.crash()
    host.until('another server leads', lambda: one.ip not in (two.get('/v1/status/leader') or one.ip))

    reader = Reader(results, machines)
    reader.follow(section('operating/lost-machines.md', 'When the management token is lost'))
    reader.follow(section('operating/lost-machines.md', 'Replacing a lost server'))
    results.equal('the members', [member['Name'] for member in two.get('/v1/cluster/members')], ['four', 'three', 'two'])
    results.check('hush' in four.ok(f'NOMAD_TOKEN={reader.values["<token>"]} nomad var get kept'), 'the new server reads no variable')


def bare_machines(*names: str) -> dict[str, Machine]:
    plug_in_switch()
    return {name: Machine(name, number) for number, name in enumerate(names, 1)}


def configure(machine: Machine, servers: int, *roles: str) -> None:
    """Writes the configuration of "A cluster of three" for these roles."""
    examples = re.findall(r'^    data_dir.*?^    }\n', section('reference/cluster-by-hand.md', 'A cluster of three'), re.M | re.S)
    machine.ok('mkdir -p /etc/nomad.d')
    for role, text in zip(('server', 'client'), examples, strict=True):
        if role in roles:
            machine.write(f'/etc/nomad.d/{role}.hcl', text.replace('bootstrap_expect = 3', f'bootstrap_expect = {servers}'))
    machine.write('/etc/nomad.d/quick.hcl', 'server {\nserver_join { retry_interval = "1s" }\n}\n' if 'server' in roles else '')


def fill(machine: Machine, clients: int) -> None:
    """Stores a variable, when the cluster has a leader and its clients."""
    await_state('there is a leader', lambda: machine.get('/v1/status/leader'))
    await_state('the nodes are ready', lambda: [node['Status'] for node in machine.get('/v1/nodes') or []] == ['ready'] * clients)
    machine.ok('nomad var put -out none kept word=hush')


def check_recovered(results: Results, machine: Machine, *clients: str) -> None:
    """The variable is back, and each of these clients runs a new job."""
    host.until('the variable is back', lambda: 'hush' in machine.run('nomad var get kept')[1])
    results.passed += 1
    for name in clients:
        machine.write('new.nomad', NEW_JOB.replace('NAME', name))
        machine.ok('nomad job run -detach new.nomad')
        await_state(f'{name} runs new work', lambda name=name: [
            one for one in machine.get(f'/v1/job/on-{name}/allocations') or [] if one['ClientStatus'] == 'complete'])
        results.passed += 1


def voters(machine: Machine) -> int:
    return sum(server['Voter'] for server in (machine.get('/v1/operator/raft/configuration') or {}).get('Servers', []))


def lone_server(results: Results) -> None:
    """Backup and restore, a damaged log, and a restore with a saved key file."""
    machines = bare_machines('one')
    one, reader = machines['one'], Reader(results, machines)
    configure(one, 1, 'server', 'client')
    start_agent(one)
    fill(one, 1)
    reader.follow(section('reference/backup-mechanics.md', 'Snapshots'))
    check_recovered(results, one, 'one')

    one.ok('cp /var/lib/nomad/server/secrets.keyring .')
    stop_agent(one)
    one.ok('rm -r /var/lib/nomad/server')
    start_agent(one)
    host.until('there is a leader', lambda: one.get('/v1/status/leader'))
    reader.follow(section('reference/variables.md', 'Backing up the keys', '###'))
    check_recovered(results, one)

    one.ok('for word in damaged-here later latest; do nomad namespace apply $word; done')
    one.crash()
    segment = next(path for path in (one.home / 'lib/nomad/server').rglob('*')
                   if path.is_file() and not path.name.startswith('state.db') and b'damaged-here' in path.read_bytes())
    segment.write_bytes(segment.read_bytes().replace(b'damaged-here', b'DAMAGED-HERE'))
    results.check(one.run('timeout 20 nomad agent -config /etc/nomad.d')[0] == 1, 'a server starts with a damaged log')
    reader.follow(section('reference/agent-errors.md', 'A damaged Raft log'))
    check_recovered(results, one)


def three_servers(results: Results) -> None:
    """The table of "A failed server", and then the loss of the majority."""
    machines = bare_machines('one', 'two', 'three', 'worker')
    one, two, three = machines['one'], machines['two'], machines['three']
    for name, machine in machines.items():
        configure(machine, 3, 'client' if name == 'worker' else 'server')
        start_agent(machine)
    fill(one, 1)

    def peers() -> dict[str, str]:
        return {peer['Node']: peer['ID'] for peer in (one.get('/v1/operator/raft/configuration') or {}).get('Servers', [])}
    lost = peers()['three.global']
    three.crash()
    three.ok('rm -r /var/lib/nomad')
    start_agent(three)
    host.until('the server without a disk votes again', lambda: voters(one) == 3 and lost not in peers().values())
    lost = peers()['three.global']
    three.crash()
    host.until('there is a leader', lambda: one.run('nomad var get kept')[0] == 0)
    for command in re.findall(r'`(nomad (?:server force-leave|operator raft remove-peer)[^`]*)`', section('reference/cluster-by-hand.md', 'A failed server')):
        one.run(command.replace('<name>.<region>', 'three.global').replace('<id>', lost))  # the leader may have been quicker
    host.until('two servers are left', lambda: len(peers()) == 2)

    two.crash()
    for machine in (two, three):
        machine.ok('rm -r /var/lib/nomad')
    Reader(results, machines, groups={'each': ['one'], 'all': ['one', 'two', 'three']}).follow(
        section('reference/cluster-by-hand.md', 'No majority of servers', '###'))
    check_recovered(results, two, 'worker')


def going_back(results: Results) -> None:
    """The server is also a client. The other client stays on this release at first."""
    machines = bare_machines('one', 'two')
    one, two = machines['one'], machines['two']

    def install(program: str) -> None:
        host.shell(f'ln -sf {program} {host.WORK}/bin/nomad')
    install(programs.path('last-release'))
    configure(one, 1, 'server', 'client')
    configure(two, 1, 'client')
    for machine in (one, two):
        start_agent(machine)
    fill(one, 2)
    one.ok(re.findall(r'`(nomad operator snapshot save \S+)`', (programs.ROOT / 'docs/operating/upgrading.md').read_text())[0])
    install(str(programs.OURS))
    for machine in (one, two):
        stop_agent(machine)
        start_agent(machine)
    check_recovered(results, one, 'one', 'two')
    stop_agent(one)
    said = one.run(f'timeout 20 {programs.path("last-release")} agent -config /etc/nomad.d')[1]
    refusal = re.findall(r'schema version \d+ is not known', section('operating/upgrading.md', 'Going back'))[0]
    results.check(refusal in said, f'the old server says of the new data: {said}')
    start_agent(one)
    check_recovered(results, one)

    results.check('#no-majority-of-servers) from step 2' in section('operating/upgrading.md', 'Going back'), 'the recipe is another')
    install(programs.path('last-release'))
    steps = section('reference/cluster-by-hand.md', 'No majority of servers', '###').split('**2. ')[1]
    Reader(results, machines, groups={'each': ['one'], 'all': ['one']}).follow(steps.replace('last.snap', 'before.snap'))
    results.equal('the jobs', one.get('/v1/jobs'), [])
    check_recovered(results, one, 'one', 'two')
    stop_agent(two)
    start_agent(two)
    one.ok('nomad job stop -purge -detach on-two')
    check_recovered(results, one, 'two')


def lose_majority(*more: str) -> tuple[dict[str, Machine], str]:
    """Of two servers "two" is left, and has the management token. Also returns the recovery key."""
    machines = bare_machines('one', 'two', 'worker', *more)
    one, two = machines['one'], machines['two']
    printed = one.set_up('nomad cluster init')
    two.set_up(join_command(printed, 'server'))
    machines['worker'].set_up(join_command(printed, 'client'))
    fill(one, 3)
    two.ok(f'nomad context set -token {one.token()}')
    await_state('both servers vote', lambda: voters(two) == 2)
    host.until('two has the variable and its key', lambda: 'hush' in two.run('nomad var get kept')[1])
    one.crash()
    return machines, recovery_key(printed)


def most_servers_lost(results: Results) -> None:
    machines, key = lose_majority('four')
    two, four = machines['two'], machines['four']
    reader = Reader(results, machines, exports={'four': f'export NOMAD_RECOVERY_KEY={key}\n'})
    reader.follow(section('operating/lost-machines.md', 'When most servers are lost'))
    four.ok(f'cp {two.home}/last.snap .')
    reader.follow(section('guides/backups.md', 'Restoring the servers', '###'))
    two.set_up(f'nomad cluster join -server {reader.values["<ticket>"]}')  # within a second of its revocation
    check_recovered(results, four, 'worker')
    await_state('the remaining server votes again', lambda: voters(four) == 2)


def joining_again(results: Results) -> None:
    machines = bare_machines('one', 'two')
    one, two = machines['one'], machines['two']
    two.set_up(join_command(one.set_up('nomad cluster init'), 'client'))
    fill(one, 2)
    one.ok('nomad operator snapshot save before.snap; nomad cluster remove two; nomad operator snapshot restore before.snap')
    results.equal('the members after a restore', [member['Name'] for member in one.get('/v1/cluster/members')], ['one'])
    stop_agent(two)  # with systemd, `cluster join` restarts it
    Reader(results, machines).follow(section('operating/machines.md', 'Joining again', '###'))
    check_recovered(results, one, 'two')


def without_recovery_key(results: Results) -> None:
    machines, _ = lose_majority()
    Reader(results, machines).follow(section('operating/lost-machines.md', 'Without the recovery key', '###'))
    check_recovered(results, machines['two'], 'two', 'worker')


SCENARIOS = [
    Scenario('recipes', ['prometheus', 'dig'], daily_recipes),
    Scenario('lost-server', [], lost_server),
    Scenario('lone-server', [], lone_server),
    Scenario('joining-again', [], joining_again),
    Scenario('no-majority', [], three_servers),
    Scenario('going-back', ['last-release'], going_back),
    Scenario('most-servers-lost', [], most_servers_lost),
    Scenario('without-recovery-key', [], without_recovery_key),
]
