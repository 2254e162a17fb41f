"""Performance queries of OSDs and metadata servers, with the answers of ceph-mgr: None and a line in the log for what is refused."""

from __future__ import annotations

import logging
import time

from .errors import HostError

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Callable, Dict, List, Optional

log = logging.getLogger("mgrp")


class PerfQueries:
    def __init__(self, request: Callable[[str, Any], Any]):
        self._request = request

    def add(self, service: str, query: Any) -> Optional[int]:
        answer = self._ask("perf_query_add", service=service, query=query)
        return None if answer is None else int(answer["id"])

    def remove(self, number: int) -> None:
        self._ask("perf_query_remove", id=number)

    def of_osds(self, number: int) -> Optional[Dict[str, Any]]:
        answer = self._ask("perf_query_take", id=number)
        return None if answer is None else {"counters": _rows(answer)}

    def of_metadata_servers(self, number: int) -> Optional[Dict[str, Any]]:
        answer = self._ask("perf_query_take", id=number)
        if answer is None:
            return None
        reported = answer["reported"] - time.time() + time.monotonic() if answer["reported"] else 0.0
        return {"metrics": [[",".join(map(str, answer["delayed_ranks"]))], _rows(answer), [reported]]}

    def _ask(self, method: str, **params: Any) -> Any:
        try:
            return self._request(method, params)
        except HostError as e:
            log.error("performance query: %s", e)
            return None


def _rows(answer: Dict[str, Any]) -> List[Dict[str, Any]]:
    if answer["dropped"]:
        log.warning("performance query: %d rows were dropped; read the query more often, or give the query a limit", answer["dropped"])
    return [{"k": row["key"], "c": row["counters"]} for row in answer["rows"]]
