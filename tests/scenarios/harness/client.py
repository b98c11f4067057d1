# SPDX-License-Identifier: MPL-2.0
"""The scenarios' client of the HTTP API. It keeps its connection, and waits by blocking queries."""
import contextlib
import ctypes
import dataclasses
import http.client
import json
import re
import socket
import ssl
import threading
import time
import urllib.parse
from collections.abc import Callable, Iterator
from typing import Any

from harness import host

CONNECT_SECONDS, ANSWER_SECONDS = 3, 120
WAIT_SECONDS_MAX = 30  # of one blocking query
# A condition may also depend on an earlier read, or on a part of the answer that has no index.
LOOK_AGAIN_SECONDS, POLL_SECONDS = 1, 0.1
# On a busy machine there can be an election at any time.
ELECTION = re.compile('leader|peer closed the connection', re.I)
awaiting = threading.local()  # `reads`: those of the condition that await_state() is looking at


class ApiError(Exception):
    pass


@dataclasses.dataclass(frozen=True)
class Target:
    urls: tuple[str, ...]  # the first that accepts a connection is used
    token: str = ''
    authority: str = ''  # PEM
    server_name: str = ''  # in the certificate, if not the host of the URL
    network_of: int = 0  # a process in whose network the connection is made


@dataclasses.dataclass
class Answer:
    status: int
    body: Any  # JSON or text
    index: int


@contextlib.contextmanager
def in_network_of(pid: int) -> Iterator[None]:
    """Only this thread enters it. A socket stays in the network in which it was made."""
    def enter(namespace: int) -> None:
        if ctypes.CDLL(None, use_errno=True).setns(namespace, 0) != 0:
            raise OSError(ctypes.get_errno(), 'setns')
    with open('/proc/thread-self/ns/net') as own, open(f'/proc/{pid}/ns/net') as other:
        enter(other.fileno())
        try:
            yield
        finally:
            enter(own.fileno())


def connect(target: Target, url: str) -> http.client.HTTPConnection:
    parts = urllib.parse.urlsplit(url)
    name, port = parts.hostname or '', parts.port or 4646
    with in_network_of(target.network_of) if target.network_of else contextlib.nullcontext():
        plain = socket.create_connection((name, port), CONNECT_SECONDS * host.PATIENCE)
    # Otherwise a request to a machine that has been lost would wait for its whole time.
    plain.setsockopt(socket.IPPROTO_TCP, socket.TCP_USER_TIMEOUT, 1000 * CONNECT_SECONDS * host.PATIENCE)
    plain.settimeout(socket.getdefaulttimeout() or ANSWER_SECONDS)
    connection = http.client.HTTPConnection(name, port)
    connection.sock = plain if parts.scheme == 'http' else ssl.create_default_context(cadata=target.authority or None).wrap_socket(
        plain, server_hostname=target.server_name or name)
    return connection


def exchange(connection: http.client.HTTPConnection, path: str, token: str) -> Answer:
    connection.request('GET', urllib.parse.quote(path, safe="%/:=&?~+!$,;'@()*[]"), headers={'X-Nomad-Token': token})
    answer = connection.getresponse()
    body: Any = answer.read().decode(errors='replace')
    with contextlib.suppress(ValueError):
        body = json.loads(body)
    return Answer(answer.status, body, int(answer.getheader('X-Nomad-Index') or 0))


def blocking(path: str, index: int, seconds: float) -> str:
    return f'{path}{"&" if "?" in path else "?"}index={index}&wait={seconds:.3f}s'


class Client:
    """A base class: `target` is asked before each request, since tests change addresses and tokens."""

    def target(self) -> Target:
        raise NotImplementedError

    def request(self, path: str) -> Answer:
        """Raises ApiError if no agent answers."""
        target, kept = self.target(), vars(self).setdefault('kept', threading.local())
        place = dataclasses.replace(target, token='')
        connection, kept.connection = getattr(kept, 'connection', None), None
        attempts: list[Callable[[], http.client.HTTPConnection]] = [lambda url=url: connect(target, url) for url in target.urls]
        if connection and kept.place == place and connection.sock:
            attempts.insert(0, lambda: connection)
        failure: Exception | None = None
        for attempt in attempts:
            try:
                used = attempt()
                answer = exchange(used, path, target.token)
            except (OSError, http.client.HTTPException) as error:
                failure = error
            else:
                kept.connection, kept.place = used, place
                return answer
        raise ApiError(f'{path}: {failure!r}')

    def get(self, path: str) -> Any:
        """None after any error. But in a condition of await_state(), most errors end the wait."""
        reads = getattr(awaiting, 'reads', None)
        try:
            answer = self.request(path)
        except ApiError:
            if reads is None:
                return None
            raise
        if reads is not None:
            if answer.status not in (200, 404) and not (answer.status >= 500 and ELECTION.search(str(answer.body))):
                raise ApiError(f'{path}: {answer.status} {answer.body}')
            reads.append((self, path, answer))
        return answer.body if answer.status == 200 else None

    def watch(self, what: str, path: str, condition: Callable[[Any], Any], seconds: int = 90) -> Any:
        """Reads the path after each change, until the condition returns something. Any error ends the wait."""
        deadline, index = time.monotonic() + seconds * host.PATIENCE, 0
        while True:
            wait = max(0.001, min(WAIT_SECONDS_MAX, deadline - time.monotonic()))
            answer = self.request(blocking(path, index, wait))
            if answer.status != 200:
                raise ApiError(f'while waiting until {what}: {path}: {answer.status} {answer.body}')
            if result := condition(answer.body):
                return result
            if time.monotonic() >= deadline:
                raise TimeoutError(f'waited {seconds} s until {what}: {str(answer.body)[:2000]}')
            index = max(1, answer.index)

    def settle(self, job: str = '', namespace: str = 'default', seconds: int = 90) -> None:
        """Waits until nothing is left to do for the job, or in the cluster."""
        path = f'/v1/job/{job}/settle?namespace={namespace}' if job else '/v1/settle'
        self.watch(f'{job or "the cluster"} has settled', path, lambda found: found['Settled'], seconds)


def await_state(what: str, condition: Callable[[], Any], seconds: int = 90) -> Any:
    """Waits until a condition that reads the API with `get` returns something. It blocks on the index of the last read.
    An agent that refuses or does not answer ends the wait."""
    deadline, outer = time.monotonic() + seconds * host.PATIENCE, getattr(awaiting, 'reads', None)
    while True:
        reads: list[tuple[Client, str, Answer]] = []
        awaiting.reads = reads
        try:
            if result := condition():
                return result
        except ApiError as error:
            raise ApiError(f'while waiting until {what}: {error}') from error
        finally:
            awaiting.reads = outer
            if outer is not None:
                outer += reads
        assert reads, f'the condition that {what} reads nothing'
        client, path, answer = reads[-1]
        if time.monotonic() > deadline:
            raise TimeoutError(f'waited {seconds} s until {what}; {path} is {str(answer.body)[:2000]}')
        if answer.status != 200 or not answer.index or client.request(blocking(path, answer.index, LOOK_AGAIN_SECONDS)).index <= answer.index:
            time.sleep(POLL_SECONDS)
