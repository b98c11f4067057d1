#!/usr/bin/env python3
# SPDX-License-Identifier: MPL-2.0
"""Drives every route of docs/routes.md with the calls of api.txt; see README.md."""
import collections
import json
import re
import shlex
import sys
import tempfile
import time

sys.dont_write_bytecode = True
import shapes
from agents import CLIENT, SECRET, Agent, Count, server, until

Route = collections.namedtuple('Route', 'path methods right answerer pattern')
ABSENT = '0badc0de-0000-4000-8000-000000000000'
WAIT_MS = 20
WEBSOCKET = {'Connection': 'Upgrade', 'Upgrade': 'websocket', 'Sec-WebSocket-Version': '13',
             'Sec-WebSocket-Key': 'AAAAAAAAAAAAAAAAAAAAAA=='}


def read_routes():
    rows = re.findall(r'^\| `(/\S+)` \| ([A-Z ]+) \| (\S+) \| (\w+) \|', open('docs/routes.md').read(), re.M)
    return [Route(path, methods.split(), right, answerer, re.compile(re.sub(r':\w+', '(.+?)', path)))
            for path, methods, right, answerer in rows]


class Call:
    def __init__(self, head, shape):
        self.name, _, notes = head.partition(' => ')
        self.method, self.target, self.body = (self.name.split(' ', 2) + [None])[:3]
        self.notes = dict(note.partition('=')[::2] for note in shlex.split(notes))
        self.status = int(self.notes.get('status', 101 if 'websocket' in self.notes else 200))
        self.shape = shapes.parse(shape) if shape else None


def read_calls():
    """Returns the calls, the named shapes and the named texts."""
    calls, named, texts = [], {}, {}
    for head, below in re.findall(r'^([^#\s].*)\n((?: .*\n)*)', open('tests/surface/api.txt').read(), re.M):
        if head[0] == '@':
            named[head] = shapes.parse(below)
        elif head[0] == '$':
            texts[head[1:]] = ''.join(line.strip() for line in below.splitlines())
        else:
            calls.append(Call(head, below))
    return calls, named, texts


def with_parameter(target, parameter):
    return target + ('&' if '?' in target else '?') + parameter


class Round:
    """All calls in order, sent to one agent."""

    def __init__(self, agent, parameter, routes, named, texts):
        self.agent, self.parameter, self.routes, self.named = agent, parameter, routes, named
        self.texts = dict(texts, ROUND=agent.name)

    def filled(self, text):
        return text and re.sub(r'\$([A-Z]+)', lambda name: self.filled(self.texts[name[1]]), text)

    def route_of(self, call):
        path = call.target.partition('?')[0]
        found = [route for route in self.routes if call.method in route.methods and route.pattern.fullmatch(path)]
        return max(found, key=lambda route: len(re.sub(r':\w+', '', route.path)))

    def send(self, call, target=None, body=None, token=None, method=None):
        target = target or call.target
        if self.parameter:
            target = with_parameter(target, self.parameter)
        headers = WEBSOCKET if 'websocket' in call.notes else {'X-Atlas-Token': 'meet'}
        return self.agent.ask(method or call.method, self.filled(target), self.filled(body or call.body),
                              token or call.notes.get('token', SECRET), headers,
                              head_only='websocket' in call.notes or 'stream' in call.notes)

    def faults_of(self, call, answer):
        if answer.status != call.status or self.filled(call.notes.get('has', '')) not in answer.text:
            return [f'good: {answer}']
        return sorted(set(shapes.faults(call.shape, json.loads(answer.text), self.named))) if call.shape else []

    def good(self, call):
        """A read is repeated until the cluster has come so far."""
        answer = until(lambda: self.send(call), lambda one: call.method != 'GET' or not self.faults_of(call, one))
        for name, member in call.notes.items():
            if name.isupper():
                self.texts[name] = answer.text.partition(f'"{member}":"')[2].partition('"')[0] or ABSENT
        return answer

    def refusals(self, call, route):
        """Yields what is tried, the status that it must get, and the answer."""
        yield 'unknown parameter', 400, self.send(call, with_parameter(call.target, 'nope=1'))
        yield 'wrong method', 405, self.send(call, method='PATCH')
        if self.filled(call.body or '').startswith('{'):
            yield 'malformed body', 400, self.send(call, body='{"a')
        if route.right != 'none':
            yield 'unknown token', 403, self.send(call, token=ABSENT)
        if route.right not in ('none', 'own'):
            yield 'token without rights', int(call.notes.get('forbidden', 403)), self.send(call, token=self.texts['STRANGER'])
        if ':' in route.path and call.notes.get('absent') != 'creates':
            name = route.pattern.fullmatch(call.target.partition('?')[0])[1]
            target = route.path.partition(':')[0] + ABSENT + call.target[route.path.index(':') + len(name):]
            body = call.body and self.filled(call.body).replace(f'"{self.filled(name)}"', f'"{ABSENT}"')
            yield 'absent', int(call.notes.get('absent', 404)), self.send(call, target, body)

    def blocking_faults(self, call, answer):
        if call.method != 'GET' or 'X-Nomad-KnownLeader' not in answer.headers or 'instant' in call.notes:
            return []
        begun = time.monotonic()
        late = self.send(call, with_parameter(call.target, f'index=999999999&wait={WAIT_MS}ms'))
        waited = time.monotonic() - begun >= (WAIT_MS - 1) / 1000
        return [] if waited and late.status == call.status else [f'blocking: waited {waited}, {late}']

    def run(self, calls, count, first):
        """Refusals come before the good call, which shows that they changed nothing. Returns the routes driven."""
        driven = set()
        for call in calls:
            route = self.route_of(call)
            if not first and (route.answerer == 'agent' or 'once' in call.notes):
                continue
            faults = []
            if (route.path, route.methods[0]) not in driven and 'STRANGER' in self.texts:
                driven.add((route.path, route.methods[0]))
                faults = [f'{what}: {answer}' for what, status, answer in self.refusals(call, route) if answer.status != status]
            answer = self.good(call)
            faults += self.faults_of(call, answer) + self.blocking_faults(call, answer)
            count.check(f'{call.name[:80]} at {self.agent.name}', faults)
        return driven


def main():
    count, routes = Count(), read_routes()
    calls, named, texts = read_calls()
    key = 'encrypt = "AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8="\noidc_issuer = "https://example.com"\n'
    eu = 'region = "eu"\natlas_rendezvous {\n enabled = true\n token = "meet"\n}\n'
    with tempfile.TemporaryDirectory() as directory, Agent(directory, 'eu0', eu + server(2, key) + CLIENT) as eu0:
        join = key + f'server_join {{ retry_join = ["127.0.0.1:{eu0.serf}"] }}'
        with Agent(directory, 'eu1', eu + server(2, join)) as eu1, Agent(directory, 'us0', 'region = "us"\n' + server(1, join)) as us0:
            until(lambda: us0.ask('GET', '/v1/status/peers?region=eu').text, lambda peers: peers.count('127.0.0.1') == 2)
            try:
                first = Round(eu0, None, routes, named, dict(texts, SERF=str(eu1.serf)))
                driven = first.run(calls, count, True)
                # One of the region's two servers is a follower.
                for agent, parameter in (eu1, None), (us0, 'region=eu'):
                    Round(agent, parameter, routes, named, first.texts).run(calls, count, False)
            finally:
                eu0.stop_tasks()
    count.check('every route is driven', [f'{route.methods[0]} {route.path}' for route in routes if (route.path, route.methods[0]) not in driven])
    count.end()


if __name__ == '__main__':
    main()
