# SPDX-License-Identifier: MPL-2.0
"""The data of a Compose project through a rename and `down -v`. It needs neither an engine nor a registry."""
from features.compose.compose_commands import Shop, shop_on
from harness import host, programs
from harness.client import await_state
from harness.scenario import Results, Scenario
from kernel.containers import node

# The database ends only when the file "may-end" is there.
PROJECT = """
x-idle: &idle
  image: shell:1
  command: [sh, -c, 'trap exit TERM; sleep 1000 & wait']
services:
  {database}:
    image: shell:1
    command: [sh, -c, 'trap "until [ -e /rows/may-end ]; do sleep 0.1; done; echo down {database} >>/rows/lives; exit" TERM;
                       echo up {database} >>/rows/lives; sleep 1000 & wait']
    stop_grace_period: 30s
    volumes: [rows:/rows]
  web:
    <<: *idle
    volumes: [./photos:/data, rows:/rows, /cache]
  archive:
    <<: *idle
    profiles: [archive]
    volumes: [old:/data]
volumes: {{rows: , old: }}
"""


def lives(shop: Shop, service: str) -> str:
    return shop.run('exec', service, 'busybox', 'cat', '/rows/lives').stdout


def rename(results: Results, shop: Shop) -> None:
    host.until('db has set its trap', lambda: 'up db' in lives(shop, 'db'))
    host.write('shop/compose.yaml', PROJECT.format(database='pg'))
    up = host.start('up', shop.api.program, 'compose', '-address', shop.api.url, '-f', 'shop/compose.yaml', 'up')
    await_state('pg waits for db', lambda: any('it holds volume shop_rows' in one['ClientDescription'] for one in shop.api.allocations('shop')))
    shop.out('exec', 'web', 'sh', '-c', ': >/rows/may-end')
    results.equal('the exit code of up', up.wait(120), 0)
    host.until('pg has written', lambda: 'up pg' in lives(shop, 'pg'))
    results.equal('the writers', lives(shop, 'pg'), 'up db\ndown db\nup pg\n')


def delete_volumes(results: Results, shop: Shop) -> None:
    for service in ('web', 'archive'):
        shop.out('exec', service, 'sh', '-c', 'echo kept >/data/file')
    said = shop.out('down', '-v')
    results.equal('what down -v leaves', sorted(shop.volumes()), ['shop_dir_photos', 'shop_old'])
    shop.out('--profile', 'archive', 'up', 'web', 'archive')
    for service in ('web', 'archive'):
        results.equal(f'the file of {service}', shop.out('exec', service, 'busybox', 'cat', '/data/file'), 'kept\n')
    shop.out('--profile', 'archive', 'down', '-v')
    results.equal('what down -v leaves with the profile', shop.volumes(), ['shop_dir_photos'])
    advice = next(line for line in said.splitlines() if 'Keeping volume shop_dir_photos' in line).split(': nomad ')[1]
    results.equal('the command that down has printed', (shop.api.command(*advice.split())[0], shop.volumes()), (0, []))


def second_day(results: Results) -> None:
    shop = shop_on(results, node('builtin'), {'compose.yaml': PROJECT.format(database='db')})
    host.shell(f'{programs.ROOT}/tests/demo/pack_busybox.sh {host.WORK}/shell.tar')
    results.equal('image push', shop.api.command('image', 'push', host.WORK / 'shell.tar')[0], 0)
    shop.out('--profile', 'archive', 'up')
    rename(results, shop)
    delete_volumes(results, shop)


SCENARIOS = [Scenario('compose-data', ['runc', 'seccomp.json'], second_day)]
