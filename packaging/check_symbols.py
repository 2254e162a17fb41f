#!/usr/bin/env python3
"""check_symbols.py DIRECTORY [GLIBC]: prints the glibc version that the binaries in DIRECTORY need, 2.28 or 2.34.

It fails if they need newer system libraries than the Enterprise Linux release with that GLIBC has (by default 2.34).
The linker picks the newest symbol versions of the build machine, so a newer machine can raise the requirement unnoticed.
"""
import os
import re
import subprocess
import sys
from pathlib import Path

# The newest symbol versions in glibc, libstdc++ and libgcc of Enterprise Linux 8 and 9. mgrp calls statx, so 2.28 is the minimum.
BASELINES: dict[str, dict[str, tuple[int, ...]]] = {
    '2.28': {'GLIBC': (2, 28), 'GLIBCXX': (3, 4, 25), 'CXXABI': (1, 3, 11), 'GCC': (7, 0, 0)},
    '2.34': {'GLIBC': (2, 34), 'GLIBCXX': (3, 4, 29), 'CXXABI': (1, 3, 13), 'GCC': (7, 0, 0)},
}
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


def is_available(version: str, glibc: str) -> bool:
    newest = BASELINES[glibc]
    library, _, number = version.partition('_')
    if library not in newest:
        return True
    # Versions without a number, such as GLIBC_ABI_DT_RELR of 2.36, are all newer or private.
    if not re.fullmatch(r'[0-9]+(\.[0-9]+)*', number):
        return False
    return tuple(int(part) for part in number.split('.')) <= newest[library]


def main(directory: Path, limit: str = '2.34') -> None:
    if limit not in BASELINES:
        sys.exit(f'check_symbols.py: GLIBC must be {" or ".join(BASELINES)}, not {limit}')
    binaries = sorted(file for file in directory.rglob('*') if is_elf(file))
    if not binaries:
        sys.exit(f'check_symbols.py: there is no binary in {directory}')
    needs = [(binary.relative_to(directory), version) for binary in binaries for version in needed_versions(binary)]
    problems = [f'{binary} needs {version}' for binary, version in needs if not is_available(version, limit)]
    if problems:
        sys.exit('\n'.join([*problems, f'Enterprise Linux with glibc {limit} cannot run this. Build on Debian 12, or install micromamba.']))
    floor = next(glibc for glibc in BASELINES if all(is_available(version, glibc) for _, version in needs))
    print(f'== {len(binaries)} binaries need at most glibc {floor}')


if __name__ == '__main__':
    if len(sys.argv) not in (2, 3):
        sys.exit(__doc__)
    main(Path(sys.argv[1]), *sys.argv[2:])
