"""`mgrp.listen`. The manager's tests cover sockets that are passed."""

import errno
import os
import socket
import sys
from unittest import mock

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))

import test_features  # noqa: E402
from mgrp import listen  # noqa: E402
from mgrp_runtime.errors import HostError  # noqa: E402
from mgrp_runtime.kept_sockets import KeptSockets  # noqa: E402


class Listen(test_features.ModuleTest):
    def test_the_socket_accepts_connections(self):
        self.load("")
        with listen("localhost", 0) as server, socket.create_connection(server.getsockname()) as client, server.accept()[0] as peer:
            self.assertEqual(client.getsockname(), peer.getpeername())

    def test_a_run_that_ends_in_a_shared_process_loses_every_descriptor_of_its_socket(self):
        sockets = KeptSockets(lambda method, params: {"id": 1, "runner_binds": True})
        original = sockets.listen("127.0.0.1", 0)
        address = original.getsockname()
        with original.dup(), socket.socket(fileno=original.detach()):
            socket.create_connection(address).close()
            sockets.withdraw()
            self.assertRaises(ConnectionRefusedError, socket.create_connection, address)

    def test_a_refusal_of_the_host_is_an_os_error(self):
        self.load("")
        self.cluster._do_listen = mock.Mock(side_effect=HostError('add "keep_ports" to plugin.json', errno.EACCES))
        with self.assertRaisesRegex(OSError, "keep_ports") as caught:
            listen("127.0.0.1", 0)
        self.assertEqual(errno.EACCES, caught.exception.errno)
