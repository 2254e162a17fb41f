'use strict';

const native = require('./native');

// Replaces the SDK's file, which needs V8. .NET collects by itself while a module allocates, but not once the module is idle.
exports.collectGarbage = () => native.collectWhenIdle();
