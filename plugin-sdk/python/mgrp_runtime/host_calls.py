"""The part of `Host` that its components use. Only type checkers import this, so the components need not import `host`."""

from typing import Any, Dict, Optional, Protocol, Tuple


class HostCalls(Protocol):
    mgr_id: str
    is_ceph_module: bool

    def ceph_option(self, name: str) -> Any:
        ...

    def mon_command(self, prefix: str, inbuf: str = "", **arguments: Any) -> Tuple[int, Any, str]:
        ...

    def rados_login(self) -> Dict[str, Any]:
        ...

    def register_client(self, name: Optional[str], addresses: str, replace: bool = False) -> None:
        ...

    def unregister_client(self, name: Optional[str], addresses: str) -> None:
        ...
