'use strict';

/** @typedef {string | symbol} EventName */
/** @typedef {(...args: any[]) => unknown} Listener */

class EventEmitter {
  /** @type {Map<EventName, {listener: Listener, once: boolean}[]>} Lists are replaced, never changed: one may be in use. */
  #events = new Map();

  static EventEmitter = EventEmitter;

  /** @param {EventEmitter} emitter @param {string} name @returns {Promise<unknown[]>} */
  static once = (emitter, name) => new Promise((resolve, reject) => {
    emitter.once(name, (...args) => {
      emitter.off('error', reject);
      resolve(args);
    }).once('error', reject);
  });

  /** @template {EventEmitter} T @this {T} @param {EventName} name @param {Listener} listener @returns {T} */
  on(name, listener, once = false) {
    this.#events.set(name, [...this.#of(name), { listener, once }]);
    return this;
  }

  /** @param {EventName} name @param {Listener} listener */
  off(name, listener) {
    const last = this.#of(name).findLast((entry) => entry.listener === listener);
    this.#events.set(name, this.#of(name).filter((entry) => entry !== last));
    return this;
  }

  /** @param {EventName} [name] */
  removeAllListeners(name) {
    (name === undefined ? [...this.#events.keys()] : [name]).forEach((each) => this.#events.delete(each));
    return this;
  }

  /** @param {EventName} name @param {unknown[]} args */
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

  /** @template {EventEmitter} T @this {T} @param {EventName} name @param {Listener} listener @returns {T} */
  once(name, listener) { return this.on(name, listener, true); }
  /** @param {EventName} name @param {Listener} listener */
  addListener(name, listener) { return this.on(name, listener); }
  /** @param {EventName} name @param {Listener} listener */
  removeListener(name, listener) { return this.off(name, listener); }
  /** @param {EventName} name */
  listeners(name) { return this.#of(name).map((entry) => entry.listener); }
  /** @param {EventName} name */
  listenerCount(name) { return this.#of(name).length; }
  setMaxListeners() { return this; }
  /** @param {EventName} name */
  #of(name) { return this.#events.get(name) ?? []; }
}

module.exports = EventEmitter;
