'use strict';

// Runs first in each engine. A global's file is read when the global is first used.
const FILES = {
  './buffer.js': ['Buffer', 'atob', 'btoa', 'TextEncoder', 'TextDecoder'],
  './timers.js': ['setTimeout', 'setInterval', 'setImmediate', 'clearTimeout', 'clearInterval', 'clearImmediate', 'queueMicrotask'],
  './abort.js': ['AbortController', 'AbortSignal'],
  './url.js': ['URL', 'URLSearchParams'],
  './clone.js': ['structuredClone'],
  './fetch.js': ['fetch'],
  './perf_hooks.js': ['performance'],
};

/** @param {string} name @param {() => unknown} load */
function lazy(name, load) {
  /** @param {unknown} value @returns {Record<string, unknown>} */
  const set = (value) => Object.defineProperty(globalThis, name, { value, writable: true, configurable: true });
  Object.defineProperty(globalThis, name, { configurable: true, set, get: () => set(load())[name] });
}

for (const [file, names] of Object.entries(FILES)) {
  names.forEach((name) => lazy(name, () => require(file)[name]));
}
['console', 'process', 'crypto'].forEach((name) => lazy(name, () => require(`./${name}.js`)));
lazy('global', () => globalThis);

// Whoever prints a stack expects the error's own line above the frames.
const frames = /** @type {{get(): string | undefined}} */ (Object.getOwnPropertyDescriptor(Error.prototype, 'stack'));
Object.defineProperty(Error.prototype, 'stack', {
  ...frames,
  get() {
    return `${Error.prototype.toString.call(this)}\n${frames.get.call(this) ?? ''}`;
  },
});
Error.captureStackTrace ??= () => {};

/** @param {any} error what nobody has caught */
exports.uncaught = (error) => {
  if (!process.emit('uncaughtException', error)) {
    process.stderr.write(`${error?.stack ?? error}\n`);
    process.exit(1);
  }
};

/** @param {string} message @param {object} fields @param {boolean} isSyntax */
exports.error = (message, fields, isSyntax) => Object.assign(new (isSyntax ? SyntaxError : Error)(message), fields);
