#!/usr/bin/env python3
# SPDX-License-Identifier: MPL-2.0
"""Runs the commands of commands.txt against an agent and compares what they print; see README.md."""
import difflib
import os
import re
import shutil
import subprocess
import sys
import tempfile

sys.dont_write_bytecode = True
from agents import CLIENT, PATIENCE, PROGRAM, SECRET, Agent, Count, free_ports, help_text, seclusion, server, until
from provider import Provider

TRANSCRIPT = 'tests/surface/commands.txt'
# `await TEXT COMMAND` repeats the command until it prints the text; `keep NAME COMMAND` sets $NAME to what it prints.
PRELUDE = '''
await() { text=$1; shift; until "$@" 2>&1 | grep -q -- "$text"; do sleep 0.02; done; }
keep() { name=$1; shift; echo "$name='$("$@")'" >>kept; }
. ./kept
'''
MASKS = [(re.compile(pattern, re.M), mask) for pattern, mask in [
    (r'\n.* not optimized, .*', ''),
    (r'\b[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}\b', '<uuid>'),
    (r'\d{4}-\d\d-\d\d([T ]\d\d:\d\d:\d\d(\.\d+)?(Z| \+0000 UTC| UTC)?)?', '<time>'),
    (r'\b\d{10}\b', '<seconds>'),
    (r'\b[0-9a-f]{32,}\b', '<digest>'),
    (r'\b[0-9a-f]{8}\b', '<id>'),
    (r'[A-Za-z0-9+/]{43}=', '<key>'),
    (r'\b[\ddhms.]+ ago', '<span>'),
    (r'\b[123]\d{4}\b', '<port>'),
    (r'((?:Index"?\s*[=:]|[Ee]ntry|[Ee]ntries 1 to|-check-index|index)\s+)\d+', r'\1<n>'),
    (r'(?<=\S) {2,}', '  '),
    (r' +$', ''),
]]


def output_of(command, directory, environment):
    ran = subprocess.run(['timeout', str(PATIENCE), 'sh', '-c', PRELUDE + command], cwd=directory, env=environment, text=True,
                         stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    text = ran.stdout.replace(directory, '<directory>').rstrip('\n')
    for pattern, mask in MASKS:
        text = pattern.sub(mask, text)
    return (text and text + '\n') + (f'[exit {ran.returncode}]\n' if ran.returncode else '')


def fits(golden, text):
    """In the golden text "..." stands for anything within a line, or alone for any number of lines."""
    lines = ['(?:.*\n)*' if line == '...\n' else '.*'.join(map(re.escape, line.split('...')))
             for line in golden.splitlines(True)]
    return re.fullmatch(''.join(lines), text)


def without_output(steps):
    """The commands of the program, and their spellings of v0.1.2, that no step shows succeeding."""
    page = help_text('-markdown')
    names = re.findall(r'^## (.*)', page, re.M) + re.findall(r'^v0\.1\.2: `(.*)`', page, re.M)
    assert names
    shown = set()
    for command, golden in steps:
        if command.startswith(('await', 'keep')) or golden == '...\n' or ('[exit ' in golden and '# never: ' not in command):
            continue
        words = command.partition('nomad ')[2] + ' '
        shown.add(max((name for name in names if words.startswith(name + ' ')), key=len, default=None))
    return [name for name in names if name not in shown]


def main():
    count = Count()
    head, *rest = re.split(r'^\$ (.*)\n', open(TRANSCRIPT).read(), flags=re.M)
    steps = list(zip(rest[::2], rest[1::2]))
    config = server(1, 'encrypt = "AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8="') + CLIENT
    with tempfile.TemporaryDirectory() as directory:
        shutil.copytree('tests/surface/files', directory, dirs_exist_ok=True)
        os.symlink(PROGRAM, directory + '/nomad')
        open(directory + '/kept', 'w').close()
        provider = Provider(directory)
        with (Agent(directory, 'one', config) as agent, Agent(directory, 'two', server(2) + CLIENT) as two,
              Agent(directory, 'three', server(2, f'server_join {{ retry_join = ["127.0.0.1:{two.serf}"] }}') + CLIENT) as three):
            until(lambda: agent.ask('GET', '/v1/status/leader').status, lambda status: status == 200)
            environment = {'PATH': f'{directory}:/usr/bin:/bin', 'HOME': directory, 'TZ': 'UTC', 'NOMAD_TOKEN': SECRET,
                           'NOMAD_ADDR': f'http://127.0.0.1:{agent.http}', 'SERF': f'127.0.0.1:{agent.serf}',
                           'AGENT': str(agent.process.pid), **seclusion(directory),
                           'TWO': f'http://127.0.0.1:{two.http}', 'TWO_RPC': f'127.0.0.1:{two.rpc}', 'THREE_RPC': f'127.0.0.1:{three.rpc}',
                           'PROVIDER': provider.url, 'JWT': provider.token(), 'CALLBACK': f'127.0.0.1:{free_ports()[0]}',
                           'PORTS': 'http = %d\nrpc = %d\nserf = %d' % free_ports(), 'NOMAD_VAR_python': sys.executable,
                           'NOMAD_VAR_plugin': os.path.abspath('tests/surface/storage_plugin.py')}
            try:
                printed = [output_of(command, directory, environment) for command, _ in steps]
            finally:
                agent.stop_tasks()
    for (command, golden), text in zip(steps, printed):
        same = fits(golden, text)
        head += f'$ {command}\n{golden if same else text}'
        count.check(command, [] if same else list(difflib.unified_diff(golden.splitlines(), text.splitlines(), lineterm=''))[2:])
    if '--update' in sys.argv:
        open(TRANSCRIPT, 'w').write(head)
    count.check('every command succeeds with known output', without_output(steps))
    count.end()


if __name__ == '__main__':
    main()
