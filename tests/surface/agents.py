# SPDX-License-Identifier: MPL-2.0
"""Agents of the program NOMAD_BIN on loopback, and the count of checks."""
import contextlib
import hashlib
import http.client
import os
import random
import signal
import socket
import sqlite3
import subprocess
import sys
import time

PROGRAM = os.path.abspath(os.environ.get('NOMAD_BIN', 'build/nomad'))
SECRET = '2b778dd9-f5f1-6f29-b4b4-9a5fa948757a'  # of the first token
PATIENCE = 30  # seconds
CRASH_LINES = 8
# Above the ports that the scheduler hands out, and below those of the kernel.
PORTS = random.sample(range(32001, 32766, 3), 255)


def until(attempt, good):
    """Repeats the attempt until its result is good or patience is over. Returns the last result."""
    end = time.monotonic() + PATIENCE
    while not good(result := attempt()) and time.monotonic() < end:
        time.sleep(0.02)
    return result


def free_ports():
    """Three in a row, and never the same again."""
    while True:
        first = PORTS.pop()
        try:
            for port in range(first, first + 3):
                socket.create_server(('127.0.0.1', port)).close()
            return first, first + 1, first + 2
        except OSError:
            continue


def seclusion(directory):
    """With this in its environment an agent finds no Consul and no container engine."""
    return dict.fromkeys(('CONSUL_HTTP_ADDR', 'DOCKER_HOST', 'CONTAINER_HOST'), f'unix://{directory}/none.sock')


class Answer:
    def __init__(self, status, headers=None, body=b''):
        self.status, self.headers, self.body = status, headers or {}, body
        self.text = body.decode(errors='replace')

    def __str__(self):
        return f'{self.status} {self.text[:400]}'


class Agent:
    """Runs inside a `with`."""

    def __init__(self, directory, name, config):
        self.name, self.directory = name, os.path.join(directory, name)
        self.http, self.rpc, self.serf = free_ports()
        os.mkdir(self.directory)
        with open(self.directory + '/agent.hcl', 'w') as file:
            file.write(f'name = "{name}"\ndata_dir = "{self.directory}/data"\nbind_addr = "127.0.0.1"\n'
                       'advertise {\n http = "127.0.0.1"\n rpc = "127.0.0.1"\n serf = "127.0.0.1"\n}\n'
                       f'ports {{\n http = {self.http}\n rpc = {self.rpc}\n serf = {self.serf}\n}}\n'
                       f'log_file = "{self.directory}/agent.log"\nacl {{ enabled = true }}\n{config}')

    def __enter__(self):
        environment = os.environ | seclusion(self.directory)
        with open(self.directory + '/output', 'w') as output:
            self.process = subprocess.Popen([PROGRAM, 'agent', '-config', self.directory + '/agent.hcl'],
                                            env=environment, stdout=output, stderr=output)
        if not until(lambda: self.ask('GET', '/v1/agent/health').status or self.process.poll(), bool):
            self.process.kill()
        if self.process.poll() is not None:
            sys.exit(open(self.directory + '/output').read())
        return self

    def __exit__(self, *error):
        self.process.send_signal(signal.SIGTERM)
        self.process.wait()

    def report_crash(self) -> None:
        """Ends the test if the agent has ended, since every later check would fail and hide the cause."""
        if self.process.poll() is None:
            return
        with open(self.directory + '/output', errors='replace') as output:
            for line in output.readlines()[-CRASH_LINES:]:
                print(f'failed: {self.name} ended with {self.process.returncode}: {line.rstrip()}', flush=True)
        sys.exit(1)

    def ask(self, method, target, body=None, token=SECRET, headers=None, read=http.client.HTTPResponse.read):
        connection = http.client.HTTPConnection('127.0.0.1', self.http, timeout=PATIENCE)
        try:
            connection.request(method, target, body, {'X-Nomad-Token': token, **(headers or {})})
            answer = connection.getresponse()
            return Answer(answer.status, answer.headers, read(answer) if answer.status < 300 else answer.read())
        except (OSError, http.client.HTTPException) as error:
            return Answer(0, body=repr(error).encode())
        finally:
            connection.close()

    def data_token(self, alloc):
        """What the servers give to the node that takes over the data of an allocation of this one."""
        with contextlib.closing(sqlite3.connect(f'file:{self.directory}/data/client/state.db?mode=ro', uri=True)) as db:
            secret, = db.execute("select value from kept where key = 'node_secret'").fetchone()
        return hashlib.sha256(f'{secret}\ndata of {alloc}'.encode()).hexdigest()

    def stop_tasks(self):
        """Tasks outlive their agent, so they are stopped before it, and their directories unmounted."""
        self.ask('PUT', f'/v1/node/{self.name}/drain', '{"DrainSpec":{"Deadline":-1}}')
        until(lambda: self.ask('PUT', '/v1/client/gc') and os.listdir(self.directory + '/data/alloc'), lambda left: not left)


def help_text(*arguments):
    return subprocess.run([PROGRAM, 'help', *arguments], capture_output=True, text=True, check=True).stdout


def server(count, more=''):
    return f'server {{\n enabled = true\n bootstrap_expect = {count}\n{more}\n}}\n'


CLIENT = '''client {
  enabled           = true
  network_interface = "lo"
  cpu_total_compute = 4000
  memory_total_mb   = 4096
  options           = { "driver.allowlist" = "raw_exec" }
}
plugin "raw_exec" {
  config { enabled = true }
}
'''


class Count:
    def __init__(self):
        self.passed = self.failed = 0

    def check(self, name, faults):
        for fault in faults:
            print(f'  {fault}')
        if faults:
            print(f'failed: {name}', flush=True)
        self.passed, self.failed = self.passed + (not faults), self.failed + bool(faults)

    def end(self):
        print(f'{self.passed} passed, {self.failed} failed')
        sys.exit(self.failed > 0)
