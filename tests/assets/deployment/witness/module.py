import os
from pathlib import Path

from mgr_module import CLICommand, HandleCommandResult, MgrModule


class Module(MgrModule):
    @CLICommand('witness pid')
    def pid(self) -> HandleCommandResult:
        """Print the module's process ID"""
        return HandleCommandResult(stdout=str(os.getpid()))

    @CLICommand('witness getenv')
    def getenv(self, name: str) -> HandleCommandResult:
        """Print one of the module's environment variables"""
        return HandleCommandResult(stdout=os.environ.get(name, ''))

    @CLICommand('witness pools')
    def pools(self) -> HandleCommandResult:
        """List the pools with a Ceph tool, which under Rook needs CEPH_ARGS to find the monitors and the key"""
        status, output, errors = self.tool_exec(['rados', '--name', f'mgr.{self.get_mgr_id()}', 'lspools'])
        return HandleCommandResult(-5 if status else 0, output, errors)

    def shutdown(self) -> None:
        Path(f'/var/log/ceph/witness-shutdown.{self.get_mgr_id()}').touch()
