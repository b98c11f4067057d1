# SPDX-License-Identifier: MPL-2.0
"""The logs of a whole job, and changes without a gap."""
import datetime
import itertools
import json
import os
import re
import signal
import statistics
import time

from harness import host
from harness.client import await_state
from harness.fleet import Fleet, Member, health, job, running, site, submit
from harness.scenario import Results, Scenario

BATCH = 'type = "batch"\n'
ONCE = 'restart { attempts = 0 }\nreschedule { attempts = 0 }'
QUICK = 'update { min_healthy_time = "0s" }'


def promptly(api: Member, *words: str) -> str:
    """The output of a run that takes less than a second. A node that is silent for longer loses its place in the order of lines."""
    def attempt() -> str:
        began = time.monotonic()
        said = api.command(*words)[1]
        return said if time.monotonic() - began < 0.9 else ''
    return str(host.until(f'{words} is prompt and prints something', attempt))


def job_logs(results: Results) -> None:
    fleet = Fleet(1, 2)
    api = fleet.api
    script = 'echo hello $NOMAD_ALLOC_INDEX; echo oops >&2; while :; do date +"tick %s.%N of $NOMAD_ALLOC_INDEX"; sleep 0.2; done'
    submit(api, job('talk', script, top=QUICK + '\nspread { attribute = "${node.unique.id}" }', group='count = 2'))

    def printed(*flags: str) -> list[str]:
        return re.findall(r'\| (.*)', api.command('job', 'logs', *flags, 'talk')[1])
    host.until('both have ticked for a while', lambda: all(len(printed(f'-grep=^tick .* of {index}')) > 15 for index in (0, 1)))
    results.equal('-grep', sorted(printed('-grep', 'hel+o')), ['hello 0', 'hello 1'])
    results.equal('-stderr', printed('-stderr'), ['oops', 'oops'])
    results.equal('-n', len(printed('-n=3', '-stdout')), 6)
    recent = re.findall(r'\| (.*)', promptly(api, 'job', 'logs', '-since=2s', 'talk'))
    results.check(0 < len(recent) < 30 and 'oops' not in recent, f'-since gives {recent}')
    ticks = [json.loads(line) for line in promptly(api, 'job', 'logs', '-json', '-grep=tick', 'talk').splitlines()]
    times = [datetime.datetime.fromisoformat(tick['Time']).timestamp() for tick in ticks]
    # A task may be held up between its look at the clock and its write.
    delay = statistics.median(abs(at - float(tick['Text'].split()[1])) for at, tick in zip(times, ticks, strict=True))
    results.check(delay < 0.5, f'the times of lines are off by {delay} s')
    results.check(all(later > earlier - 0.5 for earlier, later in itertools.pairwise(times)), f'lines are out of order: {times}')

    follower = fleet.follow('job', 'logs', '-f', '-grep=hello', '-since=1h', 'talk')
    api.command('job', 'scale', '-detach', 'talk', '3')
    host.until('the old instances and a new one are followed', lambda: all(f'hello {index}' in (host.WORK / 'followed.log').read_text() for index in range(3)))
    follower.kill()
    results.equal('what was followed', (host.WORK / 'followed.log').read_text().count('hello'), 3)
    api.command('job', 'stop', 'talk')
    await_state('all have ended', lambda: not running(api, 'talk'))
    results.equal('the lines of instances that have ended', len(printed('-grep=hello')), 3)
    os.kill(fleet.clients[1].process.pid, signal.SIGSTOP)
    code, said = api.command('job', 'logs', '-grep=hello', 'talk')
    results.check(code == 2 and 'No logs from node c1' in said and 'hello' in said, f'with a silent node: {code} {said}')


def batches(results: Results) -> None:
    api = Fleet(1, 1).api
    for exit_code in (0, 3):
        code, said = submit(api, job('once', f'echo run{exit_code}; printf last; exit {exit_code}', top=BATCH, group=ONCE), '-wait')
        results.check(code == exit_code and re.findall(r'^(run\d|last)$', said, re.M) == [f'run{exit_code}', 'last'], f'job run -wait: {code} {said}')
    trace = host.WORK / 'trace'
    script = f'echo +$NOMAD_META_n >>{trace}; until [ -e {host.WORK}/go$NOMAD_META_n ]; do sleep 0.05; done; echo - >>{trace}'
    submit(api, job('queue', script, top=BATCH + 'parameterized {\nmeta_required = ["n"]\nmax_running = 2\n}'))
    for n in range(5):
        results.equal('job dispatch', api.command('job', 'dispatch', '-detach', '-meta', f'n={n}', 'queue')[0], 0)
    for n in range(4):
        host.until('the next one runs', lambda n=n: trace.exists() and trace.read_text().count('+') >= n + 2)  # type: ignore[misc]
        host.write(f'go{n}')
    results.equal('the order', trace.read_text().split()[2:8], ['-', '+2', '-', '+3', '-', '+4'])
    results.equal('the health of a queue', health(api, 'queue'), 'healthy')


def await_stops(api: Member, name: str) -> None:
    """A deployment does not wait for the end of the instances that it replaces."""
    await_state(f'the old instances of {name} have ended', lambda: all(one['DesiredStatus'] == 'run' for one in running(api, name)))


def gapless(results: Results) -> None:
    api = Fleet(1, 2).api
    gate = host.write('gate')
    submit(api, site('shop', f'until [ -e {gate} ]; do sleep 0.05; done; echo ok >local/page', top=QUICK,
                     group='migrate {\nsurge = true\nmin_healthy_time = "1s"\n}'), '-verbose=false')
    old = running(api, 'shop')[0]
    gate.unlink()
    api.command('node', 'drain', '-enable', '-yes', '-detach', old['NodeID'])
    await_state('both run', lambda: len(running(api, 'shop')) == 2)
    results.equal('the instances that pass', [one['AllocID'] for one in api.get('/v1/service/shop?passing=true')], [old['ID']])
    gate.touch()
    await_state('the old one has ended', lambda: len(running(api, 'shop')) == 1)
    results.check(running(api, 'shop')[0]['DeploymentStatus']['Healthy'], 'it has ended before its replacement was healthy')

    host.shell(f'mkdir {host.WORK}/files; cd {host.WORK}/files; echo one >one; echo two >two')
    host.start('files', '/bin/busybox', 'httpd', '-f', '-vv', '-p', '7001', '-h', 'files')
    host.until('the files are served', lambda: host.http('http://127.0.0.1:7001/one')[0] == 200)

    def version(file: str) -> str:
        return job('app', f'cat local/{file}; exec sleep 1000', top=QUICK, task=f'artifact {{ source = "http://127.0.0.1:7001/{file}" }}')
    submit(api, version('one'), '-verbose=false')
    old = running(api, 'app')[0]
    code, said = submit(api, version('missing'), '-verbose=false')
    results.check(code != 0 and '404' in said and len(api.allocations('app')) == 1, f'an update that cannot be fetched: {code} {said}')
    results.equal('a good update', submit(api, version('two'), '-verbose=false')[0], 0)
    await_stops(api, 'app')
    results.equal('its output', host.until('it prints', lambda: api.logs(running(api, 'app')[0], 't')), 'two\n')
    results.equal('its downloads', (host.WORK / 'files.log').read_text().count('url:/two'), 1)

    def careful(word: str) -> str:
        return job('careful', f'echo {word}; exec sleep 1000', top='update {\ncanary = 1\nmin_healthy_time = "0s"\n}')
    submit(api, careful('one'), '-verbose=false')
    submit(api, careful('two'))
    host.until('the canary is promoted', lambda: api.command('job', 'promote', '-detach', 'careful')[0] == 0)
    await_state('it is deployed', lambda: health(api, 'careful') == 'healthy')
    results.equal('job revert -now', api.command('job', 'revert', '-now', 'careful', '0')[0], 0)
    await_stops(api, 'careful')
    results.equal('what runs then', [one['JobVersion'] for one in running(api, 'careful')], [2])


SCENARIOS = [Scenario('job-logs', [], job_logs), Scenario('batches', [], batches), Scenario('gapless', [], gapless)]
