"""Numbers, times and colours as Ceph's own tables print them, and the addresses of modules that listen."""

from __future__ import annotations

import datetime
import errno
import functools
import socket
import time
from typing import Any, Callable, Optional, TypeVar, cast

_F = TypeVar("_F", bound=Callable[..., Any])

BLACK, RED, GREEN, YELLOW, BLUE, MAGENTA, CYAN, GRAY = range(8)

_UNITS = " kMGTPE"


def colorize(msg: str, color: int, dark: bool = False) -> str:
    """Color a text for the terminal. `color` is a constant such as RED."""
    return "\033[%d;%dm%s\033[0m" % (0 if dark else 1, 30 + color, msg)


def bold(msg: str) -> str:
    """Make a text bold for the terminal."""
    return "\033[1m%s\033[0m" % msg


def format_units(n: float, width: int, colored: bool, decimal: bool) -> str:
    """A number in `width` characters, the last of which is its unit: 7372824 becomes "7200k" with decimal=False."""
    base = 1000 if decimal else 1024
    room = width - 1
    unit = 0
    while unit < len(_UNITS) - 1 and len(str(int(n) // base ** unit)) > room:
        unit += 1
    if unit == 0:
        digits = str(int(n)).rjust(room)
    else:
        digits = ("%f" % (n / base ** unit))[:room]
        if digits.endswith("."):
            digits = " " + digits[:-1]
    if colored:
        return bold(colorize(digits, YELLOW if n else BLACK)) + bold(colorize(_UNITS[unit], YELLOW))
    return digits + _UNITS[unit]


def format_dimless(n: float, width: int, colored: bool = False) -> str:
    """A count, in thousands."""
    return format_units(n, width, colored, decimal=True)


def format_bytes(n: float, width: int, colored: bool = False) -> str:
    """A size, in powers of 1024."""
    return format_units(n, width, colored, decimal=False)


def profile_method(skip_attribute: bool = False) -> Callable[[_F], _F]:
    """Log at debug level how long a module's method took, and keep it in the attribute `_execution_duration`."""

    def decorate(func: _F) -> _F:
        @functools.wraps(func)
        def measure(self: Any, *args: Any, **kwargs: Any) -> Any:
            begin = time.monotonic()
            result = func(self, *args, **kwargs)
            duration = time.monotonic() - begin
            if not skip_attribute:
                setattr(measure, "_execution_duration", duration)
            self.log.debug("%s took %.3f seconds", func.__name__, duration)
            return result
        return cast(_F, measure)
    return decorate


def to_pretty_timedelta(n: datetime.timedelta) -> str:
    """Format a duration with one unit: 90 minutes give "90m", and three hours give "3h"."""
    seconds = int(n.total_seconds())
    day = 24 * 3600
    for limit, unit, letter in ((120, 1, "s"), (2 * 3600, 60, "m"), (2 * day, 3600, "h"), (14 * day, day, "d"),
                                (12 * 7 * day, 7 * day, "w"), (2 * 365 * day, 30 * day, "M")):
        if n < datetime.timedelta(seconds=limit):
            return "%d%s" % (seconds // unit, letter)
    return "%dy" % (seconds // (365 * day))


@functools.lru_cache(None)
def get_default_addr() -> str:
    """The wildcard address to listen on, which is `::` if this host has IPv6."""
    try:
        with socket.socket(socket.AF_INET6) as probe:
            probe.bind(("::1", 0))
        return "::"
    except OSError:
        return "0.0.0.0"


def build_url(host: str, scheme: Optional[str] = None, port: Optional[int] = None, path: str = "") -> str:
    """`build_url("::1", "http", 80, "/metrics")` is "http://[::1]:80/metrics"."""
    if ":" in host and not host.startswith("["):
        host = "[%s]" % host
    if path and not path.startswith("/"):
        path = "/" + path
    return "%s//%s%s%s" % (scheme + ":" if scheme else "", host, ":%d" % port if port else "", path)


class PortAlreadyInUse(Exception):
    """Another socket already listens on the port."""


def test_port_allocation(addr: str, port: int) -> None:
    """Raise PortAlreadyInUse if the address and port are in use."""
    with socket.socket(socket.AF_INET6 if ":" in addr else socket.AF_INET) as probe:
        try:
            probe.bind((addr, port))
        except OSError as e:
            if e.errno == errno.EADDRINUSE:
                raise PortAlreadyInUse from None
            raise


def __getattr__(name: str) -> Any:
    from mgrp_runtime.ceph_names import find_utility
    return find_utility(name)
