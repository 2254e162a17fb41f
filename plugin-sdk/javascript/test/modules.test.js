'use strict';

const assert = require('node:assert/strict');
const { test } = require('node:test');
const { FakeHost, moduleWith } = require('./fake-host.js');

const classWith = (members) => ({ 'index.mjs': `import { MgrModule } from 'mgrp'; export default class extends MgrModule { ${members} }` });

test('A module sees changed options and documents, and its changes reach the host', async (t) => {
  let epoch = 3;
  const host = await FakeHost.running(t, moduleWith(`
    options: { place: { default: 'world' } },
    commands: {
      'hello name=person,type=CephString,req=false': { handler: async ({ person }, mgr) => {
        await mgr.store.set('last', person ?? '');
        await mgr.setHealthChecks({ GREETED: { summary: 'somebody came' } });
        return 'hello ' + (person ?? mgr.options.place) + ', ' + (await mgr.get('osd_map')).epoch;
      } },
    },
    notify: { async osd_map(event, mgr) { mgr.log.info('epoch %d', (await mgr.get('osd_map')).epoch); } },
  `), { answers: { get: () => ({ version: epoch, value: { epoch } }) } });

  assert.equal((await host.command('hello')).stdout, 'hello world, 3');
  host.notify('options', { set: { place: 'moon' }, removed: [] });
  await host.request('notify', { type: 'osd_map', id: '', version: ++epoch });
  assert.equal((await host.command('hello')).stdout, 'hello moon, 4');
  assert.equal((await host.command({ prefix: 'hello', person: 'you' })).stdout, 'hello you, 4');
  assert.deepEqual(host.paramsOf('set_store').at(-1), { key: 'last', value: 'you' });
  assert.deepEqual(host.paramsOf('set_health_checks').at(-1).checks, {
    GREETED: { severity: 'warning', summary: 'somebody came', count: 1, detail: [] },
  });
  await host.until(() => host.logs.length > 0);
  assert.equal(host.logs[0].message, 'epoch 4');
});

test('The handlers of a class share one instance, and an aborted serve is no failure', async (t) => {
  const host = await FakeHost.running(t, classWith(`
    static commands = { count: { handler: 'count' } };
    static methods = { total: 'total' };
    #total = 0;
    count() { return String(++this.#total); }
    total() { return this.#total; }
    async serve(mgr, signal) { await new Promise((_, reject) => signal.addEventListener('abort', () => reject(signal.reason))); }
  `));

  await host.command('count');
  assert.equal((await host.command('count')).stdout, '2');
  assert.equal(await host.remote('total'), 2);
  await host.request('shutdown', { deadline_ms: 5000 });
  assert.deepEqual(host.notifications.filter(({ method }) => method === 'serve_ended'), []);
});

test('State is exported after shutdown, and only on request', async (t) => {
  const keeping = classWith(`
    importState(state) { this.count = state.count; }
    shutdown(mgr, reason) { this.reason = reason; }
    exportState() { return { count: this.count + 1, reason: this.reason }; }
  `);
  const reloaded = await FakeHost.start(t, keeping);
  await reloaded.initialize();
  await reloaded.request('import_state', { state: { count: 3 } });
  await reloaded.request('start', {});
  const disabled = await FakeHost.running(t, keeping);

  assert.deepEqual(await reloaded.request('shutdown', { reason: 'reload', export_state: true }), { state: { count: 4, reason: 'reload' } });
  assert.deepEqual(await disabled.request('shutdown', { reason: 'disable', export_state: false }), {});
});

test('A command with NaN or Infinity is not sent, because JSON would make it null', async (t) => {
  const host = await FakeHost.evaluating(t);

  await host.evaluate(async (mgr) => {
    for (const expire of [0 / 0, Infinity, [1, NaN]]) {
      const { retval, stderr } = await mgr.sendCommand({ prefix: 'osd blocklist', expire });
      assert.deepEqual([retval, stderr], [-22, "the argument 'expire' of 'osd blocklist' must be a finite number"]);
    }
  });

  assert.deepEqual(host.paramsOf('send_command'), []);
});
