// An HTTP server that fails no request during a reload. It responds with an ID of its run.
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { Server } from 'node:net';
import { setTimeout } from 'node:timers/promises';
import { defineModule } from 'mgrp';

const RUN = randomUUID();
let started = Promise.resolve();

const server = createServer((request, response) => {
  if (!server.listening) {
    response.setHeader('Connection', 'close');
  }
  response.end(RUN);
});

export default defineModule({
  options: { server_port: { type: 'int', default: 0, desc: 'Port to listen on' } },

  async serve(mgr, signal) {
    signal.throwIfAborted();
    started = mgr.listen(server, '127.0.0.1', mgr.options.server_port);
    await started;
    const { port } = /** @type {import('node:net').AddressInfo} */ (server.address());
    await mgr.setUri(`http://127.0.0.1:${port}/`);
  },

  async shutdown() {
    await started;
    // The 'close' of node:http also closes a connection between two requests, although the client may be sending the next one.
    Server.prototype.close.call(server);
    await Promise.race([once(server, 'close'), setTimeout(2000)]);
  },
});
