'use strict';

const { Buffer } = require('node:buffer');
const { Duplex } = require('node:stream');
const { ResponseParser } = require('./response-parser.js');

/**
 * The connection that an http.Server gets for one request. A write is finished when the next chunk is requested, so the application
 * sees the client's backpressure. It has no `remoteAddress`, because an application may trust a loopback address.
 */
class MemorySocket extends Duplex {
  #parser = new ResponseParser();
  /** @type {Buffer[]} */
  #body = [];
  /** @type {((error?: Error) => void) | undefined} */
  #finishWrite;
  #isComplete = false;
  /** @type {{error: unknown} | undefined} Anything can be thrown, even undefined. */
  #failure;
  #wakeReader = () => {};
  #wakeSender = () => {};
  /** @type {NodeJS.Timeout | undefined} */
  #idle;

  /** @param {boolean} encrypted Whether the client uses TLS. */
  constructor(encrypted) {
    super();
    this.encrypted = encrypted;
  }

  /** Passes bytes of the request to the server, and waits until it wants more. @param {Uint8Array | string} data */
  async send(data) {
    this.#idle?.refresh();
    if (!this.push(data) && !this.destroyed) {
      await new Promise((resolve) => { this.#wakeSender = () => resolve(undefined); });
    }
  }

  /** @returns {Promise<{status: number, headers: Record<string, string>}>} */
  async readHead() {
    while (!this.#parser.hasHead) {
      if (this.#isComplete) {
        throw new Error('the application has ended its response without a status of 200 or above');
      }
      await this.#waitForWrite();
    }
    return this.#parser;
  }

  /** @returns {Promise<{done: boolean, value?: Buffer}>} */
  async readChunk() {
    while (this.#body.length === 0 && !this.#isComplete) {
      await this.#waitForWrite();
    }
    const pieces = this.#body.splice(0);
    return { done: pieces.length === 0, value: pieces.length > 1 ? Buffer.concat(pieces) : pieces[0] };
  }

  /** The server has written the whole response. */
  complete() {
    this.#isComplete = true;
    this.#wakeReader();
  }

  /** Closes the connection. A response that is incomplete fails with the first error. @param {unknown} error */
  fail(error) {
    this.#failure ??= { error };
    this.destroy();
  }

  #waitForWrite() {
    if (this.destroyed) {
      throw (this.#failure ?? { error: new Error('the application has closed the connection before the end of its response') }).error;
    }
    const changed = new Promise((resolve) => { this.#wakeReader = () => resolve(undefined); });
    this.#releaseWriter();
    return changed;
  }

  /** @param {Error} [error] */
  #releaseWriter(error) {
    const finish = this.#finishWrite;
    this.#finishWrite = undefined;
    finish?.(error);
  }

  _read() {
    this.#wakeSender();
  }

  /** @param {{chunk: Buffer}[]} chunks @param {(error?: Error) => void} done */
  _writev(chunks, done) {
    this.#idle?.refresh();
    chunks.forEach(({ chunk }) => this.#parser.parse(chunk, this.#body));
    this.#finishWrite = done;
    this.#wakeReader();
  }

  /** @param {() => void} done */
  _final(done) {
    done();
    process.nextTick(() => this.destroy());
  }

  /** @param {Error | null} error @param {(error: Error | null) => void} done */
  _destroy(error, done) {
    clearTimeout(this.#idle);
    if (error) {
      this.#failure ??= { error };
    }
    if (this.#finishWrite !== undefined) {
      process.nextTick(() => this.#releaseWriter(Object.assign(new Error('write EPIPE'), { code: 'EPIPE' })));
    }
    this.#wakeReader();
    this.#wakeSender();
    done(error);
  }

  // Applications expect the remaining methods of a net.Socket.

  /** @param {number} ms @param {() => void} [onTimeout] */
  setTimeout(ms, onTimeout) {
    clearTimeout(this.#idle);
    this.#idle = ms > 0 && !this.destroyed ? setTimeout(() => this.emit('timeout'), ms).unref() : undefined;
    return onTimeout === undefined ? this : this.once('timeout', onTimeout);
  }

  setNoDelay() { return this; }
  setKeepAlive() { return this; }
  ref() { return this; }
  unref() { return this; }
  address() { return {}; }
}

module.exports = { MemorySocket };
