# SPDX-License-Identifier: MPL-2.0
"""Images made of this machine's Debian packages, Debian's docker-registry, and a proxy that misbehaves before it."""
import gzip
import hashlib
import http.server
import io
import json
import os
import pathlib
import re
import tarfile
import threading
import urllib.error
import urllib.request
from collections.abc import Callable, Iterable
from typing import Any

from harness import host, made, programs

ADDRESS = '127.0.0.1:5555'
ARCHITECTURE = host.ARCHITECTURE
OCI = 'application/vnd.oci.image'
OPENER = urllib.request.build_opener(urllib.request.ProxyHandler({}))
Entry = tuple[tarfile.TarInfo, bytes]


def digest(data: bytes) -> str:
    return 'sha256:' + hashlib.sha256(data).hexdigest()


def entry(name: str, content: str | bytes = b'', **fields: Any) -> Entry:
    """A name that ends with a slash is a directory."""
    info, data = tarfile.TarInfo(name), content.encode() if isinstance(content, str) else content
    info.size, info.mode, info.type = len(data), 0o755, tarfile.DIRTYPE if name.endswith('/') else tarfile.REGTYPE
    for field, value in fields.items():
        setattr(info, field, value)
    return info, data


def layer(entries: Iterable[Entry]) -> bytes:
    out = io.BytesIO()
    with tarfile.open(fileobj=out, mode='w') as archive:
        for info, data in entries:
            archive.addfile(info, io.BytesIO(data))
    return out.getvalue()


def with_parents(entries: list[Entry]) -> bytes:
    """Docker gives a directory that a layer does not list the mode 0600."""
    parents = {f'{parent}/' for info, _ in entries for parent in pathlib.Path(info.name).parents[:-1]}
    return layer([*map(entry, sorted(parents)), *entries])


def base() -> bytes:
    return made.once('base', make_base)


def make_base() -> bytes:
    names = [name for name in host.shell('/bin/busybox --list').split() if name != 'busybox']
    return with_parents([entry('bin/busybox', pathlib.Path('/bin/busybox').read_bytes()), entry('tmp/', mode=0o1777),
                  *(entry(f'bin/{name}', type=tarfile.SYMTYPE, linkname='busybox') for name in names),
                  entry('etc/passwd', 'root:x:0:0::/root:/bin/sh\napp:x:70:70::/home/app:/bin/sh\nnobody:x:65534:65534::/:/bin/sh\n'),
                  entry('etc/group', 'root:x:0:\napp:x:70:\nmail:x:8:app\nnogroup:x:65534:\n')])


def installed(*paths: str) -> list[bytes]:
    """Two layers: the libraries of these programs and folders, and they themselves."""
    def files() -> list[pathlib.Path]:
        return [file for path in map(pathlib.Path, paths) for file in ([path] if path.is_file() else path.rglob('*'))
                if file.is_file() and not re.search('bitcode|llvm|/man/', str(file))]

    def libraries() -> list[pathlib.Path]:
        return list(map(pathlib.Path, programs.libraries(*(file for file in files() if os.access(file, os.X_OK)))))

    def layer_of(find: Callable[[], list[pathlib.Path]]) -> bytes:
        return made.once(f'{find.__name__} of {paths}', lambda: with_parents([entry(str(file)[1:], file.read_bytes()) for file in find()]))
    return [layer_of(libraries), layer_of(files)]


def compressed(data: bytes) -> bytes:
    return made.once(f'gzip of {digest(data)}', lambda: gzip.compress(data, 1, mtime=0))


def start() -> None:
    config = host.write('registry.yml', json.dumps({
        'version': '0.1', 'log': {'level': 'error'}, 'http': {'addr': ADDRESS},
        'storage': {'filesystem': {'rootdirectory': str(host.WORK / 'registry')}}}))
    host.start('registry', programs.path('docker-registry'), 'serve', config)
    host.until('the registry answers', lambda: host.http(f'http://{ADDRESS}/v2/')[0] == 200)


def put_blob(name: str, kind: str, data: bytes) -> dict[str, Any]:
    place = OPENER.open(f'http://{ADDRESS}/v2/{name}/blobs/uploads/', b'').headers['Location']
    OPENER.open(urllib.request.Request(f'{place}&digest={digest(data)}', data, {'Content-Type': 'application/octet-stream'}, method='PUT'))
    return {'mediaType': kind, 'digest': digest(data), 'size': len(data)}


def put_manifest(name: str, tag: str, kind: str, **members: Any) -> dict[str, Any]:
    data = json.dumps({'schemaVersion': 2, 'mediaType': kind, **members}).encode()
    OPENER.open(urllib.request.Request(f'http://{ADDRESS}/v2/{name}/manifests/{tag}', data, {'Content-Type': kind}, method='PUT'))
    return {'mediaType': kind, 'digest': digest(data), 'size': len(data)}


def push(name: str, layers: list[bytes], *, architecture: str = ARCHITECTURE, pack: Callable[[bytes], bytes] = compressed,
         history: bool = False, **config: Any) -> str:
    """The tag 1 is an index, and the tag `plain` the image's own manifest. buildah builds only on an image with a history."""
    text = json.dumps({'os': 'linux', 'architecture': architecture, 'config': config, **({'history': [{'created': '2026-01-01T00:00:00Z'}] * len(layers)} if history else {}),
                       'rootfs': {'type': 'layers', 'diff_ids': [digest(one) for one in layers]}})
    blobs = [put_blob(name, f'{OCI}.layer.v1.tar+gzip', pack(one)) for one in layers]
    image = put_manifest(name, 'plain', f'{OCI}.manifest.v1+json', layers=blobs,
                         config=put_blob(name, f'{OCI}.config.v1+json', text.encode()))
    put_manifest(name, '1', f'{OCI}.index.v1+json', manifests=[{**image, 'platform': {'os': 'linux', 'architecture': architecture}}])
    return f'{ADDRESS}/{name}:1'


class Relay(http.server.BaseHTTPRequestHandler):
    server: 'Proxy'

    def answer(self, status: int, body: bytes = b'', sent: int | None = None, **headers: str) -> bool:
        self.send_response(status)
        for name, value in {'Content_Length': str(len(body)), **headers}.items():
            self.send_header(name.replace('_', '-'), value)
        self.end_headers()
        if self.command != 'HEAD':
            self.wfile.write(body[:sent])
        return True

    def real(self) -> tuple[int, bytes, dict[str, str]]:
        asked = urllib.request.Request(f'http://{ADDRESS}{self.path}', headers={
            name: ', '.join(self.headers.get_all(name, [])) for name in ('Accept', 'Range') if name in self.headers})
        try:
            got = OPENER.open(asked)
        except urllib.error.HTTPError as refusal:
            got = refusal
        return got.status, got.read(), {name: got.headers[name] for name in ('Content-Type', 'Content-Range', 'Docker-Content-Digest') if name in got.headers}

    def do_GET(self) -> None:
        self.server.asked.append((self.path, dict(self.headers)))
        if not self.server.fault(self):
            status, body, headers = self.real()
            self.answer(status, body, None, **headers)

    do_HEAD = do_GET

    def log_message(self, *_: Any) -> None:
        pass


class Proxy(http.server.ThreadingHTTPServer):
    """`fault` returns true if it has answered the request."""

    def __init__(self, fault: Callable[[Relay], bool] = lambda _: False) -> None:
        super().__init__(('127.0.0.1', 0), Relay)
        self.fault, self.address = fault, f'127.0.0.1:{self.server_port}'
        host.allow_plain_registry(self.address)
        self.asked: list[tuple[str, dict[str, str]]] = []
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def handle_error(self, *_: Any) -> None:
        pass  # a client that tries TLS first, or hangs up
