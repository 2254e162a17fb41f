'use strict';

class EventEmitter {
  /** @type {Map<string | symbol, {listener: Function, once: boolean}[]>} Lists are replaced, never changed: one may be in use. */
  #events = new Map();

  static EventEmitter = EventEmitter;

  /** @param {EventEmitter} emitter @param {string} name @returns {Promise<unknown[]>} */
  static once = (emitter, name) => new Promise((resolve, reject) => {
    emitter.once(name, (...args) => {
      emitter.off('error', reject);
      resolve(args);
    }).once('error', reject);
  });

  on(name, listener, once = false) {
    this.#events.set(name, [...this.#of(name), { listener, once }]);
    return this;
  }

  off(name, listener) {
    const last = this.#of(name).findLast((entry) => entry.listener === listener);
    this.#events.set(name, this.#of(name).filter((entry) => entry !== last));
    return this;
  }

  removeAllListeners(name) {
    (name === undefined ? [...this.#events.keys()] : [name]).forEach((each) => this.#events.delete(each));
    return this;
  }

  emit(name, ...args) {
    const entries = this.#of(name);
    if (name === 'error' && entries.length === 0) {
      throw args[0];
    }
    for (const entry of entries) {
      if (entry.once) {
        this.#events.set(name, this.#of(name).filter((other) => other !== entry));
      }
      entry.listener.apply(this, args);
    }
    return entries.length > 0;
  }

  once(name, listener) { return this.on(name, listener, true); }
  addListener(name, listener) { return this.on(name, listener); }
  removeListener(name, listener) { return this.off(name, listener); }
  listeners(name) { return this.#of(name).map((entry) => entry.listener); }
  listenerCount(name) { return this.#of(name).length; }
  setMaxListeners() { return this; }
  #of(name) { return this.#events.get(name) ?? []; }
}

module.exports = EventEmitter;
