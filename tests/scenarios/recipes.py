# SPDX-License-Identifier: MPL-2.0
"""Runs the recipes of the manual, as they are printed, on a cluster from `nomad cluster init`."""
import re
from dataclasses import dataclass, field

import host
import programs
from machines import Machine, join_command, plug_in_switch
from scenario import Results, Scenario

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
# The placeholders that a reader fills in from the output of an earlier command.
PLACEHOLDERS = {'<ticket>': r'(nomad-server-\S+)', '<index>': r'reset index: (\d+)', '<token>': r'Secret ID += (\S+)'}
REFUSALS = ('Permission denied', 'ACL bootstrap already done')


def section(page: str, heading: str) -> str:
    """The text below a second-level heading, with the manual's example addresses changed to those of the switch."""
    text = (programs.ROOT / 'docs' / page).read_text()
    return text.split(f'\n## {heading}\n')[1].split('\n## ')[0].replace('10.0.0.', '10.8.0.')


def blocks(text: str, language: str) -> str:
    return ''.join(re.findall(rf'^```{language}\n(.*?)^```', text, re.M | re.S))


@dataclass
class Reader:
    """Types the commands of `console` blocks on the machine that the prompt names, and checks the printed output."""
    results: Results
    machines: dict[str, Machine]
    values: dict[str, str] = field(default_factory=dict)  # by placeholder
    exports: dict[str, str] = field(default_factory=dict)  # by machine

    def follow(self, text: str, instead_of_prompt: str = '') -> None:
        steps = re.findall(r"^(\w+)\$ ([^\n]*<<'END'\n.*?^END|[^\n]*)\n(.*?)(?=^\w+\$ |\Z)", blocks(text, 'console'), re.M | re.S)
        assert steps, f'no commands in: {text[:80]}'
        for prompt, command, shown in steps:
            for placeholder, value in self.values.items():
                command = command.replace(placeholder, value)
            output = self.type(self.machines[instead_of_prompt or prompt], command, shown.strip())
            self.results.check(shown.strip() in output, f'{prompt}$ {command} prints {output}')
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
        if command.startswith('sudo nomad cluster'):
            return machine.set_up(command)
        script = exports + command.replace('sudo ', '')
        if command == 'nomad doctor':  # the manual says to wait for this result
            return str(host.until(f'doctor prints "{shown}"', lambda: shown in (output := machine.run(script)[1]) and output))
        return machine.run(script)[1] if shown.startswith(REFUSALS) else machine.ok(script)


def deploy_from_ci(reader: Reader) -> None:
    one, pipeline = reader.machines['one'], reader.machines['ci']
    pipeline.write('nomad-ca.pem', one.ok('cat /etc/nomad.d/tls/ca.pem'))
    pipeline.write('web.nomad', WEB_JOB)
    for heading in ('Create the token', 'Deploy', 'What the token can reach'):
        reader.follow(section('ci.md', heading))
    reader.type(pipeline, 'nomad job logs web; nomad job stop web', '')


def look_up_service(reader: Reader) -> None:
    one = reader.machines['one']
    one.write('web.nomad', WEB_JOB)
    one.ok('nomad job run web.nomad')
    instance = one.get('/v1/service/web')[0]
    by_address, by_record = re.findall(r'^    \$ (dig .*)$', section('services.md', 'DNS'), re.M)[:2]
    reader.results.equal(by_address, one.ok(by_address).strip(), instance['Address'])
    reader.results.equal(by_record, one.ok(by_record).split()[:3], ['1', '1', str(instance['Port'])])
    one.ok('nomad job stop web')
    host.until('the tasks have ended', lambda: all(
        allocation['ClientStatus'] == 'complete' for allocation in one.get('/v1/allocations?namespace=*')))


def scrape(reader: Reader, agents: list[str]) -> None:
    recipe, monitor = section('operating.md', 'Prometheus'), reader.machines['ci']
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
    for name in ('two', 'three'):
        machines[name].set_up(join_command(printed, 'server'))
    one.ok('nomad var put -out none kept word=hush')
    host.until('all servers vote', lambda: '3 voting' in one.run('nomad doctor')[1])
    one.crash()
    host.until('another server leads', lambda: one.ip not in (two.get('/v1/status/leader') or one.ip))

    reader = Reader(results, machines)
    reader.follow(section('cluster.md', 'When the management token is lost'))
    reader.follow(section('cluster.md', 'Replacing a lost server'))
    results.equal('the members', [member['Name'] for member in two.get('/v1/cluster/members')], ['four', 'three', 'two'])
    results.check('hush' in four.ok(f'NOMAD_TOKEN={reader.values["<token>"]} nomad var get kept'), 'the new server reads no variable')


SCENARIOS = [Scenario('recipes', ['prometheus', 'dig'], daily_recipes), Scenario('lost-server', [], lost_server)]
