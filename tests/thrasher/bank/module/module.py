"""The Python bank. See ../banks.py."""

import json
from typing import Any

import mgrp
from mgr_module import CLIWriteCommand, HandleCommandResult, MgrModule


class Module(MgrModule):
    @CLIWriteCommand("bank_python transfer")
    def transfer(self, transfer: str, source: str, destination: str, amount: int, plain: bool) -> HandleCommandResult:
        """Move an amount between two accounts, once for each ID"""
        def move(store: Any) -> str:
            if store.get_store(f"transfer/{transfer}") is not None:
                return "repeated"
            store.set_store(source, str(int(store.get_store(source, "0")) - amount))
            store.set_store(f"transfer/{transfer}", f"{source} {destination} {amount}")
            store.set_store(destination, str(int(store.get_store(destination, "0")) + amount))
            return "stored"

        return HandleCommandResult(stdout=move(self) if plain else mgrp.transaction(move))

    @CLIWriteCommand("bank_python list")
    def list_accounts(self) -> HandleCommandResult:
        """Read the accounts in one listing"""
        return HandleCommandResult(stdout=json.dumps(list(self.get_store_prefix("account/").values())))

    @CLIWriteCommand("bank_python read")
    def read_accounts(self) -> HandleCommandResult:
        """Read the accounts one by one in a transaction"""
        balances = mgrp.transaction(lambda store: [store.get_store(key) for key in store.get_store_prefix("account/")])
        return HandleCommandResult(stdout=json.dumps(balances))
