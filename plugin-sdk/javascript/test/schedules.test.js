'use strict';

const assert = require('node:assert/strict');
const { test } = require('node:test');
const { defineModule, MgrModule } = require('../index.js');
const { Cron } = require('../lib/testing/cron.js');
const { createTestHost } = require('../testing.js');
const cases = require('../../protocol/cron-cases.json');

const time = (date) => date?.toISOString().slice(11, 19) ?? null;

/** A host whose schedules record their runs. */
async function recording(timings, options = {}) {
  const runs = [];
  const handler = (mgr, run) => runs.push([run.name, time(run.due), time(run.previous), time(mgr.now())]);
  const schedules = Object.fromEntries(Object.entries(timings).map(([name, timing]) => [name, { ...timing, handler }]));
  return { host: await createTestHost(defineModule({ options, schedules })), runs };
}

test('Cron expressions match the same times as in the manager', () => {
  assert.ok(cases.length > 0);
  for (const { cron, timezone, after, next } of cases) {
    const expression = new Cron(cron, timezone);
    let last = Date.parse(after);
    const times = next.map(() => new Date(last = expression.next(last)));
    assert.deepEqual(times, next.map((text) => new Date(text)), `${cron} in ${timezone}`);
  }
});

test('Advancing the clock runs the schedules in order, each at its own time', async () => {
  const { host, runs } = await recording({ slow: { cron: '25 * * * *' }, fast: { every: '20m' } });

  await host.advance('19m59s');
  assert.deepEqual(runs, []);
  await host.advance('0.5h');

  assert.deepEqual(runs, [
    ['fast', '00:20:00', null, '00:20:00'], ['slow', '00:25:00', null, '00:25:00'], ['fast', '00:40:00', '00:20:00', '00:40:00'],
  ]);
  assert.equal(time(host.now), '00:49:59');
});

test('A manual run does not move the timer', async () => {
  const { host, runs } = await recording({ job: { every: '1h' } });

  await host.advance('10m');
  await host.runSchedule('job');
  await host.advance('50m');

  assert.deepEqual(runs, [['job', '00:10:00', null, '00:10:00'], ['job', '01:00:00', '00:10:00', '01:00:00']]);
  await assert.rejects(host.runSchedule('jbo'), /no schedule "jbo"/);
});

test('An option changes the interval, missed runs merge, and 0 disables', async () => {
  const { host, runs } = await recording({ job: { everyOption: 'interval' } }, { interval: { type: 'secs', default: '1h' } });

  await host.advance('35m');
  host.setOption('interval', '10m');
  await host.advance('5m');
  host.setOption('interval', 0);
  await host.advance('1w');

  assert.deepEqual(runs, [['job', '00:30:00', null, '00:35:00'], ['job', '00:40:00', '00:30:00', '00:40:00']]);
});

test('A run that fails rejects with the stack of its handler', async () => {
  class Failing extends MgrModule {
    static schedules = { job: { every: '1s', handler: 'breakDown' } };
    breakDown() { throw new Error('broken'); }
  }
  const host = await createTestHost(Failing);

  await assert.rejects(host.advance('1s'), { message: 'Error: broken', stack: /breakDown/ });
});

test('An invalid schedule fails the load with its name', async () => {
  const invalid = [
    [{}, /needs exactly one of/],
    [{ every: '1m', cron: '* * * * *' }, /needs exactly one of/],
    [{ every: 60_000 }, /needs exactly one of/],
    [{ every: '1m', timeout: 5 }, /no property "timeout"/],
    [{ every: '500ms' }, /shorter than one second/],
    [{ every: 'hourly' }, /not a duration/],
    [{ everyOption: 'none' }, /no option "none"/],
    [{ cron: '0 0 2 * * *' }, /five fields/],
    [{ cron: '0 24 * * *' }, /"24" is not a valid hour/],
    [{ cron: '0 2 * * *', timezone: 'Berlin' }, /time zone/],
  ];
  for (const [timing, reason] of invalid) {
    await assert.rejects(recording({ job: timing }), new RegExp(`schedule "job".*${reason.source}`));
  }
});
