'use strict';

// Metrics, routes, tables and secrets. The protocol transcripts cover their form on the wire.
const assert = require('node:assert/strict');
const { test } = require('node:test');
const { Table } = require('../index.js');
const { FakeHost, moduleWith } = require('./fake-host.js');

const METRICS = `metrics: {
  events_total: { type: 'counter', labels: ['osd', 'kind'] },
  level: { type: 'gauge' },
  wait_seconds: { type: 'histogram', buckets: [1, 10] },
}`;

test('Metrics keep their values by label, in any order of the labels', async (t) => {
  const host = await FakeHost.evaluating(t, METRICS);

  await host.evaluate(({ metrics: { events_total: events, level, wait_seconds: wait } }) => {
    events.inc({ osd: 3, kind: 'a' });
    events.inc({ kind: 'a', osd: '3' }, 2);
    level.set(5);
    level.dec();
    [1, 1.5, 11].forEach((seconds) => wait.observe(seconds));
  });

  assert.equal(host.series('events_total', ['3', 'a']).value, 3);
  assert.equal(host.series('events_total', ['4', 'a']), undefined);
  assert.equal(host.series('level').value, 4);
  assert.deepEqual(host.series('wait_seconds'), { name: 'wait_seconds', labels: [], sum: 13.5, counts: [1, 1, 1] });
});

test('An invalid update throws and changes nothing', async (t) => {
  const host = await FakeHost.evaluating(t, METRICS);

  await host.evaluate(({ metrics: { events_total: events, level } }) => {
    level.set(Number.MAX_VALUE);
    assert.throws(() => events.inc({ osd: 3 }), /each of the labels osd, kind/);
    assert.throws(() => events.inc({ osd: 3, kind: 'a', host: 'b' }), /each of the labels/);
    assert.throws(() => events.inc({ osd: 3, kind: 'a' }, -1), /use a gauge/);
    assert.throws(() => events.inc({ osd: 3, kind: 'a'.repeat(257) }), /at most 256/);
    assert.throws(() => level.set(NaN), /finite number, not NaN/);
    assert.throws(() => level.set('5'), /finite number, not string/);
    assert.throws(() => level.inc(Number.MAX_VALUE), /finite number, not Infinity/);
  });

  assert.equal(host.series('events_total', ['3', 'a']), undefined);
  assert.equal(host.series('level').value, Number.MAX_VALUE);
});

test('Series beyond the limit are dropped with one warning, until others are removed', async (t) => {
  const host = await FakeHost.evaluating(t, METRICS, { initialize: { limits: { metric_series: 2 } } });
  const values = () => ['0', '1', '2', '3'].map((osd) => host.series('events_total', [osd, 'a'])?.value);

  await host.evaluate((mgr) => [0, 0, 1, 2, 3].forEach((osd) => mgr.metrics.events_total.inc({ osd, kind: 'a' })));
  assert.deepEqual(values(), [2, 1, undefined, undefined]);
  await host.evaluate((mgr) => {
    mgr.metrics.events_total.clear();
    [0, 3].forEach((osd) => mgr.metrics.events_total.inc({ osd, kind: 'a' }));
  });

  assert.deepEqual(values(), [1, undefined, undefined, 1]);
  await host.request('shutdown', {}); // It sends the remaining log lines.
  assert.equal(host.logs.filter((line) => line.message.includes('metric_series')).length, 1);
});

test("A handler gets the request's parameters and body, and its result decides the response", async (t) => {
  const host = await FakeHost.running(t, moduleWith(`routes: {
    'GET /pools/{name}': ({ params, query }) => ({ name: params.name, tags: query.getAll('tag') }),
    'GET /pools/all': () => 'all',
    'PUT /pools/{name}': (request) => new RouteResponse(request.json(), { status: 201, headers: { ETag: '1' } }),
    'DELETE /pools/{name}': () => {},
  }`));

  const pool = await host.route('GET /pools/{name}', { params: { name: 'a/b' }, query: { tag: ['x y', '&'] } });
  assert.deepEqual(pool.json, { name: 'a/b', tags: ['x y', '&'] });
  assert.equal((await host.route('GET /pools/all')).body, 'all');
  const created = await host.route('PUT /pools/{name}', { body: '\uFEFF{"size": 3}\r\n' });
  assert.deepEqual([created.status, created.headers.etag, created.json], [201, '1', { size: 3 }]);
  assert.equal((await host.route('DELETE /pools/{name}')).status, 204);
});

test('A route that is also a command needs the stricter permission, unless it names one', async (t) => {
  const host = await FakeHost.running(t, { 'index.mjs': `
    import { defineModule } from 'mgrp';
    const [read, write] = [() => 'read', () => 'write'];
    export default defineModule({
      show() {},
      commands: { 'a show': { perm: '*', handler: 'show' }, 'a read': { perm: 'r', handler: read }, 'a write': write },
      routes: {
        'POST /admin': 'show', 'GET /named': { perm: 'r', handler: 'show' }, 'GET /read': read, 'POST /post': read,
        'GET /write': { handler: write }, 'GET /alone': () => {},
      },
    });` });

  const permissions = host.declarations.routes.map(({ path, perm }) => `${path} ${perm}`);

  assert.deepEqual(permissions, ['/admin admin', '/named r', '/read r', '/post rw', '/write rw', '/alone r']);
});

test('A request that cannot be served gets the status that says why', async (t) => {
  const host = await FakeHost.running(t, moduleWith(`routes: {
    'POST /json': (request) => request.json(),
    'POST /text': (request) => request.text(),
    'GET /gone': () => { throw new RouteError(410, 'it is gone'); },
    'GET /busy': () => { throw new CommandError('EBUSY', 'the job is running'); },
    'GET /result': () => ({ retval: -2, stdout: '', stderr: 'no such pool' }),
    'GET /fetch': () => new Response('text'),
  }`));
  const refusal = async (...request) => {
    const { status, headers, json } = await host.route(...request);
    assert.deepEqual(headers, { 'x-mgrp-error': '1', 'content-type': 'application/json' });
    return [status, json];
  };
  const latin1 = { body: Buffer.from('café', 'latin1') };

  assert.equal((await host.route('POST /json', { body: '{' })).status, 400);
  assert.deepEqual(await refusal('POST /text', latin1), [400, { error: "the request's body is not UTF-8" }]);
  assert.deepEqual(await refusal('GET /gone'), [410, { error: 'it is gone' }]);
  assert.deepEqual(await refusal('GET /busy'), [409, { error: 'the job is running' }]);
  assert.deepEqual(await refusal('GET /result'), [404, { error: 'no such pool' }]);
  await assert.rejects(host.route('GET /fetch'), /must return a JSON value/);
});

test('A table has the same rows in a command and in a route', async (t) => {
  const row = "{ pool: 'a', full: 0 / 0, seen: new Date(1500), other: 1 }";
  const handler = `() => new Table({ pool: 'text', full: 'percent', seen: 'time' }, [${row}])`;
  const host = await FakeHost.running(t, moduleWith(`commands: { pools: ${handler} }, routes: { 'GET /pools': ${handler} }`));

  const { columns, rows } = (await host.command({ prefix: 'pools', format: 'xml' })).table;
  assert.deepEqual([columns.map((column) => column.key), rows], [['pool', 'full', 'seen'], [['a', null, 1.5]]]);
  assert.deepEqual((await host.route('GET /pools')).json, [{ pool: 'a', full: null, seen: 1.5 }]);
});

test('An invalid table names its column', () => {
  assert.throws(() => new Table(['pool']), /needs columns by key/);
  assert.throws(() => new Table({ used: 'size' }), /column "used": kind "size"/);
  assert.throws(() => new Table({ used: 'bytes' }, [{ used: '5 KiB' }]), /column "used".*must be a number/);
  assert.throws(() => new Table({ used: 'bytes' }, [[5]]), /an object with the keys used/);
});

test('An invalid declaration fails the load', async (t) => {
  const load = (members) => FakeHost.running(t, moduleWith(members));

  await assert.rejects(load("metrics: { a: { type: 'summary' } }"), /metric "a": type must be/);
  await assert.rejects(load("metrics: { a: { type: 'gauge', labelNames: ['b'] } }"), /no property "labelNames"/);
  await assert.rejects(load("metrics: { a: { type: 'histogram', buckets: [2, 1] } }"), /ascending order/);
  await assert.rejects(load("routes: { '/osds': { handler() {} } }"), /route "\/osds": write GET/);
  await assert.rejects(load("routes: { 'GET /osds': {} }"), /has no handler/);
  const login = "commands: { 'login name=token,type=CephString': { secretArgs: ['tokn'], handler() {} } }";
  await assert.rejects(load(login), /secretArgs.*token/);
});

test('The error about an invalid secret does not contain its value', async (t) => {
  const files = moduleWith("options: { pin: { type: 'int', secret: true } }, load(mgr) { return mgr.options.pin; }");

  await assert.rejects(
    FakeHost.running(t, files, { initialize: { options: { pin: 'hunter2' } } }),
    (error) => /pin has an invalid value.*module secret set/.test(error.message) && !JSON.stringify(error).includes('hunter2'));
});
