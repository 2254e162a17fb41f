"""Importing a file registers its checks."""

from . import balancing, crush, daemons, losses, pgs, pools, releases, settings, space

__all__ = ["balancing", "crush", "daemons", "losses", "pgs", "pools", "releases", "settings", "space"]
