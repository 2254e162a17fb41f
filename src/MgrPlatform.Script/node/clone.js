'use strict';

/** @param {any} value @param {Map<object, any>} seen */
function clone(value, seen) {
  if (typeof value === 'function' || typeof value === 'symbol') {
    throw Object.assign(new Error(`a ${typeof value} could not be cloned`), { name: 'DataCloneError' });
  }
  if (value === null || typeof value !== 'object' || seen.has(value)) {
    return seen.get(value) ?? value;
  }
  const Kind = value.constructor;
  if (value instanceof ArrayBuffer) {
    return value.slice(0);
  }
  if (value instanceof Date || value instanceof RegExp || value instanceof Error || ArrayBuffer.isView(value)) {
    return new Kind(value instanceof Error ? value.message : value);
  }
  const copy = Array.isArray(value) ? [] : value instanceof Map ? new Map() : value instanceof Set ? new Set() : {};
  seen.set(value, copy);
  if (copy instanceof Map) {
    /** @type {Map<unknown, unknown>} */ (value).forEach((item, key) => copy.set(clone(key, seen), clone(item, seen)));
  } else if (copy instanceof Set) {
    /** @type {Set<unknown>} */ (value).forEach((item) => copy.add(clone(item, seen)));
  } else {
    for (const key of Object.keys(value)) {
      Object.defineProperty(copy, key, { value: clone(value[key], seen), enumerable: true, writable: true, configurable: true });
    }
  }
  return copy;
}

/** @template T @param {T} value @returns {T} */
exports.structuredClone = (value) => clone(value, new Map());
