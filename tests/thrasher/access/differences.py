"""The intended differences from Ceph. docs/monitors/capabilities.md describes them for users."""

import re
from typing import NamedTuple


class Difference(NamedTuple):
    """`routes`, `keys` and `prefixes` are regular expressions for the whole name."""

    allowed_by: str
    routes: str
    keys: str
    prefixes: str
    reason: str

    def covers(self, allowed_by: str, route: str, key: str, prefix: str) -> bool:
        pairs = ((self.routes, route), (self.keys, key), (self.prefixes, prefix))
        return allowed_by == self.allowed_by and all(re.fullmatch(pattern, name) for pattern, name in pairs)


_MANAGER_READERS = "read-only|read-write|administrator|exporter|cephadm-rgw|cephfs-mirror|csi-.*|services|elsewhere"
_OWN_CAPS = "a module checks a relayed command with the client's mgr caps, which ceph-mgr does not know"

INTENDED = [
    Difference("mgrp", "relayed", _MANAGER_READERS, "rbd perf image .*", _OWN_CAPS),
    Difference("mgrp", "relayed", "read-write|administrator|cephadm-rgw|tenant-with-rbd", "rbd task add .*", _OWN_CAPS),
    Difference("mgrp", "tell-mgr", ".*", "0|version|git_version|help|get_command_descriptions",
               "the manager's version and its list of commands are public"),
    Difference("mgrp", "tell-mgr", _MANAGER_READERS,
               "config (diff|diff get|get|help|show)|(perf|counter) (dump|schema)|(mgr_)?status|dump_ops_in_flight|dump_osd_network",
               "a tell command that only reads needs 'r' on the manager, and not '*'"),
    Difference("mgrp", "tell-mon", ".*", "get_command_descriptions", "the monitor's list of commands is public"),
    Difference("mgrp", "tell-mon", "mgr", "config (show|diff)", "the manager needs them for 'ceph config show mon.ID'"),
    Difference("mgrp", "mon", "osd", "config rm", "an OSD of a later release removes the options that mClock overrides"),
    Difference("mgrp", "mon", "read-write", "(fs|mds) .*", "'profile read-write' equals 'allow rw', also for file systems"),
    Difference("mgrp", "mon", "tenant.*", "fs swap", "grants for both file systems are enough, where Ceph needs one for all"),
    Difference("mgrp", "mon", "commands", "fs set", "'allow command' also works for a command that changes a file system"),
    Difference("ceph", "mon", "tenant.*", "fs new", "a new file system needs a grant for its name"),
    Difference("ceph", "mon", "tenant.*", "mds (repaired|rmfailed)", "Ceph first reports an invalid role or the missing confirmation"),
    Difference("ceph", "mon", ".*", "fs compat|osd in|osd pool clear-availability-status", "Ceph admits these changes without 'w'"),
    Difference("ceph", "tell-mon", "osd", "config set", "Ceph matches a grant against arguments that the command does not declare"),
    Difference("ceph", "relayed", "tenant.*", "fs (subvolume|subvolumegroup|volume|quiesce).*",
               "a relayed change of a volume needs a grant for that file system"),
    Difference("ceph", "tell-mgr", "elsewhere", ".*", "Ceph ignores the network of 'allow *' for tell commands"),
]
