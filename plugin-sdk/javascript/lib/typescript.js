'use strict';

const { Buffer } = require('node:buffer');

// Sucrase treats every namespace as a type and drops it, together with any code inside.
const NAMESPACE = /^(\s*(?:export\s+)?)namespace\s+[\w$.]+\s*\{/;

/**
 * Whether a path or URL names a TypeScript file that the SDK runs. Such a file is always an ES module.
 * @param {string} file
 */
function isTypeScript(file) {
  return /\.m?ts$/.test(file.replace(/\?.*/, ''));
}

/**
 * The TypeScript files that a relative import may mean if it names no existing file: `./a.js` and `./a` stand for `./a.ts`.
 * @param {string} specifier
 * @returns {string[]}
 */
function sourcesOf(specifier) {
  if (!specifier.startsWith('.')) {
    return [];
  }
  return /\.m?js$/.test(specifier) ? [specifier.replace(/js$/, 'ts')] : [`${specifier}.ts`, `${specifier}/index.ts`];
}

/**
 * Removes the types from a TypeScript file without checking them. Every statement stays on its line.
 * @param {string} text
 * @param {string} file The path, for error messages.
 * @param {string} [url] If given, the result ends with a source map for the file at this URL.
 * @returns {string}
 */
function compile(text, file, url) {
  const { code, sourceMap } = transform(text, file, url !== undefined);
  refuseNamespaces(text, code, file);
  if (url === undefined) {
    return code;
  }
  const map = Buffer.from(JSON.stringify({ ...sourceMap, sources: [url] })).toString('base64');
  return `${code}\n//# sourceMappingURL=data:application/json;base64,${map}`;
}

/** @param {string} text @param {string} file @param {boolean} withMap @returns {{code: string, sourceMap?: object}} */
function transform(text, file, withMap) {
  const sucrase = loadSucrase();
  const mapping = withMap ? { filePath: file, sourceMapOptions: { compiledFilename: file } } : {};
  try {
    return sucrase.transform(text, { transforms: ['typescript'], disableESTransforms: true, ...mapping });
  } catch (error) {
    const failure = /** @type {Error & {loc?: {line: number, column: number}}} */ (error);
    if (failure.loc === undefined) {
      throw error;
    }
    const message = failure.message.replace(`Error transforming ${file}: `, '').replace(/ \(\d+:\d+\)$/, '');
    throw syntaxError(message, text, file, failure.loc);
  }
}

/** @returns {{transform: (text: string, options: object) => {code: string, sourceMap?: object}}} */
function loadSucrase() {
  const bundle = '../vendor/sucrase.js'; // Generated, so a type checker must not look for it.
  try {
    return require(bundle);
  } catch (error) {
    if (/** @type {NodeJS.ErrnoException} */ (error).code !== 'MODULE_NOT_FOUND') {
      throw error;
    }
    const remedy = 'install Node.js 26 or later and npm, and build mgrp again, or use compiled files';
    throw new Error(`this build of mgrp cannot run TypeScript: ${remedy}`, { cause: error });
  }
}

/** @param {string} text @param {string} code @param {string} file */
function refuseNamespaces(text, code, file) {
  const compiled = code.split('\n');
  text.split('\n').forEach((line, index) => {
    const match = NAMESPACE.exec(line);
    const wasRemoved = match !== null && !compiled[index]?.includes('namespace'); // In a comment or a string it remains.
    if (wasRemoved) {
      const message = 'namespaces are not supported: move the code to its own file, or write "declare namespace" if it has only types';
      throw syntaxError(message, text, file, { line: index + 1, column: match[1].length + 1 });
    }
  });
}

/**
 * An error whose stack starts with the position, like a syntax error of Node.js.
 * @param {string} message @param {string} text @param {string} file @param {{line: number, column: number}} place
 */
function syntaxError(message, text, file, { line, column }) {
  const error = new SyntaxError(message);
  const source = (text.split('\n')[line - 1] ?? '').trimEnd();
  error.stack = `${file}:${line}\n${source}\n${' '.repeat(Math.max(0, column - 1))}^\n\nSyntaxError: ${message}`;
  return error;
}

module.exports = { compile, isTypeScript, sourcesOf };
