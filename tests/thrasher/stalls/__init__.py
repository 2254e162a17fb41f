"""Monitors on disks that stall."""
