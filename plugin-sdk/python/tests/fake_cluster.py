"""The replies of the tests' host. It returns what the test provides, records what the module does, and validates nothing."""

import errno

from mgrp_runtime import transfer
from mgrp_runtime.errors import METHOD_NOT_FOUND, HostError
from mgrp_runtime.replies import to_reply


class FakeCluster:
    def __init__(self, documents=None, *, counters=(), metadata=(), servers=(), options=(), store=(), ceph_options=(), commands=(),
                 release="pacific"):
        self._documents = {name: (1, value) for name, value in (documents or {}).items()}
        self.counters = dict(counters)  # {("osd", "0", "osd.op_w"): [[100.0, 5], [105.0, 15]]}
        self.all_counters = {}
        self.metadata = dict(metadata)  # {("osd", "0"): {"hostname": "a"}}
        self.servers = list(servers)
        self.options = dict(options)  # Those of another module have the key "MODULE:NAME", as in `option_types`.
        self.option_types = {}
        self.store = dict(store)
        self.ceph_options = dict(ceph_options)
        self.commands = dict(commands)  # By prefix: a reply, or a function that computes it from the command.
        self.remotes = {}  # Functions by "MODULE.METHOD".
        self.placement = {}  # By pool, the OSDs of each PG.
        self.upmaps = None
        self.rados_login = None
        self.denied = {}  # By session.
        self.release = release
        self.module = ""

        self.calls = []
        self.documents_read = []
        self.sent = []
        self.health = {}
        self.progress = {}
        self.cluster_log = []
        self.clients = []
        self.uri = None

    def set_document(self, name, value):
        self._documents[name] = (self._documents.get(name, (0, None))[0] + 1, value)

    def identity(self, name, path):
        """The parameters of `initialize`."""
        self.module = name
        return {"protocol": 1, "module": name, "path": path, "entry": None, "class": None, "mgr_id": "x",
                "fsid": "1b2c5b1e-0000-4000-8000-000000000001",
                "ceph_version": "ceph version 16.2.15 (618f440892089921c3e944a991122ddc44e60516) pacific (stable)",
                "release": self.release, "options": self.options, "store": self.store, "documents": "shared",
                "limits": {"message_bytes": 16 << 20, "reply_bytes": 16 << 20, "concurrency": 1}, "data_dir": "/tmp"}

    def answer(self, method, params):
        """Handles one call of the runner. Raises HostError to refuse it."""
        self.calls.append(method)
        handler = getattr(self, "_do_" + method, None)
        if handler is None:
            raise HostError("unknown method " + method, errno.ENOSYS, METHOD_NOT_FOUND)
        for_action_log = ("trigger", "schedule")
        return handler(**{name: value for name, value in params.items() if name not in for_action_log})

    def _do_get(self, name, have=0, changes=False):
        if name == "mon_connection":
            return {"version": 0, "value": True}
        self.documents_read.append(name)
        version, value = self._documents.get(name, (0, None))
        return {"version": version, "unchanged": True} if version and have == version else {"version": version, "value": value}

    def _do_get_counters(self, prio_limit=0, services=(), have=0):
        chosen = {}
        for daemon, entry in self.all_counters.items():
            if not services or entry["service"]["type"] in services:
                kept = {path: counter for path, counter in entry["counters"].items() if counter["priority"] >= prio_limit}
                chosen[daemon] = {"service": entry["service"], "counters": kept}
        return {"version": 1, "value": chosen}

    def _do_get_counter(self, type, id, path, all=False):
        return {"samples": self.counters.get((type, id, path), [])}

    def _do_get_perf_schema(self, type, id):
        return {}

    def _do_get_server(self, hostname):
        if hostname is None:
            return self.servers
        for server in self.servers:
            if server["hostname"] == hostname:
                return server
        raise HostError("no daemon has reported from host '%s'" % hostname, errno.ENOENT)

    def _do_get_metadata(self, type, id, all=False):
        return {"metadata": self.metadata.get((type, id))}

    def _do_get_daemon_status(self, type, id, all=False):
        return {"status": {}}

    def _do_get_ceph_option(self, name):
        return {"value": self.ceph_options[name]} if name in self.ceph_options else None

    def _do_get_module_option(self, module, name):
        key = "%s:%s" % (module, name)
        return {"value": self.options.get(key), "type": self.option_types.get(key)}

    def _do_set_module_option(self, module, name, value, localized):
        key = "x/" + name if localized else name
        _put(self.options, key if module == self.module else "%s:%s" % (module, key), value)
        return {}

    def _do_set_store(self, key, value):
        _put(self.store, key, value)
        return {}

    def _do_begin_transaction(self):
        return {"transaction": 1}

    def _do_end_transaction(self, transaction, writes=None):
        for key, value in (writes or {}).items():
            _put(self.store, key, value)
        return {}

    def _do_set_health_checks(self, checks):
        self.health = checks
        return {}

    def _do_progress_update(self, id, **event):
        self.progress[id] = event
        return {}

    def _do_progress_complete(self, id):
        self.progress.pop(id, None)
        return {}

    def _do_progress_clear(self):
        self.progress.clear()
        return {}

    def _do_cluster_log(self, **entry):
        self.cluster_log.append(entry)
        return {}

    def _do_send_command(self, cmd, **rest):
        self.sent.append(dict(rest, cmd=cmd))
        reply = self.commands.get(cmd.get("prefix", ""), (-errno.EINVAL, "", "no such command in this test: %s" % cmd))
        return to_reply(reply(cmd) if callable(reply) else reply)

    def _do_remote(self, module, method, **arguments):
        function = self.remotes.get("%s.%s" % (module, method))
        if function is None:
            if any(name.startswith(module + ".") for name in self.remotes):
                raise HostError("module %s has no method '%s'" % (module, method), errno.EOPNOTSUPP)
            raise HostError("module %s is not running" % module, errno.ENOENT)
        args, kwargs = transfer.unpack_arguments(arguments)
        return transfer.pack_result(function(*args, **kwargs))

    def _do_listen(self, address, port):
        return {"id": 0, "runner_binds": True}

    def _do_set_uri(self, uri):
        self.uri = uri
        return {}

    def _do_get_placement(self, pool, draft, seed=None, epoch=0, first=None):
        if pool not in self.placement:
            raise HostError("this is a fake cluster: set FakeCluster.placement", errno.EOPNOTSUPP)
        if first is not None:
            return {"pg_num": len(self.placement[pool]), "up": self.placement[pool][first:], "others": {}}
        osds = self.placement[pool][seed]
        return {"groups": [{"up": osds, "up_primary": osds[0], "acting": osds, "acting_primary": osds[0]}]}

    def _do_get_upmaps(self, **params):
        if self.upmaps is None:
            raise HostError("this is a fake cluster: set FakeCluster.upmaps", errno.EOPNOTSUPP)
        return {"moves": len(self.upmaps), "upmap_items": self.upmaps}

    def _do_get_rados(self):
        if self.rados_login is None:
            raise HostError("librados is not available, because this is a fake cluster", errno.EOPNOTSUPP)
        return self.rados_login

    def _do_register_client(self, name, addresses, replace):
        self.clients = [client for client in self.clients if not replace or client[0] != (name or self.module)]
        self.clients.append((name or self.module, addresses))
        return {}

    def _do_unregister_client(self, name, addresses):
        self.clients = [client for client in self.clients if client != (name or self.module, addresses)]
        return {}

    def _do_is_authorized(self, session, args):
        return {"allowed": not self.denied.get(session, False)}


def _put(values, key, value):
    if value is None:
        values.pop(key, None)
    else:
        values[key] = value
