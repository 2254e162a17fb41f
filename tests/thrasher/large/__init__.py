"""Ceph's modules in a large cluster with many callers, under ceph-mgr and under mgrp."""
