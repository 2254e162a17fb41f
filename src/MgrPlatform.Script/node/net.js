'use strict';

const native = require('./native');
const Incoming = require('./incoming.js');

class Socket extends Incoming {
  #socket;

  /** @param {{path?: string, host?: string, port?: number}} place */
  constructor({ path, host = 'localhost', port = 0 }) {
    super();
    this.#socket = native.connect(path ?? host, Number(port), () => this.emit('connect'), (error, bytes) => this.take(error, bytes));
    this.once('close', () => this.#socket.close());
  }

  get writableLength() { return this.#socket.waiting(); }

  /** @param {string | ArrayBufferView} data @param {string | (() => void)} [done] An encoding in its place is ignored. */
  write(data, done) {
    this.#socket.write(data, typeof done === 'function' ? done : undefined);
    return true;
  }

  /** @param {any[]} args Data and a callback, both optional. */
  end(...args) {
    const done = typeof args.at(-1) === 'function' ? args.pop() : () => {};
    args.slice(0, 1).forEach((data) => this.write(data));
    this.#socket.end(done);
    return this;
  }
}

/** @param {any[]} args Options, a path, or a port and a host, and then an optional callback. */
exports.connect = exports.createConnection = (...args) => {
  const connected = typeof args.at(-1) === 'function' ? args.pop() : () => {};
  const [place, host] = args;
  return new Socket(typeof place === 'object' ? place : isNaN(place) ? { path: place } : { port: place, host }).once('connect', connected);
};
exports.createServer = () => {
  throw new Error(`a server needs Node.js, and this module runs on Jint${process.env.MGRP_JINT_REASON ?? ''}`);
};
