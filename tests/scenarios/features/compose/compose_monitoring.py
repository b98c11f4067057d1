# SPDX-License-Identifier: MPL-2.0
"""`compose stats`, `top`, `events` and `logs --tail` with real containers, and what `down -v`, `ps` and `build` say."""
import functools
import json
import os
import re
import subprocess
from typing import Any

from features.compose.compose_commands import Shop, shop_on
from features.compose.compose_lasting import IDLE, begin, inside, project, release
from features.compose.compose_origins import answering
from harness import host, programs, registry
from harness.client import await_state
from harness.fleet import Member
from harness.scenario import Results, Scenario
from kernel.containers import NEEDS, NODE

ROOT = '2b778dd9-f5f1-6f29-b4b4-9a5fa948757a'
# It writes to both streams, and then what arrives in /tmp/say.
TALKER = ['sh', '-c', 'for n in 1 2 3; do echo out $$n; echo err $$n >&2; done; touch /tmp/say; exec tail -f /tmp/say']
BUILDER = """#!/bin/sh
case " $* " in
*" --help "*) ;;
" build "*) echo "$*" >>{work}/builds ;;
" save "*) cp {work}/shell.tar "$3" ;;
esac
"""


def following(shop: Shop, name: str, *words: str) -> subprocess.Popen[bytes]:
    return host.start(name, shop.api.program, 'compose', '-address', shop.api.url, '-p', 'shop', *words)


def lines_of(name: str) -> list[str]:
    """Only whole ones."""
    return (host.WORK / f'{name}.log').read_text().split('\n')[:-1]


def stats(shop: Shop, *words: str) -> dict[str, Any]:
    return {one['Name']: one for one in map(json.loads, shop.out('stats', '--no-stream', '--format', 'json', *words).splitlines())}


def figures(results: Results, shop: Shop) -> None:
    host.until('busy has its memory', lambda: inside(shop, 'busy', 'ls /tmp') == 'ready')
    inside(shop, 'web', 'wget -qO /dev/null http://busy/bin/busybox')
    shown = stats(shop)
    results.equal('the running containers', list(shown), ['shop-busy-1', 'shop-web-1', 'shop-web-2'])
    busy, idle = shown['shop-busy-1'], shown['shop-web-2']
    results.check(float(busy['CPUPerc'][:-1]) > float(idle['CPUPerc'][:-1]), f'the use of processors: {shown}')
    results.check(bool(re.fullmatch(r'[2-9]\d(\.\d+)?MiB / 100MiB', busy['MemUsage'])) and 20 <= float(busy['MemPerc'][:-1]) < 100, f'memory: {busy}')
    results.check(idle['MemUsage'].endswith(' / 15.62GiB'), f'memory without a limit: {idle}')
    results.check(bool(re.fullmatch(r'.*B / [\d.]+MB', busy['NetIO'])) and 'MB' not in idle['NetIO'], f'traffic: {shown}')
    results.equal('the threads of web', idle['PIDs'], '1')
    results.equal('an ended container', stats(shop, '-a', 'once')['shop-once-1']['MemUsage'], '0B / 0B')
    results.equal('a template', shop.out('stats', '--no-stream', '--format', r'table {{.Name}}\t{{.PIDs}}', 'web').split(),
                  ['NAME', 'PIDS', 'shop-web-1', '1', 'shop-web-2', '1'])
    with following(shop, 'stats', 'stats', 'busy') as stream:
        host.until('stats repeats', lambda: sum('shop-busy-1' in line for line in lines_of('stats')) > 1)
        stream.terminate()


def processes(results: Results, shop: Shop) -> None:
    head, *rows = (line.split(None, 9) for line in shop.out('top', 'web').splitlines())
    results.equal('the columns of top', head, ['SERVICE', '#', 'UID', 'PID', 'PPID', 'C', 'STIME', 'TTY', 'TIME', 'CMD'])
    results.equal('the processes', [[*row[:3], row[9]] for row in rows], [['web', number, '70', 'tail -f /tmp/say'] for number in '12'])
    results.equal('the process on the host', host.shell(f'cat /proc/{rows[0][3]}/comm'), 'tail\n')
    results.check('httpd' in shop.out('top'), 'top lacks a child process')
    results.equal('an unknown service', shop.run('top', 'wbe').stderr, 'no such service: wbe\n')


def last_lines(results: Results, shop: Shop) -> None:
    def counts(lines: list[str]) -> list[int]:
        return [sum(line.startswith(f'web-{number}') for line in lines) for number in (1, 2, 3)]

    shop.out('up', '--force-recreate', '--scale', 'web=3', 'web')
    shop.out('up', 'web')
    results.equal('the containers after a lower scale', sorted(name for name in shop.ids() if 'web' in name), ['shop-web-1', 'shop-web-2'])
    host.until('all have written', lambda: counts(shop.out('logs', 'web').splitlines()) == [12, 12, 6])
    results.equal('the lines of each container', counts(shop.out('logs', '--tail', '2', 'web').splitlines()), [2, 2, 0])
    with following(shop, 'logs', 'logs', '-f', '--tail', '2', 'web') as stream:
        host.until('the old lines have come', lambda: len(lines_of('logs')) >= 4)
        inside(shop, 'web', 'seq 5 >>/tmp/say')
        host.until('the new lines have come', lambda: 'web-1  | 5' in lines_of('logs'))
        stream.terminate()
    results.equal('the followed lines', counts(lines_of('logs')), [7, 2, 0])
    results.equal('the last line', shop.out('logs', '--tail', '1', '--index', '1', 'web'), 'web-1  | 5\n')


def events(results: Results, shop: Shop) -> None:
    past = shop.out('events', '--since', '1h', '--until', 'now', 'once')
    results.equal('the past', re.findall(r'(?m)^[\d-]{10} [\d:]{8}\.\d{6} container (\w+) [\w-]{36} \((exitCode=\d)?.*name=shop-once-1', past),
                  [('create', ''), ('start', ''), ('die', 'exitCode=0')])

    def actions() -> list[str]:
        return [one['action'] for one in map(json.loads, lines_of('events'))]

    with following(shop, 'events', 'events', '--json', 'busy') as stream:
        # The command says nothing when it has begun to follow.
        host.until('a signal is seen', lambda: shop.api.command('alloc', 'signal', '-s', 'SIGCONT', shop.ids()['shop-busy-1']) and actions())
        inside(shop, 'busy', 'rm /tmp/ready')
        host.until('the check fails', lambda: 'health_status: unhealthy' in actions())
        shop.out('stop', 'busy')
        host.until('the container has stopped', lambda: 'stop' in actions())
        stream.terminate()
    results.equal('the events', [one for one in actions() if one != 'kill'], ['health_status: unhealthy', 'die', 'stop'])
    last = json.loads(lines_of('events')[-1])
    results.equal('an event', (last['type'], last['service'], last['attributes']['image']), ('container', 'busy', IDLE['image']))


def ending(results: Results, shop: Shop) -> None:
    said = answering(shop, 'shop', '', 'ps', 'busy')[1]
    results.check('No container of busy is running' in said, f'ps of a stopped service: {said}')
    said = answering(shop, 'shop', '', 'down', '-v')[1]
    results.check('Moving volume shop_data to the trash' in said and 'for 7 days' in said and 'Deleting' not in said, f'down -v: {said}')
    advice = re.search(r"'nomad (volume trash -empty) NAME'", said)
    host.until('the trash has the volume', lambda: 'shop_data' in shop.api.command('volume', 'trash')[1])
    results.equal('the advice', advice and shop.api.command(*advice[1].split(), '-yes', 'shop_data')[0], 0)
    said = answering(shop, 'shop', '', 'ps')[1]
    results.check('Project "shop" is not running' in said, f'ps after down: {said}')


def monitoring(engine: str, results: Results) -> None:
    shop = begin(results, engine)
    fill = 'httpd -h /; held=$$(yes | head -c 21000000); touch /tmp/ready; while :; do :; done'
    check = {'test': 'test -f /tmp/ready', 'interval': '1s', 'retries': 1, 'start_period': '5m', 'start_interval': '1s'}
    project({'data': None}, web={'command': TALKER, 'user': '70', 'deploy': {'replicas': 2}}, once={'command': ['true'], 'restart': 'no'},
            busy={'command': ['sh', '-c', fill], 'mem_limit': '100m', 'cpus': 0.3, 'healthcheck': check, 'volumes': ['data:/data']})
    shop.out('up', '-d')
    shop.out('wait', 'once')
    for part in (figures, processes, last_lines, events, ending):
        part(results, shop)


def rights_and_builds(results: Results) -> None:
    registry.start()
    release('one')
    os.environ['NOMAD_TOKEN'] = ROOT
    api = Member('node', 5000, 'acl { enabled = true }\n' + NODE.format(engine='builtin', docker=host.DOCKER, settings='', client=''), ROOT)
    host.until('there is a first token', lambda: api.ask('/v1/acl/bootstrap', {'BootstrapSecret': ROOT})[0] == 200)
    await_state('the node is ready', lambda: [one for one in api.get('/v1/nodes') or [] if one['Status'] == 'ready'])
    shop = shop_on(results, api, {'Dockerfile': 'FROM scratch\n'})
    os.environ['NOMAD_BUILDER'] = builder = str(host.write('shop/docker', BUILDER.format(work=host.WORK)))
    host.shell(f'chmod +x {builder} && {programs.ROOT}/tests/demo/pack_busybox.sh {host.WORK}/shell.tar')
    project(web={'image': 'app', 'build': '.'}, worker={'image': 'app', 'build': '.'}, cron={'image': 'cron', 'build': '.'},
            tool={'image': 'tool', 'build': {'context': '.', 'args': ['A=b']}})
    shop.out('up', '-d')
    results.equal('the builds', [sorted(re.findall(r'-t (\w+)', line)) for line in (host.WORK / 'builds').read_text().splitlines()], [['app', 'cron'], ['tool']])
    results.equal('the containers', len(shop.ids()), 4)

    api.ask('/v1/acl/policy/reader', {'Name': 'reader', 'Rules': 'namespace "default" { capabilities = ["list-jobs", "read-job", "read-logs", "read-fs"] }'})
    os.environ['NOMAD_TOKEN'] = api.ask('/v1/acl/token', {'Name': 'reader', 'Type': 'client', 'Policies': ['reader']})[1]['SecretID']
    done = shop.run('top')
    results.check(done.returncode == 1 and 'alloc-exec' in done.stderr and not done.stdout, f'top of a reader: {done}')
    results.equal('stats of a reader', stats(shop)['shop-web-1']['PIDs'], '1')


SCENARIOS = [Scenario('compose-monitoring', NEEDS, functools.partial(monitoring, 'builtin')),
             Scenario('compose-monitoring-docker', [*NEEDS, 'dockerd'], functools.partial(monitoring, 'docker')),
             Scenario('compose-rights-and-builds', NEEDS, rights_and_builds)]
