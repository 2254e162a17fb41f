"""What is known of a disk beyond its daemons: the record that the monitors keep by its name."""

from __future__ import annotations

import errno
import json
import logging

TYPE_CHECKING = False
if TYPE_CHECKING:
    from .host import Host


def set_wear_level(host: "Host", device: str, level: float) -> None:
    """Write how worn a disk is, from 0 to 1 and beyond; below 0 removes it.

    The rest of the record, such as the life expectancy, stays. As in ceph-mgr a failure does not reach the module, which goes on with the
    next disk: it is logged.
    """
    log = logging.getLogger("mgrp")
    key = "device/" + device
    retval, text, problem = host.mon_command("config-key get", key=key)
    if retval not in (0, -errno.ENOENT):
        log.warning("the wear level of %s was not stored: config-key get %s: %s", device, key, problem)
        return
    try:
        record = json.loads(text) if retval == 0 else {}
    except ValueError:
        record = None
    if not isinstance(record, dict):
        log.warning("the wear level of %s was not stored: config-key %s does not contain a device record", device, key)
        return
    before = dict(record)
    if level >= 0:
        record["wear_level"] = "%g" % level
    else:
        record.pop("wear_level", None)
    if record != before:
        retval, _, problem = host.mon_command("config-key set", json.dumps(record), key=key)
        if retval != 0:
            log.warning("the wear level of %s was not stored: config-key set %s: %s", device, key, problem)
