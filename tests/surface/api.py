#!/usr/bin/env python3
# SPDX-License-Identifier: MPL-2.0
"""Drives every route of the program with the calls of api.txt and api_cluster.txt; see README.md."""
import collections
import contextlib
import json
import os
import re
import shlex
import sys
import tempfile
import time

sys.dont_write_bytecode = True
import shapes
import streams
from agents import CLIENT, SECRET, Agent, Count, help_text, server, until
from provider import Provider, openssl

Route = collections.namedtuple('Route', 'path methods right answerer pattern')
ABSENT = '0badc0de-0000-4000-8000-000000000000'
# The first succeeds once in the life of a cluster; a server answers the second from its own gossip.
ASKED_ONCE = {'/v1/acl/bootstrap', '/v1/agent/members'}
# Fails while servers have acl.enabled, as these do. tests/integration/access/access_rpc_test.cpp makes the good call.
ONLY_REFUSED = {'DELETE /v1/acl/enforcement'}
IDLE_CLIENT = CLIENT.replace('client {', 'client {\n  node_pool = "without-jobs"')
WAIT_MS = 20
WEBSOCKET = {'Connection': 'Upgrade', 'Upgrade': 'websocket', 'Sec-WebSocket-Version': '13',
             'Sec-WebSocket-Key': 'AAAAAAAAAAAAAAAAAAAAAA=='}


def read_routes():
    table = help_text('-routes')
    rows = re.findall(r'^\| `(/\S+)` \| ([A-Z ]+) \| ([^|]+) \| (\w+) \|', table, re.M)
    assert 0 < len(rows) == table.count('\n| `')
    return [Route(path, methods.split(), right, answerer, re.compile(re.sub(r':\w+', '(.+?)', path)))
            for path, methods, right, answerer in rows]


def name_of(route):
    return f'{route.methods[0]} {route.path}'


class Call:
    def __init__(self, head, shape):
        self.name, _, notes = head.partition(' => ')
        self.method, self.target, self.body = (self.name.split(' ', 2) + [None])[:3]
        self.notes = dict(note.partition('=')[::2] for note in shlex.split(notes))
        self.status = int(self.notes.get('status', 101 if 'websocket' in self.notes else 200))
        self.shape = shapes.parse(shape) if shape else None


def read_calls(name):
    """Returns the calls, the named shapes and the named texts."""
    calls, named, texts = [], {}, {}
    for head, below in re.findall(r'^([^#\s].*)\n((?: .*\n)*)', open('tests/surface/' + name).read(), re.M):
        if head[0] == '@':
            named[head] = shapes.parse(below)
        elif head[0] == '$':
            texts[head[1:]] = ''.join(line.strip() for line in below.splitlines())
        else:
            calls.append(Call(head, below))
    return calls, named, texts


def with_parameter(target, parameter):
    return target + ('&' if '?' in target else '?') + parameter


def json_in(answer):
    try:
        return json.loads(answer.text)
    except ValueError:
        return None


def proves(call, answer):
    """Whether a call that passed is a good one, with an answer of which the form is known."""
    if 'never' in call.notes:
        return True
    return call.status < 300 and bool(call.shape or not answer.body or ('has' in call.notes and json_in(answer) is None))


class Round:
    """All calls in order, sent to one agent. `node` runs the tasks."""

    def __init__(self, agent, parameter, node, provider, routes, named, texts):
        self.agent, self.parameter, self.node, self.provider = agent, parameter, node, provider
        self.routes, self.named, self.texts = routes, named, dict(texts, ROUND=agent.name)
        self.refused, self.proven = set(), set()

    def filled(self, text):
        if text and isinstance(whole := self.texts.get(text[1:]), bytes):
            return whole
        return text and re.sub(r'\$([A-Z]+)', lambda name: self.filled(self.texts[name[1]]), text)

    def route_of(self, call):
        path = call.target.partition('?')[0]
        found = [route for route in self.routes if call.method in route.methods and route.pattern.fullmatch(path)]
        return max(found, key=lambda route: len(re.sub(r':\w+', '', route.path)))

    def send(self, call, target=None, body=None, token=None, method=None):
        target = target or call.target
        if self.parameter:
            target = with_parameter(target, self.parameter)
        how = {'headers': {'X-Atlas-Token': 'meet'}}
        if 'websocket' in call.notes:
            how = {'headers': WEBSOCKET, 'read': streams.last_message}
        if 'stream' in call.notes:
            how['read'] = lambda answer: self.first_value(call, answer)
        if 'takes' in call.notes:
            token = token or self.node.data_token(self.filled(call.notes['takes']))
        return self.agent.ask(method or call.method, self.filled(target), self.filled(body or call.body),
                              token or self.filled(call.notes.get('token', SECRET)), **how)

    def first_value(self, call, answer):
        if 'meanwhile' in call.notes:
            self.agent.ask(*call.notes['meanwhile'].split())
        return streams.first_value(answer)

    def faults_of(self, call, answer):
        if answer.status != call.status or self.filled(call.notes.get('has', '')) not in answer.text:
            return [f'good: {answer}']
        if call.shape and json_in(answer) is None:
            return [f'no JSON value: {answer}']
        return sorted(set(shapes.faults(call.shape, json_in(answer), self.named))) if call.shape else []

    def good(self, call):
        """A read is repeated until the cluster has come so far."""
        repeats = call.method == 'GET' or 'repeat' in call.notes
        answer = until(lambda: self.send(call), lambda one: not repeats or not self.faults_of(call, one))
        for name, member in call.notes.items():
            if name.isupper() and member:
                self.texts[name] = answer.text.partition(f'"{member}":"')[2].partition('"')[0] or ABSENT
            elif name.isupper():
                self.texts[name] = answer.body
        if 'visit' in call.notes:
            back = self.provider.visit(json_in(answer)['AuthURL']) if answer.status == 200 else {}
            self.texts.update(STATE=back.get('state', ''), CODE=back.get('code', ''))
        return answer

    def refusals(self, call, route):
        """Yields what is tried, the status that it must get, and the answer."""
        yield 'unknown parameter', 400, self.send(call, with_parameter(call.target, 'nope=1'))
        yield 'wrong method', 405, self.send(call, method='PATCH')
        if self.filled(call.body or '')[:1] == '{':
            yield 'malformed body', 400, self.send(call, body='{"a')
        if route.right != 'none':
            yield 'unknown token', 403, self.send(call, token=ABSENT)
        if route.right not in ('none', 'own', 'token'):
            yield 'token without rights', int(call.notes.get('forbidden', 403)), self.send(call, token=self.texts['STRANGER'])
        if ':' in route.path and call.notes.get('absent') != 'creates':
            name = route.pattern.fullmatch(call.target.partition('?')[0])[1]
            target = route.path.partition(':')[0] + ABSENT + call.target[route.path.index(':') + len(name):]
            body = call.body and self.filled(call.body).replace(f'"{self.filled(name)}"', f'"{ABSENT}"')
            yield 'absent', int(call.notes.get('absent', 404)), self.send(call, target, body)

    def blocking_faults(self, call, answer):
        if call.method != 'GET' or 'X-Nomad-Index' not in answer.headers or 'instant' in call.notes:
            return []
        if 'X-Nomad-KnownLeader' not in answer.headers:
            return ['an index without X-Nomad-KnownLeader']
        begun = time.monotonic()
        late = self.send(call, with_parameter(call.target, f'index={2 ** 53}&wait={WAIT_MS}ms'))
        waited = time.monotonic() - begun >= (WAIT_MS - 1) / 1000
        return [] if waited and late.status == call.status else [f'blocking: waited {waited}, {late}']

    def run(self, calls, count):
        """Refusals come before the good call, which shows that they changed nothing."""
        for call in calls:
            route = self.route_of(call)
            if self.agent is not self.node and (route.answerer == 'agent' or 'once' in call.notes):
                continue
            faults, name = [], name_of(route)
            if name not in self.refused and 'STRANGER' in self.texts:
                self.refused.add(name)
                faults = [f'{what}: {answer}' for what, status, answer in self.refusals(call, route) if answer.status != status]
            answer = self.good(call)
            faults += self.faults_of(call, answer) + self.blocking_faults(call, answer)
            count.check(f'{call.name[:80]} at {self.agent.name}', faults)
            for agent in self.node, self.agent:
                agent.report_crash()
            if not faults and proves(call, answer):
                self.proven.add(name)


def own_certificate(directory: str) -> str:
    """The body that adds a certificate for own.example.com to the ingress."""
    key = directory + '/own.key'
    chain = openssl('req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-keyout', key,
                    '-subj', '/CN=own.example.com', '-addext', 'subjectAltName=DNS:own.example.com')
    return json.dumps({'Chain': chain.decode(), 'Key': open(key).read()})


def main():
    count, routes = Count(), read_routes()
    calls, named, texts = read_calls('api.txt')
    cluster_calls = read_calls('api_cluster.txt')[0]
    key = 'encrypt = "AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8="\noidc_issuer = "https://example.com"\n'
    eu = 'region = "eu"\natlas_rendezvous {\n enabled = true\n token = "meet"\n}\n'
    with tempfile.TemporaryDirectory() as directory, Agent(directory, 'eu0', eu + server(2, key) + CLIENT) as eu0:
        provider = Provider(directory)
        join = key + f'server_join {{ retry_join = ["127.0.0.1:{eu0.serf}"] }}'
        with Agent(directory, 'eu1', eu + server(2, join)) as eu1, Agent(directory, 'us0', 'region = "us"\n' + server(1, join)) as us0:
            until(lambda: us0.ask('GET', '/v1/status/peers?region=eu').text, lambda peers: peers.count('127.0.0.1') == 2)
            texts.update(SERF=str(eu1.serf), HERE=f'127.0.0.1:{eu0.rpc}', THERE=f'127.0.0.1:{eu1.rpc}', PROVIDER=provider.url,
                         JWT=provider.token(), PYTHON=sys.executable, PLUGIN=os.path.abspath('tests/surface/storage_plugin.py'))
            texts.update(CERTIFICATE=own_certificate(directory), BACKUPS=directory + '/backups')
            rounds = []
            try:
                # One of the region's two servers is a follower.
                for agent, parameter in (eu0, None), (eu1, None), (us0, 'region=eu'):
                    rounds.append(Round(agent, parameter, eu0, provider, routes, named, rounds[0].texts if rounds else texts))
                    rounds[-1].run(calls, count)
            finally:
                eu0.stop_tasks()
            with contextlib.ExitStack() as spares:
                for one in rounds:
                    spare = spares.enter_context(Agent(directory, one.agent.name + '-spare', eu + server(2, join) + IDLE_CLIENT))
                    one.texts['SPARE'] = f'127.0.0.1:{spare.rpc}'
                # The other region is first, because later it could pass calls on to a server that was removed.
                for one in reversed(rounds):
                    one.run(cluster_calls, count)
    for one in rounds:
        wanted = [name_of(route) for route in routes if one.agent is eu0 or (route.answerer != 'agent' and route.path not in ASKED_ONCE)]
        count.check(f'every route is refused and has a good call at {one.agent.name}',
                    [name for name in wanted if name not in one.refused & (one.proven | ONLY_REFUSED)])
    count.end()


if __name__ == '__main__':
    main()
