# SPDX-License-Identifier: MPL-2.0
"""The course of a soak: a deployment on the last release, the upgrade, and rounds of one or two actions with an audit after each."""
import collections
import concurrent.futures
import contextlib
import json
import os
import random
import socket
import time
from collections.abc import Iterator
from typing import Any

import actions
import applications
import debian_root
import journal
import ledger
import official
import owners
import tenants
from actions import Action, Turn
from applications import side_by_side
from features.network.five_hosts import until
from features.volumes import lost_machines, standby
from harness import programs
from harness.scenario import Results, Scenario
from observers import NamedLosses, Pager, Visitor, moment, use_of
from premises import INGRESS, Premises
from repository import Repository

SECONDS = 60 * int(os.environ.get('MINUTES') or 60)
WITH_STANDBY = 'shop_pgdata'
# Before a cut: three intervals between copies. After it: the lease, and the grace of the tasks.
COPY_AGE_MAX, LEASE_SECONDS = 30, 32
PATIENCE_SECONDS = 20  # of an outage, until the owner asks `nomad why`, and between two such questions
ROUNDS = [one.split('+') for one in os.environ.get('ROUNDS', '').split()]
ACTIONS = {one.__name__: one for one in (*actions.COMMANDS, *actions.MISTAKES, *actions.FAULTS)}
for names in ROUNDS:
    if len(names) > 2 or len(ACTIONS.keys() & names) != len(names):
        raise SystemExit(f'ROUNDS: "{"+".join(names)}" must be one or two of these, joined by +: {" ".join(ACTIONS)}')


def shuffled(dice: random.Random, cards: list[Action]) -> Iterator[Action]:
    while True:
        yield from dice.sample(cards, len(cards))


def plan(dice: random.Random) -> Iterator[list[Action]]:
    """First the mistakes. Then each action has its turn before any has a second one. ROUNDS="move+kill drain" names the rounds instead."""
    if ROUNDS:
        yield from ([ACTIONS[name] for name in one] for one in ROUNDS)
        return
    yield from ([one] for one in actions.MISTAKES)
    commands, faults = shuffled(dice, actions.COMMANDS), shuffled(dice, actions.FAULTS)
    while True:
        decks, = dice.choices([[commands], [faults], [commands, commands], [commands, faults], [faults, commands], [faults, faults]], [1, 1, 4, 6, 1, 1])
        yield list(dict.fromkeys(map(next, decks)))


class Soak:
    def __init__(self, results: Results) -> None:
        lost_machines.start_minio()
        images = official.Registry()
        for release in (1, 2):
            images.publish(release)
        self.results, self.pager, self.premises = results, Pager(), Premises()
        self.tenants = {one.name: one for one in tenants.all_tenants(self.premises.laptop)}
        self.volumes = {volume: tenant for tenant in self.tenants.values() for volume in tenant.volume_names()}
        self.deploy_all()
        socket.setdefaulttimeout(20)
        self.full_disks: list[ledger.Span] = []
        self.visitors = [Visitor(tenant) for tenant in self.tenants.values()]
        self.losses, self.began = NamedLosses(self.premises), time.time()
        self.done: collections.Counter[str] = collections.Counter()
        self.torn: set[tuple[str, ledger.Span]] = set()
        self.use: list[dict[str, int]] = []

    def deploy_all(self) -> None:
        side_by_side(lambda tenant: self.premises.insist('nomad compose up', tenant.owner.folder), list(self.tenants.values()))

    def check(self, holds: bool, failure: str) -> None:
        self.results.check(holds, failure)
        if not holds:
            journal.note(f'FAILURE: {failure}')

    def upgrade(self) -> None:
        """As docs/operating/upgrading.md says. The backups of the last release are restored later."""
        self.audit('the first writes')
        side_by_side(lambda volume: self.premises.insist(f'nomad volume backup {volume}'), list(self.volumes))
        failed = sum(one.ledger.failed for one in self.visitors)
        for machine in reversed(self.premises.machines):
            journal.note(f'upgrade of {machine.name}')
            machine.install(programs.OURS)
            machine.restart_agent()
            self.premises.await_cluster()
            self.audit(f'the upgrade of {machine.name}')
        journal.note(f'{sum(one.ledger.failed for one in self.visitors) - failed} requests have failed during the upgrade of the agents')
        self.premises.laptop.install(programs.OURS)
        for machine in self.premises.machines:
            machine.allow()
        self.premises.insist(f'{INGRESS} -keep-on-drain')
        self.tenants['shop'].volumes['pgdata'] = tenants.BACKUP | tenants.STANDBY | tenants.SNAPSHOTS
        for tenant in self.tenants.values():
            tenant.updates += 1
            tenant.save()
        self.deploy_all()
        self.settle('the first update')
        self.repository = Repository(self.premises, self.tenants['shop'])
        self.settle('the first push')

    @contextlib.contextmanager
    def losing_nothing(self, what: str) -> Iterator[None]:
        """Not even a failover that names its loss is an excuse."""
        def named() -> set[tuple[str, str]]:
            return {write for one in self.visitors for write in one.ledger.named}
        before = named()
        yield
        self.check(named() == before, f'{what} has lost {sorted(named() - before)}')

    def reboot_all(self) -> None:
        """Before the rounds, since it also ends the agent whose leaks are to add up."""
        journal.note('cluster reboot')
        rebooted = []
        with self.losing_nothing('cluster reboot'), concurrent.futures.ThreadPoolExecutor() as pool:
            command = pool.submit(self.premises.type, 'nomad cluster reboot -yes', seconds=1100)
            while not concurrent.futures.wait([command], 0.2).done:
                rebooted += [one.name for one in self.premises.machines if one.reboot_if_asked()]
            self.check(command.result()[0] == 0 and len(rebooted) == len(self.premises.machines), f'cluster reboot has rebooted {rebooted}')
            self.settle('cluster reboot')

    def fail_over(self) -> None:
        """The seed may never choose this. Here the loss is bounded by the policy, whatever the failover names."""
        def status() -> Any:
            return next(one.get('StandbyStatus', {}) for one in self.premises.ask('/v1/volumes?type=host') if one['Name'] == WITH_STANDBY)
        if self.premises.homes()[WITH_STANDBY] is self.premises.veteran:  # the owner's commands go there
            self.premises.insist(f'nomad volume move {WITH_STANDBY}')
            self.settle('the first move')
        until('the standby is current', lambda: status().get('State') == 'current')
        primary = self.premises.homes()[WITH_STANDBY]
        journal.note(f'{primary.name}, which has {WITH_STANDBY}, is cut off')
        with self.premises.cut_off(primary):
            allowed = ledger.Span(time.time() - COPY_AGE_MAX, time.time() + LEASE_SECONDS)
            until('the standby takes over', lambda: status().get('LastFailover', {}).get('Stage') == 'done')
        self.settle('the failover')
        beyond = [text for one in self.visitors for _, text in one.ledger.named if not one.ledger.writes[text].overlaps(allowed)]
        self.check(not beyond, f'the failover has lost more than its policy allows: {beyond}')

    def turns(self, chosen: list[Action], dice: random.Random) -> list[Turn]:
        """The actions of a round meet at one volume, and mostly at its machine."""
        premises, homes = self.premises, self.premises.homes()
        machines = [one for one in premises.machines if one is not premises.veteran or actions.END_THE_AGENT.isdisjoint(chosen)]
        volume = dice.choice([*self.volumes, WITH_STANDBY]) if actions.OF_THE_SHOP.isdisjoint(chosen) else WITH_STANDBY
        if homes[volume] not in machines and dice.random() < 0.8:
            premises.type(f'nomad volume move {volume}')
            homes = premises.homes()
        targets = [homes[volume] if homes[volume] in machines and dice.random() < 0.75 else dice.choice(machines) for _ in chosen]
        if set(chosen) == {actions.removal, actions.loss}:  # of two machines, they would leave no majority
            targets[1] = targets[0]
        elif len(set(chosen) & set(actions.FAULTS)) == 2:
            targets[1] = dice.choice([one for one in machines if one is not targets[0]])
        return [Turn(premises, self.repository, self.losses, self.full_disks, self.volumes[volume], volume, one, random.Random(dice.random()))
                for one in targets]

    def play(self, number: int, chosen: list[Action]) -> None:
        dice = random.Random(f'{journal.SEED}/{number}')
        turns = dict(zip(chosen, self.turns(chosen, dice), strict=True))
        running = {action: action(turn) for action, turn in turns.items()}
        delays = dict(zip(chosen, (0, dice.choice((0.3, 1, 2, 4, 8))), strict=False))
        volume = turns[chosen[0]].volume
        journal.note(f'round {number}, {volume} on {self.premises.homes()[volume].name}: '
                     + ', '.join(f'{one.__name__} ({turns[one].machine.name}, at {delays[one]} s)' for one in chosen))

        def begin(action: Action) -> None:
            time.sleep(delays[action])
            next(running[action])
        side_by_side(begin, chosen)
        for action in sorted(chosen, key=list(ACTIONS.values()).index, reverse=True):  # machines before projects
            next(running[action], None)
            self.done[action.__name__] += 1
        with self.losing_nothing(f'round {number}') if actions.MAY_LOSE_WRITES.isdisjoint(chosen) else contextlib.nullcontext():
            self.settle(f'round {number}')
        for rest in running.values():
            next(rest, None)

    def settle(self, what: str) -> None:
        for machine in self.premises.machines:
            self.check(machine.has_agent(), f'the agent of {machine.name} has ended in {what}')
            if not machine.has_agent():
                machine.start_agent()
        self.premises.await_cluster()
        until('the procedures have ended', self.premises.is_idle)
        self.audit(what)
        self.use.append(use_of(self.premises.veteran))
        journal.note(f'  {self.use[-1]}')

    def restore_torn(self, visitor: Visitor) -> None:
        """Only if the application has not answered since a disk was full."""
        volume, = visitor.tenant.volume_names()
        for full in self.full_disks[-1:]:
            if visitor.ledger.answers[-1] < full.end and (volume, full) not in self.torn:
                self.torn.add((volume, full))
                backups = json.loads(self.premises.insist(f'nomad volume backups -json {volume}'))['Backups']
                journal.note(f'  {visitor.tenant.name} does not start after the full disk, so it is restored')
                self.losses.restored.add(volume)
                self.premises.insist(f'nomad volume restore {volume} {next(one["ID"] for one in backups if moment(one["Time"]) < full.begin)}')
                self.premises.insist(f'nomad volume backup {volume}')

    def audit(self, what: str) -> None:
        def is_served(visitor: Visitor) -> bool:
            if time.time() > consulted.get(visitor, began) + PATIENCE_SECONDS and not visitor.was_served_since(began):
                self.premises.consult(visitor.tenant.name, tried)
                consulted[visitor] = time.time()
            if time.time() > began + 90 and visitor.tenant.tears_files:
                self.restore_torn(visitor)
            return visitor.was_served_since(began)

        def read(visitor: Visitor) -> None:
            until(f'{visitor.tenant.name} takes writes after {what}', lambda: is_served(visitor))
            found[visitor] = owners.patiently(f'{visitor.tenant.name} is read', lambda: (time.time(), visitor.tenant.owner.get(visitor.address())))
        began = time.time()
        consulted: dict[Visitor, float] = {}
        tried: set[str] = set()
        found: dict[Visitor, tuple[float, dict[str, list[str]]]] = {}
        side_by_side(read, self.visitors)
        self.losses.read(set(self.volumes))
        for visitor, (read_at, stores) in found.items():
            for store, volumes in visitor.tenant.stores.items():
                named = [span for one in volumes for span in list(self.losses.spans[one])]
                lost = visitor.ledger.audit(store, set(stores[store]), read_at, named, self.full_disks if visitor.tenant.ignores_full_disk else [])
                self.check(not lost, f'after {what} the {store} of {visitor.tenant.name} lack {len(lost)} writes: {lost[:1]} to {lost[-1:]}')

    def report(self) -> None:
        now = time.time()
        journal.note(f'seed {journal.SEED}, {(now - self.began) / 60:.0f} minutes: {dict(self.done)}')
        for visitor in self.visitors:
            book, name = visitor.ledger, visitor.tenant.name
            silent = ledger.unannounced(book.long_outages(now), self.pager.about(name))
            journal.note(f'{name}: {len(book.writes)} writes acknowledged, {len({text for _, text in book.lost})} lost, '
                         f'{len({text for _, text in book.named})} in named losses, {len({text for _, text in book.unsaved})} unsaved on a full disk; '
                         f'{book.failed} of {book.failed + len(book.answers)} requests failed; '
                         f'longest outage {max((gap.end - gap.begin for gap in book.gaps(now)), default=0):.0f} s, '
                         f'{len(book.long_outages(now))} over {ledger.ALERT_SECONDS} s, {len(silent)} of them without an alert '
                         + ' '.join(f'({journal.clock(one.begin)} to {journal.clock(one.end)})' for one in silent))
        for name in self.use[0] if self.use else []:
            values = [one.get(name, 0) for one in self.use]
            journal.note(f'{self.premises.veteran.name}, {name}: first {values[0]}, halfway {values[len(values) // 2]}, last {values[-1]}, most {max(values)}')

    def run(self) -> None:
        try:
            self.upgrade()
            if not ROUNDS:
                self.reboot_all()
                self.fail_over()
            for number, chosen in enumerate(plan(random.Random(journal.SEED)), 1):
                if time.time() > self.began + SECONDS:
                    break
                self.play(number, chosen)
        finally:
            for words in ('why', 'procedure list -all', 'volume status -type host', 'history -since 24h', *(f'job status {name}' for name in self.tenants)):
                self.premises.type(f'nomad {words} || true')
            self.report()


def soak(results: Results) -> None:
    try:
        Soak(results).run()
    finally:
        journal.keep_logs()


NEEDS = [*(name for name in applications.NEEDS if name not in ('dockerd', 'docker-compose')), *standby.NEEDS, 'last-release', 'minio', 'restic', 'traefik', 'lego',
         'buildah', 'sshd', 'pgrep']
SCENARIO = Scenario('soak', NEEDS, soak, lambda: standby.lacks_pool() or debian_root.build() or journal.begin(), SECONDS + 3600)
