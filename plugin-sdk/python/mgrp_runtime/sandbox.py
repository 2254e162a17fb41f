"""Confines a forked runner. The manager decides every rule (ForkedSandbox.cs); this only makes the system calls."""

from __future__ import annotations

import ctypes
import errno
import os
import resource
import struct

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

_CREATE_RULESET, _ADD_RULE, _RESTRICT_SELF = 444, 445, 446
_PATH_RULE, _PORT_RULE = 1, 2
_SET_NO_NEW_PRIVS = 38
_SET_FILTER, _ALLOW_SPECULATION = 1, 4
_CAPABILITY_VERSION = 0x20080522

_libc = ctypes.CDLL(None, use_errno=True)
_syscall, _prctl, _capget, _capset = _libc.syscall, _libc.prctl, _libc.capget, _libc.capset
_syscall.argtypes = _prctl.argtypes = [ctypes.c_void_p] * 5  # It accepts both integers and bytes.
_Capabilities = ctypes.c_uint32 * 6
_RULE = struct.Struct("=QQ")
_INT = struct.Struct("=i")


def _check(result: int, what: str) -> int:
    if result < 0:
        raise SystemExit("cannot set up the sandbox: %s failed: %s" % (what, os.strerror(ctypes.get_errno())))
    return result


def _drop_capabilities(kept: int) -> None:
    header = struct.pack("=II", _CAPABILITY_VERSION, 0)
    sets = _Capabilities()
    _check(_capget(header, sets), "capget")
    sets[:] = [sets[0] & kept, sets[1] & kept, sets[2] & kept, 0, 0, 0]
    _check(_capset(header, sets), "capset")


def _restrict_paths_and_ports(sandbox: dict[str, Any]) -> None:
    handled = struct.pack("=QQQ", *sandbox["handled"])
    ruleset = _check(_syscall(_CREATE_RULESET, handled, len(handled), 0, 0), "landlock_create_ruleset")
    for path, rights in sandbox["paths"]:
        try:
            target = os.open(path, os.O_PATH)
        except OSError:
            continue
        result = _syscall(_ADD_RULE, ruleset, _PATH_RULE, _RULE.pack(rights, target), 0)
        if result < 0 and ctypes.get_errno() == errno.EINVAL:  # It is not a directory.
            result = _syscall(_ADD_RULE, ruleset, _PATH_RULE, _RULE.pack(rights & sandbox["file_rights"], target), 0)
        _check(result, "landlock_add_rule")
        os.close(target)
    for port, rights in sandbox["ports"]:
        _check(_syscall(_ADD_RULE, ruleset, _PORT_RULE, _RULE.pack(rights, port), 0), "landlock_add_rule")
    _check(_syscall(_RESTRICT_SELF, ruleset, 0, 0, 0), "landlock_restrict_self")
    os.close(ruleset)


def _install_filter(sandbox: dict[str, Any]) -> None:
    code = bytes.fromhex(sandbox["filter"])
    for placeholder, value in zip(sandbox["placeholders"], (os.getpid(), -os.getpid())):
        code = code.replace(_INT.pack(placeholder), _INT.pack(value))
    pointer = ctypes.c_char_p(code)
    program = struct.pack("=Q", len(code) // 8) + bytes(pointer)
    _check(_syscall(sandbox["seccomp_call"], _SET_FILTER, _ALLOW_SPECULATION, program, 0), "seccomp")


def confine(sandbox: dict[str, Any]) -> None:
    """Binds the calling thread and those that it starts, so there must be no other yet. Exits if a step fails."""
    for kind, limit in sandbox["limits"]:
        resource.setrlimit(kind, (limit, limit))
    _check(_prctl(_SET_NO_NEW_PRIVS, 1, 0, 0, 0), "no_new_privs")
    _drop_capabilities(sandbox["capabilities"])
    if sandbox["handled"][0]:
        _restrict_paths_and_ports(sandbox)
    _install_filter(sandbox)
