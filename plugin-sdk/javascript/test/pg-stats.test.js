'use strict';

const assert = require('node:assert/strict');
const { test } = require('node:test');
const { FakeHost } = require('./fake-host.js');

test('pgStats asks for the selected fields, and returns the rows', async (t) => {
  const pgs = [{ pgid: '1.0', num_bytes: 0 }, { pgid: '1.1', num_bytes: null }];
  const host = await FakeHost.evaluating(t, '', { answers: { get: () => ({ version: 1, value: { pg_stats: pgs } }) } });

  assert.deepEqual(await host.evaluate((mgr) => mgr.pgStats('pgid', 'num_bytes')), pgs);
  assert.deepEqual(host.paramsOf('get'), [{ name: 'pg_stats pgid num_bytes' }]);
});

test('a wrong selection and missing statistics are errors', async (t) => {
  const get = ({ name }) => {
    if (name !== 'pg_stats state') {
      throw Object.assign(new Error("no field 'stat'"), { errno: -22 });
    }
    return { version: 0, value: null };
  };
  const host = await FakeHost.evaluating(t, '', { answers: { get } });

  await host.evaluate(async (mgr) => {
    await assert.rejects(mgr.pgStats('stat'), { errno: -22, message: /no field 'stat'/ });
    await assert.rejects(mgr.pgStats(['state']), TypeError);
    await assert.rejects(mgr.pgStats('state'), { errno: -2 });
  });
});
