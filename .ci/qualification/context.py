"""What all steps of a run share: the revision, the packages, the seed and the environment."""
import hashlib
import os
from dataclasses import dataclass
from pathlib import Path
from typing import Optional

from .needs import search_path

# Other MGRP_ variables could shorten a test, and CEPH_ variables could point it at a real cluster.
INHERITED = ('MGRP_CEPH_ROOTS', 'MGRP_CORPUS', 'MGRP_PERSEUS')


def hash_packages(folder: Path) -> str:
    sums = folder / 'SHA256SUMS'
    return hashlib.sha256(sums.read_bytes()).hexdigest()[:8] if sums.exists() else ''


@dataclass(frozen=True)
class Context:
    root: Path
    revision: str
    folder: Path
    seed: int
    prebuilt_packages: Optional[Path] = None

    @property
    def packages(self) -> Path:
        return self.prebuilt_packages or self.folder / 'packages'

    @property
    def mgrp(self) -> Path:
        return self.folder / 'mgrp/mgrp'

    def create_folders(self) -> None:
        for name in ('bin', 'logs'):
            (self.folder / name).mkdir(parents=True, exist_ok=True)
        # Only Debian's Python has Ceph's bindings, so it must come before that of a version manager.
        python = self.folder / 'bin/python3'
        if not python.is_symlink():
            python.symlink_to('/usr/bin/python3')

    def environment(self) -> dict[str, str]:
        inherited = {name: value for name, value in os.environ.items()
                     if name in INHERITED or not name.startswith(('MGRP', 'CEPH_', 'DIAGNOSE'))}
        return {
            **inherited,
            'CI': 'true',
            'DOTNET_CLI_TELEMETRY_OPTOUT': '1',
            'DOTNET_NOLOGO': '1',
            'MGRP': str(self.mgrp),
            'MGRP_CHAOS_SEED': str(self.seed),
            'MGRP_CHECK_TYPES': '1',
            'MGRP_CONSOLE': 'required',
            'MGRP_FUZZ_SEED': str(self.seed),
            'MGRP_PACKAGES': str(self.packages),
            'MGRP_SEED': str(self.seed),
            'MGRP_TESTS': 'full',
            # A reused MSBuild process would be in another step's network, and be killed with that step.
            'MSBUILDDISABLENODEREUSE': '1',
            'PATH': f'{self.folder}/bin:{search_path()}',
        }
