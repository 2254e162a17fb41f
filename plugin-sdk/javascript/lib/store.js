'use strict';

const { SortedKeys } = require('./sorted-keys.js');

/** The module's key/value store. Reads are local; a write is durable when its promise resolves. */
class Store {
  #call;
  #values;
  #index; // Built by the first listing, so that a start does not pay for it.
  #transactions;
  #pending = new Set(); // The promises of writes and transactions.
  #writing = new Map(); // By key: the number of its pending writes, and how often the host has pushed it meanwhile.

  constructor(values, call) {
    this.#values = new Map(Object.entries(values ?? {}));
    this.#call = call;
  }

  get(key) {
    return this.#values.get(key);
  }

  /** The value parsed as JSON; undefined when there is none. */
  getJson(key) {
    const text = this.#values.get(key);
    return text === undefined ? undefined : JSON.parse(text);
  }

  has(key) {
    return this.#values.has(key);
  }

  keys(prefix = '') {
    this.#index ??= new SortedKeys(this.#values.keys());
    return this.#index.withPrefix(String(prefix));
  }

  entries(prefix = '') {
    return this.keys(prefix).map((key) => [key, this.#values.get(key)]);
  }

  set(key, value) {
    if (typeof value !== 'string') {
      return Promise.reject(new TypeError(`store.set("${key}"): the value must be a string; use setJson for anything else`));
    }
    return this.#write(key, value);
  }

  setJson(key, value) {
    return this.#write(key, JSON.stringify(value) ?? null);
  }

  delete(key) {
    return this.#write(key, null);
  }

  async transaction(action) {
    this.#transactions ??= new (require('./transactions.js').Transactions)(this, this.#call);
    const done = this.#transactions.run(action);
    this.#pending.add(done);
    try {
      return await done;
    } finally {
      this.#pending.delete(done);
    }
  }

  /** Waits for the pending writes and transactions, and for those that their continuations begin. Rejects if one of them fails. */
  static async drain(store) {
    do {
      await Promise.all(store.#pending);
      await new Promise(setImmediate);
    } while (store.#pending.size > 0);
  }

  /** Takes over what the host pushed. */
  apply({ set = {}, removed = [] }) {
    for (const [key, value] of Object.entries(set)) {
      this.#push(key, value);
    }
    for (const key of removed) {
      this.#push(key, null);
    }
  }

  async #write(key, value) {
    const response = this.#call('set_store', { key, value });
    const writes = this.#writing.get(key) ?? { count: 0, pushes: 0 };
    const { pushes } = writes;
    writes.count++;
    this.#writing.set(key, writes);
    this.#pending.add(response);
    try {
      await response;
      // The host's echo is the truth, and may have brought a later value already; before it comes, the module must see its own.
      if (writes.pushes === pushes) {
        this.#keep(key, value);
      }
    } finally {
      this.#pending.delete(response);
      if (--writes.count === 0) {
        this.#writing.delete(key);
      }
    }
  }

  #push(key, value) {
    const writes = this.#writing.get(key);
    if (writes !== undefined) {
      writes.pushes++;
    }
    this.#keep(key, value);
  }

  #keep(key, value) {
    if (value !== null) {
      if (!this.#values.has(key)) {
        this.#index?.add(key);
      }
      this.#values.set(key, value);
    } else if (this.#values.delete(key)) {
      this.#index?.delete(key);
    }
  }
}

module.exports = { Store };
