# SPDX-License-Identifier: MPL-2.0
"""Images that must not reach or harm other jobs, and updates whose image or login comes from a variable."""
import base64
import functools
import gzip
import http.server
import json
import pathlib
import tarfile
import threading

from harness import host, registry
from harness.client import await_state
from harness.fleet import Member, running, submit
from harness.registry import Proxy, entry, layer, push
from harness.scenario import Results, Scenario
from kernel.containers import NEEDS, batch, container, node, outcome


def image_files(who: str) -> tuple[bytes, bytes, bytes]:
    """The configuration and the two layers of an image whose file /who has that text."""
    layers = registry.base(), layer([entry('who', who)])
    return json.dumps({'os': 'linux', 'architecture': registry.ARCHITECTURE, 'config': {},
                       'rootfs': {'type': 'layers', 'diff_ids': [registry.digest(one) for one in layers]}}).encode(), *layers


def saved(who: str, *tags: str) -> bytes:
    """As `docker save` writes it, with a link and the older list of names."""
    config, base, top = image_files(who)
    return layer([entry('config.json', config), entry('a/layer.tar', base), entry('b/layer.tar', top),
                  entry('c/layer.tar', type=tarfile.SYMTYPE, linkname='../b/layer.tar'),
                  entry('repositories', json.dumps({'payments': {'1': 'c'}})),
                  entry('./manifest.json', json.dumps([{'Config': 'config.json', 'RepoTags': tags, 'Layers': ['a/layer.tar', 'c/layer.tar']}]))])


def layout(who: str, name: str) -> bytes:
    blobs = []

    def blob(kind: str, data: bytes) -> dict[str, object]:
        blobs.append(entry('blobs/' + registry.digest(data).replace(':', '/'), data))
        return {'mediaType': f'{registry.OCI}.{kind}', 'digest': registry.digest(data), 'size': len(data)}

    config, *layers = image_files(who)
    manifest = blob('manifest.v1+json', json.dumps({'schemaVersion': 2, 'config': blob('config.v1+json', config), 'layers': [
        blob('layer.v1.tar+gzip', gzip.compress(one, 1, mtime=0)) for one in layers]}).encode())
    index = {'schemaVersion': 2, 'manifests': [{**manifest, 'annotations': {'io.containerd.image.name': name}}]}
    return layer([*blobs, entry('index.json', json.dumps(index)), entry('oci-layout', '{"imageLayoutVersion":"1.0.0"}')])


def load_each(results: Results, api: Member, more: dict[str, tuple[str, bytes, str]]) -> None:
    """A case has the name of an image, an archive, and the output or a part of the error."""
    files = host.WORK / 'files'
    files.mkdir()
    server = http.server.ThreadingHTTPServer(('127.0.0.1', 0), functools.partial(http.server.SimpleHTTPRequestHandler, directory=files))
    threading.Thread(target=server.serve_forever, daemon=True).start()
    cases = {'beside': ('tool:1', saved('beside', 'tool:1', 'payments:1'), 'beside'),
             'same': ('payments:1', gzip.compress(saved('same', 'docker.io/library/payments:1'), 1), 'same'),
             'layout': ('payments:1', layout('layout', 'docker.io/library/payments:1'), 'layout'),
             'other': ('payments:1', saved('other', 'tool:1'), 'contains no image with the name'),
             'podman': ('tool:2', saved('podman', 'localhost/tool:2'), 'podman'), **more}
    for name, (image, archive, _) in cases.items():
        (files / name).write_bytes(archive)
        batch(api, name, 'cat /who', f'load = "{name}"\nnetwork_mode = "none"', image=image,
              task=f'artifact {{ source = "http://127.0.0.1:{server.server_port}/{name}" }}')
    for name, (*_, wanted) in cases.items():
        said = outcome(api, name)
        results.check(said == wanted or ('failed' in said and ' ' in wanted and wanted in said), f'{name}: {said}')


def loading_builtin(results: Results) -> None:
    top = gzip.compress(image_files('intact')[2], 1, mtime=0)
    load_each(results, node('builtin'), {
        'altered': ('payments:1', saved('intact', 'payments:1').replace(b'intact', b'broken'), "is not the one that the image's configuration lists"),
        'altered-layout': ('payments:1', layout('intact', 'payments:1').replace(top, top[:-8] + bytes(8)), 'does not match its digest')})


def loading(results: Results) -> None:
    host.start_docker('--iptables=false', '--bridge=none')
    docker = f'docker -H {host.DOCKER}'
    (host.WORK / 'genuine').write_bytes(saved('genuine', 'payments:1'))
    host.shell(f'{docker} load -i {host.WORK}/genuine')
    api = node('docker', 'gc { image_delay = "2s" }')
    load_each(results, api, {'damaged': ('payments:1', saved('damaged', 'payments:1')[:100_000], 'cannot be read')})
    batch(api, 'payments', 'cat /who', 'network_mode = "none"', image='payments:1')
    results.equal("the other job's image", outcome(api, 'payments'), 'genuine')

    def names() -> list[str]:
        return host.shell(f'{docker} images --format "{{{{.Repository}}}}"').split()

    results.check('tool' not in names(), 'a name from an archive has reached the engine')
    host.until('the loaded images are removed', lambda: not any(name.startswith('archive.invalid/') for name in names()))
    results.check('payments' in names(), "the operator's image is removed")


SECRET = 'secret "login" {\nprovider = "nomad"\npath = "nomad/jobs"\n}'
TEMPLATE = 'template {\ndestination = "secrets/env"\nenv = true\ndata = "WORD={{ with nomadVar \\"nomad/jobs\\" }}{{ .word }}{{ end }}\\nVERSION=TAG"\n}'
# The tag, the password and the rest of the task. TAG stands for the version.
SOURCES = {'secret': ('TAG', '${secret.login.word}', SECRET),
           'indirect': ('TAG', '${WORD}', SECRET + '\nenv { WORD = "${secret.login.word}" }'),
           'template': ('${VERSION}', '${WORD}', TEMPLATE),
           'meta': ('${NOMAD_META_version}', 'sesame', 'meta { version = "TAG" }')}


def deploy(api: Member, address: str, tag: str, status: str) -> None:
    """Deploys a version of each job, and waits for the ends of the deployments."""
    versions = {name: (api.get(f'/v1/job/{name}') or {'Version': -1})['Version'] + 1 for name in SOURCES}
    for name, (image, password, task) in SOURCES.items():
        submit(api, container(name, 'trap exit TERM; sleep 1000 & wait', f'network_mode = "none"\nauth {{\nusername = "me"\npassword = "{password}"\n}}',
                              image=f'{address}/private:{image}', top='update { min_healthy_time = "100ms" }', task=task).replace('TAG', tag))
    for name, version in versions.items():
        await_state(f'the deployment of {name} with the tag {tag} is {status}', lambda name=name, version=version: (
            (one := api.get(f'/v1/job/{name}/deployment')) and (one['JobVersion'], one['Status']) == (version, status)))


def updating(results: Results) -> None:
    registry.start()
    push('private', [registry.base()])
    basic = 'Basic ' + base64.b64encode(b'me:sesame').decode()
    guarded = Proxy(lambda asked: asked.headers['Authorization'] != basic and asked.answer(401, WWW_Authenticate='Basic realm="r"')).address
    api = node('builtin')
    assert api.command('var', 'put', 'nomad/jobs', 'word=sesame')[0] == 0
    deploy(api, guarded, '1', 'successful')
    first = {name: running(api, name)[0]['ID'] for name in SOURCES}
    deploy(api, guarded, 'typo', 'failed')
    for name in SOURCES:
        results.equal(f'the instances of {name}', [(one['ID'], one['DesiredStatus']) for one in api.allocations(name)], [(first[name], 'run')])
        results.check('status 404' in (said := api.get(f'/v1/job/{name}/deployment')['StatusDescription']), f'{name}: {said}')
    rendered = next(pathlib.Path(host.WORK).glob(f'builtin/alloc/{first["template"]}/t/secrets/env')).read_text()
    results.check(rendered.endswith('VERSION=1'), f"the prefetch has changed the running task's file: {rendered}")
    deploy(api, guarded, 'plain', 'successful')


SCENARIOS = [Scenario('loading', ['dockerd'], loading), Scenario('loading-builtin', NEEDS, loading_builtin), Scenario('updating', NEEDS, updating)]
