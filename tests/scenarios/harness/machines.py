# SPDX-License-Identifier: MPL-2.0
"""Bare machines on one switch: each has its own network, host name, /etc and /var/lib."""
import json
import os
import pathlib
import re
import shlex
import signal
import subprocess

from harness import host, programs
from harness.client import Client, Target

SWITCH = '10.8.0.254'  # the scenario's own address


def plug_in_switch() -> None:
    # A bridge otherwise takes the address of a port, and changes it when that machine is lost.
    host.shell(f"""ip link add switch address 02:00:00:00:00:fe type bridge; ip address add {SWITCH}/24 dev switch; ip link set switch up
        mkdir {host.WORK}/bin; ln -s {programs.OURS} {host.WORK}/bin/nomad""")


class Machine(Client):
    COMMAND_SECONDS_MAX = 120

    def __init__(self, name: str, number: int) -> None:
        self.name, self.number, self.ip, self.home = name, number, f'10.8.0.{number}', host.WORK / name
        self.agent: subprocess.Popen[bytes] | None = None
        self.home.mkdir()
        host.shell(f'cp -a /etc {self.home}/etc; rm -rf {self.home}/etc/nomad.d; mkdir {self.home}/lib')
        self.power_on()

    def power_on(self) -> None:
        self.hold([], 'echo made; exec sleep infinity')

    def hold(self, options: list[str], script: str) -> None:
        """Starts the process that holds the namespaces. Its script prints `made` when they are ready."""
        self.holder = subprocess.Popen(['unshare', '--net', '--mount', '--uts', *options, 'sh', '-ec', f"""hostname {self.name}
            mount --bind {self.home}/etc /etc; mount --bind {self.home}/lib /var/lib; {script}"""], stdout=subprocess.PIPE)
        assert self.holder.stdout and self.holder.stdout.readline() == b'made\n'
        host.shell(f'ip link add m{self.number} master switch up type veth peer name eth0 netns {self.holder.pid}')
        self.ok(f'ip link set lo up; ip address add {self.ip}/24 dev eth0; ip link set eth0 up')

    def words(self, script: str) -> list[str]:
        return ['nsenter', '-t', str(self.holder.pid), '--net', '--mount', '--uts', f'--wd={self.home}', 'env', '-i',
                f'HOME={self.home}', f'PATH={host.WORK}/bin:{os.environ["PATH"]}', 'sh', '-ec', script]

    def run(self, script: str) -> tuple[int, str]:
        done = subprocess.run(self.words(script), stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                              text=True, timeout=self.COMMAND_SECONDS_MAX)
        return done.returncode, done.stdout

    def ok(self, script: str) -> str:
        code, said = self.run(script)
        assert code == 0, f'{self.name}$ {script}: {said}'
        return said

    def target(self) -> Target:
        """What the machine's own `nomad` command would ask."""
        stored = self.home / '.config/nomad/contexts.json'
        contexts = json.loads(stored.read_text()) if stored.exists() else {}
        context = (contexts.get('Contexts') or {}).get(contexts.get('Current'), {'Address': 'http://127.0.0.1:4646'})
        return Target((context['Address'], *(context.get('Fallbacks') or [])), context.get('Token', ''), context.get('Authority', ''),
                      context.get('TLSServerName', ''), self.holder.pid)

    def set_up(self, command: str) -> str:
        """Runs `nomad cluster init` or `join` in the foreground, and returns what it prints before its agent's log."""
        log = host.WORK / f'{self.name}.log'
        before = log.stat().st_size if log.exists() else 0
        script = re.sub(r'(sudo )?(nomad cluster \w+)', r'exec \2 -foreground', command)
        agent = self.agent = host.start(self.name, *self.words(script), stdin=subprocess.DEVNULL)

        def said() -> str:
            return log.read_bytes()[before:].decode()
        host.until(f'{self.name} is set up', lambda: agent.poll() is not None or re.search('new tickets|has joined|been started', said()))
        assert agent.poll() is None, f'{self.name}$ {command}: {said()}'
        return said()

    def crash(self) -> None:
        assert self.agent
        os.kill(int(pathlib.Path(f'/proc/{self.agent.pid}/task/{self.agent.pid}/children').read_text()), signal.SIGKILL)
        self.agent.wait()

    def files(self) -> str:
        return self.run('find /etc/nomad.d /var/lib/nomad .config 2>/dev/null')[1]

    def write(self, path: str, text: str) -> None:
        self.ok(f'printf %s {shlex.quote(text)} >{path}')

    def token(self) -> str:
        return self.target().token


def join_command(printed: str, role: str) -> str:
    return re.findall(rf'nomad cluster join (?:-server )?nomad-{role}-\S+', printed)[0]


def recovery_key(printed: str) -> str:
    return re.findall(r'^    (\S{43}=)$', printed, re.M)[0]
