# SPDX-License-Identifier: MPL-2.0
"""Edits of mounted files: the warnings, `compose sync`, and the same edits under Docker Compose."""
import concurrent.futures
import json
import os
import pathlib
from typing import Any

from features.compose.compose_commands import Shop, shop_on
from features.compose.compose_judge import JUDGE_NEEDS, DockerSide, Side
from features.compose.compose_lasting import IDLE, inside, locally, release
from harness import host, programs, registry
from harness.scenario import Results, Scenario
from kernel.containers import NEEDS, node

NGINX_CONF = 'daemon off; events {{}} http {{ access_log off; server {{ listen 80; return 200 {}; }} }}'
SHOW = 'cat /run/secrets/key /site/page /site/inner /src/code /code /big/page; ls /site'


def write_project(image: str, edition: str = 'one') -> None:
    web = {'image': image, 'command': ['nginx'], 'scale': 2, 'volumes': ['./nginx.conf:/etc/nginx/nginx.conf:ro', './src/code:/code:ro']}
    app = {'secrets': ['key'], 'environment': {'EDITION': edition},
           'volumes': ['./site:/site:ro', './inner:/site/inner:ro', './src:/src', './src/code:/code:ro', './big:/big:ro']}
    host.write('shop/compose.yaml', json.dumps({'services': {'web': {**IDLE, **web}, 'app': {**IDLE, **app}}, 'secrets': {'key': {'file': 'key'}}}))


def edit(word: str) -> None:
    host.write('shop/nginx.conf', NGINX_CONF.format(word))
    locally(f'for name in key site/page inner src/code big/page; do echo {word} >$name; done; echo covered-{word} >site/inner')


def served(shop: Shop) -> list[str]:
    return [shop.run('exec', '--index', index, 'web', 'wget', '-qO-', 'http://127.0.0.1/').stdout for index in '12']


def warnings(results: Results, shop: Shop) -> None:
    results.equal('the warnings without an edit', shop.run('exec', 'web', 'true').stderr, '')
    edit('two')
    for words in (['exec', 'web', 'true'], ['kill', '-s', 'HUP', 'web'], ['start', 'web']):
        done = shop.run(*words)
        results.check(done.returncode == 0 and './nginx.conf differs' in done.stderr and 'compose sync web' in done.stderr
                      and './key' not in done.stderr and 'differs' not in done.stdout, f'{words}: {done}')
    results.equal('the warnings without the files', shop.run('-p', 'shop', 'exec', 'web', 'true').stderr, '')
    locally('mv key key.away')
    unread = shop.run('exec', 'web', 'true')
    results.check(unread.returncode == 0 and ('cannot tell whether' in unread.stderr or 'differs' in unread.stderr), f'a missing secret hides an edit: {unread}')
    locally('mv key.away key')
    nodes = [one['ID'] for one in shop.api.get('/v1/nodes')]
    shop.api.command('node', 'eligibility', '-disable', *nodes)
    results.check('./key differs' in shop.run('exec', 'app', 'true').stderr, 'no warning while no node could take a new container')
    shop.api.command('node', 'eligibility', '-enable', *nodes)
    results.check('./key to app:/run/secrets/key' in shop.out('sync', '--dry-run') and shop.version() == 0, 'a dry run has an effect, or names no file')


def delivery(results: Results, shop: Shop, image: str) -> None:
    before = shop.ids()
    inside(shop, 'app', 'echo own >/own; echo own >/src/own')
    locally('rm site/gone; mkdir site/new')
    write_project(image, 'two')
    done = shop.run('sync')
    results.check(done.returncode == 0 and 'other changes of app are left' in done.stderr, f'sync: {done}')
    results.equal('the files', inside(shop, 'app', SHOW + '; cat /own /src/own; echo $EDITION'), 'two two two two two two inner new page own own one')
    results.equal('a file of a volume that is mounted by itself', inside(shop, 'web', 'cat /code'), 'two')
    for index in '12':
        results.check('differs' not in shop.run('exec', '--index', index, 'web', 'nginx', '-s', 'reload').stderr, 'a warning after sync')
    host.until('nginx serves the new text', lambda: served(shop) == ['two', 'two'])
    write_project(image)
    results.check('nothing to do' in shop.out('up') and shop.ids() == before, 'sync, or the next up, has replaced a container')

    locally('echo owner >src/own; echo three >site/page')
    refused = shop.run('sync')
    results.check(refused.returncode == 1 and 'app:/src/own' in refused.stderr and shop.version() == 1, f'a conflict: {refused}')
    locally('rm src/own site/page')
    shop.out('restart', 'app')
    results.equal('the files after a restart', inside(shop, 'app', SHOW + '; cat /own'), 'two two two two two two inner new page own')

    results.equal('a revert', shop.api.command('job', 'revert', '-detach', 'shop', '0')[0], 0)
    host.until('the old files are back', lambda: inside(shop, 'app', SHOW + '; cat /own') == 'one one one one one one gone inner page own')
    results.equal('the containers after a revert', shop.ids(), before)
    edit('four')
    shop.out('up', 'app')
    results.equal('the files after up', inside(shop, 'app', SHOW + '; ls /own 2>/dev/null; true'), 'four four four four four four inner new page')


def with_nginx(results: Results) -> None:
    registry.start()
    release('one')
    folders = registry.layer([registry.entry(name) for name in ('var/lib/nginx/', 'var/log/nginx/', 'run/', 'etc/nginx/')])
    image = registry.push('nginx', [registry.base(), *registry.installed(programs.path('nginx')), folders])
    shop = shop_on(results, node('builtin', name='node'), {})
    os.environ['XDG_CACHE_HOME'] = str(host.WORK / 'cache')
    locally('mkdir site src big; touch site/gone; head -c 3M /dev/urandom >big/film')
    edit('one')
    write_project(image)
    shop.out('up')
    warnings(results, shop)
    delivery(results, shop, image)


SERVICES: dict[str, Any] = {'web': {'restart': 'unless-stopped', 'volumes': ['./settings:/settings:ro', './pages:/pages:ro']},
                            'db': {'restart': 'unless-stopped', 'volumes': ['./settings:/settings:ro']},
                            'migrate': {'volumes': ['./settings:/settings:ro']}}
EDITS = ['up -d', 'write', 'restart web', 'stop db', 'write', 'start db', 'crash web', 'up -d', 'edit db', 'write', 'up -d']


def take(side: Side, count: int, step: str) -> dict[str, Any]:
    """Under Docker Compose a container has a file as soon as it is written. Here `sync` follows."""
    if count == 0 or step == 'write':
        host.shell(f'cd {side.folder}; mkdir -p pages; rm -f pages/*; echo {count} | tee settings >pages/{count}')
    if step == 'write':
        step = 'ps' if isinstance(side, DockerSide) else 'sync'
    seen, said = side.take(step)
    roots = [pathlib.Path(f'/proc/{pid}/root') for pid in side.idle()]
    files = sorted(f'{path.relative_to(root)}={path.read_text()}' for root in roots for path in (root / 'settings', *root.glob('pages/*')))
    return {**seen, 'files': files, 'warns': 'differs' in said}


def judge_edits(results: Results) -> None:
    registry.start()
    host.start_dockerd()
    shop = shop_on(results, node('docker', 'volumes { enabled = true }', name='node'), {})
    os.environ.update(DOCKER_HOST=host.DOCKER, NOMAD_ADDR=shop.api.url, HOME=str(host.WORK))
    sides = [DockerSide('docker', SERVICES), Side('ours', [programs.OURS, 'compose'], SERVICES)]
    with concurrent.futures.ThreadPoolExecutor() as pool:
        for count, step in enumerate(EDITS):
            wanted, seen = pool.map(take, sides, [count] * 2, [step] * 2)
            results.equal(f'after step {count}, {step}', seen, wanted)


SCENARIOS = [Scenario('compose-sync', [*NEEDS, 'nft', 'nginx'], with_nginx), Scenario('compose-judge-edits', JUDGE_NEEDS, judge_edits)]
