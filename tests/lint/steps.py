#!/usr/bin/env python3
# SPDX-License-Identifier: MPL-2.0
"""Each step function in core is driven by a simulator and has a mutant."""

import dataclasses
import functools
import pathlib
import re
import sys
from collections.abc import Iterable, Iterator

import design

# The methods that tell a driver when to wake a step function.
DEADLINE = r'next_(?:deadline|wake)\w*'
STEP = re.compile(
    r'(?:[\w>&] |\bauto )(?:step(?:_\w+)?\((?![^()]*\bExpr)'  # HCL's steps go into a value
    rf'|{DEADLINE}\(|(?:advance|tick|wake|handle|feed|apply)\([^()]*\b(?:Instant|Now|Input)\b)'
)
# The duties that a feature's server_table.cpp holds are parts of this step function.
SERVER = 'core/server/server.h'


@dataclasses.dataclass(frozen=True)
class Machine:
    """A class with a step function, or a free step function."""

    name: str
    header: str
    line: int


@functools.cache
def machines() -> list[Machine]:
    found: dict[tuple[str, str], Machine] = {}
    for source in design.sources('core'):
        if not source.path.endswith('.h') or source.path.startswith('core/base/'):
            continue
        classes = [
            (match[1], match.start(), source.closing(match.end() - 1))
            for match in re.finditer(r'\b(?:class|struct) (\w+)[^;{}()<>]*(?:<[^;{}()]*)?\{', source.code)
        ]
        for step in STEP.finditer(source.code):
            if source.code[: step.start() + 1].endswith('return'):
                continue
            around = [(name, start) for name, start, end in classes if start < step.start() < end]
            if around or step[0].endswith(' step('):
                name, start = around[-1] if around else ('step', step.start())
                found.setdefault((source.path, name), Machine(name, source.path, source.line(start)))
    return list(found.values())


@functools.cache
def includes(path: str) -> list[str]:
    names = re.findall(r'^#\s*include "(.+)"', design.read(path).text, re.M)
    return [name for name in names if pathlib.Path(name).is_file()]


@functools.cache
def visible(path: str) -> set[str]:
    """The file and all that it includes."""
    seen, todo = {path}, [path]
    while todo:
        fresh = set(includes(todo.pop())) - seen
        seen |= fresh
        todo += fresh
    return seen


@functools.cache
def own_files(machine: Machine) -> set[str]:
    """The header and the files that define the methods. Raft, in core/raft/raft.h, also has the rest of its folder."""
    header = pathlib.Path(machine.header)
    others = {
        pathlib.Path(other.header).stem for other in machines() if pathlib.Path(other.header).parent == header.parent
    }
    files = set()
    if machine.header == SERVER:
        files = {str(path) for path in pathlib.Path('core/features').glob('*/server_table.cpp')}
    for path in header.parent.iterdir():
        if path.suffix in ('.h', '.cpp') and (
            path.stem == header.stem
            or (header.stem == header.parent.name and path.stem not in others)
            or re.search(rf'^\S.*\b{machine.name}::\w+\(.*[^;]$', design.read(str(path)).code, re.M)
        ):
            files.add(str(path))
    return files


def held_by(files: Iterable[str]) -> set[Machine]:
    """The machines of which these files have an instance, and the parts of those."""
    held: set[Machine] = set()
    todo = list(files)
    while todo:
        path = todo.pop()
        for machine in machines():
            if machine not in held and machine.header in visible(path) and instance_in(machine, path):
                held.add(machine)
                todo += own_files(machine)
    return held


@functools.cache
def names_of(machine: Machine) -> list[str]:
    """Its own name, and those of the structs in its header whose first member it is."""
    return [machine.name, *re.findall(rf'\bstruct (\w+) \{{\s*{machine.name} \w+;', design.read(machine.header).code)]


def instance_in(machine: Machine, path: str) -> bool:
    code = design.read(path).code
    use = r'(?<![.>]step)\(' if machine.name == 'step' else r'(?:>|(?:<\w+>)? \w+ ?[;,({=]|, *\w+>)'
    return any(name in code and re.search(rf'(?<!class )(?<!struct )\b{name}{use}', code) for name in names_of(machine))


def unsimulated() -> Iterator[design.Finding]:
    helpers = {
        path for source in design.sources('tests/sim') for path in visible(source.path) if path.startswith('tests/')
    }
    stems = {pathlib.Path(path).with_suffix('') for path in helpers}
    simulated = held_by(one.path for one in design.sources('tests') if pathlib.Path(one.path).with_suffix('') in stems)
    for machine in machines():
        if machine not in simulated:
            yield design.Finding(machine.header, machine.line, machine.name, f'no simulator drives {machine.name}')


def unmutated() -> Iterator[design.Finding]:
    patches = ''.join(path.read_text() for path in pathlib.Path('tests/mutants').rglob('*.patch'))
    mutated = set(re.findall(r'^\+\+\+ b/(\S+)', patches, re.M))
    for machine in machines():
        if not any(own_files(part) & mutated for part in {machine} | held_by(own_files(machine))):
            yield design.Finding(machine.header, machine.line, machine.name, f'{machine.name} has no mutant')


def main() -> int:
    drive = 'Run it in tests/sim, directly or as a member of a step function that runs there.'
    mutate = 'Add a patch to tests/mutants that puts a bug into it, and see `make mutants` find the bug.'
    return design.report(
        design.unlisted('unsimulated.txt', unsimulated(), drive) + design.unlisted('unmutated.txt', unmutated(), mutate)
    )


if __name__ == '__main__':
    sys.exit(main())
