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
    return next(findSource(specifier, context.parentURL) ?? specifier, context);
  }
  const required = context.conditions.includes('require');
  return { url: pathToFileURL(required ? found.require : found.import).href, format: required ? 'commonjs' : 'module', shortCircuit: true };
}

/**
 * In a TypeScript file, the source wins over a compiled file of the same name, which may be stale.
 * @param {string} specifier @param {string | undefined} parent
 */
function findSource(specifier, parent) {
  if (!parent?.startsWith('file:') || !isTypeScript(parent)) {
    return undefined;
  }
  return sourcesOf(specifier).find((source) => fs.existsSync(new URL(source, parent)));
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
  return { format: 'module', source: compile(new TextDecoder().decode(fs.readFileSync(file)), file), shortCircuit: true };
}

module.exports = { resolve, load };
