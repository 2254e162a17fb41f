"""Loads a plugin into the test's process, for tests that call the SDK's methods directly."""

import os
import sys
import threading
from unittest import mock

from fake_host import SDK
from mgr_module import CLICommand, HandleCommandResult
from mgrp_runtime import host as host_module
from mgrp_runtime.declarations import Declarations
from mgrp_runtime.errors import HostError
from mgrp_runtime.hooks import call_command, construct
from mgrp_runtime.kept_sockets import KeptSockets
from mgrp_runtime.loader import Plugin
from mgrp_runtime.replies import to_reply
from mgrp_runtime.routes import Response
from mgrp_runtime.wire import decode, encode


class LoadedModule:
    """`changes` replace parameters of `initialize`."""

    def __init__(self, test, cluster, folder, **changes):
        for name in ("path", "path_hooks", "meta_path"):
            test.addCleanup(setattr, sys, name, list(getattr(sys, name)))
        environment = mock.patch.dict(os.environ)
        environment.start()
        test.addCleanup(environment.stop)
        CLICommand.COMMANDS.clear()
        self._channel = _Channel(cluster)
        self._host = host = host_module.Host(self._channel, {**cluster.identity(os.path.basename(folder), folder), **changes})
        host_module.use(host)
        plugin = Plugin(host.module, folder)
        plugin.put_on_path(SDK, for_ceph_mgr=False)
        cls = plugin.find_class(plugin.load(), None)
        declared = Declarations(cls, host.module)
        host.options.declare(declared.options)
        self.module = construct(cls, host.module)
        self.declarations = declared.wire(True, "", host.metrics.complete())
        self._handlers = declared.handlers
        host.metrics.start()
        test.addCleanup(host.metrics.close)

    def reply(self, prefix, inbuf="", **arguments):
        """A command's reply as the host gets it."""
        return _through_json(to_reply(call_command(self.module, dict(arguments, prefix=prefix), inbuf)))

    def command(self, prefix, inbuf="", **arguments):
        reply = self.reply(prefix, inbuf, **arguments)
        return HandleCommandResult(reply["retval"], reply["stdout"], reply["stderr"])

    def table(self, prefix, **arguments):
        table = self.reply(prefix, **arguments)["table"]
        return [{column["key"]: cell for column, cell in zip(table["columns"], row)} for row in table["rows"]]

    def route(self, method, route, body=b"", **members):
        """`route` is the declared path. Raises what the handler raises."""
        params = {"method": method, "path": route, "body": body, **members}
        result = self._handlers.call(self.module, "route", "%s %s" % (method, route), params)
        content = result["body"] if "body" in result else encode(result["json"])
        return Response(content, status=result["status"], headers=result["headers"])

    def run_schedule(self, name, **members):
        self._handlers.call(self.module, "schedule", name, {"due": 0, "cancelled": threading.Event(), **members})

    def metric(self, name, *labels):
        """The last value that the host has got for a series, or None."""
        self._host.metrics.flush()
        series = self._channel.series.get((name, *labels))
        return series and series.get("value", {member: series.get(member) for member in ("counts", "sum")})


class _Channel:
    def __init__(self, cluster):
        self._cluster = cluster
        self.sockets = KeptSockets(self.request)
        self.series = {}

    def request(self, method, params, timeout=0):
        return _through_json(self._cluster.answer(method, _through_json(params)))

    def post(self, method, params, done):
        try:
            result = self.request(method, params)
        except HostError as e:
            done(None, {"code": e.code, "message": str(e), "data": {"errno": -e.errno}})
        else:
            done(result, None)

    def notify(self, method, params):
        if method == "metrics":
            self.series.update({(series["name"], *series["labels"]): series for series in params["series"]})


def _through_json(value):
    return decode(encode(value).decode())
