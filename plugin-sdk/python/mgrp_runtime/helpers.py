"""What modules of ceph-mgr use of their base class besides the cluster: tables, names, small questions."""

from __future__ import annotations

import json
from typing import Any, Dict, List, Optional, Sequence, Tuple, Union

from .command_result import CommandResult
from .host import current


def _change_pool(module: Any, action: str, **arguments: Any) -> None:
    # Without the confirmation the monitors refuse pool names that begin with a dot, and a second application.
    module.check_mon_command(dict(arguments, prefix="osd pool " + action, format="json", yes_i_really_mean_it=True))


class Helpers:

    @staticmethod
    def to_pretty_iec(n: int) -> str:
        """A count in the largest unit that leaves more than ten of it: 20480 is "20 Ki"."""
        for power, unit in zip(range(60, 0, -10), "EPTGMK"):
            if n > 10 << power:
                return "%d %si" % (n >> power, unit)
        return "%d " % n

    @staticmethod
    def get_pretty_row(elems: Sequence[str], width: int) -> str:
        """A line of a table as wide as the terminal, for commands that are polled."""
        column = width // len(elems) - 2
        return "|" + "".join("%s |" % str(elem).rjust(column) for elem in elems)

    def get_pretty_header(self, elems: Sequence[str], width: int) -> str:
        """The titles of such a table between two lines."""
        rule = "+" + ("-" * (width // len(elems) - 1) + "+") * len(elems) + "\n"
        return rule + self.get_pretty_row(elems, width) + "\n" + rule

    def pool_exists(self: Any, name: str) -> bool:
        """Whether a pool has this name."""
        return any(pool["pool_name"] == name for pool in self.get("osd_map")["pools"])

    def create_pool(self: Any, pool: str) -> None:
        """Create a small pool for a module's own data: one PG, which the autoscaler may raise to 32.

        Like `rename_pool` and `appify_pool`, it needs "osd pool" in the capability "commands", and raises MonCommandFailed.
        """
        _change_pool(self, "create", pool=pool, pg_num=1, pg_num_min=1, pg_num_max=32)

    def rename_pool(self: Any, srcpool: str, destpool: str) -> None:
        """Rename a pool."""
        _change_pool(self, "rename", srcpool=srcpool, destpool=destpool)

    def appify_pool(self: Any, pool: str, app: str) -> None:
        """Enable an application, such as "mgr", on a pool."""
        _change_pool(self, "application enable", pool=pool, app=app)

    def send_rgwadmin_command(self: Any, args: List[str], stdout_as_json: bool = True) -> Tuple[int, Union[str, Dict[str, Any]], str]:
        """Run radosgw-admin with the manager's key: (exit code, stdout, stderr). Needs the capability "rados".

        Raises subprocess.TimeoutExpired after 10 seconds.
        """
        import subprocess
        from .tools import identity_arguments
        identity = identity_arguments(current().rados_login())
        done = subprocess.run(["radosgw-admin", *identity, *args], capture_output=True, encoding="utf-8", timeout=10)
        return done.returncode, json.loads(done.stdout) if stdout_as_json and done.stdout else done.stdout, done.stderr

    def have_enough_osds(self: Any) -> bool:
        """Whether at least `osd_pool_default_size` OSDs are up and in."""
        ready = sum(1 for osd in self.get("osd_map")["osds"] if osd["up"] and osd["in"])
        return ready >= int(self.get_ceph_option("osd_pool_default_size"))

    def tell_command(self: Any, daemon_type: str, daemon_id: str, cmd_dict: Dict[str, Any], inbuf: Optional[str] = None,
                     one_shot: bool = False) -> Tuple[int, str, str]:
        """Send a command to one daemon and wait, as `ceph tell` does."""
        result = CommandResult()
        self.send_command(result, daemon_type, daemon_id, json.dumps(cmd_dict), "", inbuf)
        return result.wait()
