'use strict';

const { request } = require('./http.js');

/** @typedef {import('./incoming.js') & {statusCode: number, statusMessage: string, headers: Record<string, string>}} Reply */

/** The body is read whole. @param {string | URL} url @param {Record<string, any>} [options] */
exports.fetch = (url, { method, headers = {}, body, signal, redirect = 'follow' } = {}) => new Promise((resolve, reject) => {
  /** @param {Error} cause */
  const failed = (cause) => reject(signal?.aborted ? signal.reason : new TypeError('fetch failed', { cause }));
  const isForm = body instanceof URLSearchParams;
  const type = isForm ? 'application/x-www-form-urlencoded' : typeof body === 'string' ? 'text/plain' : undefined;
  const all = { ...type && { 'content-type': `${type};charset=UTF-8` }, ...Array.isArray(headers) ? Object.fromEntries(headers) : headers };
  request(String(url), { method, headers: all, signal, follows: redirect === 'follow' }, (/** @type {Reply} */ response) => {
    /** @type {Uint8Array[]} */
    const parts = [];
    response.on('data', (part) => parts.push(part)).on('error', failed).on('end', () => resolve({
      status: response.statusCode,
      statusText: response.statusMessage,
      ok: response.statusCode >= 200 && response.statusCode < 300,
      headers: { get: (/** @type {string} */ name) => response.headers[name.toLowerCase()] ?? null },
      arrayBuffer: async () => Buffer.concat(parts).buffer,
      text: async () => Buffer.concat(parts).toString(),
      json: async () => JSON.parse(Buffer.concat(parts).toString()),
    }));
  }).on('error', failed).end(isForm ? String(body) : body ?? '');
});
