# SPDX-License-Identifier: MPL-2.0
"""Services that are replaced one at a time, an `up` that cannot succeed, and its dry run."""
import itertools
from typing import Any

from features.compose.compose_commands import Shop
from features.compose.compose_lasting import IMAGE, begin, project
from harness import host
from harness.scenario import Results, Scenario
from kernel.containers import NEEDS

MEMBERS = ['m1', 'm2', 'm3']


def members(edition: str) -> None:
    """Each member is healthy once all three have started at some time, and exits if its edition is bad."""
    script = 'test $EDITION != bad && touch /all/$NAME && exec sleep 1000'
    check = {'test': 'test -e /all/m1 -a -e /all/m2 -a -e /all/m3', 'interval': '1s', 'start_period': '5m'}
    project({name: {} for name in [*MEMBERS, 'all']},
            **{name: {'command': ['sh', '-c', script.replace('$', '$$')], 'environment': {'EDITION': edition, 'NAME': name}, 'restart': 'no',
                      'healthcheck': check, 'volumes': [f'{name}:/store', 'all:/all']} for name in MEMBERS})


def newest(shop: Shop) -> dict[str, Any]:
    return {one['TaskGroup']: one for one in sorted(shop.api.allocations('shop'), key=lambda one: one['CreateIndex'])}


def in_turn(results: Results, shop: Shop) -> None:
    members('one')
    shop.out('up')
    members('two')
    shop.out('up')
    good = newest(shop)
    for earlier, later in itertools.pairwise(MEMBERS):
        results.check(good[earlier]['DeploymentStatus']['ModifyIndex'] < good[later]['CreateIndex'], f'{later} has not waited for {earlier}')
    members('bad')
    results.equal('up with a bad edition', shop.run('up').returncode, 1)
    results.equal('the members that it has replaced', [name for name, one in newest(shop).items() if one['ID'] != good[name]['ID']], ['m1'])
    shop.out('down')


def without_ill_member(results: Results, shop: Shop) -> None:
    def write(edition: str) -> None:
        check = {'test': 'test ! -e /store/ill', 'interval': '1s', 'retries': 1}
        project({name: {} for name in MEMBERS},
                **{name: {'environment': {'EDITION': 'one' if name == 'm1' else edition}, 'healthcheck': check, 'volumes': [f'{name}:/store']} for name in MEMBERS})
    write('one')
    shop.out('up')
    before = shop.ids()
    shop.out('exec', 'm1', 'touch', '/store/ill')
    host.until('m1 is ill', lambda: 'unhealthy' in shop.out('ps'))
    write('two')
    blocked = host.start('blocked', shop.api.program, 'compose', '-address', shop.api.url, '-f', 'shop/compose.yaml', 'up')
    host.until('up names the way out', lambda: "'--scale m1=0'" in (host.WORK / 'blocked.log').read_text())
    blocked.kill()
    results.equal('the containers beside an ill member', shop.ids(), before)
    refused = shop.run('stop', 'm1')
    results.check(refused.returncode == 1 and "'--scale m1=0'" in refused.stderr, f'stop of the ill member: {refused}')
    shop.out('up', '--scale', 'm1=0')
    results.equal('the editions', [shop.out('exec', name, 'sh', '-c', 'echo $EDITION') for name in MEMBERS[1:]], ['two\n'] * 2)
    shop.out('down')


def in_vain(results: Results, shop: Shop) -> None:
    project(db={'image': f'{IMAGE}-missing'})
    results.equal('a missing image, with and without -dry-run', [shop.run('up', *flags).returncode for flags in (['-dry-run'], [])], [1, 1])
    project(db={}, web={'depends_on': ['db'], 'deploy': {'resources': {'reservations': {'memory': '100g'}}}})
    for flags in (['-dry-run'], []):
        done = shop.run('up', *flags)
        results.check(done.returncode == 2 and 'web' in done.stderr and 'memory' in done.stderr, f'a dependent without room: {done}')


def turns(results: Results) -> None:
    shop = begin(results)
    in_turn(results, shop)
    without_ill_member(results, shop)
    in_vain(results, shop)


SCENARIOS = [Scenario('compose-turns', NEEDS, turns)]
