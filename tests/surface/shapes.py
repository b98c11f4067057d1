# SPDX-License-Identifier: MPL-2.0
"""What answers of the HTTP API are made of, in a notation that is quick to read:

  s n b t       text, a number, true or false, a time as text    *      anything
  [X]           a list of X, with at least one element           {* X}  a map from any name to X
  {A s, B? n}   an object with the member A, and perhaps B       @Name  as defined under that name
  X?            X or null; a list or map may be empty
"""
import collections
import re

Shape = collections.namedtuple('Shape', 'kind inner may_be_null')
FITS = {
    '*': lambda value: True,
    's': lambda value: isinstance(value, str),
    't': lambda value: isinstance(value, str) and re.match(r'\d{4}-\d\d-\d\dT', value),
    'n': lambda value: type(value) in (int, float),
    'b': lambda value: isinstance(value, bool),
    'list': lambda value: isinstance(value, list),
    'map': lambda value: isinstance(value, dict),
    'object': lambda value: isinstance(value, dict),
}


def parse(text):
    tokens = collections.deque(re.findall(r'[][{},?]|[^][{},?\s]+', text))

    def takes(token):
        return bool(tokens) and tokens[0] == token and bool(tokens.popleft())

    def shape():
        kind, inner = tokens.popleft(), None
        if kind == '[':
            kind, inner = 'list', shape()
        elif kind == '{' and takes('*'):
            kind, inner = 'map', shape()
        elif kind == '{':
            kind, inner = 'object', []
            while not inner or takes(','):
                inner.append((tokens.popleft(), takes('?'), shape()))
        assert inner is None or takes(']' if kind == 'list' else '}'), text
        return Shape(kind, inner, takes('?'))

    whole = shape()
    assert not tokens, text
    return whole


def faults(shape, value, named, at=''):
    """Yields what the value lacks or has of another type."""
    if value is None:
        if not shape.may_be_null and shape.kind != '*':
            yield f'{at}: is null'
    elif shape.kind in named:
        yield from faults(named[shape.kind], value, named, at)
    elif not FITS[shape.kind](value):
        yield f'{at}: is {type(value).__name__}'
    elif shape.kind == 'object':
        for name, may_lack, member in shape.inner:
            if name in value:
                yield from faults(member, value[name], named, f'{at}.{name}')
            elif not may_lack:
                yield f'{at}.{name}: is missing'
    elif shape.inner:
        if not value and not shape.may_be_null:
            yield f'{at}: is empty'
        for one in value.values() if shape.kind == 'map' else value:
            yield from faults(shape.inner, one, named, at + '[]')
