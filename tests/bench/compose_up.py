#!/usr/bin/env python3
# SPDX-License-Identifier: MPL-2.0
"""`compose up -d` of ten services with Docker Compose and with us, in turn. Both have the image already. Needs root."""
import json
import os
import pathlib
import statistics
import subprocess
import sys
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / 'scenarios'))
from features.compose.compose_judge import JUDGE_NEEDS  # noqa: E402
from harness import host, programs, runner  # noqa: E402
from harness.fleet import Member  # noqa: E402
from kernel.containers import IMAGE, node, push_tools  # noqa: E402

COUNT = 10
ROUNDS = int(os.environ.get('BENCH_ROUNDS', 3))
STEPS = {'first': 1, 'one service changed': 2, 'unchanged': 2}  # and the edition of the first service
SERVICE = {'image': IMAGE, 'restart': 'unless-stopped', 'command': ['sh', '-c', 'trap exit TERM; sleep 1000 & wait']}


def write_project(name: str, count: int, edition: int) -> None:
    services = {f's{i}': {**SERVICE, 'environment': {'EDITION': edition if i == 0 else 1}} for i in range(count)}
    host.write('project/compose.yaml', json.dumps({'name': name, 'services': services}))


def compose(program: list[str], *words: str) -> str:
    done = subprocess.run([*program, *words], cwd=host.WORK / 'project', capture_output=True, text=True, stdin=subprocess.DEVNULL)
    assert done.returncode == 0, f'{program} {words}: {done.stdout}{done.stderr}'
    return done.stdout


def measure(api: Member, program: list[str], name: str) -> dict[str, float]:
    out: dict[str, float] = {}
    before: set[str] = set()
    for (step, edition), new in zip(STEPS.items(), (COUNT, 1, 0), strict=True):
        write_project(name, COUNT, edition)
        begin = time.monotonic()
        compose(program, 'up', '-d')
        out[step] = time.monotonic() - begin
        running = set(compose(program, 'ps', '-q', '--status', 'running').split())
        assert (len(running), len(running - before)) == (COUNT, new), f'{program}, {step}: {before} became {running}'
        before = running
        host.until('no deployment runs', lambda: all(one['Status'] != 'running' for one in api.get('/v1/deployments') or []))
    compose(program, 'down')
    return out


def start_node() -> Member:
    host.prepare()
    push_tools()
    api = node('builtin')
    assert api.command('network', 'enable')[0] == 0
    path = f'/v1/node/{api.get("/v1/nodes")[0]["ID"]}'
    host.until('the node is in the network', lambda: api.get(path)['Attributes'].get('network.cluster'))
    (host.WORK / 'project').mkdir()
    os.environ.update(DOCKER_HOST=host.DOCKER, NOMAD_ADDR=api.url, HOME=str(host.WORK))
    return api


def compare() -> None:
    api = start_node()
    host.start_dockerd('--storage-driver', 'overlay2')
    sides = [[programs.OURS, 'compose'], [programs.path('docker-compose')]]
    write_project('warm', 1, 1)
    for program in sides:
        compose(program, 'up', '-d')
        compose(program, 'down')
    rounds = [[measure(api, program, f'round{number}') for program in sides] for number in range(ROUNDS)]
    print(f'{f"compose up -d of {COUNT} services":32}{"ours (s)":>10}{"Docker (s)":>12}{"Docker/ours":>13}')
    for step in STEPS:
        ours, theirs = (statistics.median(times[step] for times in side) for side in zip(*rounds, strict=True))
        print(f'{step:32}{ours:10.3f}{theirs:12.3f}{theirs / ours:13.2f}')


if __name__ == '__main__':
    if sys.argv[1:] == ['--inside']:
        compare()
    elif missing := programs.install(JUDGE_NEEDS) if os.geteuid() == 0 else 'it needs root':
        print(f'skipped: compose up: {missing}')
    else:
        sys.exit(subprocess.call([*runner.NAMESPACES, sys.executable, '-B', __file__, '--inside']))
