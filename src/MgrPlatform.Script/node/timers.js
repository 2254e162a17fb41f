'use strict';

const native = require('./native');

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

const delay = (ms) => (ms >= 1 && ms < 2 ** 31 ? Number(ms) : 1);
const clear = (timer) => timer?.close?.();

module.exports = {
  setTimeout: (callback, ms, ...args) => new Timeout(() => callback(...args), delay(ms), false),
  setInterval: (callback, ms, ...args) => new Timeout(() => callback(...args), delay(ms), true),
  setImmediate: (callback, ...args) => new Timeout(() => callback(...args), 0, false),
  queueMicrotask: (callback) => void Promise.resolve().then(() => callback()),
  clearTimeout: clear,
  clearInterval: clear,
  clearImmediate: clear,
};
