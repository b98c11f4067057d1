#!/usr/bin/env python3
# SPDX-License-Identifier: MPL-2.0
"""No source of the product has more than 500 lines, and no folder of it more than 40 files."""

import collections
import pathlib
import sys
from collections.abc import Iterator

import design

LINES_MAX = 500
DOCUMENTS = ('.md', '.1', '.8')  # not sources
FILES_MAX = 40


def faults() -> Iterator[str]:
    files = sorted(path for part in design.PARTS for path in pathlib.Path(part).rglob('*') if path.is_file())
    for path in files:
        content = path.read_bytes()
        if path.suffix not in DOCUMENTS and b'\0' not in content and (lines := len(content.splitlines())) > LINES_MAX:
            yield f'{path}:{LINES_MAX + 1}: the file has {lines} lines, more than {LINES_MAX}. Split it by its jobs.'
    for folder, count in collections.Counter(path.parent for path in files).items():
        if count > FILES_MAX:
            yield f'{folder}: the folder has {count} files, more than {FILES_MAX}. Give a topic a folder with a README.'


def main() -> int:
    return design.report(faults())


if __name__ == '__main__':
    sys.exit(main())
