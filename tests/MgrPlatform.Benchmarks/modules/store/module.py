"""Times the store's calls in Python. See ../../Store/store.py."""

import os
import time
import uuid
from typing import Any

import mgrp
from mgr_module import CLIWriteCommand, HandleCommandResult, MgrModule


class Module(MgrModule):
    @CLIWriteCommand(os.environ["MGRP_MODULE"])
    def measure(self, operation: str, keys: int) -> HandleCommandResult:
        """Return the seconds that an operation takes"""
        def write(store: Any) -> None:
            for number in range(keys):
                store.set_store(f"item/{number:06}", value)

        value = uuid.uuid4().hex
        began = time.perf_counter()
        if operation == "read":
            assert sum(self.get_store(f"item/{number:06}") is not None for number in range(keys)) == keys
        elif operation == "list":
            assert len(self.get_store_prefix("item/0005")) == keys
        elif operation == "write":
            write(self)
        elif operation == "transaction":
            mgrp.transaction(write)
        return HandleCommandResult(stdout=str(time.perf_counter() - began))
