# SPDX-License-Identifier: MPL-2.0
"""The owner's commands and the faults. Each runs up to its `yield` beside the other action of its round, and is then put right alone."""
import dataclasses
import random
import time
from collections.abc import Callable, Iterator

import applications
from features.network.five_hosts import until
from harness import host
from ledger import Span
from observers import NamedLosses
from premises import Host, Premises
from tenants import Tenant


@dataclasses.dataclass
class Turn:
    premises: Premises
    losses: NamedLosses
    full_disks: list[Span]
    tenant: Tenant
    volume: str
    machine: Host
    dice: random.Random

    def last(self) -> None:
        """A fault is over before the servers notice it, at about that time, or long after."""
        time.sleep(self.dice.choice((3, 15, 45, 60, 130)))


Action = Callable[[Turn], Iterator[None]]


def deploy(turn: Turn, command: str = 'nomad compose up') -> Iterator[None]:
    turn.tenant.save()
    code, _ = turn.premises.type(command, turn.tenant.owner.folder)
    yield
    if code != 0:
        turn.premises.insist('nomad compose up', turn.tenant.owner.folder)


def update(turn: Turn) -> Iterator[None]:
    turn.tenant.updates += 1
    yield from deploy(turn)


def rename(turn: Turn) -> Iterator[None]:
    turn.tenant.renamed = not turn.tenant.renamed
    yield from deploy(turn)


def revert(turn: Turn) -> Iterator[None]:
    versions = [one['Version'] for one in turn.premises.ask(f'/v1/job/{turn.tenant.name}/versions')['Versions']]
    yield from deploy(turn, f'nomad job revert {turn.tenant.name} {turn.dice.choice(versions[1:3])}')


def move(turn: Turn) -> Iterator[None]:
    turn.premises.type(f'nomad volume move {turn.volume}')
    yield


def backup(turn: Turn) -> Iterator[None]:
    turn.premises.type(f'nomad volume backup {turn.volume}')
    yield


def restore(turn: Turn) -> Iterator[None]:
    turn.losses.restored.add(turn.volume)
    turn.premises.type(f'nomad volume restore {turn.volume} {turn.dice.choice(["", turn.machine.name])}')
    yield


def drain(turn: Turn) -> Iterator[None]:
    turn.premises.type(f'nomad node drain -enable -yes {turn.dice.choice(["", "-move-volumes", "-move-volumes"])} {turn.machine.name}')
    yield
    if turn.machine in turn.premises.machines:
        turn.premises.insist(f'nomad node drain -disable -yes {turn.machine.name}')


def removal(turn: Turn) -> Iterator[None]:
    """Without -force, so no write may be lost."""
    premises, command = turn.premises, f'nomad cluster remove {turn.machine.name}'
    premises.type(command)
    yield
    if turn.machine in premises.machines:
        until(f'{turn.machine.name} is removed', lambda: all(one['Name'] != turn.machine.name for one in premises.ask('/v1/nodes'))
              or premises.type(command)[0] == 0)
        turn.machine.destroy()
        premises.replace(turn.machine)


def kill(turn: Turn) -> Iterator[None]:
    turn.machine.crash()
    turn.last()
    turn.machine.start_agent()
    yield


def reboot(turn: Turn) -> Iterator[None]:
    turn.machine.power_off()
    turn.last()
    turn.machine.boot()
    yield


def partition(turn: Turn) -> Iterator[None]:
    with turn.premises.cut_off(turn.machine):
        turn.last()
    yield


def full_disk(turn: Turn) -> Iterator[None]:
    filler, span = turn.machine.home / 'lib/filler', Span(time.time())
    turn.full_disks.append(span)
    host.shell(f'cat /dev/zero >{filler} 2>/dev/null || true')
    turn.last()
    filler.unlink()
    turn.full_disks[turn.full_disks.index(span)] = Span(span.begin, time.time())
    yield


def loss(turn: Turn) -> Iterator[None]:
    """As docs/operating/lost-machines.md says. The volumes without backups have only settings and logs."""
    premises, name = turn.premises, turn.machine.name
    turn.machine.destroy()
    yield
    until(f'{name} is down', lambda: all(one['Status'] != 'ready' for one in premises.ask('/v1/nodes') if one['Name'] == name))

    def nothing_is_left() -> bool:
        for volume in premises.ask('/v1/volumes?type=host'):
            if volume.get('StandbyStatus') and premises.homes().get(volume['Name']) is turn.machine:
                premises.type(f'nomad volume failover {volume["Name"]}')
        turn.losses.restored |= {volume for volume, home in premises.homes().items() if home is turn.machine}
        code, said = premises.type('nomad volume restore -lost')
        premises.follow(said, r'volume delete .*|procedure cancel \w+')
        return code == 0
    until(f'no volume is left on {name}', nothing_is_left, 600)
    if name in until('the nodes are listed', lambda: applications.nodes(premises.laptop)):
        premises.insist(f'nomad cluster remove -force {name}')
    premises.replace(turn.machine)


COMMANDS: list[Action] = [update, rename, revert, move, backup, restore, drain, removal]
FAULTS: list[Action] = [kill, reboot, partition, full_disk, loss]
END_THE_AGENT = {removal, kill, reboot, loss}
