# SPDX-License-Identifier: MPL-2.0
"""The owners of the projects in projects/. Each writes and reads through the protocol of its application."""
import json
import pathlib
import shutil
import urllib.parse
import xmlrpc.client
from collections.abc import Callable
from http.client import HTTPException
from typing import Any
from xml.parsers.expat import ExpatError

import official
from features.network import five_hosts
from harness import host, programs
from harness.machines import Machine

PROJECTS = pathlib.Path(__file__).with_name('projects')


class Unavailable(Exception):
    pass


FAILURES = (Unavailable, OSError, HTTPException, xmlrpc.client.Error, ExpatError)


def patiently(what: str, attempt: Callable[[], Any]) -> Any:
    """Repeats the attempt until the application answers."""
    errors: list[Exception] = []

    def once() -> list[Any]:
        try:
            return [attempt()]
        except FAILURES as error:
            errors.append(error)
            return []
    try:
        return five_hosts.until(what, once)[0]
    except TimeoutError as error:
        raise TimeoutError(f'{error}: {str(errors[-1])[-500:]}') from None


def fetch(url: str, body: bytes | None = None) -> Any:
    status, answer = host.http(url, body, 'POST' if body else 'GET')
    if status != 200:
        raise Unavailable(f'{url}: {status} {answer}')
    return answer


class Owner:
    project: str
    services: list[str]  # those that keep running; the first one publishes the port
    port: int
    begins_under_docker = True
    source = ''  # its folder in projects/, if that has another name
    clients = 'docker exec clients'  # runs a program of the Debian root

    def __init__(self, laptop: Machine) -> None:
        self.laptop, self.program = laptop, programs.path('docker-compose') if self.begins_under_docker else 'nomad compose'
        self.acknowledged: list[str] = []
        self.folder = pathlib.Path(shutil.copytree(PROJECTS / (self.source or self.project), laptop.home / self.project))
        self.choose_version(1)

    def choose_version(self, version: int) -> None:
        (self.folder / '.env').write_text(f'REGISTRY={official.ADDRESS}\nDB_PASSWORD=s3cret\nVERSION={version}\n')

    def type(self, command: str) -> str:
        """What the command prints also goes to the project's log."""
        code, said = self.laptop.run(f'cd {self.folder}; {command}')
        with open(host.WORK / f'{self.project}.log', 'a') as log:
            log.write(f'$ {command}\n{said}')
        assert code == 0, f'{self.project}$ {command}: {said[-1500:]}'
        return said

    def compose(self, words: str) -> str:
        return self.type(f'{self.program} {words}')

    def ask(self, command: str) -> str:
        code, said = self.laptop.run(f'cd {self.folder}; {command}')
        if code != 0:
            raise Unavailable(f'{command}: {said}')
        return said

    def address(self) -> str:
        return self.ask(f'{self.program} port {self.services[0]} {self.port}').split()[0].replace('0.0.0.0', self.laptop.ip)

    def health(self) -> dict[str, str]:
        """Of the services that run."""
        listed = [json.loads(line) for line in self.ask(f'{self.program} ps --format json').splitlines()]
        return {one['Service']: one['Health'] or 'healthy' for one in listed if one['State'] == 'running'}

    def await_health(self, release: int) -> None:
        def look() -> None:
            if (health := self.health()) != dict.fromkeys(self.services, 'healthy'):
                raise Unavailable(health)
            for service in self.services:
                if (seen := self.ask(f'{self.program} exec -T {service} printenv RELEASE').strip()) != str(release):
                    raise Unavailable(f'{service} has release {seen}')
        patiently(f'{self.project} is healthy with release {release}', look)

    def write(self) -> None:
        text = f'{self.project}-{len(self.acknowledged) + 1}'
        patiently(f'{self.project} takes a write', lambda: self.put(self.address(), text))
        self.acknowledged.append(text)

    def lost(self) -> dict[str, list[str]]:
        """The acknowledged writes that each store lacks."""
        stores = patiently(f'{self.project} answers', lambda: self.get(self.address()))
        return {store: missing for store, kept in stores.items() if (missing := [text for text in self.acknowledged if text not in kept])}

    def install(self, address: Callable[[], str]) -> None:
        """What the owner does once, after the first start."""

    def prepare_to_move(self) -> None:
        """What the owner changes in the project for the cluster."""

    def put(self, address: str, text: str) -> None:
        raise NotImplementedError

    def get(self, address: str) -> dict[str, list[str]]:
        raise NotImplementedError


class WordPress(Owner):
    project, services, port = 'blog', ['wordpress', 'db'], 80
    LOGIN = (1, 'ann', 'correct-horse')

    def install(self, address: Callable[[], str]) -> None:
        _, user, password = self.LOGIN
        form = {'weblog_title': 'Notes', 'user_name': user, 'admin_password': password, 'admin_password2': password, 'admin_email': 'ann@example.com'}
        patiently('WordPress is installed', lambda: fetch(f'http://{address()}/wp-admin/install.php?step=2', urllib.parse.urlencode(form).encode()))

    def put(self, address: str, text: str) -> None:
        api = xmlrpc.client.ServerProxy(f'http://{address}/xmlrpc.php').wp
        api.uploadFile(*self.LOGIN, {'name': f'{text}.txt', 'type': 'text/plain', 'bits': text.encode()})
        api.newPost(*self.LOGIN, {'post_title': text, 'post_status': 'publish'})

    def get(self, address: str) -> dict[str, list[str]]:
        api = xmlrpc.client.ServerProxy(f'http://{address}/xmlrpc.php').wp
        files = [host.http(one['link']) for one in api.getMediaLibrary(*self.LOGIN)]
        if troubles := {status for status, _ in files} - {200, 404}:
            raise Unavailable(f'uploads: {troubles}')
        return {'posts': [one['post_title'] for one in api.getPosts(*self.LOGIN, {'number': 1_000_000}, ['post_title'])],
                'uploads': [text for _, text in files]}


class Django(Owner):
    project, services, port = 'shop', ['web', 'db', 'redis'], 8000

    def put(self, address: str, text: str) -> None:
        fetch(f'http://{address}/orders', text.encode())

    def get(self, address: str) -> dict[str, list[str]]:
        return dict(fetch(f'http://{address}/orders'))

    def sql(self, query: str) -> str:
        return self.compose(f'exec -T db psql -U shop -Atc "{query}"').strip()


class RabbitMq(Owner):
    project, services, port = 'broker', ['rabbitmq'], 5672

    def prepare_to_move(self) -> None:
        """The data belongs to the host name, which Docker has chosen at random. The manual says to keep it."""
        name = self.compose('exec -T rabbitmq hostname').strip()
        (self.folder / 'compose.override.yaml').write_text(f'services:\n  rabbitmq:\n    hostname: "{name}"\n')

    def put(self, address: str, text: str) -> None:
        self.ask(f'{self.clients} python3 /amqp.py {address.replace(":", " ")} {text}')

    def get(self, address: str) -> dict[str, list[str]]:
        return {'queue': self.ask(f'{self.clients} python3 /amqp.py {address.replace(":", " ")}').split()}


class NewRabbitMq(RabbitMq):
    """It has no `hostname`, so its queues depend on the name that the cluster gives it."""
    project, source, begins_under_docker = 'new-broker', 'broker', False


class Mosquitto(Owner):
    project, services, port = 'home', ['mosquitto'], 1883

    def put(self, address: str, text: str) -> None:
        self.ask(f'{self.clients} mosquitto_pub -L mqtt://{address}/rooms/{text} -q 1 -r -m {text}')
        # The broker saves after it has acknowledged, and before it serves the next client.
        if text not in self.get(address)['retained']:
            raise Unavailable('the broker has ended before it saved the message')

    def get(self, address: str) -> dict[str, list[str]]:
        """MQTT does not mark the last retained message, so the subscriber ends at the first live one."""
        said = self.ask(f"""{self.clients} sh -c 'while mosquitto_pub -L mqtt://{address}/rooms/end -m end; do sleep 0.2; done & publisher=$!
            trap "kill $publisher" EXIT; mosquitto_sub -L "mqtt://{address}/rooms/#" --retained-only -W 30'""")
        return {'retained': said.split()}


ALL: dict[str, type[Owner]] = {'wordpress': WordPress, 'django': Django, 'rabbitmq': RabbitMq, 'new-rabbitmq': NewRabbitMq,
                               'mosquitto': Mosquitto}
