'use strict';

const assert = require('node:assert/strict');
const { test } = require('node:test');
const { FakeHost, moduleWith } = require('./fake-host.js');

test("A handler gets its run's times, and mgr.now follows the host's clock", async (t) => {
  const host = await FakeHost.evaluating(t, `schedules: { job: { every: '20m', handler(mgr, run) {
    (globalThis.runs ??= []).push([run.name, ...[run.due, run.previous, mgr.now()].map((date) => date?.toISOString().slice(11, 19))]);
  } } }`);

  host.notify('clock', { now_ms: 1_200_000 });
  await host.schedule('job', { due: 1200 });
  host.notify('clock', { now_ms: 2_700_000 });
  await host.schedule('job', { due: 2400, previous: 1200 });

  assert.deepEqual(await host.evaluate(() => globalThis.runs), [
    ['job', '00:20:00', null, '00:20:00'], ['job', '00:40:00', '00:20:00', '00:45:00'],
  ]);
  await assert.rejects(host.schedule('jbo'), /no schedule "jbo"/);
});

test('A run that fails rejects with the stack of its handler', async (t) => {
  const host = await FakeHost.running(t, { 'index.mjs': `
    import { MgrModule } from 'mgrp';
    export default class extends MgrModule {
      static schedules = { job: { every: '1s', handler: 'breakDown' } };
      breakDown() { throw new Error('broken'); }
    }` });

  const error = await host.schedule('job').catch((thrown) => thrown);

  assert.equal(error.message, 'Error: broken');
  assert.match(error.data.traceback, /breakDown/);
});

test('An invalid schedule fails the load with its name', async (t) => {
  const invalid = [
    [{}, /needs exactly one of/],
    [{ every: '1m', cron: '* * * * *' }, /needs exactly one of/],
    [{ every: 60_000 }, /needs exactly one of/],
    [{ every: '1m', timeout: 5 }, /no property "timeout"/],
  ];
  for (const [timing, reason] of invalid) {
    const files = moduleWith(`schedules: { job: { ...${JSON.stringify(timing)}, handler() {} } }`);
    await assert.rejects(FakeHost.running(t, files), new RegExp(`schedule "job".*${reason.source}`));
  }
});
