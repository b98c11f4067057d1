#!/usr/bin/env python3
# SPDX-License-Identifier: MPL-2.0
"""The kernel knows no feature, and a feature knows only those that it needs. `--report` prints their sizes."""

import collections
import functools
import graphlib
import pathlib
import re
import subprocess
import sys
from collections.abc import Iterator

import design

# Each feature, with the words by which the report finds it in the kernel's code and comments.
FEATURES = {
    'alerts': r'alert|webhook',
    'compose': r'(?<!de)compose(?!d)',
    'git': r'git.?(?:source|duty|stage)|nomad.git\b',
    'images': r'pushed.?image|image.?blob|node.?images|stamp.?images|images?.?stamp|registry.?login|depot',
    'ingress': r'ingress|traefik|\blego\b',
    'machines': r'join.?ticket|enrollment|ca.?rotation|rotate.?ca\b|cluster (?:init|join|remove)|::removal\b',
    'maintenance': r'maintenance|cluster (?:upgrade|reboot)',
    'network': r'cluster.?network|cluster.?mode|wireguard',
    'volumes': r'standby|volume.?(?:move|backup|cop(?:y|ies))|move.?volume|restic|btrfs|trash',
}
LAYERS = ('core', 'store', 'agent', 'cli')
LISTS = [f'{layer}/features/list.cpp' for layer in LAYERS]
TABLE = re.compile(r'\bextern const (?:\w+::)*Feature(?:Table)? (\w+)')


def feature_of(path: str) -> str | None:
    found = re.match(r'\w+/features/([^/]+)/', path)
    return found[1] if found else None


def readme(feature: str) -> pathlib.Path:
    return pathlib.Path('core/features', feature, 'README.md')


@functools.cache
def product() -> list[design.Source]:
    return list(design.sources(*design.PARTS))


@functools.cache
def includes(path: str) -> list[tuple[str, int]]:
    """Each header that the file includes, with the line."""
    source = design.read(path)
    return [(found[1], source.line(found.start())) for found in re.finditer(r'^ *# *include +"(.+)"', source.text, re.M)]


@functools.cache
def needs(feature: str) -> list[str] | None:
    """The names in the line "Needs:" of the feature's README; None if there is no such line."""
    line = re.search(r'^(?:- )?Needs:(.*)', readme(feature).read_text(), re.M) if readme(feature).is_file() else None
    return re.findall(r'`([^`]+)`', line[1]) if line else None


def present() -> list[str]:
    return sorted({feature for source in product() if (feature := feature_of(source.path))})


def misplaced() -> Iterator[str]:
    for part in (*design.PARTS, 'tests'):
        for folder in sorted(pathlib.Path(part).rglob('features')):
            if part != 'tests' and str(folder) not in [f'{layer}/features' for layer in LAYERS]:
                yield f'{folder}: features belong directly below one of {", ".join(LAYERS)}.'
            for path in sorted(folder.glob('*')):
                if path.is_dir() and path.name not in (*FEATURES, '__pycache__'):
                    yield f'{path}: no feature has this name. Add a new one to FEATURES in tests/lint/features.py.'
                if part != 'tests' and path.suffix in ('.h', '.cpp') and str(path) not in LISTS:
                    yield f'{path}: only list.cpp lies beside the features. Move the file into a feature or the kernel.'


def kernel_includes() -> Iterator[design.Finding]:
    for source in product():
        if not feature_of(source.path):
            for header, line in includes(source.path):
                if 'features' in header.split('/'):
                    yield design.Finding(source.path, line, header, f'the kernel includes {header}')


def faulty_needs() -> Iterator[str]:
    for feature in present():
        if needs(feature) is None:
            yield f'{readme(feature)}: there is no line "Needs:". Name the features that {feature} includes, or "nothing".'
        for name in needs(feature) or ():
            if name not in FEATURES:
                yield f'{readme(feature)}: "Needs:" names {name}, which is no feature.'
    try:
        graphlib.TopologicalSorter({feature: needs(feature) or () for feature in present()}).prepare()
    except graphlib.CycleError as error:
        circle = error.args[1][::-1]
        yield f'{readme(circle[0])}: features need each other in a circle: {" -> ".join(circle)}.'


def unneeded_includes() -> Iterator[str]:
    for source in product():
        if feature := feature_of(source.path):
            for header, line in includes(source.path):
                if (other := feature_of(header)) and other not in (feature, *(needs(feature) or ())):
                    yield f'{source.path}:{line}: {feature} includes {other}, but "Needs:" in {readme(feature)} lacks it.'


def named_tables() -> Iterator[str]:
    """An `extern` declaration would reach a feature's table without an include."""
    owners = {
        name: feature for source in product() if (feature := feature_of(source.path))
        for name in re.findall(TABLE.pattern + r' ?[{=]', source.code)
    }  # fmt: skip
    for source in product():
        if source.path not in LISTS:
            for found in re.finditer(r'\bk[A-Z]\w+', source.code):
                if (owner := owners.get(found[0])) and owner != feature_of(source.path):
                    yield (
                        f'{source.path}:{source.line(found.start())}: {found[0]} is a table of {owner}. '
                        'Only features/list.cpp names it; reach it through features().'
                    )


def main() -> int:
    advice = 'Add a row or a hook to the feature_table.h of this part, and fill it in the feature.'
    return design.report(
        [*misplaced(), *design.unlisted('feature_includes.txt', kernel_includes(), advice)]
        + [*faulty_needs(), *unneeded_includes(), *named_tables()]
    )


def optimized_groups() -> list[list[str]]:
    """The sources of each object of the product. The first GROUPS of flags.mk is that of the optimized build."""
    flags = pathlib.Path('.make/flags.mk').read_text()
    groups, apart = (re.findall(rf'^{name} :?= (.*)', flags, re.M)[0] for name in ('GROUPS', 'CATCHING'))
    names = ''.join(sorted(f'{source.path}\n' for source in product() if source.path.endswith('.cpp')))
    command = ['awk', *groups.split(), '-v', f'apart={apart} cli/main.cpp', '-f', '.make/groups.awk']
    objects = subprocess.run(command, input=names, capture_output=True, text=True, check=True).stdout
    return [line.split(':')[1:] for line in objects.splitlines()]


def recompiled(lines: dict[str, int]) -> dict[str, float]:
    """For each file, the share of the lines of all .cpp files that are compiled again after an edit of it."""
    groups = optimized_groups()
    total = sum(lines[path] for group in groups for path in group)
    shares: dict[str, float] = collections.defaultdict(float)
    for group in groups:
        seen, todo = set(group), list(group)
        while todo:
            fresh = {header for header, _ in includes(todo.pop()) if header in lines} - seen
            seen |= fresh
            todo += fresh
        share = sum(lines[path] for path in group) / total
        for path in seen:
            shares[path] += share
    return shares


def print_report() -> int:
    texts = {source.path: pathlib.Path(source.path).read_text() for source in product()}
    lines = {path: text.count('\n') for path, text in texts.items()}
    shares = recompiled(lines)
    kernel = [path for path in texts if not feature_of(path)]
    naming = {
        feature: [path for path in kernel if path not in LISTS and re.search(words, texts[path], re.I)]
        for feature, words in FEATURES.items()
    }
    print(f'{"":9}{"lines":>7}{"kernel files naming it":>24}  largest rebuild after an edit of a header')
    print(f'{"kernel":9}{sum(lines[path] for path in kernel):7}')
    for feature in present():
        own = [path for path in texts if feature_of(path) == feature]
        header = max((path for path in own if path.endswith('.h')), key=lambda path: shares[path], default='')
        size = sum(lines[path] for path in own)
        print(f'{feature:9}{size:7}{len(naming[feature]):24}  {shares[header]:4.0%} {header}')
    for feature in present():
        print(f'\nKernel files that name {feature} ({FEATURES[feature]}):', *naming[feature], sep='\n  ')
    return 0


if __name__ == '__main__':
    if sys.argv[1:] not in ([], ['--report']):
        sys.exit('usage: features.py [--report]')
    sys.exit(print_report() if sys.argv[1:] else main())
