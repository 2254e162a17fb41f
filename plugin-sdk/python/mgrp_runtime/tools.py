"""Programs that a module runs on its host."""

from __future__ import annotations

import errno
import logging
import os
import subprocess
from typing import Any, Callable, Dict, List, Optional, Tuple

from .errors import HostError

_CEPH_TOOLS = ("ceph", "rados", "rbd", "radosgw-admin", "cephfs-data-scan", "cephfs-journal-tool", "cephfs-table-tool")
_IDENTITY_OPTIONS = ("-n", "--name", "--id", "--user", "-k", "--keyring", "--key", "--keyfile")


def identity_arguments(login: Dict[str, Any]) -> List[str]:
    """The options with which one of Ceph's tools authenticates as the manager."""
    identity = ["--name", login["name"], "--cluster", login["cluster"]]
    if login["conf"]:
        identity += ["--conf", login["conf"]]
    return identity + ["--%s=%s" % option for option in login["options"].items()]


def with_identity(args: List[str], login: Callable[[], Dict[str, Any]]) -> List[str]:
    """As in ceph-mgr, Ceph's tools get the manager's key, unless the module names another one or lacks the capability "rados"."""
    if os.path.basename(args[0]) not in _CEPH_TOOLS or any(str(word).partition("=")[0] in _IDENTITY_OPTIONS for word in args):
        return args
    try:
        return [args[0], *identity_arguments(login()), *args[1:]]
    except HostError:
        return args


def run_tool(args: List[str], timeout: float, stdin: Optional[bytes]) -> Tuple[int, str, str]:
    """Exit code, stdout and stderr; a negative errno in place of the code when it did not run to its end."""
    log = logging.getLogger("mgrp")
    try:
        done = subprocess.run(args, input=stdin, stdout=subprocess.PIPE, stderr=subprocess.PIPE, timeout=timeout)
    except subprocess.TimeoutExpired:
        message = "%s timed out after %g seconds" % (args[0], timeout)
        log.error(message)
        return -errno.ETIMEDOUT, "", message
    except OSError as e:
        return -(e.errno or errno.EIO), "", "cannot run %s: %s" % (args[0], e.strerror or e)
    if done.returncode:
        log.error("%s exited with code %d: %s", args[0], done.returncode, done.stderr.decode("utf-8", "replace").strip())
    return done.returncode, done.stdout.decode("utf-8", "replace"), done.stderr.decode("utf-8", "replace")
