# SPDX-License-Identifier: MPL-2.0
"""The machine of a scenario: its network, its files and its processes. All end with the namespaces."""
import contextlib
import hashlib
import json
import os
import pathlib
import platform
import re
import shutil
import socket
import ssl
import subprocess
import time
import urllib.error
import urllib.request
from collections.abc import Callable
from http.client import HTTPException
from typing import Any

from harness import made, programs

ADDRESS = '10.9.0.2'
WORK = pathlib.Path('/run/work')
PATIENCE = int(os.environ.get('PATIENCE', '1'))  # multiplies time limits, for a program under an emulator or sanitizers
DOCKER = 'unix:///run/engine.sock'
CONSUL = 'http://127.0.0.1:8500/v1'
IMAGE = 'tools:1'
ARCHITECTURE = {'x86_64': 'amd64', 'aarch64': 'arm64'}[platform.machine()]
# A folder with dockerd 25 or later and its containerd. Docker then keeps its images in containerd, as Docker 29 does by default.
NEW_ENGINE = os.environ.get('NEW_ENGINE')


def shell(script: str) -> str:
    return subprocess.run(['sh', '-ec', script], check=True, stdout=subprocess.PIPE, text=True).stdout


def prepare() -> None:
    os.environ['PATH'] += ':/usr/sbin:/sbin'
    for name in [name for name in os.environ if name.startswith(('NOMAD_', 'VAULT_', 'CONSUL_'))]:
        del os.environ[name]
    shell(f"""mount -t tmpfs -o mode=755,size=100g tmpfs /run; mount -t tmpfs tmpfs /var/lib; mount -t tmpfs tmpfs /dev/shm; mount --make-rshared /
        mkdir {WORK} {WORK}/tools; cp /bin/busybox {WORK}/tools
        ip link set lo up; ip link add eth0 type veth peer name far0; ip address add {ADDRESS}/24 dev eth0
        ip link set eth0 up; ip link set far0 up; ip route add default via 10.9.0.1""")
    if NEW_ENGINE:
        os.environ['PATH'] = f'{NEW_ENGINE}:{os.environ["PATH"]}'
        shell('mount -t tmpfs tmpfs /etc/docker')
    for name in set(shell('/bin/busybox --list').split()) - {'busybox'}:
        (WORK / 'tools' / name).symlink_to('busybox')


def start(name: str, *command: Any, **options: Any) -> subprocess.Popen[bytes]:
    with open(WORK / f'{name}.log', 'ab') as log:
        return subprocess.Popen(command, stdout=log, stderr=log, cwd=WORK, **options)


def thaw(groups: str) -> None:
    """Takes lines of /proc/PID/cgroup. Under control groups v1 a task that a backup has frozen survives SIGKILL, and keeps its namespace."""
    for group in set(re.findall(r':freezer:(/nomad/.+)', groups)):
        with contextlib.suppress(OSError):
            pathlib.Path(f'/sys/fs/cgroup/freezer{group}/freezer.state').write_text('THAWED')


def print_logs() -> None:
    for log in sorted(WORK.glob('*.log')):
        print(f'--- {log.name}', *log.read_text(errors='replace').splitlines()[-8:], sep='\n')


def keep_evidence(folder: pathlib.Path) -> None:
    """Copies the whole logs, and each server's state, which has the events of tasks and nodes."""
    servers = [found for depth in range(1, 4) for found in WORK.glob('*/' * depth + 'server/state.db*')]
    for file in [*WORK.glob('*.log'), *servers]:
        with contextlib.suppress(OSError):
            (copy := folder / file.relative_to(WORK)).parent.mkdir(parents=True, exist_ok=True)
            shutil.copyfile(file, copy)
    print(f'--- the whole logs and the states are in {folder}')


def print_processes() -> None:
    """Shows where a process hangs."""
    print('--- processes: pid, name, state, parent, what it waits in')
    for process in pathlib.Path('/proc').glob('[0-9]*'):
        with contextlib.suppress(OSError):
            head, _, rest = (process / 'stat').read_text(errors='replace').rpartition(')')
            print(f'{head})', *rest.split()[:2], (process / 'wchan').read_text())


def until(what: str, attempt: Callable[[], Any], seconds: int = 90) -> Any:
    """Polls. For other programs and for files, and for an agent that is away. Otherwise see client.await_state()."""
    seconds *= PATIENCE
    deadline = time.monotonic() + seconds
    while not (result := attempt()):
        if time.monotonic() > deadline:
            raise TimeoutError(f'waited {seconds} s until {what}')
        time.sleep(0.1)
    return result


def http(url: str, body: Any = None, method: str | None = None, headers: dict[str, str] | None = None) -> tuple[int, Any]:
    """The status, 0 without a whole answer, and the body as JSON or text."""
    data = body if body is None or isinstance(body, bytes) else json.dumps(body).encode()
    request = urllib.request.Request(url, data, headers or {}, method=method or ('GET' if data is None else 'PUT'))
    tls = ssl.create_default_context(cafile=WORK / 'ca/ca.pem') if url.startswith('https') else None
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=tls))
    try:
        try:
            answer = opener.open(request, timeout=socket.getdefaulttimeout() or 60)
        except urllib.error.HTTPError as refusal:
            answer = refusal
        text = answer.read().decode(errors='replace')
    except (OSError, HTTPException) as error:
        return 0, str(error)
    try:
        return answer.status, json.loads(text)
    except ValueError:
        return answer.status, text


def image_archive() -> pathlib.Path:
    shutil.copytree(WORK / 'tools', WORK / 'image/bin', symlinks=True)
    shell(f'tar -C {WORK}/image -cf {WORK}/image.tar .')
    return WORK / 'image.tar'


def saved_tools() -> bytes:
    """Three images of one layer, as `docker save` writes them. HashiCorp Nomad holds a group's network with the last one."""
    configs = {IMAGE: {}, 'own-user:1': {'User': '472'}, 'pause:1': {'Cmd': ['sleep', '1000']}}
    layers = ['sha256:' + hashlib.sha256(image_archive().read_bytes()).hexdigest()]
    for number, config in enumerate(configs.values()):
        write(f'{number}.json', json.dumps({'os': 'linux', 'architecture': ARCHITECTURE, 'created': '2026-01-01T00:00:00Z', 'config': config,
                                            'history': [{'created': '2026-01-01T00:00:00Z'}], 'rootfs': {'type': 'layers', 'diff_ids': layers}}))
    write('manifest.json', json.dumps([{'Config': f'{number}.json', 'RepoTags': [name], 'Layers': ['image.tar']} for number, name in enumerate(configs)]))
    return subprocess.check_output(['tar', '-C', WORK, '-c', '--remove-files', 'manifest.json', 'image.tar', '0.json', '1.json', '2.json'])


def allow_plain_registry(address: str) -> None:
    """Only Docker's older store falls back to HTTP by itself."""
    if NEW_ENGINE:
        folder = pathlib.Path('/etc/docker/certs.d', address)
        folder.mkdir(parents=True, exist_ok=True)
        (folder / 'hosts.toml').write_text(f'server = "http://{address}"\n')


def start_dockerd(*options: str) -> subprocess.Popen[bytes]:
    settings = {'features': {'containerd-snapshotter': True}} if NEW_ENGINE else {'storage-driver': 'vfs'}
    if '--storage-driver' in options:  # dockerd refuses a setting that is also a flag
        settings.pop('storage-driver', None)
    engine = start('dockerd', programs.path('dockerd'), '--host', DOCKER, '--data-root', WORK / 'docker', '--exec-root', '/run/d',
                   '--pidfile', '/run/d.pid', '--config-file', write('daemon.json', json.dumps(settings)), *options)
    until('dockerd answers', lambda: subprocess.call(f'docker -H {DOCKER} version >/dev/null 2>&1', shell=True) == 0)
    assert not NEW_ENGINE or 'io.containerd.snapshotter' in shell(f'docker -H {DOCKER} info'), f'{NEW_ENGINE} has no newer dockerd'
    return engine


def start_docker(*options: str) -> subprocess.Popen[bytes]:
    """With images of the tools."""
    engine = start_dockerd(*options)
    subprocess.run(['docker', '-H', DOCKER, 'load', '-q'], input=made.once('tools', saved_tools), check=True, stdout=subprocess.DEVNULL)
    return engine


def start_consul(port: int = 8500) -> None:
    start('consul', programs.path('consul'), 'agent', '-dev', '-node', 'one', '-http-port', str(port),
               '-log-level', 'warn', '-hcl', 'disable_update_check = true')
    until('Consul has a CA', lambda: 'RootCert' in str(http(f'http://127.0.0.1:{port}/v1/agent/connect/ca/roots')))


def write(name: str, text: str = '') -> pathlib.Path:
    (WORK / name).write_text(text)
    return WORK / name
