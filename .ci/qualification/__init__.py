"""The code of .ci/qualify, .ci/install, .ci/suite and .ci/results. See docs/internals/releasing.md."""
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
