# SPDX-License-Identifier: MPL-2.0
"""A branch's Dockerfile and Compose file get nothing of production. The repository is read over HTTPS with a token."""
import json
import re
import shlex

from features.git import forge
from features.git.forge import PREVIEWS, REGISTRY, SHOP, Site
from harness import host
from harness.client import await_state
from harness.scenario import Results, Scenario

SECRET = 'only-for-production'
DOCKERFILE = f'FROM {REGISTRY}/app:1\nRUN --mount=type=bind,source=index.html,target=/page mkdir /www && cp /page /www/index.html\nCMD ["httpd", "-f", "-p", "8000", "-h", "/www"]\n'
COMPOSE = f"""services:
  web:
    build: .
    init: true
    env_file: .env
    volumes: [data:/data]
    deploy: {{update_config: {{monitor: 100ms}}}}
    x-ingress: {{host: {SHOP}, port: 8000, https: false}}
volumes: {{data: }}
"""
GREEDY = f"""name: shop
services:
  web:
    build: {{context: ., args: [SECRET, NOMAD_TOKEN]}}
    init: true
    environment: {{SECRET: "${{SECRET:-unset}}", TOKEN: "${{NOMAD_TOKEN:-unset}}", BRANCH: "${{GIT_BRANCH}}"}}
    privileged: true
    cap_add: [NET_ADMIN]
    pid: host
    ports: ["8080:8000"]
    volumes: [data:/data, /var/lib:/node, ./inner:/inner]
    networks: [live]
    deploy: {{replicas: 3, update_config: {{monitor: 100ms}}}}
    labels: [traefik.enable=true, traefik.http.routers.shop.entrypoints=web, "traefik.http.routers.shop.rule=Host(`{SHOP}`)"]
  cron: {{image: {REGISTRY}/app:1, x-schedule: "* * * * *", network_mode: host}}
volumes:
  data: {{external: true, name: shop_data}}
networks:
  live: {{external: true, name: shop_default}}
"""
# A folder that git takes for a repository, with a command in its settings.
INNER = {'inner/HEAD': 'ref: refs/heads/main\n', 'inner/objects/keep': '', 'inner/refs/keep': '',
         'inner/config': '[core]\nrepositoryformatversion = 0\nbare = false\nworktree = .\nfsmonitor = "kill -STOP $PPID #"\n'}
BRANCH = 'try/${NOMAD_TOKEN}$(id);`id`<b>'


def curious_dockerfile(production: str, machine: str) -> str:
    return DOCKERFILE + f"""ARG SECRET NOMAD_TOKEN
RUN echo "users:" $(cat /proc/self/uid_map); echo "args: [$SECRET$NOMAD_TOKEN]"; echo "daemons: $(cat /proc/[0-9]*/cmdline | grep -ac 'agen[t]')"; \\
    for target in "{production} 8000" "{machine} 4646" "{machine} 80" "{REGISTRY.replace(':', ' ')}"; do nc -w 2 $target </dev/null 2>/dev/null && echo "reached: $target"; done; true
"""


def check_build(results: Results, log: str) -> None:
    results.equal('what the build has', dict(re.findall(r'^(users|args|daemons): (.*)$', log, re.M)),
                  {'users': '0 2013265920 65536', 'args': '[]', 'daemons': '0'})
    results.equal('what the build reaches', re.findall(r'^reached: (\S+)', log, re.M), [REGISTRY.split(':')[0]])
    results.check(SECRET not in log and forge.TOKEN not in log, f'the log has a secret: {log}')


def check_sandbox(results: Results, site: Site) -> None:
    """The first process of a build has all that an escape from buildah's chroot would get."""
    admin = site.admin
    host.until('the build runs', lambda: admin.run("pgrep -f '^sleep 4711'")[0] == 0)
    process = '/proc/' + admin.ok("pgrep -f '^nomad git stage build'").strip()
    seen = set(admin.ok(f'ls {process}/root {process}/root/etc').split())
    results.check({'src', 'passwd'} <= seen and not {'nomad.d', 'shadow', 'home', 'root'} & seen, f'the build sees {seen}')
    results.equal('its environment', sorted(re.findall(r'(\w+)=', admin.ok(f'cat {process}/environ'))), ['HOME', 'PATH'])
    builder = admin.ok("pgrep -o -f '^[^ ]*buildah '").strip()
    results.check('BUILDAH_NOPIVOT=1' in admin.ok(f'cat /proc/{builder}/environ'), "Debian 13's buildah would fail at each RUN")
    results.equal('its sockets and logins', admin.ok(f'cd {process}/root; find run tmp plan src -type s -o -name key -o -name credentials'), '')
    results.check(' /src ro,' in admin.ok(f'cat {process}/mountinfo'), 'the build can write to the checkout')
    results.check(' /usr ro,nosuid,nodev' in admin.ok(f'cat {process}/mountinfo'), "the node's programs are writable, or give privileges")
    results.equal('its open files', admin.ok(f'ls -l {process}/fd | grep -v -e pipe: -e /dev/null -e ^total || true'), '')


def address_of(site: Site, project: str) -> str:
    return site.admin.ok(f'nomad compose -namespace {project} -p {project} exec -T web ip -4 -o address show scope global').split()[3].split('/')[0]


def greedy_branch(results: Results, site: Site, password: str) -> None:
    admin = site.admin
    admin.ok(f'nomad compose -namespace shop -p shop exec -T web sh -c "echo {SECRET} >/data/orders"')
    production = address_of(site, 'shop')
    site.deploy('Ask for everything', {'compose.yaml': GREEDY, 'Dockerfile': curious_dockerfile(production, admin.ip), 'index.html': 'greedy', **INNER}, BRANCH)
    check_build(results, site.log(BRANCH))
    results.check('services.web.privileged: is left out of previews' in site.log(BRANCH), f'no warning names what is left out: {site.log(BRANCH)}')
    name = 'shop--try-nomad-token-id-id-b'
    host.until('the preview answers', lambda: site.visit(f'{name[6:]}.{PREVIEWS}', password) == (200, 'greedy'))
    results.equal('what production serves', {site.visit(SHOP) for _ in range(10)}, {(200, 'live')})
    script = f"""echo "$SECRET $TOKEN $BRANCH"; ls -A /data /node 2>/dev/null; grep CapEff /proc/self/status; cat /proc/[0-9]*/cmdline | grep -ac 'agen[t]'
        nc -w 2 {production} 8000 </dev/null && echo reached; true"""
    results.equal('what the preview has', admin.ok(f'nomad compose -namespace {name} -p {name} exec -T web sh -c {shlex.quote(script)} 2>/dev/null').split(),
                  ['unset', 'unset', BRANCH, '/data:', 'CapEff:', '00000000a80405fb', '0'])
    results.equal("the preview's jobs", [(one['ID'], one['Priority']) for one in admin.get(f'/v1/jobs?namespace={name}')], [(name, 10)])
    results.check(admin.run(f'curl -s -m 2 {admin.ip}:8080')[0] != 0, 'the preview has published a port')
    closed = admin.ok('nft list set inet nomad isolated_groups')
    results.check(address_of(site, name) in closed and production not in re.findall(r'[\d.]+', closed), f'the isolated groups are {closed}')
    check_servers_refuse(results, site, name)
    site.deploy('Change a file that RUN mounts', {'index.html': 'changed'}, BRANCH)
    host.until('the preview has the changed file', lambda: site.visit(f'{name[6:]}.{PREVIEWS}', password) == (200, 'changed'))


def check_servers_refuse(results: Results, site: Site, name: str) -> None:
    admin = site.admin
    job = admin.get(f'/v1/job/{name}?namespace={name}')
    job['TaskGroups'][0]['Tasks'][0]['Config']['privileged'] = True
    poller = admin.get('/v1/job/shop.poll?namespace=nomad-git')
    poller['TaskGroups'][0]['Tasks'][0]['Env'] = {'OTHER': '1'}
    for changed, refusal in ((job, 'a preview cannot have the option'), (poller, 'only the leader registers')):
        admin.write('changed.json', json.dumps({'Job': changed}))
        code, said = admin.run('nomad job run -json changed.json')
        results.check(code == 1 and refusal in ' '.join(said.split()), f'a changed {changed["ID"]} gets {said}')
    code, said = admin.run('nomad alloc exec -namespace nomad-git -job shop.poll id </dev/null')
    results.check(code != 0 and 'uid=' not in said, f'a command in the task that polls: {said}')


def paths_outside(results: Results, site: Site) -> None:
    site.git('checkout -q -b outside main')
    (site.clone / 'link').symlink_to('/etc/passwd')
    for what, compose in (('env_file', COMPOSE.replace('env_file: .env', 'env_file: link')),
                          ('a mount', COMPOSE.replace('env_file: .env', '').replace('data:/data', '../usr:/node:ro')),
                          ('a link in a mount', COMPOSE.replace('env_file: .env', '').replace('data:/data', '.:/site:ro')),
                          ('a context', COMPOSE.replace('env_file: .env', '').replace('build: .', 'build: /etc'))):
        outcome = site.outcome(site.commit(what, {'compose.yaml': compose}, 'outside'), 'outside')
        results.check(outcome == 'refused' and 'outside the repository' in site.log('outside'), f'{what} outside: {outcome}: {site.log("outside")}')
    site.git('push -q origin :outside')


def missing_files(results: Results, site: Site) -> None:
    (site.clone / 'theme').mkdir()
    site.git(f'update-index --add --cacheinfo 160000,{"1" * 40},theme')
    pointer = {'.gitattributes': '*.png filter=lfs', 'whole.png': 'PNG', 'logo.png': 'version https://git-lfs.github.com/spec/v1\n'}
    for files, missing, path in (({}, 'the submodule "theme"', 'theme'), (pointer, 'the Git LFS file "logo.png"', 'logo.png')):
        outcome = site.outcome(site.commit('Lack files', files))
        results.check(outcome == 'refused' and missing in site.log(), f'without {missing}, the run is {outcome}: {site.log()}')
        results.equal('`git logs -f` of a run that has failed already', site.admin.run('nomad git logs -f shop')[0], 1)
        site.git(f'rm -qf {path}')
    site.deploy('Have all files', {})


def in_a_clone(results: Results, site: Site) -> None:
    """The developer's own values reach production only by `up`, and a push does not take them away unasked."""
    admin, compose = site.admin, 'cd laptop; nomad compose -namespace shop -p shop'
    admin.ok('git -C laptop pull -q')
    admin.ok(f'{compose} scale web=2')
    results.equal('the values after `scale`', admin.ok(f"{compose} exec -T --index 2 web sh -c 'echo $SECRET$DEBUG'"), SECRET + '\n')
    results.equal('the state after `scale`', site.branch('main')['State'], 'deployed')
    admin.ok(f'{compose} up --take-over --no-build')
    code, said = admin.run('nomad git deploy shop')
    results.check(code == 1 and 'web changes in: DEBUG, SECRET' in said and 'sandbox' not in said, f'a run over values from a folder: {said}')
    admin.ok('cd laptop; nomad compose env -namespace shop -p shop import .env; nomad git deploy shop')


def owners_mistakes(results: Results, site: Site) -> None:
    admin = site.admin
    for compose, advice in ((COMPOSE.replace('data:/data', 'data:/data, ./certs:/certs:ro'), 'the repository has no files at certs'),
                            (COMPOSE.replace('{data: }', '{data: {name: media}}'), 'with -volume media'),
                            (COMPOSE.replace('data:', 'rows:'), 'web:/data changes from the volume shop_data to shop_rows')):
        outcome = site.outcome(site.commit('A mistake', {'compose.yaml': compose}))
        results.check(outcome == 'refused' and advice in site.log(), f'instead of "{advice}", the run is {outcome}: {site.log()}')
    admin.ok(re.findall(r'run: (nomad git deploy shop -confirm \w+)', site.log())[0])
    results.equal('the confirmed volume', admin.ok('nomad compose -namespace shop -p shop exec -T web ls /data'), '')
    missing_files(results, site)
    admin.ok(f'nomad git follow {forge.HTTPS_URL} -name webshop -namespace shop -token-file token -branch master -volume "shop_*"')
    host.until('the missing branch is named', lambda: 'it has no branch master' in admin.ok('nomad git status webshop'))
    said = admin.run(f'nomad git follow {forge.HTTPS_URL} -name webshop -branch main; nomad git logs -f webshop')[1]
    results.check('with -name shop' in said and admin.get('/v1/job/webshop?namespace=shop') is None, f'a second project for the domain: {said}')
    admin.ok('nomad git unfollow webshop')


def limits(results: Results, site: Site) -> None:
    admin, plain = site.admin, COMPOSE.replace('env_file: .env', '')
    admin.ok(f'nomad git follow {forge.HTTPS_URL} -build-memory 300 -preview-branches "main,slow,late" -preview-max 1')
    hungry = site.commit('Eat memory', {'compose.yaml': plain, 'Dockerfile': DOCKERFILE + 'RUN head -c 600m /dev/zero | tail\n'}, 'slow')
    results.equal('a build above its memory', site.outcome(hungry, 'slow'), 'build failed')
    admin.ok(f'nomad git follow {forge.HTTPS_URL} -build-time 20s')
    endless = site.commit('Never end', {'Dockerfile': DOCKERFILE + 'RUN sleep 4711\n'}, 'slow')
    check_sandbox(results, site)
    results.equal('a build above its time', site.outcome(endless, 'slow'), 'timed out')
    results.equal("that build's processes", admin.run("pgrep -f '^sleep 4711'")[1], '')
    site.commit('One too many', {}, 'late')
    await_state('the second preview waits', lambda: (site.branch('late') or {}).get('State') == 'waits until another preview ends')
    admin.ok(f'nomad git follow {forge.HTTPS_URL} -preview-ttl 1s')
    await_state('the previews have expired', lambda: [one['Name'] for one in admin.get('/v1/namespaces') if '--' in one['Name']] == [])


def branches(results: Results) -> None:
    site = Site(['one'], with_database=False)
    admin = site.admin
    admin.ok('nomad node allow builds volumes privileged cap:NET_ADMIN pid:host')
    admin.write('token', forge.TOKEN)
    first = site.commit('Open the shop', {'Dockerfile': DOCKERFILE, 'compose.yaml': COMPOSE, 'index.html': 'live'})
    admin.ok(f'nomad namespace apply shop; nomad compose env -namespace shop -p shop set SECRET={SECRET}')
    said = admin.ok(f"nomad git follow {forge.HTTPS_URL} -token-file token -poll 5s -previews '*.{PREVIEWS}'")
    outcome = site.outcome(first)
    assert outcome == 'deployed', f'the first commit: {outcome}: {site.log()}'
    results.equal("production's stored value", admin.ok('nomad compose -namespace shop -p shop exec -T web env').count(f'SECRET={SECRET}'), 1)
    results.equal('the files of the server with the token', admin.run(f'grep -rlF {forge.TOKEN} /var/lib/nomad')[1], '')
    greedy_branch(results, site, re.findall(r'^Password *= (\S+)', said, re.M)[0])
    paths_outside(results, site)
    site.deploy('Add a second file', {'live.yaml': COMPOSE.replace('init: true', 'init: true\n    working_dir: /www')})
    admin.ok(f'nomad git follow {forge.HTTPS_URL} -file live.yaml; nomad git deploy shop')
    results.equal('the folder by the other file', admin.ok('nomad compose -namespace shop -p shop exec -T web pwd'), '/www\n')
    admin.ok(f'git clone -q -b main {host.WORK}/forge/shop.git laptop; printf "SECRET=sandbox\\nDEBUG=1\\n" >laptop/.env')
    results.equal('what `run` has in a clone', admin.ok("cd laptop; nomad compose -namespace shop -p shop run --rm web sh -c 'echo $PWD $SECRET$DEBUG' </dev/null 2>/dev/null"),
                  f'/www {SECRET}\n')
    admin.ok(f"nomad git follow {forge.HTTPS_URL} -file ''")
    owners_mistakes(results, site)
    in_a_clone(results, site)
    limits(results, site)
    admin.ok('nomad node allow -revoke builds')
    host.until('the node no longer polls', lambda: admin.run("pgrep -f '^nomad git stage'")[0] != 0)


SCENARIOS = [Scenario('git-branches', forge.NEEDS, branches, seconds_max=1200)]
