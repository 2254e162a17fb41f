'use strict';

// Writes the file, stream, iterable or events that a route has returned to an OutgoingStream.

const { Buffer } = require('node:buffer');
const fs = require('node:fs');
const { promisify } = require('node:util');
const { EventStream, encodeEvent } = require('./server-events.js');
const { noteBuffers } = require('./stream-garbage.js');

/** @typedef {InstanceType<typeof import('./streams.js').OutgoingStream>} OutgoingStream */
/**
 * Owns what the handler has returned. `close` can be called while `writeTo` waits for the source.
 * @typedef {object} StreamedBody
 * @property {{size: number, modified_ms?: number}} [file] The result's member of that name.
 * @property {string} [media]
 * @property {(stream: OutgoingStream, first: import('./streams.js').Credit) => Promise<void>} writeTo
 * @property {() => unknown} close
 */
/** @typedef {{next(): any, close(): unknown}} Items */

/** @param {any} source @returns {Promise<StreamedBody>} */
async function openBody(source) {
  if (source instanceof EventStream) {
    return { ...itemsBody(itemsOf(source.events), (item) => Buffer.from(encodeEvent(item))), media: 'text/event-stream' };
  }
  if (typeof source.arrayBuffer === 'function' && typeof source.slice === 'function') {
    return blobBody(source);
  }
  if (typeof source.setNoDelay === 'function') { // A net.Socket, which the output of a child process is too.
    source.destroy();
    throw new TypeError('a route has returned a pipe or socket, which also ends when its writer fails; '
      + "return a generator that yields its data, and then checks the program's exit status");
  }
  if (typeof source.createReadStream === 'function') {
    return openFileHandle(source);
  }
  return (isWholeFileStream(source) && await openFileStream(source)) || itemsBody(itemsOf(source), bytesOf);
}

/** @param {any} source @returns {Items} */
function itemsOf(source) {
  if (typeof source.getReader === 'function') {
    const reader = source.getReader();
    return { next: () => reader.read(), close: () => reader.cancel() };
  }
  if (typeof source.pipe === 'function' && typeof source.destroy === 'function') {
    // Until the client reads, an error would be uncaught, and a stream that flows would lose its data. The iterator reports the error.
    source.on('error', () => {}).on('readable', () => {});
    const chunks = source[Symbol.asyncIterator]();
    return { next: () => chunks.next(), close: () => source.destroy() }; // The iterator's `return` would wait for the next chunk.
  }
  const iterator = (source[Symbol.asyncIterator] ?? source[Symbol.iterator]).call(source);
  return { next: () => iterator.next(), close: () => iterator.return?.() };
}

/** @param {unknown} item @returns {Uint8Array} */
function bytesOf(item) {
  if (typeof item === 'string') {
    return Buffer.from(item);
  }
  if (!(item instanceof Uint8Array)) {
    throw new TypeError(`the items of a streamed response must be strings or Buffers, not ${item === null ? 'null' : typeof item}`);
  }
  return item;
}

/** @param {Items} items @param {(item: unknown) => Uint8Array} encode @returns {StreamedBody} */
function itemsBody({ next, close }, encode) {
  return {
    async writeTo(stream) {
      for (let item = await next(); !item.done; item = await next()) {
        await stream.write(encode(item.value));
      }
    },
    close,
  };
}

/**
 * The host selects the range.
 * @param {{size: number, modified_ms?: number}} file
 * @param {(target: Buffer, position: number) => Promise<number>} readAt
 * @param {() => unknown} close
 * @returns {StreamedBody}
 */
function sizedBody(file, readAt, close) {
  return {
    file,
    writeTo(stream, { offset = 0, length = file.size }) {
      let position = offset;
      return stream.writeFrom(length, async (part) => {
        for (let filled = 0; filled < part.length;) {
          const count = await readAt(part.subarray(filled), position);
          if (count === 0) {
            throw new Error(`the file has become shorter while it was sent; ${offset + length - position} bytes are missing`);
          }
          filled += count;
          position += count;
        }
      });
    },
    close,
  };
}

/** @param {Blob & {lastModified?: number}} blob @returns {StreamedBody} */
function blobBody(blob) {
  const body = sizedBody({ size: blob.size, modified_ms: blob.lastModified }, async (target, position) => {
    const bytes = new Uint8Array(await blob.slice(position, position + target.length).arrayBuffer());
    target.set(bytes);
    noteBuffers(2 * bytes.length); // A Blob of a file reads into one buffer, and copies that.
    return bytes.length;
  }, () => {});
  return { ...body, media: blob.type || undefined };
}

/** The files in /proc have content, but the size 0. @param {import('node:fs').Stats} status */
const hasSize = (status) => status.isFile() && status.size > 0;

/** @param {import('node:fs/promises').FileHandle} handle @returns {Promise<StreamedBody>} */
async function openFileHandle(handle) {
  try {
    const status = await handle.stat();
    if (!hasSize(status)) {
      return itemsBody(itemsOf(handle.createReadStream()), bytesOf);
    }
    /** @param {Buffer} target @param {number} position */
    const readAt = async (target, position) => (await handle.read(target, 0, target.length, position)).bytesRead;
    return sizedBody({ size: status.size, modified_ms: status.mtimeMs }, readAt, () => handle.close());
  } catch (error) {
    await handle.close();
    throw error;
  }
}

/** Whether it would give the file's bytes unchanged, up to their end, and nobody else sees its data. @param {any} source */
function isWholeFileStream(source) {
  return fs.ReadStream !== undefined && source._read === fs.ReadStream.prototype._read && !source.destroyed
    && !source.start && source.end === Infinity && source.bytesRead === 0 && source.readableLength === 0
    && source.readableEncoding === null && source.readableFlowing === null;
}

/** @param {any} source A ReadStream. @returns {Promise<StreamedBody | undefined>} Undefined if it must be read as any other stream. */
async function openFileStream(source) {
  source.on('error', () => {});
  if (source.pending) {
    await new Promise((resolve) => source.once('ready', resolve).once('close', resolve).once('error', resolve));
  }
  if (source.errored) {
    throw source.errored;
  }
  const { fd } = source;
  const status = await statIfAtStart(source).catch(() => undefined);
  if (status === undefined || !hasSize(status)) {
    return undefined;
  }
  const read = promisify(fs.read);
  return sizedBody({ size: status.size, modified_ms: status.mtimeMs }, async (target, position) => {
    const { bytesRead } = await read(fd, target, 0, target.length, position);
    if (source.destroyed) { // The descriptor may belong to another file by now.
      throw source.errored ?? new Error('the stream of the file was destroyed before its end');
    }
    return bytesRead;
  }, () => source.destroy());
}

/** A stream that was given a descriptor begins at its position, which only /proc shows. @param {any} source */
async function statIfAtStart({ fd, path, start }) {
  const status = await promisify(fs.fstat)(fd);
  if (path === undefined) {
    return start === 0 || /^pos:\s+0$/m.test(await fs.promises.readFile(`/proc/self/fdinfo/${fd}`, 'utf8')) ? status : undefined;
  }
  // With the option `fs`, the descriptor need not be one of the operating system.
  const named = await fs.promises.stat(path);
  return named.dev === status.dev && named.ino === status.ino ? status : undefined;
}

module.exports = { bytesOf, openBody };
