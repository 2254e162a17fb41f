"""Runs maintenance procedures in bash on real Ceph clusters."""
