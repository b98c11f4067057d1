# SPDX-License-Identifier: MPL-2.0
"""The owner's commands and the faults. Each runs up to its `yield` beside the other action of its round, and is then put right alone.

A mistake is not put right: only the advice of `nomad why` ends its outage. What follows its second `yield` runs after the audit."""
import dataclasses
import json
import pathlib
import random
import re
import shlex
import time
from collections.abc import Callable, Iterator

import applications
import journal
from features.network.five_hosts import until
from harness import host
from ledger import Span
from observers import NamedLosses, moment
from premises import Host, Premises
from repository import Repository
from tenants import BAD, Tenant


@dataclasses.dataclass
class Turn:
    premises: Premises
    repository: Repository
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


def deploy(turn: Turn, command: str = 'nomad compose up', folder: pathlib.Path | None = None) -> Iterator[None]:
    turn.tenant.save()
    code, _ = turn.premises.type(command, folder or turn.tenant.owner.folder)
    yield
    if code != 0:
        turn.premises.insist('nomad compose up', turn.tenant.owner.folder)


def edit(turn: Turn) -> Tenant:
    turn.tenant.updates += 1
    turn.tenant.save()
    return turn.tenant


def update(turn: Turn) -> Iterator[None]:
    edit(turn)
    yield from deploy(turn)


def checkout(turn: Turn) -> Iterator[None]:
    yield from deploy(turn, folder=edit(turn).check_out())


def two_ups(turn: Turn) -> Iterator[None]:
    both = [deploy(turn, folder=edit(turn).check_out()) for _ in range(2)]
    applications.side_by_side(next, both)
    yield
    for one in both:
        next(one, None)


def bad_release(turn: Turn) -> Iterator[None]:
    """The owner does nothing about it."""
    turn.premises.type('nomad compose up', turn.tenant.check_out_bad())
    yield
    until(f'the bad release of {turn.tenant.name} is gone', lambda: BAD not in json.dumps(turn.premises.ask(f'/v1/job/{turn.tenant.name}')), 600)


def push(turn: Turn) -> Iterator[None]:
    edit(turn)
    commit = turn.repository.push('main')
    yield
    turn.repository.await_deployment('main', commit)


def preview(turn: Turn) -> Iterator[None]:
    """Its owner deletes the orders, which production must keep."""
    branch = f'try-{turn.dice.randrange(10 ** 6)}'
    commit, name = turn.repository.push(branch), f'{turn.tenant.name}--{branch}'
    yield
    turn.repository.await_deployment(branch, commit)
    said = turn.premises.insist(f'nomad compose -namespace {name} -p {name} exec -T web django-admin shell -c '
                                '"from shop.models import Order; print(Order.objects.all().delete()[0], \'orders\')"')
    assert re.search(r'^[1-9]\d* orders$', said, re.M), f'the preview has no copy of the orders: {said}'
    turn.repository.delete(branch)


def rename(turn: Turn) -> Iterator[None]:
    turn.tenant.renamed = not turn.tenant.renamed
    yield from deploy(turn)


def revert(turn: Turn) -> Iterator[None]:
    versions = [one['Version'] for one in turn.premises.ask(f'/v1/job/{turn.tenant.name}/versions')['Versions'] if BAD not in json.dumps(one)]
    yield from deploy(turn, f'nomad job revert {turn.tenant.name} {turn.dice.choice(versions[1:3] or versions)}')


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


def rewind(turn: Turn) -> Iterator[None]:
    """A restore to a moment. It excuses the writes after the copy that it names."""
    turn.losses.restored.add(turn.volume)  # the copy may be a backup
    code, said = turn.premises.type(f'nomad volume restore {turn.volume} -at {turn.dice.choice((15, 30, 60))}s')
    ended = time.time()
    yield
    if code != 0:
        until('the restore has ended', turn.premises.is_idle)
        ended = time.time()
    if named := re.search(r'switching to .* of (\d{4}-\S+ [\d:]+)', said):
        turn.losses.add(turn.volume, 'restore', Span(moment(named[1]), ended))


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


def lasting_bad_release(turn: Turn) -> Iterator[None]:
    turn.premises.type('nomad compose up', turn.tenant.check_out_bad(on_failure='pause'))
    yield
    yield
    turn.premises.insist('nomad compose up', turn.tenant.owner.folder)


def forgotten_stop(turn: Turn) -> Iterator[None]:
    turn.premises.insist(f'nomad compose stop {turn.tenant.data_service()}', turn.tenant.owner.folder)
    yield


def forgotten_drain(turn: Turn) -> Iterator[None]:
    name = turn.premises.homes()[turn.volume].name
    turn.premises.type(f'nomad node drain -enable -yes {name}')
    yield
    yield
    turn.premises.insist(f'nomad node drain -disable -yes {name}')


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


def shutdown(turn: Turn) -> Iterator[None]:
    turn.machine.shut_down()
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


def undelete_as_advised(turn: Turn, volume: str, said: str) -> None:
    """A move leaves a copy in the trash, which can be newer than the backups. It excuses the writes after its time."""
    for copy in json.loads(turn.premises.insist(f'nomad volume copies -json {shlex.quote(volume)}')):
        if copy['Kind'] == 'trash' and copy['Command'] in said:
            journal.note(f'  as advised: {copy["Command"]}')
            if turn.premises.type(copy['Command'])[0] == 0:
                turn.losses.add(volume, 'restore', Span(moment(copy['Time']), time.time()))
            return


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
        lost = {volume for volume, home in premises.homes().items() if home is turn.machine}
        turn.losses.restored |= lost
        code, said = premises.type('nomad volume restore -lost')
        if 'undelete -replace' in said:
            for one in sorted(lost):
                undelete_as_advised(turn, one, said)
        premises.follow(said, r'volume delete .*|procedure cancel \w+')
        return code == 0
    until(f'no volume is left on {name}', nothing_is_left, 600)
    if name in until('the nodes are listed', lambda: applications.nodes(premises.laptop)):
        premises.insist(f'nomad cluster remove -force {name}')
    premises.replace(turn.machine)


COMMANDS: list[Action] = [update, checkout, two_ups, bad_release, push, preview, rename, revert, move, backup, restore, rewind, drain, removal]
MISTAKES: list[Action] = [lasting_bad_release, forgotten_stop, forgotten_drain]
FAULTS: list[Action] = [kill, reboot, shutdown, partition, full_disk, loss]
END_THE_AGENT = {removal, kill, reboot, shutdown, loss}
MAY_LOSE_WRITES = {restore, rewind, *FAULTS} - {shutdown}
OF_THE_SHOP = {push, preview, rewind}  # only it has a repository and snapshots
