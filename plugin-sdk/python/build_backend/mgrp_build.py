"""The build backend (PEP 517) of the SDK's wheel, for pip and for packaging/build.sh.

Type checkers read an installed module's annotations only in a package with py.typed (PEP 561). So the backend turns each module into
a package in a temporary directory, and runs setuptools there. MGRP_VERSION overrides the version, and MGRP_NOTICE names a file
of third-party notices to include.
"""
from __future__ import annotations

import importlib
import os
import runpy
import shutil
import tempfile
from pathlib import Path
from typing import Any

SDK = Path(__file__).resolve().parent.parent
PUBLIC_MODULES = ('ceph_*.py', 'mgr_*.py', 'mgrp.py', 'mgrp_cluster.py', 'object_format.py')


def lay_out(project: Path) -> None:
    source = project / 'src'
    shutil.copytree(SDK / 'mgrp_runtime', source / 'mgrp_runtime', ignore=shutil.ignore_patterns('__pycache__'))
    for pattern in PUBLIC_MODULES:
        for module in SDK.glob(pattern):
            (source / module.stem).mkdir()
            shutil.copyfile(module, source / module.stem / '__init__.py')
    for package in source.iterdir():
        (package / 'py.typed').touch()

    for file in (SDK / 'pyproject.toml', SDK / 'README.md', SDK.parent.parent / 'LICENSE'):
        shutil.copyfile(file, project / file.name)
    if notice := os.environ.get('MGRP_NOTICE'):
        # As package data, because setuptools 66 ignores a NOTICE next to the LICENSE.
        shutil.copyfile(notice, source / 'mgrp_runtime' / 'NOTICE')
    version = os.environ.get('MGRP_VERSION') or runpy.run_path(str(SDK / 'mgrp_runtime' / '__init__.py'))['VERSION']
    (project / 'VERSION').write_text(version)


def build_wheel(wheel_directory: str, config_settings: dict[str, Any] | None = None, metadata_directory: str | None = None) -> str:
    setuptools_backend = importlib.import_module('setuptools.build_meta')
    destination = os.path.abspath(wheel_directory)
    previous = os.getcwd()
    with tempfile.TemporaryDirectory() as project:
        lay_out(Path(project))
        os.chdir(project)
        try:
            return str(setuptools_backend.build_wheel(destination, config_settings))
        finally:
            os.chdir(previous)
