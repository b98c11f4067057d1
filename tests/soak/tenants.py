# SPDX-License-Identifier: MPL-2.0
"""The projects of tests/real, with what an owner adds for production: named volumes, backups, domains and a standby."""
import dataclasses
import json
import pathlib
import re
import shutil
import tempfile
import threading
from typing import Any

import debian_root
import official
import owners
from harness import host
from premises import Host

BACKUP = {'x-backup': {'every': '10m', 'keep': 50, 'to': 's3://backups/volumes'}}
STANDBY = {'x-standby': {'every': '10s', 'failover': True}}
SNAPSHOTS = {'x-snapshots': '2h'}
BAD = 'BAD_RELEASE'  # a variable that marks such a version
NUMBERS = (1, 2, 3)  # of the machines' addresses


@dataclasses.dataclass
class Tenant:
    owner: owners.Owner
    stores: dict[str, list[str]]  # the volumes that each store of Owner.get() needs
    services: dict[str, Any]  # for compose.override.yaml, like `volumes`
    volumes: dict[str, Any]
    renamable: str  # a service with data
    bug: dict[str, Any]  # what a bad release changes in the first service
    port: int = 80  # that of the ingress, or a published one
    ignores_full_disk: bool = False  # the application acknowledges a write that it could not save
    tears_files: bool = False  # it may be unable to read what it has written to a full disk
    renamed: bool = False
    updates: int = 0
    editing: threading.Lock = dataclasses.field(default_factory=threading.Lock)

    @property
    def name(self) -> str:
        return self.owner.project

    def volume_names(self) -> list[str]:
        return sorted({volume for volumes in self.stores.values() for volume in volumes})

    def data_service(self) -> str:
        return self.renamable + '-new' * self.renamed

    def hosts(self) -> list[str]:
        return [f'{self.name}-{number}.example.com' for number in NUMBERS]

    def save(self) -> None:
        """Every update replaces all containers. The other services go on using the first name of a renamed one."""
        with self.editing:
            name = self.data_service()
            services = {one: {**self.services.get(one, {}), 'environment': {'UPDATES': str(self.updates)}} for one in self.owner.services}
            if self.port == 80:
                services[self.owner.services[0]]['x-ingress'] = [{'host': one, 'port': self.owner.port, 'https': False} for one in self.hosts()]
            services[name] = {**services.pop(self.renamable), 'networks': {'default': {'aliases': [self.renamable]}}}
            original = (owners.PROJECTS / self.name / 'compose.yaml').read_text()
            (self.owner.folder / 'compose.yaml').write_text(re.sub(rf'(?m)^( +){self.renamable}:$', rf'\g<1>{name}:', original))
            (self.owner.folder / 'compose.override.yaml').write_text(json.dumps({'services': services, 'volumes': self.volumes}))
            self.owner.choose_version(1 + self.updates % 2)

    def check_out(self) -> pathlib.Path:
        """Another copy of the files. Its folder of data has only a placeholder, as one under git has."""
        with self.editing:
            folder = pathlib.Path(tempfile.mkdtemp(dir=self.owner.folder.parent)) / self.name
            shutil.copytree(self.owner.folder, folder, ignore=shutil.ignore_patterns('data'))
        (folder / 'data').mkdir()
        (folder / 'data/.gitkeep').touch()
        return folder

    def check_out_bad(self, on_failure: str = 'rollback') -> pathlib.Path:
        file = self.check_out() / 'compose.override.yaml'
        override = json.loads(file.read_text())
        first = next(service for name, service in override['services'].items() if name.removesuffix('-new') == self.owner.services[0])
        first |= {**self.bug, 'deploy': {'update_config': {'failure_action': on_failure}},
                  'environment': {**first['environment'], **self.bug.get('environment', {}), BAD: '1'}}
        file.write_text(json.dumps(override))
        return file.parent


def all_tenants(laptop: Host) -> list[Tenant]:
    root = host.WORK / 'clients'
    host.shell(f'mkdir {root}; tar -C {root} -xf {debian_root.ARCHIVE}; cp {official.FILES}/amqp.py {root}')
    owners.Owner.begins_under_docker, owners.Owner.clients = False, f'timeout 20 chroot {root}'
    tenants = [
        Tenant(owners.WordPress(laptop), {'posts': ['blog_db'], 'uploads': ['blog_db', 'blog_html']},
               {'wordpress': {'volumes': ['html:/var/www/html']}}, {'db': BACKUP, 'html': BACKUP}, 'wordpress',
               {'environment': {'WORDPRESS_DB_PASSWORD': 'wrong'}}, ignores_full_disk=True),
        Tenant(owners.Django(laptop), {'rows': ['shop_pgdata'], 'queue': ['shop_queue']},
               {'redis': {'volumes': ['queue:/data'], 'command': 'redis-server --appendonly yes --appendfsync always'}},
               {'pgdata': BACKUP, 'queue': BACKUP}, 'db', {'environment': {'DJANGO_SETTINGS_MODULE': 'shop.missing'}}),
        Tenant(owners.RabbitMq(laptop), {'queue': ['broker_data']}, {'rabbitmq': {'hostname': 'rabbit'}}, {'data': BACKUP}, 'rabbitmq',
               {'command': 'rabbitmq-servr'}, 5672, tears_files=True),
        Tenant(owners.Mosquitto(laptop), {'retained': ['home_dir_data']},
               {'mosquitto': {'volumes': [{'type': 'bind', 'source': './data', 'target': '/mosquitto/data', 'bind': {'create_host_path': True}, **BACKUP}]}},
               {}, 'mosquitto', {'command': 'mosquitto -c /missing.conf'}, 1883, ignores_full_disk=True)]
    names = ''.join(f'10.8.0.{number} {name}\n' for tenant in tenants for number, name in zip(NUMBERS, tenant.hosts(), strict=True))
    host.shell(f'cp {host.write("hosts", names)} {root}/etc/hosts; mount --bind {host.WORK}/hosts /etc/hosts')
    for tenant in tenants:
        tenant.save()
    return tenants
