#!/usr/bin/env python3
# SPDX-License-Identifier: MPL-2.0
"""code_order.py PROGRAM FILE: lists the sections of the code that an idle agent and a command run, for `make dist`. Needs root.

The linker puts those sections together. The kernel maps 64 KiB around each page of code that runs, so scattered functions cost memory
and start time. The compiler's profile does not group them: it takes code that runs once in an agent's life for code that never runs.
"""
import collections
import pathlib
import signal
import subprocess
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / 'scenarios'))
from harness import host, runner  # noqa: E402

# gcc names the section of a function by how often it expects it to run. A function's rare branches are in the last.
PREFIXES = ('.text.', '.text.hot.', '.text.startup.', '.text.unlikely.')
REST = ('.text.hot.*', '.text.unlikely.*')
TRACED = ('valgrind', '-q', '--tool=callgrind', '--demangle=no', '--compress-strings=no', '--separate-recs=1',
          f'--callgrind-out-file={host.WORK}/calls.%p')


def functions_run(program: str) -> set[str]:
    def answers(*words: str) -> str:
        return subprocess.run([*TRACED, program, *words], capture_output=True, text=True).stdout
    host.prepare()
    agent = host.start('agent', *TRACED, program, 'agent', '-dev', '-data-dir', host.WORK / 'data')
    host.until('the node is ready', lambda: 'ready' in answers('node', 'status'), 120)
    answers('job', 'status')
    agent.send_signal(signal.SIGINT)
    agent.wait()
    return {line.removeprefix('fn=') for file in host.WORK.glob('calls.*') for line in file.read_text().splitlines() if line.startswith('fn=')}


def aliases(program: str) -> list[list[str]]:
    """The names of each function. The linker has folded identical ones, and valgrind reports only one of their names."""
    by_address = collections.defaultdict(list)
    for line in subprocess.check_output(['nm', '--defined-only', '--numeric-sort', program], text=True).splitlines():
        address, kind, name = line.split(maxsplit=2)
        if kind in 'tTW':
            by_address[address].append(name.removesuffix('.cold'))
    return list(by_address.values())


def write_order(program: str, file: str) -> None:
    run = functions_run(program)
    names = dict.fromkeys(name for group in aliases(program) if not run.isdisjoint(group) for name in group)
    assert 'main' in names, f'valgrind has found no symbols in {program}'
    pathlib.Path(file).write_text('\n'.join([*(prefix + name for name in names for prefix in PREFIXES), *REST, '']))


if __name__ == '__main__':
    if sys.argv[1:2] == ['--inside']:
        write_order(*(str(pathlib.Path(one).resolve()) for one in sys.argv[2:]))
    else:
        sys.exit(subprocess.call([*runner.NAMESPACES, sys.executable, '-B', __file__, '--inside', *sys.argv[1:]]))
