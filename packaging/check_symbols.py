#!/usr/bin/env python3
"""check_symbols.py DIRECTORY: fails if a binary in DIRECTORY needs newer system libraries than Enterprise Linux 9 has.

The linker picks the newest symbol versions of the build machine, so a newer machine can raise the requirement unnoticed.
"""
import os
import re
import subprocess
import sys
from pathlib import Path

# The newest symbol versions in EL9's glibc, libstdc++ and libgcc.
NEWEST = {'GLIBC': (2, 34), 'GLIBCXX': (3, 4, 29), 'CXXABI': (1, 3, 13), 'GCC': (7, 0, 0)}
# Only the entries of "version needs" have Flags after the name; definitions have it before.
NEEDED = re.compile(r'Name: (\S+)\s+Flags:')


def is_elf(file: Path) -> bool:
    if file.is_symlink() or not file.is_file():
        return False
    with file.open('rb') as content:
        return content.read(4) == b'\x7fELF'


def needed_versions(binary: Path) -> list[str]:
    command = ['readelf', '--version-info', '--wide', str(binary)]
    listing = subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True, env={**os.environ, 'LC_ALL': 'C'})
    return NEEDED.findall(listing.stdout)


def is_available(version: str) -> bool:
    library, _, number = version.partition('_')
    if library not in NEWEST:
        return True
    # Versions without a number, such as GLIBC_ABI_DT_RELR of 2.36, are all newer or private.
    if not re.fullmatch(r'[0-9]+(\.[0-9]+)*', number):
        return False
    return tuple(int(part) for part in number.split('.')) <= NEWEST[library]


def main(directory: Path) -> None:
    binaries = sorted(file for file in directory.rglob('*') if is_elf(file))
    if not binaries:
        sys.exit(f'check_symbols.py: there is no binary in {directory}')
    problems = [f'{binary.relative_to(directory)} needs {version}'
                for binary in binaries for version in needed_versions(binary) if not is_available(version)]
    if problems:
        sys.exit('\n'.join([*problems, 'Enterprise Linux 9 has glibc 2.34 and GCC 11, and cannot run this. Build on Debian 12.']))
    print(f'== {len(binaries)} binaries need at most glibc 2.34')


if __name__ == '__main__':
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    main(Path(sys.argv[1]))
