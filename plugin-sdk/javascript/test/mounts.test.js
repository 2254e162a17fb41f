'use strict';

// Mounted applications: node:http listeners and fetch handlers.

const assert = require('node:assert/strict');
const { test } = require('node:test');
const { declareMounts } = require('../lib/mounts.js');
const { ResponseParser } = require('../lib/mounts/response-parser.js');
const { FakeHost, Kind, moduleWith } = require('./fake-host.js');

const { PART, END, ABORT, CREDIT, CANCEL } = Kind;
const WINDOW = 1024 * 1024;
const BASE = '/api/v2/module/probe/routes';

// Each request brings the source of its handler.
const MODULE = `
  import { once } from 'node:events';
  import http from 'node:http';
  import { PassThrough, Readable } from 'node:stream';
  import { buffer, text } from 'node:stream/consumers';
  import { pipeline } from 'node:stream/promises';
  import { defineModule } from 'mgrp';

  const notes = new PassThrough({ objectMode: true });
  const noted = notes[Symbol.asyncIterator]();
  const note = (value) => void notes.write({ value });
  const shared = {};
  export default defineModule({
    mounts: {
      '/listener': { listener: (mgr) => (req, res) => eval(decodeURIComponent(req.headers['x-code'])) },
      '/fetch': { fetch: () => (request, env) => eval(decodeURIComponent(request.headers.get('x-code'))) },
    },
    methods: { note: async () => (await noted.next()).value.value, shared: () => shared.peek() },
  });`;

let lastId = 1000;

function request(host, signature, { path = '/', query = '', scheme = 'https', headers = {}, id = ++lastId, ...more } = {}) {
  const mount = { scheme, base: `${BASE}${signature.split(' ')[1]}`, path, query };
  return Object.assign(host.route(signature, { id, mount, key_kind: 'full', headers: { host: 'mgr:8443', ...headers }, ...more }), { id });
}

async function readStream(host, stream) {
  host.sendFrame(CREDIT, stream, { bytes: 64 * WINDOW });
  const parts = [];
  let frame;
  while ((frame = await host.nextFrame(stream, PART, END, ABORT)).kind === PART) {
    parts.push(frame.data);
  }
  return { bytes: Buffer.concat(parts), last: frame };
}

test('Requests to mounted applications', async (t) => {
  const host = await FakeHost.running(t, { 'index.mjs': MODULE });
  await host.request('await_mounts', {});
  const call = (signature, code, { headers, ...more } = {}) =>
    request(host, signature, { headers: { 'x-code': encodeURIComponent(code), ...headers }, ...more });
  const listener = (code, more) => call('POST /listener', code, more);
  const handler = (code, more) => call('POST /fetch', code, more);
  const logged = (pattern) => host.until(() => host.logs.some(({ message }) => pattern.test(message)));
  let lastStream = 0;
  const upload = async (send, code, headers, ...parts) => {
    const stream = ++lastStream + 100;
    const response = send(code, { stream, headers });
    await host.nextFrame(stream, CREDIT);
    parts.forEach((part) => host.sendFrame(PART, stream, undefined, part));
    return { stream, response };
  };

  await t.test('A listener sees the request as a sub-application does', async () => {
    const code = `res.end(JSON.stringify([req instanceof http.IncomingMessage, res instanceof http.ServerResponse, req.method, req.url,
      req.baseUrl, req.originalUrl, req.socket.encrypted, req.socket.remoteAddress, req.user, req.headersDistinct.host]))`;
    const { body } = await call('GET /listener', code, { path: '/a%2Fb', query: 'x=%20' });
    assert.deepEqual(JSON.parse(body), [true, true, 'GET', '/a%2Fb?x=%20', `${BASE}/listener`, `${BASE}/listener/a%2Fb?x=%20`, true, null,
      { caller: 'test', keyKind: 'full' }, ['mgr:8443']]);
    assert.equal((await listener('res.end(`${req.socket.encrypted} ${req.url}`)', { scheme: 'http' })).body, 'false /');
  });

  await t.test('A fetch handler gets a URL below the mount, and the caller in its second argument', async () => {
    const code = 'Response.json([request instanceof Request, request.url, request.body, { ...env, mgr: env.mgr.name }])';
    const { json } = await call('GET /fetch', code, { path: '//a%2Fb', query: 'x=%20' });
    assert.deepEqual(json, [true, 'https://mgr:8443//a%2Fb?x=%20', null,
      { caller: 'test', keyKind: 'full', basePath: `${BASE}/fetch`, mgr: 'probe' }]);
  });

  await t.test('Frameworks run in production mode, in which they send no stack traces', async () => {
    assert.equal((await listener('res.end(process.env.NODE_ENV)')).body, 'production');
  });

  await t.test('A short body is one frame, and repeated headers are joined', async () => {
    const responses = [
      await listener("res.writeEarlyHints({ link: '</a>' }); res.writeHead(201, { 'X-A': ['1', '2'] }).write('a'); res.end('b')"),
      await listener("res.writeHead(201, { 'X-A': '1, 2' }); pipeline(Readable.from(['a', 'b']), res)"),
      await handler("new Response(ReadableStream.from(['a', 'b']), { status: 201, headers: [['X-A', '1'], ['X-A', '2']] })"),
    ];
    for (const { status, headers, body } of responses) {
      assert.deepEqual({ status, headers, body }, { status: 201, headers: { 'x-a': '1, 2' }, body: 'ab' });
    }
  });

  await t.test('An empty response has no content type', async () => {
    for (const response of [await listener('res.writeHead(204).end()'), await handler('new Response(null, { status: 204 })')]) {
      assert.deepEqual([response.status, response.headers, response.body], [204, {}, '']);
    }
  });

  await t.test('A response that closes its connection is complete', async () => {
    assert.equal((await listener("res.setHeader('connection', 'close').end('a')")).body, 'a');
    assert.equal((await listener("res.removeHeader('transfer-encoding'); res.write('a'); res.end('b')")).body, 'ab');
  });

  await t.test('A listener can reuse its buffer after the callback of a write', async () => {
    const code = "const b = Buffer.from('a'); res.setHeader('content-length', 2).write(b, () => res.end(b.fill('b')))";
    assert.equal((await listener(code)).body, 'ab');
  });

  const kinds = {
    listener: {
      send: listener,
      echo: 'buffer(req).then((bytes) => res.end(bytes))',
      read: "text(req).then(() => note('ended'), () => note('failed'))",
      header: "res.end(Buffer.from(req.headers['x-a'], 'latin1'))",
      large: 'res.end(Buffer.alloc(3e6, 1))',
      event: "res.on('close', () => note(res.writableFinished)).write('data: 1\\n\\n')",
      wait: "req.signal.onabort = () => note('aborted'); note('called')",
      endless: `let count = 0; shared.peek = () => count;
        pipeline(function* () { for (;;) { count++; yield Buffer.alloc(65536); } }, res).catch(() => note('stopped'))`,
      failLate: "res.write('a', () => res.destroy(new Error('too late')))",
      background: "const { signal } = req; shared.peek = () => signal.aborted; res.end(Buffer.alloc(3e5))",
      command: "req.resume().on('end', () => mgr.sendCommand('status').then(() => res.end()))",
    },
    fetch: {
      send: handler,
      echo: 'request.bytes().then((bytes) => new Response(bytes))',
      read: "request.text().then(() => note('ended'), () => note('failed')).then(() => new Response())",
      header: "new Response(Buffer.from(request.headers.get('x-a'), 'latin1'))",
      large: 'new Response(Buffer.alloc(3e6, 1))',
      event: "new Response(new ReadableStream({ start: (c) => c.enqueue('data: 1\\n\\n'), cancel: () => note(!request.signal.aborted) }))",
      wait: "note('called'); once(request.signal, 'abort').then(() => (note('aborted'), new Response()))",
      endless: `let count = 0; shared.peek = () => count;
        new Response(new ReadableStream({ pull: (c) => (count++, c.enqueue(Buffer.alloc(65536))), cancel: () => note('stopped') }))`,
      failLate: "new Response(ReadableStream.from((function* () { yield 'a'; throw new Error('too late'); })()))",
      background: 'shared.peek = () => request.signal.aborted; new Response(Buffer.alloc(3e5))',
      command: "request.text().then(() => env.mgr.sendCommand('status')).then(() => new Response())",
    },
  };
  for (const [kind, code] of Object.entries(kinds)) {
    const { send } = code;

    await t.test(`${kind}: A body arrives unchanged, whole or streamed, with or without a length`, async () => {
      const bytes = Buffer.from([0xff, 0, 13, 10]);
      assert.deepEqual((await send(code.echo, { body: bytes, headers: { 'content-length': '4' } })).bytes, bytes);
      assert.deepEqual((await send(code.echo, { body: bytes, headers: { 'transfer-encoding': 'chunked' } })).bytes, bytes);
      const large = Buffer.alloc(200_000, 'abc');
      for (const headers of [{ 'content-length': '200004' }, { 'transfer-encoding': 'chunked' }]) {
        const { stream, response } = await upload(send, code.echo, headers, large, bytes);
        host.sendFrame(END, stream);
        assert.ok((await response).bytes.equals(Buffer.concat([large, bytes])));
      }
    });

    await t.test(`${kind}: An incomplete upload makes the read fail`, async () => {
      const { stream, response } = await upload(send, code.read, { 'transfer-encoding': 'chunked' }, 'a');
      await host.request('ping', {});
      host.sendFrame(ABORT, stream, { message: 'the client has left' });
      assert.equal(await host.remote('note'), 'failed');
      await response;
    });

    await t.test(`${kind}: A header has the bytes that the client sent, and cannot contain a line break`, async () => {
      assert.equal((await send(code.header, { headers: { 'x-a': 'é Ċ' } })).body, 'é Ċ');
      assert.equal((await send(code.header, { headers: { 'x-a': '1\r\nx-http-method-override: DELETE' } })).status, 400);
      assert.equal((await send(code.header, { headers: { 'x-a': '1\u00002' } })).status, 400);
    });

    await t.test(`${kind}: A large body is streamed`, async () => {
      const { bytes, last } = await readStream(host, (await send(code.large)).stream);
      assert.ok(bytes.equals(Buffer.alloc(3e6, 1)));
      assert.equal(last.kind, END);
    });

    await t.test(`${kind}: An event is sent at once, and a cancelled stream is a disconnect`, async () => {
      const { stream } = await send(code.event);
      host.sendFrame(CREDIT, stream, { bytes: WINDOW });
      assert.equal(String((await host.nextFrame(stream, PART)).data), 'data: 1\n\n');
      host.sendFrame(CANCEL, stream, { message: 'the client has left' });
      assert.equal(await host.remote('note'), false);
    });

    await t.test(`${kind}: A cancelled request aborts its signal`, async () => {
      const response = send(code.wait);
      response.catch(() => {});
      assert.equal(await host.remote('note'), 'called');
      host.notify('cancel', { id: response.id });
      assert.equal(await host.remote('note'), 'aborted');
    });

    await t.test(`${kind}: A client that does not read holds the application back`, async () => {
      const { stream } = await send(code.endless);
      await host.request('ping', {});
      assert.ok(await host.remote('shared') < 10);
      host.sendFrame(CANCEL, stream, { message: 'the client has left' });
      assert.equal(await host.remote('note'), 'stopped');
    });

    await t.test(`${kind}: A failure after the head aborts the stream`, async () => {
      const { status, stream } = await send(code.failLate);
      const { last } = await readStream(host, stream);
      assert.deepEqual([status, last.kind], [200, ABORT]);
      assert.match(last.head.traceback, /too late/);
    });

    await t.test(`${kind}: The end of a stream does not abort the request's signal`, async () => {
      assert.equal((await readStream(host, (await send(code.background)).stream)).last.kind, END);
      assert.equal(await host.remote('shared'), false);
    });

    await t.test(`${kind}: A command is attributed to the request`, async () => {
      const { stream, response } = await upload((source, more) => send(source, { ...more, within: [7] }), code.command, {}, 'a');
      host.sendFrame(END, stream);
      await response;
      const { trigger, within } = host.paramsOf('send_command').at(-1);
      assert.deepEqual({ trigger, within }, { trigger: 'route', within: [7] });
    });

    await t.test(`${kind}: An exception fails only its request`, async () => {
      for (const source of ["throw new Error('broken')", "Promise.reject(new Error('broken'))"]) {
        await assert.rejects(send(source), (error) => /broken/.test(error.data.traceback));
      }
    });
  }

  await t.test("An exception in a listener's callback fails only its request", async () => {
    const sources = [
      "req.on('data', (data) => JSON.parse(data))",
      "req.resume().on('end', async () => JSON.parse('{'))",
      "setTimeout(() => JSON.parse('{'))",
    ];
    for (const source of sources) {
      await assert.rejects(listener(source, { body: '{' }), /SyntaxError/);
      const { stream, response } = await upload(listener, source, {}, '{');
      host.sendFrame(END, stream);
      await assert.rejects(response, /SyntaxError/);
    }
  });

  await t.test("An exception after the end of a listener's response is logged", async () => {
    assert.equal((await listener("res.end('a'); throw new Error('after the end')")).body, 'a');
    await logged(/\/listener failed after its response was over: Error: after the end/);
  });

  await t.test('A listener that responds before the end of an upload cannot read the rest', async () => {
    const { stream, response } = await upload(listener, `${kinds.listener.read}; req.once('readable', () => res.end('early'))`, {}, 'a');
    assert.equal((await response).body, 'early');
    await host.nextFrame(stream, CANCEL);
    assert.equal(await host.remote('note'), 'failed');
  });

  await t.test('A listener gets no second request from a body that is longer than its length', async () => {
    const second = `DELETE / HTTP/1.1\r\nx-code: ${encodeURIComponent("note('second')")}\r\n\r\n`;
    const { response } = await upload(listener, "req.on('close', () => note('first'))", { 'content-length': '1' }, `a${second}`);
    assert.equal((await response).status, 400);
    assert.equal(await host.remote('note'), 'first');
  });

  await t.test('A listener that closes its connection, or lets it time out, fails its request', async () => {
    for (const source of ['req.socket.destroy()', 'req.socket.end()', 'req.socket.setNoDelay().setKeepAlive(); req.setTimeout(1)']) {
      await assert.rejects(listener(source), /closed the connection before the end of its response/);
    }
  });

  await t.test('An application of the other kind is reported', async () => {
    await assert.rejects(listener('new Response()'), /mount a fetch handler with "fetch"/);
    await assert.rejects(handler('undefined'), /must return a Response/);
  });

  await t.test('None of this has restarted the module, or logged a disconnect as an error', async () => {
    await host.request('shutdown', {});
    assert.deepEqual(host.notifications.filter(({ method }) => method === 'serve_ended'), []);
    assert.deepEqual(host.logs.filter(({ message }) => !message.includes('after the end')), []);
  });
});

// The factory returns when the method `open` is called.
const SLOW_START = `
  mounts: { '/app': { desc: 'An application', readPerm: 'rw', writePerm: 'admin', maxBodyBytes: 5, openapi: '/o.json', perm: 'r',
    async listener(mgr) {
      mgr.log.info('factory');
      const error = await this.gate.promise;
      mgr.log.info('created');
      if (error) throw new Error(error);
      return (req, res) => { res.end('up'); if (req.url === '/late') setTimeout(() => { throw new Error('late'); }); };
    } } },
  load() { this.gate = Promise.withResolvers(); },
  methods: { open(args) { this.gate.resolve(args[0]); } },
  shutdown(mgr) { mgr.log.info('shutdown'); },`;

const open = (host, ...args) => host.request('remote', { caller: 'test', method: 'open', args });
const messages = (host) => host.logs.map(({ message }) => message);
const isUnavailable = (pattern) => (error) => pattern.test(error.message) && error.data.errno === -11 && !error.data.traceback;

async function faultOf(host) {
  await host.until(() => host.notifications.some(({ method }) => method === 'serve_ended'));
  return host.notifications.find(({ method }) => method === 'serve_ended').params.error;
}

test('A factory runs after the start, and the host learns when it has returned', async (t) => {
  const host = await FakeHost.start(t, moduleWith(SLOW_START));
  const [{ valid_properties: valid, ...declared }] = (await host.initialize()).mounts;
  assert.deepEqual(declared, {
    path: '/app', desc: 'An application', read_perm: 'rw', write_perm: 'admin', max_body_bytes: 5, openapi: '/o.json',
    unknown_properties: { perm: 'r' },
  });
  assert.ok(valid.includes('readPerm'));

  await host.request('start', {});
  const started = host.request('await_mounts', {});
  await assert.rejects(request(host, 'GET /app'), isUnavailable(/not started/));
  await open(host);
  await started;
  assert.equal((await request(host, 'GET /app')).body, 'up');

  assert.equal((await request(host, 'GET /app', { path: '/late' })).body, 'up');
  assert.equal((await faultOf(host)).message, 'late', 'an uncaught exception after the response is a failure of the module');
});

test('A factory that throws restarts the module', async (t) => {
  const host = await FakeHost.running(t, moduleWith(SLOW_START));
  await open(host, 'no database');
  assert.match((await faultOf(host)).traceback, /no database/);
  await assert.rejects(request(host, 'GET /app'), isUnavailable(/failed to start/));
});

test("The module's own shutdown follows the factory", async (t) => {
  const host = await FakeHost.running(t, moduleWith(SLOW_START));
  await host.until(() => host.logs.length > 0);
  const stopped = host.request('shutdown', {});
  await Promise.all([open(host), stopped]);
  assert.deepEqual(messages(host), ['factory', 'created', 'shutdown']);
});

test('A standby starts no application', async (t) => {
  const host = await FakeHost.running(t, moduleWith(SLOW_START), { initialize: { standby: true } });
  await assert.rejects(request(host, 'GET /app'), isUnavailable(/standby/));
  await host.request('shutdown', {});
  assert.deepEqual(messages(host), ['shutdown']);
});

test('An application in place of its factory is refused at load, with what to write', () => {
  const declare = (mount) => declareMounts({ '/app': mount }, { create() {} });
  const express = Object.assign((a, b, c) => c(a, b), { use() {} });
  const hono = { use() {}, fetch: (request, ...rest) => rest };
  for (const listener of [express, (a, b) => b.end(a.url), {}]) {
    assert.throws(() => declare({ listener }), /mount "\/app": .* not the application itself; write listener: \(mgr\) => app$/);
  }
  for (const fetch of [hono, hono.fetch, async (req) => req, async function handle(request) { return request; }]) {
    assert.throws(() => declare({ fetch }), /not the application itself; write fetch: \(mgr\) => app\.fetch$/);
  }
  for (const mount of [express, hono, null, {}, { listener: () => {}, fetch: () => {} }]) {
    assert.throws(() => declare(mount), /write either \{ listener: \(mgr\) => app \}/);
  }
  assert.throws(() => declareMounts(express, {}), /mounts must be an object whose keys are paths/);
  assert.throws(() => declare({ listener: 'missing' }), /there is no method missing/);
  assert.throws(() => declare({ listener: 'create', maxBodyBytes: Infinity }), /mount "\/app": maxBodyBytes is Infinity/);
  for (const fetch of ['create', (mgr) => (request) => [mgr, request], () => (req) => req, (requests) => requests]) {
    assert.equal(declare({ fetch }).size, 1);
  }
});

test('An engine other than Node.js refuses a mount at load, with the reason', async (t) => {
  const source = `Object.defineProperty(process.versions, 'node', { value: undefined }); ${moduleWith(SLOW_START)['index.mjs']}`;
  const host = await FakeHost.start(t, { 'index.mjs': source }, { env: { MGRP_JINT_REASON: ' (it is too old)' } });
  await assert.rejects(host.initialize(), /needs Node\.js, and this module runs on Jint \(it is too old\); install Node\.js/);
});

test('A factory that returns no function fails with what to write', async () => {
  const [mount] = declareMounts({ '/app': { fetch: () => ({ fetch() {} }) } }, {}).values();
  await assert.rejects(mount.start({}), /"fetch" has returned no function; write fetch: \(mgr\) => app\.fetch/);
});

test('A response is read correctly wherever it is split', () => {
  const bytes = Buffer.from('HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\nConstructor: a: b\r\n\r\n'
    + 'a\r\n0\r\n\r\n56789\r\n1\r\n\n\r\n0\r\nA: 1\r\n\r\n');
  for (let at = 0; at <= bytes.length; at++) {
    const parser = new ResponseParser();
    const body = [];
    parser.parse(bytes.subarray(0, at), body);
    parser.parse(bytes.subarray(at), body);
    assert.deepEqual([parser.status, parser.headers, String(Buffer.concat(body))], [200, { constructor: 'a: b' }, '0\r\n\r\n56789\n']);
  }
});
