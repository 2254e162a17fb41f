'use strict';

// The manager's tests run the same cases.
const assert = require('node:assert/strict');
const { test } = require('node:test');
const { Table, defineModule } = require('../index.js');
const { checkCall, checkedReply } = require('../lib/testing/rules.js');
const { createTestHost } = require('../testing.js');

const text = JSON.stringify(require('../../protocol/refusal-cases.json'));
const cases = JSON.parse(text.replace(/<(\d+)>/g, (_, count) => 'x'.repeat(count)));

test('The calls and tables that the manager refuses are refused', () => {
  for (const { method, params, errno } of cases.calls) {
    if (errno === 0) {
      checkCall(method, params);
    } else {
      assert.throws(() => checkCall(method, params), { errno: -errno });
    }
  }
  assert.deepEqual(cases.tables.map((one) => Math.abs(checkedReply(one).retval ?? 0)), cases.tables.map((one) => one.errno));
});

test('The schedules that the manager refuses fail the load', async () => {
  for (const timing of cases.schedules) {
    await assert.rejects(createTestHost(defineModule({ schedules: { job: { ...timing, handler() {} } } })), JSON.stringify(timing));
  }
});

test('The test host applies the rules', async () => {
  const commands = { wide: { desc: 'A table', perm: 'r', handler: () => new Table({ ['x'.repeat(65)]: 'text' }) } };
  const host = await createTestHost(defineModule({ commands }), { manifest: { capabilities: { cluster_log: true, store: ['*'] } } });
  assert.equal((await host.command('wide')).retval, -22);
  await assert.rejects(host.mgr.clusterLog('warn', 'text'), /level 'warn' is not one of/);
  await assert.rejects(host.mgr.store.set('key', 'x'.repeat(65537)), { errno: -27 });
});
