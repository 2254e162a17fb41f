#!/usr/bin/env python3
"""copy_docs.py DIRECTORY: copies the manual for a package, in the repository's layout.

It starts at README.md and follows relative links, so the copy has no dead link.
"""
import re
import shutil
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
START = ['README.md', 'docs/README.md', 'plugin-sdk/protocol/manifest.schema.json']
LINK = re.compile(r'\]\(([^)\s#]+)[^)\s]*\)')


def linked_files(page: Path) -> list[Path]:
    files: list[Path] = []
    for link in LINK.findall(page.read_text(encoding='utf-8')):
        if '://' in link:
            continue
        target = (page.parent / link).resolve()
        if not target.exists():
            sys.exit(f'{page.relative_to(ROOT)}: the link {link} is dead')
        files += [file for file in target.iterdir() if file.is_file()] if target.is_dir() else [target]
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
        shutil.copyfile(file, copy)
        if file.suffix == '.md':
            pending += linked_files(file)


if __name__ == '__main__':
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    main(Path(sys.argv[1]))
