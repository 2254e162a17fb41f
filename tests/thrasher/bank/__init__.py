"""Transfers between accounts in a module's store, through kills and failovers."""
