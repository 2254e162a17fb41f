'use strict';

const { abortError } = require('./abort.js');

/** @template T @param {number} ms @param {T} [value] @param {{signal?: AbortSignal}} [options] @returns {Promise<T | undefined>} */
const sleep = (ms, value, { signal } = {}) => new Promise((resolve, reject) => {
  if (signal?.aborted) {
    throw abortError(signal);
  }
  const abort = () => {
    clearTimeout(timer);
    reject(abortError(/** @type {AbortSignal} */ (signal)));
  };
  const timer = setTimeout(() => {
    signal?.removeEventListener('abort', abort);
    resolve(value);
  }, ms);
  signal?.addEventListener('abort', abort);
});

module.exports = {
  setTimeout: sleep,
  /** @param {unknown} [value] */
  setImmediate: (value) => new Promise((resolve) => setImmediate(resolve, value)),
  /** @template T @param {number} ms @param {T} [value] @param {{signal?: AbortSignal}} [options] */
  async* setInterval(ms, value, options) {
    for (let next = performance.now() + ms; ; next = Math.max(next + ms, performance.now())) {
      yield await sleep(next - performance.now(), value, options);
    }
  },
};
