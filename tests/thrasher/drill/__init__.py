"""Stages incidents and scores what `diagnose` reports. See ../README.md."""
