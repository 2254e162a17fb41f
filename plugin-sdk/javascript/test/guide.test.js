'use strict';

// ManualTests runs the guide's main module and its test. These are the other examples of the guides.
const assert = require('node:assert/strict');
const fs = require('node:fs');
const path = require('node:path');
const { test } = require('node:test');
const { FakeHost } = require('./fake-host.js');

function blockOf(page, text) {
  const guide = fs.readFileSync(path.join(__dirname, '../../../docs/module-authors', page), 'utf8');
  return [...guide.matchAll(/```[jt]s\n([^]*?)```/g)].map((match) => match[1]).find((block) => block.includes(text));
}

const withDocument = (name, value) => ({ answers: { get: (asked) => ({ version: 1, value: asked.name === name ? value : null }) } });

test('The class of the guide counts', async (t) => {
  const host = await FakeHost.running(t, { 'index.mjs': blockOf('../start/javascript.md', 'class Counter') });
  await host.command({ prefix: 'count up', by: 2 });
  assert.equal((await host.command({ prefix: 'count up', by: 3 })).stdout, '5\n');
});

test('The module of the TypeScript page sets its metric', async (t) => {
  const files = { 'index.ts': blockOf('typescript.md', 'typeof metrics') };
  const host = await FakeHost.running(t, files, withDocument('osd_map', { osds: [{ up: 0 }, { up: 1 }] }));
  await host.schedule('check');
  assert.equal(host.series('osds_down').value, 1);
});

test('The example of the PG statistics finds the large PG', async (t) => {
  const source = `import { defineModule } from 'mgrp';
    export default defineModule({ methods: { async large(args, mgr) { ${blockOf('cluster-data.md', 'pgStats')} return large; } } });`;
  const pgs = [{ pgid: '1.0', num_bytes: 1 }, { pgid: '1.1', num_bytes: 2 ** 40 }];
  const host = await FakeHost.running(t, { 'index.mjs': source }, withDocument('pg_stats pgid num_bytes', { pg_stats: pgs }));
  assert.deepEqual(await host.remote('large'), [{ pgid: '1.1', num_bytes: 2 ** 40 }]);
});

test('The example of a transaction stores a ticket', async (t) => {
  const source = `import { defineModule } from 'mgrp';
    export default defineModule({ methods: { async add(args, mgr) { ${blockOf('cluster-data.md', 'ticket/')} return number; } } });`;
  const host = await FakeHost.running(t, { 'index.mjs': source }, { initialize: { store: { last: '4' } } });
  assert.equal(await host.remote('add'), 5);
  assert.deepEqual(host.paramsOf('end_transaction')[0].writes, { last: '5', 'ticket/5': 'open' });
});

test('The examples of the topic pages work in one module', async (t) => {
  const blocks = (...pages) => pages.map((page) => blockOf(`${page}.md`, '')).join('');
  const source = `import { defineModule, RouteError, Table } from 'mgrp';
    export default defineModule({
      ${blocks('commands', 'options', 'metrics', 'routes', 'schedules')}
      methods: {
        async store(args, mgr) { ${blocks('health-checks')} ${blockOf('cluster-data.md', 'owned/noout')} return osds; },
        interval: (args, mgr) => mgr.options.interval,
        rows: () => table([{ name: 'rbd', stats: { stored: 7 } }]).rows,
      },
    });
    function table(pools) { ${blocks('tables')} }`;
  const host = await FakeHost.running(t, { 'index.mjs': source }, withDocument('osd_map', { osds: [{ osd: 1, up: 1 }] }));
  await host.schedule('check');
  await host.schedule('report');
  await host.until(() => host.logs.length >= 2 && host.series('reports_total', ['3']));

  assert.equal((await host.command({ prefix: 'greet', person: 'Ada' })).stdout, 'Hello, Ada');
  assert.equal(await host.remote('interval'), 30);
  assert.equal(host.series('reports_total', ['3']).value, 1);
  assert.deepEqual((await host.route('GET /osds/{id}', { params: { id: '1' } })).json, { up: true });
  assert.equal((await host.route('GET /osds/{id}', { params: { id: '2' } })).status, 404);
  assert.deepEqual(await host.remote('store'), [1, 2]);
  assert.deepEqual(await host.remote('rows'), [['rbd', 7]]);
  assert.equal(host.paramsOf('set_health_checks')[0].checks.POOL_FULL_SOON.remedy, 'Add OSDs.');
  assert.deepEqual(host.logs.map((line) => line.message), ['checking', 'report']);
});
