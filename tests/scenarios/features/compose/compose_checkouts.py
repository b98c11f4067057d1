# SPDX-License-Identifier: MPL-2.0
"""What `up` from a second checkout, from another project's folder, or without a change must leave alone."""
import json
import os
import re
import subprocess
from typing import Any

from features.compose.compose_commands import Shop, shop_on
from features.compose.compose_lasting import IDLE, IMAGE, begin, inside, locally, project, release
from harness import host, programs, registry
from harness.client import await_state
from harness.fleet import Member
from harness.scenario import Results, Scenario
from kernel.containers import NEEDS, NODE


def compose_in(shop: Shop, folder: str, *words: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run([shop.api.program, 'compose', *words], env={**os.environ, 'NOMAD_ADDR': shop.api.url}, stdin=subprocess.DEVNULL,
                          capture_output=True, text=True, timeout=120, cwd=host.WORK / folder)


def write_services(folder: str, *names: str) -> None:
    (host.WORK / folder).mkdir(parents=True, exist_ok=True)
    host.write(f'{folder}/compose.yaml', json.dumps({'services': {name: {**IDLE, 'x-image-volumes': False} for name in names}}))


def registered(shop: Shop) -> list[str]:
    return [group['Name'] for group in shop.api.get('/v1/job/shop')['TaskGroups']]


def trash(shop: Shop) -> list[dict[str, Any]]:
    return shop.api.get('/v1/volumes/trash') or []


def commit(folder: str) -> None:
    host.shell(f'cd {host.WORK}/{folder}; git add -A; git -c user.name=a -c user.email=a@example.com commit -qm edit')


def changed_data(results: Results, shop: Shop) -> None:
    before = shop.ids()
    locally('echo mine | tee data/orders data/new notes/old; printf "SQLite format 3\\0mine" >app.db')
    done = shop.run('up')
    for part in ('app:/data/orders', 'app:/data/new', 'app:/notes/old', 'app:/app.db', 'volume import -replace shop_dir_data'):
        results.check(done.returncode == 0 and part in done.stderr, f'up does not say {part}: {done}')
    results.equal('the containers after a change of data', shop.ids(), before)
    shop.out('run', '--rm', 'app', 'true')
    locally('echo two >site/dist/two.js; rm site/dist/one.js; echo two >data/settings')
    shop.out('up')
    results.equal('the source', inside(shop, 'app', 'ls /site/dist; cat /data/settings'), 'two.js two')


def second_checkout(results: Results, shop: Shop) -> None:
    locally('echo draft >site/draft')
    shop.out('up')
    locally('git -c user.name=a -c user.email=a@example.com commit -qam edit; git clone -q . ../clone/shop')
    before = shop.ids()
    done = compose_in(shop, 'clone/shop', 'up')
    results.check(done.returncode == 0 and 'app:/site/draft' in done.stderr and shop.ids() == before, f'up of a clone: {done}')
    host.shell(f'rm {host.WORK}/clone/shop/site/page')
    commit('clone/shop')
    done = compose_in(shop, 'clone/shop', 'up')
    results.check(done.returncode == 0 and 'trash' in done.stderr and 'app:/site/page' in done.stderr, f'a removal: {done}')
    results.equal('the source after a removal', inside(shop, 'app', 'ls /site /site/dist'), '/site: dist draft index /site/dist: two.js')
    await_state('the trash has the page', lambda: 'shop_dir_site-superseded' in json.dumps(trash(shop)))


def fresh_checkout(results: Results) -> None:
    shop = begin(results)
    locally("""mkdir -p data/photos notes site/dist; echo old | tee data/settings data/photos/cat notes/old site/index site/page site/dist/one.js
        echo ten years >data/orders; ln -s orders data/link; printf "SQLite format 3\\0old" >app.db
        chown -R 70:71 data/photos; chmod 2750 data/photos; touch -d @1500000000 data/photos data/photos/cat
        printf '/data/*\\n!/data/settings\\n/notes\\n*.db\\ndist\\n' >.gitignore; git init -q""")
    declared = {'type': 'bind', 'source': './notes', 'target': '/notes', 'x-data': True}
    project(app={'volumes': ['./data:/data', './site:/site', './app.db:/app.db', declared]})
    commit('shop')
    shop.out('up')
    results.equal('what has moved in', inside(shop, 'app', 'stat -c "%u:%g %a %Y" /data/photos /data/photos/cat; readlink /data/link'),
                  '70:71 2750 1500000000 70:71 644 1500000000 orders')
    inside(shop, 'app', 'echo row >/data/log')
    data = 'ls /data; cat /data/orders /notes/old; tail -c 3 /app.db'
    for step in (changed_data, second_checkout):
        step(results, shop)
        results.equal(f'the data after {step.__name__}', inside(shop, 'app', data), 'link log orders photos settings ten years old old')

    before = shop.ids()
    results.equal('job revert', shop.api.command('job', 'revert', 'shop', '0')[0], 0)
    host.until('the first source is back', lambda: shop.ids() != before and shop.run('exec', 'app', 'cat', '/site/page').stdout == 'old\n')
    results.equal('the data after a revert', inside(shop, 'app', data), 'link log orders photos settings ten years old old')

    for advice in dict.fromkeys(re.findall(r'^  nomad (.*)', shop.run('up', '--dry-run').stderr, re.MULTILINE)):
        locally(f'NOMAD_ADDR={shop.api.url} {shop.api.program} {advice}')
    done = shop.run('up')
    results.check(done.returncode == 0 and 'only once' not in done.stderr, f'up after the replacement: {done}')
    results.equal("the owner's data", inside(shop, 'app', data), 'link new orders photos settings mine mine ine')
    locally('mv data var; sed -i s,./data:,./var:, compose.yaml')
    results.check('shop_dir_data to shop_dir_var' in shop.run('up', '--dry-run').stderr, 'no warning of a renamed folder')


def looks_up(shop: Shop) -> bool:
    status, answer = shop.api.ask('/v1/images/lookup', {'Image': IMAGE, 'Driver': 'docker'})
    return status == 200 and answer['NodeID'] != ''


def of_last_release(results: Results) -> None:
    ours, programs.OURS = programs.OURS, programs.path('last-release')
    shop = begin(results)
    locally("""mkdir -p data site/uploads; echo old | tee data/rows data/photo data/settings site/page site/uploads/cat; ln -s rows data/link
        printf '/data/*\\n!/data/settings\\n/site/uploads/*\\n!.keep\\n' >.gitignore; touch site/uploads/.keep; git init -q""")
    project(app={'volumes': ['./data:/data', './site:/site:ro', './site/uploads:/site/uploads', '/cache']})
    commit('shop')
    locally('git clone -q . ../clone/shop; echo new >../clone/shop/data/settings')
    shop.out('up')
    inside(shop, 'app', 'echo app >>/data/rows; echo kept | tee /store/file /cache/file')
    before, shop.api.program = shop.ids(), ours
    for agent in ('old', 'new'):
        if agent == 'new':
            shop.api.stop()
            shop.api.start()
            host.until('the cluster is upgraded', lambda: looks_up(shop) and shop.run('exec', 'app', 'true').returncode == 0)
        for rows in ('mine', 'old'):
            locally(f'echo {rows} >data/rows')
            done = shop.run('up')
            results.equal(f'up with {rows} data on the {agent} agent: {done}',
                          (done.returncode, 'app:/data/rows' in done.stderr, shop.ids()), (0, rows == 'mine', before))
    done = compose_in(shop, 'clone/shop', 'up')
    results.equal(f'up of a clone: {done}', (done.returncode, 'app:/data/photo' in done.stderr), (0, False))
    results.equal('the files', inside(shop, 'app', 'cat /data/photo /data/rows /data/settings /site/uploads/cat /store/file /cache/file'),
                  'old old app new old kept kept')


def local_writer(results: Results) -> None:
    shop = begin(results, 'docker')
    os.environ['DOCKER_HOST'] = host.DOCKER
    locally('mkdir data; echo old >data/rows; docker run -d --network none --name writer -v $PWD/data:/data pause:1')
    project(app={'volumes': ['./data:/data']})
    for warns in (True, False):
        done = shop.run('up', '-d')
        results.equal(f'the warning of {done}', (done.returncode, 'docker stop writer' in done.stderr), (0, warns))


def same_name(results: Results) -> None:
    shop = begin(results)
    write_services('shop', 'blog', 'db')
    locally('git init -q; git add .; git -c user.name=a -c user.email=a@example.com commit -qm first')
    shop.out('up', '-d')
    before = shop.version()
    write_services('wiki/shop', 'wiki', 'db')
    for words in (['up'], ['up', '--remove-orphans'], ['down', '-v'], ['stop'], ['run', 'db', 'true'], ['exec', 'db', 'true']):
        done = compose_in(shop, 'wiki/shop', *words)
        results.check(done.returncode == 1 and 'a name of its own' in done.stderr and shop.version() == before, f'{words} of another project: {done}')
    results.check('a name of its own' in shop.api.command('job', 'run', str(host.WORK / 'wiki/shop/compose.yaml'))[1], 'job run is not refused')

    write_services('copy/shop', 'db')
    for _ in range(2):
        done = compose_in(shop, 'copy/shop', 'up', '-d')
        results.check(done.returncode == 0 and 'stay' in done.stderr and 'blog' in registered(shop), f'a folder with fewer services: {done}')

    locally('git clone -q . ../clone/shop')
    write_services('clone/shop', 'db', 'site')
    done = compose_in(shop, 'clone/shop', 'up', '-d')
    results.equal(f'a rename in a clone: {done}', registered(shop), ['db', 'site'])
    for words, services in ((['-p', 'shop'], ['db', 'wiki']), ([], ['docs'])):
        write_services('wiki/shop', *services)
        done = compose_in(shop, 'wiki/shop', *words, 'up', '-d')
        results.equal(f'a confirmed folder: {done}', registered(shop), services)


def fewer_services(results: Results) -> None:
    shop = begin(results)
    db = {'volumes': ['data:/data', 'both:/both'], 'x-image-volumes': False}
    check = {'restart': 'no', 'command': ['true'], 'x-image-volumes': False}
    blog = {'volumes': ['posts:/posts', 'both:/both', './page:/page:ro'], 'depends_on': ['db'], 'x-image-volumes': False}
    nightly = {**check, 'x-schedule': '0 3 1 1 * 2099'}
    volumes: dict[str, Any] = {'data': {}, 'both': {}, 'posts': {}}
    project(volumes, db=db, check=check)
    locally('mkdir -p ../copy/shop; cp compose.yaml ../copy/shop; echo page >page')
    copy = str(host.WORK / 'copy/shop/compose.yaml')
    project(volumes, db=db, check=check, blog=blog, tool={'profiles': ['tools']})
    shop.out('up', '-d')
    one_off = shop.out('run', '-d', 'tool').split()[-1]
    first = shop.ids()['shop-blog-1']

    def from_copy(line: str, db_runs: bool, code: int = 0, says: str = 'stay') -> None:
        if line.startswith('job '):
            got, said = shop.api.command(*line.split(), copy)
        else:
            done = compose_in(shop, 'copy/shop', *line.split())
            got, said = done.returncode, done.stdout + done.stderr
        ids = shop.ids()
        results.equal(f'{line} from a folder with fewer services: {said}',
                      (got, says in said, ids.get('shop-blog-1'), 'shop-db-1' in ids), (code, True, first, db_runs))

    from_copy('job run -detach', True)
    results.check('- Task Group' not in shop.api.command('job', 'plan', copy)[1], 'the plan removes a service')
    project(volumes, db=db, check=check, blog=blog, nightly=nightly)
    shop.out('up', '-d')
    from_copy('up -d --remove-orphans', True)
    for command in ('stop', 'kill', 'restart', 'rm -sf', 'down'):
        from_copy(f'{command} blog', True, 1, 'Nothing was changed')
    for line in ('stop', 'kill', 'rm -sf', 'down db', 'down', 'wait --down-project check'):
        inside(shop, 'db', 'touch /scratch')
        from_copy(line, False)
        from_copy('up -d', True)
        results.equal(f'the container is kept by {line}', 'scratch' in inside(shop, 'db', 'ls /'), line in ('stop', 'kill'))
    from_copy('up --exit-code-from check', False)
    from_copy('down -v --remove-orphans', False, says='Deleting volume shop_data')
    results.equal('the volumes', sorted(shop.volumes()), ['shop_both', 'shop_posts'])
    results.equal('the jobs that go on', sorted(one['ID'] for one in shop.api.get('/v1/jobs') if not one['Stop']),
                  ['shop', one_off, 'shop.schedule.nightly'])

    shop.out('down')
    for _ in range(2):
        done = compose_in(shop, 'copy/shop', 'up', '-d')
        results.check(done.returncode == 0 and 'stay' in done.stderr and 'shop-blog-1' not in shop.ids(), f'up of a stopped project: {done}')
    shop.out('up', '-d')
    results.equal('the kept service', inside(shop, 'blog', 'cat /page'), 'page')
    compose_in(shop, 'copy/shop', '-p', 'shop', 'up', '-d')
    results.equal('a confirmed folder', registered(shop), ['check', 'db'])


def unrecorded_folder(results: Results) -> None:
    registry.start()
    release('one')
    root = '11111111-2222-3333-4444-555555555555'
    api = Member('node', 5000, 'acl { enabled = true }\n' + NODE.format(engine='builtin', docker=host.DOCKER, settings='', client=''), root)
    host.until('there is a first token', lambda: api.ask('/v1/acl/bootstrap', {'BootstrapSecret': root})[0] == 200)
    await_state('the node is ready', lambda: [one for one in api.get('/v1/nodes') or [] if one['Status'] == 'ready'])
    shop = shop_on(results, api, {})
    api.ask('/v1/acl/policy/jobs', {'Name': 'jobs', 'Rules': 'node { policy = "read" }\nnamespace "default" { capabilities = ["list-jobs", "read-job", "submit-job"] }'})
    os.environ['NOMAD_TOKEN'] = api.ask('/v1/acl/token', {'Type': 'client', 'Policies': ['jobs']})[1]['SecretID']
    write_services('shop', 'db', 'web')
    results.check('compose/shop/checkouts' not in shop.run('up', '-d').stderr, 'up warns of the variable, although the job has its origin')
    version = shop.version()
    write_services('copy/shop', 'db', 'web')
    done = compose_in(shop, 'copy/shop', '-p', 'shop', 'up', '-d')
    results.check(done.returncode == 0 and 'compose/shop/checkouts' in done.stderr and shop.version() == version, f'a lost confirmation: {done}')
    shop.out('down')
    write_services('copy/shop', 'db')
    done = compose_in(shop, 'copy/shop', 'up', '-d')
    results.check(done.returncode == 0 and 'web' in registered(shop), f'a folder with fewer services: {done}')


READER = """job "reader" {
  type = "batch"
  group "reader" {
    volume "cache" {
      type   = "host"
      source = "shop_app_cache"
    }
    task "reader" {
      driver = "docker"
      config {
        image = "%s"
        args  = ["test", "-e", "/cache/file"]
      }
      volume_mount {
        volume      = "cache"
        destination = "/cache"
      }
    }
  }
}
""" % IDLE['image']


def scripts(results: Results) -> None:
    shop = begin(results)
    migrate = {'restart': 'no', 'command': ['sh', '-c', 'echo run >>/runs/all'], 'volumes': ['runs:/runs']}
    app = {'depends_on': {'migrate': {'condition': 'service_completed_successfully'}}, 'volumes': ['/cache', 'runs:/runs:ro']}
    for edition, times in (('old', 1), ('new', 8)):
        project({'runs': {}}, migrate=migrate, app={**app, 'environment': {'EDITION': edition}})
        for _ in range(times):
            shop.out('up')
    results.equal('the runs of the migration', inside(shop, 'app', 'touch /cache/file /store/file; wc -l </runs/all'), '9')
    code, said = shop.api.command('job', 'plan', str(host.WORK / 'shop/compose.yaml'))
    results.equal(f'the plan of an unchanged project: {said}', code, 0)
    results.check(0 in [one['Version'] for one in shop.api.get('/v1/job/shop/versions')['Versions']], 'the earlier release is gone')

    host.write('reader.nomad', READER)
    code, said = shop.api.command('job', 'run', '-wait', str(host.WORK / 'reader.nomad'))
    results.equal(f'a job that asks for the anonymous volume: {said}', code, 0)

    shop.out('down')
    results.equal('volume delete by the plain name', shop.api.command('volume', 'delete', '-type', 'host', 'shop_app_cache')[0], 0)
    results.check('shop_app_cache[0]' not in shop.volumes(), 'the anonymous volume is still there')


SCENARIOS = [Scenario('compose-of-last-release', [*NEEDS, 'last-release'], of_last_release),
             Scenario('compose-local-writer', [*NEEDS, 'dockerd'], local_writer),
             Scenario('compose-fresh-checkout', NEEDS, fresh_checkout), Scenario('compose-same-name', NEEDS, same_name),
             Scenario('compose-fewer-services', NEEDS, fewer_services), Scenario('compose-unrecorded-folder', NEEDS, unrecorded_folder),
             Scenario('compose-scripts', NEEDS, scripts)]
