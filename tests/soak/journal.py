# SPDX-License-Identifier: MPL-2.0
"""The output of a soak. It is also written to a file at once, because the runner prints it only at the end."""
import os
import shutil
import time

from harness import host, programs

SEED = int(os.environ.get('SEED') or 1)
FOLDER = programs.ROOT / f'build/soak/{SEED}'


def clock(moment: float) -> str:
    return time.strftime('%T', time.localtime(moment))


def begin() -> str:
    shutil.rmtree(FOLDER, ignore_errors=True)
    FOLDER.mkdir(parents=True)
    print(f'to follow the soak: tail -F {FOLDER}/journal', flush=True)
    return ''


def note(text: str) -> None:
    line = f'{clock(time.time())} {text}\n'
    print(line, end='')
    with open(FOLDER / 'journal', 'a') as file:
        file.write(line)


def keep_logs() -> None:
    for log in host.WORK.glob('*.log'):
        shutil.copy(log, FOLDER)
