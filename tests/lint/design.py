# SPDX-License-Identifier: MPL-2.0
"""Shared by the design rules (README.md): C++ sources without their comments, and the lists of exceptions.

A rule checks the tree in the current directory.
"""

import dataclasses
import functools
import operator
import pathlib
import re
import subprocess
from collections.abc import Iterable, Iterator

PARTS = ('core', 'store', 'net', 'agent', 'cli')
LISTS = pathlib.Path('tests/lint/lists')
STRING = r'R"(?P<delimiter>\w*)\(.*?\)(?P=delimiter)"|"(?:\\.|[^"\\\n])*"'
LEXEME = re.compile(rf"//[^\n]*|/\*.*?\*/|{STRING}|(?<!\w)'(?:\\.|[^'\\\n])+'", re.S)
NOT_NEWLINE = re.compile(r'[^\n]')


@dataclasses.dataclass(frozen=True)
class Source:
    """A C++ file. Offsets in `text` and `code` are those of the file."""

    path: str
    text: str  # comments are blanked
    code: str  # the contents of string and character literals too

    def line(self, offset: int) -> int:
        return self.text.count('\n', 0, offset) + 1

    def closing(self, opening: int) -> int:
        """The offset of the bracket that closes the one at `opening`."""
        depth = 0
        for bracket in re.compile(r'[][(){}]').finditer(self.code, opening):
            depth += 1 if bracket[0] in '([{' else -1
            if depth == 0:
                return bracket.start()
        return len(self.code)

    def expression_end(self, start: int) -> int:
        """The offset of the comma, semicolon or closing bracket that ends the expression at `start`."""
        while found := re.compile(r'[][(){},;]').search(self.code, start):
            if found[0] not in '([{':
                return found.start()
            start = self.closing(found.start()) + 1
        return len(self.code)


@functools.cache
def read(path: str) -> Source:
    def blank(text: str) -> str:
        return NOT_NEWLINE.sub(' ', text)

    raw = pathlib.Path(path).read_text()
    text = LEXEME.sub(lambda found: blank(found[0]) if found[0][0] == '/' else found[0], raw)
    code = LEXEME.sub(lambda found: f'{found[0][-1]}{blank(found[0][1:-1])}{found[0][-1]}', text)
    return Source(path, text, code)


def sources(*folders: str) -> Iterator[Source]:
    for folder in folders:
        for path in sorted(pathlib.Path(folder).rglob('*')):
            if path.suffix in ('.h', '.cpp'):
                yield read(str(path))


@dataclasses.dataclass(frozen=True)
class Finding:
    path: str
    line: int
    name: str  # identifies it within the file, wherever it stands
    problem: str


@dataclasses.dataclass(frozen=True)
class Entry:
    """A line of a list: "PATH NAME | REASON"."""

    path: str
    name: str
    reason: str
    line: int


def parse_list(text: str) -> list[Entry]:
    entries = []
    for number, line in enumerate(text.splitlines(), 1):
        if line.strip() and not line.startswith('#'):
            key, _, reason = line.partition(' | ')
            path, _, name = key.strip().partition(' ')
            entries.append(Entry(path, name.strip(), reason.strip(), number))
    return entries


def git(*arguments: str) -> str | None:
    try:
        done = subprocess.run(['git', *arguments], capture_output=True, text=True, check=False)
    except FileNotFoundError:
        return None
    return done.stdout if done.returncode == 0 else None


def predecessors(entries: list[Entry], earlier: list[Entry]) -> dict[Entry, Entry]:
    """Pairs entries with those of an earlier version: by path and name, or by reason if they were moved."""
    pairs: dict[Entry, Entry] = {}
    unpaired = list(earlier)
    for fields in (('path', 'name'), ('reason',)):
        key = operator.attrgetter(*fields)
        for entry in entries:
            if entry not in pairs and (old := next((old for old in unpaired if key(old) == key(entry)), None)):
                pairs[entry] = old
                unpaired.remove(old)
    return pairs


def added(path: pathlib.Path, entries: list[Entry]) -> Iterator[tuple[Entry, str]]:
    """The entries that some committed version of the list lacks, each with the newest such commit."""
    commits = git('log', '--format=%h', '--', str(path))
    if not commits:
        print(f'skipped: {path} has no git history here, so it is not checked for growth')
        return
    ancestors = {entry: entry for entry in entries}
    for commit in commits.split():
        pairs = predecessors(list(ancestors.values()), parse_list(git('show', f'{commit}:./{path}') or ''))
        yield from ((entry, commit) for entry, ancestor in ancestors.items() if ancestor not in pairs)
        ancestors = {entry: pairs[ancestor] for entry, ancestor in ancestors.items() if ancestor in pairs}


def unlisted(name: str, findings: Iterable[Finding], advice: str, *, may_grow: bool = False) -> list[str]:
    """Messages about findings that the list lacks, and about its faulty entries. One entry excuses one finding."""
    path = LISTS / name
    entries = parse_list(path.read_text())
    unused = list(entries)
    messages = []
    for finding in findings:
        if entry := next((one for one in unused if (one.path, one.name) == (finding.path, finding.name)), None):
            unused.remove(entry)
        else:
            messages.append(f'{finding.path}:{finding.line}: {finding.problem}. {advice}')
    for entry in unused:
        messages.append(
            f'{path}:{entry.line}: stale entry: the rule does not find {entry.name} in {entry.path}. '
            'Remove the line; if the code has moved, change its path or name and keep its reason.'
        )
    for entry in entries:
        if not entry.reason:
            messages.append(f'{path}:{entry.line}: the entry has no reason. Write "PATH NAME | REASON".')
    for entry, commit in () if may_grow else added(path, entries):
        messages.append(
            f'{path}:{entry.line}: this list may only shrink, and commit {commit} does not have {entry.name} '
            f'in {entry.path}. Remove the line. {advice}'
        )
    return messages


def report(messages: Iterable[str]) -> int:
    """Prints the messages, and returns the exit code."""
    lines = list(messages)
    for line in lines:
        print(line)
    return 1 if lines else 0
