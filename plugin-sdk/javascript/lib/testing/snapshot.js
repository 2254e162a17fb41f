'use strict';

const { Buffer } = require('node:buffer');
const fs = require('node:fs');
const { pipeline } = require('node:stream');
const { createGunzip } = require('node:zlib');

const FORMAT = 1;
const BLOCK = 512;
const GZIP_HEADER = 10;
const MIB = 1024 * 1024;
const LIMITS = { header: MIB, document: 256 * MIB, other: 512 * MIB, total: 2048 * MIB };
const HEADER = 'snapshot.json';
const METADATA = 'metadata.json';
const DOCUMENT = /^documents\/(.+)\.json$/;
const FOREIGN = 'it is not a snapshot; create one with "mgrp snapshot"';
const TRUNCATED = 'the file is truncated or corrupt; copy it again';

/** What Git, a browser or a ticket system may deliver in a snapshot's place, by its first bytes. */
const MISTAKES = [
  ['version https://git-lfs', 'it is a Git LFS pointer; run "git lfs pull"'],
  ['snapshot.json\0', 'it has been decompressed; compress it again with gzip'],
  ['PK\x03\x04', 'it is a zip archive; extract the snapshot from it first'],
];

/** @typedef {{format: number, created: string, fsid: string, ceph_version: string, entries: Record<string, number>}} Header */
/** @typedef {{header: Header, documents: Record<string, unknown>, metadata: Record<string, Record<string, string>>}} Snapshot */

/** Reads exact numbers of bytes from a stream. */
class ByteReader {
  #chunks;
  /** @type {Buffer} */
  #rest = Buffer.alloc(0);
  position = 0;

  /** @param {AsyncIterable<Buffer>} stream */
  constructor(stream) {
    this.#chunks = stream[Symbol.asyncIterator]();
  }

  /** Memory grows with what the file really holds, not with the size that it claims. @param {number} length @param {boolean} keep */
  async read(length, keep = true) {
    const parts = [];
    for (let missing = length; missing > 0;) {
      if (this.#rest.length === 0 && !await this.#fill()) {
        throw new Error(this.position < BLOCK ? FOREIGN : TRUNCATED);
      }
      const part = this.#rest.subarray(0, missing);
      this.#rest = this.#rest.subarray(part.length);
      missing -= part.length;
      if (keep) {
        parts.push(part);
      }
    }
    this.position += length;
    return Buffer.concat(parts);
  }

  /** Reads past the archive's padding, because gzip verifies its checksum only at the end. */
  async finish() {
    for (let padding = 0; await this.#fill(); padding += this.#rest.length) {
      if (padding > MIB) {
        throw new Error(TRUNCATED);
      }
    }
  }

  async #fill() {
    const { done, value } = await this.#chunks.next();
    this.#rest = value ?? this.#rest;
    return !done;
  }
}

/**
 * Reads the documents of a file that `mgrp snapshot` wrote. Each is parsed when it is first used, because some are large.
 * @param {string | URL} file
 * @returns {Promise<Snapshot>}
 */
async function readSnapshot(file) {
  const source = fs.createReadStream(file);
  const stream = pipeline(source, createGunzip(), () => { /* The reader below gets the error. */ });
  const reader = new ByteReader(stream);
  let start = '';
  source.once('data', (chunk) => {
    start = chunk.slice(0, BLOCK).toString();
  });
  try {
    return await readArchive(reader);
  } catch (error) {
    const { code, message } = /** @type {NodeJS.ErrnoException} */ (error);
    const isForeign = /incorrect header|unknown compression/.test(message) || source.bytesRead < GZIP_HEADER;
    const foreign = MISTAKES.find(([bytes]) => start.startsWith(bytes))?.[1] ?? FOREIGN;
    const reason = !code?.startsWith('Z_') ? message : isForeign ? foreign : TRUNCATED;
    throw new Error(`cannot load the snapshot ${file}: ${reason}`, { cause: error });
  } finally {
    stream.destroy();
  }
}

/** @param {ByteReader} reader @returns {Promise<Snapshot>} */
async function readArchive(reader) {
  const first = await readEntryHead(reader);
  if (first?.name !== HEADER || !(first.size <= LIMITS.header)) {
    throw new Error(FOREIGN);
  }
  const header = parseHeader(await readContent(reader, first.size, true));
  const missing = new Set(Object.keys(header.entries));
  const snapshot = { header, documents: {}, metadata: {} };
  for (let entry = await readEntryHead(reader); entry !== undefined; entry = await readEntryHead(reader)) {
    const document = DOCUMENT.exec(entry.name)?.[1];
    const isWanted = document !== undefined || entry.name === METADATA;
    checkSize(entry, isWanted ? LIMITS.document : LIMITS.other, reader.position);
    const content = await readContent(reader, entry.size, isWanted);
    missing.delete(entry.name);
    if (document !== undefined) {
      defineLazily(snapshot.documents, document, content);
    } else if (isWanted) {
      snapshot.metadata = JSON.parse(content.toString('utf8'));
    }
  }
  await reader.finish();
  if (missing.size > 0) {
    throw new Error(TRUNCATED);
  }
  return snapshot;
}

/** The name and size in a tar header, or undefined at the end of the archive. @param {ByteReader} reader */
async function readEntryHead(reader) {
  const block = await reader.read(BLOCK);
  const field = (/** @type {number} */ start, /** @type {number} */ length) => block.toString('utf8', start, start + length).split('\0')[0];
  const octal = field(124, 12).trim();
  return block[0] === 0 ? undefined : { name: field(0, 100), size: /^[0-7]+$/.test(octal) ? parseInt(octal, 8) : NaN };
}

/** @param {ByteReader} reader @param {number} size @param {boolean} keep */
async function readContent(reader, size, keep) {
  const content = await reader.read(size, keep);
  await reader.read((BLOCK - size % BLOCK) % BLOCK, false);
  return content;
}

/** @param {{name: string, size: number}} entry @param {number} limit @param {number} position */
function checkSize({ name, size }, limit, position) {
  if (Number.isNaN(size)) {
    throw new Error(TRUNCATED);
  }
  if (size > limit) {
    throw new Error(`its entry ${JSON.stringify(name)} is larger than the limit of ${limit / MIB} MiB`);
  }
  if (position + size > LIMITS.total) {
    throw new Error(`its contents are larger than the limit of ${LIMITS.total / MIB} MiB`);
  }
}

/** @param {Buffer} content @returns {Header} */
function parseHeader(content) {
  let header;
  try {
    header = JSON.parse(content.toString('utf8'));
  } catch (error) {
    throw new Error(FOREIGN, { cause: error });
  }
  if (header?.kind !== 'mgrp-snapshot' || !Number.isInteger(header.format) || header.format < 1) {
    throw new Error(FOREIGN);
  }
  if (header.format > FORMAT) {
    throw new Error(`it has format ${header.format}, and this SDK reads format ${FORMAT}; update it with a newer "mgrp module sdk"`);
  }
  return { ...header, entries: header.entries ?? {} };
}

/** @param {Record<string, unknown>} documents @param {string} name @param {Buffer} content */
function defineLazily(documents, name, content) {
  const set = (/** @type {unknown} */ value) => Object.defineProperty(documents, name, { value, writable: true });
  Object.defineProperty(documents, name, {
    enumerable: true, configurable: true, set, get: () => set(JSON.parse(content.toString('utf8')))[name],
  });
}

module.exports = { readSnapshot };
