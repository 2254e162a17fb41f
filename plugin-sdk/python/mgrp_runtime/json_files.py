"""Parses a JSON file of any size and shape, without holding all of its text."""

from __future__ import annotations

import contextlib
import gc
import json
import re

from . import idle_memory

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Iterator
    from typing import Any, TextIO

# In characters. The C parser holds the interpreter lock for one slice, so the runner can respond to pings in between.
_SLICE = 1024 * 1024
_COLLECTOR_PAUSE_BYTES = 256 * 1024
_CLOSERS = {"[": "]", "{": "}"}
_SPACE = " \t\n\r"
# The search for a boundary skips blocks of this many characters, because a loop over every bracket is far slower than parsing them.
_BLOCK = 4096
_BRACKETS_AS_PARENTHESES = bytes.maketrans(b"[{]}", b"(())")
_NOT_BRACKETS = bytes(byte for byte in range(256) if byte not in b"[{]}")

_decoder = json.JSONDecoder()


def read_json(path: str) -> Any:
    """Returns what `json.load` would. Raises ValueError if the file is not JSON."""
    with open(path, encoding="utf-8", newline="") as file:
        size = file.buffer.seek(0, 2)
        file.seek(0)
        try:
            with collector_paused(size):
                return _decoder.decode(file.read()) if size <= _SLICE else _SlicedParser(file, _SLICE).parse()
        finally:
            idle_memory.note_value(size)


@contextlib.contextmanager
def collector_paused(size: int) -> Iterator[None]:
    """The garbage collector would visit every object again and again while a value is built from `size` bytes."""
    pause = size > _COLLECTOR_PAUSE_BYTES and gc.isenabled()
    if pause:
        gc.disable()
    try:
        yield
    finally:
        if pause:
            gc.enable()


class _SlicedParser:
    """Passes as many members of an array or object to the C parser as fit in a slice, and descends into a member that is larger.

    Parsing one member at a time would be simpler, but objects share their key strings only within one call of the C parser.
    """

    def __init__(self, file: TextIO, slice_length: int):
        self._file = file
        self._slice_length = slice_length
        self._text = ""
        self._position = 0
        self._dropped = 0  # The characters of the file that precede `_text`.

    def parse(self) -> Any:
        value = self._value(is_large=True)
        if self._peek():
            raise self._error("the end of the file")
        return value

    def _value(self, is_large: bool) -> Any:
        """`is_large` avoids an attempt that would parse a whole slice and then fail. The result does not depend on it."""
        opener = self._peek()
        if opener not in _CLOSERS:
            return self._scalar()
        if not is_large:
            try:
                value, self._position = _decoder.raw_decode(self._text, self._position)
                return value
            except ValueError:
                pass  # It continues after the text that has been read, or it has an error that the next step finds again.
        return self._container(opener)

    def _container(self, opener: str) -> Any:
        self._position += 1
        container: Any = [] if opener == "[" else {}
        if self._peek() == _CLOSERS[opener]:
            self._position += 1
            return container
        add = container.extend if opener == "[" else container.update
        next_attempt = 0
        while True:
            if self._offset() < next_attempt:
                add(self._one_member(opener, is_large=False))
            elif members := self._members_in_slice(opener):
                add(members)
            else:
                next_attempt = self._offset() + self._slice_length  # Trying again for each member would take quadratic time.
                add(self._one_member(opener, is_large=len(self._text) - self._position >= self._slice_length))
            if self._take("," + _CLOSERS[opener]) != ",":
                return container

    def _members_in_slice(self, opener: str) -> Any:
        """Returns the next members in a container of their own, or None if it finds no boundary between members in the slice."""
        self._fill(self._slice_length)
        text = self._text[self._position:self._position + self._slice_length]
        end = _guess_boundary(text)
        if end <= 0:
            return None
        try:
            members, length = _decoder.raw_decode(opener + text[:end] + _CLOSERS[opener])
        except ValueError:
            return None  # Either the guess was wrong, or parsing one member at a time will find the error.
        if not members:
            return None
        self._position += length - 2
        return members

    def _one_member(self, opener: str, is_large: bool) -> Any:
        if opener == "[":
            return [self._value(is_large)]
        if self._peek() != '"':
            raise self._error("a key")
        key = self._scalar()
        self._take(":")
        return {key: self._value(is_large)}

    def _scalar(self) -> Any:
        while True:
            try:
                value, end = _decoder.raw_decode(self._text, self._position)
            except ValueError:
                if self._read_more():
                    continue
                raise self._error("a value") from None
            # A number may continue after the text that has been read: "1" could be the start of "1e+5".
            if end + len("e+") < len(self._text) or not self._read_more():
                self._position = end
                return value

    def _take(self, expected: str) -> str:
        found = self._peek()
        if not found or found not in expected:
            raise self._error(" or ".join(map(repr, expected)))
        self._position += 1
        return found

    def _peek(self) -> str:
        """Skips white space and returns the next character, or an empty string at the end of the file."""
        while self._position < len(self._text) or self._read_more():
            if self._text[self._position] not in _SPACE:
                return self._text[self._position]
            self._position += 1
        return ""

    def _read_more(self) -> bool:
        return self._fill(max(self._slice_length, 2 * (len(self._text) - self._position)))

    def _fill(self, length: int) -> bool:
        """Reads until `length` characters are waiting to be parsed. Returns whether it has read any."""
        more = self._file.read(max(0, length - (len(self._text) - self._position)))
        if more:
            self._dropped += self._position
            self._text = self._text[self._position:] + more
            self._position = 0
        return bool(more)

    def _offset(self) -> int:
        return self._dropped + self._position

    def _error(self, expected: str) -> ValueError:
        return ValueError(f"{self._file.name} is not valid JSON: expected {expected} at character {self._offset()}")


def _guess_boundary(text: str) -> int:
    """Returns the index of the last comma that is not inside a member, or -1. A comma or bracket in a string can mislead it."""
    depth = _count_opened(_find_brackets(text))
    for end in range(len(text), 0, -_BLOCK):
        start = max(0, end - _BLOCK)
        block = text[start:end]
        unmatched = _find_brackets(block)
        while b"()" in unmatched:
            unmatched = unmatched.replace(b"()", b"")
        # No position in the block is less deep than its end without the brackets that are still open there.
        if depth <= unmatched.count(b"(") and (comma := _find_outer_comma(block, depth)) >= 0:
            return start + comma
        depth -= _count_opened(unmatched)
    return -1


def _find_brackets(text: str) -> bytes:
    return text.encode().translate(_BRACKETS_AS_PARENTHESES, _NOT_BRACKETS)


def _count_opened(brackets: bytes) -> int:
    return 2 * brackets.count(b"(") - len(brackets)


def _find_outer_comma(text: str, depth: int) -> int:
    """Returns the index of the last comma that is not inside brackets, or -1. `depth` is the number that are open at the end."""
    backwards, position = text[::-1], 0
    # Not `finditer`: each call leaves a new string in the interpreter's attribute cache, which keeps a whole 1 MiB arena in memory.
    search = re.compile(r"[][{},]").search
    while token := search(backwards, position):
        position = token.end()
        character = token.group()
        if character != ",":
            depth += -1 if character in _CLOSERS else 1
        elif depth <= 0:
            return len(text) - position
    return -1
