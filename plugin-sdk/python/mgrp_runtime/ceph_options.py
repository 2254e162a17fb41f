"""Ceph's own options, each as its type. The monitors are asked about those that the manager does not know."""

from __future__ import annotations

import errno
import json
import re

from .errors import HostError, NoClusterAccess
from .settings import typed

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Dict

    from .host_calls import HostCalls

# What the manager gives tells its type, but for text: that may be the value of an option that only a newer release has.
_KINDS = {bool: "bool", int: "size", float: "float"}
_AMBIGUOUS = re.compile(r"true|false|yes|no|on|off|[-+]?[0-9]+(\.[0-9]+)?", re.IGNORECASE)


class CephOptions:
    """The options of this manager and of every other daemon."""

    def __init__(self, host: "HostCalls"):
        self._host = host
        self._kinds: "Dict[str, str]" = {}

    def own(self, name: str) -> "Any":
        """This manager's value; KeyError when there is no such option."""
        value = self._host.ceph_option(name)
        try:
            if value is None:
                return self.of("mgr." + self._host.mgr_id, name)
            if isinstance(value, str) and _AMBIGUOUS.fullmatch(value):
                return _value(self._kind(name), value)
        except KeyError:
            if value is None:
                return _installed_default(name)
        except HostError:
            pass  # What the manager said is all that is known.
        return value

    def of(self, entity: str, name: str) -> "Any":
        """The value for a daemon (`osd.3`) or a kind of daemon (`mds`).

        KeyError when there is no such option or daemon, as in ceph-mgr. HostError when nobody could tell: modules remove an operator's
        setting for a value that they take for unset.
        """
        kind = self._kind(name)
        retval, text, problem = self._host.mon_command("config get", who=entity, key=name)
        if retval in (-errno.ENOENT, -errno.EINVAL):
            raise KeyError(problem or "no option %s of %s" % (name, entity))
        if retval != 0:
            raise HostError("config get %s %s: %s" % (entity, name, problem), -retval)
        return _value(kind, text.strip())

    def _kind(self, name: str) -> str:
        kind = self._kinds.get(name)
        if kind is None:
            own = self._host.ceph_option(name)
            kind = _KINDS.get(type(own)) or (
                "str" if isinstance(own, str) and not _AMBIGUOUS.fullmatch(own) else self._described_kind(name))
            self._kinds[name] = kind
        return kind

    def _described_kind(self, name: str) -> str:
        try:
            retval, text, problem = self._host.mon_command("config help", key=name, format="json")
        except HostError as e:
            if e.errno == errno.EACCES:
                return "str"  # The manifest allows `config get` alone, which answers text.
            raise
        if retval in (-errno.ENOENT, -errno.EINVAL):
            raise KeyError("option not found: %s" % name)
        if retval != 0:
            raise HostError("config help %s: %s" % (name, problem), -retval)
        return json.loads(text)["type"]


def _installed_default(name: str) -> "Any":
    """During an upgrade modules are newer than the monitors. The librados beside them knows their options, though not the types."""
    try:
        import rados
        text = rados.Rados().conf_get(name)
    except (ImportError, NoClusterAccess):
        text = None
    if text is None:
        raise KeyError("option not found: %s" % name)
    try:
        return json.loads(text)
    except ValueError:
        return text


def _value(kind: str, text: str) -> "Any":
    try:
        return float(typed(kind, text)) if kind in ("secs", "millisecs") else typed(kind, text)
    except ValueError:
        return False if kind == "bool" else text
