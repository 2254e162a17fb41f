"""Starts and stops a module's mounted applications, and passes their requests to them."""

from __future__ import annotations

import errno
import inspect
import logging
import threading
import time
from typing import TYPE_CHECKING, Any, Callable

from . import event_loop
from .handlers import Handlers
from .loader import trimmed_traceback
from .mounted_request import MountedRequest
from .route_requests import MAX_STREAMS, RouteRequests

if TYPE_CHECKING:
    from .asgi import AsgiServer
    from .wsgi import WsgiServer

_STOPPING = "the module is shutting down"

log = logging.getLogger("mgrp")


class Applications:
    def __init__(self, routes: RouteRequests, module: Any, handlers: Handlers):
        self._routes = routes
        self._mounts = {handler.key: _Application(handler.key, module, method)
                        for handler, method in handlers.all() if handler.kind == "mount"}
        self._requests: set[MountedRequest] = set()  # A request stays here until its background tasks have ended.
        self._is_stopping = False
        self._drained = threading.Event()

    def start(self, failed: Callable[[BaseException], None]) -> None:
        for application in self._mounts.values():
            application.start(failed)

    def call_when_started(self, callback: Callable[[], object]) -> None:
        """It is never called if an application fails to start, because the host then ends the run."""
        def wait() -> None:
            if all(application.wait_for_start() for application in self._mounts.values()):
                callback()

        threading.Thread(target=wait, name="mgr.mount", daemon=True).start()

    def handle(self, number: int, params: dict[str, Any]) -> None:
        """On the thread that reads the connection."""
        if (application := self._mounts.get(params["route"])) is None:
            self._routes.connection.fail(number, "the module has no mount '%s'" % params["route"], data={"errno": -errno.ENOENT})
            return
        request = MountedRequest(self._routes, number, params, self._forget)
        self._requests.add(request)
        if len(self._requests) > MAX_STREAMS:
            request.refuse("the module's applications have %d requests and background tasks in progress" % MAX_STREAMS)
        else:
            application.handle(request)

    def stop(self, end: float) -> None:
        """Requests get the first third of the time until `end`, and the lifespans the second. The rest is left for the module."""
        third = (end - time.monotonic()) / 3
        self._is_stopping = True
        for application in self._mounts.values():
            application.refuse_requests(_STOPPING)
        if self._requests and not self._drained.wait(third):
            log.warning("the module stops while %d requests or background tasks of its applications are running; "
                        "to give them more time, raise shutdown_timeout_s in plugin.json", len(self._requests))
        self.close()
        for application in self._mounts.values():
            application.wait(end - third)

    def close(self) -> None:
        for application in self._mounts.values():
            application.stop()

    def _forget(self, request: MountedRequest) -> None:
        self._requests.discard(request)
        if self._is_stopping and not self._requests:
            self._drained.set()


class _Application:
    """Its thread calls the module's method, and then waits for the end of the lifespan."""

    def __init__(self, path: str, module: Any, method: str):
        self._path = path
        self._module = module
        self._method = method
        self._lock = threading.Lock()
        self._thread: threading.Thread | None = None
        self._server: AsgiServer | WsgiServer | None = None
        self._is_stopped = False
        self._refusal: str | None = None
        self._settled = threading.Event()  # The application is up, has failed or stops.

    def start(self, failed: Callable[[BaseException], None]) -> None:
        if self._thread is None:
            self._thread = threading.Thread(target=self._run, args=(failed,), name="mgr.mount", daemon=True)
            self._thread.start()

    def wait_for_start(self) -> bool:
        self._settled.wait()
        return self._refusal is None

    def handle(self, request: MountedRequest) -> None:
        if self._refusal is not None or not self._settled.is_set():
            request.refuse(self._refusal or "the application at %s has not started" % self._path)
            return
        assert self._server is not None
        try:
            self._server.handle(request)
        except RuntimeError as error:  # There is no thread for it, or the loop is closed.
            request.refuse("the application at %s cannot take the request: %s" % (self._path, error))

    def refuse_requests(self, reason: str) -> None:
        self._refusal = reason
        self._settled.set()

    def stop(self) -> None:
        self.refuse_requests(_STOPPING)
        with self._lock:
            was_stopped, self._is_stopped, server = self._is_stopped, True, self._server
        if server is not None and not was_stopped:
            server.stop()

    def wait(self, end: float) -> None:
        if self._thread is not None:
            self._thread.join(max(0.0, end - time.monotonic()))
            if self._thread.is_alive():
                log.warning("the application at %s has not stopped in time; to give it more, raise shutdown_timeout_s in plugin.json",
                            self._path)

    def _run(self, failed: Callable[[BaseException], None]) -> None:
        try:
            application = event_loop.finish(event_loop.create_for_loop(getattr(self._module, self._method)))
            server = self._create_server(application)
            with self._lock:
                if self._is_stopped:
                    return
                self._server = server
            server.run(self._settled.set)
        except BaseException as error:
            if self._is_stopped:
                log.error("the application at %s failed while it stopped:\n%s", self._path, trimmed_traceback(error).rstrip())
            else:
                self.refuse_requests("the application at %s has failed; see the module's log" % self._path)
                failed(error)

    def _create_server(self, application: Any) -> AsgiServer | WsgiServer:
        if _is_asgi(application, self._method):
            from .asgi import AsgiServer
            return AsgiServer(application, self._module, self._path)
        from .wsgi import WsgiServer
        return WsgiServer(application, self._module)


def _is_asgi(application: Any, method: str) -> bool:
    """An ASGI application is async, or a wrapper that takes three arguments. A WSGI application takes two."""
    def takes(count: int) -> bool:
        try:
            inspect.signature(application).bind(*[None] * count)
        except TypeError:
            return False
        except ValueError:  # An extension's callable has no signature.
            pass
        return True

    if not callable(application):
        raise TypeError("%s must return an ASGI or WSGI application, not %s" % (method, type(application).__name__))
    if takes(3) and (not takes(2) or event_loop.is_async(application) or event_loop.is_async(application.__call__)):
        return True
    if takes(2) and not takes(3):
        return False
    raise TypeError("the parameters of what %s has returned do not show whether it is an ASGI or a WSGI application; return a function "
                    "that takes either (scope, receive, send) or (environ, start_response)" % method)
