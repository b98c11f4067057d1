# SPDX-License-Identifier: MPL-2.0
"""Pushes to a followed repository under visitors: good and bad commits, a lost builder and leader, a preview with data."""
import collections
import hashlib
import hmac
import re
import threading

from features.git import forge
from features.git.forge import PREVIEWS, SHOP, Site
from features.volumes import standby
from harness import host
from harness.client import await_state
from harness.machines import SWITCH
from harness.scenario import Results, Scenario

GATE = f'RUN echo at the gate; until wget -qO- http://{SWITCH}:8099/open 2>/dev/null; do sleep 1; done\n'


def follow(results: Results, site: Site) -> str:
    """Returns the password of previews."""
    admin = site.admin
    first = site.commit('Open the shop', {'Dockerfile': forge.DOCKERFILE, 'compose.yaml': forge.COMPOSE, 'schema.sql': forge.SCHEMA,
                                          'index.cgi': forge.page('v1')})
    said = admin.ok(f"nomad git follow {forge.SSH_URL} -poll 5s -previews '*.{PREVIEWS}' -data-from shop")
    results.check('nomad node allow builds' in said and "can read production's data" in said, f'`git follow` says {said}')
    admin.ok("""export NOMAD_NAMESPACE=shop; nomad compose env -p shop set DB_PASSWORD=the-password STAGE=live
        nomad compose env -p shop set -previews DB_PASSWORD=the-password STAGE=trial""")
    for machine in site.machines[1:]:
        machine.ok('nomad node allow builds')
    host.until('the missing key is shown', lambda: 'Permission denied (publickey' in admin.ok('nomad git status shop'))
    (host.WORK / 'forge/authorized_keys').write_text(re.findall(r'^ecdsa-.*\n', said, re.M)[0])
    outcome = site.outcome(first)
    assert outcome == 'deployed', f'the first commit: {outcome}: {site.log()}'
    admin.ok("nomad compose -namespace shop -p shop exec -T db psql -U postgres -c \"INSERT INTO orders VALUES ('tea')\"")
    host.until('the shop answers', lambda: site.visit(SHOP) == (200, 'v1 live tea'))
    return str(re.findall(r'^Password *= (\S+)', said, re.M)[0])


def call_webhook(site: Site, header: str) -> bool:
    return site.admin.run(f"""curl -fsk -H '{header}' -d '{{"after": "0"}}' https://{site.admin.ip}:4646/v1/git/webhook/shop""")[0] == 0


def good_commit(results: Results, site: Site) -> None:
    admin, secret = site.admin, site.report()['Source']['WebhookSecret']
    signature = hmac.new(secret.encode(), b'{"after": "0"}', hashlib.sha256).hexdigest()
    results.equal('the webhooks that are taken', [call_webhook(site, header) for header in (
        f'X-Gitea-Signature: {signature}', f'X-Gitlab-Token: {secret}', 'X-Gitlab-Token: wrong', f'X-Hub-Signature-256: sha256={"0" * 64}', 'X-Other: 1')],
        [True, True, False, False, False])
    admin.ok(f'nomad git follow {forge.SSH_URL} -poll 24h')
    results.equal('the previews after a change of another setting', site.report()['Source']['Settings']['Previews']['Domain'], PREVIEWS)
    commit = site.commit('Say ${NOMAD_TOKEN} <b>v2</b>', {'index.cgi': forge.page('v2')})
    results.check(call_webhook(site, f'X-Hub-Signature-256: sha256={signature}'), "GitHub's webhook is refused")
    results.equal('the good commit', site.outcome(commit), 'deployed')
    admin.ok(f'nomad git follow {forge.SSH_URL} -poll 5s')
    results.check('Using cache' in site.log() and bool(re.search(r'^build 2 with (?!1024 )', site.log(), re.M)), f'the second build has no cache: {site.log()}')
    results.equal("the version's description", admin.get('/v1/job/shop?namespace=shop')['UI']['Description'], f'{commit[:8]} Say ${{NOMAD_TOKEN}} <b>v2</b>')
    host.until('the new version answers', lambda: site.visit(SHOP) == (200, 'v2 live tea'))


def bad_commits(results: Results, site: Site) -> None:
    admin = site.admin
    bad = site.commit('Break the page', {'index.cgi': "#!/bin/sh\nprintf 'Status: 500\\r\\n\\r\\n'\n"})
    results.equal('the bad commit', site.outcome(bad), 'deployment failed')
    unbuilt = site.commit('Break the build', {'index.cgi': forge.page('v3'), 'Dockerfile': forge.DOCKERFILE + 'RUN echo no such "pack"age; false\n'})
    results.equal('the commit that does not build', site.outcome(unbuilt), 'build failed')
    results.check('no such package' in site.log(), f'the log of the build is {site.log()}')
    problem = await_state('the failure is a problem', lambda: [one for one in admin.get('/v1/problems') or [] if one['Name'] == 'shop.deploy'])[0]
    results.check(f'{unbuilt[:8]} Break the build' in problem['Remedy'] and 'nomad git logs shop' in problem['Remedy'], f'the problem is {problem}')
    results.check(f'{bad[:8]} Break the page: deployment failed' in admin.ok('nomad history -namespace shop shop'), 'the history does not name the commit')
    code, said = admin.run('nomad git deploy shop')
    results.check(code == 1 and 'no such package' in said and said.endswith('build failed\n'), f'`git deploy` exits with {code}: {said}')
    site.git(f'push -q -f origin {bad}:main')
    await_state('the cluster sees the earlier commit', lambda: site.report()['Source']['Heads'][0]['Commit']['ID'] == bad)


def lost_builder(results: Results, site: Site) -> None:
    admin = site.admin
    (host.WORK / 'gate').mkdir()
    host.start('gate', '/bin/busybox', 'httpd', '-f', '-p', f'{SWITCH}:8099', '-h', host.WORK / 'gate')
    site.commit('Wait at the gate', {'Dockerfile': forge.DOCKERFILE + GATE})
    host.until('the build waits', lambda: re.search('^at the gate', site.log(), re.M), 200)
    skipped = site.commit('Push quickly', {'index.cgi': forge.page('v4')})
    await_state('the cluster sees the second commit', lambda: site.report()['Source']['Heads'][0]['Commit']['ID'] == skipped)
    newest = site.commit('Push again', {'index.cgi': forge.page('v5')})
    await_state('the cluster sees the third commit', lambda: site.report()['Source']['Heads'][0]['Commit']['ID'] == newest)
    name = next(one['NodeName'] for one in admin.get('/v1/job/shop.deploy/allocations?namespace=nomad-git') if one['ClientStatus'] == 'running')
    builder = next(one for one in site.machines if one.name == name)
    await_state('there are three voters', lambda: (admin.get('/v1/operator/autopilot/health') or {}).get('FailureTolerance') == 1, 180)
    host.until('the builder leads', lambda: admin.run(f'nomad operator raft transfer-leadership -peer-address {builder.ip}:4647')
               and admin.get('/v1/status/leader') == f'{builder.ip}:4647')
    builder.power_off()
    (host.WORK / 'gate/open').touch()
    results.equal('the newest commit after the loss', site.outcome(newest), 'deployed')
    host.until('the newest version answers', lambda: site.visit(SHOP) == (200, 'v5 live tea'))
    results.equal('the runs', [one['Commit']['Subject'][:15] for one in reversed(site.report()['Source']['Production']['Runs'])],
                  ['Open the shop', 'Say ${NOMAD_TOK', 'Break the page', 'Break the build', 'Break the build', 'Wait at the gat', 'Push again'])
    builder.boot()


def restarted_agent(results: Results, site: Site) -> None:
    admin = site.admin
    migration = "CREATE TABLE IF NOT EXISTS runs (); INSERT INTO runs DEFAULT VALUES; SELECT pg_sleep(8);\n"
    commit = site.commit('Migrate slowly', {'schema.sql': forge.SCHEMA + migration})

    def migrations() -> str:
        return admin.run("nomad compose -namespace shop -p shop exec -T db psql -U postgres -Atc 'SELECT count(*) FROM runs'")[1]
    host.until('the migration runs', lambda: migrations() == '1\n', 200)
    name = next(one['NodeName'] for one in admin.get('/v1/job/shop.deploy/allocations?namespace=nomad-git') if one['ClientStatus'] == 'running')
    builder = next(one for one in site.machines if one.name == name)
    builder.ok("pkill -KILL -f '^nomad agent'")
    assert builder.agent
    builder.agent.wait()
    builder.start_agent()
    results.equal('the commit whose builder has restarted', site.outcome(commit), 'deployed')
    results.equal('the attempts', site.report()['Source']['Production']['Runs'][0]['Attempt'] > 1, True)
    results.equal('the runs of its migration', migrations(), '1\n')
    site.deploy('Migrate quickly', {'schema.sql': forge.SCHEMA})
    results.equal('the problems of the job that polls', [one for one in admin.get('/v1/problems') if one['Name'] == 'shop.poll'], [])


def leftovers(site: Site, cache: str) -> list[str]:
    admin = site.admin
    found = [f'{path}: {one}' for path in ('namespaces', 'jobs?namespace=*', 'vars?namespace=*', 'volumes?type=host&namespace=*', 'acl/policies',
                                           'volumes/trash?namespace=*', 'images?namespace=*', 'services?namespace=*', 'problems', 'git/repositories')
             for one in admin.get(f'/v1/{path}') or [] if 'add-size' in str(one)]
    return found + [line for machine in site.machines for line in machine.run(
        f'find /var/lib/nomad -maxdepth 6 -name {cache} -o -name "shop--add-size_*"')[1].splitlines() if 'No such file' not in line]


def preview(results: Results, site: Site, password: str) -> None:
    admin, domain = site.admin, f'add-size.{PREVIEWS}'
    site.deploy('Add the size', {'schema.sql': forge.SCHEMA + "ALTER TABLE orders ADD IF NOT EXISTS size text DEFAULT 'large';\n"}, 'add/size')
    host.until('the preview answers', lambda: site.visit(domain, password) == (200, 'v5 trial tea|large'))
    results.equal('the preview without its password', [site.visit(domain)[0], site.visit(domain, 'wrong')[0]], [401, 401])
    results.equal('production beside the preview', site.visit(SHOP), (200, 'v5 live tea'))
    results.check(domain in admin.ok('nomad git status'), '`git status` lacks the URL of the preview')
    cache = site.report()['Source']['Previews'][0]['Cache']
    results.check(len(leftovers(site, cache)) > 6, f'the search for leftovers finds only {leftovers(site, cache)} of a preview that runs')
    site.git('push -q origin :add/size')
    try:
        host.until('the preview is gone', lambda: not leftovers(site, cache), 180)
    except TimeoutError:
        results.equal('what the preview leaves', leftovers(site, cache), [])
    results.equal('the deleted preview', site.visit(domain, password)[0], 404)


def revert(results: Results, site: Site) -> None:
    admin = site.admin
    version = admin.get('/v1/job/shop?namespace=shop')['Version']
    site.deploy('Regret this', {'index.cgi': forge.page('v6')})
    admin.ok(f'nomad job revert -namespace shop shop {version}')
    await_state('the commit counts as reverted', lambda: site.branch('main')['State'] == 'reverted')
    host.until('the earlier version answers', lambda: site.visit(SHOP) == (200, 'v5 live tea'))
    admin.ok('nomad git unfollow shop')
    results.equal('what is left of the repository', [admin.get(f'/v1/{path}') for path in (
        'git/repositories', 'jobs?namespace=nomad-git', 'vars?namespace=nomad-git', 'acl/policies')], [[]] * 4)
    results.equal('the shop that is no longer followed', site.visit(SHOP), (200, 'v5 live tea'))


def pushes(results: Results) -> None:
    site = Site(['one', 'two', 'three'], with_database=True)
    password = follow(results, site)
    answers: collections.Counter[tuple[int, str]] = collections.Counter()
    done = threading.Event()

    def visit() -> None:
        while not done.wait(0.5):
            answers[site.visit(SHOP)] += 1
    visitor = threading.Thread(target=visit, daemon=True)
    visitor.start()
    good_commit(results, site)
    bad_commits(results, site)
    lost_builder(results, site)
    restarted_agent(results, site)
    preview(results, site, password)
    revert(results, site)
    done.set()
    visitor.join()
    results.equal('the failed visits', {answer: count for answer, count in answers.items() if not re.fullmatch(r'v\d live tea', answer[1])}, {})


SCENARIOS = [Scenario('git-pushes', forge.NEEDS, pushes, standby.lacks_pool, 1800)]
