"""The runner: loads one module and does what the host asks of it."""

from __future__ import annotations

import contextlib
import errno
import logging
import os
import sys
import threading
import time

from . import host as host_module
from . import PROTOCOL, VERSION, ceph_patches, databases, handover, idle_memory, lazy_imports, logs, lost_commands, remote_methods
from . import event_loop, exit_handlers, flow, hooks, scope, transfer
from .cancellation import Cancellation
from .declarations import Declarations
from .errors import BAD_PARAMS, METHOD_NOT_FOUND, HostError, NoClusterAccess, ProtocolFailure, describe
from .handlers import Handlers
from .job_steps import JobSteps
from .loader import Plugin, trimmed_traceback
from .profile_requests import ProfileRequests
from .replies import deliberate_error, failed_reply, refused_reply, to_reply
from .schedule_runs import ScheduleRuns
from .serving import Serving
from .settings import stored_texts
from .wire import Connection, encode
from .workers import Workers

TYPE_CHECKING = False
if TYPE_CHECKING:
    import socket
    from typing import Any, Callable, Dict, NoReturn, Optional, Set

    from .applications import Applications
    from .route_requests import RouteRequests

# ceph-mgr runs a `remote` call on its caller's thread, so a slow one must not delay another.
_REMOTE_THREADS = 1024
_MAX_ERROR_LENGTH = 256 * 1024
_MAX_MESSAGE_LENGTH = 16 * 1024

log = logging.getLogger("mgrp")


class Runner:
    """Messages arrive on the reading thread; module code runs on others, so that a ping is answered whatever it does."""

    def __init__(self, sock: "socket.socket", sdk_path: str, leave: "Callable[[int], NoReturn]" = os._exit):
        self.connection = Connection(sock, self._on_message)
        self._sdk_path = sdk_path
        self._leave = leave
        self._log = logs.LogSender(self.connection.notify)
        self._host: "Optional[host_module.Host]" = None
        self._module: "Any" = None
        self._handlers = Handlers(object)
        self._schedules = ScheduleRuns()
        self._profiles = ProfileRequests(self.connection)
        self._job_steps = JobSteps()
        self._serves = False
        self._serving = Serving()
        self._scope = scope.Scope()
        self._stopping = False
        self._reply_bytes = self.connection.message_bytes
        self._commands = Workers("mgr.command")
        self._notifies = Workers("mgr.notify")
        self._remotes = Workers("mgr.remote", _REMOTE_THREADS)
        self._completions = Workers("mgr.complete")
        self._open: "Dict[int, Cancellation]" = {}
        self._routes: "Optional[RouteRequests]" = None
        self._applications: "Optional[Applications]" = None
        self._streaming_routes: "Set[str]" = set()
        self._requests: "Dict[str, Callable[[int, Any], None]]" = {
            "ping": self._on_ping,
            "profile": self._profiles.start,
            "command": self._on_command,
            "notify": self._on_notify,
            "remote": self._on_remote,
            "schedule": lambda number, params: self._on_work("schedule", params["name"], number, params),
            "job": lambda number, params: self._on_work("job", params["job"]["name"], number, self._job_steps.begin(params)),
            "route": self._on_route,
            "describe_routes": self._on_describe_routes,
            "initialize": self._on_initialize,
            "migrate_store": self._on_migrate_store,
            "import_state": self._on_import_state,
            "start": self._on_start,
            "await_mounts": self._on_await_mounts,
            "shutdown": self._on_shutdown,
        }

    def greet(self, token: str, module: str) -> None:
        def greeted(result: object, error: object) -> None:
            if error is not None:
                sys.stderr.write("the host refused this runner: %s\n" % HostError.from_wire("hello", error))
                sys.stderr.flush()
                self._leave(1)

        self.connection.post("hello", {
            "token": token, "protocol": {"min": PROTOCOL, "max": PROTOCOL}, "sdk": "python/" + VERSION,
            "language": "python", "module": module, "pid": os.getpid(), "message_files": True, "frames": True}, greeted)

    def close(self) -> None:
        """Let its threads go, where the process does not end with it."""
        self._stopping = True
        self._open.clear()
        if self._routes is not None:
            self._routes.close()
        if self._applications is not None:
            self._applications.close()
        for part in (self._commands, self._notifies, self._remotes, self._completions, self._schedules, self._log):
            part.close()
        if self._host is not None:
            self._host.metrics.close()
        if self._scope.loop is not None:
            self._scope.loop.close()

    def run(self) -> "NoReturn":
        """Serve the host until it closes the connection; the process ends with it."""
        try:
            self.connection.run()
        finally:
            self._leave(1)

    # -- dispatch, on the reading thread

    def _on_message(self, method: str, params: "Any", number: "Optional[int]") -> None:
        if params is None:
            params = {}
        if number is None:
            handler = {"options": self._on_options, "store": self._on_store, "cancel": self._on_cancel, "clock": self._on_clock,
                       "job_cancelled": self._job_steps.cancel}.get(method)
            if handler is not None and isinstance(params, dict):
                try:
                    handler(params)
                except Exception:
                    log.exception("the host's notification '%s' is malformed", method)
            return
        request = self._requests.get(method)
        if request is None:
            self.connection.fail(number, "this runner has no method '%s'" % method, METHOD_NOT_FOUND)
        elif not isinstance(params, dict):
            self.connection.fail(number, "the parameters of '%s' must be an object" % method, BAD_PARAMS)
        else:
            try:
                request(number, params)
            except HostError:
                raise  # the connection is gone
            except Exception as e:
                self.connection.fail(number, "'%s' is malformed: %s: %s" % (method, type(e).__name__, e), BAD_PARAMS)

    def _work(self, workers: Workers, number: int, job: "Callable[[], Any]", params: "Any" = None) -> None:
        """Run `job` on a worker and answer with its result; a cancelled one is not started, or not answered."""
        within, cancellation = params and params.get("within"), Cancellation(params and params.get("deadline_ms") or None)

        def run() -> None:
            if number not in self._open:
                return
            try:
                try:
                    result = flow.call(job, flow.Flow(within or (), None, True, cancellation))
                finally:
                    self._flush_metrics()
                if not isinstance(result, bytes):
                    result = encode(result)
            except BaseException as e:
                if self._take(number):
                    self._fail(number, e)
            else:
                if self._take(number):
                    self.connection.answer(number, result)

        self._open[number] = cancellation
        if not workers.submit(run):
            self._take(number)
            self.connection.fail(number, "%d calls are already queued in this runner" % workers.bound, data={"errno": -errno.EAGAIN})

    def _fail(self, number: int, error: BaseException) -> None:
        if isinstance(error, ProtocolFailure):
            self.connection.fail(number, str(error), error.code, error.data)
        else:
            self.connection.fail(number, describe(error), data={"errno": -errno.EINVAL, "traceback": trimmed_traceback(error)})

    def _flush_metrics(self) -> None:
        if self._host is not None:
            self._host.metrics.flush()

    def _take(self, number: int) -> bool:
        """Whether the answer is still wanted; from now on it is not."""
        return self._open.pop(number, None) is not None

    def _on_ping(self, number: int, params: "Any") -> None:
        self.connection.answer(number, b"{}")
        if self._scope.loop is not None:
            self._scope.loop.mistakes.probe()
        idle_memory.trim_after_work()

    def _on_cancel(self, params: "Any") -> None:
        self._profiles.cancel(params.get("id"))
        if self._routes is not None:
            self._routes.cancel(params.get("id"))
        cancellation = self._open.get(params.get("id"))
        if not self._schedules.cancel(params.get("id")):
            self._take(params.get("id"))
        if cancellation is not None:
            cancellation.cancel()

    def _on_options(self, params: "Any") -> None:
        host = self._host
        if host is None:
            return
        host.options.changed(stored_texts(params, "set"), params.get("removed") or ())
        self._follow_log_level()
        if self._module is not None:
            self._notifies.submit(self._config_notify)

    def _on_clock(self, params: "Any") -> None:
        if self._host is not None:
            self._host.clock = lambda: params["now_ms"] / 1000

    def _on_store(self, params: "Any") -> None:
        if self._host is not None:
            self._host.store.changed(params.get("set") or {}, params.get("removed") or ())

    def _follow_log_level(self) -> None:
        if self._host is not None:
            logs.set_level(self._host.options.value("log_level"))

    def _config_notify(self) -> None:
        try:
            hooks.notify_of_config(self._module)
        except event_loop.Cancelled:
            pass  # The module is stopping.
        except Exception as e:
            log.exception("config_notify failed")
            self.connection.notify("config_failed", {"message": describe(e)[:_MAX_MESSAGE_LENGTH]})
        self._follow_log_level()

    # -- opening

    def _on_initialize(self, number: int, params: "Any") -> None:
        if self._host is not None:
            self.connection.fail(number, "initialize was sent twice", BAD_PARAMS)
            return
        limits = params.get("limits") or {}
        self.connection.message_bytes = limits.get("message_bytes") or self.connection.message_bytes
        self.connection.message_dir = params.get("message_dir")
        self._reply_bytes = limits.get("reply_bytes") or self._reply_bytes
        self._host = host_module.Host(self.connection, params, self._completions.submit)
        host_module.use(self._host)
        self._scope = scope.current()
        self._scope.use_log(logs.HostLogHandler(self._log))
        self._follow_log_level()
        self._work(self._commands, number, lambda: self._initialize(params))
        self._commands.limit = max(1, limits.get("concurrency") or 1)

    def _initialize(self, params: "Any") -> "Dict[str, Any]":
        assert self._host is not None
        name = params["module"]
        location = name, params["path"], params.get("entry")
        plugin: Plugin = scope.current().private_plugin(*location) or Plugin(*location)
        self._profiles.folder = plugin.path
        plugin.put_on_path(self._sdk_path, self._host.is_ceph_module)
        lost = scope.current().lost_commands = lost_commands.LostCommands(plugin.path)
        try:
            is_telemetry = self._host.is_ceph_module and name == "telemetry"
            with lazy_imports.defer_library("requests") if is_telemetry else contextlib.nullcontext():
                loaded = plugin.load()
            cls = plugin.find_class(loaded, params.get("class"))
            declared = Declarations(cls, name)
            self._host.options.declare(declared.options)
            self._host.metrics.declare_members(cls)
            can_run, reason = declared.can_run()
            ceph_patches.apply(cls)
            hooks.await_below_ceph_responders(cls)
            databases.prepare(self._host)
            forced = not can_run and self._host.is_ceph_module and not params.get("describe")
            if params.get("standby"):
                self._module = hooks.construct_standby(plugin.find_standby_class(loaded), cls, name)
            elif forced:
                try:
                    self._module = hooks.construct(cls, name)
                except Exception:
                    log.debug("it cannot run here, and cannot be constructed", exc_info=True)
            elif can_run and not params.get("describe"):
                try:
                    if plugin.opens_databases():  # snap_schedule that fails at its first one keeps a lock, and answers no more
                        self._host.databases.need()
                    self._module = hooks.construct(cls, name)
                except NoClusterAccess as e:  # Some of Ceph's: no restart and no operator can mend that.
                    where = plugin.load_failure(e).data
                    can_run, reason = False, "%s (%s:%s)" % (e, where["file"], where["line"]) if "file" in where else str(e)
        except ProtocolFailure:
            raise
        except databases.MissingLibrary as e:
            raise ProtocolFailure("%s. Install it, then run 'ceph module reload %s'" % (e, name), errno=-errno.ENOENT) from None
        except BaseException as e:
            raise plugin.load_failure(e) from None
        self._serves = declared.serves or bool(params.get("standby"))
        self._follow_log_level()
        self._handlers = declared.handlers
        wire = declared.wire(can_run, reason, self._host.metrics.complete())
        self._streaming_routes = {"%(method)s %(path)s" % route for route in wire["routes"] if "max_body_bytes" in route}
        if "mounts" in wire and self._module is not None and not params.get("standby"):
            from .applications import Applications
            self._applications = Applications(self._route_requests(), self._module, self._handlers)
        self._host.own_commands = [command["cmd"].partition("=")[0].rpartition(" ")[0] if "=" in command["cmd"] else command["cmd"]
                                   for command in wire["commands"]]
        scope.current().lost_commands = None
        if messages := lost.find(cls, self._module, wire["commands"]):
            wire["lost_commands"] = messages
        return dict(wire, runs_anyway=True) if forced and self._module is not None else wire

    def _on_migrate_store(self, number: int, params: "Any") -> None:
        def job() -> "Dict[str, Any]":
            event_loop.finish_hook(self._module.migrate_store(params["from_version"]), "migrate_store")
            return {}

        self._work(self._commands, number, job)

    def _on_import_state(self, number: int, params: "Any") -> None:
        self._work(self._commands, number, lambda: handover.import_state(self._module, params["state"]))

    def _on_start(self, number: int, params: "Any") -> None:
        if self._module is None:
            self.connection.fail(number, "there is no module to start: initialize it first")
            return
        assert self._host is not None
        self._host.metrics.start()
        if self._host.is_ceph_module:
            idle_memory.trim_later()  # Their imports and connections leave much freed memory behind.
        if self._serves:
            self._serving.start(self._module, self._host.module, self._on_serve_ended)
        if self._applications is not None:
            self._applications.start(self._on_serve_ended)
        self.connection.answer(number, b"{}")

    def _on_await_mounts(self, number: int, params: "Any") -> None:
        if self._applications is None:
            self.connection.answer(number, b"{}")
        else:
            self._applications.call_when_started(lambda: self.connection.answer(number, b"{}"))

    def _on_serve_ended(self, e: "Optional[BaseException]") -> None:
        try:
            if not self._stopping:
                error = None if e is None else {
                    "message": describe(e)[:_MAX_ERROR_LENGTH], "traceback": trimmed_traceback(e)[:_MAX_ERROR_LENGTH]}
                self._log.flush()
                self.connection.notify("serve_ended", {"error": error})
        except BaseException:
            self._leave(1)  # Otherwise pings are still answered, and the module looks healthy.

    # -- calls into the module

    def _on_command(self, number: int, params: "Any") -> None:
        self._work(self._commands, number, lambda: self._command(params), params)

    def _command(self, params: "Any") -> bytes:
        module, host = self._module, self._host
        if module is None or host is None:
            raise ProtocolFailure("there is no module yet", errno=-errno.EAGAIN)
        host.session, host.caller = params.get("session"), params.get("caller", "")
        try:
            result = hooks.call_command(module, params["cmd"], _input(params))
            reply = encode(to_reply(result))
        except event_loop.Cancelled:
            raise
        except BaseException as e:
            reply = refused_reply(e) or encode(failed_reply(describe(e)[:_MAX_MESSAGE_LENGTH], trimmed_traceback(e)))
        finally:
            host.session, host.caller = None, ""
        if len(reply) > self._reply_bytes:
            reply = encode(failed_reply("The reply to '%s' has %d bytes; the limit is %d. Make the command "
                                        "return less data." % (params["cmd"].get("prefix"), len(reply), self._reply_bytes)))
        return reply

    def _on_work(self, kind: str, name: str, number: int, params: "Any") -> None:
        if not self._handlers.has(kind, name):
            self.connection.fail(number, "the module has no %s '%s'" % (kind, name), data={"errno": -errno.ENOENT})
            return
        job = self._schedules.job(number, lambda cancelled: self._handle(kind, name, dict(params, cancelled=cancelled)))
        self._work(self._schedules.workers("%s %s" % (kind, name), self._handlers.concurrency(kind, name)), number, job)

    def _on_route(self, number: int, params: "Any") -> None:
        if self._applications is not None and "mount" in params:
            self._applications.handle(number, params)
        else:
            self._route_requests().start(number, params, self._streaming_routes)

    def _route_requests(self) -> "RouteRequests":
        if self._routes is None:
            from .route_requests import RouteRequests
            self._routes = RouteRequests(self.connection, self._commands, self._handle_route, self._fail, self._flush_metrics)
        return self._routes

    def _handle_route(self, key: str, params: "Any") -> "Any":
        here = flow.Flow(params.get("within") or (), None, True, params["call"].handler)
        return flow.call(lambda: self._handle("route", key, params), here)

    def _on_describe_routes(self, number: int, params: "Any") -> None:
        from .routes import describe_routes
        # Not on the commands' thread, which a slow command can occupy.
        self._work(self._remotes, number, lambda: describe_routes(type(self._module), self._handlers))

    def _handle(self, kind: str, key: str, params: "Any") -> "Dict[str, Any]":
        if self._module is None or self._host is None:
            raise ProtocolFailure("there is no module yet", errno=-errno.EAGAIN)
        self._host.batches.clear()
        with flow.triggered_by(trigger=kind, schedule=key) if kind == "schedule" else flow.triggered_by(trigger=kind):
            return self._handlers.call(self._module, kind, key, params)

    def _on_notify(self, number: int, params: "Any") -> None:
        # As in ceph-mgr, a command's result is complete before the module is notified of it.
        completed = self._completions.checkpoint() if params.get("type") == "command" else None

        def job() -> "Dict[str, Any]":
            while completed is not None and not completed.wait(1) and not self._stopping:
                pass
            if self._host is not None:
                self._host.batches.clear()
            with contextlib.suppress(event_loop.Cancelled):  # The host would report a crash, but the module is only stopping.
                event_loop.finish_hook(self._module.notify(params["type"], params.get("id", "")), "notify")
            return {}

        self._work(self._notifies, number, job)

    def _on_remote(self, number: int, params: "Any") -> None:
        def job() -> "Dict[str, Any]":
            method = remote_methods.find(self._module, self._host.module if self._host else "", params["method"], params.get("scope"))
            args, kwargs = transfer.unpack_arguments(params)
            try:
                return transfer.pack_result(event_loop.finish(method(*args, **kwargs)))
            except Exception as e:
                if deliberate_error(e):  # With its own errno, the caller could take it for a missing or starting module.
                    raise ProtocolFailure(describe(e), errno=-errno.EINVAL, traceback=trimmed_traceback(e), deliberate=True) from None
                raise

        self._work(self._remotes, number, job, params)

    # -- leaving

    def _on_shutdown(self, number: int, params: "Any") -> None:
        if self._stopping:
            self.connection.fail(number, "this runner is already shutting down")
            return
        self._stopping = True
        threading.Thread(target=self._shutdown, args=(number, params), name="mgr.shutdown", daemon=True).start()

    def _shutdown(self, number: int, params: "Any") -> None:
        end = time.monotonic() + (params.get("deadline_ms") or 5000) / 1000.0
        self._schedules.cancel_all()
        # A generator that returns because of the module's `shutdown` would otherwise end its stream as if that were complete.
        self.connection.close_streams("the module is shutting down")
        if self._applications is not None:
            self._applications.stop(end)
        has_stopped = self._serving.shut_down(self._module, params.get("reason") or "exit", end)
        state: "bytes | ProtocolFailure" = b"{}"
        if params.get("export_state"):  # Only now has serve stopped changing the state, and no exit handler has closed anything yet.
            state = (handover.export_state(self._module, self._reply_bytes) if has_stopped
                     else ProtocolFailure("the module's event loop is blocked", errno=-errno.EBUSY))
        exit_handlers.run(end)
        try:
            self._log.flush()
            self._flush_metrics()
            if isinstance(state, bytes):  # The response is last, because the host kills the process soon after it.
                self.connection.answer(number, state)
            else:
                self._fail(number, state)
            if self._host is not None:
                self._host.librados.close()
            self._log.flush()
            for stream in (sys.stdout, sys.stderr):
                stream.flush()
        except (HostError, OSError, ValueError):
            pass
        self._leave(0)


def _input(params: "Any") -> "Any":
    if "inbuf_base64" in params:
        import base64
        return base64.b64decode(params["inbuf_base64"])
    return params.get("inbuf") or ""
