"""Runs a plugin on a real manager, for tests with unittest or pytest.

    with Cluster("plugins/hello") as cluster:
        cluster.fail_osd(2)
        assert "2 of 3" in cluster.ceph("hello")
"""
import base64
import contextlib
import errno
import json
import os
import subprocess
import sys
from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import Any, NamedTuple, Optional, Union

__all__ = ["Cluster", "ClusterError", "ClusterEvent", "ClusterResponse", "ClusterStream"]

_Path = Union[str, "os.PathLike[str]"]
_STOP_TIMEOUT_S = 60


class ClusterError(Exception):
    """A call, a command or a handler of the module has failed. `errno` is positive."""

    def __init__(self, message: str, errno: int) -> None:
        super().__init__(message)
        self.errno = errno


class ClusterResponse(tuple[int, str]):
    """The response of a route. As a tuple, it is the status and the text."""

    status: int
    text: str
    """The body as UTF-8, with invalid bytes replaced."""
    headers: dict[str, str]
    """The headers that a client gets, with lowercase names."""
    body: bytes

    def __new__(cls, status: int, text: str, headers: Optional[dict[str, str]] = None, body: bytes = b"") -> "ClusterResponse":
        response = super().__new__(cls, (status, text))  # type: ignore[arg-type]
        response.status, response.text, response.headers, response.body = status, text, headers or {}, body
        return response


class ClusterEvent(NamedTuple):
    """A server-sent event. Its name is "message" by default."""

    event: str
    data: str
    id: Optional[str]


class ClusterStream:
    """A response that is read as it arrives: as an iterator of bytes, or with `next_event`. It is a context manager.

    A read raises a ClusterError if the response was aborted, or if nothing arrives for 30 seconds.
    """

    def __init__(self, call: Callable[..., Any], result: dict[str, Any]) -> None:
        self.status: int = result["status"]
        self.headers: dict[str, str] = result["headers"]
        """The headers that a client gets, with lowercase names."""
        self._call = call
        self._number = result["stream"]

    def __enter__(self) -> "ClusterStream":
        return self

    def __exit__(self, *error: object) -> None:
        self.close()

    def __iter__(self) -> Iterator[bytes]:
        while (chunk := self._call("read", stream=self._number)) is not None:
            yield base64.b64decode(chunk)

    def next_event(self) -> Optional[ClusterEvent]:
        """Wait for the next server-sent event. Return None at the end of the response."""
        event = self._call("next_event", stream=self._number)
        return None if event is None else ClusterEvent(event["event"], event["data"], event["id"])

    def close(self) -> None:
        """Disconnect, as a client does that leaves."""
        self._call("close", stream=self._number)


class Cluster:
    """A temporary cluster with the plugin enabled. Each call returns when the manager and the module have reacted to it."""

    def __init__(self, plugin: _Path, *, osds: Optional[int] = None, pgs: Optional[int] = None, snapshot: Optional[_Path] = None,
                 db_size: Optional[str] = None, options: Optional[Mapping[str, Union[str, int, float, bool]]] = None,
                 store: Optional[_Path] = None, observe: bool = False, modules: Iterable[_Path] = ()) -> None:
        command = [os.environ.get("MGRP") or "mgrp", "module", "test-cluster", os.path.abspath(plugin), "--python", sys.executable]
        for flag, value in (("--osds", osds), ("--pgs", pgs), ("--from", snapshot), ("--db-size", db_size), ("--store", store)):
            if value is not None:
                command += [flag, str(value)]
        if isinstance(modules, str):
            raise TypeError(f"modules must be a list, such as [{modules!r}]")
        command += [f"--with={os.fspath(module)}" for module in modules]
        if observe:
            command.append("--observe")
        for name, setting in (options or {}).items():
            command += ["--option", f"{name}={setting if isinstance(setting, str) else json.dumps(setting)}"]
        try:
            self._process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, encoding="utf-8")
        except OSError as error:
            raise ClusterError(f"cannot start {command[0]}; add mgrp to PATH, or set MGRP to its path", errno.ENOENT) from error
        assert self._process.stdin and self._process.stdout
        self._input, self._output = self._process.stdin, self._process.stdout
        try:
            self._read()
        except BaseException:
            self.close()
            raise

    def __enter__(self) -> "Cluster":
        return self

    def __exit__(self, *error: object) -> None:
        self.close()

    def ceph(self, command: str, input: str = "") -> str:
        """Run a command line of `ceph`, and return its output."""
        return str(self._call("ceph", command=command, input=input))

    def json(self, command: str) -> Any:
        """Run a command line with `-f json`, and return the parsed output."""
        return self._call("json", command=command)

    def prompt(self, command: str) -> str:
        """Run a command of the `mgrp dev` prompt, such as "fill rbd 10%", and return its output."""
        return str(self._call("prompt", command=command))

    def get(self, name: str) -> Any:
        """Return a document as modules get it."""
        return self._call("get", name=name)

    def set_document(self, name: str, value: Any) -> None:
        """Replace a document for the rest of the test."""
        self._call("set_document", name=name, value=value)

    def set_reply(self, command: Union[str, dict[str, Any]], output: Any = "", *,
                  daemon: Optional[str] = None, errno: int = 0, message: str = "") -> None:
        """Set the module's reply to a prefix, or to a command with these arguments. Output other than a string is sent as JSON."""
        self._call("set_reply", command=command, output=output, daemon=daemon, errno=errno, message=message)

    def request(self, method: str, path: str, body: Any = None, *, headers: Optional[Mapping[str, str]] = None, caller: str = "test",
                key_kind: str = "full") -> ClusterResponse:
        """Call a route of the module with a key of this name and kind: "full", "read_only" or "module".

        Bytes are sent as they are, and any other body as JSON. The status is 403 if the key lacks the route's permission. For an event
        stream or a response above 64 MiB, use `stream`.
        """
        result = self._request("bytes", method, path, body, headers, caller, key_kind)
        content = base64.b64decode(result["body_base64"])
        return ClusterResponse(result["status"], content.decode("utf-8-sig", "replace"), result["headers"], content)

    def stream(self, method: str, path: str, body: Any = None, *, headers: Optional[Mapping[str, str]] = None, caller: str = "test",
               key_kind: str = "full") -> ClusterStream:
        """Like `request`, but return before the response's body. The test can make other calls while the stream is open."""
        return ClusterStream(self._call, self._request("stream", method, path, body, headers, caller, key_kind))

    def metric(self, name: str, /, **labels: Union[str, int]) -> Optional[float]:
        """Return the value of a series or the sum of a histogram, or None if the series does not exist."""
        value = self._call("metric", name=name, labels=labels)
        return None if value is None else float(value)

    def advance(self, duration: str) -> None:
        """Move the clock by a duration such as "1h30m", and run the schedules and job steps that become due."""
        self._call("advance", duration=duration)

    def fail_osd(self, osd: int) -> None:
        """Stop an OSD, which is then down and in."""
        self._call("fail_osd", osd=osd)

    def start_osd(self, osd: int) -> None:
        """Start a stopped OSD."""
        self._call("start_osd", osd=osd)

    def finish_backfill(self) -> None:
        """Complete all backfill that can proceed."""
        self._call("finish_backfill")

    def failover(self) -> None:
        """Make the standby manager active."""
        self._call("failover")

    def close(self) -> None:
        """Stop the cluster and delete it."""
        with contextlib.suppress(BrokenPipeError):
            self._input.close()
        try:
            self._process.wait(_STOP_TIMEOUT_S)
        except subprocess.TimeoutExpired:
            self._process.kill()
            self._process.wait()
        self._output.close()

    def _request(self, form: str, method: str, path: str, body: Any, headers: Optional[Mapping[str, str]], caller: str,
                 key_kind: str) -> Any:
        content = {"body_base64": base64.b64encode(body).decode()} if isinstance(body, (bytes, bytearray, memoryview)) else {"body": body}
        return self._call("request", form=form, method=method, path=path, headers=dict(headers or {}), caller=caller, key_kind=key_kind,
                          **content)

    def _call(self, call: str, **arguments: Any) -> Any:
        with contextlib.suppress(BrokenPipeError):  # The read reports it.
            print(json.dumps({"call": call, **arguments}), file=self._input, flush=True)
        return self._read()

    def _read(self) -> Any:
        line = self._output.readline()
        if not line:
            raise ClusterError("the test cluster has exited; see its messages on stderr", errno.EIO)
        reply = json.loads(line)
        if "error" in reply:
            raise ClusterError(reply["error"], reply["errno"])
        return reply["result"]
