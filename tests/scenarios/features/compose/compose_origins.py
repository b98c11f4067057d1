# SPDX-License-Identifier: MPL-2.0
"""`up` stays within its project: the questions before it touches another origin's services, or another project's visitors."""
from typing import Any

from features.compose.compose_checkouts import compose_in, registered, write_services
from features.compose.compose_commands import Shop, shop_on
from features.compose.compose_lasting import begin, locally, project, release
from harness import host, programs, registry
from harness.client import await_state
from harness.fleet import Member
from harness.scenario import Results, Scenario
from kernel.containers import NEEDS, NODE

RAW_EXEC = '\nplugin "raw_exec" {\nconfig { enabled = true }\n}'


def answering(shop: Shop, folder: str, answer: str, *words: str) -> tuple[int, str]:
    """Runs a command on a terminal. Returns its exit code and its output."""
    return shop.api.on_terminal(answer, 'compose', *words, cwd=host.WORK / folder)


def origin(results: Results) -> None:
    shop = begin(results)
    write_services('shop', 'blog', 'db')
    locally('git init -q; git add .; git -c user.name=a -c user.email=a@example.com commit -qm first')
    shop.out('up', '-d')
    version, ids = shop.version(), shop.ids()

    ours, shop.api.program = shop.api.program, programs.path('last-release')
    results.check('nothing to do' in shop.out('up', '-d') and shop.version() == version, 'an unchanged up of the last release changes the job')
    write_services('shop', 'blog', 'cache', 'db')
    shop.out('up', '-d')
    shop.api.program = ours
    results.equal('the container of db', shop.ids()['shop-db-1'], ids['shop-db-1'])
    results.equal('var purge', shop.api.command('var', 'purge', 'compose/shop/checkouts')[0], 0)

    version = shop.version()
    locally('cp compose.yaml tools.yaml; git add tools.yaml')
    write_services('wiki', 'db', 'wiki')
    for folder, words in (('shop', ['-f', 'tools.yaml', 'up']), ('wiki', ['-p', 'shop', 'up', '-y']), ('wiki', ['-p', 'shop', 'up', '--dry-run'])):
        done = compose_in(shop, folder, *words)
        results.check(done.returncode == 1 and '--take-over' in done.stderr, f'{words} of another origin: {done}')
    code, said = answering(shop, 'wiki', 'n', '-p', 'shop', 'up', '-d')
    results.check(code == 1 and 'Take the project over?' in said and shop.version() == version, f'the answer no: {said}')
    code, said = answering(shop, 'wiki', 'y', '-p', 'shop', 'up', '-d')
    results.check(code == 0 and 'Removing service blog' in said and 'Removing service cache' in said, f'the answer yes: {said}')

    results.equal('up of the earlier origin', (shop.run('up', '-d').returncode, registered(shop)), (1, ['db', 'wiki']))
    results.check('Would remove service wiki' in shop.out('up', '--take-over', '--dry-run'), 'the dry run does not name the service')
    shop.out('up', '-d', '--take-over')
    results.equal('the services after --take-over', registered(shop), ['blog', 'cache', 'db'])


def shared_host(results: Results) -> None:
    registry.start()
    release('one')
    api = Member('node', 5000, NODE.format(engine='builtin', docker=host.DOCKER, settings='', client='') + RAW_EXEC, '')
    host.until('the node is ready', lambda: [one for one in api.get('/v1/nodes') or [] if one['Status'] == 'ready'])
    shop = shop_on(results, api, {})
    code, said = api.command('ingress', 'enable', '-detach', '-no-acme', '-traefik-path', programs.path('traefik'), '-driver', 'raw_exec')
    assert code == 0, said

    def serve(**keys: str) -> None:
        project(web={'command': ['httpd', '-f', '-p', '80'], 'x-image-volumes': False,
                     'x-ingress': {'host': 'shop.test', 'port': 80, 'https': False, **keys}})

    def sharing() -> list[Any]:
        return [one for one in shop.api.get('/v1/problems') or [] if one['Cause'] == 'route_shared']

    serve()
    shop.out('up', '-d')
    await_state('the ingress has the host', lambda: shop.api.get('/v1/ingress')['Jobs'])
    done = shop.run('-p', 'staging', 'up', '--dry-run')
    results.check(done.returncode == 0 and '"shop" serves shop.test' in done.stderr, f'the dry run: {done}')
    code, said = answering(shop, 'shop', 'n', '-p', 'staging', 'up', '-d')
    results.check(code == 1 and 'Share the visitors?' in said and not shop.api.get('/v1/job/staging'), f'the answer no: {said}')
    done = shop.run('-p', 'staging', 'up', '-d')
    results.check(done.returncode == 0 and '"shop" serves shop.test' in done.stderr, f'a script: {done}')
    results.equal('the projects with the problem', [one['Name'] for one in await_state('there is a problem', sharing)], ['staging'])
    results.check('shared with project shop' in shop.api.command('why')[1], 'why does not list the problem')

    serve(path='/staging')
    code, said = answering(shop, 'shop', 'n', '-p', 'staging', 'up', '-d')
    results.equal(f'another path: {said}', code, 0)
    await_state('the problem is resolved', lambda: not sharing())


SCENARIOS = [Scenario('compose-origin', [*NEEDS, 'last-release'], origin), Scenario('compose-shared-host', [*NEEDS, 'traefik'], shared_host)]
