'use strict';

const { fileURLToPath } = require('node:url');

/** @typedef {{max_depth: number, max_samples: number}} Limits */
/** @typedef {{functionName: string, url: string, lineNumber: number}} Frame */

/** Adds up the values of equal stacks, in the form of a `profile` result. It keeps none of V8's objects. */
class SampleSet {
  /** The profile has ended before its time. */
  truncated = false;
  #limits;
  /** @type {{name: string, file: string, line: number}[]} */
  #frames = [];
  /** @type {Map<string, number>} */
  #indexes = new Map();
  /** By the frames' indexes, joined with commas. @type {Map<string, {value: number, thread?: string}>} */
  #samples = new Map();

  /** @param {Limits} limits */
  constructor(limits) {
    this.#limits = limits;
  }

  get isFull() {
    return this.#samples.size >= this.#limits.max_samples;
  }

  /** @param {Frame[]} stack Innermost first. @param {number} value @param {string} [thread] */
  add(stack, value, thread) {
    const key = stack.map((frame) => this.#indexOf(frame)).join();
    this.#samples.set(key, { value: value + (this.#samples.get(key)?.value ?? 0), thread });
  }

  /**
   * Adds each node of a call tree that has a value of its own.
   * @template {{callFrame: Frame}} Node
   * @param {Node} root @param {(node: Node) => Node[]} childrenOf @param {(node: Node) => number} valueOf
   * @returns {number} The number of nodes.
   */
  addTree(root, childrenOf, valueOf) {
    /** @type {Frame[]} */
    const path = [];
    let count = 0;
    /** @param {Node} node */
    const visit = (node) => {
      count++;
      path.push(node.callFrame);
      if (valueOf(node) > 0) {
        this.add(path.slice(-this.#limits.max_depth).reverse(), valueOf(node));
      }
      childrenOf(node).forEach(visit);
      path.pop();
    };
    childrenOf(root).forEach(visit);
    return count;
  }

  toResult() {
    const largest = [...this.#samples].sort(([, a], [, b]) => b.value - a.value).slice(0, this.#limits.max_samples);
    const samples = largest.map(([key, sample]) => ({ ...sample, stack: key === '' ? [] : key.split(',').map(Number) }));
    return { samples, frames: this.#frames, truncated: this.truncated };
  }

  /** @param {Frame} frame */
  #indexOf({ functionName, url, lineNumber }) {
    const key = `${functionName} ${url} ${lineNumber}`;
    if (!this.#indexes.has(key)) {
      this.#indexes.set(key, this.#frames.length);
      const name = functionName.startsWith('RegExp: ') ? '(regular expression)' : functionName; // A pattern may be built from values.
      this.#frames.push({ name: name || '(anonymous)', file: fileOf(url), line: lineNumber + 1 });
    }
    return this.#indexes.get(key);
  }
}

/** @param {string} url */
function fileOf(url) {
  if (url.startsWith('data:')) {
    return 'data:'; // The rest is source text, which may contain values.
  }
  return url.startsWith('file:///') ? fileURLToPath(url) : url;
}

module.exports = { SampleSet };
