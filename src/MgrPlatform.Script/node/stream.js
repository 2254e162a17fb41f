'use strict';

const EventEmitter = require('./events.js');

/** What a console writes to: each chunk is handed on at once. */
exports.Writable = class extends EventEmitter {
  /** @param {{write(chunk: unknown, encoding: string, done: (error?: Error) => void): void}} sink */
  constructor(sink) {
    super();
    /** @param {unknown} chunk */
    this.write = (chunk) => sink.write(chunk, 'utf8', (error) => error && this.emit('error', error));
  }
};
