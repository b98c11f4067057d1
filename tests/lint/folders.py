#!/usr/bin/env python3
# SPDX-License-Identifier: MPL-2.0
"""Fails if two sibling folders include each other."""
import pathlib
import re
import sys

PARTS = ('core', 'store', 'net', 'agent', 'cli')


def siblings(source: pathlib.Path, header: pathlib.Path) -> tuple[str, str] | None:
    """The folders in which the two paths part; None if one file's folder contains the other file."""
    for depth, (ours, theirs) in enumerate(zip(source.parent.parts, header.parent.parts, strict=False), 1):
        if ours != theirs:
            return '/'.join(source.parts[:depth]), '/'.join(header.parts[:depth])
    return None


def main() -> int:
    files = sorted(path for part in PARTS for path in pathlib.Path(part).rglob('*') if path.is_file())
    includes: dict[tuple[str, str], str] = {}
    for source in files:
        if source.suffix in ('.h', '.cpp'):
            for header in re.findall(r'^#include "(.+)"', source.read_text(), re.M):
                if pair := siblings(source, pathlib.Path(header)):
                    includes.setdefault(pair, f'{source} includes {header}')
    cycles = [(a, b) for a, b in includes if a < b and (b, a) in includes]
    for a, b in cycles:
        print(f'{a} and {b} include each other: {includes[a, b]}; {includes[b, a]}')
    return 1 if cycles else 0


if __name__ == '__main__':
    sys.exit(main())
