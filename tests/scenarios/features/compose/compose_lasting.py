# SPDX-License-Identifier: MPL-2.0
"""What a Compose service keeps, and what an ill one holds up."""
import functools
import json
from typing import Any

from features.compose.compose_commands import Shop, shop_on
from harness import host, registry
from harness.client import await_state
from harness.scenario import Results, Scenario
from kernel.containers import NEEDS, node

IMAGE = f'{registry.ADDRESS}/store:1'
IDLE = {'image': IMAGE, 'command': ['sleep', '1000'], 'stop_signal': 'SIGKILL', 'restart': 'always'}


def release(name: str) -> None:
    registry.push('store', [registry.base()], Env=[f'RELEASE={name}'], Volumes={'/store': {}})


def project(volumes: dict[str, Any] | None = None, **services: dict[str, Any]) -> None:
    host.write('shop/compose.yaml', json.dumps({'services': {name: {**IDLE, **own} for name, own in services.items()}, 'volumes': volumes or {}}))


def inside(shop: Shop, service: str, script: str) -> str:
    return ' '.join(shop.out('exec', service, 'sh', '-c', script).split())


def locally(script: str) -> str:
    return ' '.join(host.shell(f'cd {host.WORK}/shop; {script}').split())


def begin(results: Results, engine: str = 'builtin') -> Shop:
    registry.start()
    release('one')
    if engine == 'docker':
        host.start_docker()
    return shop_on(results, node(engine, name='node'), {})


def folders(engine: str, results: Results) -> None:
    shop = begin(results, engine)
    locally('mkdir -p data/sub empty; for name in data/rows data/conf data/gone data/sub/page state; do echo old >$name; done')
    project(app={'volumes': ['./data:/data', './empty:/empty', './state:/state'], 'user': '70'}, proxy={'volumes': ['./data/sub:/www:ro']})
    shop.out('up')
    inside(shop, 'app', 'for name in data/rows data/sub/page state empty/own; do echo app >>$name; done')
    results.equal('the nested mount', inside(shop, 'proxy', 'cat /www/page'), 'old app')

    locally('echo owner >data/conf; rm data/gone; echo owner >empty/late')
    done = shop.run('up')
    results.check(done.returncode == 0 and 'app:/data/gone' in done.stderr, f'the removal is not named: {done}')
    results.equal('the merged files', inside(shop, 'app', 'cat data/rows data/conf state empty/*; ls -A data'), 'old app owner old app owner app conf rows sub')

    version = shop.version()
    locally('echo owner >>data/rows; echo owner >>state')
    done = shop.run('up')
    results.check(done.returncode == 1 and 'app:/data/rows' in done.stderr and shop.version() == version, f'a conflict: {done}')
    shop.out('cp', 'app:/data/rows', 'data')
    shop.out('cp', 'state', 'app:/state')
    shop.out('up')
    results.equal('both ways out', inside(shop, 'app', 'cat data/rows state'), 'old app old owner')

    shop.out('cp', 'app:/data', 'saved')
    shop.out('cp', 'app:/data/.', 'saved')
    shop.out('cp', 'saved/.', 'proxy:/tmp')
    results.equal('a copied folder', inside(shop, 'proxy', 'cat /tmp/sub/page; stat -c %a /tmp'), 'old app 1777')
    results.equal('a missing source', (shop.run('cp', 'app:/none', 'state').returncode, locally('cat state')), (1, 'old owner'))

    locally('echo branch >data/conf; echo branch >state')
    shop.out('run', '--rm', 'app', 'true')
    results.equal('after a run on another branch', inside(shop, 'app', 'cat data/conf state'), 'branch branch')
    locally('echo owner >data/conf; printf "old\\nowner\\n" >state')
    shop.out('up')

    shop.out('down', '-v')
    locally('rm -r data state')
    shop.out('up')
    results.equal('in a checkout without the files', inside(shop, 'app', 'cat data/rows state'), 'old app old owner')


def identity(results: Results) -> None:
    shop = begin(results)
    project(app={}, cache={'x-image-volumes': False})
    results.check('x-image-volumes' in shop.run('up').stderr, 'up does not name the volume of the image')
    results.equal('the volumes', shop.volumes(), ['shop_app.image_store[0]'])
    name = inside(shop, 'app', 'hostname | tee /store/name')
    host.until('the resolver of Docker answers', lambda: 'Name:' in shop.run('exec', 'app', 'nslookup', '-type=a', 'cache.shop_default', '127.0.0.11').stdout)
    state = functools.partial(inside, shop, 'app', 'echo $RELEASE; hostname; cat /store/name')

    release('two')
    shop.out('up', '--pull', 'always')
    results.equal('after a pull', state(), f'two {name} {name}')
    results.equal('job revert', shop.api.command('job', 'revert', 'shop', '0')[0], 0)
    results.check('nothing to do' in shop.out('up'), 'up undoes the revert')
    results.equal('after a revert', state(), f'one {name} {name}')
    shop.out('down')
    shop.api.command('job', 'stop', '-purge', 'shop')
    shop.out('up')
    results.equal('after the job was collected', state(), f'one {name} {name}')
    results.check(f'{IMAGE}  sha256:' in shop.out('images', 'app'), 'images shows no digest')

    project(app={'command': ['sh', '-c', 'trap "sleep 33; touch /store/clean; exit" TERM; touch /tmp/trapped; sleep 1000 & wait'],
                 'stop_signal': 'SIGTERM', 'stop_grace_period': '2m'})
    shop.out('up')
    host.until('app has set its trap', lambda: 'trapped' in inside(shop, 'app', 'ls /tmp'))
    shop.out('stop')
    results.equal('a stopped service', shop.out('ps', '-a', '--format', '{{.Service}} {{.State}}'), 'app exited\n')
    shop.out('start')
    results.equal('after a long stop', inside(shop, 'app', 'ls /store'), 'clean name')
    inside(shop, 'app', 'rm /store/clean')
    shop.out('kill')
    shop.out('start')
    results.equal('after kill', inside(shop, 'app', 'ls /store'), 'name')

    project(app={'command': ['sh', '-c', 'trap "sleep 7; touch /store/clean; exit" USR1; touch /tmp/trapped; sleep 1000 & wait'],
                 'stop_signal': 'SIGUSR1', 'stop_grace_period': '2m'})
    shop.out('up')
    host.until('app has set its trap', lambda: 'trapped' in inside(shop, 'app', 'ls /tmp'))
    shop.api.stop()
    host.shell('pkill -TERM -x nomad-executor')
    host.until('app has used its signal and its grace period at a shutdown', lambda: list(host.WORK.glob('node/host_volumes/*/clean')))


def illness(results: Results) -> None:
    shop = begin(results)
    ill = {'healthcheck': {'test': 'test -e /store/well', 'interval': '1s', 'retries': 2}}
    waiting = {'depends_on': {'stats': {'condition': 'service_healthy'}}}
    for edition, words, code in (('1', [], 1), ('2', ['web'], 0)):
        project(stats=ill, report=waiting, web={'scale': 2, 'environment': {'EDITION': edition}})
        results.equal(f'up {words}', shop.run('up', *words).returncode, code)
        results.equal('the second replica', shop.out('exec', '--index', '2', 'web', 'sh', '-c', 'echo $EDITION').strip(), edition)
    await_state('the deployment has failed', lambda: shop.api.get('/v1/job/shop/deployment')['Status'] == 'failed')
    results.check('shop-report-1' not in shop.ids(), 'the dependent has not waited')
    inside(shop, 'stats', 'touch /store/well')
    host.until('the dependent starts', lambda: 'report' in shop.out('ps', '--status', 'running'))
    shop.out('up')

    project(migrate={'restart': 'no', 'command': ['sh', '-c', 'test -e /store/tried && exit; touch /store/tried; sleep 5; exit 3']},
            api={'depends_on': {'migrate': {'condition': 'service_completed_successfully'}}})
    results.equal('up with a migration that fails', shop.run('up', '-d').returncode, 1)
    shop.out('rm', '-f', 'migrate')
    results.equal('the dependents after its removal', shop.api.get('/v1/job/shop')['TaskGroups'][0]['Count'], 0)
    shop.out('up')
    host.shell(f'rm {host.WORK}/node/host_volumes/*/tried')
    results.equal('a failure beside a running dependent', shop.run('up').returncode, 1)


SCENARIOS = [Scenario('compose-folders', NEEDS, functools.partial(folders, 'builtin')),
             Scenario('compose-folders-docker', [*NEEDS, 'dockerd'], functools.partial(folders, 'docker')),
             Scenario('compose-identity', NEEDS, identity), Scenario('compose-illness', NEEDS, illness)]
