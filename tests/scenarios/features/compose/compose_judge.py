# SPDX-License-Identifier: MPL-2.0
"""Random sequences of commands, edits, moved tags, crashes and reboots, on Docker Compose and on us. COMPOSE_SEEDS=4-9 chooses them.

At each start a container adds a line to a journal: its image, its settings, whether its host name is as given or as
before, how many starts it and each of its volumes have seen, its source, and the state of its SQLite database.
Docker Compose keeps the data in the project's folder. So it stays there when we go on from a clone, and its data has no stale copy.
Anonymous volumes outlast a plain `down`, `rm` and a lower count here (docs/reference/compose.md), so no sequence has those."""
import concurrent.futures
import functools
import http.client
import json
import os
import random
import socket
import subprocess
from typing import Any

from features.compose.compose_commands import shop_on
from harness import host, power, programs, registry
from harness.fleet import Member
from harness.scenario import Results, Scenario
from kernel.containers import NEEDS, node

STEPS = 8
STORE = './store:/store'  # the folder of the SQLite database
# A folder of the project is other data in another checkout under Docker, so these services mount none.
CHECKOUT_SERVICES = {'db': {'restart': 'unless-stopped', 'volumes': ['named:/named']}, 'web': {'restart': 'unless-stopped', 'volumes': []}}
CHECKOUT_STEPS = ['up -d', 'checkout', 'up -d', 'edit db', 'up -d', 'checkout', 'drop web', 'edit db', 'up -d', 'stop']
SCRIPT = """line="$1 image=$RELEASE edition=$EDITION"
mkdir -p /own
[ -e /own/host ] || echo ${GIVEN_NAME:-$(hostname)} >/own/host
[ $(hostname) = $(cat /own/host) ] || line="$line host=$(hostname)"
for place in /own /image /anonymous /named /folder; do
  [ ! -d $place ] || { echo >>$place/starts; line="$line $place=$(wc -l <$place/starts)"; }
done
[ ! -d /site ] || line="$line site=$(cat /site/*.html | xargs)"
[ ! -d /store ] || line="$line rows=$(sqlite3 /store/rows.db '.dbconfig no_ckpt_on_close on' \\
  'insert into starts values (1); select count(*) from starts; pragma integrity_check' 2>&1 | tail -n 2 | xargs)"
echo "$line" >>/journal/lines
[ "$1" = migrate ] || exec tail -f /dev/null "/idle/$2/$1"
"""


def draw(seed: int) -> tuple[dict[str, Any], list[str]]:
    """The services and the steps."""
    rng = random.Random(seed)
    needs = {'db': {'condition': 'service_started'}, 'migrate': {'condition': 'service_completed_successfully'}}
    services = {'db': {'restart': 'unless-stopped', 'volumes': rng.sample(['named:/named', './folder:/folder', '/anonymous'], 2)},
                'migrate': {'volumes': []},
                'web': {'restart': 'unless-stopped', 'volumes': rng.sample(['/anonymous'], rng.randrange(2)),
                        'depends_on': {name: how for name, how in needs.items() if rng.random() < .5}}}
    if rng.random() < .5:
        services['db']['hostname'] = 'given'
    forms = ['up -d', 'up -d {}', 'edit {};up -d', 'edit {0};up -d {0}', 'edit web;up -d --no-deps web', 'up -d --force-recreate {}',
             'up -d --no-deps --force-recreate -V {}', 'tag;restart {}', 'tag;pull {}', 'tag;pull;up -d {}', 'tag;up -d --pull always {}',
             'stop {}', 'stop {0};start {0}', 'kill {}', 'rm -fsv {}', 'crash db', 'crash web', 'scale;up -d web', 'down -v;up -d',
             'restart {}', 'stop {};up -d', 'stop {0};edit {0};start {0}', 'rm -fsv {};up -d', 'reboot', 'stop {0};reboot;start {0}']
    chosen = [form.format(rng.choice(list(services))) for form in rng.choices(forms, k=STEPS)]
    services['db']['volumes'].append(STORE)
    services['web']['volumes'].append('./site:/site')
    for form in ('source;up -d --no-deps --force-recreate web', 'stale;up -d', 'clone;up -d'):
        chosen.insert(rng.randrange(len(chosen) + 1), form)
    return services, ['up -d', *(step for form in chosen for step in form.split(';')), 'up -d --no-deps --force-recreate db']


@functools.cache
def tools() -> list[bytes]:
    return [registry.base(), *registry.installed(programs.path('sqlite3'))]


class Side:
    """One program with its own project, folder and repository."""

    def __init__(self, name: str, program: list[str], services: dict[str, Any]) -> None:
        self.name, self.program, self.release, self.folder = name, program, 0, host.WORK / name
        host.shell(f'mkdir -p {self.folder}/folder {self.folder}.journal; echo >{self.folder}/folder/starts')
        self.in_folder("""mkdir site store; echo 0 >site/0.html; echo 'page = 1' >store/settings.ini; printf '/folder/\\n*.db*\\n' >.gitignore
            sqlite3 store/rows.db 'pragma journal_mode = wal; create table starts (one)'; git init -q""")
        self.before_reboot = self.pages = 0
        self.journal = host.write(f'{name}.journal/lines')
        common = {'image': self.move_tag(), 'stop_signal': 'SIGKILL'}
        self.services = {key: {**common, **own, 'command': ['sh', '/script', key, name], 'environment': {'EDITION': 0, 'GIVEN_NAME': own.get('hostname', '')},
                               'volumes': [*own['volumes'], f'{self.journal.parent}:/journal']} for key, own in services.items()}
        self.write_file()
        self.commit()

    def in_folder(self, script: str) -> None:
        host.shell(f'cd {self.folder}; {script}')

    def commit(self) -> None:
        self.in_folder('git add -A; git -c user.name=a -c user.email=a@example.com commit -q --allow-empty -m edit')

    def edit_source(self) -> None:
        self.pages += 1
        self.in_folder(f'rm site/*.html; echo {self.pages} >site/{self.pages}.html')
        self.commit()

    def change_local_data(self) -> None:
        self.in_folder("""sqlite3 store/rows.db 'create table if not exists starts (one); insert into starts values (2)'
            mkdir -p folder; seq 9 >folder/starts""")

    def clone(self) -> None:
        first, self.folder = self.folder, host.WORK / 'clone' / self.name
        host.shell(f'git clone -q {first} {self.folder}')

    def move_tag(self) -> str:
        self.release += 1
        own = registry.layer([registry.entry('script', SCRIPT), registry.entry('image/'), registry.entry('image/starts', '\n')])
        return registry.push(self.name, [*tools(), own], Env=[f'RELEASE={self.release}', f'SIDE={self.name}'], Volumes={'/image': {}})

    def write_file(self) -> None:
        (self.folder / 'compose.yaml').write_text(json.dumps({'services': self.services, 'volumes': {'named': {}}}))

    def compose(self, words: str) -> subprocess.CompletedProcess[str]:
        self.write_file()
        return subprocess.run([*self.program, *words.split()], cwd=self.folder, capture_output=True, text=True, timeout=180, stdin=subprocess.DEVNULL)

    def idle(self, service: str = '') -> set[str]:
        return set(host.shell(f'pgrep -f "^tail .*/idle/{self.name}/{service}" || true').split())

    def containers(self) -> list[tuple[str, str]]:
        """The service and the state of each that has not ended."""
        return [(one['Service'], one['State']) for one in map(json.loads, self.compose('ps --format json').stdout.splitlines())]

    def at_rest(self) -> list[list[str]]:
        running = sorted(service for service, _ in self.containers())
        return [running] if len(running) == len(self.idle()) else []

    def crash(self, service: str) -> None:
        killed = self.idle(service)
        for pid in killed:
            os.kill(int(pid), 9)
        host.until(f'{service} is back', lambda: len(self.idle(service) - killed) == len(killed)
                   and all(state != 'restarting' for _, state in self.containers()))

    def take(self, step: str) -> tuple[dict[str, Any], str]:
        """What can be seen after the step, and its errors."""
        verb, _, service = step.partition(' ')
        done = subprocess.CompletedProcess(step, 0, '', '')
        if verb == 'edit':
            self.services[service]['environment']['EDITION'] += 1
        elif verb == 'scale':
            self.services['web']['scale'] = 2
        elif verb == 'checkout':
            self.folder = self.folder / 'checkout' / self.name
            self.folder.mkdir(parents=True)
        elif verb == 'drop':
            del self.services[service]
        elif verb == 'tag':
            self.move_tag()
        elif verb == 'source':
            self.edit_source()
        elif verb == 'stale':
            self.change_local_data()
        elif verb == 'clone':
            self.clone()
        elif verb == 'crash':
            self.crash(service)
        elif verb == 'reboot':
            host.until(f'the services of {self.name} are back', lambda: len(self.idle()) >= self.before_reboot and self.compose('ps').returncode == 0)
        else:
            done = self.compose(step)
        running, = host.until(f'{self.name} is at rest after {step}', self.at_rest)
        starts = sorted(self.journal.read_text().splitlines())
        if STORE in self.services['db']['volumes']:
            assert all(line.endswith(' ok') for line in starts if line.startswith('db ')), f'the database of {self.name} is not sound: {starts}'
        return {'code': done.returncode, 'running': running, 'starts': starts}, done.stderr


class DockerSide(Side):
    """Its networks, and a start of Compose for each look at the containers, would take half of a seed's time."""

    def __init__(self, name: str, services: dict[str, Any]) -> None:
        super().__init__(name, [programs.path('docker-compose')], {key: {**own, 'network_mode': 'none'} for key, own in services.items()})

    def change_local_data(self) -> None:
        pass

    def clone(self) -> None:
        pass

    def containers(self) -> list[tuple[str, str]]:
        engine = http.client.HTTPConnection('engine')
        with socket.socket(socket.AF_UNIX) as engine.sock:
            engine.sock.connect(host.DOCKER.removeprefix('unix://'))
            engine.request('GET', '/containers/json')
            listed = json.load(engine.getresponse())
        return [(one['Labels']['com.docker.compose.service'], one['State']) for one in listed
                if one['Labels'].get('com.docker.compose.project') == self.name]


class Judge:
    def __init__(self, agent: Member) -> None:
        self.agent, self.runs = agent, 0

    def reboot(self, sides: list[Side]) -> None:
        for side in sides:
            side.before_reboot = len(side.idle())
        power.cut()
        host.start_dockerd()
        self.agent.start()

    def difference(self, services: dict[str, Any], steps: list[str]) -> tuple[list[str], str] | None:
        """The steps up to the first difference, and what that is."""
        self.runs += 1
        sides = [DockerSide(f'docker{self.runs}', services), Side(f'ours{self.runs}', [programs.OURS, 'compose'], services)]
        try:
            with concurrent.futures.ThreadPoolExecutor() as pool:
                for count, step in enumerate(steps, 1):
                    if step == 'reboot':
                        self.reboot(sides)
                    (wanted, theirs), (seen, ours) = pool.map(Side.take, sides, [step] * 2)
                    if keys := [key for key in wanted if wanted[key] != seen[key]]:
                        return steps[:count], f'{keys[0]}: Docker has {wanted[keys[0]]} ({theirs[-200:]!r}), we have {seen[keys[0]]} ({ours[-300:]!r})'
            return None
        finally:
            for side in sides:
                side.compose('down -v')

    def shrunk(self, services: dict[str, Any], found: tuple[list[str], str]) -> tuple[list[str], str]:
        for place in reversed(range(1, len(found[0]) - 1)):
            if place < len(found[0]) - 1:
                found = self.difference(services, found[0][:place] + found[0][place + 1:]) or found
        return found


def compare(engine: str, seeds: str, results: Results) -> None:
    registry.start()
    host.start_dockerd()
    shop = shop_on(results, node(engine, 'volumes { enabled = true }', name='node'), {})
    os.environ.update(DOCKER_HOST=host.DOCKER, NOMAD_ADDR=shop.api.url, HOME=str(host.WORK))
    first, _, last = os.environ.get('COMPOSE_SEEDS', seeds).partition('-')
    judge = Judge(shop.api)
    for seed in range(int(first), int(last or first) + 1):
        services, steps = draw(seed)
        found = judge.difference(services, steps)
        if found and not last:  # of several seeds, none is shrunk
            found = judge.shrunk(services, found)
        results.check(not found, f'seed {seed}: {services}: {found}')
    if engine == 'builtin':
        results.equal('the difference in other checkouts', judge.difference(CHECKOUT_SERVICES, CHECKOUT_STEPS), None)


JUDGE_NEEDS = [*NEEDS, 'nft', 'dockerd', 'docker-compose', 'sqlite3']
SCENARIOS = [Scenario('compose-judge', JUDGE_NEEDS, functools.partial(compare, 'builtin', '1-2')),
             Scenario('compose-judge-docker', JUDGE_NEEDS, functools.partial(compare, 'docker', '3-3'))]
