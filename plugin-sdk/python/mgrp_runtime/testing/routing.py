"""Matches a request to one of a module's routes, as the host does."""

from __future__ import annotations

from typing import Any, Mapping, Sequence
from urllib.parse import parse_qs, unquote


class NoRoute(LookupError):
    def __init__(self, status: int, message: str):
        super().__init__(message)
        self.status = status


def match(routes: Sequence[Mapping[str, Any]], method: str, url: str) -> dict[str, Any]:
    """The parameters of the host's `route` request, without headers and body."""
    path, _, query = url.partition("?")
    segments = [unquote(segment) for segment in _segments(path)]
    fitting = [route for route in routes if _fits(_segments(route["path"]), segments)]
    if not fitting:
        raise NoRoute(404, "the module has no route %s" % path)
    allowed = [route["path"] for route in fitting if route["method"] == method]
    if not allowed:
        raise NoRoute(405, "the route %s does not accept %s" % (path, method))
    chosen = min(allowed, key=lambda template: [part.startswith("{") for part in _segments(template)])  # literals win
    params = {part[1:-1]: segment for part, segment in zip(_segments(chosen), segments) if part.startswith("{")}
    return {"method": method, "route": chosen, "path": path, "params": params, "query": parse_qs(query, keep_blank_values=True)}


def _segments(path: str) -> list[str]:
    return path.removesuffix("/").split("/")[1:]


def _fits(template: list[str], segments: list[str]) -> bool:
    return len(template) == len(segments) and all(
        part == segment or (part.startswith("{") and segment != "") for part, segment in zip(template, segments))
