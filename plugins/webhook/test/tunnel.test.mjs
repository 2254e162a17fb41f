import assert from 'node:assert/strict';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { once } from 'node:events';
import { test } from 'node:test';
import { Worker } from 'node:worker_threads';
import { post } from '../lib/post.mjs';

// It accepts a tunnel, and sends the TLS alert "handshake failure" when it gets a message. In a thread, it runs while the test blocks.
const PROXY = `
  const { parentPort } = require('node:worker_threads');
  const server = require('node:net').createServer((socket) => {
    socket.on('error', () => {}).once('data', () => socket.write('HTTP/1.1 200 OK\\r\\n\\r\\n'));
    parentPort.once('message', (sent) => socket.write(Buffer.from([21, 3, 3, 0, 2, 2, 40]), () => {
      Atomics.store(sent, 0, 1);
      Atomics.notify(sent, 0);
    }));
  }).listen(0, '127.0.0.1', () => parentPort.postMessage(server.address().port));`;

/** Posts through the proxy, and calls onRequest as soon as the request in the tunnel exists. */
async function postThroughTunnel(t, onRequest, signal) {
  const proxy = new Worker(PROXY, { eval: true });
  t.after(() => proxy.terminate());
  const [port] = await once(proxy, 'message');
  const listener = ({ request }) => request.method === 'POST' && onRequest(proxy);
  subscribe('http.client.request.created', listener);
  t.after(() => unsubscribe('http.client.request.created', listener));
  const env = { https_proxy: `127.0.0.1:${port}` };
  return post({ url: 'https://receiver.example/hook', secret: '' }, '{}', { timeoutMs: 60_000, env, signal });
}

test('A TLS reply that arrives before the request has taken the tunnel is read', async (t) => {
  const sent = new Int32Array(new SharedArrayBuffer(4));
  const posted = postThroughTunnel(t, (proxy) => {
    proxy.postMessage(sent);
    Atomics.wait(sent, 0, 0, 60_000);
  });
  await assert.rejects(posted, /handshake failure/);
});

test('A post that waits in a tunnel ends when the webhook stops', async (t) => {
  const stopping = new AbortController();
  const posted = postThroughTunnel(t, () => setImmediate(() => stopping.abort()), stopping.signal);
  await assert.rejects(posted, /the webhook is stopping/);
});
