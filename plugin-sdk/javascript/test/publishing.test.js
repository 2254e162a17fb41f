'use strict';

// Metrics, routes, tables and secrets. The protocol transcripts cover their form on the wire.
const assert = require('node:assert/strict');
const { test } = require('node:test');
const { RouteError, RouteResponse, Table, defineModule } = require('../index.js');
const { createTestHost } = require('../testing.js');

const load = (definition, settings) => createTestHost(defineModule(definition), settings);

const metrics = {
  events_total: { type: 'counter', labels: ['osd', 'kind'] },
  level: { type: 'gauge' },
  wait_seconds: { type: 'histogram', buckets: [1, 10] },
};

test('Metrics keep their values by label, in any order of the labels', async () => {
  const host = await load({ metrics });
  const { events_total: events, level, wait_seconds: wait } = host.mgr.metrics;

  events.inc({ osd: 3, kind: 'a' });
  events.inc({ kind: 'a', osd: '3' }, 2);
  level.set(5);
  level.dec();
  [1, 1.5, 11].forEach((seconds) => wait.observe(seconds));

  assert.equal(host.metric('events_total', { osd: 3, kind: 'a' }), 3);
  assert.equal(host.metric('events_total', { osd: 4, kind: 'a' }), undefined);
  assert.equal(host.metric('level'), 4);
  assert.deepEqual(host.metric('wait_seconds'), { count: 3, sum: 13.5, counts: [1, 1, 1] });
});

test('An invalid update throws and changes nothing', async () => {
  const host = await load({ metrics });
  const { events_total: events, level } = host.mgr.metrics;
  level.set(Number.MAX_VALUE);

  assert.throws(() => events.inc({ osd: 3 }), /each of the labels osd, kind/);
  assert.throws(() => events.inc({ osd: 3, kind: 'a', host: 'b' }), /each of the labels/);
  assert.throws(() => events.inc({ osd: 3, kind: 'a' }, -1), /use a gauge/);
  assert.throws(() => events.inc({ osd: 3, kind: 'a'.repeat(257) }), /at most 256/);
  assert.throws(() => level.set(NaN), /finite number, not NaN/);
  assert.throws(() => level.set('5'), /finite number, not string/);
  assert.throws(() => level.inc(Number.MAX_VALUE), /finite number, not Infinity/);

  assert.equal(host.metric('events_total', { osd: 3, kind: 'a' }), undefined);
  assert.equal(host.metric('level'), Number.MAX_VALUE);
});

test('Series beyond the limit are dropped with one warning, until others are removed', async () => {
  const host = await load({ metrics }, { manifest: { limits: { metric_series: 2 } } });
  const events = host.mgr.metrics.events_total;
  const values = () => [0, 1, 2, 3].map((osd) => host.metric('events_total', { osd, kind: 'a' }));

  [0, 0, 1, 2, 3].forEach((osd) => events.inc({ osd, kind: 'a' }));
  assert.deepEqual(values(), [2, 1, undefined, undefined]);
  events.clear();
  [0, 3].forEach((osd) => events.inc({ osd, kind: 'a' }));

  assert.deepEqual(values(), [1, undefined, undefined, 1]);
  assert.equal(host.logs.filter((line) => line.message.includes('metric_series')).length, 1);
});

test('A request reaches the most specific route, with decoded parameters', async () => {
  const host = await load({
    routes: {
      'GET /pools/{name}': ({ params, query }) => ({ name: params.name, tags: query.getAll('tag') }),
      'GET /pools/all': () => 'all',
      'PUT /pools/{name}': (request) => new RouteResponse(request.json(), { status: 201, headers: { ETag: '1' } }),
      'DELETE /pools/{name}': () => {},
    },
  });

  assert.deepEqual((await host.request('GET', '/pools/a%2Fb?tag=x+y&tag=%26')).json, { name: 'a/b', tags: ['x y', '&'] });
  assert.equal((await host.request('GET', '/pools/all/')).text, 'all');
  const { status, headers, json } = await host.request('PUT', '/pools/all', { body: '\uFEFF{"size": 3}\r\n' });
  assert.deepEqual({ status, headers, json }, { status: 201, headers: { etag: '1' }, json: { size: 3 } });
  assert.equal((await host.request('DELETE', '/pools/a')).status, 204);
});

test('A request that cannot be served gets the status that says why', async () => {
  const host = await load({
    routes: {
      'POST /json': (request) => request.json(),
      'GET /gone': () => { throw new RouteError(410, 'it is gone'); },
      'GET /fetch': () => new Response('text'),
    },
  });

  assert.equal((await host.request('POST', '/json', { body: '{' })).status, 400);
  assert.equal((await host.request('POST', '/json', { json: 1, mayWrite: false })).status, 403);
  assert.equal((await host.request('GET', '/none')).status, 404);
  assert.equal((await host.request('GET', '/json')).status, 405);
  const gone = await host.request('GET', '/gone');
  assert.deepEqual([gone.status, gone.json], [410, { error: 'it is gone' }]);
  await assert.rejects(host.request('GET', '/fetch'), /must return a JSON value/);
});

test('A table has the same rows in a command and in a route', async () => {
  const row = { pool: 'a', full: 0 / 0, seen: new Date(1500), other: 1 };
  const handler = () => new Table({ pool: 'text', full: 'percent', seen: 'time' }, [row]);
  const host = await load({ commands: { pools: { handler } }, routes: { 'GET /pools': { handler } } });
  const rows = [{ pool: 'a', full: null, seen: 1.5 }];

  assert.deepEqual((await host.command({ prefix: 'pools', format: 'xml' })).rows, rows);
  assert.deepEqual((await host.request('GET', '/pools')).json, rows);
});

test('An invalid table names its column', () => {
  assert.throws(() => new Table(['pool']), /needs columns by key/);
  assert.throws(() => new Table({ used: 'size' }), /column "used": kind "size"/);
  assert.throws(() => new Table({ used: 'bytes' }, [{ used: '5 KiB' }]), /column "used".*must be a number/);
  assert.throws(() => new Table({ used: 'bytes' }, [[5]]), /an object with the keys used/);
});

test('An invalid declaration fails the load', async () => {
  const handler = () => {};
  await assert.rejects(load({ metrics: { a: { type: 'summary' } } }), /metric "a": type must be/);
  await assert.rejects(load({ metrics: { a: { type: 'gauge', labelNames: ['b'] } } }), /no property "labelNames"/);
  await assert.rejects(load({ metrics: { a: { type: 'histogram', buckets: [2, 1] } } }), /ascending order/);
  await assert.rejects(load({ routes: { '/osds': { handler } } }), /route "\/osds": write GET/);
  await assert.rejects(load({ routes: { 'GET /osds': {} } }), /has no handler/);
  await assert.rejects(load({ commands: { 'login name=token,type=CephString': { secretArgs: ['tokn'], handler } } }), /secretArgs.*token/);
});

test('The warning about an invalid secret does not contain its value', async () => {
  const host = await load({ options: { pin: { type: 'int', secret: true } } }, { options: { pin: 'hunter2' } });

  assert.deepEqual(host.logs.map((line) => line.message), ['option pin has a value that is not of type int: the default is used']);
});
