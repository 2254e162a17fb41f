"""Runs generated sequences of package commands on this build and on releases, and compares the results. See .ci/sequences."""
