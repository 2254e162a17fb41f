"""Faults of CephFS, tickets, clocks and monitors, and the comparison with ceph-mon. See ../README.md."""
