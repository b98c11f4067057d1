# SPDX-License-Identifier: MPL-2.0
"""Three servers that also run tasks, and the owner's computer. All begin with the last release."""
import contextlib
import itertools
import os
import pathlib
import re
import signal
import time
from collections.abc import Iterator
from typing import Any

import applications
import journal
import official
from features.maintenance.reboots import END_TASKS
from features.network.five_hosts import until
from features.volumes import failover, snapshots
from features.volumes.backups import S3_KEYS
from harness import acme, host, programs
from harness.machines import SWITCH, join_command

SETTINGS = f'{applications.PATIENT}alert "owner" {{\n  webhook = "http://{SWITCH}:7000/json"\n}}\n'
INGRESS = f'nomad ingress enable -no-acme -traefik-path {acme.TOOLS}/traefik'
COMMAND_SECONDS_MAX = 180  # then the owner interrupts it
# The advised commands that need no decision by the owner, the mildest first. The others show something, or give up a machine or data.
REMEDIES = (r'compose start [\w -]+', r'node eligibility -enable \w{8}', r'volume move \w{8} \w{8}', r'job revert -now \w+', r'job revert \w+ \d+')


class Host(failover.Host):
    """A machine with a program of its own."""

    def __init__(self, name: str, number: int, program: str) -> None:
        super().__init__(name, number, has_docker=False)
        self.install(program)
        official.trust(self)
        acme.equip(self)

    def words(self, script: str) -> list[str]:
        return super().words(f'PATH={self.home}/bin:$PATH; {script}')

    def install(self, program: str) -> None:
        self.ok(f'mkdir -p bin; ln -sf {program} bin/nomad')

    def has_agent(self) -> bool:
        return self.agent is not None and self.agent.poll() is None

    def agent_pid(self) -> int:
        assert self.agent
        return int(pathlib.Path(f'/proc/{self.agent.pid}/task/{self.agent.pid}/children').read_text())

    def stop_agent(self) -> None:
        assert self.agent
        os.kill(self.agent_pid(), signal.SIGTERM)
        self.agent.wait(60)

    def restart_agent(self) -> None:
        self.stop_agent()
        self.start_agent()

    def shut_down(self) -> None:
        """In the order of the package's units."""
        self.ok(snapshots.hand_over_command())
        self.stop_agent()
        self.ok(END_TASKS)
        self.power_off()

    def allow(self) -> None:
        """Builds, and reboots by the cluster."""
        self.write('bin/reboot', f'#!/bin/sh\ntouch {self.home}/reboots\n')
        self.ok('chmod +x bin/reboot')
        until(f'the agent of {self.name} runs', lambda: self.run('nomad node allow builds; nomad node allow maintenance')[0] == 0)

    def reboot_if_asked(self) -> bool:
        if asked := (self.home / 'reboots').exists():
            (self.home / 'reboots').unlink()
            self.shut_down()
            self.boot()
        return asked

    def enrol(self, command: str) -> str:
        printed = self.set_up(command)
        self.write('/etc/nomad.d/owner.hcl', SETTINGS)
        self.restart_agent()
        return printed

    def destroy(self) -> None:
        self.power_off()
        host.shell(f'rm -rf {self.home}/lib/*')


class Premises:
    def __init__(self) -> None:
        released = programs.path('last-release')
        self.names = (f'machine-{number}' for number in itertools.count(1))
        self.laptop = Host('laptop', 9, released)
        self.machines = [Host(next(self.names), number, released) for number in (1, 2, 3)]
        self.veteran = first = self.machines[0]  # its agent is never killed, so that leaks add up
        first.enrol(f'export {S3_KEYS}; nomad cluster init -advertise {first.ip} -backup-to s3://backups/cluster')
        self.laptop.ok(f"""cp {first.home}/etc/nomad.d/tls/ca.pem .
            nomad context set -address {','.join(f'https://{one.ip}:4646' for one in self.machines)} -ca-cert ca.pem -token {first.token()} prod
            nomad context use prod""")
        for machine in self.machines[1:]:
            self.join(machine)
        self.await_cluster()
        self.insist(f'nomad var put -force volume-backups {S3_KEYS}')
        self.insist('nomad operator scheduler set-config -scheduler-algorithm spread')
        self.insist(INGRESS)

    def type(self, command: str, folder: pathlib.Path | None = None, seconds: int = COMMAND_SECONDS_MAX) -> tuple[int, str]:
        began = time.time()
        code, said = self.laptop.run(f'cd {folder or "."}; timeout {seconds} {command}')
        with open(host.WORK / 'commands.log', 'a') as log:
            log.write(f'{journal.clock(began)} {folder.name if folder else ""}$ {command}\n{said}{journal.clock(time.time())} exit code {code}\n')
        if code != 0:
            journal.note(f'  {command} ends with {code}: {" ".join(said.split())[-300:]}')
        return code, said

    def insist(self, command: str, folder: pathlib.Path | None = None) -> str:
        def attempt() -> list[str]:
            code, said = self.type(command, folder)
            self.follow(said)
            return [said] if code == 0 else []
        return str(until(f'{command} succeeds', attempt)[0])

    def follow(self, said: str, advice: str = r'volume move \w{8} \w{8}') -> None:
        """By default the moves that bring the volumes of a service together again, after a restore or a revert."""
        for command in re.findall(f'nomad (?:{advice})', said):
            journal.note(f'  as advised: {command}')
            self.type(command)

    def consult(self, project: str, tried: set[str]) -> None:
        """Runs one command that `nomad why` advises, and that has not been tried in this outage."""
        said = self.type(f'nomad why {project}')[1]
        for command in [one for pattern in REMEDIES for one in re.findall(f'nomad {pattern}', said) if one not in tried][:1]:
            tried.add(command)
            journal.note(f'  as advised: {command}')
            self.type(command)

    def ask(self, path: str) -> Any:
        return until(f'the servers answer {path}', lambda: (answer := self.laptop.get(path)) is not None and [answer])[0]

    def await_cluster(self) -> None:
        applications.await_cluster(self.laptop)

    def is_idle(self) -> bool:
        return 'No procedure' in self.laptop.run('nomad procedure list')[1]

    def join(self, machine: Host) -> None:
        machine.enrol(join_command(self.insist('nomad cluster ticket -server'), 'server'))

    def replace(self, old: Host) -> None:
        """The new machine has the address of the old one."""
        new = self.machines[self.machines.index(old)] = Host(next(self.names), old.number, programs.OURS)
        self.join(new)
        new.allow()

    @contextlib.contextmanager
    def cut_off(self, machine: Host) -> Iterator[None]:
        """Visitors still reach the machine, so a second writer there would acknowledge writes."""
        rules = [f'{chain} {one.ip} -j DROP' for one in self.machines if one is not machine for chain in ('PREROUTING -s', 'OUTPUT -d')]
        machine.ok('; '.join(f'iptables -t raw -A {rule}' for rule in rules))
        yield
        machine.ok('; '.join(f'iptables -t raw -D {rule}' for rule in rules))

    def homes(self) -> dict[str, Host]:
        """The machine of each volume."""
        nodes = {node['ID']: machine for node in self.ask('/v1/nodes') for machine in self.machines if machine.name == node['Name']}
        return {one['Name']: nodes[one['NodeID']] for one in self.ask('/v1/volumes?type=host') if one['NodeID'] in nodes}
