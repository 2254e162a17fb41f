'use strict';

const ABORT = Symbol('abort');
/** @param {string} name @param {string} message @returns {Error} */
const named = (name, message, more = {}) => Object.assign(new Error(message), { name }, more);

class Signal {
  aborted = false;
  /** @type {Error | undefined} */
  reason = undefined;
  /** @type {Function | null} */
  onabort = null;
  /** @type {Set<Function> | undefined} */
  #listeners;

  /** @param {Error} [reason] */
  static abort(reason) { return new Signal()[ABORT](reason); }

  /** @param {number} ms */
  static timeout(ms) {
    const signal = new Signal();
    setTimeout(() => signal[ABORT](named('TimeoutError', 'The operation was aborted due to timeout')), ms).unref();
    return signal;
  }

  /** @param {Signal[]} signals */
  static any(signals) {
    const signal = new Signal();
    const follow = () => {
      signals.forEach((source) => source.removeEventListener('abort', follow));
      return signal[ABORT](signals.find((source) => source.aborted)?.reason);
    };
    signals.forEach((source) => source.addEventListener('abort', follow));
    return signals.some((source) => source.aborted) ? follow() : signal;
  }

  /** @param {string} type @param {Function} listener */
  addEventListener(type, listener) { (this.#listeners ??= new Set()).add(listener); }
  /** @param {string} type @param {Function} listener */
  removeEventListener(type, listener) { this.#listeners?.delete(listener); }

  throwIfAborted() {
    if (this.aborted) {
      throw this.reason;
    }
  }

  [ABORT](reason = named('AbortError', 'This operation was aborted')) {
    if (!this.aborted) {
      Object.assign(this, { aborted: true, reason });
      for (const listener of [this.onabort, ...this.#listeners ?? []]) {
        listener?.call(this, { type: 'abort', target: this });
      }
    }
    return this;
  }
}

exports.AbortSignal = Signal;
exports.AbortController = class {
  signal = new Signal();

  /** @param {Error} [reason] */
  abort(reason) { this.signal[ABORT](reason); }
};
/** @param {AbortSignal} signal */
exports.abortError = (signal) => named('AbortError', 'The operation was aborted', { code: 'ABORT_ERR', cause: signal.reason });
