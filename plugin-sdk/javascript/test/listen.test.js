'use strict';

const assert = require('node:assert/strict');
const { once } = require('node:events');
const { connect, createServer } = require('node:net');
const { test } = require('node:test');
const { defineModule } = require('../index.js');
const { createTestHost } = require('../testing.js');

test('In the test host, listen binds the server, and reports an address that is in use', async (context) => {
  const { mgr } = await createTestHost(defineModule({}), { manifest: { keep_ports: true } });
  const server = createServer((socket) => socket.end('hello'));
  context.after(() => server.close());
  await mgr.listen(server, 'localhost', 0);
  const { address, port } = server.address();

  assert.equal(String(await once(connect(port, address), 'data')), 'hello');
  await assert.rejects(mgr.listen(createServer(), address, port), { errno: -98 });
});

test('listen needs a server and the manifest field', async () => {
  const { mgr } = await createTestHost(defineModule({}), { manifest: {} });

  await assert.rejects(mgr.listen('127.0.0.1', 0), TypeError);
  await assert.rejects(mgr.listen(createServer(), '127.0.0.1', 0), /keep_ports/);
});
