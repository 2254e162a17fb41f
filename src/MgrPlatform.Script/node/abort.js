'use strict';

const ABORT = Symbol('abort');
const named = (name, message, more = {}) => Object.assign(new Error(message), { name }, more);

class Signal {
  aborted = false;
  reason = undefined;
  onabort = null;
  /** @type {Set<Function>} */
  #listeners;

  static abort(reason) { return new Signal()[ABORT](reason); }

  /** @param {number} ms */
  static timeout(ms) {
    const signal = new Signal();
    setTimeout(() => signal[ABORT](named('TimeoutError', 'The operation was aborted due to timeout')), ms);
    return signal;
  }

  /** @param {Signal[]} signals */
  static any(signals) {
    const signal = new Signal();
    const follow = () => {
      signals.forEach((source) => source.removeEventListener('abort', follow));
      return signal[ABORT](signals.find((source) => source.aborted).reason);
    };
    signals.forEach((source) => source.addEventListener('abort', follow));
    return signals.some((source) => source.aborted) ? follow() : signal;
  }

  addEventListener(type, listener) { (this.#listeners ??= new Set()).add(listener); }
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

  abort(reason) { this.signal[ABORT](reason); }
};
exports.abortError = (signal) => named('AbortError', 'The operation was aborted', { code: 'ABORT_ERR', cause: signal.reason });
