"""Separates a process that a module forks in mgrp-shared from .NET, whose threads it does not have."""

from __future__ import annotations

import gc
import os
import signal
import threading

_SIGNALS = signal.valid_signals() - {signal.SIGKILL, signal.SIGSTOP}

_shared_pid = os.getpid()
_forking = threading.local()


def is_child() -> bool:
    """A child must not call .NET: it could wait forever for another thread, or change code that it shares with its parent."""
    return os.getpid() != _shared_pid


def install() -> None:
    os.register_at_fork(before=_block_signals, after_in_parent=_unblock_signals, after_in_child=_leave_dotnet)


def _block_signals() -> None:
    """The parent can send a signal before the child has replaced its handlers."""
    _forking.mask = signal.pthread_sigmask(signal.SIG_BLOCK, _SIGNALS)


def _unblock_signals() -> None:
    signal.pthread_sigmask(signal.SIG_SETMASK, _forking.mask)


def _leave_dotnet() -> None:
    # The collector would call .NET to visit the objects that Python.NET has created.
    gc.freeze()

    # .NET's handlers write the signal to a pipe that the parent reads, so the parent would exit instead of the child.
    # Python reports such a handler as None, or as the default if .NET installed it after Python had started.
    for number in _SIGNALS:
        if signal.getsignal(number) in (None, signal.SIG_DFL):
            signal.signal(number, signal.SIG_DFL)
    _unblock_signals()
