'use strict';

/** @typedef {{type: string, start: number, end: number, [field: string]: any}} Node A node of Babel's syntax tree. */
/** @typedef {{start: number, end: number, text: string}} Edit */

const LINE_BREAK = /\r\n|[\n\r\u2028\u2029]/;

/** The text of a file and the edits to it. No edit adds or removes a line, and only inserted code moves a column. */
class Source {
  /** @type {Edit[]} */
  #edits = [];
  /** @type {Set<number>} The positions at which an edit ends. */
  #ends = new Set();

  /** @param {string} text @param {string} file */
  constructor(text, file) {
    this.text = text;
    this.file = file;
  }

  /** Replaces a range with spaces. @param {number} start @param {number} end */
  erase(start, end) {
    this.replace(start, end, '');
  }

  /** Replaces a range with code, which is padded to the range's shape. @param {number} start @param {number} end @param {string} code */
  replace(start, end, code) {
    const old = this.text.slice(start, end);
    const blank = LINE_BREAK.test(old) ? old.replace(/.+/g, (line) => ' '.repeat(line.length)) : ' '.repeat(old.length);
    this.#edits.push({ start, end, text: code + blank.slice(code === '' ? 0 : Math.min(code.length, blank.search(/[^ ]|$/))) });
    this.#ends.add(end);
  }

  /** Insertions at one position keep the order of the calls. @param {number} at @param {string} code */
  insert(at, code) {
    this.replace(at, at, code);
  }

  /** Erases a statement or a class member. The semicolon keeps its neighbors apart. @param {Node} node */
  remove(node) {
    this.replace(node.start, node.end, ';');
  }

  /** If a statement ended with a type, its code must not continue on the next line. @param {Node} node */
  terminate(node) {
    if (this.#ends.has(node.end)) {
      this.insert(node.end, ';');
    }
  }

  /**
   * The position of a token outside comments. Only keywords, names and punctuation may be between `from` and the token.
   * @param {string} token @param {number} from
   * @returns {number} -1 if the token does not start before `end`.
   */
  find(token, from, end = this.text.length) {
    const { text } = this;
    for (let at = from; at < end; at++) {
      if (text.startsWith(token, at)) {
        return at;
      }
      if (text.startsWith('/*', at)) {
        at = text.indexOf('*/', at + 2) + 1;
      } else if (text.startsWith('//', at)) {
        while (at < end && !'\n\r\u2028\u2029'.includes(text[at])) {
          at++;
        }
      }
    }
    return -1;
  }

  /** Erases a token if it starts before `end`. @param {string} token @param {number} from @param {number} [end] */
  eraseToken(token, from, end) {
    const at = this.find(token, from, end);
    if (at !== -1) {
      this.erase(at, at + token.length);
    }
  }

  /** A name for generated code, which the file does not use even as a prefix. @param {string} name */
  freeName(name) {
    let free = `$${name}`;
    while (this.text.includes(free)) {
      free = `$${free}`;
    }
    return free;
  }

  /** An error whose stack starts with the position, like a syntax error of Node.js. @param {string} message @param {number} at */
  error(message, at) {
    const before = this.text.slice(0, at).split(LINE_BREAK);
    const line = this.text.split(LINE_BREAK)[before.length - 1].trimEnd();
    const error = new SyntaxError(message);
    error.stack = `${this.file}:${before.length}\n${line}\n${' '.repeat(before[before.length - 1].length)}^\n\nSyntaxError: ${message}`;
    return error;
  }

  toString() {
    const parts = [];
    let done = 0;
    for (const { start, end, text } of this.#edits.sort((a, b) => a.start - b.start || a.end - b.end)) {
      if (start < done) {
        throw this.error('cannot remove the types from this code: use a build step', start);
      }
      parts.push(this.text.slice(done, start), text);
      done = end;
    }
    return parts.join('') + this.text.slice(done);
  }
}

/** A string literal that stays on one line. @param {string} text */
function quote(text) {
  return JSON.stringify(text).replaceAll('\u2028', '\\u2028').replaceAll('\u2029', '\\u2029');
}

exports.Source = Source;
exports.quote = quote;
