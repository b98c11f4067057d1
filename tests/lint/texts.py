#!/usr/bin/env python3
# SPDX-License-Identifier: MPL-2.0
"""No decision is taken from the text of an error or event of our own: rewording a message must not change behaviour."""

import functools
import re
import sys
from collections.abc import Iterator

import design

# Members and parameters that hold sentences for people.
PROSE = (
    r'(?:(?:^|\W)(?:\w*_)?(?:detail|message|msg|description|reason|why)'
    r'|(?:\.|->|_)(?:refusal|refused|failure|error|because|what))'
)
SEARCHES = r'r?find|starts_with|ends_with|contains|compare'
SEARCH_FUNCTIONS = r'\w*(?:find|contains|search|[Mm]atch|starts_with|ends_with|mentions)\w*|strstr|strn?cmp'
OPERAND = r'(?:"[^"]*"\w*|[\w:]+(?:\([^()]*\))?|->|[.*]|\[[^][]*\])+'
CONSTANT = re.compile(r'(?:\w+::)*k[A-Z]\w*')


def literals(text: str) -> list[str]:
    return [found[0][1:-1] for found in re.finditer(design.STRING, text)]


@functools.cache
def comparisons(source: design.Source) -> list[tuple[int, str, str, bool]]:
    """Each search in a text or comparison with one: its offset, subject and pattern, and whether it is a search."""
    found = []
    for call in re.finditer(rf'(?:\.|->)(?:{SEARCHES})\(', source.code):
        pattern = source.text[call.end() : source.expression_end(call.end())]
        found.append((call.start(), operand_before(source, call.start()), pattern, True))
    for call in re.finditer(rf'(?<![\w.>])(?:{SEARCH_FUNCTIONS})\(', source.code):
        comma = source.expression_end(call.end())
        if source.code[comma : comma + 1] == ',':
            pattern = source.text[comma + 1 : source.expression_end(comma + 1)]
            found.append((call.start(), source.text[call.end() : comma], pattern, True))
    for equals in re.finditer(rf'\s[!=]=\s+({OPERAND})', source.code):
        sides = operand_before(source, equals.start()), source.text[equals.start(1) : equals.end(1)]
        for subject, pattern in (sides, sides[::-1]):
            if pattern.startswith('"') or CONSTANT.fullmatch(pattern):
                found.append((equals.start(), subject, pattern, False))
    return sorted((at, subject.strip(), ' '.join(pattern.split()), search) for at, subject, pattern, search in found)


def operand_before(source: design.Source, end: int) -> str:
    """The chain of names, calls and subscripts that ends at `end`."""
    start, depth, quoted = end, 0, False
    while start > 0 and source.code[start - 1].isspace():
        start -= 1
    while start > 0:
        char = source.code[start - 1]
        quoted ^= char == '"'
        depth += (char in ')]') - (char in '([')
        if depth < 0 or (depth == 0 and not quoted and not (char.isalnum() or char in '_.:->*"([')):
            break
        start -= 1
    return source.text[start:end]


@functools.cache
def own_texts() -> str:
    """All string literals of the product, except those that it only looks for."""
    texts = []
    for source in design.sources(*design.PARTS):
        written = literals(source.text)
        for offset, _, pattern, _ in comparisons(source):
            for sought in literals(' '.join(one for _, one in patterns(source, offset, pattern))):
                if sought in written:
                    written.remove(sought)
        texts += written
    return '\n'.join(texts)


def is_own_phrase(pattern: str) -> bool:
    return any(re.search(r'[A-Za-z]{2} [A-Za-z]{2}', text) and text in own_texts() for text in literals(pattern))


def is_prose(subject: str, before: str) -> bool:
    """Whether the subject is a sentence by its name, or a variable that was set to one."""
    ending = r'"?\]?\)?(?:->second|\.text|\.(?:c_str|data|value)\(\)|\.substr\(.*\))?\)?$'
    if re.search(rf'{PROSE}_?{ending}|to_string\([^()]*error(?:\(\))?\)$', subject):
        return True
    if variable := re.fullmatch(r'\*?(\w+)(?:->second)?', subject):
        function = before[before.rfind('\n}\n') + 1 :]
        value = r'((?:[^;,(){}]|\([^;]*?\))*)'
        values = re.findall(rf'[\w&>,] {variable[1]}(?: =\s+|[({{]){value}', function)
        return bool(values) and is_prose(values[-1], '')
    return False


@functools.cache
def helpers(source: design.Source) -> list[tuple[str, str, range]]:
    """The name, the parameters and the extent of the body of each lambda and predicate."""
    heads = re.finditer(r'(?:auto (\w+) = \[[^]]*\]|bool (\w+))\(([^()]*)\)[^;{]*\{', source.code)
    return [(head[1] or head[2], head[3], range(head.end(), source.closing(head.end() - 1))) for head in heads]


def patterns(source: design.Source, offset: int, pattern: str) -> list[tuple[int, str]]:
    """The pattern at `offset`; if it is the parameter of a helper such as says(text), the literals of the callers."""
    passed = []
    for name, parameters, body in helpers(source):
        if offset in body and pattern in re.findall(r'\w+', parameters):
            for call in re.compile(rf'\b{name}\(').finditer(source.code, body.stop):
                arguments = source.text[call.end() : source.closing(call.end() - 1)]
                texts = [f'"{text}"' for text in literals(arguments)] or CONSTANT.findall(arguments)
                passed += [(call.start(), text) for text in texts]
    return passed or [(offset, pattern)]


def decisions() -> Iterator[design.Finding]:
    for source in design.sources(*design.PARTS):
        for offset, subject, pattern, is_search in comparisons(source):
            if pattern in ('', '""') or pattern.startswith("'"):
                continue
            # The whole type of an event is a name in the API, and so is a key of its details.
            is_type = re.search(r'(?:\.|->)type$', subject) is not None
            if subject.endswith('details') or (is_type and not is_search):
                continue
            in_type = is_type and 'event' in subject.lower()
            if in_type or is_prose(subject, source.text[:offset]) or (is_search and is_own_phrase(pattern)):
                for at, name in patterns(source, offset, pattern):
                    problem = f'a decision is taken from {name} in the text {" ".join(subject.split())}'
                    yield design.Finding(source.path, source.line(at), name, problem)


def main() -> int:
    listed = {(entry.path, entry.name) for entry in design.parse_list((design.LISTS / 'foreign_texts.txt').read_text())}
    found = list(decisions())
    foreign = [one for one in found if (one.path, one.name) in listed]
    own = [one for one in found if one not in foreign]
    typed = 'Decide by an Errc, a typed member or a key of the details.'
    advice = f'{typed} If another program writes the text, name it in {design.LISTS}/foreign_texts.txt.'
    messages = design.unlisted('own_texts.txt', own, advice)
    messages += design.unlisted('foreign_texts.txt', foreign, advice, may_grow=True)
    for one in foreign:
        if is_own_phrase(one.name):
            messages.append(
                f'{one.path}:{one.line}: {one.name} is listed as foreign, but the product writes it. {typed}'
            )
    return design.report(messages)


if __name__ == '__main__':
    sys.exit(main())
