#!/usr/bin/env -S python3 -B
# SPDX-License-Identifier: MPL-2.0
"""The commands of the two previous releases run their own commands.txt against agents of NOMAD_BIN; see README.md.

Usage: tests/surface/released.py [RELEASE...]
"""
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
# The names that enums had in earlier releases, with their present ones.
RENAMED_ENUMS = {'MadeVolumeState': 'DynamicHostVolumeState', 'BackupWish': 'BackupOperation'}
# The commit of each release, and the variable that names its program.
RELEASES = {'0.4': ('35355046', 'NOMAD_RELEASE_04_BIN'), '0.5': ('ace2b1f1', 'NOMAD_RELEASED_BIN')}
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


def differences_of(release: str) -> list[Difference]:
    version = subprocess.run([PROGRAM, 'version'], capture_output=True, text=True, check=True).stdout
    text = DIFFERENCES.read_text().replace('<this release>', re.findall(r'^Release (\S+)', version, re.M)[0])
    text = text.replace('<their release>', release + '.0')

    def marked(sign: str, lines: str) -> str:
        return ''.join(line[1:] for line in lines.splitlines(True) if line.startswith(sign))
    return [Difference(command, marked('-', lines), marked('+', lines))
            for releases, command, lines in re.findall(r'^([\d. ]+)\$ (.*)\n((?:[-+].*\n)*)', text, re.M) if release in releases.split()]


def steps_in(transcript: Path) -> list[tuple[str, str]]:
    parts = re.split(r'^\$ (.*)\n', transcript.read_text(), flags=re.M)[1:]
    return list(zip(parts[::2], parts[1::2], strict=True))


def run_transcript(commit: str, program: str) -> list[tuple[str, str, str]]:
    """Each command with its golden text, and with what it has printed if that does not fit, or else the golden text again."""
    with tempfile.TemporaryDirectory() as directory:
        archive = subprocess.run(['git', 'archive', commit, 'tests/surface'], stdout=subprocess.PIPE, check=True).stdout
        subprocess.run(['tar', '-x', '-C', directory], input=archive, check=True)
        dispatcher = Path(directory, 'nomad')
        dispatcher.write_text(DISPATCHER.format(agent=shlex.quote(PROGRAM), command=shlex.quote(program)))
        dispatcher.chmod(0o755)
        transcript, snapshot = Path(directory, TRANSCRIPT), '$ nomad operator snapshot save '
        text = transcript.read_text().replace(' (commit ...)', '...')  # a program that is built from an archive names none
        transcript.write_text(text.replace(snapshot, LATE_STEPS + snapshot, 1))
        golden = steps_in(transcript)
        ran = subprocess.run([sys.executable, 'tests/surface/commands.py', '--update'], cwd=directory, text=True, check=False,
                             env=os.environ | {'NOMAD_BIN': str(dispatcher)}, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        if not re.search(r'^\d+ passed, \d+ failed\n\Z', ran.stdout, re.M):
            sys.exit(f'{ran.stdout}failed: the tests of {commit} ended early')
        return [(command, before, after) for (command, before), (_, after) in zip(golden, steps_in(transcript), strict=True)]


def words_at(*commit: str) -> dict[str, set[str]]:
    """The words of each enum in `core`, by the enum's name and first word. Without a commit: in the working tree."""
    headers = subprocess.run(['git', 'grep', '-h', '-A80', '> words(', *commit, '--', 'core'], capture_output=True, text=True, check=True).stdout
    lists = {(name, *re.findall('"(.*?)"', listed)) for name, listed in re.findall(r'> words\((\S+)\) {\s*return {(.*?)};', headers, re.S)}
    return {f'{name} "{words[0]}"': set(words) for name, *words in lists}


def unlisted_words(commit: str) -> list[str]:
    """The transcripts meet only a few of the words that a command may be sent."""
    then, listed = words_at(commit), re.findall('^enum (.*)', DIFFERENCES.read_text(), re.M)
    then = {re.sub(r'^\w+', lambda name: RENAMED_ENUMS.get(name[0], name[0]), enum): words for enum, words in then.items()}
    return [f'{enum}: {sorted(words - then[enum])}' for enum, words in words_at().items() if words - then.get(enum, words) and enum not in listed]


def check_release(count: Count, release: str) -> None:
    commit, variable = RELEASES[release]
    program = os.path.abspath(os.environ.get(variable, f'build/nomad-{commit}'))
    if not os.access(program, os.X_OK) or subprocess.run(['git', 'cat-file', '-e', commit], capture_output=True, check=False).returncode:
        print(f'skipped: the commands of release {release}: needs {variable} and the git history', flush=True)
        return
    listed = differences_of(release)
    for command, golden, text in run_transcript(commit, program):
        reasons = [one for one in listed if text != golden and one.explains(command, golden, text)]
        for one in reasons:
            one.occurred = True
        lines = [] if reasons else list(difflib.unified_diff(golden.splitlines(), text.splitlines(), lineterm=''))[2:]
        count.check(f'{release}: {command}', lines)
    count.check(f'{release}: each listed difference occurs', [one.command for one in listed if not one.occurred])
    count.check(f'{release}: {DIFFERENCES} lists each enum with later words', unlisted_words(commit))


def main() -> None:
    count = Count()
    for release in sys.argv[1:] or RELEASES:
        check_release(count, release)
    count.end()


if __name__ == '__main__':
    main()
