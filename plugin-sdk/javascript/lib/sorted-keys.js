'use strict';

const BLOCK_LENGTH = 256;

/**
 * The first index at which `isBefore` is false.
 * @template T @param {T[]} items @param {(item: T) => boolean} isBefore
 */
function search(items, isBefore) {
  let [low, high] = [0, items.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (isBefore(items[middle])) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  return low;
}

/** A sorted set of strings. It is kept in short blocks, because inserting into one long array moves all later items. */
class SortedKeys {
  /** @type {string[][]} None of them is empty. */
  #blocks = [];

  /** @param {Iterable<string>} keys Without duplicates. */
  constructor(keys) {
    const sorted = [...keys].sort();
    for (let start = 0; start < sorted.length; start += BLOCK_LENGTH) {
      this.#blocks.push(sorted.slice(start, start + BLOCK_LENGTH));
    }
  }

  /** @param {string} key It must not be in the set. */
  add(key) {
    if (this.#blocks.length === 0) {
      this.#blocks.push([key]);
      return;
    }
    const [number, index] = this.#find(key);
    const block = this.#blocks[number];
    block.splice(index, 0, key);
    if (block.length === 2 * BLOCK_LENGTH) {
      this.#blocks.splice(number + 1, 0, block.splice(BLOCK_LENGTH));
    }
  }

  /** @param {string} key It must be in the set. */
  delete(key) {
    const [number, index] = this.#find(key);
    this.#blocks[number].splice(index, 1);
    if (this.#blocks[number].length === 0) {
      this.#blocks.splice(number, 1);
    }
  }

  /** @param {string} prefix */
  withPrefix(prefix) {
    /** @type {string[]} */
    const found = [];
    for (let [number, index] = this.#find(prefix); number < this.#blocks.length; number++, index = 0) {
      for (const block = this.#blocks[number]; index < block.length; index++) {
        if (!block[index].startsWith(prefix)) {
          return found;
        }
        found.push(block[index]);
      }
    }
    return found;
  }

  /** The block, and the index in it, at which the key is or belongs. @param {string} key */
  #find(key) {
    const number = Math.max(0, Math.min(search(this.#blocks, (block) => block[block.length - 1] < key), this.#blocks.length - 1));
    return [number, search(this.#blocks[number] ?? [], (other) => other < key)];
  }
}

module.exports = { SortedKeys };
