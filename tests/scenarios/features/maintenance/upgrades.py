# SPDX-License-Identifier: MPL-2.0
"""`nomad cluster upgrade` without permissions, with builds that fail, undone, and to its end."""
import json
import re
import shutil
from typing import Any

from features.machines.certificates import voters
from harness import host, programs
from harness.client import await_state
from harness.machines import Machine, join_command, plug_in_switch
from harness.scenario import Results, Scenario

NEXT = '99.0.0'
SLEEPER = """job "sleeper" {
  type = "system"
  group "g" {
    task "t" {
      driver = "exec"
      config {
        command = "/bin/sleep"
        args    = ["4711"]
      }
    }
  }
}"""


class WithOwnProgram(Machine):
    """An upgrade replaces the program, so the machines cannot share one."""

    def install(self) -> None:
        (self.home / 'bin').mkdir()
        shutil.copy(programs.OURS, self.home / 'bin/nomad')

    def words(self, script: str) -> list[str]:
        return super().words(f'PATH={self.home}/bin:$PATH; {script}')

    def is_upgraded(self) -> bool:
        return NEXT in self.ok('nomad version')


def upgrade(admin: Machine, flags: str = '') -> tuple[int, str]:
    return admin.run(f'nomad cluster upgrade -yes {flags} {programs.path("next-release")}')


def level(admin: Machine) -> int:
    said = admin.ok('nomad operator sql "select doc from record where name = \'feature_level\'"')
    return int(re.findall(r'FeatureLevel":(\d+)', said)[0])


def running_releases(admin: Machine) -> dict[str, Any]:
    """As the agents report them."""
    plan = admin.ok(f'nomad cluster upgrade -plan -force {programs.path("next-release")}')
    return {words[1]: words[3] for words in map(str.split, plan.splitlines()) if len(words) == 4 and words[0].isdigit()}


def failures(results: Results) -> None:
    plug_in_switch()
    machines = [WithOwnProgram(name, number) for number, name in enumerate(('one', 'two', 'three', 'four', 'five'), 1)]
    for machine in machines:
        machine.install()
    admin, two, three, four, five = machines
    printed = admin.set_up('nomad cluster init -no-client -allow-maintenance')
    two.set_up(join_command(printed, 'server').replace('join', 'join -allow-maintenance', 1))
    three.set_up(join_command(printed, 'server').replace('join', 'join -no-client', 1))
    four.set_up(join_command(printed, 'client').replace('join', 'join -allow-maintenance', 1))
    five.set_up(join_command(printed, 'client'))
    await_state('all vote', lambda: voters(admin) == 3)
    admin.write('job.hcl', SLEEPER)
    admin.ok('nomad job run -detach job.hcl')
    host.until('the tasks run', lambda: len(host.shell('pgrep -xf "/bin/sleep 4711" || true').split()) == 3)
    tasks, first_level = host.shell('pgrep -xf "/bin/sleep 4711"'), level(admin)

    code, said = upgrade(admin)
    results.check(code == 1 and 'three cannot' in said and 'sudo nomad node allow maintenance' in said, f'without a permission: {said}')
    three.ok('nomad node allow maintenance')
    before = running_releases(admin)
    results.equal('the machines that take part', sorted(before), ['four', 'one', 'three', 'two'])
    admin.write('other', 'no program')
    results.check('neither a Debian package nor a program' in admin.run('nomad cluster upgrade -yes other')[1], 'a text is taken as a program')
    code, said = admin.run('nomad cluster upgrade -yes /bin/true')
    results.check(code == 1 and 'is not nomad' in said, f'another program: {said}')

    two.write('/etc/next-release-fails', '')
    code, said = upgrade(admin)
    results.check(code == 1 and 'two: its new agent has ended' in said and 'this build is broken' in said, f'a broken build: {said}')
    results.equal('the upgraded machines at the stop', [one.name for one in machines if one.is_upgraded()], ['three'])
    results.check(bool(list(admin.home.glob('*.snap'))), f'no snapshot was saved: {said}')
    results.check('stopped' in admin.ok('nomad procedure list'), 'the upgrade is not listed as stopped')
    results.check('an upgrade is stopped' in admin.run('nomad cluster reboot -plan')[1], 'a reboot may begin during an upgrade')

    two.ok('rm /etc/next-release-fails')
    four.write('/etc/next-release-hangs', '')
    code, said = upgrade(admin, '-timeout 20s')
    results.check(code == 1 and 'four: its new agent has ended' in said, f'a build that hangs: {said}')
    results.equal('the upgraded machines at the second stop', [one.name for one in machines if one.is_upgraded()], ['one', 'two', 'three'])
    results.equal('the feature level while the upgrade can be undone', level(admin), first_level)
    admin.ok('nomad cluster upgrade -undo')
    results.equal('the upgraded machines after the undo', [one.name for one in machines if one.is_upgraded()], [])
    results.equal('the releases after the undo', running_releases(admin), before)

    four.ok('rm /etc/next-release-hangs')
    code, said = upgrade(admin)
    results.check(code == 0 and f'Upgraded 4 machines to release {NEXT}' in said and 'has not allowed maintenance: five' in said, f'the upgrade: {said}')
    results.equal('the upgraded machines', [one.name for one in machines if one.is_upgraded()], ['one', 'two', 'three', 'four'])
    results.equal('the releases at the end', set(running_releases(admin).values()), {NEXT})
    host.until('the feature level has risen', lambda: level(admin) == first_level + 1)
    results.equal('the processes of the tasks', host.shell('pgrep -xf "/bin/sleep 4711"'), tasks)
    results.equal('the files beside the programs', host.shell(f'find {host.WORK}/*/bin -name ".nomad-*"'), '')
    code, said = admin.run(f'nomad cluster upgrade -yes {programs.OURS}')
    results.check(code == 1 and 'cannot read the data of this cluster' in said, f'a return to the old level: {said}')


def single_server(results: Results) -> None:
    """Its new agent leads while it is on trial. The task fails from the beginning of the trial on."""
    plug_in_switch()
    one = WithOwnProgram('one', 1)
    one.install()
    one.set_up('nomad cluster init -allow-maintenance')
    script = json.dumps('while ! test -e /var/lib/nomad/client/maintenance/trial-errors; do sleep 0.1; done; exit 1')
    one.write('/etc/nomad.d/raw.hcl', 'plugin "raw_exec" {\nconfig { enabled = true }\n}')
    one.crash()
    one.set_up('nomad cluster init')
    one.write('job.hcl', SLEEPER.replace('"exec"', '"raw_exec"').replace('/bin/sleep', '/bin/sh').replace('"4711"', f'"-c", {script}'))
    host.until('the job is registered', lambda: one.run('nomad job run -detach job.hcl')[0] == 0)
    await_state('the task runs', lambda: [alloc['ClientStatus'] for alloc in one.get('/v1/allocations') or []] == ['running'])
    first_level = level(one)
    code, said = upgrade(one, '-force -timeout 30s')
    results.check(code == 1 and 'job sleeper has 0 of its 1' in said, f'with a job that has become ill: {said}')
    host.until('the old program runs again', lambda: not list((one.home / 'bin').glob('.nomad-*')))
    results.equal('the level after the return', (level(one), one.is_upgraded()), (first_level, False))


SCENARIOS = [Scenario('upgrade-failures', ['next-release', 'pgrep'], failures), Scenario('upgrade-single-server', ['next-release'], single_server)]
