"""The checks by their IDs. Importing the package `checks` fills it."""

from typing import Callable, Dict, NamedTuple

from .cluster import Cluster
from .findings import Findings

CheckFunction = Callable[[Cluster], Findings]


class Check(NamedTuple):
    risk: str
    run: CheckFunction


CHECKS: Dict[str, Check] = {}


def check(check_id: str, risk: str) -> Callable[[CheckFunction], CheckFunction]:
    """Registers a check. Mutes and alerts refer to the ID, so it must never change."""
    def register(function: CheckFunction) -> CheckFunction:
        if check_id in CHECKS:
            raise ValueError(f"two checks have the ID {check_id}")
        CHECKS[check_id] = Check(risk, function)
        return function
    return register
