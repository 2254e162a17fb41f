"""Imports its own file, which is named like a standard module, in both ways."""
import statistics
import sys
from pathlib import Path

from mgr_module import CLIReadCommand, HandleCommandResult, MgrModule

from .statistics import worst


class Module(MgrModule):
    @CLIReadCommand("replay_own import")
    def use_imports(self) -> HandleCommandResult:
        return HandleCommandResult(stdout=f"{worst([1, 2])} and {statistics.worst([3, 4])}\n")

    @CLIReadCommand("replay_own data")
    def read_data(self) -> HandleCommandResult:
        return HandleCommandResult(stdout=Path(sys.path[0], "crushmap.orig").read_text())
