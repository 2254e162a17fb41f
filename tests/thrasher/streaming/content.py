"""The data of all transfers: blocks that begin with their number, so that a wrong offset changes the checksum."""

import hashlib
from functools import lru_cache
from pathlib import Path

BLOCK_BYTES = 256 << 10


def sparse_file(folder: Path, blocks: int) -> Path:
    path = folder / f"{blocks}.blocks"
    if not path.exists():
        with path.open("wb") as file:
            for number in range(blocks):
                file.seek(number * BLOCK_BYTES)
                file.write(b"%d" % number)
            file.truncate(blocks * BLOCK_BYTES)
    return path


@lru_cache(maxsize=None)
def expected_checksum(blocks: int) -> str:
    digest = hashlib.sha256()
    for number in range(blocks):
        digest.update((b"%d" % number).ljust(BLOCK_BYTES, b"\0"))
    return digest.hexdigest()


def checksum(path: Path) -> str:
    digest = hashlib.sha256()
    with path.open("rb") as file:
        while chunk := file.read(BLOCK_BYTES):
            digest.update(chunk)
    return digest.hexdigest()
