'use strict';

const Module = require('node:module');
const { pathToFileURL } = require('node:url');
const { resolve, load, sdkFiles } = require('./hooks.js');

process.setSourceMapsEnabled(true);

// Node 20 has no hook for `require`, and in Node 22, `require.resolve` does not call it.
const resolveFilename = Module._resolveFilename;
Module._resolveFilename = function resolve(request, ...rest) {
  return sdkFiles.get(request)?.require ?? resolveFilename.call(this, request, ...rest);
};

if (Module.registerHooks) {
  // Node 22.15 and later: one hook, in this thread, for both kinds of modules.
  Module.registerHooks({ resolve, load });
} else {
  Module.register(pathToFileURL(require.resolve('./hooks.js')));
}
