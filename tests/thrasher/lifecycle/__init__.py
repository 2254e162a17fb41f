"""Replaces the runs of modules at random moments, and checks that nothing is lost. See ../README.md."""
