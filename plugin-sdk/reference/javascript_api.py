"""Reads the .d.ts files of the JavaScript SDK. It relies on their indentation, and so needs no TypeScript compiler."""

import re
import textwrap
from pathlib import Path
from typing import Iterator

from api_model import SDK, Api, Declaration, one_line

# An optional doc comment, and then a line with the indented or closing lines that continue it.
STATEMENT = re.compile(r"^(?:/\*\*(?P<doc>(?s:.*?))\*/\n)?(?P<code>\w.*(?:\n[ })>].*|\n(?=\n ))*)", re.M)
HEADER = re.compile(r"(?P<export>export )?(?:abstract )?(?P<kind>class|interface|type|function) (?P<name>\w+)")


def statements(text: str) -> Iterator[tuple[str, str]]:
    for match in STATEMENT.finditer(text):
        doc = re.sub(r"^ \* ?", "", match["doc"] or "", flags=re.M)
        yield match["code"], re.sub(r"@param (\w+)", r"`\1`:", doc).strip()


def members(body: str) -> Iterator[Declaration]:
    for code, doc in statements(textwrap.dedent(body)):
        if not code.startswith("private ") and not code.endswith("?: undefined;"):
            yield Declaration("", one_line(code).removeprefix("readonly ").rstrip(";"), doc)


def declarations(path: Path) -> Iterator[Declaration]:
    for code, doc in statements(path.read_text(encoding="utf-8")):
        header = HEADER.match(code)
        # A private type alias only computes other types, and an empty interface only extends a class.
        if not header or (header["kind"] == "type" and not header["export"]) or code.endswith("{}"):
            continue
        code = code.removeprefix("export ")
        if header["kind"] in ("class", "interface"):
            signature, body = code.split(" {\n", 1)
            yield Declaration(header["name"], signature, doc, list(members(body.removesuffix("}"))))
        else:
            yield Declaration(header["name"], code, doc)


def read() -> Api:
    root = SDK / "javascript"
    files = [root / "index.d.ts", root / "documents.d.ts", *sorted(root.glob("types/*.d.ts"))]
    return {
        "mgrp": [found for path in files for found in declarations(path)],
        "mgrp/testing": list(declarations(root / "testing.d.ts")),
    }
