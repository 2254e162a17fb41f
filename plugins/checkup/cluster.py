"""The data that checks read. Each part is loaded once per run, and raises Skip if it is not available."""

import errno
import json
import time
from collections import defaultdict
from datetime import date, datetime
from functools import cached_property
from typing import Any, Callable, Dict, Iterator, List, Tuple, TypeVar

from mgr_module import CommandResult, HandleCommandResult, HostError, MgrModule
from mgrp import FixReview, PlacementModel, PlacementOsd, ProposedFix, now, placement_model

from .findings import NotApplicable, Skip, SkipForNow, count
from .options import OPTIONS_DOCUMENT, Options

COMMAND_TIMEOUT_S = 10
ASSESSMENT_TIMEOUT_S = 150  # With the host's two minutes for a review, this is below command_deadline_s in plugin.json.

T = TypeVar("T")
Json = Dict[str, Any]


class Cluster:
    def __init__(self, module: MgrModule, load_placement: Callable[[], PlacementModel] = placement_model,
                 clock: Callable[[], datetime] = now) -> None:
        self._module = module
        self._load_placement = load_placement
        self._clock = clock
        self._loaded: Dict[str, Any] = {}
        self._deadline = time.monotonic() + ASSESSMENT_TIMEOUT_S

    def get(self, document: str) -> Any:
        return self.once(document, lambda: self._module.get(document))

    def command(self, target: str, prefix: str, **arguments: object) -> HandleCommandResult:
        result = CommandResult()
        self._module.send_command(result, target, "", json.dumps({"prefix": prefix, **arguments}), "")
        reply = HandleCommandResult(*result.wait(COMMAND_TIMEOUT_S))
        if -reply.retval in (errno.ETIMEDOUT, errno.ENOTCONN, errno.EAGAIN):
            raise SkipForNow(f"the cluster did not respond to '{prefix}', so its data may be stale")
        return reply

    def failures(self, rebuilds: bool) -> List[Json]:
        """Has the host find the failures that the cluster does not survive."""
        self._require_time()
        return self.once(f"failures {rebuilds}", lambda: self.placement.assess(rebuilds=rebuilds)["before"]["failures"])

    def review_fixes(self, fixes: List[ProposedFix], thorough: bool) -> List[FixReview]:
        self._require_time()
        return self.placement.review_fixes(fixes, thorough=thorough)

    def _require_time(self) -> None:
        if time.monotonic() > self._deadline:
            raise Skip(f"the simulations took more than {ASSESSMENT_TIMEOUT_S} s")

    @property
    def today(self) -> date:
        return self._clock().date()

    @property
    def health(self) -> Json:
        """Ceph's own health report."""
        return self.once("health report", lambda: json.loads(self.get("health")["json"]))

    @property
    def placement(self) -> PlacementModel:
        return self.once("placement", self._load_placement)

    @property
    def options(self) -> Options:
        return self.once("options", self._load_options)

    @property
    def is_live(self) -> bool:
        return bool(self.get("data_source")["kind"] == "cluster")

    @cached_property
    def pools(self) -> Dict[str, Json]:
        """The pools of the OSD map, by name."""
        return {pool["pool_name"]: pool for pool in self.get("osd_map")["pools"]}

    @cached_property
    def osds(self) -> List[PlacementOsd]:
        """The OSDs that are in, and that have a place in the CRUSH map."""
        return [osd for osd in self.placement.osds.values() if osd.is_in and osd.location]

    @cached_property
    def osd_groups(self) -> Dict[str, List[PlacementOsd]]:
        """The same OSDs by root and device class, with names such as `default~hdd`."""
        groups = defaultdict(list)
        for osd in self.osds:
            root = list(osd.location.values())[-1]
            groups[f"{root}~{osd.device_class}" if osd.device_class else root].append(osd)
        return groups

    @property
    def has_several_hosts(self) -> bool:
        buckets = {osd.location.get("host") for osd in self.osds}
        machines = {metadata.get("hostname") for metadata in self.get("osd_metadata").values()}
        return len(buckets - {None}) > 1 or len(machines - {None}) > 1

    def osds_by(self, key: str, *other_keys: str) -> Iterator[Tuple[str, List[PlacementOsd]]]:
        """Groups the OSDs by a key of their metadata. Raises Skip at the end if an OSD lacks one of the keys."""
        groups = defaultdict(list)
        missing = []
        for osd in self.osds:
            metadata = self.osd_metadata(osd)
            if all(metadata.get(name) for name in (key, *other_keys)):
                groups[metadata[key]].append(osd)
            else:
                missing.append(osd.id)
        yield from groups.items()
        if missing:
            raise SkipForNow(f"the metadata of {count(len(missing), 'OSD')} is incomplete, such as that of osd.{missing[0]}")

    def osd_metadata(self, osd: PlacementOsd) -> Dict[str, str]:
        return self.get("osd_metadata").get(str(osd.id), {})

    def metadata(self, daemon_type: str, name: str) -> Dict[str, str]:
        metadata = self._module.get_metadata(daemon_type, name)
        if not metadata or "hostname" not in metadata:
            raise SkipForNow(f"the metadata of {daemon_type}.{name} is not available")
        return metadata

    def require_monitors(self) -> None:
        """Documents keep their last content during an outage. Only a reply shows that they are current."""
        self.once("options", self._load_options)

    def require_statistics(self) -> None:
        if not self.placement.is_complete:
            raise SkipForNow("the statistics of some PGs or OSDs are missing or stale")

    def require_original(self) -> None:
        if self.get("data_source")["replica"]:
            raise NotApplicable("a replica has its own monitors and managers")

    def once(self, name: str, load: Callable[[], T]) -> T:
        """Also remembers a failure, so that only one check waits for its timeout."""
        if name not in self._loaded:
            try:
                self._loaded[name] = load()
            except Skip as skip:
                self._loaded[name] = skip
            except HostError as error:
                is_absent = error.errno == errno.EOPNOTSUPP
                self._loaded[name] = Skip(f"the file has no {name}") if is_absent else SkipForNow(str(error))
        value = self._loaded[name]
        if isinstance(value, Skip):
            raise value
        if value is None:
            raise SkipForNow(f"the manager has no {name} yet")
        return value

    def _load_options(self) -> Options:
        return Options(self.get(OPTIONS_DOCUMENT))
