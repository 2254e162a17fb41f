'use strict';

// ManualTests runs the guide's main module and its test. These are the other complete modules of the guides.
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
