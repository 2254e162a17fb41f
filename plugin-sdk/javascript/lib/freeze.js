'use strict';

/**
 * Freezes a parsed JSON value and all that it contains. On Jint, a built-in file replaces this one.
 * @template T @param {T} value @returns {T}
 */
function freezeDeeply(value) {
  if (typeof value === 'object' && value !== null) {
    freezeContainer(value);
  }
  return value;
}

/** @param {any} container */
function freezeContainer(container) {
  if (Array.isArray(container)) {
    for (let index = 0; index < container.length; index++) {
      freezeDeeply(container[index]);
    }
  } else {
    for (const key in container) {
      if (typeof container[key] === 'object' && Object.hasOwn(container, key)) {
        freezeDeeply(container[key]);
      }
    }
  }
  Object.freeze(container);
}

module.exports = { freezeDeeply };
