"""Makes large transactions, for which the host searches its store once for each key. Jint would be too slow to keep the host busy."""
import mgrp
from mgr_module import CLIWriteCommand, HandleCommandResult, MgrModule


class Module(MgrModule):
    @CLIWriteCommand("writer write")
    def write(self, keys: int, changed: int, value: str) -> HandleCommandResult:
        def write_all(store: mgrp.Transaction) -> None:
            for key in range(keys):
                store.set_store(str(key), value if key < changed else "same")

        mgrp.transaction(write_all)
        return HandleCommandResult()
