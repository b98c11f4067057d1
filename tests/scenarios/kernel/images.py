# SPDX-License-Identifier: MPL-2.0
"""The store of images: layers, logins, mirrors, registries that misbehave, a full disk, power cuts, and removal."""
import base64
import fcntl
import gzip
import hashlib
import json
import os
import pathlib
import random
import re
import struct
import subprocess
import tarfile
import time
import urllib.request

from harness import host, programs, registry
from harness.client import await_state
from harness.fleet import Member, submit
from harness.registry import Proxy, Relay, entry, layer, push
from harness.scenario import Results, Scenario
from kernel.containers import NEEDS, batch, container, events, node, outcome, stop

LOOK = 'cd /; find a b c -type f | sort | xargs; stat -c "%u:%g %a %h" c/owned; cat c/linked'
SEEN = 'a/kept b/new c/linked c/owned\n70:8 4750 2\nowned'


def expect(results: Results, api: Member, cases: dict[str, tuple[str, str, str]], script: str = 'echo fine') -> None:
    """Each case has an image, more options, and a pattern for its outcome."""
    for name, (image, config, _) in cases.items():
        batch(api, name, script, config + '\nnetwork_mode = "none"', image=image)
    for name, (*_, wanted) in cases.items():
        results.check(bool(re.search(wanted, said := outcome(api, name))), f'{name}: {said}')


def noise(seed: int, size: int = 300_000) -> bytes:
    return layer([entry('noise', random.Random(seed).randbytes(size))])


def layered() -> list[bytes]:
    return [registry.base(), layer(entry(name, 'x') for name in ('a/kept', 'a/gone', 'a/tree/gone', 'b/old')),
            layer([entry('a/.wh.gone'), entry('a/.wh.tree'), entry('b/new'), entry('b/.wh..wh..opq'),
                   entry('c/owned', 'owned', uid=70, gid=8, mode=0o4750), entry('c/linked', type=tarfile.LNKTYPE, linkname='c/owned', uid=70, gid=8, mode=0o4750)])]


def forms(results: Results, api: Member, mirror: Proxy) -> None:
    zstd = push('zstd', layered(), pack=lambda data: subprocess.run([programs.path('zstd')], input=data, capture_output=True, check=True).stdout)
    push('library/layers', layered())
    name = f'{registry.ADDRESS}/library/layers'
    index = registry.OPENER.open(urllib.request.Request(
        f'http://{registry.ADDRESS}/v2/library/layers/manifests/1', headers={'Accept': f'{registry.OCI}.index.v1+json'})).read()
    expect(results, api, {'index': (f'{name}:1', '', SEEN), 'plain': (f'{name}:plain', '', SEEN), 'zstd': (zstd, '', SEEN),
                          'digest': (f'{name}@{registry.digest(index)}', '', SEEN), 'mirrored': ('layers:1', '', SEEN)}, LOOK)
    results.check(bool(mirror.asked), 'the mirror was not asked')
    push('shared', [registry.base(), noise(1)])
    counting = Proxy()
    submit(api, container('many', 'true', image=f'{counting.address}/shared:1', top='type = "batch"', group='count = 4'))
    await_state('all have run', lambda: [one['ClientStatus'] for one in api.allocations('many')] == ['complete'] * 4)
    blobs = [path for path, _ in counting.asked if '/blobs/' in path]
    results.equal('blobs fetched for four tasks: the configuration and the new layer', len(blobs), 2)


def logins(results: Results, api: Member) -> None:
    basic = 'Basic ' + base64.b64encode(b'me:secret').decode()
    storage = Proxy()

    def bearer(asked: Relay) -> bool:
        given = asked.headers['Authorization']
        if asked.path.startswith('/token'):
            return asked.answer(200, b'{"token": "t0"}') if given == basic else asked.answer(401)
        if given != 'Bearer t0':
            return asked.answer(401, WWW_Authenticate=f'Bearer realm="http://{asked.server.address}/token",service="s"')
        return '/blobs/' in asked.path and asked.answer(307, Location=f'http://{storage.address}{asked.path}')

    by_token = Proxy(bearer).address
    by_password = Proxy(lambda asked: asked.headers['Authorization'] != basic and asked.answer(401, WWW_Authenticate='Basic realm="r"')).address
    push('private', [registry.base(), noise(2)])
    right, wrong = (f'auth {{\nusername = "me"\npassword = "{word}"\n}}' for word in ('secret', 'guess'))
    expect(results, api, {'wrong': (f'{by_token}/private:1', wrong, 'status 401'), 'nobody': (f'{by_password}/private:1', '', 'status 401')})
    expect(results, api, {'token': (f'{by_token}/private:1', right, '^fine$'), 'password': (f'{by_password}/private:1', right, '^fine$')})
    results.equal('whether the storage got a login', {'Authorization' in headers for _, headers in storage.asked}, {False})


def private_authority(results: Results, api: Member) -> None:
    """Only loopback is trusted without a certificate, so these listen on the node's address."""
    push('secured', [registry.base()])
    host.shell(f"""cd {host.WORK}; openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout tls.key -out tls.crt \
        -subj /CN=registry -addext subjectAltName=IP:{host.ADDRESS} 2>/dev/null
        mkdir -p certs/{host.ADDRESS}:5556; cp tls.crt certs/{host.ADDRESS}:5556/ca.crt""")
    for port in (5556, 5557):
        host.start('secured', programs.path('docker-registry'), 'serve', host.WORK / 'registry.yml', env={
            'REGISTRY_HTTP_ADDR': f':{port}', 'REGISTRY_HTTP_TLS_CERTIFICATE': 'tls.crt', 'REGISTRY_HTTP_TLS_KEY': 'tls.key'})
        host.until('it listens', lambda port=port: f':{port} ' in host.shell('ss -ltn'))
    expect(results, api, {'trusted': (f'{host.ADDRESS}:5556/secured:1', '', '^fine$'), 'unknown': (f'{host.ADDRESS}:5557/secured:1', '', 'x509')})


def bad_input(results: Results, api: Member) -> None:
    def changed(asked: Relay) -> bool:
        status, body, headers = asked.real()
        return len(body) > 100_000 and asked.answer(status, body[:-1] + bytes([body[-1] ^ 1]), None, **headers)

    def cut(asked: Relay) -> bool:
        status, body, headers = asked.real()
        return asked.answer(status, body, 100_000, **headers)

    def via(proxy: Proxy, name: str, seed: int) -> str:
        return push(name, [registry.base(), noise(seed)]).replace(registry.ADDRESS, proxy.address)

    def holding(name: str, *entries: registry.Entry) -> str:
        return push(name, [registry.base(), layer(entries)])

    cutting, outside = Proxy(cut), host.WORK / 'outside'
    outside.mkdir(mode=0o777)
    busy = Proxy(lambda asked: len(asked.server.asked) == 1 and asked.answer(429, Retry_After='1'))
    expect(results, api, {
        'changed': (via(Proxy(changed), 'changed', 3), '', 'does not match its digest'), 'resumed': (via(cutting, 'resumed', 4), '', '^fine$'),
        'busy': (via(busy, 'busy', 5), '', '^fine$'), 'limited': (via(Proxy(lambda asked: asked.answer(429, Retry_After='3600')), 'limited', 6), '', '429'),
        'truncated': (push('truncated', [noise(7)], pack=lambda data: gzip.compress(data)[:150_000]), '', 'damaged'),
        'dots': (holding('dots', entry(f'../../../../../../../..{outside}/file')), '', '^fine$'),
        'link': (holding('link', entry('out', type=tarfile.SYMTYPE, linkname=str(outside)), entry('out/file')), '', '^fine$'),
        'hard': (holding('hard', entry('shadow', type=tarfile.LNKTYPE, linkname='/etc/shadow')), '', 'hard link'),
        'bomb': (holding('bomb', entry('zeros', bytes(30 << 20))), '', 'larger than'),
        'foreign': (push('foreign', [registry.base()], architecture='s390x'), '', 'only for linux/s390x'),
        'absent': (f'{registry.ADDRESS}/absent:1', '', 'Failed to pull .*absent')})
    results.check(any('Range' in headers for _, headers in cutting.asked), 'the download was not resumed')
    results.equal('what layers have written outside', os.listdir(outside), [])
    submit(api, container('patient', 'true', image=f'{registry.ADDRESS}/bomb:1'))
    api.wait('patient', 'failed')
    results.check('Restarting' not in events(api, 'patient'), 'a layer over its limit is tried again')
    stop(api, 'patient')


def full_disk(results: Results, api: Member, store: pathlib.Path) -> None:
    image = push('large', [registry.base(), noise(8, 8 << 20)])
    subprocess.call(f'head -c 1G /dev/zero >{store}/filler 2>/dev/null; truncate -s -12M {store}/filler', shell=True)
    expect(results, api, {'full': (image, '', 'No space left')})
    (store / 'filler').unlink()
    expect(results, api, {'room': (image, '', '^fine$')})


def removal(results: Results, api: Member, store: pathlib.Path) -> None:
    listed = json.loads(api.command('node', 'images', '-json')[1])
    results.equal('images in use', [one['Name'] for one in listed if one['InUse']], [f'{registry.ADDRESS}/bystander:1'])
    results.check('docker.io/library/layers:1' in api.command('node', 'images', '-prune')[1], 'an unused image is not removed')
    results.equal('layers that are left', len(os.listdir(store / 'layers')), 1)
    results.equal('the bystander', api.command('alloc', 'exec', '-i=false', '-job', 'bystander', 'echo', 'here'), (0, 'here\n'))
    stop(api, 'bystander')
    api.stop()
    api = node('builtin', 'gc { image_delay = "1s" }')
    host.until('the last image is removed', lambda: not os.listdir(store / 'layers') and not os.listdir(store / 'trash'))
    # overlayfs takes no upper directory that is on overlayfs.
    host.shell(f'cd {host.WORK}; mkdir l u w; mount -t overlay -o lowerdir=l,upperdir=u,workdir=w overlay builtin/client/containers')
    expect(results, api, {'copied': (f'{registry.ADDRESS}/library/layers:1', '', SEEN)}, LOOK)


def images(results: Results) -> None:
    registry.start()
    store, mirror = host.WORK / 'builtin/client/images', Proxy()
    host.shell(f'mkdir -p {store}; mount -t tmpfs -o size=100m,mode=700 tmpfs {store}')
    api = node('builtin', f'registry_mirrors = ["http://{mirror.address}"]\nregistry_certs_dir = "{host.WORK}/certs"\ngc {{ image_delay = "1h" }}',
               'artifact { decompression_size_limit = "20MB" }\ngc_disk_usage_threshold = 100')
    submit(api, container('bystander', 'trap exit TERM; sleep 1000 & wait', image=push('bystander', [registry.base()])))
    api.wait('bystander', 'running')
    forms(results, api, mirror)
    logins(results, api)
    private_authority(results, api)
    bad_input(results, api)
    full_disk(results, api, store)
    removal(results, api, store)


def cut_power(mount: pathlib.Path) -> None:
    """Ends all writing to this ext4 file system. Its journal is written first, but not the content of files."""
    shutdown, flush_only_journal = 0x8004587d, struct.pack('I', 1)
    assert os.path.ismount(mount)
    folder = os.open(mount, os.O_RDONLY)
    fcntl.ioctl(folder, shutdown, flush_only_journal)
    os.close(folder)


def power_cuts(results: Results) -> None:
    registry.start()
    store, disk = host.WORK / 'builtin/client/images', host.WORK / 'disk'
    host.shell(f'mkdir -p {store}; truncate -s 500M {disk}; {programs.path("mkfs.ext4")} -q {disk}; mount -o loop {disk} {store}')
    api = node('builtin')
    for seed, step in enumerate(('work/{layer}.blob', 'work/{layer}.layer/fs/noise', 'layers/{layer}', 'records/{record}')):
        name, content = f'cut-{seed}', random.Random(seed).randbytes(20 << 20)
        top = layer([entry('noise', content)])
        image = push(name, [registry.base(), top], pack=lambda data: data)
        names = {'layer': hashlib.sha256(top).hexdigest(), 'record': hashlib.sha256(image.encode()).hexdigest()}
        batch(api, name, 'true', image=image)
        deadline = time.monotonic() + 60
        while not any((store / path.format(**names)).exists() for path in (step, 'records/{record}')):
            assert time.monotonic() < deadline, f'the pull has not reached {step}'
        cut_power(store)
        outcome(api, name)
        api.stop()
        host.until('the disk is free', lambda: subprocess.call(['umount', store]) == 0)
        host.shell(f'mount -o loop {disk} {store}')
        api = node('builtin')
        expect(results, api, {f'after-{name}': (image, '', f'^{hashlib.sha256(content).hexdigest()} ')}, 'sha256sum /noise')


SCENARIOS = [Scenario('images', [*NEEDS, 'zstd', 'openssl'], images), Scenario('power-cuts', [*NEEDS, 'mkfs.ext4'], power_cuts)]
