# SPDX-License-Identifier: MPL-2.0
"""Receivers that the cluster stores: their secrets, e-mail to a real mail server, heartbeats, and an outage."""
import base64
import email
import email.policy
import http.server
import json
import os
import re
import subprocess
import tarfile
import threading
import time
from typing import Any

from features.alerts.delivery import BOSS, NOWHERE, ask_as, new_token
from harness import host, programs
from harness.agent import Agent
from harness.client import await_state
from harness.fleet import Fleet, Receiver, job, submit
from harness.scenario import Results, Scenario

PASSWORD = 'hidden-pässword'


def add(agent: Agent, name: str, *flags: str, typed: str = '') -> str:
    """Returns the error, or nothing."""
    done = subprocess.run([programs.OURS, 'alert', 'add', name, *flags], input=typed, capture_output=True, text=True, timeout=90,
                          env={**os.environ, 'NOMAD_ADDR': agent.url, 'NOMAD_TOKEN': agent.token}, cwd=host.WORK)
    return '' if done.returncode == 0 else done.stderr or 'no message'


def problems(agent: Agent, cause: str) -> dict[str, str]:
    return {one['Name']: one['Detail'] for one in agent.get('/v1/problems') or [] if one['Cause'] == cause}


class Beat(http.server.BaseHTTPRequestHandler):
    server: 'Switch'

    def do_GET(self) -> None:
        self.server.calls.append((self.path, self.headers['Authorization']))
        body = b'OK (not found)' if 'unknown' in self.path else b'OK'
        self.send_response(200)
        self.send_header('Content-Length', str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_: Any) -> None:
        pass


class Switch(http.server.ThreadingHTTPServer):
    """A dead man's switch. It answers the call of an unknown check as Healthchecks does."""
    URL = 'http://127.0.0.1:7001'

    def __init__(self) -> None:
        super().__init__(('127.0.0.1', 7001), Beat)
        self.calls: list[tuple[str, str | None]] = []
        threading.Thread(target=self.serve_forever, daemon=True).start()


class Mailbox:
    """Starts harness/mail_server.py with a certificate for 127.0.0.1, and reads what it prints."""

    def __init__(self) -> None:
        host.shell(f'cd {host.WORK}; openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=mail '
                   '-addext subjectAltName=IP:127.0.0.1 -keyout mail.key -out mail.pem 2>/dev/null')
        host.start('mail', programs.ROOT / 'tests/scenarios/harness/mail_server.py', PASSWORD)
        host.until('the mail server listens', lambda: self.printed('ready'))

    def printed(self, key: str) -> list[Any]:
        return [json.loads(line) for line in (host.WORK / 'mail.log').read_text().split('\n')[:-1] if line.startswith(f'{{"{key}"')]

    def about(self, to: str, subject: str) -> list[Any]:
        mails = [email.message_from_string(one['mail'], policy=email.policy.default) for one in self.printed('to') if f'{to}@example.com' in one['to']]
        return [one for one in mails if subject in one['Subject']]


def mail(results: Results) -> None:
    box = Mailbox()
    block = (f'ui {{\nlabel {{ text = "Köln\\n.\\nBcc: x@example.org" }}\n}}\nalert "block" {{\nsmtp = "smtps://127.0.0.1"\nca_file = "{host.WORK}/mail.pem"\n'
             f'username = "nomad@example.com"\npassword = "{PASSWORD}"\nto = ["block@example.com"]\nhold = "0s"\n}}')
    with Agent(False, more=block) as agent:
        def store(name: str, server: str, to: str, password: str = PASSWORD, ca: tuple[str, ...] = ('-ca-file', 'mail.pem')) -> None:
            results.equal(f'the error of adding {name}', add(agent, name, '-smtp', f'smtp://{server}', '-username', 'nomad@example.com', '-password', '-',
                                                             '-to', to, '-hold', '0s', '-replace', *ca, typed=password + '\n'), '')

        for server, ca, words in (('127.0.0.1:25', ('-ca-file', 'mail.pem'), 'does not offer STARTTLS'), ('127.0.0.1', (), 'certificate'),
                                  ('127.0.0.2', ('-ca-file', 'mail.pem'), 'certificate')):
            store('ops', server, 'ops@example.com', ca=ca)
            code, said = agent.command('alert', 'test', 'ops')
            results.check(code == 1 and words in said, f'the test of {server} with {ca} says: {said}')
        results.equal('the logins at servers that are not verified', box.printed('login'), [])

        store('ops', '127.0.0.1', 'ops@example.com', 'wrong')
        store('team', '127.0.0.1', 'grey@example.com,nobody@example.com,ada@example.com')
        submit(agent, job('huge', memory=NOWHERE))
        await_state('both refusals are problems', lambda: 'refused the login: 535' in (found := problems(agent, 'webhook_refuses')).get('ops', '')
                   and 'nobody@example.com: 550' in found.get('team', ''))
        host.until('the deferred recipient has the alert', lambda: box.about('grey', 'job huge'))
        results.equal('the copies for the recipient beside it', len(box.about('ada', 'job huge')), 1)
        first = host.until('the block has sent the alert', lambda: box.about('block', 'job huge'))[0]
        results.equal('its subject', first['Subject'], '[Köln . Bcc: x@example.org] job huge: blocked (0 of 1)')
        results.check(first['Bcc'] is None and not first.defects and first['Date'].datetime is not None, f'its headers: {first}')
        text = first.get_content().replace('\r\n', '\n')
        results.check(text.startswith('[Köln\n.\nBcc: x@example.org]\n') and 'memory' in text, f'its text: {text}')
        store('ops', '127.0.0.1', 'ops@example.com')
        host.until('the message that was kept arrives with the right password', lambda: box.about('ops', 'job huge'))
        results.check('hidden-' not in json.dumps(agent.get('/v1/agent/self')) + (host.WORK / 'ours.log').read_text(), 'the password is shown')


def unprotected(results: Results) -> None:
    """Its port is not on loopback. The scenario `alert-mail` adds receivers to an agent whose port is."""
    api = Fleet(1, 0).api
    said = add(api, 'far', '-webhook', Receiver.URL)
    results.check('without ACLs' in said, f'anybody may add a receiver: {said}')
    results.equal('the receivers', api.get('/v1/alerts')['Rules'], None)


def secrets(results: Results) -> None:
    hooks, switch = Receiver(), Switch()
    fleet = Fleet(3, 0, hooks.block(), BOSS, 'log_retention = "1h"')
    api = next(one for one in fleet.servers if one is not fleet.leader())
    host.write('hook.txt', f'{hooks.URL}/hidden-path?hidden-query\n')
    flags = ['-webhook', '@hook.txt', '-authorization', '-', '-heartbeat', '-', '-hold', '0s']
    typed = f'Bearer hidden-key\n{switch.URL}/hidden-beat\n'
    host.until('the receiver is stored', lambda: not add(api, 'ops', *flags, typed=typed))
    results.check('exists' in add(api, 'ops', *flags, typed=typed), 'a receiver is replaced unasked')
    results.check('alert block' in add(api, 'json', *flags, typed=typed), 'a receiver takes the name of a block')
    operator = new_token(api, 'operator', 'operator { policy = "write" }')
    results.equal("the status for an operator's token", ask_as(operator, api, '/v1/alerts/receiver/other', {'Webhook': hooks.URL})[0], 403)
    results.equal('the first heartbeat', host.until('there is a heartbeat', lambda: switch.calls)[0], ('/hidden-beat', None))

    old = api.get('/v1/operator/keyring/keys')[0]['KeyID']
    results.equal('the rotation', api.command('operator', 'root', 'keyring', 'rotate', '-full')[0], 0)
    host.until('the old key can be removed', lambda: api.ask(f'/v1/operator/keyring/key/{old}', method='DELETE')[0] == 200)
    for server in fleet.servers:
        results.equal(f'the test at {server.name}', server.command('alert', 'test', 'ops'), (0, 'The receiver has accepted the test message\n'))
    results.equal('what the webhook got', {(path, headers['Authorization']) for path, headers, _ in hooks.taken}, {('/hidden-path?hidden-query', 'Bearer hidden-key')})

    shown = {}
    for words in (['alert', 'list'], ['alert', 'list', '-json'], ['history'], ['operator', 'log'], ['operator', 'sql', 'SELECT * FROM record'],
                  ['operator', 'sql', 'SELECT * FROM variable'], ['var', 'list'], ['operator', 'snapshot', 'save', 'state.snap'],
                  ['operator', 'debug', '-duration', '2s', '-interval', '1s']):
        code, shown[' '.join(words)] = api.command(*words)
        results.equal(f'the exit code of {words}', code, 0)
    results.check('receiver ops' in shown['history'] and 'ReceiverChanged' in shown['operator log'] and 'stored' in shown['alert list'], f'it is missing: {shown}')
    files = {str(path): path.read_bytes() for pattern in ('s?.log', 's?/server/**/*', 'state.snap') for path in host.WORK.glob(pattern) if path.is_file()}
    with tarfile.open(next(host.WORK.glob('nomad-debug*.tar.gz'))) as bundle:
        files.update({one.name: part.read() for one in bundle if (part := bundle.extractfile(one))})
    files.update({name: text.encode() for name, text in shown.items()})
    forms = [b'hidden-', *(base64.b64encode(b'hidden-path?hidden-query'[start:][:15]) for start in range(3))]
    results.equal('the places with a secret', [name for name, data in files.items() if any(form in data for form in forms)], [])

    results.equal('alert remove', api.command('alert', 'remove', 'ops')[0], 0)
    results.equal('the status of its test', api.ask('/v1/alerts/test/ops', {})[0], 404)
    host.until('its variable is gone', lambda: 'alert-receivers' not in api.command('operator', 'sql', 'SELECT path FROM variable')[1])
    results.equal('the restore', api.command('operator', 'snapshot', 'restore', 'state.snap')[0], 0)
    host.until('the restored receiver works', lambda: api.ask('/v1/alerts/test/ops', {})[0] == 200)


def outage(results: Results) -> None:
    hooks, switch = Receiver(), Switch()
    fleet = Fleet(3, 0, f'alert "typo" {{\nheartbeat = "{switch.URL}/unknown"\n}}', BOSS, patient=True)
    api = fleet.api
    host.until('the receiver is stored', lambda: not add(api, 'ops', '-webhook', f'{hooks.URL}/json', '-heartbeat', f'{switch.URL}/ops?status=up'))
    await_state('the wrong heartbeat URL is a problem', lambda: 'not found' in problems(api, 'heartbeat_failed').get('typo', ''), 150)
    host.until('the right one was called twice', lambda: switch.calls.count(('/ops?status=up', None)) == 2)

    for server in fleet.servers:
        server.stop()
    began = time.time()
    switch.calls.clear()
    api.start()
    host.until('the server says that it is alone', lambda: 'leader' in hooks.alerts(), 120)
    results.equal('the heartbeats without a leader', switch.calls, [])
    for server in fleet.servers[1:]:
        server.start()
    host.until('there is a leader', fleet.leader)
    lasted = time.time() - began
    host.until('both ends are announced, and the heartbeat is back', lambda: {'cluster', 'leader'} <= set(hooks.alerts('resolved')) and switch.calls)
    told = [one['Summary'] for one in hooks.messages('resolved') if 'outage' in one['Summary']]
    found = re.fullmatch(r'Resolved: an outage of the cluster lasted (\d+)m(\d+)s', '\n'.join(told))
    results.check(found is not None and abs(60 * int(found[1]) + int(found[2]) - lasted) < 20, f'after {lasted} s: {told}')
    host.until('the history has the outage', lambda: 'an outage of the cluster lasted' in api.command('history')[1])
    results.check('typo' in problems(api, 'heartbeat_failed'), 'a new leader forgets that a heartbeat fails')


SCENARIOS = [Scenario('alert-mail', ['aiosmtpd', 'openssl'], mail), Scenario('alert-secrets', [], secrets), Scenario('alert-outage', [], outage),
             Scenario('alert-unprotected', [], unprotected)]
