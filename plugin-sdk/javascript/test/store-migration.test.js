'use strict';

const assert = require('node:assert/strict');
const { test } = require('node:test');
const { FakeHost } = require('./fake-host.js');

const withStep = (body) => ({ 'index.mjs': `
  import { MgrModule } from 'mgrp';
  export default class extends MgrModule {
    async migrateStore(fromVersion, mgr) { ${body} }
  }` });

const refuse = () => {
  throw Object.assign(new Error('the write timed out'), { errno: -110 });
};

test('The response to migrate_store waits for a chain of writes that the step did not await', async (t) => {
  const chain = "mgr.store.set('a', '1').then(() => mgr.store.delete('b')).then(() => mgr.store.delete('c'));";
  const host = await FakeHost.start(t, withStep(chain));
  await host.initialize();
  await host.request('migrate_store', { from_version: 1 });
  assert.deepEqual(host.calls.filter((call) => call.method === 'set_store').map((call) => call.params.key), ['a', 'b', 'c']);
});

test('The response to migrate_store waits for a transaction that the step did not await', async (t) => {
  const slow = "async (store) => { await mgr.servers(); await mgr.servers(); await store.set('a', '1'); }";
  const host = await FakeHost.start(t, withStep(`mgr.store.transaction(${slow});`));
  await host.initialize();
  await host.request('migrate_store', { from_version: 1 });
  assert.deepEqual(host.paramsOf('end_transaction').map((params) => params.writes), [{ a: '1' }]);
});

test('A failed write that the step did not await fails the migration', async (t) => {
  for (const [body, message] of [["mgr.store.set('a', '1');", /timed out/], ["mgr.store.set('a', 1);", /did not await/]]) {
    const host = await FakeHost.start(t, withStep(body), { answers: { set_store: refuse } });
    await host.initialize();
    await assert.rejects(host.request('migrate_store', { from_version: 1 }), message);
  }
});

test('A failed write that the step has handled does not fail the migration', async (t) => {
  const host = await FakeHost.start(t, withStep("await mgr.store.set('a', '1').catch(() => {});"), { answers: { set_store: refuse } });
  await host.initialize();
  assert.deepEqual(await host.request('migrate_store', { from_version: 1 }), {});
});
