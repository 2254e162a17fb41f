"""Imports a standard module, and its own file of the same name."""
import colorsys

from mgr_module import CLIReadCommand, HandleCommandResult, MgrModule

from .colorsys import RED


class Module(MgrModule):
    @CLIReadCommand("replay_lib import")
    def use_imports(self) -> HandleCommandResult:
        return HandleCommandResult(stdout=f"{colorsys.rgb_to_hsv(*RED)}\n")
