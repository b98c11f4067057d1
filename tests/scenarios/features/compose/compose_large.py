# SPDX-License-Identifier: MPL-2.0
"""Project folders that are too large for the log, `convert` over a project, and an interrupted `up -V`."""
import functools
import json
import pathlib

from features.compose.compose_commands import Shop
from features.compose.compose_lasting import begin, inside, locally, project
from harness import host
from harness.client import await_state
from harness.scenario import Results, Scenario
from kernel.containers import NEEDS

SUMS = 'find site data dump.sql -type f ! -name .nomad-seed | sort | xargs cat | md5sum'


def nomad(shop: Shop, *words: str) -> str:
    code, said = shop.api.command(*words)[:2]
    assert code == 0, f'{words}: {said}'
    return str(said)


def uploads(results: Results, shop: Shop) -> None:
    locally('mkdir -p site data/many; head -c 9M /dev/urandom >site/film; echo hush-one >site/page; ln -s page site/index; '
            'seq 5000 | (cd data/many; split -l 1 -a 3); echo old >data/rows; seq 500000 >dump.sql')
    project(app={'volumes': ['./site:/site:ro', './data:/data', './dump.sql:/dump.sql', '/cache']})
    shop.out('up')
    results.equal('the files', inside(shop, 'app', SUMS + '; readlink site/index; touch site/new 2>/dev/null || echo no'), locally(SUMS) + ' page no')
    again = shop.run('up')
    results.check('nothing to do' in again.stdout and 'Uploaded' not in again.stderr, f'an unchanged up: {again}')
    results.equal('the names of the images', [one['Names'] or [] for one in shop.api.get('/v1/images')], [[]] * 3)
    blobs = host.shell(f'find {host.WORK} -xdev -type f -path "*/pushed/*"').split()
    results.check(len(blobs) > 6 and not any(b'hush-one' in pathlib.Path(path).read_bytes() for path in blobs), f'the layers are readable: {blobs}')

    inside(shop, 'app', 'echo app >>data/rows')
    locally('echo hush-two >site/page; rm data/many/xaaa; echo owner >data/many/xhaa; seq 400000 >dump.sql')
    show = 'cat site/index data/rows data/many/xhaa; ls data/many | wc -l; tail -1 dump.sql'
    shop.out('up')
    results.equal('after an update', inside(shop, 'app', show), 'hush-two old app owner 4999 400000')
    locally('echo owner >>data/rows')
    refused = shop.run('up')
    results.check(refused.returncode == 1 and 'app:/data/rows' in refused.stderr and shop.version() == 1, f'a conflict: {refused}')
    locally('echo old >data/rows')
    nomad(shop, 'job', 'revert', 'shop', '0')
    host.until('the old files are back', lambda: 'hush-one' in shop.run('exec', 'app', 'cat', '/site/page').stdout)
    results.equal('after a revert', inside(shop, 'app', show), 'hush-one old app 4733 5000 500000')


def converted(results: Results, shop: Shop) -> None:
    locally('echo hush-one >site/page; seq 5000 | (cd data/many; split -l 1 -a 3); seq 500000 >dump.sql')
    shop.out('up', '--force-recreate')
    host.write('shop.nomad', shop.out('convert'))
    code, said = shop.api.command('job', 'plan', host.WORK / 'shop.nomad')[:2]
    results.check(code == 0 and '+/-' not in said, f'the converted job differs: {said}')
    results.check('Do not run it over' in shop.run('-p', 'other', 'convert').stderr, 'convert of another project does not warn')


def interrupt_renewal(shop: Shop, cancel: bool) -> str:
    """The servers wait for the service, which waits for the file "end". Returns the id of that file's volume."""
    cache = next(one['ID'] for one in shop.api.get('/v1/volumes?type=host') if 'cache' in one['Name'])
    inside(shop, 'app', 'echo kept >cache/file; echo kept >store/file')
    before = {one['ID'] for one in shop.api.allocations('shop')}
    up = host.start('up', shop.api.program, 'compose', '-address', shop.api.url, '-f', 'shop/compose.yaml', 'up', '-V')
    await_state('the service is stopped', lambda: 'compose_renewing' in json.dumps(shop.api.get('/v1/job/shop')))
    up.kill()
    if cancel:
        nomad(shop, 'procedure', 'cancel', 'shop')
    (pathlib.Path(shop.api.get(f'/v1/volume/host/{cache}')['HostPath']) / 'end').touch()
    await_state('it has ended', lambda: all(one['ClientStatus'] != 'running' for one in shop.api.allocations('shop') if one['ID'] in before))
    return str(cache)


def renewals(results: Results, shop: Shop) -> None:
    project(app={'volumes': ['/cache'], 'stop_signal': 'SIGTERM', 'stop_grace_period': '2m',
                 'command': ['sh', '-c', 'trap "until rm cache/end; do sleep 0.1; done; exit" TERM; sleep 1000 & wait']})
    shop.out('up')
    interrupt_renewal(shop, cancel=True)
    shop.out('up')
    results.equal('a renewal that had not begun', inside(shop, 'app', 'cat cache/file store/file'), 'kept kept')
    nomad(shop, 'volume', 'delete', '-type', 'host', interrupt_renewal(shop, cancel=True))
    shop.out('up')
    results.equal('one that had', inside(shop, 'app', 'find cache store -type f'), '')
    interrupt_renewal(shop, cancel=False)
    host.until('the servers have started the service', lambda: shop.run('exec', 'app', 'true').returncode == 0)
    results.equal('one that the servers have finished', inside(shop, 'app', 'find cache store -type f'), '')


def large(engine: str, results: Results) -> None:
    shop = begin(results, engine)
    uploads(results, shop)
    if engine == 'builtin':
        converted(results, shop)
        renewals(results, shop)


SCENARIOS = [Scenario('compose-large', NEEDS, functools.partial(large, 'builtin')),
             Scenario('compose-large-docker', [*NEEDS, 'dockerd'], functools.partial(large, 'docker'))]
