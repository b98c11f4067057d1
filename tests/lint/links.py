#!/usr/bin/env python3
# SPDX-License-Identifier: MPL-2.0
"""Each link of a Markdown file, and each page that another file names, leads to a file and heading that exist."""

import collections
import functools
import os
import pathlib
import re
import sys
from collections.abc import Iterator

import design

CODE_BLOCK = re.compile(r'^ *```.*?^ *```', re.M | re.S)
CODE_SPAN = re.compile(r'`[^`\n]*`')
LINK = re.compile(r'\]\(([^)\s]+)\)')
# A path in the repository's manual, or in the installed one.
MANUAL_PATH = re.compile(r'(?:(?<![\w$/.-])(?:\.\./)*docs|@DOC@|share/doc/nomad)/([\w./-]*\w(?:#[\w-]+)?)')
PAGE_NAME = re.compile(r'(?<![\w$@/.*-])[\w./-]*\w\.md\b(?:#[\w-]+)?')
# The program prints its pages into this folder, so the links in its strings start there.
GENERATED = 'docs/reference'
INSTALLED_ONLY = re.compile(r'examples(/.*)?|configuration[.]md')  # agent/package/install.sh makes them
# Their paths are made up, or belong to other projects.
UNCHECKED = re.compile(r'tests/lint/self_test\.py|tests/(?:.*/)?(?:data|corpus)/.*')


def blank(pattern: re.Pattern[str], text: str) -> str:
    return pattern.sub(lambda found: design.NOT_NEWLINE.sub(' ', found[0]), text)


@functools.cache
def anchors(page: pathlib.Path) -> set[str]:
    """The anchors that GitHub gives to the headings. A repeated heading gets a number."""
    seen: collections.Counter[str] = collections.Counter()
    names = set()
    for heading in re.findall(r'^#+ (.*)', blank(CODE_BLOCK, page.read_text()), re.M):
        name = re.sub(r'[^\w -]', '', LINK.sub('', heading).strip().lower()).replace(' ', '-')
        names.add(f'{name}-{seen[name]}' if seen[name] else name)
        seen[name] += 1
    return names


def fault(target: str, *folders: str | pathlib.Path) -> str | None:
    """Says what is wrong with a target that is relative to one of the folders."""
    name, _, anchor = target.partition('#')
    paths = [pathlib.Path(os.path.normpath(os.path.join(folder, name))) for folder in folders]
    path = next((one for one in paths if one.exists()), None)
    if path is None:
        return f'{paths[0]} does not exist'
    if anchor and (path.suffix != '.md' or anchor not in anchors(path)):
        return f'{path} has no heading #{anchor}'
    return None


def references(path: pathlib.Path, text: str) -> Iterator[tuple[int, str | None]]:
    """The offset of each reference in a file, with its fault if it has one."""
    is_page = path.suffix == '.md'
    for link in LINK.finditer(blank(CODE_SPAN, blank(CODE_BLOCK, text)) if is_page else text):
        target = path.name + link[1] if link[1].startswith('#') else link[1]
        if re.match(r'[a-z]+:', target):
            continue
        if is_page:
            yield link.start(), fault(target, path.parent)
        elif PAGE_NAME.fullmatch(link[1]):
            yield link.start(), fault(target, GENERATED)
    text = blank(LINK, text)
    for found in MANUAL_PATH.finditer(text):
        if not (found[0].startswith(('share', '@DOC@')) and INSTALLED_ONLY.fullmatch(found[1])):
            yield found.start(), fault(found[1], 'docs')
    if not is_page:
        for found in PAGE_NAME.finditer(blank(MANUAL_PATH, text)):
            yield found.start(), fault(found[0], path.parent, '.', 'docs')


def files() -> Iterator[pathlib.Path]:
    yield from (path for path in sorted(pathlib.Path().iterdir()) if path.is_file())
    for folder in (*design.PARTS, 'docs', 'tests', '.ci', '.make'):
        for path in sorted(pathlib.Path(folder).rglob('*')):
            if path.is_file() and not UNCHECKED.fullmatch(str(path)):
                yield path


def messages() -> Iterator[str]:
    for path in files():
        try:
            text = path.read_text()
        except UnicodeDecodeError:
            continue
        if '.md' in text or 'docs/' in text or path.suffix == '.md':
            for offset, problem in references(path, text):
                if problem:
                    line = text.count('\n', 0, offset) + 1
                    yield f'{path}:{line}: {problem}'


def main() -> int:
    return design.report(messages())


if __name__ == '__main__':
    sys.exit(main())
