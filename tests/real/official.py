# SPDX-License-Identifier: MPL-2.0
"""Stand-ins for the official images, in a registry that the machines trust. They have the users, volumes and stop signals of those."""
import hashlib
import json
import pathlib
import urllib.request
from typing import Any

import debian_root
from harness import host, programs, registry
from harness.machines import SWITCH, Machine
from harness.registry import OCI, OPENER, entry

ADDRESS = f'{SWITCH}:5000'
NEEDS = ['mmdebstrap', 'docker-registry', 'openssl']
FILES = pathlib.Path(__file__).with_name('image_files')
PATH = '/usr/local/bin:/usr/sbin:/usr/bin'
LAYER = f'{OCI}.layer.v1.tar'
IMAGES: dict[str, dict[str, Any]] = {
    'wordpress:6': {'Cmd': ['apache2', '-DFOREGROUND'], 'WorkingDir': '/var/www/html', 'Volumes': ['/var/www/html'], 'StopSignal': 'SIGWINCH'},
    'mariadb:10': {'Cmd': ['mariadbd'], 'Volumes': ['/var/lib/mysql']},
    'postgres:15': {'Cmd': ['postgres'], 'Volumes': ['/var/lib/postgresql/data'], 'StopSignal': 'SIGINT',
                    'Env': [f'PATH={PATH}:/usr/lib/postgresql/15/bin', 'PGDATA=/var/lib/postgresql/data']},
    'redis:7': {'Cmd': ['redis-server'], 'WorkingDir': '/data', 'Volumes': ['/data']},
    # Debian's wrappers in /usr/sbin change the user, which the programs of the official image do not.
    'rabbitmq:3': {'Cmd': ['rabbitmq-server'], 'Volumes': ['/var/lib/rabbitmq'],
                   'Env': [f'PATH=/usr/lib/rabbitmq/bin:{PATH}', 'HOME=/var/lib/rabbitmq', 'LANG=C.UTF-8', 'RABBITMQ_LOGS=-']},
    'mosquitto:2': {'Cmd': ['mosquitto', '-c', '/mosquitto/config/mosquitto.conf'], 'Volumes': ['/mosquitto/data', '/mosquitto/log']},
    'shop:{release}': {'Cmd': ['gunicorn', '--bind', ':8000', '--timeout', '120', 'django.core.wsgi:get_wsgi_application()'], 'User': 'www-data',
                       'WorkingDir': '/app', 'Env': [f'PATH={PATH}', 'PYTHONPATH=/app', 'DJANGO_SETTINGS_MODULE=shop.settings']},
    'clients:1': {'Cmd': ['sleep', 'infinity']}}


def files(name: str, release: int) -> dict[str, str]:
    """What an image has beside the root and its entrypoint."""
    if name == 'shop':
        sources = [*FILES.glob('shop/*.py'), *sorted(FILES.glob('shop/migrations/*.py'))[:release]]
        return {'app/shop/__init__.py': '', 'app/shop/migrations/__init__.py': '',
                **{f'app/{path.relative_to(FILES)}': path.read_text() for path in sources}}
    return {'wordpress': {'usr/src/wp-config.php': (FILES / 'wp-config.php').read_text()},
            'mariadb': {'etc/mysql/mariadb.conf.d/99-image.cnf': '[mariadbd]\nbind-address = *\nskip-name-resolve\ninnodb_log_file_size = 8M\n'},
            'rabbitmq': {'etc/rabbitmq/rabbitmq.conf': 'loopback_users.guest = false\n'},
            'clients': {'amqp.py': (FILES / 'amqp.py').read_text()}}.get(name, {})


class Registry:
    """The large layer is stored once, and without compression."""

    def __init__(self) -> None:
        registry.start()
        host.shell(f'openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=registry -addext subjectAltName=IP:{SWITCH} '
                   f'-keyout {host.WORK}/registry.key -out {host.WORK}/registry.crt 2>/dev/null')
        config = json.loads((host.WORK / 'registry.yml').read_text())
        config['http'] = {'addr': ADDRESS, 'tls': {'certificate': 'registry.crt', 'key': 'registry.key'}}
        host.start('registry-tls', programs.path('docker-registry'), 'serve', host.write('registry-tls.yml', json.dumps(config)))
        with open(debian_root.ARCHIVE, 'rb') as archive:
            self.root = {'mediaType': LAYER, 'digest': 'sha256:' + hashlib.file_digest(archive, 'sha256').hexdigest(), 'size': archive.tell()}
            archive.seek(0)
            place = OPENER.open(f'http://{registry.ADDRESS}/v2/root/blobs/uploads/', b'').headers['Location']
            OPENER.open(urllib.request.Request(f'{place}&digest={self.root["digest"]}', archive, method='PUT',
                                               headers={'Content-Type': 'application/octet-stream', 'Content-Length': str(self.root['size'])}))

    def publish(self, release: int) -> None:
        """Moves the tags of all images. Only the shop has a tag for each release."""
        for reference, own in IMAGES.items():
            name, tag = reference.format(release=release).split(':')
            volumes, content = own.get('Volumes', []), files(name, release)
            config = {**own, 'Volumes': {path: {} for path in volumes}, 'Env': [*own.get('Env', [f'PATH={PATH}']), f'RELEASE={release}']}
            if (script := FILES / f'entrypoints/{name}.sh').exists():
                content['usr/local/bin/entrypoint'], config['Entrypoint'] = script.read_text(), ['entrypoint']
            top = registry.with_parents([*(entry(f'{path[1:]}/') for path in volumes), *(entry(*file) for file in content.items())])
            text = json.dumps({'os': 'linux', 'architecture': registry.ARCHITECTURE, 'config': config,
                               'rootfs': {'type': 'layers', 'diff_ids': [self.root['digest'], registry.digest(top)]}})
            OPENER.open(f'http://{registry.ADDRESS}/v2/{name}/blobs/uploads/?mount={self.root["digest"]}&from=root', b'')
            registry.put_manifest(name, tag, f'{OCI}.manifest.v1+json', layers=[self.root, registry.put_blob(name, LAYER, top)],
                                  config=registry.put_blob(name, f'{OCI}.config.v1+json', text.encode()))


def trust(machine: Machine) -> None:
    machine.ok(f'rm -rf /etc/docker; install -D {host.WORK}/registry.crt /etc/docker/certs.d/{ADDRESS}/ca.crt')
