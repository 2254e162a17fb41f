"""Has one option of each type, named after the type, and prints their values."""

import json

from mgr_module import CLIReadCommand, CLIWriteCommand, HandleCommandResult, MgrModule, Option

TYPES = ["bool", "int", "uint", "size", "float", "secs", "millisecs", "uuid"]


class Module(MgrModule):
    MODULE_OPTIONS = [Option(kind, type=kind) for kind in TYPES]

    @CLIReadCommand("value")
    def value(self, name: str) -> HandleCommandResult:
        """Print an option as JSON"""
        return HandleCommandResult(stdout=json.dumps(self.get_module_option(name)))

    @CLIWriteCommand("store")
    def store(self, name: str, text: str) -> HandleCommandResult:
        """Set an option and print it"""
        self.set_module_option(name, text)
        return HandleCommandResult(stdout=json.dumps(self.get_module_option(name)))
