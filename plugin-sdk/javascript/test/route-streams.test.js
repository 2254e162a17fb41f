'use strict';

// Bodies in frames: whole ones, streamed responses and streamed requests. See plugin-sdk/protocol/frames.md.

const assert = require('node:assert/strict');
const { createHash } = require('node:crypto');
const fs = require('node:fs');
const path = require('node:path');
const { test } = require('node:test');
const { FrameReader } = require('../lib/frames.js');
const { declareRoutes, describeRoutes } = require('../lib/routes.js');
const { FakeHost, Kind, pluginFolder } = require('./fake-host.js');

const { PART, END, ABORT, CREDIT, CANCEL } = Kind;
const PART_BYTES = 256 * 1024;
const WINDOW = 4 * PART_BYTES;
const CONTENT = Buffer.alloc(600_000, Buffer.from(Array.from({ length: 251 }, (_, index) => index)));

const MODULE = `
  import { spawn } from 'node:child_process';
  import { createHash } from 'node:crypto';
  import { once } from 'node:events';
  import fs from 'node:fs';
  import { open } from 'node:fs/promises';
  import { PassThrough, Readable } from 'node:stream';
  import { pipeline } from 'node:stream/promises';
  import { setTimeout as sleep } from 'node:timers/promises';
  import { EventStream, RouteResponse, defineModule } from 'mgrp';

  const PATH = import.meta.dirname + '/content';
  const notes = new PassThrough({ objectMode: true });
  const noted = notes[Symbol.asyncIterator]();
  const watched = (source) => source.once('close', () => notes.write('closed'));
  const stopping = Promise.withResolvers();
  const reused = Buffer.alloc(1 << 20);

  async function* chunks(size, count = Infinity, error = undefined) {
    try {
      for (let index = 0; index < count; index++) yield Buffer.alloc(size, 'x');
      if (error) throw error;
    } finally {
      notes.write('closed');
    }
  }

  const evaluate = (request, mgr) => eval('(async () => ' + request.headers['x-code'] + ')()');
  export default defineModule({
    routes: {
      'POST /eval': evaluate,
      'PUT /eval': { maxBodyBytes: 2 ** 40, handler: evaluate },
      'POST /checked': { schema: { body: { type: 'integer' } }, handler() {} },
      'GET /note': async () => (await noted.next()).value,
    },
    shutdown: () => stopping.resolve(),
  });`;

async function start(t) {
  const folder = pluginFolder(t, { 'index.mjs': MODULE, content: CONTENT, 'messages/keep': '' });
  const host = await FakeHost.running(t, folder, { initialize: { message_dir: path.join(folder, 'messages') } });
  const evaluate = (code, { method = 'POST', headers, ...more } = {}) =>
    host.route(`${method} /eval`, { headers: { 'x-code': code, ...headers }, ...more });
  const next = (stream) => host.nextFrame(stream, PART, END, ABORT);
  return {
    host,
    evaluate,
    next,
    file: path.join(folder, 'content'),
    upload: (code, more) => evaluate(code, { method: 'PUT', stream: 1, ...more }),
    note: async () => (await host.route('GET /note')).body,
    credit: async () => (await host.nextFrame(1, CREDIT)).head.bytes,
    cancel: (stream) => host.sendFrame(CANCEL, stream, { message: 'gone' }),
    async read({ stream }, range = {}) {
      host.sendFrame(CREDIT, stream, { bytes: 2 ** 30, ...range });
      const parts = [];
      let frame;
      while ((frame = await next(stream)).kind === PART) {
        assert.ok(frame.data.length > 0 && frame.data.length <= PART_BYTES);
        parts.push(frame.data);
      }
      return { bytes: Buffer.concat(parts), text: String(Buffer.concat(parts)), kind: frame.kind, head: frame.head };
    },
    async assertSilent() {
      await host.request('shutdown', {}); // It sends the remaining log lines.
      assert.deepEqual([host.frames, host.logs, host.stderr], [[], [], '']);
    },
  };
}

test('Each kind of whole result has its type', async (t) => {
  const { evaluate } = await start(t);

  for (const [code, ...expected] of [
    ["({ a: 'é' })", 200, 'application/json', '{"a":"é"}'],
    ['null', 200, 'application/json', 'null'],
    ['({ toJSON: () => 1, async *[Symbol.asyncIterator]() {} })', 200, 'application/json', '1'],
    ["'é'", 200, 'text/plain; charset=utf-8', 'é'],
    ['Uint8Array.of(0, 65, 66).subarray(1)', 200, undefined, 'AB'],
    ['undefined', 204, 'text/plain; charset=utf-8', ''],
    ["new RouteResponse([], { headers: { 'Content-Type': 'a/b' } })", 200, 'a/b', '[]'],
  ]) {
    const { status, headers, body } = await evaluate(code);
    assert.deepEqual([status, headers['content-type'], body], expected, code);
  }
  await assert.rejects(evaluate('[1n]'), /cannot be serialized as JSON/);
});

test('A body is sent as it was returned, even if the module changes its buffer afterwards', async (t) => {
  const { evaluate } = await start(t);

  const results = await Promise.all([1, 2, 3].map((value) => evaluate(`{ await sleep(${value}); return reused.fill(${value}); }`)));

  results.forEach(({ bytes }, index) => assert.ok(bytes.equals(Buffer.alloc(WINDOW, index + 1))));
});

test('A body above 1 MiB is a file, unless that cannot be written', async (t) => {
  const { evaluate } = await start(t);

  const { body, body_file: file } = await evaluate("'é'.repeat(524289)");
  assert.deepEqual([body, fs.statSync(file).size], ['', WINDOW + 2]);

  fs.rmSync(path.dirname(file), { recursive: true });
  assert.equal((await evaluate('Buffer.alloc(1048577)')).bytes.length, WINDOW + 1);
  await assert.rejects(evaluate('Buffer.alloc(17 << 20)'), /cannot be written/);
});

test('A frame can be split anywhere', () => {
  const bytes = Buffer.from([0xff, 1, 4, 3, 2, 0x81, 4, 0, 0, 0, 3, 0, 0, 0, ...Buffer.from('"é"'), 10, 0xff, 10, 0x7b]);
  const frames = [];
  const reader = new FrameReader((frame) => frames.push({ ...frame, data: [...Buffer.concat(frame.data)] }));

  for (let cut = 1; cut < bytes.length - 1; cut++) {
    assert.equal(reader.read(bytes.subarray(0, cut), 0, 100), cut);
    assert.ok(reader.isInFrame);
    assert.equal(reader.read(bytes, cut, 100), bytes.length - 1);
    assert.deepEqual(frames.splice(0), [{ kind: 1, stream: 0x81020304, head: '"é"', data: [10, 0xff, 10], dataBytes: 3 }]);
  }
  assert.equal(reader.read(bytes, 0, 20), -1);
});

test('An encoded or partial body is not read as text', async (t) => {
  const { host, evaluate } = await start(t);

  for (const [headers, status] of [[{ 'content-encoding': 'gzip' }, 415], [{ 'content-range': 'bytes 2-3/4' }, 400]]) {
    assert.equal((await evaluate('request.text()', { body: '12', headers })).status, status);
    assert.equal((await evaluate('request.json()', { body: '12', headers })).status, status);
    assert.equal((await host.route('POST /checked', { body: '12', headers })).status, status);
    assert.equal((await evaluate('request.body + await request.stream.toArray()', { body: '12', headers })).body, '1212');
  }
  assert.equal((await evaluate('request.json()', { body: '12', headers: { 'content-encoding': 'Identity' } })).json, 12);
});

test("A whole file is sent in the host's range, and closed", async (t) => {
  const { evaluate, read, note, file } = await start(t);

  for (const code of ['watched(await open(PATH))', 'watched(fs.createReadStream(PATH))', 'watched(await open(PATH)).createReadStream()']) {
    const result = await evaluate(code);
    assert.deepEqual(result.file, { size: CONTENT.length, modified_ms: fs.statSync(file).mtimeMs }, code);
    const { bytes, kind } = await read(result, { offset: 3, length: 300_000 });
    assert.ok(kind === END && bytes.equals(CONTENT.subarray(3, 300_003)), code);
    assert.equal(await note(), 'closed');
  }
});

test('A Blob has its size and type, and a File also its time', async (t) => {
  const { evaluate, read } = await start(t);

  const blob = await evaluate("new Blob(['0123', '456'], { type: 'a/b' })");
  assert.deepEqual([blob.file, blob.headers], [{ size: 7 }, { 'content-type': 'a/b' }]);
  assert.equal((await read(blob, { offset: 2, length: 3 })).text, '234');
  assert.deepEqual((await evaluate("new File(['a'], 'name', { lastModified: 5 })")).file, { size: 1, modified_ms: 5 });
  assert.ok((await read(await evaluate('fs.openAsBlob(PATH)'))).bytes.equals(CONTENT));
});

test('A stream that is not exactly a whole file has no size', async (t) => {
  const { evaluate, read } = await start(t);

  for (const [code, expected] of [
    ['fs.createReadStream(PATH, { start: 5 })', CONTENT.subarray(5)],
    ['fs.createReadStream(PATH, { end: 5 })', CONTENT.subarray(0, 6)],
    ["fs.createReadStream(PATH, 'hex')", CONTENT.toString('hex')],
    ['{ const file = await open(PATH); await file.read(Buffer.alloc(2)); return file.createReadStream(); }', CONTENT.subarray(2)],
    ["open('/proc/version')", fs.readFileSync('/proc/version')],
    ["Readable.from(['é', Buffer.from('a')])", 'éa'],
    ["ReadableStream.from(['é', Uint8Array.of(), Uint8Array.of(97)])", 'éa'],
    ["(function* () { yield 'a'; })()", 'a'],
    ["Readable.from(['a', 'b']).on('data', () => {})", 'ab'],
  ]) {
    const result = await evaluate(code);
    const { bytes, kind } = await read(result);
    assert.ok(result.file === undefined && kind === END && bytes.equals(Buffer.from(expected)), code);
  }
});

test('The pipe of a program is refused, because its end does not show a failure', async (t) => {
  const { evaluate } = await start(t);

  await assert.rejects(evaluate("spawn('/bin/echo', ['hello']).stdout"), /exit status/);
});

test('A source that fails gives an abort with its stack trace', async (t) => {
  const { evaluate, read, file, assertSilent } = await start(t);

  const shrinking = await evaluate('open(PATH)');
  fs.truncateSync(file, 5);
  for (const [result, message] of [
    [shrinking, /shorter/],
    [await evaluate("chunks(1, 2, new Error('broke'))"), /^Error: broke$/],
    [await evaluate("new PassThrough().destroy(new Error('early'))"), /early/],
    [await evaluate('new PassThrough().destroy()'), /Premature close/],
    [await evaluate("new ReadableStream({ pull() { throw new Error('web'); } })"), /web/],
    [await evaluate('[1].values()'), /must be strings or Buffers, not number/],
    [await evaluate("new EventStream([{ id: 'a\\nb' }])"), /line break/],
    [await evaluate("new EventStream([{ event: 'a\\r' }])"), /line break/],
    [await evaluate('new EventStream([{ retry: 1.5 }])'), /whole number/],
    [await evaluate("new EventStream([{ pool: 'a' }])"), /yield \{ data: value \}/],
  ]) {
    const { kind, head } = await read(result);
    assert.equal(kind, ABORT, String(message));
    assert.match(head.message, message);
    assert.ok(head.traceback);
  }
  await assert.rejects(evaluate("fs.createReadStream(PATH + '.missing')"), /ENOENT/);
  await assertSilent();
});

test('A cancel closes the source, before the first credit and while it has no data', async (t) => {
  const { host, evaluate, note, cancel, assertSilent } = await start(t);
  const silent = [
    'watched(new PassThrough())',
    "new ReadableStream({ cancel: () => notes.write('closed') })",
    'new EventStream(watched(new PassThrough({ objectMode: true })))',
  ];

  for (const code of [...silent, 'watched(await open(PATH))', 'watched(fs.createReadStream(PATH))']) {
    cancel((await evaluate(code)).stream);
    assert.equal(await note(), 'closed', code);
  }
  for (const code of silent) {
    const { stream } = await evaluate(code);
    host.sendFrame(CREDIT, stream, { bytes: WINDOW });
    await host.request('ping', {});
    cancel(stream);
    assert.equal(await note(), 'closed', code);
  }
  await assertSilent();
});

test('The writer stays within its credit', async (t) => {
  const { host, evaluate, next, note, cancel, assertSilent } = await start(t);

  for (const [size, parts] of [[1, 64], [PART_BYTES, 4], [3 * WINDOW, 4]]) {
    const { stream } = await evaluate(`chunks(${size})`);
    host.sendFrame(CREDIT, stream, { bytes: WINDOW });
    for (let index = 0; index < parts; index++) {
      assert.equal((await next(stream)).data.length, Math.min(size, PART_BYTES));
    }
    cancel(stream);
    assert.equal(await note(), 'closed');
  }
  await assertSilent();
});

test('The stream of a discarded result is closed', async (t) => {
  const { host, evaluate, note, assertSilent } = await start(t);

  evaluate("{ notes.write('began'); await once(request.signal, 'abort'); return watched(await open(PATH)); }", { id: 100 })
    .then(() => assert.fail('it has responded'), () => {});
  assert.equal(await note(), 'began');
  host.notify('cancel', { id: 100 });

  assert.equal(await note(), 'closed');
  await assertSilent();
});

test('A generator that returns at shutdown is aborted', async (t) => {
  const { host, evaluate, next } = await start(t);
  const { stream } = await evaluate("(async function* () { yield 'a'; await stopping.promise; })()");
  host.sendFrame(CREDIT, stream, { bytes: WINDOW });
  await next(stream);

  await host.request('shutdown', {});

  const { kind, head } = await next(stream);
  assert.deepEqual([kind, head], [ABORT, { message: 'the module is shutting down' }]);
});

test('The text of an event stays data', async (t) => {
  const { evaluate, read } = await start(t);

  const result = await evaluate(`new EventStream(['a\\r\\nid: 1\\r b\\u2028\\n', '', { data: { a: 1 }, id: 0, event: 'io', retry: 5 },
    { data: null }, { id: 'x' }])`);

  assert.deepEqual(result.headers, { 'content-type': 'text/event-stream' });
  assert.equal((await read(result)).text,
    'data: a\ndata: id: 1\ndata:  b\u2028\ndata: \n\ndata: \n\nid: 0\nevent: io\nretry: 5\ndata: {"a":1}\n\ndata: null\n\nid: x\n\n');
});

test('A producer that waits learns of the cancel', async (t) => {
  const { host, evaluate, next, note, cancel, assertSilent } = await start(t);
  const { stream } = await evaluate(`new EventStream((async function* () {
    try { yield 'first'; await sleep(1e6, 0, { signal: request.signal }); } finally { notes.write('woken'); }
  })())`);
  host.sendFrame(CREDIT, stream, { bytes: WINDOW });
  assert.equal(String((await next(stream)).data), 'data: first\n\n');

  cancel(stream);

  assert.equal(await note(), 'woken');
  await assertSilent();
});

test('An upload gets credit as it is read', async (t) => {
  const { host, upload, credit, assertSilent } = await start(t);
  const parts = [...Array(16).fill(Buffer.from('x')), CONTENT.subarray(0, PART_BYTES), Buffer.from('end')];

  const result = upload("createHash('sha256').update(Buffer.concat(await request.stream.toArray())).digest('hex')");
  assert.equal(await credit(), WINDOW);
  parts.forEach((part) => host.sendFrame(PART, 1, undefined, part));
  assert.deepEqual([await credit(), await credit()], [PART_BYTES, PART_BYTES]);
  host.sendFrame(END, 1);

  assert.equal((await result).body, createHash('sha256').update(Buffer.concat(parts)).digest('hex'));
  await assertSilent();
});

test('An aborted upload fails every way of reading it, and is not a failure of the module', async (t) => {
  const { host, upload, assertSilent } = await start(t);

  for (const [index, code] of [
    '{ for await (const _ of request.stream); }',
    'pipeline(request.stream, new PassThrough().resume())',
    'pipeline(request.stream, new PassThrough().resume(), { signal: request.signal })',
    "{ await once(request.stream, 'readable'); await once(request.signal, 'abort'); await request.stream.toArray(); }",
    "{ await once(request.stream.resume(), 'end'); }",
  ].entries()) {
    const stream = index + 1;
    const result = upload(code, { stream });
    await host.nextFrame(stream, CREDIT);
    host.sendFrame(PART, stream, undefined, 'half');
    await host.request('ping', {});
    host.sendFrame(ABORT, stream, { message: 'the client has left' });
    assert.equal((await result).status, 400, code);
  }
  await assertSilent();
});

test('An unread stream is cancelled without credit', async (t) => {
  const { host, upload } = await start(t);

  await upload('undefined');
  await assert.rejects(host.route('PUT /unknown', { stream: 2 }));

  assert.deepEqual([(await host.nextFrame(1, CREDIT, CANCEL)).kind, (await host.nextFrame(2, CREDIT, CANCEL)).kind], [CANCEL, CANCEL]);
});

test('The request stays readable while the response is streamed', async (t) => {
  const { host, upload, credit, next, assertSilent } = await start(t);
  const { stream } = await upload('request.stream');
  host.sendFrame(CREDIT, stream, { bytes: WINDOW });
  await credit();
  host.sendFrame(PART, 1, undefined, 'echo');
  assert.equal(String((await next(stream)).data), 'echo');

  host.sendFrame(ABORT, 1, { message: 'gone' });

  const { kind, head } = await next(stream);
  assert.deepEqual([kind, Object.keys(head)], [ABORT, ['message']]);
  await assertSilent();
});

test('A streaming route has only the stream, also for a short body', async (t) => {
  const { upload } = await start(t);

  assert.equal((await upload('String(await ({ ...request }).stream.toArray())', { stream: 0, body: 'short' })).body, 'short');
  for (const code of ['request.body', 'request.text()', 'request.json()']) {
    await assert.rejects(upload(code, { stream: 0, body: '1' }), /request\.stream/);
  }
});

test('A streaming route is declared and described, and cannot have the schema of a body', () => {
  const declare = (route) => declareRoutes({ 'PUT /': route }, () => () => {}, () => []);
  const binary = { type: 'string', format: 'binary' };
  const events = { type: 'string', contentMediaType: 'text/event-stream' };
  const routes = declare({ maxBodyBytes: 5, schema: { responses: { 200: binary, 202: events } } });

  assert.deepEqual(routes.get('PUT /').declaration, { method: 'PUT', path: '/', desc: '', perm: 'rw', max_body_bytes: 5 });
  assert.deepEqual(describeRoutes(routes).routes['PUT /'], {
    parameters: [],
    body: { required: true, media: 'application/octet-stream', schema: binary },
    responses: { 200: { 'application/octet-stream': binary }, 202: { 'text/event-stream': events } },
  });
  assert.throws(() => declare({ maxBodyBytes: 5, schema: { body: {} } }), /cannot have a body; read request\.stream/);
  assert.throws(() => declare({ maxBodyBytes: '5' }), /positive whole number/);
});
