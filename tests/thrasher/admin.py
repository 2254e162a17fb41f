"""Sends commands in the syntax of the ceph CLI over one long-lived connection."""

import json
import shlex
from functools import partial
from typing import Any

import ceph_argparse
import rados

from .waiting import Failure, bounded

# mypy finds the SDK's stand-in for this module, which has no parser.
_parser: Any = ceph_argparse


class Refused(Failure):
    """A command returned an error."""


class Admin:
    def __init__(self, connection: rados.Rados, timeout: float = 120) -> None:
        self._connection = connection
        self._timeout = timeout
        self._signatures: dict[str, Any] = {}
        self._parsed: dict[str, dict[str, Any]] = {}

    def run(self, command: str, data: bytes = b"") -> bytes:
        return self.send(self.parse(command), data)

    def query(self, command: str) -> Any:
        return json.loads(self.send({**self.parse(command), "format": "json"}))

    def send(self, arguments: dict[str, Any], data: bytes = b"") -> bytes:
        call = self._connection.mgr_command if "target" in arguments else self._connection.mon_command
        request = json.dumps({key: value for key, value in arguments.items() if key != "target"})
        code, output, message = bounded(request, partial(call, request, data), self._timeout)
        if code:
            raise Refused(f"{arguments['prefix']} returned {code}: {message}")
        return bytes(output)

    def parse(self, command: str) -> dict[str, Any]:
        if not self._signatures:
            descriptions = self.send({"prefix": "get_command_descriptions"})
            self._signatures = _parser.parse_json_funcsigs(descriptions.decode(), "cli")
        if command not in self._parsed:
            words = shlex.split(command)
            # Ceph's parser is slow, so it gets only the commands that can match.
            candidates = {key: entry for key, entry in self._signatures.items() if _can_match(entry["sig"], words)}
            if not (arguments := _parser.validate_command(candidates, words)):
                raise Failure(f"'{command}' is not a valid command")
            self._parsed[command] = arguments
        return self._parsed[command]


def _can_match(signature: list[Any], words: list[str]) -> bool:
    return all(part.t is not _parser.CephPrefix or part.instance.prefix == word for part, word in zip(signature, words))
