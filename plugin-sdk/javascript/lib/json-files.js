'use strict';

const { Buffer } = require('node:buffer');
const files = require('node:fs/promises');

// V8 allocates a string of less than 128 KiB in its young generation, where it is freed soon after it has been parsed.
const SLICE_BYTES = 120 * 1024;
const SLICES_PER_READ = 8;
const END = -1;
const [QUOTE, BACKSLASH, COMMA, COLON, OPEN_ARRAY, CLOSE_ARRAY, OPEN_OBJECT, CLOSE_OBJECT] = Buffer.from('"\\,:[]{}');
const SPACE = new Set(Buffer.from(' \t\n\r'));

/**
 * Parses a JSON file of any shape, without holding all of its text. The file may be larger than V8's longest string.
 * @param {string} path
 * @param {number} [sliceBytes] how much text is parsed at once
 * @returns {Promise<any>} what `JSON.parse` would return
 */
async function readJson(path, sliceBytes = SLICE_BYTES) {
  if (files.open === undefined) {
    // Jint reads only whole files, and would be too slow at looking for the ends of slices.
    return JSON.parse(await files.readFile(path, 'utf8'));
  }
  const file = await files.open(path);
  try {
    const { size } = await file.stat();
    const isSmall = size <= sliceBytes * SLICES_PER_READ;
    return isSmall ? JSON.parse(await file.readFile('utf8')) : await new SlicedParser(file, path, sliceBytes).parse();
  } finally {
    await file.close();
  }
}

/** Passes as many members of an array or object to `JSON.parse` as fit in a slice, and descends into a member that is larger. */
class SlicedParser {
  #file;
  #path;
  #sliceBytes;
  #bytes;
  #start = 0; // The bytes from here to #end have been read and not yet parsed.
  #end = 0;

  /** @param {import('node:fs/promises').FileHandle} file @param {string} path @param {number} sliceBytes */
  constructor(file, path, sliceBytes) {
    this.#file = file;
    this.#path = path;
    this.#sliceBytes = sliceBytes;
    this.#bytes = Buffer.allocUnsafe(sliceBytes * SLICES_PER_READ);
  }

  async parse() {
    const value = await this.#value();
    await this.#take('the end of the file', END);
    return value;
  }

  /** @returns {Promise<unknown>} */
  async #value() {
    const opener = await this.#peek();
    if (opener !== OPEN_ARRAY && opener !== OPEN_OBJECT) {
      return this.#scalar();
    }
    this.#start++;
    const isArray = opener === OPEN_ARRAY;
    const closer = isArray ? CLOSE_ARRAY : CLOSE_OBJECT;
    const container = isArray ? [] : {};
    if (await this.#peek() === closer) {
      this.#start++;
      return container;
    }
    do {
      addMembers(container, await this.#membersInSlice(isArray) ?? await this.#oneMember(isArray));
    } while (await this.#take('a comma or a closing bracket', COMMA, closer) === COMMA);
    return container;
  }

  /** @param {boolean} isArray @returns {Promise<object | undefined>} undefined if no member ends within the slice */
  async #membersInSlice(isArray) {
    await this.#peek(); // White space alone must not pass for a list of members.
    await this.#fill(this.#sliceBytes);
    const end = findLastBoundary(this.#bytes, this.#start, Math.min(this.#end, this.#start + this.#sliceBytes));
    if (end <= this.#start) {
      return undefined;
    }
    const text = this.#takeText(end);
    return JSON.parse(isArray ? `[${text}]` : `{${text}}`);
  }

  /** @param {boolean} isArray @returns {Promise<object>} */
  async #oneMember(isArray) {
    if (isArray) {
      return [await this.#value()];
    }
    if (await this.#peek() !== QUOTE) {
      throw this.#error('a key');
    }
    const key = await this.#scalar();
    await this.#take('a colon', COLON);
    return { [key]: await this.#value() };
  }

  async #scalar() {
    let end = findEndOfScalar(this.#bytes, this.#start, this.#end);
    while (end >= this.#end && await this.#fill(2 * (this.#end - this.#start) + 1)) {
      end = findEndOfScalar(this.#bytes, this.#start, this.#end);
    }
    // The last call of #fill may have moved the bytes.
    return JSON.parse(this.#takeText(Math.min(this.#end, findEndOfScalar(this.#bytes, this.#start, this.#end))));
  }

  /** @param {number} end */
  #takeText(end) {
    const text = this.#bytes.toString('utf8', this.#start, end);
    this.#start = end;
    return text;
  }

  /** @param {string} description @param {number[]} expected */
  async #take(description, ...expected) {
    const found = await this.#peek();
    if (!expected.includes(found)) {
      throw this.#error(description);
    }
    this.#start++;
    return found;
  }

  /** Skips white space and returns the next byte, or END. */
  async #peek() {
    while (this.#start < this.#end || await this.#fill(1)) {
      if (!SPACE.has(this.#bytes[this.#start])) {
        return this.#bytes[this.#start];
      }
      this.#start++;
    }
    return END;
  }

  /** Reads more unless `length` bytes are waiting to be parsed. @param {number} length @returns whether it has read any */
  async #fill(length) {
    const waiting = this.#end - this.#start;
    if (waiting >= length) {
      return false;
    }
    const target = length > this.#bytes.length ? Buffer.allocUnsafe(length) : this.#bytes;
    this.#bytes.copy(target, 0, this.#start, this.#end);
    const { bytesRead } = await this.#file.read(target, waiting, target.length - waiting, null);
    this.#bytes = target;
    this.#start = 0;
    this.#end = waiting + bytesRead;
    return bytesRead > 0;
  }

  /** @param {string} expected */
  #error(expected) {
    return new SyntaxError(`${this.#path} is not valid JSON: expected ${expected}`);
  }
}

/** @param {object} container @param {object} members of the same kind */
function addMembers(container, members) {
  if (Array.isArray(container)) {
    for (const element of /** @type {unknown[]} */ (members)) {
      container.push(element);
    }
  } else {
    // An assignment would treat the key "__proto__" as the prototype.
    Object.defineProperties(container, Object.getOwnPropertyDescriptors(members));
  }
}

/**
 * @param {Buffer} bytes @param {number} start the start of a member @param {number} end
 * @returns the index of the container's closing bracket, or else of the last comma between its members, or else -1
 */
function findLastBoundary(bytes, start, end) {
  let depth = 0;
  let boundary = -1;
  for (let index = start; index < end; index++) {
    const byte = bytes[index];
    if (byte === QUOTE) {
      index = findClosingQuote(bytes, index, end);
    } else if (byte === COMMA) {
      boundary = depth === 0 ? index : boundary;
    } else if (byte === OPEN_OBJECT || byte === OPEN_ARRAY) {
      depth++;
    } else if ((byte === CLOSE_OBJECT || byte === CLOSE_ARRAY) && depth-- === 0) {
      return index;
    }
  }
  return boundary;
}

/** @param {Buffer} bytes @param {number} start @param {number} end @returns `end` or more if the value may continue there */
function findEndOfScalar(bytes, start, end) {
  if (start < end && bytes[start] === QUOTE) {
    return findClosingQuote(bytes, start, end) + 1;
  }
  let index = start;
  while (index < end && bytes[index] !== COMMA && bytes[index] !== CLOSE_ARRAY && bytes[index] !== CLOSE_OBJECT) {
    index++;
  }
  return index;
}

/** @param {Buffer} bytes @param {number} opening @param {number} end @returns `end` or more if the string continues there */
function findClosingQuote(bytes, opening, end) {
  let index = opening + 1;
  while (index < end && bytes[index] !== QUOTE) {
    index += bytes[index] === BACKSLASH ? 2 : 1;
  }
  return index;
}

module.exports = { readJson };
