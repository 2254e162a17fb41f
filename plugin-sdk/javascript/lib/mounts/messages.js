'use strict';

// What both kinds of mounted application need in order to read the host's request and to respond to it.

const { Buffer } = require('node:buffer');
const { bytesOf } = require('../streamed-bodies.js');

const WHOLE_BYTES = 256 * 1024;

/** @typedef {import('../routes.js').WireResponse} WireResponse */
/** @typedef {{done?: boolean, value?: unknown}} Item */
/** @typedef {{next(): Promise<Item>, close(): unknown}} Chunks The source may reuse a chunk's memory when `next` is called again. */

/** The path below the mount, with the query. @param {{path: string, query?: string}} mount */
const targetOf = ({ path, query }) => (query ? `${path}?${query}` : path);

/** @param {Record<string, any>} sent */
const userOf = (sent) => ({ caller: sent.caller, keyKind: sent.key_kind ?? 'unknown' });

/** Adds a header, or another value of it. @param {Record<string, string>} headers @param {string} name @param {string} value */
function addHeader(headers, name, value) {
  headers[name] = Object.hasOwn(headers, name) ? `${headers[name]}, ${value}` : value;
}

/**
 * A short body that is complete within this turn of the event loop is sent whole. Any other body is streamed, and so is one
 * that fails, because its status has been decided.
 * @param {number} status @param {Record<string, string>} headers @param {Chunks} chunks @returns {Promise<WireResponse>}
 */
async function respondWith(status, headers, chunks) {
  /** @type {Uint8Array[]} */
  const taken = [];
  let bytes = 0;
  /** @type {Promise<Item> | undefined} */
  let pending;
  /** @type {(item?: Item) => void} */
  let wake = () => {};
  const turn = setImmediate(() => wake());
  try {
    while (bytes <= WHOLE_BYTES) {
      const next = pending = chunks.next();
      /** @type {Item | undefined} */
      const item = await new Promise((resolve, reject) => {
        wake = resolve;
        next.then(resolve, reject);
      });
      if (item === undefined) {
        break;
      }
      if (item.done) {
        if (status !== 204 && status !== 304 && Number(headers['content-length'] ?? bytes) !== bytes) {
          break; // The host aborts a stream of the wrong length, so that the client does not take it for complete.
        }
        return { status, headers, body: taken.length === 1 ? taken[0] : Buffer.concat(taken) };
      }
      const chunk = bytesOf(item.value);
      pending = undefined;
      bytes += chunk.length;
      taken.push(bytes <= WHOLE_BYTES ? Buffer.from(chunk) : chunk);
    }
  } catch {
    // The stream gets the same error from `pending`.
  } finally {
    clearImmediate(turn);
  }
  return { status, headers, source: resume(taken, pending, chunks) };
}

/**
 * It is not a generator, whose `return` would wait for the next chunk.
 * @param {Uint8Array[]} taken @param {Promise<Item> | undefined} pending @param {Chunks} chunks
 */
function resume(taken, pending, chunks) {
  const first = [...taken.map((value) => ({ value })), ...(pending === undefined ? [] : [pending])];
  return { [Symbol.asyncIterator]: () => ({ next: () => first.shift() ?? chunks.next(), return: () => chunks.close() }) };
}

module.exports = { addHeader, respondWith, targetOf, userOf };
