# SPDX-License-Identifier: MPL-2.0
"""`nomad image`, builds, and `nomad registry login`."""
import base64
import gzip
import json
import os
import pathlib
import random
import re
import shutil
from typing import Any

from harness import host, programs, registry
from harness.client import await_state
from harness.fleet import Fleet, Member, running, submit
from harness.registry import Proxy, entry, layer
from harness.scenario import Results, Scenario
from kernel import policies
from kernel.containers import NEEDS, ONCE, batch, container, events, outcome, stop

TOKEN = '11111111-2222-3333-4444-555555555555'
NODE = """client {{
  enabled           = true
  servers           = ["{address}:5001"]
  network_interface = "eth0"
  options           = {{ "driver.denylist" = "{denied}" }}
}}
acl {{ enabled = true }}
plugin "{driver}" {{
  config {{ {settings} }}
}}"""
CREATED = '2020-01-01T00:00:00Z'
BUILTIN = 'engine = "builtin"'
NO_NETWORK = 'network_mode = "none"'


def archive(name: str, layers: list[bytes], stored: list[bytes] | None = None, **config: Any) -> bytes:
    """As `docker save` writes it. `stored`: the files of the layers, if they differ."""
    text = json.dumps({'os': 'linux', 'architecture': registry.ARCHITECTURE, 'config': config, 'created': CREATED,
                       'history': [{'created': CREATED} for _ in layers],
                       'rootfs': {'type': 'layers', 'diff_ids': [registry.digest(one) for one in layers]}})
    paths = [f'{number}/layer.tar' for number in range(len(layers))]
    return layer([*map(entry, paths, stored or layers), entry('config.json', text),
                  entry('manifest.json', json.dumps([{'Config': 'config.json', 'RepoTags': [name], 'Layers': paths}]))])


def edition(text: str) -> list[bytes]:
    """The second layer takes several requests."""
    return [registry.base(), layer([entry('noise', random.Random(1).randbytes(7 << 20))]), layer([entry('edition', text)])]


def push(api: Member, data: bytes, *flags: str) -> tuple[int, str]:
    (host.WORK / 'image.tar').write_bytes(data)
    return api.command('image', 'push', *flags, 'image.tar')


def client(api: Member, number: int, driver: str = 'docker', settings: str = BUILTIN) -> Member:
    made = Member(f'c{number}', 6000 + 10 * number, NODE.format(
        address=host.ADDRESS, driver=driver, settings=settings, denied='podman' if driver == 'docker' else 'docker'), TOKEN)
    await_state(f'{made.name} is ready', lambda: any(one['Name'] == made.name and one['Status'] == 'ready' and
                                                    one['Drivers'][driver]['Healthy'] for one in api.get('/v1/nodes') or []))
    return made


def on(node: Member) -> str:
    return f'constraint {{\nattribute = "${{node.unique.name}}"\nvalue = "{node.name}"\n}}\n'


def holders(api: Member, name: str) -> list[str]:
    return sorted(one['NodeName'] for one in api.get(f'/v1/image?name={name}')['Copies'] if one['State'] == 'complete')


def blobs(node: Member) -> list[pathlib.Path]:
    return list((host.WORK / node.name / 'client/pushed').glob('*/*'))


def shown(api: Member) -> list[str]:
    return [api.logs(one, 't').strip() for one in running(api, 'shop')]


def updates(results: Results, api: Member, nodes: dict[str, Member]) -> None:
    code, said = push(api, archive('shop/web:1', edition('one')))
    results.check(code == 0 and 'sent 3 of 3 layers' in said, said)
    kept = holders(api, 'shop/web:1')
    results.equal('the copies', len(kept), 2)
    results.check(all(b'edition' not in file.read_bytes() for file in (host.WORK / 's0').rglob('*') if file.is_file()),
                  'a server has the bytes of a layer')
    other = next(node for name, node in nodes.items() if name not in kept)
    results.equal('the blobs of the third node', blobs(other), [])
    # One copy has a wrong byte, and the other is good.
    damaged = max(blobs(nodes[kept[0]]), key=lambda file: file.stat().st_size)
    whole = damaged.read_bytes()
    damaged.write_bytes(whole[:-1] + b'!')
    text = container('shop', 'cat /edition; trap exit TERM; sleep 1000 & wait', NO_NETWORK, 'shop/web:1',
                     group=on(other) + 'update { min_healthy_time = "1ms" }')
    submit(api, text)
    host.until('the job runs', lambda: shown(api) == ['one'])
    damaged.write_bytes(whole)
    said = push(api, gzip.compress(archive('shop/web:1', edition('two')), 1))[1]
    results.check('sent 1 of 3 layers' in said, said)
    results.check('PushedImage' in api.command('job', 'plan', 'job.nomad')[1], 'the plan does not show the new push')
    submit(api, text)
    host.until('the job is updated', lambda: shown(api) == ['two'])
    results.check('sent 0 of 3 layers' in push(api, archive('shop/web:1', edition('two')))[1], 'layers are sent again')
    submit(api, text)
    results.equal('the version after an unchanged push', api.get('/v1/job/shop')['Version'], 1)
    stored = api.get('/v1/job/shop')
    push(api, archive('shop/web:1', edition('later')))
    results.equal('the stored job, sent back', (api.ask('/v1/jobs', {'Job': stored})[0], api.get('/v1/job/shop')['Version']), (200, 1))
    results.check('shop/web:1 (earlier)' in api.command('image', 'list')[1], 'the first image is not listed')
    api.command('job', 'revert', '-detach', 'shop', '0')
    host.until('the job is reverted', lambda: shown(api) == ['one'])
    results.check('job "shop" uses image' in api.command('image', 'delete', 'shop/web:1')[1], 'an image in use is deleted')


def platforms(results: Results, api: Member) -> None:
    """An archive with two entries of one name, of which this machine's is not the last."""
    names = [registry.ARCHITECTURE, 's390x']
    both = layer([entry('layer.tar', registry.base()), *(entry(name, json.dumps({'os': 'linux', 'architecture': name})) for name in names),
                  entry('manifest.json', json.dumps([{'Config': name, 'RepoTags': ['both:1'], 'Layers': ['layer.tar']} for name in names]))])
    for flags, wanted in ((['-platform', 'linux/s390x'], 's390x'), ([], registry.ARCHITECTURE)):
        said = push(api, both, *flags)[1]
        results.equal(f'the architecture after {said}', api.get('/v1/image?name=both:1')['Architecture'], wanted)
    api.command('image', 'delete', 'both:1')


def refusals(results: Results, api: Member, node: Member) -> None:
    good = archive('bad:1', edition('three'))
    for data, cause in ((good.replace(b'three', b'other'), 'does not match its digest'), (good[:len(good) // 2], 'ends within'),
                        (layer([entry('file')]), 'neither manifest.json nor index.json'), (archive('Bad', []), 'not a valid image name')):
        code, said = push(api, data)
        results.check(code == 1 and cause in said, f'{cause}: {said}')
    results.check('not for linux/s390x' in (said := push(api, good, '-platform', 'linux/s390x')[1]), said)
    results.equal('an image that was refused', api.get('/v1/image?name=bad:1'), None)
    digest = registry.digest(b'right')
    results.equal('a blob that does not match', node.ask(f'/v1/client/images/blob?digest={digest}&size=5&offset=0', b'wrong')[0], 400)
    results.equal('a read without the token of the blob', node.ask(
        f'/v1/client/images/blob?digest={registry.digest(registry.base())}&offset=0&length=9')[0], 403)
    api.command('namespace', 'apply', 'other')
    api.ask('/v1/acl/policy/other', {'Name': 'other', 'Rules': 'namespace "other" { policy = "write" }'})
    api.token = api.ask('/v1/acl/token', {'Type': 'client', 'Policies': ['other']})[1]['SecretID']
    results.check('Permission denied' in push(api, good)[1], 'a push into a foreign namespace')
    results.equal('the images of another namespace', api.get('/v1/images?namespace=*'), [])
    results.check('sent 3 of 3 layers' in push(api, good, '-namespace', 'other')[1], 'namespaces share their blobs')
    results.equal('the deletion', api.command('image', 'delete', '-namespace', 'other', 'bad:1')[0], 0)
    api.token = TOKEN


def pushed_images(results: Results) -> None:
    api = Fleet(1, 0, token=TOKEN).api
    nodes = {node.name: node for node in (client(api, number) for number in range(3))}
    updates(results, api, nodes)
    platforms(results, api)
    refusals(results, api, nodes['c0'])
    stop(api, 'shop')
    lost = nodes.pop(holders(api, 'shop/web:1')[0])
    lost.stop()
    await_state('the copy is replaced', lambda: holders(api, 'shop/web:1') == sorted(nodes))
    await_state('those of the earlier images are replaced', lambda: all(
        copy['NodeName'] != lost.name for image in api.get('/v1/images?namespace=*') for copy in image['Copies']))
    lost.start()
    await_state('the node is back', lambda: [one['Status'] for one in api.get('/v1/nodes')] == ['ready'] * 3)
    host.until('the node that is back has removed its copy', lambda: not blobs(lost))
    api.command('job', 'stop', '-detach', '-purge', 'shop')
    code, said = api.command('cluster', 'remove', min(nodes))
    results.equal(f'the copies when the removal has ended with {code}: {said}', holders(api, 'shop/web:1'), sorted([lost.name, max(nodes)]))
    results.equal('the deletion', api.command('image', 'delete', 'shop/web:1')[0], 0)
    await_state('all images are collected', lambda: api.get('/v1/images?namespace=*') == [])


def look_up(api: Member, token: dict[str, str], node: Member, driver: str, image: str) -> Any:
    asked = {'Image': image, 'Driver': driver, 'Refresh': True, 'NodeIDs': [one['ID'] for one in api.get('/v1/nodes') if one['Name'] == node.name]}

    def result() -> Any:
        status, answer = host.http(f'{api.url}/v1/images/lookup', asked, None, token)
        assert status == 200, answer
        return answer['Done'] and answer
    return host.until('the lookup has ended', result)


def privacy(results: Results, api: Member, nodes: list[tuple[Member, str]], guarded: Proxy, digests: dict[str, str]) -> None:
    """After a restart of their agents, the nodes keep the private image for the namespace that has pulled it."""
    api.command('namespace', 'apply', 'other')
    for node, driver in nodes:
        node.stop()
        node.start()
        for name, reference in ((f'tag-{node.name}', ':1'), (f'digest-{node.name}', f'@{digests[node.name]}')):
            submit(api, container(name, 'true', NO_NETWORK, f'{guarded.address}/private{reference}', driver=driver,
                                  top='type = "batch"\nnamespace = "other"', group=ONCE + on(node)))
            ended = await_state(f'{name} has ended', lambda name=name: [
                one for one in api.get(f'/v1/job/{name}/allocations?namespace=other') if one['ClientStatus'] in ('complete', 'failed')])
            results.check('Failed to pull' in str(ended), f'{name} of another namespace: {ended}')
    usual, guarded.fault = guarded.fault, lambda asked: asked.answer(503)
    for node, driver in nodes:
        batch(api, f'cached-{node.name}', 'echo fine', NO_NETWORK, on(node), image=f'{guarded.address}/private:1', driver=driver)
        results.equal(f'the start on {node.name} without the registry', outcome(api, f'cached-{node.name}'), 'fine')
    guarded.fault = usual


def logins(results: Results, api: Member, nodes: list[tuple[Member, str]]) -> None:
    basic = 'Basic ' + base64.b64encode(b'me:hush-hush').decode()
    guarded = Proxy(lambda asked: asked.headers['Authorization'] != basic and asked.answer(401, WWW_Authenticate='Basic realm="r"'))
    host.write('registries.conf', f'[[registry]]\nlocation = "{guarded.address}"\ninsecure = true\n')
    policies.start_podman_with(host.WORK / 'registries.conf')
    nodes.append((client(api, 2, 'podman', f'endpoint = "{policies.PODMAN}"'), 'podman'))
    for name in ('private', 'later'):
        registry.push(name, [registry.base(), layer([entry(name)])], Volumes={'/data': {}})
    code, said = api.command('registry', 'login', '-u', 'me', '-p', 'hush-hush', guarded.address)
    results.check(code == 0 and guarded.address in api.command('registry', 'list')[1], said)
    results.check(all(b'hush-hush' not in file.read_bytes() for file in (host.WORK / 's0').rglob('*') if file.is_file()),
                  'a server has stored the password as it is')
    api.ask('/v1/acl/policy/deploy', {'Name': 'deploy', 'Rules': 'namespace "default" { capabilities = ["submit-job"] }'})
    deployer = {'X-Nomad-Token': api.ask('/v1/acl/token', {'Type': 'client', 'Policies': ['deploy']})[1]['SecretID']}
    results.equal('a lookup past the servers', host.http(f'{nodes[0][0].url}/v1/client/images/lookup', {'Image': 'x'}, None, deployer)[0], 403)
    digests = {}
    for node, driver in nodes:
        batch(api, f'login-{node.name}', 'echo fine', NO_NETWORK, on(node), image=f'{guarded.address}/private:1', driver=driver)
        results.equal(f'the pull on {node.name}', outcome(api, f'login-{node.name}'), 'fine')
        found = look_up(api, deployer, node, driver, f'{guarded.address}/private:1')
        results.check(found['Image']['Digest'] and found['Image']['Volumes'] == ['/data'], f'the lookup on {node.name}: {found}')
        digests[node.name] = found['Image']['Digest']
    privacy(results, api, nodes, guarded, digests)
    for name in ('private', 'later'):
        submit(api, container('site', 'trap exit TERM; sleep 1000 & wait', NO_NETWORK, f'{guarded.address}/{name}:1',
                              group=on(nodes[0][0]) + 'update { min_healthy_time = "1ms" }'))
        await_state('the update has ended', lambda: api.get('/v1/job/site/deployment') and api.get('/v1/job/site')['Stable'])
    results.equal('the pulls by tasks, after a prefetch', events(api, 'site').count('Downloading image'), 0)
    stop(api, 'site')
    results.equal('the logout', api.command('registry', 'logout', guarded.address)[0], 0)
    batch(api, 'logout', 'echo fine', NO_NETWORK + '\nforce_pull = true', on(nodes[0][0]), image=f'{guarded.address}/private:1')
    results.check('status 401' in (said := outcome(api, 'logout')), said)


def expired_login(results: Results) -> None:
    registry.start()
    host.start_docker()
    api = Fleet(1, 0, token=TOKEN).api
    nodes = [client(api, 0), client(api, 1, settings=f'endpoint = "{host.DOCKER}"')]
    valid = 'Basic ' + base64.b64encode(b'me:renewed').decode()
    address = Proxy(lambda asked: asked.headers['Authorization'] != valid and asked.answer(401, WWW_Authenticate='Basic realm="r"')).address
    registry.push('private', [registry.base()])
    api.command('registry', 'login', '-u', 'me', '-p', 'expired', address)
    for node in nodes:
        submit(api, container(node.name, 'trap exit TERM; sleep 1000 & wait', NO_NETWORK, f'{address}/private:1', group=on(node)))
        problem = await_state('the pull has failed', lambda node=node: (api.get(f'/v1/job/{node.name}/health') or {}).get('Problem'))
        results.check(problem['Cause'] == 'login_refused' and 'has expired' in problem['Detail'], str(problem))
        results.check(f'nomad registry login {address}' in problem['Remedy'], str(problem))
    api.command('registry', 'login', '-u', 'me', '-p', 'renewed', address)
    for node in nodes:
        api.command('job', 'eval', '-force-reschedule', '-detach', node.name)
        await_state('the remedy has helped', lambda node=node: 'running' in [one['ClientStatus'] for one in api.allocations(node.name)])
        stop(api, node.name)


def engines(results: Results) -> None:
    """The built-in runtime, Docker and Podman get pushed images and the login of the namespace."""
    registry.start()
    host.start_docker()
    api = Fleet(1, 0, token=TOKEN).api
    nodes = [(client(api, 0), 'docker'), (client(api, 1, settings=f'endpoint = "{host.DOCKER}"'), 'docker')]
    logins(results, api, nodes)
    os.environ['DOCKER_HOST'] = host.DOCKER
    host.shell(f'docker tag {host.IMAGE} own')
    code, said = api.command('image', 'push', 'own')
    results.check(code == 0 and 'Pushed own:latest' in said, said)
    host.shell('docker rmi own')
    push(api, archive('layered:1', edition('one'), [gzip.compress(one, 1) for one in edition('one')]))
    push(api, archive('claimed:1', edition('one'), [gzip.compress(layer([]))] * 3))
    for node, driver in nodes:
        for image, script, wanted in (('own', 'echo fine', 'fine'), ('layered:1', 'cat /edition', 'one')):
            name = f'{image[:3]}-{node.name}'
            batch(api, name, script, NO_NETWORK, on(node), image=image, driver=driver)
            results.equal(f'{image} on {node.name}', outcome(api, name), wanted)
    batch(api, 'claimed', 'cat /edition', NO_NETWORK, on(nodes[1][0]), image='claimed:1')
    results.check('is not the one that' in (said := outcome(api, 'claimed')), f'layers that an image only claims: {said}')
    stored = re.findall(r'archive.invalid/pushed/layered:\w+', host.shell('docker images --format "{{.Repository}}:{{.Tag}}"'))
    batch(api, 'by-name', 'echo fine', NO_NETWORK, on(nodes[1][0]), image=stored[0])
    results.check('as it was pushed' in (said := outcome(api, 'by-name')), said)
    results.check('neither a file nor an image' in (said := api.command('image', 'push', 'absent')[1]), said)


COMPOSE = """services:
  app:
    build:
      context: app
      args: { WORD: "${WORD}" }
    network_mode: none
    init: true
    command: [sh, -c, "cat /edition; echo $$SAID; exec sleep 1000"]
"""


def builds(results: Results) -> None:
    """`compose up` builds with each of the three programs."""
    host.start_docker()
    os.environ.update(DOCKER_HOST=host.DOCKER, BUILDAH_ISOLATION='chroot', STORAGE_DRIVER='vfs')
    api = Fleet(1, 0, token=TOKEN).api
    client(api, 0)
    shutil.copytree(host.WORK / 'tools', host.WORK / 'app/bin', symlinks=True)
    host.write('app/Dockerfile', 'FROM scratch\nCOPY bin /bin\nCOPY edition /edition\nARG WORD\nENV SAID=$WORD PATH=/bin\n')
    host.write('compose.yaml', 'name: built\n' + COMPOSE)
    for version, builder in enumerate(('docker', 'podman', 'buildah')):
        os.environ.update(NOMAD_BUILDER=programs.path(builder), WORD=f'by-{builder}')
        host.write('app/edition', f'{version}\n')
        for _ in range(2):
            code, said = api.command('compose', 'up', '-d')
            results.check(code == 0, f'{builder}: {said}')
        host.until(f'the image of {builder} runs', lambda wanted=f'{version}\nby-{builder}\n': [
            api.logs(one, 'app') for one in running(api, 'built')] == [wanted])
        results.equal(f'the version after two runs with {builder}', api.get('/v1/job/built')['Version'], version)
    host.write('app/Dockerfile', 'FROM scratch\nCOPY absent /\n')
    code, said = api.command('compose', 'up', '-d')
    results.check(code == 1 and 'Error building image' in said and api.get('/v1/job/built')['Version'] == 2, said)
    stop(api, 'built')


SCENARIOS = [Scenario('pushed-images', NEEDS, pushed_images),
             Scenario('pushed-engines', [*NEEDS, 'dockerd', 'podman'], engines),
             Scenario('expired-login', [*NEEDS, 'dockerd'], expired_login),
             Scenario('builds', [*NEEDS, 'dockerd', 'podman', 'buildah'], builds)]
