'use strict';

const Module = require('node:module');
const { pathToFileURL } = require('node:url');
const { resolve, load, sdkFiles } = require('./hooks.js');

process.setSourceMapsEnabled(true);

if (Module.registerHooks) {
  // Node 22.15 and later: one hook, in this thread, for both kinds of modules.
  Module.registerHooks({ resolve, load });
} else {
  const resolveFilename = Module._resolveFilename;
  Module._resolveFilename = function resolve(request, ...rest) {
    return sdkFiles.get(request)?.require ?? resolveFilename.call(this, request, ...rest);
  };
  Module.register(pathToFileURL(require.resolve('./hooks.js')));
}
