'use strict';

const assert = require('node:assert/strict');
const { test } = require('node:test');
const { defineModule } = require('../index.js');
const { createTestHost } = require('../testing.js');

const PGS = [
  { pgid: '1.0', state: 'active+clean', stat_sum: { num_bytes: 0 } },
  { pgid: '1.1', state: 'unknown', stat_sum: { num_bytes: 0 } },
];

test('a test host returns only the selected fields, with null for those that were not reported', async () => {
  const { mgr } = await createTestHost(defineModule({}), { documents: { pg_stats: { pg_stats: PGS } } });

  assert.deepEqual(await mgr.pgStats('pgid', 'num_bytes', 'scrub_schedule'), [
    { pgid: '1.0', num_bytes: 0, scrub_schedule: null },
    { pgid: '1.1', num_bytes: null, scrub_schedule: null },
  ]);
});

test('a wrong selection and missing statistics are errors', async () => {
  const { mgr } = await createTestHost(defineModule({}));

  await assert.rejects(mgr.pgStats('stat'), { errno: -22, message: /no field 'stat'/ });
  await assert.rejects(mgr.pgStats(), { errno: -22 });
  await assert.rejects(mgr.pgStats(['state']), TypeError);
  await assert.rejects(mgr.pgStats('state'), { errno: -2 });
});
