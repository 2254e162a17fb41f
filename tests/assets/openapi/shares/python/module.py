from __future__ import annotations

import enum
import errno
import math
from dataclasses import dataclass, replace
from datetime import date
from typing import Annotated, Generic, Literal, Optional, TypedDict, TypeVar, Union
from uuid import UUID

from mgr_module import MgrModule
from mgrp import Field, Response, Table, route
from object_format import ErrorResponse

T = TypeVar("T")


class Tier(enum.Enum):
    HOT = "hot"
    VERY_COLD = "very_cold"


class Team(TypedDict):
    kind: Literal["team"]
    members: list[str]


class Person(TypedDict):
    kind: Literal["person"]
    email: str


@dataclass
class Share:
    name: str
    id: UUID
    created: date
    tier: Tier
    target: Optional[Tier] = None
    note: Optional[str] = None
    bytes: int = 0
    quota: Optional[int] = None
    ratio: float = 0
    load: Union[int, float] = 0
    tags: tuple[str, ...] = ()
    parent: Optional[Share] = None
    owner: Union[Team, Person, None] = None


@dataclass
class Page(Generic[T]):
    items: list[T]
    next: Optional[str]


@dataclass
class NewShare:
    name: Annotated[str, Field(max_length=8)]
    gib: Annotated[int, Field(minimum=1, maximum=100)]
    bytes: int
    ratio: float
    note: Optional[str] = None


@dataclass
class Forecast:
    days: float
    limit: int


ROOT = Share("root", UUID(int=0), date(2026, 1, 31), Tier.HOT)
HOME = Share("home", UUID("6f1c1f0e-3b0a-4c58-9d55-0a4f5f6f7a01"), date(2026, 2, 1), Tier.VERY_COLD, Tier.HOT, "für alle", 1 << 50,
             1 << 40, 1.5, 0.25, ("a", "b"), ROOT, {"kind": "team", "members": ["ada"]})


class Module(MgrModule):
    @route("GET", "/shares")
    def shares(self, tier: Tier, osd: list[int], limit: Annotated[Optional[int], Field()] = None) -> Page[Share]:
        return Page([HOME, ROOT], "%s %s %s" % ("hot" if tier is Tier.HOT else "cold", "+".join(map(str, osd)), limit))

    @route("GET", "/shares/{name}")
    def share(self, name: str) -> Share:
        if name != HOME.name:
            raise ErrorResponse("there is no share " + name, -errno.ENOENT)
        return HOME

    @route("DELETE", "/shares/{share}")
    def delete(self, share: str) -> None:
        self.share(share)

    @route("POST", "/shares", responses={201: Share})
    def create(self, share: NewShare) -> Response:
        return Response(json=replace(ROOT, name=share.name, quota=share.gib, bytes=share.bytes, ratio=share.ratio, note=share.note),
                        status=201)

    @route("GET", "/osds")
    def by_osd(self) -> dict[int, Share]:
        return {3: HOME}

    @route("GET", "/forecast")
    def forecast(self) -> Forecast:
        return Forecast(math.inf, 2 ** 53 - 1)

    @route("GET", "/state")
    def state(self) -> Literal["ok", "bad"]:
        return "ok"

    @route("GET", "/export")
    def export(self) -> bytes:
        return b"\0\xff"

    @route("GET", "/table")
    def table(self) -> Table:
        return Table(["name"], [[HOME.name]])

    @route("GET", "/undeclared")
    def undeclared(self):
        return {"ok": True}
