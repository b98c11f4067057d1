#!/usr/bin/env python3
# SPDX-License-Identifier: MPL-2.0
"""The project's private words do not spread in C++ and Markdown. `--write` counts them again."""

import collections
import pathlib
import re
import sys
from collections.abc import Iterator

import design

LIST = design.LISTS / 'private_words.txt'
HEAD = '# PATH WORD USES. Written by `words.py --write`. The sum for each word may only shrink.\n'
# Each word, with its forms in lower case and the term to use instead.
WORDS = {
    'MadeVolume': (r'made[_ ]?volume', 'dynamic host volume'),
    'Keeper': (r'(?<!zoo)keeper', 'what it does, such as Syncer or Renewer'),
    'Pouring': (r'pour', 'transfer or stream'),
    'wish': (r'wish', 'request or options'),
}
# A string without a space is a name on the wire or on disk, or the path of an include.
NAME = re.compile(r'"[^"\s]*"')
# Docs may quote such a name as it stands in JSON.
QUOTED = re.compile(rf'`{NAME.pattern}`')

Counts = collections.Counter[tuple[str, str]]


def prose(path: pathlib.Path) -> str:
    text = path.read_text()
    if path.suffix == '.md':
        return QUOTED.sub('', text)
    return design.LEXEME.sub(lambda found: '' if NAME.fullmatch(found[0]) else found[0], text)


def uses() -> dict[tuple[str, str], list[int]]:
    """The line of each use, by path and word."""
    paths = [path for folder in (*design.PARTS, 'tests', 'docs') for path in pathlib.Path(folder).rglob('*')]
    anywhere = re.compile('|'.join(forms for forms, _ in WORDS.values()))
    found = collections.defaultdict(list)
    for path in [*paths, *pathlib.Path().glob('*.md')]:
        if path.suffix not in ('.h', '.cpp', '.md') or path.parent == design.LISTS.parent:
            continue
        if not anywhere.search(path.read_text().lower()):
            continue
        text = prose(path)
        for word, (forms, _) in WORDS.items():
            for use in re.finditer(rf'(?:(?<![A-Za-z])|(?=[A-Z]))(?i:{forms})', text):
                found[str(path), word].append(text.count('\n', 0, use.start()) + 1)
    return found


def parse(text: str) -> Counts:
    rows = [line.split() for line in text.splitlines() if line and not line.startswith('#')]
    return collections.Counter({(path, word): int(count) for path, word, count in rows})


def total(counts: Counts, word: str) -> int:
    return sum(count for (_, listed), count in counts.items() if listed == word)


def growth(listed: Counts) -> Iterator[str]:
    """Compares sums, so that code may move between files."""
    commits = design.git('log', '--format=%h', '--', str(LIST))
    if not commits:
        print(f'skipped: {LIST} has no git history here, so it is not checked for growth')
    for commit in (commits or '').split():
        earlier = parse(design.git('show', f'{commit}:./{LIST}') or '')
        for word in WORDS:
            if (now := total(listed, word)) > (then := total(earlier, word)):
                yield f'{LIST}: this list may only shrink, but it has {word} {now} times, and {then} in commit {commit}.'


def main() -> int:
    listed, found = parse(LIST.read_text()), uses()
    messages = list(growth(listed))
    for path, word in sorted({*listed, *found}):
        lines, allowed = found.get((path, word), []), listed[path, word]
        if len(lines) > allowed:
            messages.append(
                f'{path}:{lines[-1]}: "{word}" is a private word; the file has it {len(lines)} times, and may have it '
                f'{allowed} times. Say {WORDS[word][1]}. If the code has only moved, run tests/lint/words.py --write.'
            )
        elif len(lines) < allowed:
            messages.append(f'{LIST}: stale entry: {path} has fewer uses of {word}. Run tests/lint/words.py --write.')
    return design.report(messages)


def write() -> int:
    LIST.write_text(HEAD + ''.join(f'{path} {word} {len(lines)}\n' for (path, word), lines in sorted(uses().items())))
    return design.report(growth(parse(LIST.read_text())))


if __name__ == '__main__':
    if sys.argv[1:] not in ([], ['--write']):
        sys.exit('usage: words.py [--write]')
    sys.exit(write() if sys.argv[1:] else main())
