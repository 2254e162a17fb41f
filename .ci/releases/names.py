"""The names that a program can depend on, read from the generated reference pages. Other tests keep those pages equal to the code."""
import ast
import re
from typing import Callable, Iterator

from qualification import ROOT

from . import folders

FILE = 'names.txt'
MEMBER = re.compile(r'^( *)- `(.*)`(?:<br>)?$', re.M)
FIRST_CELL = re.compile(r'^\| `([^`]*)` \|', re.M)
FLAG = re.compile(r'(?<![\w-])(?:--[a-z][\w-]*|-[a-zA-Z]\b)')


def sections(text: str, marker: str) -> Iterator[tuple[str, str]]:
    parts = re.split(rf'^{marker} `?(.*?)`?$', text, flags=re.M)
    return zip(parts[1::2], parts[2::2])


def declarations(page: str) -> Iterator[tuple[str, str]]:
    """The qualified name and the signature of everything in an SDK's page."""
    for module, text in sections(page, '##'):
        prefix = 'documents' if ' ' in module else module
        for heading, body in sections(text, '###'):
            signature = body.split('```')[1].partition('\n')[2].strip()
            for name in heading.split(', '):
                yield f'{prefix}.{name}', signature
            path = [prefix, heading]
            for indent, member in MEMBER.findall(body):
                name = re.findall(r'[\w-]+', re.sub(r'^((@\w+|class|static|protected|readonly|get) )+', '', member))[0]
                path[2 + len(indent) // 2:] = [name]
                yield '.'.join(path), member


def python_names(page: str) -> Iterator[str]:
    """A parameter has its position if it has one, because callers can rely on either."""
    for name, signature in declarations(page):
        yield name
        if call := re.fullmatch(r'(?:@\w+ )?(\w+\(.*)', signature):
            function = ast.parse(f'def {call[1]}: pass').body[0]
            assert isinstance(function, ast.FunctionDef)
            for position, parameter in enumerate(function.args.args, 1 + len(function.args.posonlyargs)):
                yield f'{name}({position}: {parameter.arg})'
            for parameter in function.args.kwonlyargs:
                yield f'{name}({parameter.arg}=)'


def object_keys(code: str) -> Iterator[str]:
    """The members of the inline object types. The names of parameters do not matter to a caller."""
    brackets: list[str] = []
    for match in re.finditer(r'(?P<key>\w+)(?=\??[:(])|[(){}\[\]]', code):
        if match['key']:
            if brackets[-1:] == ['{']:
                yield match['key']
        elif match[0] in '({[':
            brackets.append(match[0])
        else:
            brackets.pop()


def javascript_names(page: str) -> Iterator[str]:
    for name, signature in declarations(page):
        code = re.sub(r'/\*.*?\*/', '', signature, flags=re.S)
        yield name
        yield from (f'{name} {{{key}}}' for key in object_keys(code))
        yield from (f'{name} {literal}' for literal in re.findall(r"'[\w*]+'", code))


def subcommand_names(page: str) -> Iterator[str]:
    for title, body in sections(page, '##'):
        yield title
        # The options of 'mgrp ceph' are in its help text instead of a table.
        options = FIRST_CELL.findall(body) + re.findall(r'^  (-.*)', body, re.M)
        yield from (f'{title} {flag}' for flag in FLAG.findall(' '.join(options)))


def cluster_command_names(page: str) -> Iterator[str]:
    for title, body in sections(page, '##'):
        # A client names the daemon only for these commands.
        target = f'tell {title.split()[-1]} ' if title.startswith('Commands for one') else ''
        for usage in FIRST_CELL.findall(body):
            prefix, *arguments = re.split(r' (?=[<\[-]|\S*\|)', usage, maxsplit=1)
            yield target + prefix
            words = re.findall(r'<\w+|[\w.-]*\w', re.sub(r':[^>]*>', '', ' '.join(arguments)))
            yield from (f'{target}{prefix}: {word.lstrip("<")}' for word in words)


def manifest_names(page: str) -> Iterator[str]:
    for name, values in re.findall(r'^\| `([^`]*)` \| (.*?) \|', page, re.M):
        yield name
        yield from (f'{name} = {value}' for value in re.findall(r'`([\w*-]+)`', values))


READERS = {
    'python': ('python-sdk.md', python_names),
    'javascript': ('javascript-sdk.md', javascript_names),
    'cli': ('mgrp.md', subcommand_names),
    'command': ('cluster-commands.md', cluster_command_names),
    'manifest': ('manifest.md', manifest_names),
}


def read(read_file: Callable[[str], str]) -> set[str]:
    """`read_file` takes a path in the repository."""
    return {f'{kind} {name}' for kind, (page, reader) in READERS.items() for name in reader(read_file(f'docs/reference/{page}'))}


def current() -> set[str]:
    return read(lambda path: (ROOT / path).read_text(encoding='utf-8'))


def frozen() -> set[str]:
    return set((folders()[-1] / FILE).read_text(encoding='utf-8').splitlines())
