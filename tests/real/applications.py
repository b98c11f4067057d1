# SPDX-License-Identifier: MPL-2.0
"""Real applications move from Docker Compose to three machines, and lose nothing. APPLICATIONS=django,rabbitmq chooses among them."""
import concurrent.futures
import functools
import json
import os
import re
import signal
import subprocess
import time
from collections.abc import Callable
from typing import Any

import debian_root
import official
import owners
from features.network.five_hosts import until
from harness import rebooting
from harness.machines import join_command, plug_in_switch
from harness.rebooting import Computer
from harness.scenario import Results, Scenario
from owners import Django, Owner

# All machines share a few processors.
PATIENT = 'server {\n  raft_multiplier = 5\n  heartbeat_grace = "30s"\n}\n'


def side_by_side(act: Callable[[Any], object], subjects: list[Any]) -> None:
    with concurrent.futures.ThreadPoolExecutor() as pool:
        list(pool.map(act, subjects))


def set_up(laptop: Computer, has_docker: bool) -> list[Computer]:
    machines = [Computer(name, number, has_docker) for number, name in enumerate(('one', 'two', 'three'), 1)]
    for machine in (laptop, *machines):
        official.trust(machine)
    first = machines[0]
    join = join_command(first.set_up(f'nomad cluster init -advertise {first.ip}'), 'server')
    for machine in machines[1:]:
        machine.set_up(join)
    laptop.ok(f"""cp {first.home}/etc/nomad.d/tls/ca.pem .
        echo {first.token()} | nomad context set -address {','.join(f'https://{one.ip}:4646' for one in machines)} -ca-cert ca.pem -token - prod
        nomad context use prod""")
    await_cluster(laptop)
    for machine in machines:
        machine.write('/etc/nomad.d/patient.hcl', PATIENT)
        machine.power_off()
    for machine in machines:
        machine.boot()
    # Each Docker would otherwise unpack the root only when its turn comes.
    side_by_side(lambda one: one.ok(f'docker pull {official.ADDRESS}/clients:1'), [one for one in (laptop, *machines) if one.has_docker])
    await_cluster(laptop)
    return machines


def nodes(laptop: Computer) -> dict[str, str]:
    return {one['Name']: one['Status'] for one in laptop.get('/v1/nodes') or []}


def await_cluster(laptop: Computer) -> None:
    until('three nodes are ready', lambda: list(nodes(laptop).values()) == ['ready'] * 3)
    until('three servers are healthy voters', lambda: [one['Voter'] and one['Healthy'] for one in
                                                       (laptop.get('/v1/operator/autopilot/health') or {}).get('Servers', [])] == [True] * 3)


def places(laptop: Computer) -> dict[str, str]:
    return {one['Name']: one['NodeName'] for one in until('the allocations are listed', lambda: laptop.get('/v1/allocations'))
            if one['ClientStatus'] == 'running'}


class Days:
    """Takes each step in all projects at once, with a new write before it and a check of all writes after it."""

    def __init__(self, results: Results, all_owners: list[Owner]) -> None:
        self.results, self.owners, self.release = results, all_owners, 1

    def each(self, act: Callable[[Owner], object]) -> None:
        side_by_side(act, self.owners)

    def step(self, what: str, act: Callable[[], object], clean: bool = True) -> None:
        def check(owner: Owner) -> None:
            owner.await_health(self.release)
            self.results.equal(f'what {owner.project} has lost after {what}', owner.lost(), {})
            if clean and isinstance(owner, Django):
                last_start = owner.compose('logs db').rpartition('starting PostgreSQL')[2]
                self.results.check('database system was shut down at' in last_start, f'after {what} PostgreSQL says {last_start}')
        began = time.monotonic()
        self.each(Owner.write)
        act()
        self.each(check)
        print(f'{what}: {time.monotonic() - began:.0f} s', flush=True)

    def everywhere(self, what: str, act: Callable[[Owner], object]) -> None:
        self.step(what, lambda: self.each(act))


def start(owner: Owner) -> None:
    owner.compose('up -d')
    owner.install(owner.address)


def move_in(all_owners: list[Owner], owner: Owner) -> None:
    """As docs/start/moving-from-compose.md says. Its commands name one node for all volumes, but each machine is to have data."""
    owner.prepare_to_move()
    owner.program = 'nomad compose'
    commands = re.findall(r'^ +((?:docker stop|nomad volume import) .*)', owner.compose('up --dry-run'), re.M)
    targets = until('the nodes are listed', lambda: owner.laptop.get('/v1/nodes'))
    for turn, command in enumerate(commands, all_owners.index(owner)):
        owner.type(re.sub(r'-node \S+', f'-node {targets[turn % len(targets)]["ID"]}', command))
    owner.compose('up')


def stop_and_start(results: Results, owner: Owner) -> None:
    owner.compose('stop')
    results.equal(f'what runs of {owner.project} after stop', owner.health(), {})
    owner.compose('start')


def update(owner: Owner) -> None:
    owner.choose_version(2)
    owner.compose('pull')
    owner.compose('up')


def reboot(laptop: Computer, machine: Computer, slowly: bool) -> None:
    machine.power_off()
    if slowly:
        until(f'{machine.name} counts as down', lambda: nodes(laptop).get(machine.name) == 'down')
    machine.boot()
    await_cluster(laptop)


def disturb_postgres(results: Results, shop: Django) -> None:
    """PostgreSQL is process 1, so it inherits orphans. It takes one that a signal ends for a crashed backend."""
    def session(options: str, **streams: int) -> subprocess.Popen[str]:
        words = shop.laptop.words(f"""cd {shop.folder}; exec env --default-signal=INT nomad compose exec -T db sh -c 'psql -U shop {options} | cat'""")
        return subprocess.Popen(words, text=True, start_new_session=True, stdout=subprocess.DEVNULL, **streams)  # type: ignore[call-overload]
    life = functools.partial(shop.sql, "select pid, backend_start from pg_stat_activity where backend_type = 'checkpointer'")
    before = life()
    for ending in (signal.SIGINT, signal.SIGKILL):
        query = f'select pg_sleep(600), {ending.value}'
        client = session(f'-c "{query}"', stdin=subprocess.DEVNULL)
        until('the query runs', lambda: shop.sql(f"select pid from pg_stat_activity where query = '{query}'"))  # noqa: B023
        os.killpg(client.pid, ending)
        client.wait()
    # No login completes while this lock is held.
    holder = session('', stdin=subprocess.PIPE)
    print('begin; lock table pg_authid;', file=holder.stdin, flush=True)
    until('the checks of PostgreSQL time out', lambda: shop.health().get('db') == 'unhealthy')
    holder.communicate('commit;\n')
    shop.await_health(1)
    results.equal('the checkpointer of PostgreSQL', life(), before)


def second_day(results: Results, laptop: Computer, machines: list[Computer], days: Days, images: official.Registry) -> None:
    shops = [owner for owner in days.owners if isinstance(owner, Django)]
    days.everywhere('restart', lambda owner: owner.compose('restart'))
    days.everywhere('stop and start', functools.partial(stop_and_start, results))
    for shop in shops:
        days.step('an interrupted exec and a timed-out check', functools.partial(disturb_postgres, results, shop))

    versions = {owner.project: json.loads(owner.ask(f'nomad operator api /v1/job/{owner.project}'))['Version'] for owner in days.owners}
    days.release = 2
    images.publish(2)
    days.everywhere('an update', update)
    for shop in shops:
        results.equal('the migrations', shop.sql('select name from django_migrations order by name').split(), ['0001_orders', '0002_index'])
    days.release = 1
    days.everywhere('a revert', lambda owner: owner.type(f'nomad job revert {owner.project} {versions[owner.project]}'))

    used = places(laptop)
    print(used, flush=True)
    busiest = max(used.values(), key=list(used.values()).count)
    for machine in machines:
        slowly = machine.name == busiest
        days.step(f'a {"slow" if slowly else "quick"} reboot of {machine.name}', functools.partial(reboot, laptop, machine, slowly), clean=False)


def applications(has_docker: bool, results: Results) -> None:
    chosen = [owners.ALL[name] for name in os.environ.get('APPLICATIONS', ','.join(owners.ALL)).split(',')]
    plug_in_switch()
    images = official.Registry()
    images.publish(1)
    laptop = Computer('laptop', 9, has_docker=True)
    machines = set_up(laptop, has_docker)
    laptop.ok(f'docker run -d --name clients --network host {official.ADDRESS}/clients:1')
    days = Days(results, [owner(laptop) for owner in chosen if owner.begins_under_docker])
    days.each(start)
    days.everywhere('moving in', functools.partial(move_in, days.owners))
    for newcomer in (owner(laptop) for owner in chosen if not owner.begins_under_docker):
        start(newcomer)
        days.owners.append(newcomer)
    second_day(results, laptop, machines, days, images)
    for owner in days.owners:
        owner.compose('down')


NEEDS = [*official.NEEDS, *rebooting.NEEDS, 'dockerd', 'docker-compose', 'runc', 'seccomp.json', 'nft', 'wireguard-go']
SCENARIOS = [Scenario(name, NEEDS, functools.partial(applications, has_docker), prepare=debian_root.build, seconds_max=3600)
             for name, has_docker in (('applications', False), ('applications-docker', True))]
