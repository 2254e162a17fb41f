'use strict';

const assert = require('node:assert/strict');
const { once } = require('node:events');
const { connect } = require('node:net');
const { test } = require('node:test');
const { FakeHost } = require('./fake-host.js');

test('If the host leaves it to the runner, listen binds the server, and reports an address that is in use', async (t) => {
  const host = await FakeHost.evaluating(t, '', { answers: { listen: () => ({ id: 0, runner_binds: true }) } });

  const { address, port } = await host.evaluate(async (mgr) => {
    const { createServer } = await import('node:net');
    const server = createServer((socket) => socket.end('hello'));
    await mgr.listen(server, 'localhost', 0);
    const bound = server.address();
    await assert.rejects(mgr.listen(createServer(), bound.address, bound.port), { errno: -98 });
    return bound;
  });

  assert.equal(String(await once(connect(port, address), 'data')), 'hello');
});

test("listen needs a server, and passes on the host's refusal", async (t) => {
  const listen = () => { throw Object.assign(new Error('keep_ports is missing'), { errno: -13 }); };
  const host = await FakeHost.evaluating(t, '', { answers: { listen } });

  await host.evaluate(async (mgr) => {
    const { createServer } = await import('node:net');
    await assert.rejects(mgr.listen('127.0.0.1', 0), TypeError);
    await assert.rejects(mgr.listen(createServer(), '127.0.0.1', 0), /keep_ports/);
  });
});
