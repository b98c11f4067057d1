#!/usr/bin/env -S python3 -B
# SPDX-License-Identifier: MPL-2.0
"""The command of the last release runs its own commands.txt against agents of NOMAD_BIN; see README.md."""
import dataclasses
import difflib
import os
import re
import shlex
import subprocess
import sys
import tempfile
from pathlib import Path

from agents import PROGRAM, Count
from commands import TRANSCRIPT, fits

DIFFERENCES = Path('tests/surface/released.txt')
COMMIT = '5098d0cc7'
RELEASED = os.path.abspath(os.environ.get('NOMAD_RELEASED_BIN', f'build/nomad-{COMMIT}'))
# A release's tests know one program. They start their agents with these two words, and no command of theirs does.
DISPATCHER = '''#!/bin/sh
[ "$1 $2" != 'agent -config' ] || exec {agent} "$@"
exec {command} "$@"
'''
# The transcripts read the history before they create a volume, so these steps go before their first snapshot.
LATE_STEPS = '''$ nomad history >/dev/null 2>&1
$ nomad state diff $BEFORE >/dev/null
'''


@dataclasses.dataclass
class Difference:
    """An entry of released.txt: the command prints `new` in place of `old`, or of everything if `old` is empty."""
    command: str
    old: str
    new: str
    occurred: bool = False

    def explains(self, command: str, golden: str, text: str) -> bool:
        if command != self.command or self.old not in golden:
            return False
        return bool(fits(golden.replace(self.old, self.new) if self.old else self.new, text))


def release_of(program: str) -> str:
    version = subprocess.run([program, 'version'], capture_output=True, text=True, check=True).stdout
    return str(re.findall(r'^Release ([\d.]+)', version, re.M)[0])


def differences() -> list[Difference]:
    text = DIFFERENCES.read_text().replace('<this release>', release_of(PROGRAM)).replace('<their release>', release_of(RELEASED))

    def marked(sign: str, lines: str) -> str:
        return ''.join(line[1:] for line in lines.splitlines(True) if line.startswith(sign))
    return [Difference(command, marked('-', lines), marked('+', lines))
            for command, lines in re.findall(r'^\$ (.*)\n((?:[-+].*\n)*)', text, re.M)]


def steps_in(transcript: Path) -> list[tuple[str, str]]:
    parts = re.split(r'^\$ (.*)\n', transcript.read_text(), flags=re.M)[1:]
    return list(zip(parts[::2], parts[1::2], strict=True))


def run_transcript() -> list[tuple[str, str, str]]:
    """Each command with its golden text, and with what it has printed if that does not fit, or else the golden text again."""
    with tempfile.TemporaryDirectory() as directory:
        archive = subprocess.run(['git', 'archive', COMMIT, 'tests/surface'], stdout=subprocess.PIPE, check=True).stdout
        subprocess.run(['tar', '-x', '-C', directory], input=archive, check=True)
        dispatcher = Path(directory, 'nomad')
        dispatcher.write_text(DISPATCHER.format(agent=shlex.quote(PROGRAM), command=shlex.quote(RELEASED)))
        dispatcher.chmod(0o755)
        transcript, snapshot = Path(directory, TRANSCRIPT), '$ nomad operator snapshot save '
        text = transcript.read_text().replace(' (commit ...)', '...')  # a program that is built from an archive names none
        transcript.write_text(text.replace(snapshot, LATE_STEPS + snapshot, 1))
        golden = steps_in(transcript)
        ran = subprocess.run([sys.executable, 'tests/surface/commands.py', '--update'], cwd=directory, text=True, check=False,
                             env=os.environ | {'NOMAD_BIN': str(dispatcher)}, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        if not re.search(r'^\d+ passed, \d+ failed\n\Z', ran.stdout, re.M):
            sys.exit(f'{ran.stdout}failed: the tests of {COMMIT} ended early')
        return [(command, before, after) for (command, before), (_, after) in zip(golden, steps_in(transcript), strict=True)]


def words_at(*commit: str) -> dict[str, set[str]]:
    """The words of each enum in `core`, by the enum's name and first word. Without a commit: in the working tree."""
    headers = subprocess.run(['git', 'grep', '-h', '-A80', '> words(', *commit, '--', 'core'], capture_output=True, text=True, check=True).stdout
    lists = {(name, *re.findall('"(.*?)"', listed)) for name, listed in re.findall(r'> words\((\S+)\) {\s*return {(.*?)};', headers, re.S)}
    return {f'{name} "{words[0]}"': set(words) for name, *words in lists}


def unlisted_words() -> list[str]:
    """The transcripts meet only a few of the words that the last release may be sent."""
    then, listed = words_at(COMMIT), re.findall('^enum (.*)', DIFFERENCES.read_text(), re.M)
    return [f'{enum}: {sorted(words - then[enum])}' for enum, words in words_at().items() if words - then.get(enum, words) and enum not in listed]


def check_release(count: Count) -> None:
    if not os.access(RELEASED, os.X_OK) or subprocess.run(['git', 'cat-file', '-e', COMMIT], capture_output=True, check=False).returncode:
        print('skipped: the command of the last release: needs NOMAD_RELEASED_BIN and the git history', flush=True)
        return
    listed = differences()
    for command, golden, text in run_transcript():
        reasons = [one for one in listed if text != golden and one.explains(command, golden, text)]
        for one in reasons:
            one.occurred = True
        lines = [] if reasons else list(difflib.unified_diff(golden.splitlines(), text.splitlines(), lineterm=''))[2:]
        count.check(command, lines)
    count.check('each listed difference occurs', [one.command for one in listed if not one.occurred])
    count.check(f'{DIFFERENCES} lists each enum with later words', unlisted_words())


def main() -> None:
    count = Count()
    check_release(count)
    count.end()


if __name__ == '__main__':
    main()
