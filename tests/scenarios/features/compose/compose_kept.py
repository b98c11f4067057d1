# SPDX-License-Identifier: MPL-2.0
"""A service's container lasts, with the files outside of its volumes, until Docker Compose would replace it."""
import functools

from features.compose.compose_commands import Shop, shop_on
from features.compose.compose_lasting import inside, project, release
from features.network import names
from features.volumes import standby
from harness import host, power, registry
from harness.scenario import Results, Scenario
from kernel import policies
from kernel.containers import NEEDS, node

# Each start adds a line to a file of the container, and prints how many it has.
COUNTING = ['sh', '-c', 'echo >>/starts; echo start $$(wc -l </starts); httpd -p 80 -h /; until rm /crash 2>/dev/null; do sleep 0.2; done; exit 1']


def start_engine(engine: str) -> None:
    if engine == 'docker':
        host.start_dockerd()
    elif engine == 'podman':
        policies.start_podman()


def await_start(shop: Shop, count: int) -> None:
    host.until(f'start {count} of app', lambda: shop.run('exec', 'app', 'sh', '-c', 'wc -l </starts').stdout.strip() == str(count))


def lasting(engine: str, results: Results) -> None:
    registry.start()
    release('one')
    start_engine(engine)
    shop = shop_on(results, names.podman_node() if engine == 'podman' else node(engine, name='node'), {})
    kept = host.WORK / 'node/client/kept'
    app = {'command': COUNTING, 'volumes': ['named:/named']}
    project(app=app, other={'x-image-volumes': False}, volumes={'named': {}})
    shop.out('up')
    inside(shop, 'app', 'rm /bin/yes; echo own | tee /own /store/file /named/file; chown 70 /named/file')
    inside(shop, 'other', 'echo own >/store/file')

    def check(step: str, count: int) -> None:
        await_start(shop, count)
        results.equal(f'the files after {step}', inside(shop, 'app', 'cat /own /store/file; stat -c %u /named/file; ls /bin/yes 2>/dev/null; true'), 'own own 70')
        host.until(f'app is reached after {step}', lambda: shop.run('exec', 'other', 'timeout', '5', 'wget', '-qO-', 'http://app/own').stdout == 'own\n')

    shop.out('restart')
    check('a restart', 2)
    shop.run('exec', 'app', 'touch', '/crash')
    check('a crash', 3)
    host.until('each start is once in the log', lambda: shop.out('logs', '--no-log-prefix', 'app') == 'start 1\nstart 2\nstart 3\n')
    shop.out('stop')
    shop.api.stop()
    shop.api.start()
    host.until('the agent is back', lambda: shop.run('start').returncode == 0)
    check('stop and start', 4)
    power.cut()
    start_engine(engine)
    shop.api.start()
    check('a power failure', 5)
    shop.out('kill', 'app')
    shop.out('up')
    check('kill and up', 6)
    results.equal('a VOLUME that is no host volume', inside(shop, 'other', 'cat /store/file'), 'own')

    if engine == 'docker':
        shop.api.stop()
        shop.api.config.write_text(shop.api.config.read_text().replace('engine   =', 'pids_limit = 99\nengine =', 1))
        shop.api.start()
        host.until('the agent is back', lambda: shop.run('restart', 'app').returncode == 0)
        await_start(shop, 1)
        limits = host.shell(f'export DOCKER_HOST={host.DOCKER}; docker inspect -f {{{{.HostConfig.PidsLimit}}}} $(docker ps -qf name=^app-)')
        results.equal('a stricter policy of the node', limits, '99\n')

    for step, commands in (('--force-recreate', [('up', '--force-recreate')]), ('rm', [('stop',), ('rm', '-f', 'app'), ('up',)]),
                           ('down', [('stop',), ('down',), ('up',)])):
        inside(shop, 'app', 'touch /own')
        for words in commands:
            shop.out(*words)
        await_start(shop, 1)
        results.equal(f'the files after {step}', inside(shop, 'app', 'cat /named/file; ls /own 2>/dev/null; ls /bin/yes'), 'own /bin/yes')
    host.until('only the present containers are kept', lambda: len(list(kept.iterdir())) == 2)
    shop.out('down')
    host.until('no container is kept', lambda: not list(kept.iterdir()))
    if engine != 'builtin':
        host.until('the engine has no container', lambda: not host.shell(f'docker -H {host.DOCKER if engine == "docker" else policies.PODMAN} ps -aq'))


def into_pool(results: Results) -> None:
    """The container outlasts the move of its volume into the Btrfs pool, and writes there."""
    registry.start()
    release('one')
    start_engine('podman')
    standby.small_disks('node')
    shop = shop_on(results, names.podman_node(), {})
    app = {'command': COUNTING, 'volumes': ['named:/named'], 'stop_grace_period': '1s'}
    project(app=app, volumes={'named': {}})
    shop.out('up')
    inside(shop, 'app', 'echo own >/own; echo before >/named/rows')
    project(app=app, volumes={'named': {'x-standby': {'every': '1s'}}})
    shop.out('up')
    link = host.until('the volume is in the pool', lambda: next((one.parent for one in standby.disk_of('node').glob('*/rows') if one.parent.is_symlink()), None))
    host.until('app has its own file', lambda: shop.run('exec', 'app', 'sh', '-c', 'cat /own >>/named/rows').returncode == 0)
    results.equal('the rows in the pool', (link / 'rows').read_text(), 'before\nown\n')


KEPT_NEEDS = [*NEEDS, 'nft']
SCENARIOS = [Scenario('compose-kept', KEPT_NEEDS, functools.partial(lasting, 'builtin')),
             Scenario('compose-kept-docker', [*KEPT_NEEDS, 'dockerd'], functools.partial(lasting, 'docker')),
             Scenario('compose-kept-podman', [*KEPT_NEEDS, 'podman'], functools.partial(lasting, 'podman')),
             Scenario('standby-podman', [*KEPT_NEEDS, *standby.NEEDS, 'podman'], into_pool, standby.lacks_pool)]
