'use strict';

/**
 * Whether a path or URL names a TypeScript file that the SDK runs. Such a file is always an ES module.
 * @param {string} file
 */
function isTypeScript(file) {
  return /\.m?ts$/.test(file.replace(/\?.*/, ''));
}

/**
 * The TypeScript files that a relative import may mean: `./a.js` and `./a` stand for `./a.ts`.
 * @param {string} specifier
 * @returns {string[]}
 */
function sourcesOf(specifier) {
  if (!/^\.[^?#]*$/.test(specifier)) {
    return [];
  }
  if (isTypeScript(specifier)) {
    return [specifier];
  }
  return /\.m?js$/.test(specifier) ? [specifier.replace(/js$/, 'ts')] : [`${specifier}.ts`, `${specifier}/index.ts`];
}

/**
 * Removes the types from a TypeScript file without checking them. All code stays on its line, so the result needs no source map.
 * @param {string} text
 * @param {string} file The absolute path.
 * @returns {string}
 */
function compile(text, file) {
  // A JavaScript module needs none of these files, and a start without changes needs only the cache.
  return require('./typescript/cache.js').cached(text, file, () => require('./typescript/transform.js').transform(text, file));
}

module.exports = { compile, isTypeScript, sourcesOf };
