#!/usr/bin/env python3
"""copy_docs.py DIRECTORY: copies the manual for a package, in the repository's layout.

It starts at README.md and follows relative links, except those to the pages for mgrp's own developers.
Such a link becomes plain text, so the copy has no dead link.
"""
import re
import shutil
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
START = ['README.md', 'docs/README.md', 'plugin-sdk/protocol/manifest.schema.json']
FOR_DEVELOPERS = ['.ci', 'CONTRIBUTING.md', 'docs/ARCHITECTURE.md', 'docs/internals', 'src', 'tests']
# The manual links to these as test results and as examples.
FOR_USERS = ['tests/thrasher/RESULTS.md', 'tests/assets/modules']
LINK = re.compile(r'\[(?P<text>[^\]]*)\]\((?P<path>[^)\s#]+)[^)\s]*\)')


def is_in(file: Path, names: list[str]) -> bool:
    return any(file.is_relative_to(ROOT / name) for name in names)


def describe_missing(text: str, target: Path) -> str:
    return f'{text} (`{target}` in the repository)'


def copy_page(page: Path, copy: Path) -> list[Path]:
    """Returns the files that the copy links to."""
    files: list[Path] = []

    def follow(link: re.Match[str]) -> str:
        if '://' in link['path']:
            return link[0]
        target = (page.parent / link['path']).resolve()
        if not target.exists():
            sys.exit(f'{page.relative_to(ROOT)}: the link {link["path"]} is dead')
        if is_in(target, FOR_DEVELOPERS) and not is_in(target, FOR_USERS):
            return describe_missing(link['text'], target.relative_to(ROOT))
        files.extend([file for file in target.iterdir() if file.is_file()] if target.is_dir() else [target])
        return link[0]

    copy.write_text(LINK.sub(follow, page.read_text(encoding='utf-8')), encoding='utf-8')
    return files


def main(destination: Path) -> None:
    pending = [ROOT / name for name in START]
    copied: set[Path] = set()
    while pending:
        file = pending.pop()
        if file in copied:
            continue
        copied.add(file)
        copy = destination / file.relative_to(ROOT)
        copy.parent.mkdir(parents=True, exist_ok=True)
        if file.suffix == '.md':
            pending += copy_page(file, copy)
        else:
            shutil.copyfile(file, copy)


if __name__ == '__main__':
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    main(Path(sys.argv[1]))
