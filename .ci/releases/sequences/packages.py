"""Writes the packages of a sequence. Every build gets the same bytes, and none is started for `mgrp module pack`."""
import gzip
import hashlib
import io
import json
import tarfile
from pathlib import Path
from typing import Optional

from .steps import Package

# What `pack` of 0.9.0 writes into the manifest for each level. Level 0.8 has the mark of 0.7, which 0.8.0 understands.
LEVEL_FIELDS: dict[Optional[str], dict[str, str]] = {None: {}, '0.8': {'$schema': 'urn:mgrp:level:0.7'}, '0.9': {'level': '0.9'}}

# A migration that works marks each value, so that a second conversion shows. One that fails is retried, and must then change nothing.
CODE = '''
from mgr_module import CLIReadCommand, CLIWriteCommand, MgrModule, Option


class Module(MgrModule):
    MODULE_OPTIONS = [Option("days", type="int", default=7, runtime=True), Option("count", type="int", default=1, runtime=True)]

    def __init__(self, *args, **kwargs):
        super().__init__(*args, **kwargs)
        assert FAULT != "load"

    def migrate_store(self, from_version):
        if FAULT == "migration":
            self.set_store("rescued", VERSION)
            self.set_store("a", None)
            raise ValueError("cannot convert")
        for key, value in self.get_store_prefix("").items():
            self.set_store(key, f"{value} {from_version}>{STORE_VERSION}")

    def serve(self):
        assert FAULT != "serve"

    @CLIWriteCommand(NAME + " put")
    def put(self, key: str, value: str):
        """Store a value"""
        self.set_store(key, value)
        return 0, "", ""

    @CLIReadCommand(NAME + " show")
    def show(self):
        """Show the version and the options"""
        text = f"{VERSION} days={self.get_module_option('days')} count={self.get_module_option('count')}"
        return (-11, "", "about to fail") if FAULT == "serve" else (0, text, "")
'''


def write(module: str, package: Package, folder: Path) -> Path:
    identity = {'name': module, 'version': package.version, 'language': 'python'}
    manifest = {**LEVEL_FIELDS[package.level], **identity, 'store_version': package.store_version, 'capabilities': {'store': ['*']}}
    constants = f'NAME, VERSION, STORE_VERSION, FAULT = {(module, package.version, package.store_version, package.fault)!r}'
    files = {'module.py': (constants + CODE).encode(), 'plugin.json': json.dumps(manifest).encode()}
    listed = [{'path': name, 'size': len(content), 'sha256': hashlib.sha256(content).hexdigest(), 'executable': False}
              for name, content in files.items()]
    contents = json.dumps({'format': 1, **identity, 'description': '', 'files': listed}).encode()

    archive = io.BytesIO()
    with tarfile.open(fileobj=archive, mode='w', format=tarfile.USTAR_FORMAT) as tar:
        for name, content in [('contents.json', contents), *((f'{module}/{name}', content) for name, content in files.items())]:
            entry = tarfile.TarInfo(name)
            entry.size = len(content)
            tar.addfile(entry, io.BytesIO(content))
    path = folder / f'{module}-{package.version}.mgrp'
    path.write_bytes(gzip.compress(archive.getvalue(), mtime=0))
    return path
