'use strict';

// Module hooks for Node.js: they make `mgrp` importable from any directory, and they load TypeScript.
const fs = require('node:fs');
const { enableCompileCache } = require('node:module');
const path = require('node:path');
const { fileURLToPath, pathToFileURL } = require('node:url');
const { compile, isTypeScript, sourcesOf } = require('./typescript.js');

const root = path.dirname(__dirname);
const sdkFiles = new Map([
  ['mgrp', { require: path.join(root, 'index.js'), import: path.join(root, 'index.mjs') }],
  ['mgrp/testing', { require: path.join(root, 'testing.js'), import: path.join(root, 'testing.mjs') }],
]);

/** @type {import('node:module').ResolveHookSync} */
function resolve(specifier, context, next) {
  const found = sdkFiles.get(specifier);
  if (found === undefined) {
    const url = findSource(specifier, context.parentURL);
    return url === undefined ? next(specifier, context) : { url, format: 'module', shortCircuit: true };
  }
  const required = context.conditions.includes('require');
  return { url: pathToFileURL(required ? found.require : found.import).href, format: required ? 'commonjs' : 'module', shortCircuit: true };
}

/**
 * In a TypeScript file, the source wins over a compiled file of the same name, which may be stale.
 * The result is the URL that Node's resolver would give for the source, but without its search for a package.json.
 * @param {string} specifier @param {string | undefined} parent
 */
function findSource(specifier, parent) {
  if (!parent?.startsWith('file:') || !isTypeScript(parent)) {
    return undefined;
  }
  for (const source of sourcesOf(specifier)) {
    const file = fileURLToPath(new URL(source, parent));
    if (fs.existsSync(file)) {
      return pathToFileURL(fs.realpathSync.native(file)).href;
    }
  }
  return undefined;
}

/** @type {import('node:module').LoadHookSync} */
function load(url, context, next) {
  if (!url.startsWith('file:') || !isTypeScript(url)) {
    return next(url, context);
  }
  const { bytecodeFolder } = require('./typescript/cache.js');
  if (bytecodeFolder !== undefined) {
    enableCompileCache(bytecodeFolder); // Only the first call has an effect, and a failure is not an error.
  }
  const file = fileURLToPath(url);
  return { format: 'module', source: compile(fs.readFileSync(file, 'utf8').replace(/^\uFEFF/, ''), file), shortCircuit: true };
}

module.exports = { resolve, load };
