'use strict';

const native = require('./native');

/** @typedef {(...args: unknown[]) => void} Callback */

// A runner lives as long as its connection, so that no timer keeps it alive or lets it go.
class Timeout {
  #id = 0;
  #ms;
  #fire;

  /** @param {() => void} callback @param {number} ms @param {boolean} repeats */
  constructor(callback, ms, repeats) {
    this.#ms = ms;
    this.#fire = !repeats ? callback : () => {
      this.refresh();
      callback();
    };
    this.#id = native.schedule(ms, this.#fire);
  }

  refresh() {
    this.close();
    this.#id = native.schedule(this.#ms, this.#fire);
    return this;
  }

  close() { native.unschedule(this.#id); }
  ref() { return this; }
  unref() { return this; }
}

/** @param {number} ms */
const delay = (ms) => (ms >= 1 && ms < 2 ** 31 ? Number(ms) : 1);
/** @param {Timeout} [timer] */
const clear = (timer) => timer?.close?.();

module.exports = {
  /** @param {Callback} callback @param {number} ms @param {unknown[]} args */
  setTimeout: (callback, ms, ...args) => new Timeout(() => callback(...args), delay(ms), false),
  /** @param {Callback} callback @param {number} ms @param {unknown[]} args */
  setInterval: (callback, ms, ...args) => new Timeout(() => callback(...args), delay(ms), true),
  /** @param {Callback} callback @param {unknown[]} args */
  setImmediate: (callback, ...args) => new Timeout(() => callback(...args), 0, false),
  /** @param {() => void} callback */
  queueMicrotask: (callback) => void Promise.resolve().then(() => callback()),
  clearTimeout: clear,
  clearInterval: clear,
  clearImmediate: clear,
};
