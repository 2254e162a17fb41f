"""Confines a forked runner. The manager decides every rule (ForkedSandbox.cs); this only makes the system calls."""

from __future__ import annotations

import ctypes
import errno
import os
import resource
import socket
import struct
import threading

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

_CREATE_RULESET, _ADD_RULE, _RESTRICT_SELF = 444, 445, 446
_PATH_RULE, _PORT_RULE = 1, 2
_SET_NO_NEW_PRIVS, _SET_PTRACER = 38, 0x59616D61
_SET_FILTER, _ALLOW_SPECULATION, _NEW_LISTENER = 1, 4, 8
_CAPABILITY_VERSION = 0x20080522
_O_PATH = getattr(os, "O_PATH", 0o10000000)  # A Python that was built with old headers lacks the constant.

_libc = ctypes.CDLL(None, use_errno=True)
_syscall, _prctl, _capget, _capset = _libc.syscall, _libc.prctl, _libc.capget, _libc.capset
_syscall.argtypes = _prctl.argtypes = [ctypes.c_void_p] * 5  # It accepts both integers and bytes.
_Capabilities = ctypes.c_uint32 * 6
_RULE = struct.Struct("=QQ")
_INT = struct.Struct("=i")


def _check(result: int, what: str) -> int:
    if result < 0:
        raise OSError(ctypes.get_errno(), "cannot set up the sandbox: %s failed: %s" % (what, os.strerror(ctypes.get_errno())))
    return result


class Sandbox:
    """Created before the fork. The fork server then fills the Landlock ruleset, which both share, while the child starts its runner."""

    def __init__(self, rules: dict[str, Any]):
        self._rules = rules
        handled = struct.pack("=QQQ", *rules["handled"])
        self.ruleset = _check(_syscall(_CREATE_RULESET, handled, len(handled), 0, 0), "Landlock") if rules["handled"][0] else -1

    def grant(self) -> None:
        """In the fork server, before it reports the child to the manager."""
        if self.ruleset < 0:
            return
        try:
            for path, rights in self._rules["paths"]:
                self._grant_path(path, rights)
            for port, rights in self._rules["ports"]:
                _check(self._add_rule(_PORT_RULE, rights, port), "the Landlock rule for port %d" % port)
        finally:
            os.close(self.ruleset)

    def confine(self, manager: socket.socket) -> None:
        """In the child, after its hello. It binds the calling thread and those that it starts, so there must be no other yet."""
        if threading.active_count() != 1:
            raise RuntimeError("cannot set up the sandbox: the runner has already started a thread")
        for kind, limit in self._rules["limits"]:
            resource.setrlimit(kind, (limit, limit))
        _check(_prctl(_SET_NO_NEW_PRIVS, 1, 0, 0, 0), "no_new_privs")
        self._drop_capabilities()
        if self._rules.get("supervisor"):
            self._install_supervised_filter()
        else:
            self._install_filter(0)
        if self.ruleset >= 0:
            manager.recv(1, socket.MSG_PEEK)  # The manager responds only after the report, so the ruleset is complete then.
            _check(_syscall(_RESTRICT_SELF, self.ruleset, 0, 0, 0), "landlock_restrict_self")
            os.close(self.ruleset)

    def _add_rule(self, kind: int, rights: int, target: int) -> int:
        return int(_syscall(_ADD_RULE, self.ruleset, kind, _RULE.pack(rights, target), 0))

    def _grant_path(self, path: str, rights: int) -> None:
        try:
            target = os.open(path, _O_PATH)
        except OSError:
            return
        try:
            result = self._add_rule(_PATH_RULE, rights, target)
            if result < 0 and ctypes.get_errno() == errno.EINVAL:  # It is not a directory.
                result = self._add_rule(_PATH_RULE, rights & self._rules["file_rights"], target)
            _check(result, "the Landlock rule for " + path)
        finally:
            os.close(target)

    def _drop_capabilities(self) -> None:
        header = struct.pack("=II", _CAPABILITY_VERSION, 0)
        sets = _Capabilities()
        _check(_capget(header, sets), "capget")
        kept = self._rules["capabilities"]
        sets[:] = [sets[0] & kept, sets[1] & kept, sets[2] & kept, 0, 0, 0]
        _check(_capset(header, sets), "capset")

    def _install_supervised_filter(self) -> None:
        """The module must not keep the listener, or it could approve its own calls."""
        # With Yama, the manager could not read a call's arguments after the fork server has exited. Without Yama, this call fails.
        _prctl(_SET_PTRACER, self._rules["manager"], 0, 0, 0)
        with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as supervisor:
            supervisor.connect(self._rules["supervisor"])
            listener = self._install_filter(_NEW_LISTENER)
            supervisor.sendmsg([b"\n"], [(socket.SOL_SOCKET, socket.SCM_RIGHTS, _INT.pack(listener))])
            os.close(listener)

    def _install_filter(self, flags: int) -> int:
        code = bytes.fromhex(self._rules["filter"])
        for placeholder, value in zip(self._rules["placeholders"], (os.getpid(), -os.getpid())):
            code = code.replace(_INT.pack(placeholder), _INT.pack(value))
        pointer = ctypes.c_char_p(code)
        program = struct.pack("=Q", len(code) // 8) + bytes(pointer)
        return _check(_syscall(self._rules["seccomp_call"], _SET_FILTER, _ALLOW_SPECULATION | flags, program, 0), "seccomp")
