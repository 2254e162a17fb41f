'use strict';

// ManualTests runs the guide's main module and its test. These are the other examples of the guides.
const assert = require('node:assert/strict');
const fs = require('node:fs');
const path = require('node:path');
const { test } = require('node:test');
require('../lib/resolve.js');
const { createTestHost } = require('../testing.js');
const { pluginFolder } = require('./fake-host.js');

function blockOf(page, text) {
  const guide = fs.readFileSync(path.join(__dirname, '../../../docs/module-authors', page), 'utf8');
  return [...guide.matchAll(/```[jt]s\n([^]*?)```/g)].map((match) => match[1]).find((block) => block.includes(text));
}

test('The class of the guide counts', async (t) => {
  const host = await createTestHost(pluginFolder(t, { 'index.mjs': blockOf('javascript.md', 'class Counter') }));
  await host.command({ prefix: 'count up', by: 2 });
  assert.equal((await host.command({ prefix: 'count up', by: 3 })).stdout, '5\n');
});

test('The module of the TypeScript page sets its metric', async (t) => {
  const folder = pluginFolder(t, { 'index.ts': blockOf('typescript.md', 'typeof metrics') });
  const host = await createTestHost(folder, { documents: { osd_map: { osds: [{ up: 0 }, { up: 1 }] } } });
  await host.advance('1m');
  assert.equal(host.metric('osds_down'), 1);
});

test('The example of the PG statistics finds the large PG', async (t) => {
  const source = `import { defineModule } from 'mgrp';
    export default defineModule({ methods: { async large(args, mgr) { ${blockOf('cluster-data.md', 'pgStats')} return large; } } });`;
  const pgs = [{ pgid: '1.0', stat_sum: { num_bytes: 1 } }, { pgid: '1.1', stat_sum: { num_bytes: 2 ** 40 } }];
  const host = await createTestHost(pluginFolder(t, { 'index.mjs': source }), { documents: { pg_stats: { pg_stats: pgs } } });
  assert.deepEqual(await host.remote('large'), [{ pgid: '1.1', num_bytes: 2 ** 40 }]);
});

test('The examples of the topic pages work in one module', async (t) => {
  const blocks = (...pages) => pages.map((page) => blockOf(`${page}.md`, '')).join('');
  const source = `import { defineModule, RouteError, Table } from 'mgrp';
    export default defineModule({
      ${blocks('commands', 'options', 'metrics', 'routes', 'schedules')}
      methods: {
        async store(args, mgr) { ${blocks('health-checks')} ${blockOf('cluster-data.md', 'owned/noout')} return osds; },
        rows: () => table([{ name: 'rbd', stats: { stored: 7 } }]).rows,
      },
    });
    function table(pools) { ${blocks('tables')} }`;
  const host = await createTestHost(pluginFolder(t, { 'index.mjs': source }), { documents: { osd_map: { osds: [{ osd: 1, up: 1 }] } } });
  await host.start();
  await new Promise(setImmediate); // serve begins after the reply to start
  await host.advance('5m');
  await host.runSchedule('report');

  assert.equal((await host.command({ prefix: 'greet', person: 'Ada' })).stdout, 'Hello, Ada');
  assert.equal(host.mgr.options.interval, 30);
  assert.equal(host.metric('reports_total', { osd: 3 }), 1);
  assert.deepEqual((await host.request('GET', '/osds/1')).json, { up: true });
  assert.equal((await host.request('GET', '/osds/2')).status, 404);
  assert.deepEqual(await host.remote('store'), [1, 2]);
  assert.deepEqual(await host.remote('rows'), [['rbd', 7]]);
  assert.equal(host.health.POOL_FULL_SOON.remedy, 'Add OSDs.');
  assert.deepEqual(host.logs.map((line) => line.message), ['checking', 'report']);
  await host.stop();
});
