# SPDX-License-Identifier: MPL-2.0
"""Compose commands beside each other, long output, and interrupted commands."""
import functools
import os
import signal
import subprocess

from features.compose.compose_commands import Shop, shop_on
from harness import host, programs
from harness.client import await_state
from harness.scenario import Results, Scenario
from kernel.containers import events, node, stop

# Like PostgreSQL, it notices each orphan that it inherits.
WATCHER = """#include <fcntl.h>
#include <sys/wait.h>
#include <unistd.h>
int main(void) {
  for (int status;; usleep(10000))
    while (waitid(P_ALL, 0, &(siginfo_t){0}, WEXITED | WNOWAIT) == 0) {
      close(creat("/local/orphan", 0644));
      wait(&status);
    }
}
"""
PROJECT = """
x-idle: &idle
  image: shell:1
  command: [sleep, '1000']
  stop_signal: SIGKILL
services:
  db:
    <<: *idle
    command: [/watcher]
    ports: ['7000-7001:80-81']
    volumes: [./watcher:/watcher:ro, /etc/localtime:/zone:ro]
  web: {<<: *idle, image: web, build: ., environment: [EDITION]}
  tool: {<<: *idle, command: [sh, -c, 'exit 0'], depends_on: [db], profiles: [tool], logging: {driver: none},
         volumes: [./watcher:/watcher:ro]}
  api: {<<: *idle, environment: [EDITION]}
"""
# Like a builder of buildx, it keeps an image to itself without --load.
BUILDER = """#!/bin/sh
cd "$(dirname "$0")/.."
case " $* " in
*" --help "*) ;;
" build "*" --load "*) touch loaded; while [ -e slow ]; do sleep 0.1; done ;;
" save "*) rm loaded && cp shell.tar "$3" ;;
esac
"""


def begin(shop: Shop, *words: str) -> subprocess.Popen[bytes]:
    return host.start(words[0], shop.api.program, 'compose', '-address', shop.api.url, '-f', 'shop/compose.yaml', *words)


def two_users(results: Results, shop: Shop) -> None:
    host.write('shop/.env', 'EDITION=two\n')
    slow = host.write('slow')
    first = begin(shop, 'up', 'web')
    host.until('web is being built', (host.WORK / 'loaded').exists)
    shop.out('up', 'api')
    os.remove(slow)
    results.equal('the exit code of the first up', first.wait(120), 0)
    results.equal('the editions', [shop.out('exec', one, 'sh', '-c', 'echo $EDITION') for one in ('web', 'api')], ['two\n'] * 2)


def orphans_and_output(results: Results, shop: Shop) -> None:
    host.write('shop/compose.yaml', PROJECT[:PROJECT.index('  api:')])
    before = shop.ids()
    lines = shop.out('run', '--rm', 'tool', 'busybox', 'seq', '1500000').split()
    results.check(lines == [str(number + 1) for number in range(1500000)], f'run has printed {len(lines)} lines')
    dump = begin(shop, 'run', '--rm', '--no-deps', '--quiet', '--interactive=false', 'tool', 'busybox', 'cat', '/watcher')
    results.equal('the exit code of a binary dump', dump.wait(120), 0)
    results.check((host.WORK / 'shop/watcher').read_bytes() in (host.WORK / 'run.log').read_bytes(), 'run has changed binary output')
    shop.out('up', '--remove-orphans=false')
    results.equal('the containers with the orphan', shop.ids(), before)


def interrupted(results: Results, shop: Shop) -> None:
    def sleepers() -> int:
        return shop.out('exec', 'db', 'ps', '-o', 'comm').split().count('sleep')
    command = begin(shop, 'exec', '-T', 'db', 'sh', '-c', '/bin/sleep 900 | /bin/sleep 900; : >/local/went-on')
    host.until('the command runs', lambda: sleepers() == 2)
    command.send_signal(signal.SIGKILL)
    host.until('the command has ended', lambda: sleepers() == 0)
    results.equal('what it has left', shop.out('exec', 'db', 'busybox', 'ls', '/local'), '')

    # Like psql, it answers an interrupt with a message, which nobody reads any more.
    talker = 'trap "echo cancelled >&2; trap \\"\\" INT; /bin/sleep 900" INT; /bin/sleep 900'
    command = begin(shop, 'exec', '-T', 'db', 'sh', '-c', '/bin/sh -c "$0"; : >/local/went-on', talker)
    host.until('the talker runs', sleepers)
    command.send_signal(signal.SIGKILL)
    host.until('the talker has ended', lambda: not {'sh', 'sleep'} & set(shop.out('exec', 'db', 'ps', '-o', 'comm').split()))
    results.equal('what the talker has left', shop.out('exec', 'db', 'busybox', 'ls', '/local'), '')


def restarted_agent(results: Results, shop: Shop, engine: str) -> None:
    api = shop.api
    script = 'echo before; until [ -e /local/go ]; do sleep 0.1; done; while :; do echo after; sleep 0.1; done'
    job = shop.out('run', '-d', '--no-deps', 'api', 'sh', '-c', script).split()[-1]
    alloc = api.wait(job, 'running')[0]
    host.until('it has printed', lambda: 'before' in api.logs(alloc, 'api'))
    api.stop()
    api.start()
    host.write(f'node/alloc/{alloc["ID"]}/api/local/go')
    host.until('its output goes on', lambda: api.logs(alloc, 'api').startswith('before\nafter\n'))
    stop(api, job)
    results.equal('whether a gap in the output is reported', 'Output may be missing' in events(api, job), engine == 'docker')


def evicted_run(results: Results, shop: Shop) -> None:
    command = begin(shop, 'run', '--no-deps', '--interactive=false', '--name', 'once', 'api')
    await_state('the job is registered', lambda: shop.api.get('/v1/job/shop.run.once'))
    alloc = shop.api.wait('shop.run.once', 'running')[0]
    results.equal('alloc stop', shop.api.command('alloc', 'stop', '-detach', alloc['ID'])[0], 0)
    code, said = command.wait(90), (host.WORK / 'run.log').read_text(errors='replace')[-500:]
    results.check(code == 1 and 'the cluster has stopped it' in said, f'a run whose allocation was stopped: {said}')
    results.equal('its allocations', len(shop.api.allocations('shop.run.once')), 1)


def short_commands(results: Results, shop: Shop) -> None:
    results.equal('port', shop.out('port', 'db', '81'), f'{host.ADDRESS}:7001\n')
    results.equal('the time zone', shop.run('exec', 'db', 'sh', '-c', 'test -f /zone').returncode == 0, os.path.exists('/etc/localtime'))
    version = shop.version()
    results.check('Building image web' in shop.run('build').stderr and shop.version() == version, 'build does nothing, or deploys')
    shop.out('scale', 'web=2')
    results.equal('ls', shop.out('ls', '--format', 'json'), '[{"Name":"shop","Status":"running(4)"}]\n')
    shop.out('up', '-d', 'tool')
    shop.out('wait', '--down-project', 'tool')
    results.equal('the projects at the end', shop.out('ls', '-q'), '')


def days(engine: str, results: Results) -> None:
    if engine == 'docker':
        host.start_docker()
    shop = shop_on(results, node(engine, name='node'), {'compose.yaml': PROJECT, '.env': 'EDITION=one\n', 'Dockerfile': 'FROM scratch\n'})
    os.environ['NOMAD_BUILDER'] = builder = str(host.write('shop/docker', BUILDER))
    host.shell(f'chmod +x {builder} && {programs.ROOT}/tests/demo/pack_busybox.sh {host.WORK}/shell.tar'
               f' && gcc -static -s -o {host.WORK}/shop/watcher {host.write("watcher.c", WATCHER)}')
    results.equal('image push', shop.api.command('image', 'push', host.WORK / 'shell.tar')[0], 0)
    shop.out('up')
    for part in (two_users, orphans_and_output, interrupted, short_commands):
        part(results, shop)
    host.write('shop/compose.yaml', PROJECT)
    restarted_agent(results, shop, engine)
    evicted_run(results, shop)


SCENARIOS = [Scenario('compose-days', ['runc', 'seccomp.json'], functools.partial(days, 'builtin')),
             Scenario('compose-days-docker', ['dockerd'], functools.partial(days, 'docker'))]
