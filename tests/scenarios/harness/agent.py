# SPDX-License-Identifier: MPL-2.0
"""An agent that is server and client, of this program or of HashiCorp's, on the default ports."""
import contextlib
import os
import pathlib
import pty
import re
import subprocess
import termios
from typing import Any

from harness import host, programs
from harness.client import Client, Target

JOBS = programs.ROOT / 'tests/scenarios/jobs'
URL = 'http://127.0.0.1:4646'
# Nothing asks for updates or for a cloud's metadata.
CONFIG = """
name                 = "one"
data_dir             = "{data}"
disable_update_check = true
advertise {{
  http = "{address}"
  rpc  = "{address}"
  serf = "{address}"
}}
server {{
  enabled          = true
  bootstrap_expect = 1
  default_scheduler_config {{ memory_oversubscription_enabled = true }}
}}
client {{
  enabled           = true
  network_interface = "eth0"
  cpu_total_compute = 20000
  memory_total_mb   = 8000
  cni_path          = "{cni}"
  options           = {{ "fingerprint.denylist" = "env_aws,env_gce,env_azure,env_digitalocean" }}
  {client}
}}
consul {{
  server_auto_join = false
  client_auto_join = false
  auto_advertise   = false
  {consul}
}}
plugin "raw_exec" {{
  config {{ enabled = true }}
}}
plugin "docker" {{
  config {{
    endpoint    = "{docker}"
    infra_image = "pause:1"
    gc {{ image = false }}
  }}
}}
{more}
"""
# HashiCorp Nomad copies these directories for each task.
SMALL_ROOT = f'chroot_env = {{ "{host.WORK}/tools" = "/bin", "{host.WORK}/etc" = "/etc" }}'


def job_file(name: str) -> pathlib.Path:
    """The job of that name in tests/scenarios/jobs or tests/real/jobs."""
    return next(path for folder in (JOBS, programs.ROOT / 'tests/real/jobs') if (path := folder / f'{name}.nomad').exists())


def cni_plugins() -> pathlib.Path:
    """Debian's plugins report no version, which HashiCorp Nomad needs."""
    folder = host.WORK / 'cni'
    folder.mkdir(exist_ok=True)
    for plugin in pathlib.Path('/usr/lib/cni').iterdir():
        wrapper = folder / plugin.name
        wrapper.write_text(f'#!/bin/sh\n[ -z "$CNI_COMMAND" ] || exec {plugin}\necho "CNI {plugin.name} plugin v1.1.1"\n')
        wrapper.chmod(0o755)
    return folder


class Agent(Client):
    url = URL

    def __init__(self, official: bool, client: str = '', more: str = '', token: str = '', consul: str = '') -> None:
        self.name = 'official' if official else 'ours'
        self.program = programs.path('nomad') if official else programs.OURS
        self.data = host.WORK / self.name
        self.token = token
        self.config = host.write(f'{self.name}.hcl', CONFIG.format(
            data=self.data, address=host.ADDRESS, cni=cni_plugins(), docker=host.DOCKER, client=client, more=more,
            consul=consul))

    def __enter__(self) -> 'Agent':
        self.start()
        return self

    def __exit__(self, *_: object) -> None:
        for job in self.get('/v1/jobs') or []:
            self.ask(f'/v1/job/{job["ID"]}', method='DELETE')
        self.watch('all tasks have ended', '/v1/allocations', lambda found: all(one['ClientStatus'] in ('complete', 'failed') for one in found))
        self.ask('/v1/client/gc')
        self.stop()

    def start(self) -> None:
        self.process = host.start(self.name, self.program, 'agent', '-config', self.config)
        if self.token:
            host.until('there is a first token', lambda: self.ask('/v1/acl/bootstrap', {'BootstrapSecret': self.token})[0] == 200)
        host.until(f'the node of {self.name} is ready', lambda: self.process.poll() is not None or [
            node for node in self.get('/v1/nodes') or [] if node['Status'] == 'ready'])
        assert self.process.poll() is None, f'{self.name} has ended'

    def stop(self) -> None:
        self.process.kill()
        self.process.wait()

    def ask(self, path: str, body: Any = None, method: str | None = None) -> tuple[int, Any]:
        return host.http(self.url + path, body, method, {'X-Nomad-Token': self.token})

    def target(self) -> Target:
        return Target((self.url,), self.token, (host.WORK / 'ca/ca.pem').read_text() if self.url.startswith('https') else '')

    def command(self, *words: Any, program: str | None = None) -> tuple[int, str]:
        done = subprocess.run([program or self.program, *words], env={**os.environ, 'NOMAD_ADDR': self.url, 'NOMAD_TOKEN': self.token},
                              capture_output=True, text=True, timeout=90, cwd=host.WORK)
        return done.returncode, done.stdout + done.stderr

    def on_terminal(self, answer: str, *words: str, cwd: pathlib.Path = host.WORK) -> tuple[int, str]:
        """Runs a command on a terminal, and types the answer. Returns its exit code and its output."""
        ours, theirs = pty.openpty()
        termios.tcsetwinsize(ours, (30, 500))
        os.write(ours, f'{answer}\n'.encode())
        said = b''
        with subprocess.Popen([self.program, *words], env={**os.environ, 'NOMAD_ADDR': self.url}, cwd=cwd,
                              stdin=theirs, stdout=theirs, stderr=theirs) as command:
            os.close(theirs)
            with contextlib.suppress(OSError):  # the terminal's end is an error
                while chunk := os.read(ours, 4096):
                    said += chunk
        os.close(ours)
        return command.returncode, said.decode()

    def run(self, job: str, *flags: str) -> None:
        code, said = self.command('job', 'run', '-detach', *flags, job_file(job))
        assert code == 0, f'{self.name} refuses {job}: {said}'

    def allocations(self, job: str) -> list[Any]:
        return sorted(self.get(f'/v1/job/{job}/allocations') or [], key=lambda one: one['CreateIndex'])

    def wait(self, job: str, *statuses: str) -> list[Any]:
        """Waits until each group of the job has an allocation with one of these statuses, and returns them."""
        groups = len(self.get(f'/v1/job/{job}')['TaskGroups'])

        def reached(allocations: list[Any]) -> list[Any]:
            newest_first = reversed(sorted(allocations, key=lambda one: one['CreateIndex']))
            found = {one['TaskGroup']: one for one in newest_first if one['ClientStatus'] in statuses}
            return list(found.values()) if len(found) == groups else []
        try:
            return self.watch(f'{job} is {statuses[0]} on {self.name}', f'/v1/job/{job}/allocations', reached)
        except TimeoutError as error:
            failed = [one.get('FailedTGAllocs') for one in self.get(f'/v1/job/{job}/evaluations')]
            raise TimeoutError(f'{error}: {[last_events(one) for one in self.allocations(job)] or failed}') from None

    def logs(self, allocation: Any, task: str) -> str:
        return str(self.ask(f'/v1/client/fs/logs/{allocation["ID"]}?task={task}&type=stdout&plain=true')[1])

    def output(self, job: str) -> dict[str, str]:
        """The lines "key=value" that the tasks of a batch job print, without ids and dynamic ports."""
        seen = {}
        for one in self.wait(job, 'complete', 'failed'):
            place = f'{job}/{one["TaskGroup"]}'
            seen[place] = one['ClientStatus'] + ('' if one['ClientStatus'] == 'complete' else f' {last_events(one)}')
            for task in one['TaskStates']:
                text = self.logs(one, task).replace(one['ID'], 'ID').replace(str(self.data), 'DATA')
                for key, value in re.findall(r'^(\S+?)=(.*?)\r?$', re.sub(r'\b(2\d|3[01])\d{3}\b', 'PORT', text), re.M):
                    seen[f'{place}/{task}/{key}'] = value
        return seen


def last_events(allocation: Any) -> dict[str, list[str]]:
    return {task: [event['DisplayMessage'] for event in state['Events'] or []][-3:]
            for task, state in (allocation['TaskStates'] or {}).items()}
