"""All faults, and what each needs and breaks.

quorum    The monitors respond. Every fault needs this.
osds      Most OSDs run and reach each other.
hosts     Two other hosts hold data, and can report a failure.
writes    The clients' writes reach the OSDs and complete.
stats     The manager runs, and receives the OSDs' reports.
mds       The MDS is active.
monitors  All three run, so that a majority shows whose clock is off.
"""

from . import osd_faults, service_faults
from .fault import Fault

# They are injected in this order and repaired in reverse, so the monitors and the manager work while the others need them.
FAULTS = [
    Fault(service_faults.client_holds_caps, needs="mds writes", breaks="mds"),
    Fault(service_faults.rank_damaged, needs="mds writes", breaks="mds"),
    Fault(service_faults.mds_read_only, needs="mds", breaks="mds"),
    Fault(service_faults.fs_failed, needs="mds", breaks="mds"),
    Fault(service_faults.mds_dead, needs="mds", breaks="mds"),
    Fault(osd_faults.crash_loop, needs="osds stats"),
    Fault(osd_faults.common_crash, needs="osds stats", breaks="hosts writes"),
    Fault(osd_faults.nobackfill, needs="hosts stats writes"),
    Fault(osd_faults.osd_full, needs="osds", breaks="writes"),
    Fault(osd_faults.pool_quota, needs="stats", breaks="writes"),
    Fault(osd_faults.rule_changed, needs="hosts", breaks="hosts writes"),
    Fault(osd_faults.host_marked_out, needs="hosts", breaks="hosts"),
    Fault(osd_faults.pause, breaks="writes"),
    Fault(osd_faults.noup, needs="osds"),
    Fault(osd_faults.nodown, needs="osds stats", breaks="writes"),
    Fault(osd_faults.osd_killed, needs="osds"),
    Fault(osd_faults.osd_frozen, needs="hosts"),
    Fault(osd_faults.host_dead, needs="hosts", breaks="hosts"),
    Fault(osd_faults.all_osds_dead, needs="osds stats", breaks="osds hosts writes"),
    Fault(osd_faults.slow_disk, needs="stats writes"),
    Fault(osd_faults.slow_host, needs="hosts stats writes"),
    Fault(osd_faults.hung_disk, needs="stats writes", breaks="writes"),
    Fault(osd_faults.host_link, needs="hosts", breaks="hosts"),
    Fault(osd_faults.cluster_switch, needs="osds", breaks="osds hosts writes"),
    Fault(osd_faults.mtu, needs="stats writes", breaks="writes"),
    Fault(service_faults.module_failed, needs="stats"),
    Fault(service_faults.manager_firewall, needs="osds stats", breaks="stats"),
    Fault(service_faults.manager_dead, needs="stats", breaks="stats"),
    Fault(service_faults.monitor_disk),
    Fault(service_faults.clock_skew, needs="monitors"),
    Fault(service_faults.monitor_dead, breaks="monitors"),
    Fault(service_faults.no_quorum, breaks="quorum"),
]
