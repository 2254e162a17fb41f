'use strict';

const EventEmitter = require('./events.js');

/** The reading half of a socket or a response. It flows from the start: what nobody listens to is dropped. */
class Incoming extends EventEmitter {
  destroyed = false;
  /** @type {InstanceType<typeof TextDecoder> | undefined} */
  #decoder;

  /** @param {string} encoding */
  setEncoding(encoding) {
    this.#decoder = new TextDecoder(encoding, { ignoreBOM: true });
    return this;
  }

  resume() { return this; }

  /** @param {Error | null} [error] */
  destroy(error) {
    if (!this.destroyed) {
      this.destroyed = true;
      queueMicrotask(() => {
        try {
          if (error) {
            this.emit('error', error);
          }
        } finally {
          this.emit('close');
        }
      });
    }
    return this;
  }

  /** @param {Error | null} error @param {ArrayBuffer | null} [bytes] */
  take(error, bytes) {
    if (this.destroyed || error) {
      this.destroy(error);
    } else if (bytes) {
      this.emit('data', this.#decoder?.decode(bytes, { stream: true }) ?? Buffer.from(bytes));
    } else {
      this.emit('end');
      this.destroy();
    }
  }
}

module.exports = Incoming;
