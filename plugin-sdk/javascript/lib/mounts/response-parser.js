'use strict';

const { addHeader } = require('./messages.js');

const NEWLINE = 0x0a;

/** Takes apart one HTTP/1.1 response. Node.js has written it, so it is not validated. */
class ResponseParser {
  status = 0;
  /** @type {Record<string, string>} */
  headers = {};
  hasHead = false;
  #line = '';
  #isChunked = false;
  #hasLastChunk = false;
  #dataLeft = 0;

  /** @param {Buffer} bytes @param {Buffer[]} body Gets the pieces of `bytes` that belong to the body. */
  parse(bytes, body) {
    for (let at = 0; at < bytes.length;) {
      if (this.#dataLeft > 0) {
        const piece = bytes.subarray(at, at + this.#dataLeft);
        body.push(piece);
        this.#dataLeft -= piece.length;
        at += piece.length;
        continue;
      }
      const end = bytes.indexOf(NEWLINE, at);
      this.#line += bytes.toString('latin1', at, end === -1 ? bytes.length : end);
      if (end === -1) {
        return;
      }
      this.#takeLine(this.#line.slice(0, -1));
      this.#line = '';
      at = end + 1;
    }
  }

  /** @param {string} line */
  #takeLine(line) {
    if (this.hasHead) {
      if (line !== '' && !this.#hasLastChunk) { // Trailers are dropped.
        this.#dataLeft = Number.parseInt(line, 16);
        this.#hasLastChunk = this.#dataLeft === 0;
      }
    } else if (this.status === 0) {
      this.status = Number(line.slice(9, 12));
    } else if (line !== '') {
      this.#takeHeader(line);
    } else if (this.status < 200) { // An interim response, such as early hints, cannot be passed on.
      this.status = 0;
      this.headers = {};
    } else {
      this.hasHead = true;
      this.#dataLeft = this.#isChunked ? 0 : Infinity;
    }
  }

  /** @param {string} line */
  #takeHeader(line) {
    const colon = line.indexOf(':');
    const name = line.slice(0, colon).toLowerCase();
    const value = line.slice(colon + 1).trim();
    if (name === 'transfer-encoding') {
      this.#isChunked ||= /\bchunked\b/i.test(value);
    } else if (name !== 'connection') {
      addHeader(this.headers, name, value);
    }
  }
}

module.exports = { ResponseParser };
