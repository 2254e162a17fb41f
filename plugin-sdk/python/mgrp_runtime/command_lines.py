"""Sends a command as it is typed for Ceph's CLI, and names the caller of the current one."""

from .commands import HandleCommandResult
from .host import current


def send_line(line: str, inbuf: str = "") -> HandleCommandResult:
    """Send one command line, such as `ceph osd out 3` or `tell osd.3 compact`, and wait for the reply. Check its `retval`.

    Quotes work as in a shell, but nothing is expanded. Raises HostError if the capability "commands" does not allow the command.
    """
    return HandleCommandResult(*current().send_line(line, inbuf))


def command_caller() -> str:
    """Who sent the command that this thread is handling; empty outside a command.

    It is the identity of an API key if the command came through the REST API or the console, and otherwise a name such as `client.admin`.
    """
    return current().caller
