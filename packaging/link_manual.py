#!/usr/bin/env python3
"""link_manual.py TREE: points the links of the READMEs in a package's tree at its manual, which copy_docs.py has put in TREE/doc.

The tree has another layout than the repository. A link to a file that the package lacks becomes plain text.
"""
import os
import re
import sys
from pathlib import Path

from copy_docs import LINK, describe_missing

# The directories of the tree, and their sources in the repository.
SOURCES = {'examples': 'plugin-sdk/examples', 'plugins': 'plugins', 'sdk': 'plugin-sdk'}


def correct_page(page: Path, source: Path, manual: Path) -> None:
    def correct(link: re.Match[str]) -> str:
        if '://' in link['path'] or (page.parent / link['path']).exists():
            return link[0]
        target = Path(os.path.normpath(source.parent / link['path']))
        if not (manual / target).exists():
            return describe_missing(link['text'], target)
        return link[0].replace(f"]({link['path']}", f']({os.path.relpath(manual / target, page.parent)}')

    page.write_text(LINK.sub(correct, page.read_text(encoding='utf-8')), encoding='utf-8')


def main(tree: Path) -> None:
    for folder, source in SOURCES.items():
        for page in (tree / folder).rglob('*.md'):
            correct_page(page, source / page.relative_to(tree / folder), tree / 'doc')


if __name__ == '__main__':
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    main(Path(sys.argv[1]))
