#!/usr/bin/python3 -IS
"""Installed as `ssh`, `ceph` and `guard-starts`. It passes its command line to site.py, and returns the result."""

import json
import os
import socket
import sys

with socket.socket(socket.AF_UNIX) as connection:
    connection.connect(os.environ["SITE_SOCKET"])
    connection.sendall(json.dumps([os.path.basename(sys.argv[0]), *sys.argv[1:]]).encode() + b"\n")
    status, output = json.load(connection.makefile())
print(output, end="")
sys.exit(status)
