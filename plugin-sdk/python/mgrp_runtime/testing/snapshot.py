"""Reads the documents of a file from `mgrp snapshot`. Nothing is extracted to disk."""

from __future__ import annotations

import gzip
import json
import tarfile
import zlib
from typing import Any, BinaryIO, Iterator

_FORMAT = 1
_BLOCK = 512
_CHUNK = 1 << 20
_LARGEST_HEADER = 1 << 20
_LARGEST_DOCUMENT = 256 << 20
_LARGEST_ENTRY = 512 << 20
_LARGEST_TOTAL = 2 << 30
_MOST_ENTRIES = 10000

# What Git, a browser or a ticket system may deliver in a snapshot's place, by its first bytes.
_MISTAKES = {
    b"version https://git-lfs": "is a Git LFS pointer; run 'git lfs pull'",
    b"snapshot.json\0": "has been decompressed; compress it again with gzip",
    b"PK\3\4": "is a zip archive; extract the snapshot from it first",
}


class SnapshotError(ValueError):
    """The file is not a complete snapshot that this SDK can read."""


class Snapshot:
    """`documents` has the unparsed JSON by name, because some are very large and most tests need only a few."""

    def __init__(self, path: str):
        self._path = path
        self.header: dict[str, Any] = {}
        self.documents: dict[str, bytes] = {}
        self.metadata: dict[str, dict[str, str]] = {}
        with open(path, "rb") as file:
            for start, problem in _MISTAKES.items():
                if file.peek(len(start)).startswith(start):
                    raise self._error(problem)
            try:
                self._read(file)
            except (gzip.BadGzipFile, zlib.error, EOFError, tarfile.TarError, json.JSONDecodeError, UnicodeError, RecursionError):
                raise (self._error("is truncated or damaged; copy it again") if self.header else self._foreign()) from None

    def _read(self, file: BinaryIO) -> None:
        stream = gzip.GzipFile(fileobj=file)
        entries = self._entries(stream)
        name, data = next(entries, ("", b""))
        header = json.loads(data) if name == "snapshot.json" else None
        if not isinstance(header, dict) or header.get("kind") != "mgrp-snapshot" or not isinstance(header.get("format"), int):
            raise self._foreign()
        if header["format"] > _FORMAT:
            raise self._error("has format %d, but this SDK reads only format %d; upgrade mgrp and run 'mgrp module sdk'"
                              % (header["format"], _FORMAT))
        self.header = header
        missing = set(header["entries"]) if isinstance(header.get("entries"), dict) else set()
        for name, data in entries:
            missing.discard(name)
            if name == "metadata.json":
                self.metadata = json.loads(data)
                if not isinstance(self.metadata, dict) or not all(isinstance(values, dict) for values in self.metadata.values()):
                    raise self._error("is damaged: metadata.json is not an object of objects")
            elif _is_document(name):
                self.documents[name[len("documents/"):-len(".json")]] = data
        if missing:
            raise self._error("is truncated: %.80r is missing; copy it again" % min(missing))
        stream.read(_CHUNK)  # gzip verifies its checksum at the end of the file

    def _entries(self, stream: gzip.GzipFile) -> Iterator[tuple[str, bytes]]:
        """TarFile is not used, because it reads an extended header of any size into memory."""
        total = 0
        for _ in range(_MOST_ENTRIES):
            block = stream.read(_BLOCK)
            if block == bytes(_BLOCK):
                return
            entry = tarfile.TarInfo.frombuf(block, "utf-8", "replace")
            if not self.header and (entry.name != "snapshot.json" or entry.size > _LARGEST_HEADER):
                return
            is_kept = _is_document(entry.name) or entry.name in ("snapshot.json", "metadata.json")
            total += entry.size
            if not 0 <= entry.size <= (_LARGEST_DOCUMENT if is_kept else _LARGEST_ENTRY) or total > _LARGEST_TOTAL:
                raise self._error("is too large: the entry %.80r has %d bytes" % (entry.name, entry.size))
            chunks = []
            for offset in range(0, entry.size, _CHUNK):
                length = min(_CHUNK, entry.size - offset)
                chunk = stream.read(length)
                if len(chunk) < length:
                    raise EOFError
                if is_kept:
                    chunks.append(chunk)
            stream.read(-entry.size % _BLOCK)
            yield entry.name, b"".join(chunks)
        raise self._error("has more than %d entries" % _MOST_ENTRIES)

    def _foreign(self) -> SnapshotError:
        return self._error("is not a snapshot; create one with 'mgrp snapshot'")

    def _error(self, problem: str) -> SnapshotError:
        return SnapshotError("%s %s" % (self._path, problem))


def _is_document(name: str) -> bool:
    return name.startswith("documents/") and name.endswith(".json")
