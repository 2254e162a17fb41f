"""A dictionary and a list that refuse changes, for the documents that all readers share. Every copy of one is a plain value."""

from __future__ import annotations

import functools
import gc
import heapq

from . import attribution

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Callable, NoReturn

_HEAP_CHANGES = ("heapify", "heappush", "heappop", "heappushpop", "heapreplace")


def _refuse(*args: Any, **kwargs: Any) -> NoReturn:
    raise TypeError("a document is read-only; change a copy instead, such as sorted(...), copy.deepcopy(...) or get(name, mutable=True)")


class _LikeItsBase(type):
    """YAML libraries, `copy`, `pprint` and others look up a value's exact type in a table, and refuse a subclass or mark it as one."""

    def __eq__(cls, other: object) -> bool:
        return cls is other or cls.__base__ is other

    def __hash__(cls) -> int:
        return hash(cls.__base__)


class ReadOnlyDict(dict, metaclass=_LikeItsBase):  # type: ignore[misc]
    __slots__ = ()
    __setitem__ = __delitem__ = __ior__ = clear = pop = popitem = setdefault = update = _refuse

    def __reduce__(self) -> Any:
        return dict, (), None, None, iter(self.items())


class ReadOnlyList(list, metaclass=_LikeItsBase):  # type: ignore[misc]
    __slots__ = ()
    __setitem__ = __delitem__ = __iadd__ = __imul__ = append = clear = extend = insert = pop = remove = reverse = sort = _refuse

    def __reduce__(self) -> Any:
        return list, (), None, iter(self)


def freeze(value: Any) -> Any:
    """Takes a parsed JSON value apart while it converts it, so that a large document is not in memory twice."""
    new_dict, new_list = attribution.bind(ReadOnlyDict), attribution.bind(ReadOnlyList)
    has_containers = gc.is_tracked  # The collector may skip a dictionary only if it has none.

    def freeze_dict(members: Any) -> Any:
        if has_containers(members):
            for key, member in members.items():
                if (kind := type(member)) is dict:
                    members[key] = freeze_dict(member)
                elif kind is list:
                    members[key] = freeze_list(member)
        return new_dict(members)

    def freeze_list(items: Any) -> Any:
        for index, item in enumerate(items):
            if (kind := type(item)) is dict:
                items[index] = freeze_dict(item)
            elif kind is list:
                items[index] = freeze_list(item)
        return new_list(items)

    return freeze_list([value])[0]


def thaw(value: Any) -> Any:
    if isinstance(value, dict):
        return {key: thaw(member) for key, member in value.items()}
    return [thaw(item) for item in value] if isinstance(value, list) else value


@functools.cache
def guard_heaps() -> None:
    """The functions of `heapq` change a list without calling its methods. Call this before the module imports them."""
    def guarded(plain: Callable[..., Any]) -> Callable[..., Any]:
        return functools.wraps(plain)(lambda heap, *item: _refuse() if type(heap) is ReadOnlyList else plain(heap, *item))

    for name in (*_HEAP_CHANGES, *(name + "_max" for name in _HEAP_CHANGES)):
        if hasattr(heapq, name):
            setattr(heapq, name, guarded(getattr(heapq, name)))
