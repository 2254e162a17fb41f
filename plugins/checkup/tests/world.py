"""A well-configured cluster as plain data, which a test then changes."""

import errno
import json
from collections import Counter
from datetime import datetime
from types import SimpleNamespace
from unittest.mock import Mock

import support  # noqa: F401
from checkup.checks.crush import JEWEL_TUNABLES
from checkup.cluster import Cluster
from checkup.fixes import review_fixes
from checkup.registry import CHECKS
from checkup.report import run_check
from mgr_module import HostError

TIB = 1 << 40
DEFAULTS = {
    "auth_allow_insecure_global_id_reclaim": "true",
    "mgr/balancer/active": "true",
    "mgr/balancer/mode": "upmap",
    "mgr/balancer/upmap_max_deviation": "5",
    "mon_min_osdmap_epochs": "500",
    "mon_warn_on_insecure_global_id_reclaim_allowed": "true",
    "mon_warn_pg_not_deep_scrubbed_ratio": "0.75",
    "osd_deep_scrub_interval": "604800",
    "osd_memory_target": "4294967296",
}


def failure(failure_type, name, stopped_pgs=0, is_expected=True, fullest=None, pool="rbd"):
    return {
        "type": failure_type, "name": name, "stopped_pgs": stopped_pgs, "pools": [pool] if stopped_pgs else [], "is_expected": is_expected,
        "fullest_osd": fullest and 1, "fullest": fullest,
    }


class Item:
    """Hashable, unlike SimpleNamespace."""

    def __init__(self, **fields):
        self.set(**fields)

    def set(self, **fields):
        vars(self).update(fields)


class World:
    def __init__(self, hosts=6):
        self.osds = []
        self.add_hosts(hosts)
        self.pools = {}
        self.rbd = self.add_pool("rbd", pg_num=256)
        self.ec = self.add_pool("ec", type=3, size=4, min_size=3, k=2, pg_num=32)
        self.add_pool(".mgr", pg_num=1, pg_autoscale_mode="on")
        self.osd_map = {
            "epoch": 5000, "flags": "sortbitwise", "nearfull_ratio": 0.85000002, "backfillfull_ratio": 0.89999997, "full_ratio": 0.94999998,
            "require_min_compat_client": "luminous", "require_osd_release": "squid", "pg_upmap_items": [],
        }
        self.crush = {"tunables": dict(JEWEL_TUNABLES), "choose_args": {}}
        self.source = {"kind": "cluster", "replica": False, "sizes_estimated": False, "known_options": "all"}
        self.mgr_map = {"active_name": "x", "standbys": [{"name": "y"}], "modules": [], "available_modules": [{"name": "balancer"}]}
        self.monitors = ["a", "b", "c"]
        self.ranks = [{"name": "m", "rank": 0, "state": "up:active"}]
        self.mds_standbys = [{"name": "n"}]
        self.host_of = {}
        self.daemon_metadata = {"ceph_version": "ceph version 19.2.6 (abc) squid (stable)"}
        self.gateways = {"summary": ""}
        self.ciphers = [{"name": "aes256k"}]
        self.health = {}
        self.options = {}
        self.running_reclaim = "false"
        self.oldest_epoch = 4400
        self.is_complete = True
        self.has_monitors = True
        self.failures = []
        self.review_of = lambda fix: {}
        self.reviewed = []
        self.assessed = []
        self.today = datetime(2026, 12, 1)
        self.log = Mock()

    def add_hosts(self, number):
        for osd in range(len(self.osds), len(self.osds) + 2 * number):
            host = f"h{osd // 2}"
            metadata = {
                "hostname": host, "mem_total_kb": str(16 << 20), "rotational": "1", "journal_rotational": "0",
                "bluestore_bdev_size": str(4 * TIB), "ceph_version": "ceph version 19.2.6 (abc) squid (stable)",
                "mem_swap_kb": "0", "osd_objectstore": "bluestore", "bluestore_min_alloc_size": "4096",
            }
            self.osds.append(Item(
                id=osd, is_in=True, reweight=1, crush_weight=4.0, device_class="hdd", size=4 * TIB, used=2 * TIB, state=["up"],
                is_up=True, max_pgs=750, location={"host": host, "root": "default"}, metadata=metadata))

    def add_pool(self, name, **fields):
        self.pools[name] = {
            "pool_name": name, "type": 1, "size": 3, "min_size": 2, "k": 1, "pg_num": 8, "flags_names": "hashpspool",
            "pg_autoscale_mode": "off", "take": "default~hdd", "domain": "host", "per_domain": 1, "shard_bytes": 1,
            "state": "active+clean", "amplification": 1, **fields,
        }
        return self.pools[name]

    def set_osds(self, **fields):
        for osd in self.osds:
            osd.set(**fields)

    def set_metadata(self, **fields):
        for osd in self.osds:
            osd.metadata.update(fields)

    def set_version(self, number, release):
        self.set_metadata(ceph_version=f"ceph version {number} (abc) {release} (stable)")

    def set_option(self, who, name, value, source="database"):
        self.options[who, name] = {"value": str(value), "source": source, "section": who if source == "database" else None}

    def set_racks(self, number):
        for osd in self.osds:
            osd.location = {"host": osd.location["host"], "rack": f"r{osd.id // 2 % number}", "root": "default"}

    def run(self, check_id, **arguments):
        cluster = self.cluster()
        return review_fixes([run_check(check_id, cluster, self.log)], cluster, self.log, **arguments)[0]

    def run_all(self):
        cluster = self.cluster()
        return review_fixes([run_check(check_id, cluster, self.log) for check_id in CHECKS], cluster, self.log)

    def cluster(self):
        return Cluster(self, self._model, lambda: self.today)

    # The methods of MgrModule that checks use.

    def get(self, name):
        if name.startswith("daemon_options "):
            return self._daemon_options(name.split()[1:])
        osds = [{"osd": osd.id, "weight": osd.reweight, "state": osd.state} for osd in self.osds]
        filesystem = {"mdsmap": {"fs_name": "fs", "info": dict(enumerate(self.ranks))}}
        return {
            "data_source": self.source,
            "health": {"json": json.dumps({"status": "HEALTH_ERR" if self.health else "HEALTH_OK", "checks": self.health})},
            "osd_map": {**self.osd_map, "pools": list(self.pools.values()), "osds": osds},
            "osd_map_crush": self.crush,
            "osd_metadata": {str(osd.id): osd.metadata for osd in self.osds},
            "mon_map": {"mons": [{"name": monitor} for monitor in self.monitors], "auth_allowed_ciphers": self.ciphers},
            "service_map": {"services": {"rgw": {"daemons": self.gateways}}},
            "pool_stats": {"pool_stats": [self._pool_stats(pool) for pool in self.pools.values()]},
            "mgr_map": self.mgr_map,
            "fs_map": {"standbys": self.mds_standbys, "filesystems": [filesystem]},
        }[name]

    def get_metadata(self, daemon_type, name):
        return {"hostname": self.host_of.get(name, name), **self.daemon_metadata}

    def send_command(self, result, target, daemon, text, tag):
        command = json.loads(text)
        if not self.has_monitors:
            result.complete(-errno.ETIMEDOUT, "", "")
        elif command["prefix"] == "osd ls":
            result.complete(0 if command["epoch"] >= self.oldest_epoch else -errno.ENOENT, "", "")
        elif command["prefix"] == "config show":
            result.complete(0, self.running_reclaim + "\n", "")
        else:
            result.complete(-errno.EINVAL, "", "unknown command")

    def _daemon_options(self, keys):
        if not self.has_monitors:
            raise HostError("the monitors did not respond", errno.ETIMEDOUT)
        problem = "the report has no options" if self.source["known_options"] == "none" else None
        return {"problem": problem, "options": {key: self._option(*key.split(":")) for key in keys}}

    def _option(self, daemon_type, name):
        masks = {
            "mon": {monitor: [] for monitor in self.monitors},
            "mgr": {self.mgr_map["active_name"]: []},
            "osd": {str(osd.id): [f"osd/host:{osd.location.get('host')}", f"osd/class:{osd.device_class}"] for osd in self.osds},
        }[daemon_type]
        unset = {"value": DEFAULTS[name], "source": "default", "section": None}
        settings = []
        for daemon, masked in masks.items():
            found = (self.options.get((who, name)) for who in [f"{daemon_type}.{daemon}", *masked, daemon_type, "global"])
            settings.append({**next(filter(None, found), unset), "daemons": [daemon]})
        return {"default": DEFAULTS[name], "differs": len({setting["value"] for setting in settings}) > 1, "settings": settings}

    def _pool_stats(self, pool):
        stored = pool["shard_bytes"] * pool["pg_num"] * pool["k"]
        allocated = stored * pool["size"] / pool["k"] * pool["amplification"]
        return {"poolid": pool["pool_name"], "stat_sum": {"num_bytes": stored}, "store_stats": {"allocated": allocated}}

    def _buckets(self):
        buckets = {"default": Item(name="default", type="root", crush_weight=0, osds=[])}
        for osd in self.osds:
            for bucket_type, name in osd.location.items():
                bucket = buckets.setdefault(name, Item(name=name, type=bucket_type, crush_weight=0, osds=[]))
                bucket.osds.append(osd.id)
                bucket.crush_weight += osd.crush_weight
        return buckets

    def _model(self):
        pools = {name: self._place(name, pool) for name, pool in self.pools.items()}
        return SimpleNamespace(
            is_complete=self.is_complete, osds=dict(enumerate(self.osds)), buckets=self._buckets(), pools=pools,
            pgs=[pg for pool in pools.values() for pg in pool.pgs], assess=self._assess, review_fixes=self._review)

    def _place(self, name, fields):
        """Deals the PGs to consecutive hosts, or to consecutive OSDs for the failure domain 'osd'."""
        size, domain, per_domain = fields["size"], fields["domain"], fields["per_domain"]
        root, _, device_class = fields["take"].partition("~")
        weights = Counter()
        for osd in self.osds:
            if osd.is_in:
                weights[osd.location.get(domain, f"osd.{osd.id}")] += osd.crush_weight
        level = Item(
            root=root, device_class=device_class, type=domain, shards=size, max_shards=per_domain, needed=size // per_domain,
            weights=weights)
        pool = Item(
            name=name, rule=name, size=size, min_size=fields["min_size"], is_erasure=fields["type"] == 3, data_shards=fields["k"], pgs=[],
            id=name, unsupported=fields.get("unsupported"), limits=[] if domain == "osd" else [level], needs=Item(levels=[level]),
            allowed=[frozenset(range(len(self.osds)))] * size)
        step = 1 if domain == "osd" else 2
        for seed in range(fields["pg_num"]):
            osds = [(seed + step * shard) % len(self.osds) for shard in range(min(size, len(self.osds) // step))]
            mapped, acting = osds[:fields.get("mapped")], osds[:fields.get("acting")]
            pool.pgs.append(Item(pool=pool, mapped=mapped, acting=acting, state=fields["state"], shard_bytes=fields["shard_bytes"]))
        return pool

    def _assess(self, script="", rebuilds=False):
        """Simulates nothing: a test supplies the host's result. test_replica.py uses the real one."""
        self.assessed.append(script)
        return {"before": {"failures": self.failures}}

    def _review(self, fixes, thorough):
        self.reviewed.append([fix.script for fix in fixes])
        accepted = {"is_accepted": True, "effect": None, "remedy": None, "should_retry": False, "bytes_moved": 0}
        return [Item(**{**accepted, "moves_data": fix.moves_data, **self.review_of(fix)}) for fix in fixes]
