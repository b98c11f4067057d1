#!/usr/bin/env python3
# SPDX-License-Identifier: MPL-2.0
"""Containers with Docker and without an engine, in one run: time to start, memory, a first pull, and disk. Needs root."""
import contextlib
import os
import pathlib
import random
import re
import subprocess
import sys
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / 'scenarios'))
from harness import host, programs, registry, runner  # noqa: E402
from harness.fleet import Member, running, submit  # noqa: E402
from kernel.containers import NEEDS, container, node, stop, use_crun  # noqa: E402

COUNT = 50
WAITS = 'trap exit TERM; sleep 1000 & wait'


def started(api: Member, name: str, count: int, image: str, config: str = '') -> float:
    begin = time.monotonic()
    submit(api, container(name, WAITS, config, image, group=f'count = {count}'))
    host.until(f'{name} runs', lambda: len(running(api, name)) == count, 300)
    return time.monotonic() - begin


def memory(names: str) -> float:
    """Proportional set size in MB of the processes with these names."""
    kilobytes = 0
    for one in pathlib.Path('/proc').glob('[0-9]*'):
        with contextlib.suppress(OSError):  # it has ended
            if re.match(names, (one / 'comm').read_text()):
                kilobytes += sum(map(int, re.findall(r'^Pss: +(\d+)', (one / 'smaps_rollup').read_text(), re.M)))
    return kilobytes / 1000


def used() -> float:
    disk = os.statvfs(host.WORK)
    return (disk.f_blocks - disk.f_bfree) * disk.f_frsize / 1e6


def measure(engine: str, name: str, small: str, large: str) -> dict[str, float]:
    api, out = node(engine, name=name), {}
    started(api, 'warm', 1, small)
    stop(api, 'warm')
    for network in ('bridge', 'host'):
        out[f'{COUNT} containers run, network {network} (s)'] = started(api, network, COUNT, small, f'network_mode = "{network}"')
        if network == 'bridge':
            out['memory of agent, engine and supervisors (MB)'] = memory(
                f'nomad|{pathlib.Path(programs.OURS).name}' + ('|docker(d|-proxy)|containerd' if engine == 'docker' else ''))
        stop(api, network)
    out['first pull and start of 200 MB (s)'] = started(api, 'first', 1, large)
    before = used()
    started(api, 'second', 1, large)
    out['disk for a second task of it (MB)'] = used() - before
    stop(api, 'first')
    stop(api, 'second')
    api.stop()
    return out


def compare() -> None:
    host.prepare()
    registry.start()
    chance = random.Random(1)
    small = registry.push('small', [registry.base()])
    large = registry.push('large', [registry.base(), *(registry.layer(
        registry.entry(f'{part}/{i}', chance.randbytes(20_000) + bytes(30_000)) for i in range(1000)) for part in range(4))])
    runc = measure('builtin', 'runc', small, large)
    use_crun()
    ours = measure('builtin', 'crun', small, large)
    host.start_docker('--storage-driver', 'overlay2')
    theirs = measure('docker', 'docker', small, large)
    print(f'{"":48}{"runc":>10}{"crun":>10}{"Docker":>10}{"crun/Docker":>13}')
    for name, figure in ours.items():
        print(f'{name:48}{runc[name]:10.2f}{figure:10.2f}{theirs[name]:10.2f}{figure / theirs[name]:13.2f}')


if __name__ == '__main__':
    if sys.argv[1:] == ['--inside']:
        compare()
    elif missing := programs.install([*NEEDS, 'crun', 'dockerd']) if os.geteuid() == 0 else 'it needs root':
        print(f'skipped: containers without an engine: {missing}')
    else:
        sys.exit(subprocess.call([*runner.NAMESPACES, sys.executable, '-B', __file__, '--inside']))
