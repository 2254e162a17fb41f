"""A module that the stress test copies under several names, and reloads."""
import os
import tempfile

from mgr_module import CLIReadCommand, HandleCommandResult, MgrModule


class Module(MgrModule):
    @CLIReadCommand("NAME ping")
    def ping(self) -> HandleCommandResult:
        # In a sandbox, the host performs the chmod for the module.
        with tempfile.NamedTemporaryFile() as file:
            os.chmod(file.name, 0o640)
        return HandleCommandResult(stdout="pong")
