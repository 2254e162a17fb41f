'use strict';

const { HostError } = require('./errors.js');

const NESTED = 'transactions cannot be nested; pass the store of the outer transaction to the code that needs it';

/**
 * @typedef {{get(key: string): string | undefined, keys(prefix: string): string[]}} Stored
 * @typedef {{writes: Map<string, string | null>, isRunning: boolean}} Run One call of a transaction's function.
 */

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
      throw new Error('this transaction has ended; use its store only inside its function, and await all work there');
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

/** Replaces AsyncLocalStorage on Jint, which has none. It follows a function only until its first `await`. */
class SyncLocalStorage {
  /** @type {Run | undefined} */
  #value;

  getStore() {
    return this.#value;
  }

  /** @template T @param {Run} value @param {() => T} action */
  run(value, action) {
    this.#value = value;
    try {
      return action();
    } finally {
      this.#value = undefined;
    }
  }
}

/** @returns {Pick<SyncLocalStorage, 'getStore' | 'run'>} */
function createContext() {
  try {
    return new (require('node:async_hooks').AsyncLocalStorage)();
  } catch {
    return new SyncLocalStorage();
  }
}

/**
 * Runs one module's functions as transactions. The host does the locking, the limits, the timeout and the commit.
 * It is created at the first transaction, because AsyncLocalStorage slows down every promise of the process.
 */
class Transactions {
  #stored;
  #call;
  #context = createContext();

  /** @type {Run | undefined} The function whose transaction the host has begun last. */
  #latest;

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
    if (this.#context.getStore()?.isRunning) {
      throw new Error(NESTED);
    }
    const possibleOuter = this.#context instanceof SyncLocalStorage ? this.#latest : undefined;
    const { transaction } = await this.#call('begin_transaction', {});
    const run = { writes: new Map(), isRunning: false };
    this.#latest = run;
    try {
      // The host has aborted that transaction. If this one is a part of it, it must not be stored alone.
      if (possibleOuter?.isRunning) {
        throw new HostError('ETIMEDOUT', `nothing was stored, because the function of an earlier transaction has timed out; ${NESTED}`);
      }
      const result = await this.#collect(run, action);
      await this.#call('end_transaction', { transaction, writes: Object.fromEntries(run.writes) });
      return result;
    } catch (error) {
      this.#call('end_transaction', { transaction }).catch(() => { /* The host aborts it at its timeout. */ });
      throw error;
    }
  }

  /** @template T @param {Run} run @param {(store: TransactionStore) => T} action */
  async #collect(run, action) {
    run.isRunning = true;
    try {
      return await this.#context.run(run, () => action(new TransactionStore(this.#stored, run)));
    } finally {
      run.isRunning = false;
    }
  }
}

module.exports = { Transactions };
