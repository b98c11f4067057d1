#!/usr/bin/env -S python3 -B
# SPDX-License-Identifier: MPL-2.0
"""What commands print on a terminal, and that a pipe gets what the last release prints; see README.md."""
import contextlib
import difflib
import json
import os
import pty
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
import termios
from pathlib import Path

from agents import CLIENT, PATIENCE, PROGRAM, SECRET, Agent, Count, seclusion, server, until

RELEASED = os.path.abspath(os.environ.get('NOMAD_RELEASED_BIN', 'build/nomad-5098d0cc7'))
JOB = """job "{name}" {{
  group "g" {{
    network {{
      port "http" {{}}
    }}
    {more}
    task "t" {{
      driver = "raw_exec"
      config {{
        command = "/bin/sleep"
        args    = ["1000"]
      }}
    }}
  }}
}}
"""
SITE = 'service {{\nname = "site"\nprovider = "nomad"\nport = "http"\ningress {{ host = "{}" }}\n}}'
# Times and sizes that change between two runs of a command.
CHANGING = re.compile(r'[\ddhms.]+ (ago|old|from now)|[\d.]+ ([KMGT]iB|MHz|B)\b')


class Shell:
    def __init__(self, directory: str, agent: Agent, count: Count) -> None:
        self.directory, self.count = directory, count
        self.environment = {'PATH': '/usr/bin:/bin', 'HOME': directory, 'TZ': 'UTC', 'NOMAD_TOKEN': SECRET, **seclusion(directory),
                            'NOMAD_ADDR': f'http://127.0.0.1:{agent.http}', 'NOMAD_VAR_python': sys.executable,
                            'NOMAD_VAR_plugin': os.path.abspath('tests/surface/storage_plugin.py')}

    def write(self, name: str, text: str) -> None:
        Path(self.directory, name).write_text(text)

    def run(self, line: str, on_terminal: tuple[str, ...] = (), program: str = PROGRAM) -> tuple[int, str, str]:
        """The exit code, what the terminal shows, and what the streams that are not on it have."""
        ours, theirs = pty.openpty()
        termios.tcsetwinsize(ours, (50, 120))
        shown = b''
        with tempfile.TemporaryFile('w+') as piped:
            streams = {name: theirs if name in on_terminal else piped for name in ('stdout', 'stderr')}
            with subprocess.Popen(['timeout', str(PATIENCE), program, *shlex.split(line)], cwd=self.directory, env=self.environment,
                                  stdin=subprocess.DEVNULL, **streams) as command:
                os.close(theirs)
                with contextlib.suppress(OSError):  # the terminal's end is an error
                    while chunk := os.read(ours, 4096):
                        shown += chunk
            os.close(ours)
            piped.seek(0)
            return command.returncode, shown.decode().replace('\r\n', '\n'), piped.read()

    def do(self, line: str) -> str:
        code, _, text = self.run(line)
        assert code == 0, f'{line}: {text}'
        return text

    def awaits(self, line: str, pattern: str) -> None:
        assert re.search(pattern, text := until(lambda: self.run(line)[2], lambda text: re.search(pattern, text))), f'{line}: {text}'

    def shows(self, line: str, *patterns: str, lacks: str = 'Unexpected response|occurred', code: int = 0) -> None:
        ended, text, _ = self.run(line, ('stdout', 'stderr'))
        faults = [f'no {one!r}' for one in patterns if not re.search(one, text, re.M)]
        faults += [f'has {found[0]!r}' for found in [re.search(lacks, text, re.M)] if found]
        faults += [f'exit code {ended}'] * (ended != code)
        self.count.check(f'on a terminal: {line}', faults and [*faults, text])


def prepare(shell: Shell) -> None:
    shell.awaits('node status', 'ready')
    shell.do('volume create host.hcl')
    path = shell.do("volume status -t '{{.HostPath}}' made").strip()
    Path(path, 'rows').write_bytes(os.urandom(3 << 20))
    shell.write('saved.hcl', Path(shell.directory, 'host.hcl').read_text().replace('made', 'saved') + f'backup {{ to = "{shell.directory}/backups" }}')
    shell.do('volume create saved.hcl')
    shell.do('volume backup saved')
    shell.do('job run -detach -var type=host -var source=made user.nomad')
    shell.write('site.nomad', JOB.format(name='site', more=SITE.format('shop.example.com')))
    shell.write('wide.nomad', JOB.format(name='wide', more='constraint {\nattribute = "${node.class}"\nvalue = "none"\n}'))
    shell.write('bad.nomad', JOB.format(name='bad', more=SITE.format('https://shop.example.com')))
    shell.write('umlaut.nomad', JOB.format(name='bad', more=SITE.format('bücher.example')))
    for name in ('site', 'wide', 'yearly'):
        shell.do(f'job run -detach {name}.nomad')
    shell.do('job periodic force -detach yearly')
    shell.awaits('job status', r'(?s)site [^\n]*running.*user [^\n]*healthy.*wide [^\n]*blocked.*yearly/periodic[^\n]*dead')


def lists(shell: Shell) -> None:
    for line, code in (('', 1), ('help', 0)):
        shell.shows(line, r'\A.*\n\nStart here:\n +compose .*\n +why .*\n +doctor ', r'^Machines:\n(    .*\n)*    cluster ', lacks='Other commands', code=code)
    shell.shows('status', r'\AID .* URL$', r'^wide .*blocked(?s:.*)^user ', r'^site .* https://shop\.example\.com', r'^yearly \(1 run\) ', lacks='periodic-')
    shell.shows('status -verbose', '^yearly/periodic-')
    shell.shows('node status', r'Name +Address .* CPU +Memory +Disk$', r' one +127\.0\.0\.1 .* ready +\d+% +\d+% +\d+%$')
    shell.shows('node status one', r'^Address += 127\.0\.0\.1:\d+', r'^ID +Job ID +Task Group', r'^\w{8} +user +work ')
    shell.shows('volume status', r'^made .* one +ready +3\.\d MiB +none$', r'^saved .* one .* backup, \w+ ago \(in doubt\)$', lacks='CSI')
    shell.shows('volume status saved', r'^Node += one$', r'^Other Copy += backup \w{8}, .* \(lost with the node')
    code = shell.run('doctor')[0]
    shell.shows('doctor', r'(?s)^warning +loss +without one: volume made \(3\.\d MiB\) loses all data.*^risk +outage +without one: job site',
                r'^ok +servers +1 voting', r'^ok +.*clocks, disk.*-verbose', lacks=r'^ok .*los[es]|^ok +clocks ', code=code)
    shell.shows('doctor -verbose', r'^ok +clocks ', r'^risk +data ', lacks=r'^ok .*loses', code=code)
    losses = [(one['Verdict'], 'loses all data' in one['Text']) for one in json.loads(shell.run('doctor -json', ('stdout',))[1])['Findings']
              if one['Check'] == 'loss']
    shell.count.check('the JSON of doctor on a terminal', [] if set(losses) == {('ok', False), ('warning', True)} else [losses])
    for verb in ('ps', 'ps -a', 'images', 'top', 'stats --no-stream', 'logs'):
        shell.shows(f'compose -p notes {verb}', r'\AProject "notes" is not running; .*\n\Z')


def refusals(shell: Shell) -> None:
    shell.shows('volume move made', r'\AError moving volume: cannot move volume "made": there is no other node\n\Z', code=1)
    shell.shows("job logs -grep ( site", r'\AError reading logs: grep: missing closing \): `\(`\n\Z', code=1)
    shell.shows('job status -token 11111111-1111-1111-1111-111111111111', 'Error querying jobs: the agent refuses: ', code=1)
    for verb, code in (('run', 1), ('validate', 1), ('plan', 255)):
        shell.shows(f'job {verb} bad.nomad', r'Task group g: Service site: ingress host must', r'is\s+a\s+URL', code=code)
    shell.shows('job run umlaut.nomad', 'Punycode', code=1)
    _, shown, _ = shell.run('volume move made', ('stderr',))
    _, _, captured = shell.run('volume move made', ('stdout',))
    shell.count.check('stderr decides the form of an error', [] if 'code: 500' in captured and 'code' not in shown else [shown, captured])


def pipes(shell: Shell) -> None:
    if not os.access(RELEASED, os.X_OK):
        print('skipped: the output of the last release in a pipe: needs NOMAD_RELEASED_BIN', flush=True)
        return

    def lines(line: str, program: str) -> list[str]:
        code, _, text = shell.run(line, program=program)
        if line == 'doctor':  # its other checks may grow, and it warns of volumes without a copy
            text = '\n'.join(one for one in text.splitlines() if re.match(r'Verdict|\w+ +(loss|clocks) ', one) and 'loses all data' not in one)
        if line == 'help':
            text = '\n'.join(re.findall(r'^\w.*:$|^    (?:run|stop|status|acl|compose|why) ', text, re.M))
        return [*(' '.join(CHANGING.sub('N', one).split()) for one in text.splitlines()), f'exit {code}']

    def differences(line: str) -> list[str]:
        # The state may change between the two commands.
        return until(lambda: list(difflib.unified_diff(lines(line, RELEASED), lines(line, PROGRAM), lineterm=''))[2:], lambda found: not found)

    for line in ('help', 'status', 'job status', 'node status', 'node-status', 'node status one', 'volume status', 'volume status made',
                 'doctor', 'compose -p notes ps', 'compose -p notes images', 'compose -p notes logs', 'volume move made', 'volume delete none',
                 'job inspect -namespace none site', 'job status -token 11111111-1111-1111-1111-111111111111', 'job scale site g 1000000000'):
        shell.count.check(f'in a pipe: {line}', differences(line))


def volume_types(shell: Shell) -> None:
    shell.do('job run -detach storage.nomad')
    shell.awaits('plugin status disks', r'Controllers Healthy += 1(?s:.*)Nodes Healthy += 1')
    shell.do('volume create csi.hcl')
    for name in ('data', 'dat', 'spare'):
        shell.write('more.hcl', Path(shell.directory, 'host.hcl').read_text().replace('made', name))
        shell.do('volume create more.hcl')
    shell.shows('volume status dat', r'^Type += host')
    shell.shows('volume delete data', 'Both a CSI volume and a host volume', code=1)
    shell.shows('volume delete spar', 'not found', code=1)
    shell.shows('volume delete spare', r'for 7 days', r'nomad\s+volume\s+trash\s+-empty\s+\w{8}')
    shell.shows('volume delete -purge dat', 'Successfully', lacks='trash')
    # A script gets the CSI volume, as before.
    shell.do('volume delete data')
    shell.shows('volume status data', r'^Type += host')
    shell.do('volume delete data')
    shell.shows('volume status', '^made ', lacks='^dat|^spare')


def pruning(shell: Shell) -> None:
    with Agent(shell.directory, 'two', server(0, 'non_voting_server = true')) as two:
        shell.do(f'server join 127.0.0.1:{two.serf}')
        shell.awaits('server members', 'two.global')
    shell.awaits('server members', 'two.global .* (left|failed)')
    shell.shows('server force-leave -prune two.global', lacks='Warning')
    shell.shows('server force-leave -prune two.global', 'no server is named')


def main() -> None:
    count = Count()
    with tempfile.TemporaryDirectory() as directory:
        shutil.copytree('tests/surface/files', directory, dirs_exist_ok=True)
        with Agent(directory, 'one', server(1) + CLIENT) as agent:
            until(lambda: agent.ask('PUT', '/v1/acl/bootstrap', json.dumps({'BootstrapSecret': SECRET}), token='').status, lambda status: status == 200)
            shell = Shell(directory, agent, count)
            try:
                for part in (prepare, lists, refusals, pipes, volume_types):
                    part(shell)
            finally:
                agent.stop_tasks()
            pruning(shell)
    count.end()


if __name__ == '__main__':
    main()
