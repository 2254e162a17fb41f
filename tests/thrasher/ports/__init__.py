"""Reloads and upgrades modules that have a server, while clients send requests. See README.md."""
