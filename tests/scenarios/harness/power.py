# SPDX-License-Identifier: MPL-2.0
"""A power failure of the scenario's own machine. The scenario is alone in its process namespace."""
import contextlib
import os
import pathlib
import uuid

from harness import host

LASTING = ('lo', 'eth0', 'far0')


def victims() -> list[int]:
    """The registry stands for one on another machine."""
    lines = [line.split(None, 2) for line in host.shell('exec ps -e -o pid=,stat=,comm=').splitlines()]
    return [int(pid) for pid, state, name in lines
            if int(pid) not in (1, os.getpid(), os.getppid()) and not state.startswith('Z') and name not in ('ps', 'docker-registry')]


def cut() -> None:
    """Leaves only the files of host.WORK. All processes stop before the first one dies, so that none sees another end."""
    assert b'--inside' in pathlib.Path('/proc/1/cmdline').read_bytes(), 'the scenario has no process namespace of its own'
    while pids := victims():
        for number in (19, 9):
            for pid in pids:
                with contextlib.suppress(ProcessLookupError):
                    os.kill(pid, number)
    for line in reversed(pathlib.Path('/proc/self/mounts').read_text().splitlines()):
        if (place := line.split()[1]).startswith('/run/'):
            host.shell(f'umount --lazy "{place}" 2>/dev/null || true')
    for link in [line.split(': ')[1].split('@')[0] for line in host.shell('ip -o link').splitlines()]:
        if link not in LASTING:
            host.shell(f'ip link delete {link} 2>/dev/null || true')
    host.shell(f'nft flush ruleset; find /run -mindepth 1 -maxdepth 1 ! -path {host.WORK} -exec rm -rf {{}} +')
    boot = host.write(f'boot-{uuid.uuid4()}', f'{uuid.uuid4()}\n')
    host.shell(f'mount --bind {boot} /proc/sys/kernel/random/boot_id')
