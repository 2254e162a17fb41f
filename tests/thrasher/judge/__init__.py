"""Compares the verdicts of `preview` with what Ceph does. See ../README.md."""
