'use strict';

const { currentFlow, runInFlow, watchFlow } = require('./flow.js');

const NESTED = 'transactions cannot be nested; pass the store of the outer transaction to the code that needs it';
const PENDING = "nothing was stored, because the transaction's function returned while work that may use its store was still pending; "
  + 'await that work in the function, as in await Promise.all(items.map(...))';
const WAITS_MS = [10, 20, 40, 80, 160, 320];

/**
 * @typedef {{get(key: string): string | undefined, keys(prefix: string): string[]}} Stored
 * @typedef {{id: number, writes: Map<string, string | null>, isRunning: boolean, isUsedLate: boolean, isComplete?: boolean}} Run
 *   One call of a function.
 * @typedef {ReturnType<typeof watchFlow>} Watch
 */

/** Errors of work that a failed transaction has left behind. Its caller gets the failure, so they need no handler. */
const reported = new WeakSet();

/** @param {any} error */
const isReportedByTransaction = (error) => reported.has(error);

/** The store of a transaction's function: its own writes on top of the module's store. */
class TransactionStore {
  #stored;
  #run;

  /** @param {Stored} stored @param {Run} run */
  constructor(stored, run) {
    this.#stored = stored;
    this.#run = run;
  }

  get #writes() {
    if (!this.#run.isRunning) {
      this.#run.isUsedLate = true;
      const error = new Error('this transaction has ended; use its store only inside its function, and await all work there');
      if (!this.#run.isComplete) {
        reported.add(error);
      }
      throw error;
    }
    return this.#run.writes;
  }

  /** @param {string} key */
  get(key) {
    return this.#writes.has(key) ? this.#writes.get(key) ?? undefined : this.#stored.get(key);
  }

  /** @param {string} key */
  getJson(key) {
    const text = this.get(key);
    return text === undefined ? undefined : JSON.parse(text);
  }

  /** @param {string} key */
  has(key) {
    return this.get(key) !== undefined;
  }

  keys(prefix = '') {
    const written = [...this.#writes.keys()].filter((key) => key.startsWith(prefix));
    const stored = this.#stored.keys(prefix);
    return written.length === 0 ? stored : [...new Set([...stored, ...written])].filter((key) => this.has(key)).sort();
  }

  entries(prefix = '') {
    return this.keys(prefix).map((key) => [key, this.get(key)]);
  }

  /** @param {string} key @param {string} value */
  set(key, value) {
    if (typeof value !== 'string') {
      throw new TypeError(`store.set("${key}"): the value must be a string; use setJson for anything else`);
    }
    return this.#write(key, value);
  }

  /** @param {string} key @param {unknown} value */
  setJson(key, value) {
    return this.#write(key, JSON.stringify(value) ?? null);
  }

  /** @param {string} key */
  delete(key) {
    return this.#write(key, null);
  }

  transaction() {
    throw new Error(NESTED);
  }

  /**
   * Throws instead of rejecting, so that a failed write aborts the transaction even if it is not awaited.
   * @param {string} key @param {string | null} value
   */
  #write(key, value) {
    if (typeof key !== 'string') {
      throw new TypeError(`a key of the store must be a string, but its type is ${typeof key}`);
    }
    this.#writes.set(key, value);
    return Promise.resolve();
  }
}

/** Runs one module's functions as transactions. The host does the locking, the limits, the timeout and the commit. */
class Transactions {
  #stored;
  #call;

  /** @param {Stored} stored @param {(method: string, params: object) => Promise<any>} call */
  constructor(stored, call) {
    this.#stored = stored;
    this.#call = call;
  }

  /** @template T @param {(store: TransactionStore) => T} action @returns {Promise<Awaited<T>>} */
  async run(action) {
    if (typeof action !== 'function') {
      throw new TypeError('store.transaction needs a function, as in store.transaction(async (store) => { ... })');
    }
    if (currentFlow()?.transaction?.isRunning) {
      throw new Error(NESTED);
    }
    const { transaction } = await this.#call('begin_transaction', { ...currentFlow()?.cause });
    const run = { id: transaction, writes: new Map(), isRunning: true, isUsedLate: false };
    /** @type {Watch | undefined} */
    let watch;
    try {
      const started = this.#start(run, action);
      ({ watch } = started);
      const result = await started.result;
      await ensureComplete(run, watch);
      watch.stop();
      await this.#call('end_transaction', { transaction, writes: Object.fromEntries(run.writes) });
      return result;
    } catch (error) {
      watch?.stop();
      this.#call('end_transaction', { transaction }).catch(() => { /* The host aborts it at its timeout. */ });
      throw error;
    }
  }

  /**
   * No variable may keep the store after the function has returned, or `ensureComplete` would take that for pending work.
   * @template T @param {Run} run @param {(store: TransactionStore) => T} action
   */
  #start(run, action) {
    const flow = { ...currentFlow(), transaction: run };
    const stores = [new TransactionStore(this.#stored, run)];
    const watch = watchFlow(flow, stores[0]);
    const call = async () => {
      try {
        return await runInFlow(flow, () => action(/** @type {TransactionStore} */ (stores.pop())));
      } finally {
        run.isRunning = false;
      }
    };
    return { watch, result: call() };
  }
}

/**
 * Throws if work that the function has not awaited uses the store, or still can after a short wait. Other work may go on.
 * @param {Run} run @param {Watch} watch
 */
async function ensureComplete(run, watch) {
  await new Promise(setImmediate);
  let mayWrite = watch.isPending();
  for (let step = 0; step < WAITS_MS.length && mayWrite && !run.isUsedLate; step++) {
    await new Promise((resolve) => { setTimeout(resolve, WAITS_MS[step]); });
    mayWrite = watch.isPending() && watch.isReachable();
  }
  if (mayWrite || run.isUsedLate) {
    throw new Error(PENDING);
  }
  run.isComplete = true;
}

module.exports = { Transactions, isReportedByTransaction };
