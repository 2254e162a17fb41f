'use strict';

// Mounted applications on a real manager. It is the mgrp that MGRP names, or the first in the PATH.

const assert = require('node:assert/strict');
const { Readable } = require('node:stream');
const { test } = require('node:test');
const { Cluster } = require('../testing.js');
const { pluginFolder } = require('./fake-host.js');

const MANIFEST = { name: 'probe', language: 'javascript', capabilities: { store: ['*'], commands: ['osd set'] } };
const MODULE = `
  import { once } from 'node:events';
  import { pipeline } from 'node:stream/promises';
  import { defineModule } from 'mgrp';

  const left = { listener: Promise.withResolvers(), fetch: Promise.withResolvers() };
  const EVENTS = { 'content-type': 'text/event-stream' };
  const change = async (mgr) => String(await mgr.sendCommand({ prefix: 'osd set', key: 'noout' }).catch((error) => error));

  async function listener(mgr) {
    await mgr.store.set('runs', (mgr.store.get('runs') ?? '') + 'x');
    return (req, res) => ({
      '/who': () => res.end(req.user.caller + ' ' + req.user.keyKind + ' ' + req.baseUrl),
      '/runs': () => res.end(mgr.store.get('runs')),
      '/echo': () => pipeline(req, res),
      '/events': () => res.on('close', () => left.listener.resolve()).writeHead(200, EVENTS).write('data: 1\\n\\n'),
      '/left': () => left.listener.promise.then(() => res.end('left')),
      '/change': async () => res.end(await change(mgr)),
      '/short': () => res.setHeader('content-length', 9).end('a'),
    })[req.url]();
  }

  const fetch = () => (request, env) => ({
    '/who': () => new Response(env.caller + ' ' + env.keyKind + ' ' + env.basePath),
    '/echo': () => new Response(request.body),
    '/typed': async () => new Response(request.headers.get('content-type') + ' ' + await request.text()),
    '/events': () => {
      left.fetch.resolve(once(request.signal, 'abort'));
      return new Response(new ReadableStream({ start: (events) => events.enqueue('data: 1\\n\\n') }), { headers: EVENTS });
    },
    '/left': () => left.fetch.promise.then(() => new Response('left')),
    '/change': async () => new Response(await change(env.mgr)),
    '/short': () => new Response('a', { headers: { 'content-length': '9' } }),
  })[new URL(request.url).pathname]();

  const maxBodyBytes = 1 << 24;
  export default defineModule({ mounts: { '/listener': { listener, maxBodyBytes }, '/fetch': { fetch, maxBodyBytes } } });`;

test('Mounted applications on a manager in observe mode', async (t) => {
  const folder = pluginFolder(t, { 'plugin.json': JSON.stringify(MANIFEST), 'index.mjs': MODULE });
  await using cluster = await Cluster.start(folder, { observe: true });

  for (const path of ['/listener', '/fetch']) {
    await t.test(`${path} gets the caller, and a read-only key cannot change anything`, async () => {
      const key = { caller: 'ada', keyKind: 'read_only' };
      assert.equal((await cluster.request('GET', `${path}/who`, undefined, key)).text, `ada read_only /api/v2/module/probe/routes${path}`);
      assert.equal((await cluster.request('POST', `${path}/who`, undefined, key)).status, 403);
    });

    await t.test(`${path} streams in both directions at once`, async () => {
      const bytes = Buffer.alloc(3_000_000, 'abcdefg');
      assert.ok((await cluster.request('PUT', `${path}/echo`, bytes)).body.equals(bytes));
    });

    await t.test(`${path} sends an event at once, and notices a disconnect`, async () => {
      const events = await cluster.stream('GET', `${path}/events`);
      assert.equal((await events.nextEvent()).data, '1');
      await events.close();
      assert.equal((await cluster.request('GET', `${path}/left`)).text, 'left');
    });

    await t.test(`${path} cannot end a body before its content-length`, () => assert.rejects(cluster.request('GET', `${path}/short`)));

    await t.test(`${path} has its command recorded, and not sent`, async () => {
      assert.match((await cluster.request('POST', `${path}/change`)).text, /is in observe mode/);
      assert.doesNotMatch((await cluster.get('osd_map')).flags, /noout/);
      assert.equal((await cluster.json('module actions probe')).at(-1).trigger, `route 'POST ${path}/{**path}' by test`);
    });
  }

  await t.test('Forms, blobs, buffers and streams are sent as fetch sends them', async () => {
    const send = async (body, headers) => (await cluster.request('POST', '/fetch/typed', body, { headers })).text;
    const [form, bytes] = [new FormData(), new TextEncoder().encode('hello')];
    form.append('file', new Blob([bytes]), 'a.txt');

    assert.match(await send(form), /^multipart\/form-data; ?boundary=(\S+) --\1\r\n.*filename="a.txt".*hello/s);
    assert.equal(await send(new URLSearchParams({ a: '1' })), 'application/x-www-form-urlencoded;charset=UTF-8 a=1');
    assert.equal(await send(new Blob([bytes], { type: 'text/csv' })), 'text/csv hello');
    assert.equal(await send(new Blob([bytes], { type: 'text/csv' }), { 'Content-Type': 'text/plain' }), 'text/plain hello');
    for (const body of [bytes, bytes.buffer, new DataView(bytes.buffer), new Blob([bytes]).stream(), Readable.from([bytes])]) {
      assert.equal(await send(body, new Headers({ 'content-type': 'text/plain' })), 'text/plain hello');
    }
    assert.equal(await send('hello'), 'application/json "hello"');
  });

  await t.test('A reload calls the factory once more', async () => {
    const { text } = await cluster.request('GET', '/listener/runs');
    await cluster.ceph('module reload probe');
    assert.deepEqual([text, (await cluster.request('GET', '/listener/runs')).text], ['x', 'xx']);
  });
});
