'use strict';

const assert = require('node:assert/strict');
const { test } = require('node:test');
const { SortedKeys } = require('../lib/sorted-keys.js');
const { Store } = require('../lib/store.js');
const { isReportedByTransaction } = require('../lib/transactions.js');

/** A store whose host accepts every call at once. `ends` gets the parameters of each `end_transaction`. */
function open() {
  const ends = [];
  const store = new Store({ a: '1', 'b/2': '2', 'b/1': '1' }, async (method, params) => {
    if (method === 'end_transaction') {
      ends.push(params);
    }
    return { transaction: 1 };
  });
  return { store, ends };
}

test('The index agrees with a sorted array while its blocks split and disappear', () => {
  const expected = new Set(Array.from({ length: 600 }, (_, n) => `${n * 5}`));
  const index = new SortedKeys(expected);
  const check = () => ['', '1', '25', '2999', '!', 'z'].forEach((prefix) =>
    assert.deepEqual(index.withPrefix(prefix), [...expected].filter((key) => key.startsWith(prefix)).sort()));
  const keys = Array.from({ length: 3000 }, (_, n) => `${(n * 7) % 3000}`);
  for (const key of keys.filter((one) => !expected.has(one))) {
    expected.add(key);
    index.add(key);
  }
  check();
  for (const [n, key] of keys.entries()) {
    expected.delete(key);
    index.delete(key);
    if (n % 500 === 499) {
      check();
    }
  }
  index.add('again');
  assert.deepEqual(index.withPrefix(''), ['again']);
});

test('A listing follows pushes and writes', async () => {
  const { store } = open();
  assert.deepEqual(store.keys('b/'), ['b/1', 'b/2']);
  store.apply({ set: { 'b/1': 'new', 'b/0': 'new', b: '', b0: '' }, removed: ['b/2', 'b/missing'] });
  await store.set('b/3', 'own');
  assert.deepEqual(store.entries('b/'), [['b/0', 'new'], ['b/1', 'new'], ['b/3', 'own']]);
});

test('A push overtakes only the writes that were pending before it', async () => {
  const responses = [];
  const store = new Store({}, () => new Promise((resolve) => { responses.push(resolve); }));
  const first = store.set('a', 'first');
  store.apply({ set: { a: 'pushed' } });
  const second = store.set('a', 'second');
  responses[0]();
  await first;
  assert.equal(store.get('a'), 'pushed');
  responses[1]();
  await second;
  assert.equal(store.get('a'), 'second');
});

test('Only the function sees its writes, and its store ends with it', async () => {
  const { store, ends } = open();
  const ended = await store.transaction(async (own) => {
    await own.setJson('b/0', [7]);
    await own.delete('b/1');
    assert.deepEqual([own.getJson('b/0'), own.has('b/1'), own.get('a')], [[7], false, '1']);
    assert.deepEqual(own.entries('b/'), [['b/0', '[7]'], ['b/2', '2']]);
    assert.deepEqual(store.keys('b/'), ['b/1', 'b/2']);
    return own;
  });
  assert.deepEqual(ends, [{ transaction: 1, writes: { 'b/0': '[7]', 'b/1': null } }]);
  for (const use of [() => ended.get('a'), () => ended.keys(), () => ended.set('a', 'late')]) {
    assert.throws(use, /has ended/);
  }
});

test('An invalid write aborts the transaction even if it is not awaited', async () => {
  const { store, ends } = open();
  await assert.rejects(store.transaction((own) => { own.set('a', 2); }), /must be a string/);
  await assert.rejects(store.transaction((own) => { own.set(1, '2'); }), /must be a string/);
  assert.deepEqual(ends, [{ transaction: 1 }, { transaction: 1 }]);
});

test('A nested transaction fails, also after an await', async () => {
  const { store, ends } = open();
  for (const choose of [(own) => own, () => store]) {
    await assert.rejects(store.transaction(async (own) => {
      await new Promise(setImmediate);
      await choose(own).transaction((inner) => inner.set('a', 'nested'));
    }), /cannot be nested/);
  }
  assert.deepEqual(ends, [{ transaction: 1 }, { transaction: 1 }]);
});

test('Work that outlives the function can run its own transaction', async () => {
  const { store } = open();
  const { later } = await store.transaction(() => ({ later: new Promise(setImmediate).then(() => store.transaction(() => 5)) }));
  assert.equal(await later, 5);
});

test('A function that returns before its writes stores nothing', async () => {
  const { promise: never } = globalThis.pendingForever = Promise.withResolvers();
  let timer;
  const late = (own) => () => assert.throws(() => own.set('credit', '5'), isReportedByTransaction); // So the module keeps running.
  for (const leave of [
    (own) => Promise.resolve().then().then().then().then().then(late(own)),
    (own) => new Promise(setImmediate).then(() => new Promise(setImmediate)).then(late(own)),
    (own) => never.then(late(own)),
    (own) => { timer = setTimeout(late(own), 3_600_000); },
  ]) {
    const { store, ends } = open();
    await assert.rejects(store.transaction((own) => { own.set('debit', '5'); leave(own); }), /still pending/);
    assert.deepEqual(ends, [{ transaction: 1 }]);
  }
  clearTimeout(timer);
});

test('Writes that are not awaited are stored, and so are those of a function that leaves other work behind', async () => {
  const { store, ends } = open();
  const timers = [];
  const timeout = () => new Promise((resolve) => { timers.push(setTimeout(resolve, 3_600_000)); });
  await store.transaction((own) => { own.set('a', '2'); own.set('b', '2'); });
  await store.transaction((own) => Promise.race([own.set('a', '3'), timeout()]));
  timers.forEach(clearTimeout);
  assert.deepEqual(ends.map((end) => end.writes), [{ a: '2', b: '2' }, { a: '3' }]);
});
