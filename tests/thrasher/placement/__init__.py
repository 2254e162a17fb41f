"""Applies the remedies that `diagnose` prints for placement incidents."""
