"""Writes docs/reference/*-sdk.md. docs/reference/generate.sh runs it, and python/tests/test_reference.py checks the pages."""

import re
import textwrap
from collections import Counter
from typing import Iterator

import dotnet_api
import javascript_api
import python_api
from api_model import SDK, Api, Declaration

REFERENCE = SDK.parent / "docs" / "reference"
GUIDES = {"python": "start/python.md", "javascript": "start/javascript.md", "dotnet": "module-authors/dotnet.md"}
PYTHON = """A module derives from [`MgrModule`](#mgrmodule). The names in `mgrp` do not exist in `ceph-mgr`. None of them is in
`mgr_module` or on `MgrModule`, so they cannot collide with the names of an existing module.

`get()` returns a document such as [`Df`](#df) as a plain dictionary, and a `NotRequired` key may be absent from it. The
[nested types](#types-nested-in-documents) describe the dictionaries inside a document. `mgrp` does not export them."""
JAVASCRIPT = """A module passes a [`ModuleDefinition`](#moduledefinition) to [`defineModule`](#definemodule), and calls the manager
through [`Mgr`](#mgr). `mgrp module sdk PATH` copies these declarations to `PATH/.sdk/node_modules/mgrp`."""
DOTNET = "A module derives from [`MgrModule`](#mgrmodule), and calls the manager through [`ModuleHost`](#modulehost)."


def wrap(text: str, indent: str = "") -> str:
    return textwrap.fill(" ".join(text.split()), 100, subsequent_indent=indent, break_long_words=False, break_on_hyphens=False)


def prose(doc: str, language: str) -> str:
    # Every supported host has the features of 0.11.0, but some comments still name that release.
    doc = re.sub(r"\s+Needs mgrp 0\.11\.0\.", "", doc)
    blocks: list[str] = []
    for block in re.split(r"\n\s*\n", doc):
        if block.startswith("    "):
            code = re.sub(r"^    ", "", block, flags=re.M)
            blocks.append(f"```{language}\n{code}\n```")
        elif block.startswith("- "):
            blocks.append("\n".join(wrap(item, "  ") for item in re.split(r"\n(?=- )", block)))
        else:
            blocks.append(wrap(block))
    return "\n\n".join(blocks).replace(f"```\n\n```{language}", "")


def member(found: Declaration, language: str) -> str:
    details = [prose(found.doc, language).replace("\n\n- ", "\n- "), *(member(inner, language) for inner in found.members)]
    text = textwrap.indent("\n".join(filter(None, details)), "  ")
    return f"- `{found.signature}`{'<br>' if found.doc else ''}\n{text}".rstrip()


def heading(name: str) -> str:
    return name if name == python_api.NESTED_TYPES else f"`{name}`"


def blocks(api: Api, language: str) -> Iterator[str]:
    anchors: Counter[str] = Counter()

    def link(name: str) -> str:
        anchor = re.sub(r"[^\w ]", "", name.lower()).replace(" ", "-")
        suffix = f"-{anchors[anchor]}" if anchors[anchor] else ""
        anchors[anchor] += 1
        return f"[{heading(name)}](#{anchor}{suffix})"

    for module, declarations in api.items():
        declarations.sort(key=lambda found: found.name.lower())
        yield wrap(f"**{link(module)}**: " + ", ".join(link(found.name) for found in declarations))
    for module, declarations in api.items():
        yield f"## {heading(module)}"
        for found in declarations:
            yield f"### `{found.name}`"
            yield f"```{language}\n{found.signature}\n```"
            yield prose(found.doc, language)
            if found.members and "\n- " in found.doc:
                yield "Members:"  # Markdown would join the two lists
            yield "\n".join(member(inner, language) for inner in found.members)


def page(sdk: str, title: str, language: str, introduction: str, api: Api) -> str:
    head = [
        f"<!-- Generated from plugin-sdk/{sdk} by docs/reference/generate.sh. Do not edit. -->",
        f"# {title} SDK reference",
        prose(f"For an introduction, see the [{title} guide](../{GUIDES[sdk]}). {introduction}", language),
        "The types of the cluster's documents are generated from [a JSON Schema](../../plugin-sdk/types/documents.schema.json).",
    ]
    return "\n\n".join(filter(None, [*head, *blocks(api, language)])) + "\n"


def pages() -> dict[str, str]:
    return {
        "python-sdk.md": page("python", "Python", "python", PYTHON, python_api.read()),
        "javascript-sdk.md": page("javascript", "JavaScript", "ts", JAVASCRIPT, javascript_api.read()),
        "dotnet-sdk.md": page("dotnet", ".NET", "csharp", DOTNET, dotnet_api.read()),
    }


if __name__ == "__main__":
    for name, text in pages().items():
        (REFERENCE / name).write_text(text, encoding="utf-8")
