# SPDX-License-Identifier: MPL-2.0
"""What runs beside the rounds: visitors, the owner's pager, and a reader of the losses that the cluster names."""
import collections
import datetime
import itertools
import json
import os
import pathlib
import re
import socket
import threading
import time
from collections.abc import Callable

import journal
import owners
from harness import fleet, host
from harness.machines import SWITCH
from ledger import Ledger, Span
from premises import Host, Premises
from tenants import Tenant

BACKUP_SECONDS_MAX = 60


def repeat(seconds: float, work: Callable[[], None]) -> None:
    def loop() -> None:
        while not threading.Event().wait(seconds):
            work()
    threading.Thread(target=loop, daemon=True).start()


def moment(text: str) -> float:
    return datetime.datetime.fromisoformat(text).timestamp()


class Visitor:
    """Like a load balancer, it takes the machines in turn, and skips those that accept no connection. It never asks the servers."""

    def __init__(self, tenant: Tenant) -> None:
        self.tenant, self.ledger = tenant, Ledger()
        self.hosts, self.numbers = collections.deque(tenant.hosts()), itertools.count(1)
        tenant.owner.install(self.address)
        repeat(3, self.write)

    def address(self) -> str:
        self.hosts.rotate()
        for name in list(self.hosts):
            try:
                socket.create_connection((name, self.tenant.port), 1).close()
                return f'{name}:{self.tenant.port}'
            except OSError:
                continue
        raise owners.Unavailable('no machine accepts a connection')

    def write(self) -> None:
        text, began = f'{self.tenant.name}-{next(self.numbers)}', time.time()
        try:
            self.tenant.owner.put(outcome := self.address(), text)
            span = self.ledger.writes[text] = Span(began, time.time())
            self.ledger.answers.append(span.end)
        except owners.FAILURES as error:
            self.ledger.failed += 1
            outcome = f'failed: {" ".join(str(error).split())[-200:]}'
        with open(host.WORK / 'visitors.log', 'a') as log:
            log.write(f'{journal.clock(began)} {text} {outcome}\n')

    def was_served_since(self, since: float) -> bool:
        return sum(answer > since for answer in self.ledger.answers[-2:]) == 2


class Pager:
    def __init__(self) -> None:
        self.receiver = fleet.Receiver(SWITCH)
        self.alerts: dict[tuple[str, str, str], Span] = {}  # by ID, kind and name
        repeat(1, self.read)

    def read(self) -> None:
        while self.receiver.taken:
            message = json.loads(self.receiver.taken.pop(0)[2])
            for alert in message['Alerts']:
                key = alert['ID'], alert['Kind'], alert['Name']
                opened = self.alerts.setdefault(key, Span(time.time()))
                if message['Status'] == 'resolved':
                    self.alerts[key] = Span(opened.begin, time.time())
                journal.note(f'  alert {message["Status"]}: {alert["Summary"]}')

    def about(self, job: str) -> list[Span]:
        """The alert about a machine stands for those of its jobs."""
        return [span for (_, kind, name), span in list(self.alerts.items()) if kind in ('node', 'server') or name == job]


class NamedLosses:
    """A restore or a failover names the time of its copy. Writes from then until its end may be missing."""

    def __init__(self, premises: Premises) -> None:
        self.premises = premises
        self.spans: dict[str, set[Span]] = collections.defaultdict(set)  # by volume
        self.restored: set[str] = set()  # the volumes that the owner has asked to restore in this round
        self.round_began = time.time()
        repeat(20, self.read_failovers)  # a volume shows only its last one

    def add(self, volume: str, cause: str, span: Span) -> None:
        if span not in self.spans[volume]:
            self.spans[volume].add(span)
            journal.note(f'  a {cause} names the writes to {volume} from {journal.clock(span.begin)} to {journal.clock(span.end)}')

    def read_failovers(self) -> None:
        for volume in self.premises.laptop.get('/v1/volumes?type=host') or []:
            if (last := volume.get('StandbyStatus', {}).get('LastFailover')) and last['Stage'] == 'done':
                self.add(volume['Name'], 'failover', Span(moment(last['CopyTime']), moment(last['Changed'])))

    def read(self, volumes: set[str]) -> None:
        """A restore outlives its command, so the servers are asked for its outcome. It excuses no write that a backup
        from before the round had."""
        self.read_failovers()
        restored, self.restored = self.restored, set()
        began, self.round_began = self.round_began, time.time()
        for volume in restored & volumes:
            shown = json.loads(self.premises.insist(f'nomad volume backups -json {volume}'))
            times = {one['ID']: moment(one['Time']) for one in shown['Backups']}
            finished = [at for at in times.values() if at < began - BACKUP_SECONDS_MAX]
            for outcome in shown['Outcomes']:
                if outcome.get('Restored') and not outcome['Error'] and moment(outcome['Time']) > began:
                    self.add(volume, 'restore', Span(max([times[outcome['BackupID']], *finished]), moment(outcome['Time'])))


def use_of(machine: Host) -> dict[str, int]:
    agent = pathlib.Path(f'/proc/{machine.agent_pid()}')
    status = dict(re.findall(r'(\w+):\s+(\d+)', (agent / 'status').read_text()))
    sizes = machine.run('cd /var/lib/nomad; du -sxm server client alloc host_volumes 2>/dev/null')[1]
    return {'heap MiB': int(status['RssAnon']) >> 10, 'descriptors': len(os.listdir(agent / 'fd')), 'threads': int(status['Threads']),
            'mounts': (agent / 'mounts').read_text().count('\n'), **{f'{name}/ MiB': int(size) for size, name in map(str.split, sizes.splitlines())}}
