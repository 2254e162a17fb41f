'use strict';

// Makes `request.stream`: a Readable on Node.js, and an async iterable on Jint, which has no Readable.

const { Readable } = require('node:stream');

/** @typedef {InstanceType<typeof import('./streams.js').IncomingStream>} IncomingStream */
/** @typedef {Pick<IncomingStream, 'read' | 'cancel' | 'onFail'>} Source */

const CLOSED = 'the handler has closed it';

/** @param {Buffer} body @returns {Source} */
function wholeSource(body) {
  let rest = body.length > 0 ? body : null;
  /** @type {Error | undefined} */
  let error;
  return {
    async read() {
      if (error !== undefined) {
        throw error;
      }
      const chunk = rest;
      rest = null;
      return chunk;
    },
    cancel(reason) {
      error ??= rest === null ? undefined : new Error(`the request's body is incomplete: ${reason}`);
    },
    onFail() {},
  };
}

/** @param {Source} source */
function toReadable(source) {
  const readable = new Readable({
    read() {
      source.read().then((chunk) => this.push(chunk), (error) => this.destroy(error));
    },
    destroy(error, done) {
      source.cancel(CLOSED);
      done(error);
    },
  });
  source.onFail = (error) => readable.destroy(error);
  // A client that disconnects must not restart the module. Iterators and pipelines still get the error.
  return readable.on('error', () => {});
}

/** Unlike a generator, it fails again after an error, instead of ending. @param {Source} source @returns {AsyncIterable<Buffer>} */
function toIterable(source) {
  return {
    [Symbol.asyncIterator]: () => ({
      async next() {
        const value = await source.read();
        return value === null ? { done: true, value: undefined } : { done: false, value };
      },
      async return() {
        source.cancel(CLOSED);
        return { done: true, value: undefined };
      },
    }),
  };
}

/** @param {Source | undefined} incoming @param {Buffer} body The body if there is no stream. */
function createRequestStream(incoming, body) {
  return (Readable === undefined ? toIterable : toReadable)(incoming ?? wholeSource(body));
}

module.exports = { createRequestStream };
