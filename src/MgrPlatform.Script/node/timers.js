'use strict';

const { currentFlow, runInFlow, workOf } = require('./flow.js');
const native = require('./native');

/** @typedef {(...args: unknown[]) => void} Callback */

// A runner lives as long as its connection, so that no timer keeps it alive or lets it go.
class Timeout {
  #id = 0;
  #ms;
  #fire;
  #flow = currentFlow();

  /** @param {() => void} callback @param {number} ms @param {boolean} repeats */
  constructor(callback, ms, repeats) {
    this.#ms = ms;
    this.#fire = () => {
      if (repeats) {
        this.refresh();
      } else {
        workOf(this.#flow)?.delete(this);
      }
      runInFlow(this.#flow, callback);
    };
    this.#schedule();
  }

  refresh() {
    this.close();
    this.#schedule();
    return this;
  }

  close() {
    native.unschedule(this.#id);
    this.unref();
  }

  ref() { return this; }

  unref() {
    workOf(this.#flow)?.delete(this);
    return this;
  }

  #schedule() {
    this.#id = native.schedule(this.#ms, this.#fire);
    workOf(this.#flow)?.add(this);
  }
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
